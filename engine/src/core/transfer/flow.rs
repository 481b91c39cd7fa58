//! Flow control for one upload or download attempt.
//!
//! Invariant: at most [`CHUNKS_IN_FLIGHT_MAX`] chunks are in flight or not yet durable, which
//! bounds how many must be transferred again after a crash.

use std::ops::Range;

use sealpost_protocol::limit::CHUNKS_IN_FLIGHT_MAX;

use super::Fault;

/// The sliding window of an upload: the chunks sent, and those that the relay has stored.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Upload {
    chunks: u32,
    sent: u32,
    stored: u32,
}

impl Upload {
    /// Starts or resumes an upload of `chunks` chunks, of which the relay already has `stored`.
    ///
    /// # Errors
    ///
    /// The relay claims more chunks than there are.
    pub(crate) const fn new(chunks: u32, stored: u32) -> Result<Self, Fault> {
        if stored > chunks {
            return Err(Fault::Connection);
        }
        Ok(Self {
            chunks,
            sent: stored,
            stored,
        })
    }

    /// Returns the next chunk's index and marks it as sent, if one is left and fits the window.
    pub(crate) fn next_chunk(&mut self) -> Option<u32> {
        take_next(&mut self.sent, self.stored, self.chunks)
    }

    /// Records the relay's acknowledgement that the first `stored` chunks are durable.
    ///
    /// # Errors
    ///
    /// The relay claims chunks that weren't sent, or fewer than before.
    pub(crate) fn handle_stored(&mut self, stored: u32) -> Result<(), Fault> {
        if !(self.stored..=self.sent).contains(&stored) {
            return Err(Fault::Connection);
        }
        self.stored = stored;
        Ok(())
    }

    /// How many chunks are durable on the relay.
    #[must_use]
    pub(crate) const fn stored(&self) -> u32 {
        self.stored
    }

    /// Whether every chunk is durable on the relay.
    #[must_use]
    pub(crate) const fn is_done(&self) -> bool {
        self.stored == self.chunks
    }
}

/// The sliding window of a download. One disk sync runs at a time, while more chunks arrive.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Download {
    end: u32,
    requested: u32,
    written: u32,
    syncing: Option<u32>,
    durable: u32,
}

impl Download {
    /// Starts a download of the range `chunks`. All earlier chunks must already be durable.
    #[must_use]
    pub(crate) const fn new(chunks: Range<u32>) -> Self {
        Self {
            end: chunks.end,
            requested: chunks.start,
            written: chunks.start,
            syncing: None,
            durable: chunks.start,
        }
    }

    /// Returns the next chunk's index and marks it requested, if one is left and fits the window.
    pub(crate) fn next_request(&mut self) -> Option<u32> {
        take_next(&mut self.requested, self.durable, self.end)
    }

    /// Returns the index of the chunk that will arrive next, if a request is outstanding.
    #[must_use]
    pub(crate) fn expected(&self) -> Option<u32> {
        (self.written < self.requested).then_some(self.written)
    }

    /// Records that the expected chunk was verified and written.
    pub(crate) const fn handle_written(&mut self) {
        self.written += 1;
    }

    /// If a disk sync is due, marks it as running and returns the chunk count that it covers.
    pub(crate) fn next_sync(&mut self) -> Option<u32> {
        let is_due = self.syncing.is_none() && self.written > self.durable;
        is_due.then(|| *self.syncing.insert(self.written))
    }

    /// Records that the running sync has finished and that its chunk count is stored.
    pub(crate) fn handle_synced(&mut self) {
        self.durable = self.syncing.take().unwrap_or(self.durable);
    }

    /// How many chunks are durable.
    #[cfg(test)]
    pub(crate) const fn durable(&self) -> u32 {
        self.durable
    }

    /// Whether every chunk of the range is durable.
    #[must_use]
    pub(crate) const fn is_done(&self) -> bool {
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
