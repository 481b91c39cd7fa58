//! Who is in a group, and the ends of it.
//!
//! Owns the translation only. Who may remove whom, when leaving is done and what counts as a
//! member are the engine's rules.

use std::collections::BTreeMap;

use sealpost_engine::core::history::{PAGE_ROWS_MAX, StoredNote};
use sealpost_engine::core::roster::{MemberChange, MemberChangeKind};
use sealpost_engine::group::Engine;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::pairing_words::compare_code;

use super::{Groups, KnownMember};
use crate::error::{Error, ErrorCode};
use crate::view::{
    CompareCode, HistoryDetails, HistoryEntry, HistoryKind, HistoryPage, InGroup, LeavingWarning,
    MemberIn, Newcomer, ReadHistory, RenameGroup,
};

impl Groups {
    /// Removes a member.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `member-unknown`, `not-member`, `not-listed`, `manifest-awaited`,
    /// `storage`.
    pub(crate) async fn remove_member(&self, args: MemberIn) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        engine.remove(member_id(&args.member)?).await?;
        self.context.changed();
        Ok(())
    }

    /// Leaves a group; the other members learn of it through the relay.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `not-member`, `manifest-awaited`, `storage`.
    pub(crate) async fn leave_group(&self, args: InGroup) -> Result<(), Error> {
        self.engine(&args.group)?.leave().await?;
        self.context.changed();
        Ok(())
    }

    /// What speaks against leaving a group now, so that the window can say it first.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `storage`.
    pub(crate) async fn leaving_warning(&self, args: InGroup) -> Result<LeavingWarning, Error> {
        let warning = self.engine(&args.group)?.leaving_warning().await?;
        let newcomer = warning.map(|warning| Newcomer {
            name: warning.newcomer,
            is_me: warning.is_me,
            until_ms: warning.until_ms,
        });
        Ok(LeavingWarning { newcomer })
    }

    /// Ends a group for all its members.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `not-member`, `storage`.
    pub(crate) async fn destroy_group(&self, args: InGroup) -> Result<(), Error> {
        self.engine(&args.group)?.destroy_group().await?;
        self.context.changed();
        Ok(())
    }

    /// Ends the group on this device without waiting for the relay.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `not-member` unless the group is ending, `storage`.
    pub(crate) async fn forget_group(&self, args: InGroup) -> Result<(), Error> {
        self.engine(&args.group)?.forget().await?;
        self.context.changed();
        Ok(())
    }

    /// Gives a group another name, for every member.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `group-name-invalid`, `storage`.
    pub(crate) async fn rename_group(&self, args: RenameGroup) -> Result<(), Error> {
        self.engine(&args.group)?.rename_group(args.name).await?;
        self.context.changed();
        Ok(())
    }

    /// Who came and went, newest first. The changes of keys and names in a page's span of time come
    /// on top of its limit.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `storage`.
    pub(crate) async fn membership_history(&self, args: ReadHistory) -> Result<HistoryPage, Error> {
        let engine = self.engine(&args.group)?;
        let limit = page_rows(args.limit);
        // One more than asked for says whether there are older ones.
        let mut notes = engine.membership_history(args.before, limit + 1).await?;
        let more = notes.len() > limit;
        notes.truncate(limit);
        let next = notes.last().map(|note| note.position).filter(|_| more);
        let from_ms = notes
            .last()
            .filter(|_| more)
            .map_or(0, |last| last.note.seen_ms);
        let until_ms = page_end_ms(&engine, args.before).await?;
        let mut changes = engine.member_changes(PAGE_ROWS_MAX).await?;
        changes.retain(|change| (from_ms..until_ms).contains(&change.seen_ms));
        let me = engine.me().id;
        let changes = changes.iter().map(|change| change_entry(change, &me));
        let mut changes = changes.peekable();
        let mut entries = Vec::new();
        for note in notes.into_iter().map(history_entry) {
            let newer = || changes.next_if(|change| change.at_ms >= note.at_ms);
            entries.extend(std::iter::from_fn(newer));
            entries.push(note);
        }
        entries.extend(changes);
        Ok(HistoryPage { entries, next })
    }

    /// The code that this device and a member's both show for each other.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `member-unknown`.
    pub(crate) fn compare_code(&self, args: &MemberIn) -> Result<CompareCode, Error> {
        let engine = self.engine(&args.group)?;
        let member = member_id(&args.member)?;
        let members = engine.members();
        let member = members.iter().find(|one| one.id == member);
        let member = member.ok_or(ErrorCode::MemberUnknown)?;
        let code = compare_code(&engine.me().keys, &member.keys);
        Ok(CompareCode { code })
    }
}

/// How many lines of a history are looked at for what is known of the members.
const KNOWN_ROWS: usize = 500;

pub(super) async fn known_members(engine: &Engine) -> BTreeMap<MemberId, KnownMember> {
    let mut members: BTreeMap<MemberId, KnownMember> = BTreeMap::new();
    let notes = engine.membership_history(None, KNOWN_ROWS).await;
    // Oldest first, so that the last admission counts.
    for stored in notes.unwrap_or_default().into_iter().rev() {
        let note = stored.note;
        if note.is_added {
            let known = members
                .entry(note.member.keys.signing.member_id())
                .or_default();
            known.added_at_ms = Some(note.seen_ms);
            let by = note.by.and_then(|by| by.name);
            known.added_by = by.map(|name| name.as_str().to_owned());
        }
    }
    let messages = engine.messages_before(None, KNOWN_ROWS).await;
    for row in messages.unwrap_or_default() {
        let known = members.entry(row.author).or_default();
        known.last_message_at_ms = Some(row.stored_at_ms);
    }
    members
}

fn member_id(text: &str) -> Result<MemberId, Error> {
    MemberId::parse(text).ok_or_else(|| ErrorCode::MemberUnknown.into())
}

/// How many rows a page has, so that one more can be asked for.
pub(crate) fn page_rows(limit: u32) -> usize {
    let limit = usize::try_from(limit).unwrap_or(PAGE_ROWS_MAX);
    limit.clamp(1, PAGE_ROWS_MAX - 1)
}

fn history_entry(stored: StoredNote) -> HistoryEntry {
    let note = stored.note;
    let by = note.by.as_ref();
    let details = HistoryDetails {
        position: stored.position,
        event: note.kind().code().to_owned(),
        member: note.member.keys.signing.member_id().as_str().to_owned(),
        by_member: by.map(|by| by.issuer.member_id().as_str().to_owned()),
    };
    let same = by.is_some_and(|by| by.issuer == note.member.keys.signing);
    HistoryEntry {
        at_ms: note.seen_ms,
        version: by.map(|by| by.version),
        kind: match (note.is_added, note.is_me, same) {
            (true, true, true) => HistoryKind::Created,
            (true, true, false) => HistoryKind::Joined,
            (true, false, true) => HistoryKind::Present,
            (true, false, false) => HistoryKind::Added,
            (false, _, true) => HistoryKind::Left,
            (false, _, false) => HistoryKind::Removed,
        },
        who: note.member.name.as_str().to_owned(),
        who_is_me: note.is_me,
        by: by
            .and_then(|by| by.name.as_ref())
            .map(|name| name.as_str().to_owned())
            .unwrap_or_default(),
        by_is_me: note.by_me,
        other_name: None,
        number: None,
        is_warning: false,
        details,
    }
}

/// The time of the line at the position `before`, with which the newer page ended.
async fn page_end_ms(engine: &Engine, before: Option<u64>) -> Result<u64, Error> {
    let Some(position) = before else {
        return Ok(u64::MAX);
    };
    let notes = engine.membership_history(Some(position.saturating_add(1)), 1);
    let found = notes.await?.pop().filter(|line| line.position == position);
    Ok(found.map_or(u64::MAX, |line| line.note.seen_ms))
}

fn change_entry(change: &MemberChange, me: &MemberId) -> HistoryEntry {
    let member = change.member.member_id();
    let (kind, is_warning) = match change.kind {
        MemberChangeKind::Renamed(_) => (HistoryKind::Renamed, false),
        MemberChangeKind::KeyChanged => (HistoryKind::KeyChanged, false),
        MemberChangeKind::NameIgnored(_) => (HistoryKind::NameIgnored, true),
        MemberChangeKind::TimerSet(_) => (HistoryKind::TimerSet, false),
        MemberChangeKind::HistorySent(_) => (HistoryKind::HistorySent, false),
        MemberChangeKind::HistoryReceived(_) => (HistoryKind::HistoryReceived, false),
        MemberChangeKind::HistoryFailed => (HistoryKind::HistoryFailed, false),
        _ => (HistoryKind::KeyIgnored, true),
    };
    HistoryEntry {
        at_ms: change.seen_ms,
        version: None,
        kind,
        who: change.name.as_str().to_owned(),
        who_is_me: member == *me,
        by: String::new(),
        by_is_me: false,
        other_name: change
            .kind
            .other_name()
            .map(|name| name.as_str().to_owned()),
        number: change.kind.number(),
        is_warning,
        details: HistoryDetails {
            position: 0,
            event: change.kind.code().to_owned(),
            member: member.as_str().to_owned(),
            by_member: None,
        },
    }
}
