//! Writes a backup.
//!
//! Open groups are read page by page, and keep sending and receiving in between. Each history is
//! read up to the message that was its newest at the start. The pages therefore form a snapshot of
//! that moment, except for messages that are deleted in the meantime.

use std::io::{BufWriter, Write};
use std::path::Path;

use rand_core::CryptoRng;
use sealpost_protocol::body::Body;
use sealpost_protocol::transfer::{FileOffer, safe_name};
use tokio::runtime::Handle;

use super::place::{Place, Unfinished};
use super::record::write;
use super::seal::Sealer;
use super::{BackupError, Counts, GROUPS_MAX, Progress, ShellSettings};
use crate::core::backup_record::{EndPart, GroupPart, Kind, ProfilePart, TombstonePart};
use crate::core::error::StorageFault;
use crate::group::Engine;
use crate::group::store::Store;
use crate::transfer::Transfers;

/// What goes into a backup.
pub struct Contents {
    /// The groups, open.
    pub groups: Vec<Engine>,
    /// How many groups can't be opened, and are missing for that.
    pub left_out: usize,
    /// The name of this device.
    pub device_name: Option<String>,
    /// Settings of the shell that make sense on another computer.
    pub settings: ShellSettings,
    /// The time.
    pub now_ms: u64,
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
        }
    }

    /// Writes the backup to `path`, in place of a backup of that name. On an error that one stays.
    /// Nothing else is ever replaced, and nothing by a backup in which groups are missing. Blocks,
    /// and takes about a second and 64 MiB for the passphrase.
    ///
    /// # Errors
    ///
    /// [`BackupError::Occupied`], [`BackupError::WouldReplaceWhole`], [`BackupError::TooManyGroups`],
    /// [`BackupError::Full`], [`BackupError::Unwritable`], [`BackupError::Storage`],
    /// [`BackupError::Closed`], [`BackupError::NoMemory`] or [`BackupError::Cancelled`];
    /// [`BackupError::NotSynced`] when the backup stands there all the same.
    pub fn write_file(
        self,
        path: &Path,
        passphrase: &str,
        rng: &mut impl CryptoRng,
    ) -> Result<Written, BackupError> {
        let (is_incomplete, progress) = (self.contents.left_out > 0, self.progress);
        let place = Place::of(path)?;
        place.check(is_incomplete)?;
        place.clear_left_over();
        let unfinished = Unfinished::start(&place, rng)?;
        let written = self.write_stream(BufWriter::new(unfinished.file()?), passphrase, rng)?;
        crate::os::fsync::all(&unfinished.file()?).map_err(BackupError::of_writing)?;
        progress.check()?;
        // It took its time: something else may stand there by now.
        place.check(is_incomplete)?;
        unfinished.put_in_place(&place)?;
        Ok(written)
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
        if self.contents.groups.len() > GROUPS_MAX {
            return Err(BackupError::TooManyGroups);
        }
        let mut sealer = Sealer::start(to, passphrase, rng)?;
        self.write_records(&mut sealer)?;
        sealer.finish()?.flush().map_err(BackupError::of_writing)?;
        Ok(self.written)
    }

    fn write_records(&mut self, to: &mut Sealer<impl Write>) -> Result<(), BackupError> {
        let groups = &self.contents.groups;
        let mut heads = Vec::new();
        for group in groups {
            heads.push(self.query(group, Store::backup_head)?);
        }
        self.write_profile(to, heads.iter().map(|head| head.messages).sum())?;
        for (index, head) in heads.into_iter().enumerate() {
            let part = GroupPart {
                name: head.name,
                read_position: head.read_position,
            };
            write(to, Kind::Group(part))?;
            self.write_messages(to, index, head.last_position)?;
            self.write_issues_and_notes(to, &groups[index])?;
            self.write_tombstones(to, &groups[index])?;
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
            let engine = &self.contents.groups[group];
            let page = self.query(engine, move |store| store.backup_messages(after, last))?;
            let Some(newest) = page.last() else {
                return Ok(());
            };
            after = newest.position;
            for message in page {
                let position = message.position;
                let offer = Body::decode(&message.body).kind.into_offer();
                write(to, Kind::Message(message))?;
                if let Some(offer) = offer {
                    self.write_chunks(to, group, position, &offer)?;
                }
                self.written.counts.messages += 1;
                self.progress.add(1);
            }
        }
    }

    fn write_chunks(
        &mut self,
        to: &mut Sealer<impl Write>,
        group: usize,
        position: u64,
        offer: &FileOffer,
    ) -> Result<(), BackupError> {
        let Some(transfers) = self.transfers.get(group) else {
            return Ok(());
        };
        let sink = |chunk: Vec<u8>, file_bytes: u64| {
            write(to, Kind::Chunk(chunk))?;
            self.progress.add_bytes(file_bytes);
            self.progress.check()
        };
        if transfers.read_for_backup(position, &offer.access, self.runtime, sink)? {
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
        Ok(())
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
        &self,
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
