//! A file of chunks and the durable record of how many it has.

use super::{Violation, require};

/// A chunk's contents: the index at which the sender sealed it, or `None` for garbage.
pub(super) type Chunk = Option<u32>;

#[derive(Default)]
pub(super) struct ChunkFile {
    chunks: Vec<Chunk>,
    /// How many of them survive a crash.
    synced: u32,
    recorded: u32,
}

impl ChunkFile {
    pub(super) fn written(&self) -> u32 {
        self.chunks.len() as u32
    }

    pub(super) const fn recorded(&self) -> u32 {
        self.recorded
    }

    pub(super) fn read(&self, index: u32) -> Chunk {
        self.chunks.get(index as usize).copied().flatten()
    }

    /// Continues behind the recorded chunks.
    pub(super) fn reopen(&mut self) {
        self.chunks.truncate(self.recorded as usize);
        self.synced = self.synced.min(self.recorded);
    }

    pub(super) fn append(&mut self, chunk: Chunk) {
        self.chunks.push(chunk);
    }

    /// Ends a sync that began when `count` chunks were written.
    pub(super) const fn finish_sync(&mut self, count: u32) {
        self.synced = count;
    }

    pub(super) fn record(&mut self, count: u32) -> Result<(), Violation> {
        self.recorded = count;
        require(
            count <= self.synced,
            "chunks were recorded before their sync",
        )
    }

    /// The file keeps its length, but what wasn't synced is garbage.
    pub(super) fn lose_power(&mut self) {
        self.chunks[self.synced as usize..].fill(None);
    }

    /// Whether exactly the sender's `count` chunks are here, in order and durable.
    pub(super) fn is_complete(&self, count: u32) -> bool {
        self.recorded == count && self.chunks.iter().copied().eq((0..count).map(Some))
    }
}
