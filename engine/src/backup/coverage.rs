//! Decides whether a new backup may replace an earlier one.
//!
//! It may if each group, message and file of the earlier one is in it too, was deleted or has
//! expired. Whatever can't be shown counts as lost, so a doubt only costs a second file.

use std::collections::{BTreeSet, HashMap};
use std::fs::File;
use std::io::{BufReader, Read};
use std::path::Path;

use sealpost_protocol::body::Body;
use sha2::{Digest as _, Sha256};

use super::record::read;
use super::seal::Opener;
use super::{BackupError, Contents, Progress};
use crate::core::backup_record::{GroupPart, Kind, MessagePart, TombstonePart};

/// Why an earlier backup wasn't replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeepReason {
    /// The new backup's passphrase doesn't open it.
    Passphrase,
    /// It is damaged or from a newer version, or reading it failed.
    Unreadable,
    /// It has a group that the new backup lacks.
    Groups,
    /// It has messages that the new backup lacks.
    Messages,
    /// It has files that the new backup lacks.
    Files,
    /// It has phones, and those of the profile can't be read.
    Phones,
}

impl KeepReason {
    /// A stable name for each.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Passphrase => "passphrase",
            Self::Unreadable => "unreadable",
            Self::Groups => "groups",
            Self::Messages => "messages",
            Self::Files => "files",
            Self::Phones => "phones",
        }
    }
}

/// Identifies a message on every device, also by its tombstone.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct MessageKey([u8; 16]);

impl MessageKey {
    pub(super) fn of(message: &MessagePart) -> Self {
        Self::new(
            &message.author,
            message.app_id.as_ref().unwrap_or(&message.id),
        )
    }

    fn new(author: &str, id: &[u8]) -> Self {
        let digest = Sha256::new_with_prefix(author).chain_update(id).finalize();
        Self(*digest.first_chunk().unwrap_or(&[0; 16]))
    }
}

/// What a new backup accounts for.
#[derive(Default)]
pub(super) struct Coverage {
    group_ids: BTreeSet<String>,
    group_names: BTreeSet<Option<String>>,
    deleted_groups: BTreeSet<String>,
    /// For each message, whether its files are accounted for too.
    messages: HashMap<MessageKey, bool>,
    lacks_phones: bool,
    now_ms: u64,
}

pub(super) struct Verdict {
    /// `None` if the earlier backup may be replaced.
    pub(super) reason: Option<KeepReason>,
    pub(super) made_at_ms: Option<u64>,
}

impl Coverage {
    pub(super) fn new(contents: &Contents) -> Self {
        Self {
            deleted_groups: contents.deleted_groups.clone(),
            lacks_phones: contents.phones.is_none(),
            now_ms: contents.now_ms,
            ..Self::default()
        }
    }

    pub(super) fn add_group(&mut self, group: &GroupPart) {
        self.group_ids.insert(group.id.clone());
        self.group_names.insert(group.name.clone());
    }

    pub(super) fn add_message(&mut self, key: MessageKey, has_files: bool) {
        *self.messages.entry(key).or_default() |= has_files;
    }

    pub(super) fn add_tombstone(&mut self, tombstone: &TombstonePart) {
        self.add_message(MessageKey::new(&tombstone.author, &tombstone.app_id), true);
    }

    /// Compares the backup at `path`, which one of `passphrases` may open. Fails only if cancelled.
    pub(super) fn judge(
        &self,
        path: &Path,
        passphrases: &[&str],
        progress: &Progress,
    ) -> Result<Verdict, BackupError> {
        let open = |passphrase: &&str| {
            let file = File::open(path).map_err(BackupError::of_reading)?;
            Opener::start(BufReader::new(file), passphrase)
        };
        let mut attempts = passphrases.iter().map(open);
        let opened = attempts.find(|opened| !matches!(opened, Err(BackupError::WrongPassphrase)));
        let mut made_at_ms = None;
        let compared = opened.map(|opened| self.compare(opened?, &mut made_at_ms, progress));
        let reason = match compared {
            None => Some(KeepReason::Passphrase),
            Some(Ok(reason)) => reason,
            Some(Err(BackupError::Cancelled)) => return Err(BackupError::Cancelled),
            Some(Err(_)) => Some(KeepReason::Unreadable),
        };
        Ok(Verdict { reason, made_at_ms })
    }

    fn compare(
        &self,
        mut from: Opener<impl Read>,
        made_at_ms: &mut Option<u64>,
        progress: &Progress,
    ) -> Result<Option<KeepReason>, BackupError> {
        let (mut is_group_found, mut is_group_deleted) = (true, false);
        // The chunks that would complete files which only the earlier backup has.
        let mut chunks_left: Option<u32> = None;
        loop {
            progress.check()?;
            match read(&mut from)? {
                Kind::Profile(profile) => {
                    *made_at_ms = Some(profile.made_at_ms);
                    if self.lacks_phones && !profile.phones.is_empty() {
                        return Ok(Some(KeepReason::Phones));
                    }
                }
                Kind::Group(_) | Kind::End(_) if !is_group_found => {
                    return Ok(Some(KeepReason::Groups));
                }
                Kind::Group(group) => {
                    is_group_deleted = self.deleted_groups.contains(&group.id);
                    is_group_found = is_group_deleted
                        || self.group_ids.contains(&group.id)
                        || self.group_names.contains(&group.name);
                }
                Kind::Message(message) => {
                    let has_expired = message.expires_at_ms.is_some_and(|at| at <= self.now_ms);
                    let found = self.messages.get(&MessageKey::of(&message));
                    is_group_found |= found.is_some();
                    chunks_left = match found {
                        _ if has_expired || is_group_deleted => None,
                        None if is_group_found => return Ok(Some(KeepReason::Messages)),
                        None => return Ok(Some(KeepReason::Groups)),
                        Some(true) => None,
                        Some(false) => (Body::decode(&message.body).kind.into_offer())
                            .map(|offer| offer.access.layout().chunks()),
                    };
                }
                Kind::Chunk(_) if chunks_left == Some(1) => return Ok(Some(KeepReason::Files)),
                Kind::Chunk(_) => chunks_left = chunks_left.map(|left| left.saturating_sub(1)),
                Kind::End(_) => return from.finish().map(|()| None),
                Kind::Issue(_) | Kind::Note(_) | Kind::Tombstone(_) => {}
            }
        }
    }
}
