//! Reads length-prefixed Noise messages from a socket. An idle reader holds no buffer memory.

use sealpost_protocol::channel::RecordBuffer;

use super::ending::Ending;
use super::socket::Socket;

/// [`RecordReader::read_ahead`] stops reading once this much is buffered.
const READ_AHEAD_BYTES: usize = 16 * 1_024;

pub(super) struct RecordReader<'a> {
    stream: &'a Socket,
    buffer: RecordBuffer,
}

impl<'a> RecordReader<'a> {
    /// Creates a reader. `first` holds the bytes that were already read from `stream`.
    pub(super) fn new(stream: &'a Socket, first: &[u8]) -> Self {
        let mut buffer = RecordBuffer::new();
        buffer.push(first);
        Self { stream, buffer }
    }

    pub(super) async fn next(&mut self) -> Result<Vec<u8>, Ending> {
        loop {
            if let Some(record) = self.buffer.next_record()? {
                self.release();
                return Ok(record);
            }
            self.read_more().await?;
        }
    }

    /// Returns the next message if it is completely buffered, without reading from the socket.
    pub(super) fn next_buffered(&mut self) -> Result<Option<Vec<u8>>, Ending> {
        let record = self.buffer.next_record()?;
        self.release();
        Ok(record)
    }

    /// Reads the next message, which must be exactly `bytes` long.
    pub(super) async fn next_exact(&mut self, bytes: usize) -> Result<Vec<u8>, Ending> {
        loop {
            if let Some(record) = self.buffer.next_record_of(bytes)? {
                self.release();
                return Ok(record);
            }
            self.read_more().await?;
        }
    }

    /// Moves buffered bytes that follow the last message into `target`, and returns their count.
    pub(super) fn take_into(&mut self, target: &mut [u8]) -> usize {
        let count = self.buffer.take_into(target);
        self.release();
        count
    }

    /// Buffers more input for later calls. Never completes if the buffer is full or the input has
    /// ended, because a device that has closed its write half may still be reading. Cancel safe.
    pub(super) async fn read_ahead(&mut self) {
        if self.buffer.len() >= READ_AHEAD_BYTES || self.read_more().await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    async fn read_more(&mut self) -> Result<(), Ending> {
        let buffer = &mut self.buffer;
        match self.stream.read_with(|bytes| buffer.push(bytes)).await? {
            0 => Err(Ending::Closed),
            _ => Ok(()),
        }
    }

    /// Frees the buffer's allocation if it is empty, since a large message may have grown it.
    fn release(&mut self) {
        if self.buffer.is_empty() {
            self.buffer = RecordBuffer::new();
        }
    }
}
