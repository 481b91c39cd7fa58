//! Commands that list membership changes, remove members, and leave or destroy a group.
//!
//! This module only adapts the engine's API. The engine enforces the rules of membership.

use std::collections::BTreeMap;

use sealpost_engine::group::{
    AddedServers, Engine, MemberChange, MemberChangeKind, PAGE_ROWS_MAX, StoredNote,
};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::pairing_words::compare_code;

use super::{Groups, KnownMember, relays};
use crate::error::{Error, ErrorCode};
use crate::view::{
    CompareCode, DropInGroup, HistoryDetails, HistoryEntry, HistoryKind, HistoryPage, InGroup,
    LeavingWarning, MemberIn, Newcomer, ReadHistory, RenameGroup,
};

impl Groups {
    /// Removes a member from a group. Fails with `group-unknown`, `member-unknown`, `not-member`,
    /// `not-listed`, `manifest-awaited` or `storage`.
    pub(crate) async fn remove_member(
        &self,
        args: MemberIn,
        servers: AddedServers,
    ) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        engine
            .remove_with(member_id(&args.member)?, servers)
            .await?;
        self.context.changed();
        Ok(())
    }

    /// Sends what is queued, then leaves a group and notifies the other members through the relay.
    /// Fails with `group-unknown`, `not-member`, `messages-unsent`, `manifest-awaited` or `storage`.
    pub(crate) async fn leave_group(&self, args: DropInGroup) -> Result<(), Error> {
        if !args.drop_unsent {
            let conversation = &self.get(&args.group)?.conversation;
            conversation.send_unsent().await?;
            conversation.check_all_sent().await?;
        }
        self.engine(&args.group)?.leave().await?;
        self.context.changed();
        Ok(())
    }

    /// Returns a warning for the UI if a device joined so recently that leaving now could split the
    /// group. Fails with `group-unknown` or `storage`.
    pub(crate) async fn leaving_warning(&self, args: InGroup) -> Result<LeavingWarning, Error> {
        let warning = self.engine(&args.group)?.leaving_warning().await?;
        let newcomer = warning.map(|warning| Newcomer {
            name: warning.newcomer,
            is_me: warning.is_me,
            until_ms: warning.until_ms,
        });
        Ok(LeavingWarning { newcomer })
    }

    /// Destroys a group for all its members, without waiting for anything. Fails with
    /// `group-unknown`, `not-member`, `messages-unsent` or `storage`.
    pub(crate) async fn destroy_group(&self, args: DropInGroup) -> Result<(), Error> {
        if !args.drop_unsent {
            self.get(&args.group)?.conversation.check_all_sent().await?;
        }
        self.engine(&args.group)?.destroy_group().await?;
        self.context.changed();
        Ok(())
    }

    /// Finishes leaving or destroying a group locally, without waiting for the relay. Fails with
    /// `not-member` if neither is in progress, `group-unknown` or `storage`.
    pub(crate) async fn forget_group(&self, args: InGroup) -> Result<(), Error> {
        self.engine(&args.group)?.forget().await?;
        self.context.changed();
        Ok(())
    }

    /// Renames a group for all its members. Fails with `group-unknown`, `group-name-invalid` or
    /// `storage`.
    pub(crate) async fn rename_group(&self, args: RenameGroup) -> Result<(), Error> {
        self.engine(&args.group)?.rename_group(args.name).await?;
        self.context.changed();
        Ok(())
    }

    /// Returns a page of joins and departures, newest first. Key and name changes from the same
    /// period are merged in, and don't count towards the page's limit. Fails with `group-unknown`
    /// or `storage`.
    pub(crate) async fn membership_history(&self, args: ReadHistory) -> Result<HistoryPage, Error> {
        let engine = self.engine(&args.group)?;
        let limit = page_rows(args.limit);
        // Fetch one extra row to find out whether there is another page.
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
        // `HistoryKind` can't grow, so changes to the relays have their own command.
        changes.retain(|change| relays::change_view(change, &me).is_none());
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

    /// Returns the code that users compare to verify the keys of this device and another member.
    /// Fails with `group-unknown` or `member-unknown`.
    pub(crate) fn compare_code(&self, args: &MemberIn) -> Result<CompareCode, Error> {
        let engine = self.engine(&args.group)?;
        let member = member_id(&args.member)?;
        let members = engine.members();
        let member = members.iter().find(|one| one.id == member);
        let member = member.ok_or(ErrorCode::MemberUnknown)?;
        let code = compare_code(&engine.me().keys, &member.keys);
        Ok(CompareCode { code })
    }

    /// Renames this device in every group. If the name is taken in any group, nothing changes.
    pub(crate) async fn rename_device(&self, name: &str) -> Result<(), Error> {
        self.ensure_all_open().await?;
        for (_, engine) in self.engines() {
            engine.check_device_name(name.to_owned()).await?;
        }
        for (_, engine) in self.engines() {
            engine.rename_device(name.to_owned()).await?;
        }
        Ok(())
    }
}

/// The number of recent membership records, and of messages, that [`known_members`] scans.
const SCANNED_ROWS_MAX: usize = 500;

pub(super) async fn known_members(engine: &Engine) -> BTreeMap<MemberId, KnownMember> {
    let mut members: BTreeMap<MemberId, KnownMember> = BTreeMap::new();
    let notes = engine.membership_history(None, SCANNED_ROWS_MAX).await;
    // Iterate oldest first, so that a member's latest admission overwrites earlier ones.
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
    let messages = engine.messages_before(None, SCANNED_ROWS_MAX).await;
    for row in messages.unwrap_or_default() {
        let known = members.entry(row.author).or_default();
        known.last_message_at_ms = Some(row.stored_at_ms);
    }
    members
}

pub(super) fn member_id(text: &str) -> Result<MemberId, Error> {
    MemberId::parse(text).ok_or_else(|| ErrorCode::MemberUnknown.into())
}

/// Clamps a requested page size, leaving room for the extra row that detects another page.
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

/// Returns the upper time bound of a membership history page. This is the time of the entry at
/// position `before`, which was the oldest on the previous page.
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
