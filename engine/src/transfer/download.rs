//! One attempt to download a transfer into the profile, or to save its files in a folder.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::OptionFuture;
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::limit::TAG_BYTES;
use sealpost_protocol::transfer::PayloadKey;
use tokio::time::Instant;

use super::handle::Transfer;
use super::locating::Located;
use super::relay::unexpected;
use super::save_drive::SaveWriter;
use super::slots::Slot;
use super::storage::{Count, Reserve};
use super::{Destination, TransferError, joined};
use crate::core::timing::MEMBER_WAIT_MS;
use crate::core::transfer::{Download, Failure, Fault, RESERVED_BYTES, SentRequest, Task};
use crate::net::timing::SLOW_CHUNK_DELAY;

type Syncing = crate::actor::BoxFuture<Result<(), TransferError>>;

/// The target that chunks are written to, with a reusable chunk buffer.
struct Sink {
    /// `None` if the chunks are stored, still sealed, in the profile.
    folder: Option<SaveWriter>,
    chunk: Vec<u8>,
}

struct Fetcher<'a> {
    source: Located,
    slot: Slot<'a>,
    /// Whether the download has had to wait for the sender's upload. It then holds one of the
    /// `following_slots`, which frees its regular slot for another transfer.
    is_following: bool,
    /// The request whose upload is read, or `None` for the author's first upload.
    request: Option<&'a SentRequest>,
    /// Since when the relay has said that the next chunk is still to come.
    pending_since: Option<Instant>,
}

impl Transfer {
    /// Runs a fetch or a save. Missing chunks come from the upload that a member makes for
    /// `request`, or else from the author's first upload.
    pub(super) async fn download(
        self: &Arc<Self>,
        task: Task,
        request: Option<&SentRequest>,
    ) -> Result<(), Fault> {
        let outcome = match task {
            Task::Fetch(end) => self.fetch(end, request).await,
            _ => self.save(request).await,
        };
        self.disk_work.wait().await;
        outcome
    }

    /// Downloads chunks until the profile holds the first `end` of them.
    async fn fetch(self: &Arc<Self>, end: u32, request: Option<&SentRequest>) -> Result<(), Fault> {
        let room = self.on_disk(move |transfer| {
            transfer.storage.mark_incomplete()?;
            transfer.check_room(end)
        });
        room.await?;
        let start = self.live().held.kept;
        let sink = Sink {
            folder: None,
            chunk: Vec::new(),
        };
        self.transfer_from_relay(Task::Fetch(end), start..end, request, sink)
            .await
    }

    /// Fails unless the first `end` chunks fit into the profile. This blocks.
    fn check_room(&self, end: u32) -> Result<(), TransferError> {
        let reserve = match self.is_fetching_unasked(Task::Fetch(end)) {
            true => Reserve::Unasked(RESERVED_BYTES),
            false => Reserve::Asked,
        };
        self.storage.check_room(end, reserve)
    }

    /// Writes the files into the partial folder, from local chunks first and then from the relay,
    /// and moves them to their final names.
    async fn save(self: &Arc<Self>, request: Option<&SentRequest>) -> Result<(), Fault> {
        let record = self.record();
        let destination = record.destination.ok_or(Failure::Destination)?;
        if record.names.is_empty() {
            self.register_partial_folder(&destination).await?;
            let written = self.write_files(destination.clone(), request).await;
            if let Err(Fault::Failed(failure)) = written
                && self
                    .on_disk(move |transfer| transfer.forget_unreadable(failure))
                    .await?
            {
                return Err(Fault::Connection);
            }
            written?;
            // The files are closed in the background, and Windows can't move an open one.
            self.disk_work.wait().await;
        }
        self.check_current().await?;
        self.on_disk(move |transfer| transfer.publish(&destination))
            .await
    }

    async fn write_files(
        self: &Arc<Self>,
        destination: Destination,
        request: Option<&SentRequest>,
    ) -> Result<(), Fault> {
        let writer = self
            .on_disk(move |transfer| transfer.open_folder(&destination))
            .await?;
        let ((plan, held), start) = (self.plan(), self.live().saved);
        let here = if plan.is_readable(held) {
            held.chunks
        } else {
            held.kept.max(start)
        };
        let sink = Sink {
            folder: Some(SaveWriter::new(Arc::clone(self), writer)),
            chunk: Vec::new(),
        };
        let sink = self.transfer(start..here, None, sink).await?;
        if here < held.chunks {
            self.transfer_from_relay(Task::Save, here..held.chunks, request, sink)
                .await?;
        }
        Ok(())
    }

    /// Stops using changed files or a damaged local copy after a save failed to read them, so
    /// that the next attempt uses the relay. Returns whether the save should be retried.
    fn forget_unreadable(&self, failure: Failure) -> Result<bool, TransferError> {
        let mut chunk = Vec::new();
        let is_unreadable = match failure {
            Failure::SourceChanged | Failure::SourceMissing => true,
            Failure::Damaged => {
                (0..self.plan().1.kept).any(|index| self.read_verified(index, &mut chunk).is_err())
            }
            _ => false,
        };
        if !is_unreadable || !self.status().is_uploaded {
            return Ok(false);
        }
        if failure == Failure::Damaged {
            self.remove_chunks()?;
            self.update(|record| record.plan.handle_unreadable())?;
        } else {
            self.set_files_readable(false)?;
        }
        Ok(true)
    }

    /// Downloads `chunks` into `sink`. Ends early if the next attempt should use another relay.
    async fn transfer_from_relay(
        self: &Arc<Self>,
        task: Task,
        chunks: Range<u32>,
        request: Option<&SentRequest>,
        sink: Sink,
    ) -> Result<(), Fault> {
        let fetcher = self.fetcher(request, chunks.start).await?;
        let (relay, activity) = (fetcher.source.relay, fetcher.source.session.activity());
        let moves = self.until_download_moves(task, request, relay, activity);
        let outcome = tokio::select! {
            biased;
            copied = self.transfer(chunks, Some(fetcher), sink) => copied.map(drop),
            () = moves => Err(Fault::Connection),
        };
        if outcome == Err(Failure::Damaged.into()) && self.group.relays().len() > 1 {
            // Any relay can claim to have the upload, so the others get their turn first.
            let (upload, _) = self.upload_for(request);
            self.live().search.handle_damaged(upload, relay);
            return Err(Fault::Connection);
        }
        outcome
    }

    async fn fetcher<'a>(
        &'a self,
        request: Option<&'a SentRequest>,
        start: u32,
    ) -> Result<Fetcher<'a>, Fault> {
        let slot = self.slot(self.origin()).await?;
        self.check_current().await?;
        if request.is_none() && self.is_cut_off(&self.live()) {
            return Err(Failure::Removed.into());
        }
        let mut fetcher = Fetcher {
            source: self.locate(request, start).await?,
            slot,
            is_following: false,
            request,
            pending_since: None,
        };
        if fetcher.source.is_requested && fetcher.source.header.is_none() {
            self.follow_upload(&mut fetcher)?;
        }
        Ok(fetcher)
    }

    /// Copies `chunks` into `sink`, from the relay or, if `relay` is `None`, from local data.
    async fn transfer<'a>(
        self: &'a Arc<Self>,
        chunks: Range<u32>,
        mut relay: Option<Fetcher<'a>>,
        mut sink: Sink,
    ) -> Result<Sink, Fault> {
        let (id, first) = self.upload_for(relay.as_ref().and_then(|relay| relay.request));
        let mut download = Download::new(chunks);
        let mut syncing = None;
        while !download.is_done() {
            while let Some(index) = download.next_request() {
                if let Some(relay) = &mut relay
                    && !std::mem::take(&mut relay.source.is_requested)
                {
                    // A save that has had to start over needs a new request.
                    let index = index.checked_sub(first).ok_or(Fault::Connection)?;
                    relay
                        .source
                        .session
                        .send(&Request::GetChunk { id, index })
                        .await?;
                }
            }
            if syncing.is_none() {
                syncing = self.start_sync(&mut download, &mut sink.folder)?;
            }
            let expected = download.expected();
            let header = async {
                match &mut relay {
                    Some(relay) => self.chunk_header(relay).await.map(Some),
                    None => Ok(None),
                }
            };
            let header = tokio::select! {
                biased;
                Some(synced) = OptionFuture::from(syncing.as_mut()) => {
                    synced?;
                    syncing = None;
                    download.handle_synced();
                    continue;
                }
                header = header, if expected.is_some() => header?,
            };
            if let (Some(relay), Some((_, bytes))) = (&mut relay, header) {
                sink.chunk.resize(bytes + TAG_BYTES, 0);
                let reading = relay.source.session.read_payload(&mut sink.chunk);
                self.sync_during(reading, &mut download, &mut sink.folder, &mut syncing)
                    .await??;
            }
            let (index, key) = (
                expected.ok_or(Fault::Connection)?,
                header.map(|(key, _)| key),
            );
            sink = self
                .on_disk(move |transfer| transfer.write(index, key, sink))
                .await?;
            download.handle_written();
            self.set_wait(None);
        }
        Ok(sink)
    }

    /// Waits for the next chunk's header, and returns its key and size. This is cancel safe.
    async fn chunk_header<'a>(
        &'a self,
        relay: &mut Fetcher<'a>,
    ) -> Result<(PayloadKey, usize), Fault> {
        if let Some(header) = relay.source.header.take() {
            return Ok(header);
        }
        loop {
            match relay.source.session.response().await? {
                Response::Chunk { key, bytes } => {
                    relay.pending_since = None;
                    return Ok((key, bytes as usize));
                }
                Response::Pending => self.follow_upload(relay)?,
                other if relay.request.is_some() => return Err(unexpected(other)),
                other => return Err(self.explain(unexpected(other))),
            }
        }
    }

    /// Decides whether to stay connected while the next chunk is still being uploaded.
    fn follow_upload<'a>(&'a self, relay: &mut Fetcher<'a>) -> Result<(), Fault> {
        if relay.source.session.is_sender_uploading() {
            relay.pending_since = None;
            self.set_wait(None);
        } else {
            self.wait_for_member(relay.request.map(|request| &request.member));
        }
        let waited = relay
            .pending_since
            .get_or_insert_with(Instant::now)
            .elapsed();
        match relay.request {
            Some(_) if waited >= Duration::from_millis(MEMBER_WAIT_MS) => {
                return Err(Fault::Stalled);
            }
            // What a removed device has yet to upload could be anything.
            None if self.live().is_author_removed() => return Err(Failure::Removed.into()),
            None if self.is_expired() => return Err(Failure::Expired.into()),
            _ => {}
        }
        if !std::mem::replace(&mut relay.is_following, true) {
            let slot = self.group.following_slots.try_acquire(self.origin());
            relay.slot = slot.ok_or(Fault::Stalled)?;
        }
        Ok(())
    }

    /// Verifies chunk `index` and writes it to the sink. With a `key`, the sink's buffer holds the
    /// payload from the relay; without one, the chunk is read locally.
    fn write(&self, index: u32, key: Option<PayloadKey>, mut sink: Sink) -> Result<Sink, Fault> {
        let (access, chunk) = (&self.offer.access, &mut sink.chunk);
        match key {
            Some(key) => key.open(chunk).map_err(|_| Fault::Connection)?,
            None => self.read_sealed(index, chunk)?,
        }
        if let Some(writer) = &mut sink.folder {
            writer.write(index, chunk)?;
            // Reading the source records its own stamps, and only where they prove something.
            if key.is_some() || !self.plan().0.has_source {
                self.storage.set_stamp(index, chunk);
            }
        } else {
            access.verify(index, chunk).map_err(|_| Failure::Damaged)?;
            // Other downloads take room too.
            self.check_room(index + 1)?;
            self.storage.write_chunk(index, chunk)?;
        }
        Ok(sink)
    }

    /// Awaits `reading` while earlier chunks are synced to disk, so that a slow connection doesn't
    /// delay their checkpoint.
    async fn sync_during<T>(
        self: &Arc<Self>,
        reading: impl Future<Output = T>,
        download: &mut Download,
        folder: &mut Option<SaveWriter>,
        syncing: &mut Option<Syncing>,
    ) -> Result<T, TransferError> {
        let mut reading = std::pin::pin!(reading);
        loop {
            tokio::select! {
                read = &mut reading => return Ok(read),
                () = tokio::time::sleep(SLOW_CHUNK_DELAY) => self.set_wait(None),
                Some(synced) = OptionFuture::from(syncing.as_mut()) => {
                    synced?;
                    download.handle_synced();
                    *syncing = self.start_sync(download, folder)?;
                }
            }
        }
    }

    /// If a sync is due, spawns a task that syncs the written chunks and records their count.
    fn start_sync(
        self: &Arc<Self>,
        download: &mut Download,
        folder: &mut Option<SaveWriter>,
    ) -> Result<Option<Syncing>, TransferError> {
        let Some(count) = download.next_sync() else {
            return Ok(None);
        };
        let checkpoint = folder.as_mut().map(SaveWriter::checkpoint).transpose()?;
        let task = self.spawn(move |transfer| {
            let storage = &transfer.storage;
            if let Some(checkpoint) = checkpoint {
                let synced = transfer.on_drive(checkpoint);
                synced.map_err(|error| transfer.save_error(error, None))?;
                // A save that is resumed always writes the last chunk again.
                if count < transfer.plan().1.chunks {
                    storage.set_count(Count::Saved, count)?;
                }
                transfer.advance(|live| live.saved = count);
            } else {
                storage.keep(count)?;
                transfer.advance(|live| live.held.kept = count);
            }
            Ok(())
        });
        Ok(Some(joined(task).boxed()))
    }
}
