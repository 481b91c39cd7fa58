//! The API types for the membership history, delivery issues and search results.
//!
//! Each list is paginated. A page's `next` is an opaque cursor, to be passed back as `before`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::FilesView;
use crate::error::ErrorArgument;

/// A page of a group's membership history, newest first.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct HistoryPage {
    /// The lines.
    pub entries: Vec<HistoryEntry>,
    /// Where the next page begins; null at the end.
    pub next: Option<u64>,
}

/// One line of a group's membership history.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct HistoryEntry {
    /// When this device learned of it.
    pub at_ms: u64,
    /// The version of the group's list of members that says so.
    pub version: Option<u64>,
    /// What happened.
    pub kind: HistoryKind,
    /// Whom it happened to; empty where it concerns the whole group.
    pub who: String,
    /// Whether that is this device.
    pub who_is_me: bool,
    /// Who did it; empty where that isn't known.
    pub by: String,
    /// Whether that is this device.
    pub by_is_me: bool,
    /// The earlier name for `renamed`, and the ignored one for `nameIgnored`.
    pub other_name: Option<String>,
    /// The seconds for `timerSet`, null if it was switched off; the messages of a history.
    pub number: Option<u32>,
    /// Whether it is an attempted change that was ignored.
    pub is_warning: bool,
    /// What the window doesn't show.
    #[serde(flatten)]
    #[ts(skip)]
    pub details: HistoryDetails,
}

/// What a line of the membership history says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum HistoryKind {
    /// This device started the group.
    Created,
    /// This device was admitted.
    Joined,
    /// A device was admitted.
    Added,
    /// A device was in the group before this one joined.
    Present,
    /// A device was removed by another one.
    Removed,
    /// A device left.
    Left,
    /// A device changed its name.
    Renamed,
    /// A device announced another encryption key.
    KeyChanged,
    /// A name for a device was ignored.
    NameIgnored,
    /// An encryption key for a device was ignored.
    KeyIgnored,
    /// A device set how long messages are kept.
    TimerSet,
    /// This device passed earlier messages on to a new one.
    HistorySent,
    /// A device passed earlier messages on to this one.
    HistoryReceived,
    /// Earlier messages from or for a device couldn't be transferred.
    HistoryFailed,
    /// The group was destroyed.
    Destroyed,
}

/// A page of the delivery issues of all groups, newest first.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct IssuePage {
    /// The issues.
    pub issues: Vec<IssueView>,
    /// Where the next page begins; null at the end.
    pub next: Option<u64>,
}

/// The code of the one issue that stands for all junk of a group. Its argument `count` says how
/// much there is, and `newest` is the code of the latest.
pub const JUNK_CODE: &str = "junk";

/// The id of that issue, which no stored issue has.
pub(crate) const JUNK_ID: u64 = 0;

/// One delivery issue.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct IssueView {
    /// The group.
    pub group: String,
    /// Its name on this device.
    pub group_name: String,
    /// Names the issue within its group.
    pub id: u64,
    /// The stable code; its sentences stand under `issue-<code>`, with a dash for each dot.
    pub code: String,
    /// The numbers that the sentences need.
    #[ts(type = "Record<string, string | number>")]
    pub args: BTreeMap<String, ErrorArgument>,
    /// When it happened.
    pub at_ms: u64,
    /// The message that it is about, where it is about one.
    pub message_id: Option<String>,
    /// Where that message stands in its group, while it is there.
    pub position: Option<u64>,
    /// The text of that message, while it is there and can be shown.
    pub text: Option<String>,
    /// The one thing to do about it.
    pub action: IssueAction,
}

/// The one thing to do about a delivery issue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum IssueAction {
    /// Send the message again or, in a member's entry, all that it lacks.
    Retry,
    /// Copy the text of the message, to send it in parts or by another way.
    CopyText,
    /// Update this app.
    Update,
    /// Take it off the list.
    Dismiss,
}

/// A page of what a search found, newest first.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SearchPage {
    /// The messages.
    pub hits: Vec<SearchHit>,
    /// Where the next page begins; null at the end.
    pub next: Option<u64>,
}

/// A message that a search found.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SearchHit {
    /// The group.
    pub group: String,
    /// Its name on this device.
    pub group_name: String,
    /// Where the message stands in its group.
    pub position: u64,
    /// Who wrote it.
    pub author_name: String,
    /// Whether this device wrote it.
    pub own: bool,
    /// The part of the text around what was found. Plain text, never markup.
    pub snippet: String,
    /// What was found within the snippet.
    pub matches: Vec<MatchRange>,
    /// When this device stored it.
    pub at_ms: u64,
    /// Its files, if it offers any.
    pub files: Option<Box<FilesView>>,
    /// The name of the device that passed it on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub passed_on_by: Option<String>,
}

/// A part of a snippet, counted in UTF-16 code units as JavaScript does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MatchRange {
    /// Where it begins.
    pub start: u32,
    /// Where it ends.
    pub end: u32,
}

/// The ids in a line of the membership history.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct HistoryDetails {
    /// Its place in the history of this device; zero for a change of a key or name.
    pub position: u64,
    /// `created`, `added`, `found`, `left`, `removed` or `void`; or the kind of a change.
    pub event: String,
    /// The Member ID of whom it happened to.
    pub member: String,
    /// The Member ID of who did it, if that is known.
    pub by_member: Option<String>,
}
