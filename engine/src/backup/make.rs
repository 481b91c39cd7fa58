//! Writes a backup.
//!
//! Open groups are read page by page, and keep sending and receiving in between. Each history is
//! read up to the message that was its newest at the start. The pages therefore form a snapshot of
//! that moment, except for messages that are deleted in the meantime.

use std::collections::BTreeSet;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

use rand_core::CryptoRng;
use sealpost_protocol::body::Body;
use sealpost_protocol::transfer::{FileOffer, safe_name};
use tokio::runtime::Handle;

use super::coverage::{Coverage, KeepReason, MessageKey};
use super::place::{Place, Unfinished};
use super::record::write;
use super::seal::Sealer;
use super::{BackupError, Counts, GROUPS_MAX, Progress, ShellSettings};
use crate::core::backup_record::{EndPart, GroupPart, Kind, PhonePart, ProfilePart, TombstonePart};
use crate::core::error::StorageFault;
use crate::group::Engine;
use crate::group::store::Store;
use crate::transfer::Transfers;

/// What goes into a backup.
pub struct Contents {
    /// The groups.
    pub groups: Vec<SourceGroup>,
    /// The ids of the groups that the user has deleted. An earlier backup isn't kept for them.
    pub deleted_groups: BTreeSet<String>,
    /// The paired phones, or `None` if they can't be read.
    pub phones: Option<Vec<PhonePart>>,
    /// The name of this device.
    pub device_name: Option<String>,
    /// Settings of the shell that make sense on another computer.
    pub settings: ShellSettings,
    /// The time.
    pub now_ms: u64,
}

/// A group that goes into a backup.
pub struct SourceGroup {
    /// Its id in the profile.
    pub id: String,
    /// The open group.
    pub engine: Engine,
    /// Whether its relay runs on this computer.
    pub is_hosted_here: bool,
}

/// An earlier backup that was renamed, because the new one can't replace it.
#[derive(Clone)]
pub struct KeptBackup {
    /// Where it is now.
    pub path: PathBuf,
    /// Why it was kept.
    pub reason: KeepReason,
}

/// What a backup holds.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Written {
    /// Its groups and messages.
    pub counts: Counts,
    /// How many of the messages have their files in it.
    pub transfers: u64,
    /// The size of those files.
    pub file_bytes: u64,
    /// The messages whose files were asked for, but aren't in it.
    pub missing: Vec<MissingTransfer>,
    /// The backup that had its name, unless that was replaced.
    pub kept: Option<KeptBackup>,
}

/// A message whose files aren't on this device, have changed or were cancelled.
#[derive(Clone)]
pub struct MissingTransfer {
    /// The group's index in [`Contents::groups`].
    pub group: usize,
    /// The message's position.
    pub position: u64,
    /// The cleaned names of the files and folders that the message lists.
    pub names: Vec<String>,
}

/// Writes a backup, with or without files, to a file or a stream.
pub struct BackupWriter<'a> {
    contents: &'a Contents,
    transfers: &'a [Transfers],
    progress: &'a Progress,
    runtime: &'a Handle,
    written: Written,
    coverage: Coverage,
}

impl<'a> BackupWriter<'a> {
    /// `transfers` has each group's transfers in the order of [`Contents::groups`], or is empty for
    /// a backup without files. `runtime` is the one that the groups run in.
    #[must_use]
    pub fn new(
        contents: &'a Contents,
        transfers: &'a [Transfers],
        progress: &'a Progress,
        runtime: &'a Handle,
    ) -> Self {
        Self {
            contents,
            transfers,
            progress,
            runtime,
            written: Written::default(),
            coverage: Coverage::new(contents),
        }
    }

    /// Writes the backup to `path`. An earlier backup of that name is replaced if nothing is lost by
    /// that, and otherwise renamed. `other_forms` of the passphrase are tried on it too. Blocks, and
    /// takes about a second and 64 MiB for each use of a passphrase.
    ///
    /// # Errors
    ///
    /// [`BackupError::Occupied`], [`BackupError::TooManyGroups`], [`BackupError::Full`],
    /// [`BackupError::Unwritable`], [`BackupError::Storage`], [`BackupError::Closed`],
    /// [`BackupError::NoMemory`] or [`BackupError::Cancelled`]; [`BackupError::NotSynced`] when the
    /// backup stands there all the same.
    pub fn write_file(
        mut self,
        path: &Path,
        passphrase: &str,
        other_forms: &[&str],
        rng: &mut impl CryptoRng,
    ) -> Result<Written, BackupError> {
        let place = Place::of(path)?;
        place.earlier()?;
        place.clear_left_over();
        let unfinished = Unfinished::start(&place, rng)?;
        self.write_to(BufWriter::new(unfinished.file()?), passphrase, rng)?;
        crate::os::fsync::all(&unfinished.file()?).map_err(BackupError::of_writing)?;
        self.progress.check()?;
        // It took its time: something else may stand there by now.
        if let Some(earlier) = place.earlier()? {
            let passphrases = [&[passphrase], other_forms].concat();
            let verdict = self.coverage.judge(earlier, &passphrases, self.progress)?;
            if let Some(reason) = verdict.reason {
                let path = place.keep_earlier(verdict.made_at_ms)?;
                self.written.kept = Some(KeptBackup { path, reason });
            }
        }
        unfinished.put_in_place(&place)?;
        Ok(self.written)
    }

    /// Writes the backup to a stream and flushes it. Blocks.
    ///
    /// # Errors
    ///
    /// As [`Self::write_file`]. A restore refuses the part that was written before an error.
    pub fn write_stream(
        mut self,
        to: impl Write,
        passphrase: &str,
        rng: &mut impl CryptoRng,
    ) -> Result<Written, BackupError> {
        self.write_to(to, passphrase, rng)?;
        Ok(self.written)
    }

    fn write_to(
        &mut self,
        to: impl Write,
        passphrase: &str,
        rng: &mut impl CryptoRng,
    ) -> Result<(), BackupError> {
        if self.contents.groups.len() > GROUPS_MAX {
            return Err(BackupError::TooManyGroups);
        }
        let mut sealer = Sealer::start(to, passphrase, rng)?;
        self.write_records(&mut sealer)?;
        sealer.finish()?.flush().map_err(BackupError::of_writing)
    }

    fn write_records(&mut self, to: &mut Sealer<impl Write>) -> Result<(), BackupError> {
        let groups = &self.contents.groups;
        let mut heads = Vec::new();
        for group in groups {
            heads.push(self.query(&group.engine, Store::backup_head)?);
        }
        self.write_profile(to, heads.iter().map(|head| head.messages).sum())?;
        for (index, (head, group)) in heads.into_iter().zip(groups).enumerate() {
            let engine = &group.engine;
            let is_alone = engine
                .actor()
                .query(|_, device| Ok(device.is_only_device()));
            let is_alone = self.runtime.block_on(is_alone)?;
            let server = engine.relay().filter(|_| is_alone && !group.is_hosted_here);
            let part = GroupPart {
                name: head.name,
                read_position: head.read_position,
                id: group.id.clone(),
                is_alone: Some(is_alone),
                lifetime_s: head.lifetime_s,
                server: server.map(|address| address.to_text()),
            };
            self.coverage.add_group(&part);
            write(to, Kind::Group(part))?;
            self.write_messages(to, index, head.last_position)?;
            self.write_issues_and_notes(to, engine)?;
            self.write_tombstones(to, engine)?;
            self.written.counts.groups += 1;
        }
        let groups = self.written.counts.groups;
        write(to, Kind::End(EndPart { groups }))
    }

    fn write_profile(&self, to: &mut Sealer<impl Write>, messages: u64) -> Result<(), BackupError> {
        let mut file_bytes = 0;
        for transfers in self.transfers {
            file_bytes += self.runtime.block_on(transfers.backup_bytes())?;
        }
        self.progress.expect(messages);
        self.progress.expect_bytes(file_bytes);
        let profile = ProfilePart {
            made_at_ms: self.contents.now_ms,
            device_name: self.contents.device_name.clone(),
            settings: serde_json::to_string(&self.contents.settings).unwrap_or_default(),
            messages,
            file_bytes,
            phones: self.contents.phones.clone().unwrap_or_default(),
        };
        write(to, Kind::Profile(profile))
    }

    /// Writes a group's messages up to the position `last`, each followed by its files.
    fn write_messages(
        &mut self,
        to: &mut Sealer<impl Write>,
        group: usize,
        last: u64,
    ) -> Result<(), BackupError> {
        let mut after = 0;
        loop {
            let engine = &self.contents.groups[group].engine;
            let page = self.query(engine, move |store| store.backup_messages(after, last))?;
            let Some(newest) = page.last() else {
                return Ok(());
            };
            after = newest.position;
            for message in page {
                let (position, key) = (message.position, MessageKey::of(&message));
                let offer = Body::decode(&message.body).kind.into_offer();
                write(to, Kind::Message(message))?;
                let written = offer.map(|offer| self.write_chunks(to, group, position, &offer));
                self.coverage.add_message(key, written.unwrap_or(Ok(true))?);
                self.written.counts.messages += 1;
                self.progress.add(1);
            }
        }
    }

    /// Returns whether the backup has all of them.
    fn write_chunks(
        &mut self,
        to: &mut Sealer<impl Write>,
        group: usize,
        position: u64,
        offer: &FileOffer,
    ) -> Result<bool, BackupError> {
        let Some(transfers) = self.transfers.get(group) else {
            return Ok(false);
        };
        let sink = |chunk: Vec<u8>, file_bytes: u64| {
            write(to, Kind::Chunk(chunk))?;
            self.progress.add_bytes(file_bytes);
            self.progress.check()
        };
        let is_complete = transfers.read_for_backup(position, &offer.access, self.runtime, sink)?;
        if is_complete {
            self.written.transfers += 1;
            self.written.file_bytes += offer.access.content_bytes();
        } else {
            let names = offer.items.iter().map(|item| safe_name(&item.name));
            self.written.missing.push(MissingTransfer {
                group,
                position,
                names: names.collect(),
            });
        }
        Ok(is_complete)
    }

    fn write_issues_and_notes(
        &self,
        to: &mut Sealer<impl Write>,
        group: &Engine,
    ) -> Result<(), BackupError> {
        for read in [Store::backup_issues, Store::backup_notes] {
            let mut after = 0;
            loop {
                let page = self.query(group, move |store| read(store, after))?;
                let Some((newest, _)) = page.last() else {
                    break;
                };
                after = *newest;
                page.into_iter().try_for_each(|(_, kind)| write(to, kind))?;
            }
        }
        Ok(())
    }

    fn write_tombstones(
        &mut self,
        to: &mut Sealer<impl Write>,
        group: &Engine,
    ) -> Result<(), BackupError> {
        let mut after = TombstonePart::default();
        loop {
            let page = self.query(group, move |store| store.backup_tombstones(&after))?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = last.clone();
            for tombstone in page {
                self.coverage.add_tombstone(&tombstone);
                write(to, Kind::Tombstone(tombstone))?;
            }
        }
    }

    /// Reads from a group's store, unless the backup was cancelled.
    fn query<T: Send + 'static>(
        &self,
        group: &Engine,
        read: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, BackupError> {
        self.progress.check()?;
        let answer = group.actor().query(move |store, _| read(store));
        Ok(self.runtime.block_on(answer)?)
    }
}
