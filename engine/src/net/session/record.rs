//! Reads length-prefixed Noise messages (records) from a socket.

use sealpost_protocol::channel::RecordBuffer;
use tokio::io::{AsyncRead, AsyncReadExt};

use super::activity::Activity;
use crate::core::status::ConnectFailure;

const CHUNK_BYTES: usize = 64 * 1024;

/// Splits a byte stream into Noise messages. A closed or broken connection is reported as
/// [`ConnectFailure::Lost`], and an invalid length prefix as [`ConnectFailure::SomethingElse`].
pub(crate) struct RecordReader<R> {
    reader: R,
    buffer: RecordBuffer,
    chunk: Vec<u8>,
    activity: Activity,
}

impl<R: AsyncRead + Unpin> RecordReader<R> {
    /// Creates a reader that starts with `buffer`, the bytes that the handshake read ahead.
    pub(crate) fn new(reader: R, buffer: RecordBuffer) -> Self {
        Self {
            reader,
            buffer,
            chunk: vec![0; CHUNK_BYTES],
            activity: Activity::default(),
        }
    }

    pub(crate) fn activity(&self) -> Activity {
        self.activity.clone()
    }

    /// Reads part of the unframed payload that follows a message. Returns the number of bytes read.
    pub(crate) async fn read_raw(&mut self, target: &mut [u8]) -> Result<usize, ConnectFailure> {
        match self.buffer.take_into(target) {
            0 => self
                .reader
                .read(target)
                .await
                .ok()
                .filter(|count| *count > 0)
                .inspect(|_| self.activity.note_read())
                .ok_or(ConnectFailure::Lost),
            count => Ok(count),
        }
    }

    /// Reads the next message. Cancel safe.
    pub(crate) async fn next(&mut self) -> Result<Vec<u8>, ConnectFailure> {
        loop {
            let record = self.buffer.next_record();
            if let Some(record) = record.map_err(|_| ConnectFailure::SomethingElse)? {
                return Ok(record);
            }
            let count = self
                .reader
                .read(&mut self.chunk)
                .await
                .map_err(|_| ConnectFailure::Lost)?;
            self.activity.note_read();
            match self.chunk.get(..count) {
                Some(read) if count > 0 => self.buffer.push(read),
                _ => return Err(ConnectFailure::Lost),
            }
        }
    }
}
