//! Extra JSON fields that the window and the socket receive in addition to the released Rust types.
//!
//! A released type in [`crate::view`] can't gain a field, because callers may construct or
//! destructure it. Its JSON can, because readers ignore the fields that they don't know. To add one:
//!
//! 1. Put it in a private `…Json` type here, beside the released type under `#[serde(flatten)]`.
//!    Make it optional and omit it when it is empty, as a daemon of an earlier release does. A
//!    container of such a type gets a `…Json` twin with the same fields.
//! 2. Write an `async fn(&Source, RESULT) -> Result<…Json, Error>`, and name it after `=>` in the
//!    command's row in `api.rs`. It runs whenever the command is called by name, as the window and
//!    the socket do. The typed methods still return the released type.
//! 3. For the window, list the type in [`export_bindings`] and run `make bindings`.
//! 4. Give Rust callers, such as the command line, the same data through a new command whose types
//!    are `#[non_exhaustive]`. [`Session::provenance`] is an example.

use std::collections::{BTreeMap, BTreeSet};
use std::future::{Ready, ready};

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use ts_rs::{Config, ExportError, TS};

use crate::api::session::Session;
use crate::error::{Error, ErrorCode, invalid};
use crate::media::passive_file;
use crate::profile::settings::KEEP_ONCE;
use crate::view::timeline::Content;
use crate::view::{
    AddressedMessage, AddresseeView, AppView, AutoSaveView, ClipboardSender, CodeDetails,
    DeviceProtection, DeviceStates, FileDownload, GroupRelaysView, GroupView, MessagePage,
    MessageView, Provenance, ReadDownloads, ReadProvenance, SearchHit, SearchPage, StandInOffer,
};

/// Where the added fields of one call are read from.
pub(crate) struct Source<'a> {
    session: &'a Session,
    /// The group that the call names; empty if it names none.
    group: String,
}

impl<'a> Source<'a> {
    pub(crate) fn new(session: &'a Session, params: &Value) -> Self {
        let group = params["group"].as_str().unwrap_or_default().to_owned();
        Self { session, group }
    }
}

/// One group's state.
#[derive(Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupJson {
    #[serde(flatten)]
    group: GroupView,
    /// The name of the device that passed the newest message on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    last_passed_on_by: Option<String>,
    /// True while messages are sent although the inbox couldn't be read to its end.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    inbox_overdue: Option<bool>,
    /// How many messages from this device's phones weren't read here. `unread` doesn't count them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    unread_from_phones: Option<u64>,
    /// The position of the oldest of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    first_unread_from_phones: Option<u64>,
    /// Where its files are saved automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    auto_save: Option<AutoSaveView>,
    /// True if the user doesn't want that.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    auto_save_declined: Option<bool>,
    /// True if the window sends photos with their location.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    keeps_location: Option<bool>,
    /// The devices whose new messages land on the clipboard.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    clipboard_senders: Option<Vec<ClipboardSender>>,
    /// True while the user should choose those again, because a permission fitted two phones.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    clipboard_asks_again: Option<bool>,
    /// Its relays.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    relays: Option<GroupRelaysView>,
    /// Set while the user should be asked whether this computer stands in for the group's host.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    stand_in_offer: Option<StandInOffer>,
    /// Which members have forward secrecy with this computer, and then which of `me.phones`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    protection: Option<Vec<DeviceProtection>>,
    /// The computers and phones that a message can be addressed to.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    addressees: Option<Vec<AddresseeView>>,
    /// The ids of those that the window has chosen. One that isn't among `addressees` has left.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    send_to: Option<Vec<String>>,
    /// Which devices are reachable, and what waits for them. Only the app and the daemon set it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    device_states: Option<DeviceStates>,
}

impl GroupJson {
    fn new(session: &Session, group: GroupView) -> Self {
        let groups = &session.client.groups;
        let open = groups.get(&group.id).ok();
        let open = open.as_deref();
        let summary = open
            .map(|open| open.conversation.summary())
            .unwrap_or_default();
        let mut protection = open
            .map(|open| open.devices.protection())
            .unwrap_or_default();
        protection.extend(session.client.phones.protection(&group.id));
        let states = session.client.last_device_states(&group.id);
        let senders = session.client.clipboard_senders(&group);
        let addressees = session.client.known_addressees(&group.id);
        let send_to = open.map(|open| open.preferences.send_to());
        Self {
            addressees: Some(addressees).filter(|all| !all.is_empty()),
            send_to: send_to.filter(|all| !all.is_empty()),
            unread_from_phones: Some(summary.from_phones.count).filter(|count| *count > 0),
            first_unread_from_phones: summary.from_phones.first,
            auto_save: open.and_then(|open| open.auto_save.view()),
            auto_save_declined: open.and_then(|open| open.auto_save.is_declined().then_some(true)),
            keeps_location: open.and_then(|open| open.preferences.keeps_location().then_some(true)),
            clipboard_senders: Some(senders).filter(|all| !all.is_empty()),
            clipboard_asks_again: open.and_then(|open| open.clipboard.is_asking().then_some(true)),
            last_passed_on_by: summary.last_passed_on_by,
            inbox_overdue: groups.is_inbox_overdue(&group.id).then_some(true),
            relays: session.client.group_relays(&group.id).ok(),
            stand_in_offer: session.client.group_stand_in_offer(&group.id),
            protection: Some(protection).filter(|all| !all.is_empty()),
            device_states: Some(states).filter(|all| !all.devices.is_empty()),
            group,
        }
    }
}

/// One message.
#[derive(Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct MessageJson {
    #[serde(flatten)]
    message: MessageView,
    /// The name of the device that passed the quoted message on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    quote_passed_on_by: Option<String>,
    /// True for one file whose name is that of a type that the window opens.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    is_openable: Option<bool>,
    /// True for a photo that was sent together with the message before it. Only `messages` sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    continues_album: Option<bool>,
    /// For this device's files, the recipients that have downloaded them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    downloads: Option<Vec<FileDownload>>,
    /// Set if it isn't for the whole group. For an export, see `export_addressees`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    addressed: Option<AddressedMessage>,
    /// The ids of the recipients that can get it only while this computer is on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    waits_here_for: Option<Vec<String>>,
}

/// Some consecutive messages of a group.
#[derive(Serialize, TS)]
pub(crate) struct MessagePageJson {
    /// The messages.
    messages: Vec<MessageJson>,
    /// Whether there are older ones.
    more: bool,
}

/// A message that a search found.
#[derive(Serialize, TS)]
#[serde(rename_all = "camelCase")]
struct SearchHitJson {
    #[serde(flatten)]
    hit: SearchHit,
    /// The name of the device that passed it on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    passed_on_by: Option<String>,
}

/// A page of what a search found, newest first.
#[derive(Serialize, TS)]
pub(crate) struct SearchPageJson {
    /// The messages.
    hits: Vec<SearchHitJson>,
    /// Where the next page begins; null at the end.
    next: Option<u64>,
}

/// Writes the TypeScript definitions of the private JSON types, for `make bindings`.
///
/// # Errors
///
/// If a file can't be written.
pub fn export_bindings(config: &Config) -> Result<(), ExportError> {
    GroupJson::export_all(config)?;
    MessagePageJson::export_all(config)?;
    SearchPageJson::export_all(config)
}

/// The JSON of the whole state, in which each group is a [`GroupJson`]. While the app or a daemon
/// has the profile open, it also has `phoneSettings`. It has `codeDetails` unless they are empty,
/// `keepOnce` once the user has chosen, `keepOnceOffer` while the user should be asked to,
/// and `upgradePercent` while a group's database is being upgraded.
pub(crate) fn app_view(session: &Session, mut view: AppView) -> Result<Value, Error> {
    let groups = std::mem::take(&mut view.groups).into_iter();
    let groups = Vec::from_iter(groups.map(|group| GroupJson::new(session, group)));
    let mut json = encode(view)?;
    json["groups"] = encode(groups)?;
    if let Ok(settings) = session.client.phones.settings_view() {
        json["phoneSettings"] = encode(settings)?;
    }
    let details = session.client.codes.details();
    if details != CodeDetails::default() {
        json["codeDetails"] = encode(details)?;
    }
    if let Some(on) = session.client.context.setting(KEEP_ONCE) {
        json["keepOnce"] = json!(on);
    }
    if let Some(bytes) = session.client.groups.keep_once_offer() {
        json["keepOnceOffer"] = json!(bytes);
    }
    if let Some(percent) = session.client.context.access().upgrade_percent {
        json["upgradePercent"] = percent.into();
    }
    Ok(json)
}

pub(crate) fn state(source: &Source<'_>, view: AppView) -> Ready<Result<Value, Error>> {
    ready(app_view(source.session, view))
}

pub(crate) fn group(source: &Source<'_>, view: GroupView) -> Ready<Result<GroupJson, Error>> {
    ready(Ok(GroupJson::new(source.session, view)))
}

pub(crate) async fn message(
    source: &Source<'_>,
    view: MessageView,
) -> Result<Option<MessageJson>, Error> {
    Ok(messages(source, vec![view]).await?.pop())
}

pub(crate) async fn messages(
    source: &Source<'_>,
    views: Vec<MessageView>,
) -> Result<Vec<MessageJson>, Error> {
    let quoted = views.iter().filter_map(MessageView::quoted_position);
    let args = ReadProvenance {
        group: source.group.clone(),
        positions: quoted.collect(),
    };
    let offers = ReadDownloads::new(source.group.clone(), &views);
    let group = source.session.client.groups.get(&source.group)?;
    let client = &source.session.client;
    let mut waiting = client.waiting_here(&source.group, &views).await?;
    let mut messages = mark_quotes(views, &group.conversation.provenance(args).await?);
    let positions = messages.iter().map(|one| one.message.position).collect();
    let mut addressed = client.addressed_messages(&source.group, positions).await?;
    for one in &mut messages {
        let position = one.message.position;
        one.addressed = addressed
            .extract_if(.., |of| of.position == position)
            .next();
    }
    for download in group.files.downloads(offers).await? {
        let is_its_offer = |one: &&mut MessageJson| one.message.position == download.position;
        if let Some(offer) = messages.iter_mut().find(is_its_offer) {
            offer.downloads.get_or_insert_default().push(download);
        }
    }
    for one in &mut messages {
        let recipients = waiting.remove(&one.message.position);
        one.waits_here_for = recipients.map(|all| all.into_iter().map(|to| to.member).collect());
    }
    Ok(messages)
}

pub(crate) async fn exported_messages(
    source: &Source<'_>,
    views: Vec<MessageView>,
) -> Result<Vec<MessageJson>, Error> {
    let quoted = views.iter().filter_map(MessageView::quoted_position);
    let export = source.session.opened_export()?;
    let found = export.provenance(quoted.collect()).await?;
    Ok(mark_quotes(views, &found))
}

pub(crate) async fn message_page(
    source: &Source<'_>,
    page: MessagePage,
) -> Result<MessagePageJson, Error> {
    Ok(MessagePageJson {
        messages: messages(source, page.messages).await?,
        more: page.more,
    })
}

/// A page of consecutive messages.
pub(crate) async fn conversation_page(
    source: &Source<'_>,
    page: MessagePage,
) -> Result<MessagePageJson, Error> {
    let has_files = |view: &MessageView| matches!(&view.content, Content::Files(_));
    let mut continuing = BTreeSet::new();
    if let Some(last) = page.messages.iter().rposition(has_files) {
        let (groups, position) = (&source.session.client.groups, page.messages[last].position);
        continuing = groups
            .album_continuations(&source.group, position, last + 1)
            .await?;
    }
    let mut page = message_page(source, page).await?;
    for one in &mut page.messages {
        one.continues_album = continuing.contains(&one.message.position).then_some(true);
    }
    Ok(page)
}

pub(crate) async fn search_page(
    source: &Source<'_>,
    page: SearchPage,
) -> Result<SearchPageJson, Error> {
    let mut positions = BTreeMap::<_, Vec<_>>::new();
    for hit in &page.hits {
        positions
            .entry(hit.group.clone())
            .or_default()
            .push(hit.position);
    }
    let mut found = BTreeMap::new();
    for (group, positions) in positions {
        let args = ReadProvenance {
            group: group.clone(),
            positions,
        };
        let open = source.session.client.groups.get(&group)?;
        found.insert(group, open.conversation.provenance(args).await?);
    }
    let hits = page.hits.into_iter().map(|hit| SearchHitJson {
        passed_on_by: found
            .get(&hit.group)
            .and_then(|all| passed_on_by(all, hit.position)),
        hit,
    });
    Ok(SearchPageJson {
        hits: hits.collect(),
        next: page.next,
    })
}

fn is_openable(view: &MessageView) -> bool {
    let Content::Files(files) = &view.content else {
        return false;
    };
    let only = files.items.first().filter(|_| files.item_count == 1);
    only.is_some_and(|item| !item.is_folder && passive_file::has_passive_name(&item.name))
}

fn mark_quotes(views: Vec<MessageView>, found: &[Provenance]) -> Vec<MessageJson> {
    let marked = views.into_iter().map(|message| MessageJson {
        quote_passed_on_by: message
            .quoted_position()
            .and_then(|position| passed_on_by(found, position)),
        is_openable: is_openable(&message).then_some(true),
        continues_album: None,
        downloads: None,
        addressed: None,
        waits_here_for: None,
        message,
    });
    marked.collect()
}

fn passed_on_by(found: &[Provenance], position: u64) -> Option<String> {
    found
        .iter()
        .find(|one| one.position == position)?
        .passed_on_by
        .clone()
}

pub(crate) fn encode(value: impl Serialize) -> Result<Value, Error> {
    serde_json::to_value(value).map_err(|_| ErrorCode::Internal.into())
}

/// Absent parameters are an empty object.
pub(crate) fn decode<T: DeserializeOwned>(value: Value) -> Result<T, Error> {
    let decoded = match value {
        Value::Null => T::deserialize(value).or_else(|_| T::deserialize(json!({}))),
        value => T::deserialize(value),
    };
    decoded.map_err(|error| invalid("params").with_word("system", error))
}
