//! The flow of chunks in one attempt.
//!
//! Invariant: at most [`CHUNKS_IN_FLIGHT_MAX`] chunks are on their way or not yet durable, which
//! bounds what a crash costs.

use std::ops::Range;

use sealpost_protocol::limit::CHUNKS_IN_FLIGHT_MAX;

use super::Fault;

/// Sends chunks to the relay.
#[derive(Clone, Copy, Debug)]
pub struct Upload {
    chunks: u32,
    sent: u32,
    stored: u32,
}

impl Upload {
    /// Continues an upload of `chunks`, of which the relay says it has `stored`.
    ///
    /// # Errors
    ///
    /// The relay claims more chunks than there are.
    pub const fn new(chunks: u32, stored: u32) -> Result<Self, Fault> {
        if stored > chunks {
            return Err(Fault::Connection);
        }
        Ok(Self {
            chunks,
            sent: stored,
            stored,
        })
    }

    /// The chunk to send now, if any. It counts as sent.
    pub fn next_chunk(&mut self) -> Option<u32> {
        take_next(&mut self.sent, self.stored, self.chunks)
    }

    /// The relay has made `stored` chunks durable.
    ///
    /// # Errors
    ///
    /// The relay claims chunks that weren't sent, or fewer than before.
    pub fn handle_stored(&mut self, stored: u32) -> Result<(), Fault> {
        if !(self.stored..=self.sent).contains(&stored) {
            return Err(Fault::Connection);
        }
        self.stored = stored;
        Ok(())
    }

    /// How many chunks are durable on the relay.
    #[must_use]
    pub const fn stored(&self) -> u32 {
        self.stored
    }

    /// Whether all are.
    #[must_use]
    pub const fn is_done(&self) -> bool {
        self.stored == self.chunks
    }
}

/// Fetches chunks and makes them durable. One sync runs at a time, while more chunks arrive.
#[derive(Clone, Copy, Debug)]
pub struct Download {
    end: u32,
    requested: u32,
    written: u32,
    syncing: Option<u32>,
    durable: u32,
}

impl Download {
    /// Fetches `chunks`. Those in front of them are durable.
    #[must_use]
    pub const fn new(chunks: Range<u32>) -> Self {
        Self {
            end: chunks.end,
            requested: chunks.start,
            written: chunks.start,
            syncing: None,
            durable: chunks.start,
        }
    }

    /// The chunk to ask for now, if any. It counts as requested.
    pub fn next_request(&mut self) -> Option<u32> {
        take_next(&mut self.requested, self.durable, self.end)
    }

    /// The chunk that arrives next, if one is requested.
    #[must_use]
    pub fn expected(&self) -> Option<u32> {
        (self.written < self.requested).then_some(self.written)
    }

    /// The expected chunk was verified and written.
    pub const fn handle_written(&mut self) {
        self.written += 1;
    }

    /// Whether to start a sync now, and the count to record after it.
    pub fn next_sync(&mut self) -> Option<u32> {
        let is_due = self.syncing.is_none() && self.written > self.durable;
        is_due.then(|| *self.syncing.insert(self.written))
    }

    /// The sync has ended, and its count is recorded.
    pub fn handle_synced(&mut self) {
        self.durable = self.syncing.take().unwrap_or(self.durable);
    }

    /// How many chunks are durable.
    #[must_use]
    pub const fn durable(&self) -> u32 {
        self.durable
    }

    /// Whether all are.
    #[must_use]
    pub const fn is_done(&self) -> bool {
        self.durable >= self.end
    }
}

fn take_next(next: &mut u32, durable: u32, end: u32) -> Option<u32> {
    let index = *next;
    (index < end && index - durable < CHUNKS_IN_FLIGHT_MAX).then(|| {
        *next += 1;
        index
    })
}
