//! The two directions of an extension session: Noise messages, and the payloads of chunks that
//! follow some of them.

use std::io;
use std::time::Duration;

use sealpost_protocol::channel::{Opener, Sealer};
use sealpost_protocol::extension::{Rejection, Request, Response};
use tokio::time::{sleep, timeout};

use crate::endpoints::native::ending::Ending;
use crate::endpoints::native::record_reader::RecordReader;
use crate::endpoints::native::socket::Socket;
use crate::files::Files;

/// The time limit for one chunk's payload, even if bytes keep arriving slowly. The payload occupies
/// a pooled buffer that other sessions may be waiting for.
const PAYLOAD_TIMEOUT: Duration = Duration::from_mins(10);

/// How long a device may stall while the buffer pool is exhausted, before it is disconnected.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);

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
    /// The write timeout, which ends the session if the device reads nothing.
    pub(super) idle: Duration,
}

pub(super) type Decoded = Result<Request, Rejection>;

impl Incoming<'_> {
    pub(super) async fn request(&mut self) -> Result<Decoded, Ending> {
        let record = within(self.idle, self.reader.next()).await?;
        Ok(Request::decode(&self.opener.open(&record)?))
    }

    /// Fills `payload` with raw bytes: first those already buffered, then more from the socket.
    pub(super) async fn payload(&mut self, payload: &mut [u8]) -> Result<(), Ending> {
        let mut filled = self.reader.take_into(payload);
        let reading = async {
            while let Some(rest @ [_, ..]) = payload.get_mut(filled..) {
                match unless_stalled(self.stream.read(rest), self.idle, self.files).await? {
                    0 => return Err(Ending::Closed),
                    count => filled += count,
                }
            }
            Ok(())
        };
        within(PAYLOAD_TIMEOUT, reading).await
    }
}

impl Outgoing<'_> {
    pub(super) async fn response(&mut self, response: Response) -> Result<(), Ending> {
        let record = self.sealer.seal_bytes(&response.encode())?;
        self.write(&record).await
    }

    /// Writes all of `bytes`. The stall timeout always applies, as the caller may hold a buffer.
    pub(super) async fn write(&self, mut bytes: &[u8]) -> Result<(), Ending> {
        let writing = async {
            while !bytes.is_empty() {
                let count = unless_stalled(self.stream.write(bytes), self.idle, self.files).await?;
                bytes = bytes.get(count..).unwrap_or_default();
            }
            Ok::<(), Ending>(())
        };
        within(PAYLOAD_TIMEOUT, writing).await
    }
}

/// Awaits a read or write for up to `idle`, but gives up early if the buffer pool is exhausted.
async fn unless_stalled(
    progress: impl Future<Output = io::Result<usize>>,
    idle: Duration,
    files: &Files,
) -> Result<usize, Ending> {
    let stalled = async {
        sleep(STALL_TIMEOUT).await;
        while files.has_free_buffer() {
            sleep(STALL_TIMEOUT).await;
        }
    };
    tokio::select! {
        biased;
        count = within(idle, progress) => count,
        () = stalled => Err(Ending::Idle),
    }
}

async fn within<T, E: Into<Ending>>(
    limit: Duration,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, Ending> {
    let result = timeout(limit, work).await.map_err(|_| Ending::Idle)?;
    result.map_err(Into::into)
}
