//! Restores a backup into a profile, beside the existing groups.
//!
//! Two staging folders make this atomic. The new databases and files are written to `restore.new`;
//! leftovers of an interrupted restore are removed from there, with their keys. Once the folder is
//! complete and durable, renaming it to `restore.ready` commits the restore. If the process stops
//! after that, its contents are moved into place when the profile is next opened.

use std::fs::{self, File};
use std::io::{BufReader, Read};
use std::path::{Path, PathBuf};

use rand_core::CryptoRng;
use sealpost_protocol::address::RelayAddress;

use super::record::read;
use super::seal::Opener;
use super::{BackupError, Counts, GROUPS_MAX, Progress, ShellSettings};
use crate::core::backup_record::{GroupPart, Kind, PhonePart, ProfilePart};
use crate::core::error::StorageFault;
use crate::core::namespace::Namespace;
use crate::group::store::{HistoryWriter, RestoreFault, TIME_MS_MAX};
use crate::keys::{GroupKeys, KeyItemName, KeyStore};
use crate::os::{durable_file, system_rng};
use crate::profile::restore::{PLAN, Plan, READY};
use crate::profile::settings::bounded;
use crate::profile::{Profile, database_path, files_path, list_namespaces};
use crate::transfer::backup::RestoredCopy;
use crate::transfer::{Failure, TransferError};

const UNFINISHED: &str = "restore.new";

/// What a backup brought.
#[derive(Clone)]
pub struct Restored {
    /// The places of the groups.
    pub groups: Vec<Namespace>,
    /// What the backup says of each of them, in the same order.
    pub origins: Vec<RestoredGroup>,
    /// The phones that were paired.
    pub phones: Vec<PhonePart>,
    /// How much it is.
    pub counts: Counts,
    /// When the backup was made.
    pub made_at_ms: u64,
}

/// What a restored group was when the backup was made.
#[derive(Clone)]
pub struct RestoredGroup {
    /// The id that it had; empty in a backup of release 0.4 or earlier.
    pub id: String,
    /// Whether it was going on, with no other computer.
    pub was_alone: bool,
    /// Its relay, if it was alone and used a server.
    pub server: Option<RelayAddress>,
    /// Its timer, in seconds.
    pub lifetime_s: Option<u32>,
}

/// Finds out whether a group was alone. Without the backup's word, it was if nothing in its history
/// comes from another computer or concerns one.
struct Origin {
    part: GroupPart,
    has_others: bool,
}

impl From<Origin> for RestoredGroup {
    fn from(Origin { part, has_others }: Origin) -> Self {
        Self {
            id: part.id,
            lifetime_s: part.lifetime_s,
            was_alone: part.is_alone.unwrap_or(!has_others),
            server: part.server.and_then(|text| RelayAddress::parse(&text).ok()),
        }
    }
}

/// Restores the backup at `path`: each of its groups becomes a new one of the profile, with
/// its history and under fresh keys, a member of nothing. Settings are taken where nothing was
/// chosen here. Blocks, and takes about a second and 64 MiB for the passphrase.
///
/// # Errors
///
/// Any [`BackupError`]; nothing was restored then.
pub fn restore(
    profile: &Profile,
    key_store: &dyn KeyStore,
    path: &Path,
    passphrase: &str,
    progress: &Progress,
    rng: &mut impl CryptoRng,
) -> Result<Restored, BackupError> {
    let is_file = fs::metadata(path).map(|found| found.is_file());
    if !is_file.map_err(BackupError::of_reading)? {
        // Opening a pipe would wait for somebody who writes to it.
        return Err(BackupError::NotABackup);
    }
    let file = File::open(path).map_err(BackupError::of_reading)?;
    let from = BufReader::new(file);
    restore_stream(profile, key_store, from, passphrase, progress, rng)
}

/// As [`restore`], from a stream, which is read to its end.
///
/// # Errors
///
/// As [`restore`]. After [`BackupError::WrongPassphrase`], exactly
/// [`HEAD_BYTES`](super::HEAD_BYTES) have been read.
pub fn restore_stream(
    profile: &Profile,
    key_store: &dyn KeyStore,
    from: impl Read,
    passphrase: &str,
    progress: &Progress,
    rng: &mut impl CryptoRng,
) -> Result<Restored, BackupError> {
    // An earlier one that couldn't be put in place comes first: there is room for one.
    profile.finish_restore()?;
    clear_unfinished(profile, key_store)?;
    let opener = Opener::start(from, passphrase)?;
    progress.check()?;
    let staging = Staging::start(profile, key_store)?;
    let (restored, plan) = staging.fill(opener, progress, rng)?;
    progress.check()?;
    staging.commit(&restored.groups, &plan)?;
    Ok(restored)
}

/// As [`restore`], from records that are already decrypted. For fuzzing.
pub(crate) fn restore_plaintext(
    profile: &Profile,
    key_store: &dyn KeyStore,
    plaintext: &[u8],
) -> Result<Restored, BackupError> {
    // Most inputs end here, before they have cost a database.
    let mut records = Opener::of_plaintext(plaintext);
    while !matches!(read(&mut records)?, Kind::End(_)) {}
    let (staging, opener) = (
        Staging::start(profile, key_store)?,
        Opener::of_plaintext(plaintext),
    );
    let (restored, plan) = staging.fill(opener, &Progress::default(), &mut system_rng())?;
    staging.commit(&restored.groups, &plan)?;
    Ok(restored)
}

/// Removes what a restore left that was stopped before its end.
///
/// # Errors
///
/// [`BackupError::KeyStore`], [`BackupError::Profile`] or [`BackupError::Unwritable`].
pub fn clear_unfinished(profile: &Profile, key_store: &dyn KeyStore) -> Result<(), BackupError> {
    let folder = profile.directory().join(UNFINISHED);
    if !folder.exists() {
        return Ok(());
    }
    let in_use = profile.namespaces()?;
    for namespace in list_namespaces(&folder, false)? {
        if !in_use.contains(&namespace) {
            key_store.remove(&KeyItemName::group(&profile.id(), &namespace))?;
            // A commit that was taken back may have moved the group's files already.
            let files = files_path(profile.directory(), namespace.as_str());
            if files.exists() {
                fs::remove_dir_all(files).map_err(BackupError::of_writing)?;
            }
        }
    }
    fs::remove_dir_all(&folder).map_err(BackupError::of_writing)
}

/// The new databases until they count.
pub(super) struct Staging<'a> {
    profile: &'a Profile,
    key_store: &'a dyn KeyStore,
    folder: PathBuf,
}

impl<'a> Staging<'a> {
    pub(super) fn start(
        profile: &'a Profile,
        key_store: &'a dyn KeyStore,
    ) -> Result<Self, BackupError> {
        let folder = profile.directory().join(UNFINISHED);
        durable_file::create_private_directory(&folder).map_err(BackupError::of_writing)?;
        Ok(Self {
            profile,
            key_store,
            folder,
        })
    }

    /// Reads everything, to the very end of the file.
    pub(super) fn fill(
        &self,
        mut from: Opener<impl Read>,
        progress: &Progress,
        rng: &mut impl CryptoRng,
    ) -> Result<(Restored, Plan), BackupError> {
        let Kind::Profile(head) = read(&mut from)? else {
            return Err(BackupError::Damaged);
        };
        progress.expect(head.messages);
        progress.expect_bytes(head.file_bytes);
        let (mut groups, mut origins) = (Vec::new(), Vec::<Origin>::new());
        let mut messages = 0_u64;
        let mut writer: Option<HistoryWriter> = None;
        let mut files = PathBuf::new();
        let mut copy: Option<RestoredCopy> = None;
        loop {
            progress.check()?;
            let record = read(&mut from)?;
            if let Some(ended) = copy.take_if(|_| !matches!(record, Kind::Chunk(_))) {
                ended.finish().map_err(of_copy)?;
            }
            if let Some(origin) = origins.last_mut() {
                origin.has_others |= is_about_others(&record);
            }
            match (record, writer.as_mut()) {
                (Kind::Group(group), _) => {
                    finish_writer(writer.take(), &head)?;
                    if groups.len() == GROUPS_MAX {
                        return Err(BackupError::Damaged);
                    }
                    let (namespace, fresh) = self.make_group(&group, rng)?;
                    files = files_path(&self.folder, namespace.as_str());
                    groups.push(namespace);
                    origins.push(Origin {
                        part: group,
                        has_others: false,
                    });
                    writer = Some(fresh);
                }
                (Kind::Message(message), Some(writer)) => {
                    writer.message(&message)?;
                    copy = RestoredCopy::of(&message, &files);
                    messages = messages.saturating_add(1);
                    progress.add(1);
                }
                (Kind::Chunk(chunk), _) => {
                    let copy = copy.as_mut().ok_or(BackupError::Damaged)?;
                    progress.add_bytes(copy.append(&chunk).map_err(of_copy)?);
                }
                (Kind::Issue(issue), Some(writer)) => writer.issue(&issue)?,
                (Kind::Note(note), Some(writer)) => writer.note(&note)?,
                (Kind::Tombstone(tombstone), Some(writer)) => writer.tombstone(&tombstone)?,
                (Kind::End(end), _) if end.groups == groups.len() as u64 => break,
                _ => return Err(BackupError::Damaged),
            }
        }
        from.finish()?;
        finish_writer(writer, &head)?;
        Ok(outcome(head, groups, origins, messages))
    }

    /// The store first, then its keys: what is found in the folder names the keys to remove.
    fn make_group(
        &self,
        group: &GroupPart,
        rng: &mut impl CryptoRng,
    ) -> Result<(Namespace, HistoryWriter), BackupError> {
        let namespace = self.profile.new_namespace(rng)?;
        let keys = GroupKeys::generate(rng);
        let first = keys.first_identity().ok_or(BackupError::Damaged)?;
        let path = database_path(&self.folder, &namespace);
        let (name, read) = (group.name.as_deref(), group.read_position);
        let writer = HistoryWriter::open(&path, keys.database_key(), &first.id, name, read)?;
        let id = self.profile.id();
        let item = KeyItemName::group(&id, &namespace);
        self.key_store.save(&item, &keys.encode(&id))?;
        Ok((namespace, writer))
    }

    /// Makes it count and puts it in place.
    pub(super) fn commit(self, groups: &[Namespace], plan: &Plan) -> Result<(), BackupError> {
        let ready = self.make_ready(plan)?;
        let outcome = durable_file::sync_directory(self.profile.directory())
            .map_err(BackupError::of_writing)
            .and_then(|()| Ok(self.profile.finish_restore()?));
        let Err(error) = outcome else { return Ok(()) };
        let is_in_place = |namespace| database_path(self.profile.directory(), namespace).exists();
        // Nothing was put in place: it didn't happen, and what is dropped here clears it.
        if !groups.iter().any(is_in_place) && fs::rename(&ready, &self.folder).is_ok() {
            return Err(error);
        }
        // The restore is finished when the profile is next opened.
        tracing::warn!(%error, "what was restored can't be put in place yet");
        Ok(())
    }

    /// From the renaming on it is restored, whatever happens. It fails where an earlier one
    /// waits still: that one is not touched.
    pub(super) fn make_ready(&self, plan: &Plan) -> Result<PathBuf, BackupError> {
        let ready = self.profile.directory().join(READY);
        let bytes = serde_json::to_vec(plan).unwrap_or_default();
        // Syncs the folder, too.
        durable_file::replace(&self.folder.join(PLAN), &bytes)
            .and_then(|()| fs::rename(&self.folder, &ready))
            .map_err(BackupError::of_writing)?;
        Ok(ready)
    }
}

impl Drop for Staging<'_> {
    fn drop(&mut self) {
        // What can't be removed now is removed at the next start. Gone after a commit.
        if clear_unfinished(self.profile, self.key_store).is_err() {
            tracing::warn!("what a restore left can't be removed yet");
        }
    }
}

fn finish_writer(writer: Option<HistoryWriter>, head: &ProfilePart) -> Result<(), BackupError> {
    writer.map_or(Ok(()), |writer| Ok(writer.finish(head.made_at_ms)?))
}

fn of_copy(error: TransferError) -> BackupError {
    match error {
        TransferError::Failed(Failure::Damaged) => BackupError::Damaged,
        TransferError::DiskFull => BackupError::Full,
        _ => StorageFault::Unavailable.into(),
    }
}

const fn is_about_others(record: &Kind) -> bool {
    match record {
        Kind::Message(message) => !message.own || !message.deliveries.is_empty(),
        Kind::Note(note) => !note.is_me || !note.is_added,
        _ => false,
    }
}

fn outcome(
    head: ProfilePart,
    groups: Vec<Namespace>,
    origins: Vec<Origin>,
    messages: u64,
) -> (Restored, Plan) {
    let counts = Counts {
        groups: groups.len() as u64,
        messages,
    };
    let name = head.device_name.as_deref();
    let settings: ShellSettings = serde_json::from_str(&head.settings).unwrap_or_default();
    let plan = Plan {
        device_name: name.and_then(sealpost_protocol::name::clean),
        settings: bounded(settings),
        groups: groups
            .iter()
            .map(|group| group.as_str().to_owned())
            .collect(),
    };
    let restored = Restored {
        groups,
        origins: origins.into_iter().map(RestoredGroup::from).collect(),
        phones: head.phones,
        counts,
        made_at_ms: head.made_at_ms.min(TIME_MS_MAX),
    };
    (restored, plan)
}

impl From<RestoreFault> for BackupError {
    fn from(error: RestoreFault) -> Self {
        match error {
            RestoreFault::InvalidRecord => Self::Damaged,
            RestoreFault::Storage(fault) => fault.into(),
        }
    }
}
