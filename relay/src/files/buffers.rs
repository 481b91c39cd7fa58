//! A bounded pool of chunk buffers. A session holds one only while a chunk is under way.

use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex};

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::limit::{CHUNK_BYTES, TAG_BYTES};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::os::lock;

/// The limit on chunks in memory across all sessions. Further sessions queue for a buffer.
const BUFFERS_MAX: usize = 48;

type Spare = Arc<Mutex<Vec<Vec<u8>>>>;

pub(super) struct Buffers {
    permits: Arc<Semaphore>,
    spare: Spare,
}

/// A buffer for one chunk and its authentication tag. Dropping it returns it to the pool.
pub(crate) struct Buffer {
    bytes: Vec<u8>,
    spare: Spare,
    _permit: OwnedSemaphorePermit,
}

impl Buffers {
    pub(super) fn new() -> Self {
        Self {
            permits: Arc::new(Semaphore::new(BUFFERS_MAX)),
            spare: Spare::default(),
        }
    }

    /// Waits for a buffer of `length` bytes, which the caller must overwrite: it may hold
    /// another transfer's chunk.
    pub(super) async fn take(&self, length: usize) -> Result<Buffer, Rejection> {
        let permit = Arc::clone(&self.permits).acquire_owned().await;
        let permit = permit.map_err(|_| Rejection::Unavailable)?;
        let spare = lock(&self.spare).pop();
        let mut bytes = spare.unwrap_or_else(|| Vec::with_capacity(CHUNK_BYTES + TAG_BYTES));
        bytes.resize(length, 0);
        Ok(Buffer {
            bytes,
            spare: Arc::clone(&self.spare),
            _permit: permit,
        })
    }

    pub(super) fn has_free(&self) -> bool {
        self.permits.available_permits() > 0
    }

    /// Frees the buffers that aren't in use.
    pub(super) fn trim(&self) {
        lock(&self.spare).clear();
    }
}

impl Deref for Buffer {
    type Target = Vec<u8>;

    fn deref(&self) -> &Vec<u8> {
        &self.bytes
    }
}

impl AsRef<[u8]> for Buffer {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

impl DerefMut for Buffer {
    fn deref_mut(&mut self) -> &mut Vec<u8> {
        &mut self.bytes
    }
}

impl Drop for Buffer {
    fn drop(&mut self) {
        lock(&self.spare).push(std::mem::take(&mut self.bytes));
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn exhausted_pool_waits_for_a_returned_buffer_and_reuses_it() {
        let buffers = Buffers::new();
        let take = || buffers.take(1).now_or_never().map(Result::unwrap);
        let mut taken = Vec::from_iter(std::iter::from_fn(take).take(BUFFERS_MAX + 1));
        assert_eq!(taken.len(), BUFFERS_MAX);
        taken.pop().unwrap()[0] = 7;
        assert_eq!(*take().unwrap(), [7]);
        buffers.trim();
        assert_eq!(*take().unwrap(), [0]);
    }
}
