//! The two directions of an extension session: Noise messages, and the payloads of chunks that
//! follow some of them.

use std::time::Duration;

use sealpost_protocol::channel::{Opener, Sealer};
use sealpost_protocol::extension::{Rejection, Request, Response};
use tokio::time::{Instant, sleep, timeout};

use crate::endpoints::native::ending::Ending;
use crate::endpoints::native::record_reader::RecordReader;
use crate::endpoints::native::socket::Socket;
use crate::endpoints::native::wire;
use crate::files::Files;

/// How long one payload may take while the buffer pool is exhausted, even if its bytes keep
/// trickling. It occupies a buffer that other sessions are waiting for.
const PAYLOAD_TIMEOUT: Duration = Duration::from_mins(10);

/// How long a device may stall while the buffer pool is exhausted, before it is disconnected.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);

/// How often the progress of a slow payload is reported to its sender.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// The read half of an extension session.
pub(super) struct Incoming<'a> {
    pub(super) stream: &'a Socket,
    pub(super) reader: RecordReader<'a>,
    pub(super) opener: Opener,
    pub(super) files: &'a Files,
    /// The read timeout, which ends the session if the device sends nothing.
    pub(super) idle: Duration,
}

/// The write half of an extension session.
pub(super) struct Outgoing<'a> {
    pub(super) stream: &'a Socket,
    pub(super) sealer: Sealer,
    pub(super) files: &'a Files,
    /// The write timeout, which ends the session if the device neither reads nor sends.
    pub(super) idle: Duration,
}

pub(super) type Decoded = Result<Request, Rejection>;

impl Incoming<'_> {
    pub(super) async fn request(&mut self) -> Result<Decoded, Ending> {
        let record = within(self.idle, self.reader.next()).await?;
        Ok(Request::decode(&self.opener.open(&record)?))
    }

    /// Fills `payload` with raw bytes: first those already buffered, then more from the socket.
    /// Calls `on_progress` now and then if they arrive slowly.
    pub(super) async fn payload(
        &mut self,
        payload: &mut [u8],
        mut on_progress: impl FnMut(),
    ) -> Result<(), Ending> {
        let (stream, files, idle) = (self.stream, self.files, self.idle);
        let mut filled = self.reader.take_into(payload);
        let mut reported_at = Instant::now();
        let reading = async {
            while let Some(rest @ [_, ..]) = payload.get_mut(filled..) {
                if reported_at.elapsed() >= PROGRESS_INTERVAL {
                    reported_at = Instant::now();
                    on_progress();
                }
                let read = within(idle, stream.read(rest));
                match unless_exhausted(files, STALL_TIMEOUT, read).await? {
                    0 => return Err(Ending::Closed),
                    count => filled += count,
                }
            }
            Ok(())
        };
        unless_exhausted(files, PAYLOAD_TIMEOUT, reading).await
    }
}

impl Outgoing<'_> {
    /// Sends a response during an upload, which keeps the read half busy.
    pub(super) async fn response(&mut self, response: Response) -> Result<(), Ending> {
        let record = self.sealer.seal_bytes(&response.encode())?;
        within(self.idle, wire::write(self.stream, &record)).await
    }

    /// Sends an encoded response, which may have to queue behind chunks. See [`Self::write`].
    pub(super) async fn message(
        &mut self,
        message: &[u8],
        reader: &mut RecordReader<'_>,
    ) -> Result<(), Ending> {
        let record = self.sealer.seal_bytes(message)?;
        self.write(&record, reader).await
    }

    /// Writes all of `bytes`. The stall timeout always applies, as the caller may hold a buffer.
    ///
    /// Kernels and proxies accept bytes in bursts that can be minutes apart on a slow line, so any
    /// input on `reader` restarts the idle timeout.
    pub(super) async fn write(
        &self,
        mut bytes: &[u8],
        reader: &mut RecordReader<'_>,
    ) -> Result<(), Ending> {
        let writing = async {
            while !bytes.is_empty() {
                let write = self.write_some(bytes, reader);
                let count = unless_exhausted(self.files, STALL_TIMEOUT, write).await?;
                bytes = bytes.get(count..).unwrap_or_default();
            }
            Ok::<(), Ending>(())
        };
        unless_exhausted(self.files, PAYLOAD_TIMEOUT, writing).await
    }

    async fn write_some(
        &self,
        bytes: &[u8],
        reader: &mut RecordReader<'_>,
    ) -> Result<usize, Ending> {
        loop {
            tokio::select! {
                biased;
                count = within(self.idle, self.stream.write(bytes)) => return count,
                () = reader.read_ahead() => {}
            }
        }
    }
}

/// Awaits `work`, but gives up once `grace` is over and the buffer pool is exhausted.
async fn unless_exhausted<T>(
    files: &Files,
    grace: Duration,
    work: impl Future<Output = Result<T, Ending>>,
) -> Result<T, Ending> {
    let exhausted = async {
        sleep(grace).await;
        while files.has_free_buffer() {
            sleep(STALL_TIMEOUT).await;
        }
    };
    tokio::select! {
        biased;
        result = work => result,
        () = exhausted => Err(Ending::Idle),
    }
}

async fn within<T, E: Into<Ending>>(
    limit: Duration,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, Ending> {
    let result = timeout(limit, work).await.map_err(|_| Ending::Idle)?;
    result.map_err(Into::into)
}

#[cfg(test)]
mod tests;
