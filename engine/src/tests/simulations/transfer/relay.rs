//! A relay with one transfer, as `docs/wire/files.md` describes it.

use std::collections::{BTreeSet, VecDeque};

use sealpost_protocol::extension::Rejection;

use super::Violation;
use super::disk::{Chunk, ChunkFile};

#[derive(Clone, Copy)]
pub(super) enum Request {
    Upload,
    Put(u32, Chunk),
    Get(u32),
    Release,
    Delete,
}

#[derive(Clone, Copy)]
pub(super) enum Response {
    Stored(u32),
    Chunk(Chunk),
    Done,
    Rejected(Rejection),
}

/// One attempt's session.
#[derive(Default)]
pub(super) struct Connection {
    pub(super) requests: VecDeque<Request>,
    pub(super) responses: VecDeque<Response>,
    /// Nothing more reaches the relay. The responses that are under way still arrive.
    pub(super) is_cut: bool,
    is_uploading: bool,
}

pub(super) struct Relay {
    chunks: u32,
    recipients: usize,
    /// The data, or why there is none.
    transfer: Result<ChunkFile, Rejection>,
    released: BTreeSet<usize>,
    syncing: Option<u32>,
    pub(super) is_down: bool,
    pub(super) is_full: bool,
}

impl Relay {
    pub(super) const fn new(chunks: u32, recipients: usize) -> Self {
        Self {
            chunks,
            recipients,
            transfer: Err(Rejection::TransferUnknown),
            released: BTreeSet::new(),
            syncing: None,
            is_down: false,
            is_full: false,
        }
    }

    /// Why it has no data of the transfer.
    pub(super) fn absence(&self) -> Option<Rejection> {
        self.transfer.as_ref().err().copied()
    }

    /// Whether the upload has done its job.
    pub(super) fn is_uploaded(&self) -> bool {
        match &self.transfer {
            Ok(file) => file.is_complete(self.chunks),
            Err(absence) => *absence == Rejection::TransferReleased,
        }
    }

    /// Handles the next request of `device`.
    pub(super) fn serve(&mut self, device: usize, connection: &mut Connection) {
        connection.is_cut |= self.is_down;
        let Some(request) = connection.requests.front().filter(|_| !connection.is_cut) else {
            return;
        };
        let response = match (*request, &mut self.transfer) {
            (Request::Upload, _) => {
                let stored = self.open();
                connection.is_uploading = stored.is_ok();
                Some(stored.map_or_else(Response::Rejected, Response::Stored))
            }
            (Request::Release, Err(_)) => Some(Response::Done),
            (_, Err(absence)) => Some(Response::Rejected(*absence)),
            (Request::Put(..), Ok(_)) if self.is_full => {
                Some(Response::Rejected(Rejection::RelayFull))
            }
            (Request::Put(index, _), Ok(file)) if index != file.written() => {
                Some(Response::Rejected(Rejection::Malformed))
            }
            (Request::Put(_, chunk), Ok(file)) => {
                file.append(chunk);
                None
            }
            (Request::Get(index), Ok(file)) if index >= file.recorded() => return,
            (Request::Get(index), Ok(file)) => Some(Response::Chunk(file.read(index))),
            (Request::Release, Ok(_)) => {
                self.released.insert(device);
                if self.released.len() == self.recipients {
                    self.remove(Rejection::TransferReleased);
                }
                Some(Response::Done)
            }
            (Request::Delete, Ok(_)) => {
                self.remove(Rejection::TransferCancelled);
                Some(Response::Done)
            }
        };
        connection.requests.pop_front();
        connection.is_cut = matches!(response, Some(Response::Rejected(_)));
        connection.responses.extend(response);
    }

    fn open(&mut self) -> Result<u32, Rejection> {
        if self.absence() == Some(Rejection::TransferUnknown) {
            if self.is_full {
                return Err(Rejection::RelayFull);
            }
            self.transfer = Ok(ChunkFile::default());
        }
        let file = self.transfer.as_mut().map_err(|absence| *absence)?;
        file.reopen();
        self.syncing = None;
        Ok(file.recorded())
    }

    /// Starts a sync, or ends one and acknowledges it to the sender.
    pub(super) fn sync(&mut self, sender: &mut Connection) -> Result<(), Violation> {
        let (Ok(file), false) = (&mut self.transfer, self.is_down) else {
            return Ok(());
        };
        let Some(count) = self.syncing.take() else {
            self.syncing = Some(file.written()).filter(|count| *count > file.recorded());
            return Ok(());
        };
        file.finish_sync(count);
        if sender.is_uploading && !sender.is_cut {
            sender.responses.push_back(Response::Stored(count));
        }
        file.record(count)
    }

    pub(super) fn crash(&mut self) {
        (self.is_down, self.syncing) = (true, None);
        if let Ok(file) = &mut self.transfer {
            file.lose_power();
            file.reopen();
        }
    }

    pub(super) fn remove(&mut self, absence: Rejection) {
        (self.transfer, self.syncing) = (Err(absence), None);
        self.released.clear();
    }
}
