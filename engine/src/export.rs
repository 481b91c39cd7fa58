//! Exports a group's history unencrypted, as far as it is readable, even if the group won't open.
//!
//! The export reads a copy of the database, in a folder that the caller provides and removes. So a
//! damaged database is never modified, and the export works even if the profile's disk is full.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use rand_core::CryptoRng;
use sealpost_protocol::addressing::Addressing;

use crate::backup::{BackupError, Place, Progress, Unfinished};
use crate::core::group::conversation::addressed::Addressed;
use crate::core::group::history::{Details, PAGE_ROWS_MAX, StoredMessage};
use crate::core::group::members::roster::{MemberChange, MemberChangeKind};
use crate::core::namespace::Namespace;
use crate::group::OpenError;
use crate::group::store::{Store, salvage};
use crate::keys::{GroupKeys, IdentityId, KeyItemName, KeyStore};
use crate::os::{system_rng, utc};
use crate::profile::{Profile, database_path};

/// What could be read of a group.
pub struct Export {
    store: Store,
    /// What the group is called, where that can be read.
    pub name: Option<String>,
    /// How many messages can be read.
    pub messages: u64,
    /// Whether a part of the store can't be read.
    pub is_damaged: bool,
}

impl Export {
    /// Returns the participants of those messages at `positions` that are addressed.
    ///
    /// # Errors
    ///
    /// [`OpenError::Storage`].
    pub fn participants(&self, positions: Vec<u64>) -> Result<BTreeMap<u64, Addressed>, OpenError> {
        Ok(self.store.addressed_among(positions)?)
    }

    /// Reads the group in `namespace` into `scratch`, an empty folder for its owner only.
    /// Blocks.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`]: without the keys, or where the very begin of the store is damaged,
    /// nothing can be read.
    pub fn read(
        profile: &Profile,
        key_store: &dyn KeyStore,
        namespace: &Namespace,
        scratch: &Path,
        now_ms: u64,
    ) -> Result<Self, OpenError> {
        let id = profile.id();
        let item = key_store.load(&KeyItemName::group(&id, namespace))?;
        let item = item.ok_or(OpenError::KeysMissing)?;
        let keys = GroupKeys::decode(&item, &id)?;
        let path = database_path(profile.directory(), namespace);
        if !crate::db::file::exists(&path)? {
            return Err(crate::core::error::StorageFault::Damaged.into());
        }
        let key = keys.database_key();
        let nobody = IdentityId::generate(&mut system_rng());
        let (mut store, is_damaged) = salvage::read_out(&path, key, &nobody, scratch, now_ms)?;
        store.set_time(now_ms);
        Ok(Self {
            name: store.label()?,
            messages: store.message_count()?,
            store,
            is_damaged,
        })
    }

    /// Leaves what has expired at `now_ms` out of the following pages. Until then, the time given
    /// to [`Self::read`] applies.
    pub const fn set_time(&mut self, now_ms: u64) {
        self.store.set_time(now_ms);
    }

    /// Up to a page of messages after `position`, oldest first; empty at the end.
    ///
    /// # Errors
    ///
    /// [`OpenError::Storage`].
    pub fn messages_after(&self, position: u64) -> Result<Vec<StoredMessage>, OpenError> {
        Ok(self.store.messages_after(position, PAGE_ROWS_MAX)?)
    }

    /// The details of the messages at `positions`.
    ///
    /// # Errors
    ///
    /// [`OpenError::Storage`].
    pub fn details(&self, positions: Vec<u64>) -> Result<BTreeMap<u64, Details>, OpenError> {
        Ok(self.store.details(positions)?)
    }

    /// How many of the messages offer files, whose contents an export lacks.
    ///
    /// # Errors
    ///
    /// [`OpenError::Storage`].
    pub fn file_messages(&self) -> Result<u64, OpenError> {
        Ok(self.store.offer_count()?)
    }
}

/// A folder for what is read, for its owner only; removed when dropped. Not on the disk of the
/// data, which may be full or broken. What is written there is encrypted as the data itself.
pub struct Scratch(PathBuf);

impl Scratch {
    /// Makes it in the system's folder for such things.
    ///
    /// # Errors
    ///
    /// Any IO error.
    pub fn make(rng: &mut impl CryptoRng) -> io::Result<Self> {
        let name = format!("sealpost-export-{:016x}", rng.next_u64());
        let path = std::env::temp_dir().join(name);
        #[cfg_attr(not(unix), expect(unused_mut, reason = "a mode is a thing of Unix"))]
        let mut builder = fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.create(&path)?;
        Ok(Self(path))
    }

    /// The folder.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // The system clears its folder for such things.
        drop(fs::remove_dir_all(&self.0));
    }
}

/// What is in a text of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Readable {
    /// Groups of which something could be read.
    pub groups: u64,
    /// Messages.
    pub messages: u64,
    /// Groups of which a part, or all, can't be read any more.
    pub damaged: u64,
}

/// Writes what can be read of `groups` to `path` as text, in the clear, for its owner only. A
/// line begins with its time in UTC and the author; those that a message has more are indented,
/// so that none of them looks like another message. Blocks.
///
/// # Errors
///
/// [`BackupError::Full`], [`BackupError::Unwritable`], [`BackupError::NotSynced`] or
/// [`BackupError::Cancelled`]. A group that can't be read is none.
pub fn write_text(
    profile: &Profile,
    key_store: &dyn KeyStore,
    groups: &[Namespace],
    path: &Path,
    progress: &Progress,
    now_ms: u64,
) -> Result<Readable, BackupError> {
    let place = Place::of(path)?;
    place.check_text()?;
    let unfinished = Unfinished::start(&place, &mut system_rng())?;
    let mut file = BufWriter::new(unfinished.file()?);
    let mut done = Readable::default();
    for namespace in groups {
        progress.check()?;
        let scratch = Scratch::make(&mut system_rng()).map_err(BackupError::of_writing)?;
        let Ok(read) = Export::read(profile, key_store, namespace, scratch.path(), now_ms) else {
            done.damaged = done.damaged.saturating_add(1);
            continue;
        };
        let is_whole = write_group(&read, namespace, &mut file, progress, &mut done)?;
        done.groups = done.groups.saturating_add(1);
        done.damaged = done
            .damaged
            .saturating_add(u64::from(read.is_damaged || !is_whole));
    }
    file.flush()
        .and_then(|()| crate::os::fsync::all(file.get_ref()))
        .map_err(BackupError::of_writing)?;
    progress.check()?;
    place.check_text()?;
    unfinished.put_in_place(&place)?;
    Ok(done)
}

/// Whether all of it could be read.
fn write_group(
    read: &Export,
    namespace: &Namespace,
    to: &mut impl Write,
    progress: &Progress,
    done: &mut Readable,
) -> Result<bool, BackupError> {
    let name = read.name.as_deref().unwrap_or(namespace.as_str());
    writeln!(to, "# {name}\n").map_err(BackupError::of_writing)?;
    let mut position = 0;
    loop {
        progress.check()?;
        let Ok(page) = read.messages_after(position) else {
            return Ok(false);
        };
        let Some(last) = page.last() else {
            writeln!(to).map_err(BackupError::of_writing)?;
            return write_relay_changes(read, to);
        };
        position = last.position;
        let positions = Vec::from_iter(page.iter().map(|row| row.position));
        let (Ok(mut details), Ok(addressed)) = (
            read.details(positions.clone()),
            read.participants(positions),
        ) else {
            return Ok(false);
        };
        for message in &page {
            let details = details.remove(&message.position).unwrap_or_default();
            let addressing = addressed.get(&message.position).map(|of| &of.addressing);
            let line = line(message, &details, addressing);
            writeln!(to, "{line}").map_err(BackupError::of_writing)?;
        }
        let rows = page.len() as u64;
        done.messages = done.messages.saturating_add(rows);
        progress.add(rows);
    }
}

/// Lists who changed the group's relays, oldest first. Returns whether that could be read.
fn write_relay_changes(read: &Export, to: &mut impl Write) -> Result<bool, BackupError> {
    let Ok(changes) = read.store.member_changes(PAGE_ROWS_MAX) else {
        return Ok(false);
    };
    let lines: String = changes.iter().rev().filter_map(relay_line).collect();
    if !lines.is_empty() {
        writeln!(to, "## Relays\n\n{lines}").map_err(BackupError::of_writing)?;
    }
    Ok(true)
}

fn relay_line(change: &MemberChange) -> Option<String> {
    let action = match &change.kind {
        MemberChangeKind::ServerAdded(server) => format!("added {}", server.host()),
        MemberChangeKind::ServerPreferred(server) => format!("preferred {}", server.host()),
        MemberChangeKind::ServerRetired(server) => format!("retired {}", server.host()),
        MemberChangeKind::StandInStarted => "started standing in".to_owned(),
        MemberChangeKind::StandInStopped => "stopped standing in".to_owned(),
        _ => return None,
    };
    let at = utc::to_text(change.seen_ms);
    Some(format!("{at}  {} {action}\n", change.name.as_str()))
}

fn line(message: &StoredMessage, details: &Details, addressing: Option<&Addressing>) -> String {
    let text = message.content.text().unwrap_or("…");
    let text: Vec<_> = text.lines().collect();
    let at = utc::to_text(message.sent_at_ms);
    let via = message.via.as_ref();
    let via = via.map_or_else(String::new, |phone| format!(" · from {phone}"));
    let to = addressing.map_or_else(String::new, |addressing| {
        let names = Vec::from_iter(addressing.to.iter().map(|to| to.name.as_str()));
        format!(" [to {}]", names.join(", "))
    });
    let mark = details.passed_on_by.as_ref();
    let mark = mark.map_or_else(String::new, |name| format!(" [passed on by {name}]"));
    format!(
        "{at}  {}{via}{to}{mark}: {}",
        message.author_name,
        text.join("\n    ")
    )
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::MemberId;
    use sealpost_protocol::message_id::MessageId;

    use super::*;
    use crate::core::group::history::Content;

    #[test]
    fn no_line_of_a_message_looks_like_another_message() {
        let text = "one\n1970-01-01 00:00:00Z  Anna: two\r\nthree";
        let message = StoredMessage {
            position: 1,
            id: MessageId::from_bytes([1; 32]),
            own: false,
            author: MemberId::parse(&"A".repeat(43)).unwrap(),
            author_name: "Bob".to_owned(),
            app_id: None,
            via: Some("Moto".to_owned()),
            content: Content::Text(text.to_owned()),
            sent_at_ms: 0,
            stored_at_ms: 0,
            deliveries: Vec::new(),
        };
        let written = "1970-01-01 00:00:00Z  Bob · from Moto: one\n    1970-01-01 00:00:00Z  Anna: two\n    three";
        assert_eq!(line(&message, &Details::default(), None), written);
    }
}
