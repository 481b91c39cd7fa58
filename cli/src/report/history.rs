//! The entries of a group's history, as `members --history` prints them.

use sealpost_client::view::HistoryEntry;
use serde::Serialize;

use super::Report;

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct NoteReport {
    position: u64,
    seen_at_ms: u64,
    what: String,
    member: String,
    name: String,
    is_me: bool,
    by: Option<String>,
    by_name: Option<String>,
    by_me: bool,
    version: Option<u64>,
}

impl From<HistoryEntry> for Report {
    fn from(entry: HistoryEntry) -> Self {
        if entry.details.position == 0 {
            return Self::MemberChange {
                seen_at_ms: entry.at_ms,
                what: entry.details.event,
                member: entry.details.member,
                name: entry.who,
                is_me: entry.who_is_me,
                other_name: entry.other_name,
                number: entry.number,
                warning: entry.is_warning,
            };
        }
        Self::MembershipNote(NoteReport {
            position: entry.details.position,
            seen_at_ms: entry.at_ms,
            what: entry.details.event,
            member: entry.details.member,
            name: entry.who,
            is_me: entry.who_is_me,
            by: entry.details.by_member,
            by_name: Some(entry.by).filter(|name| !name.is_empty()),
            by_me: entry.by_is_me,
            version: entry.version,
        })
    }
}
