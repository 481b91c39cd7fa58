//! The transport of a session: a TCP connection, or a pipe to a WebSocket of the web port.
//!
//! All methods take `&self`, so that a session can read and write at the same time. An idle TCP
//! session holds no buffer.

use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::net::Shutdown;
use std::pin::Pin;
use std::sync::Mutex;
use std::task::{Context, Poll};

use socket2::SockRef;
use tokio::io::{AsyncRead as _, AsyncWrite as _, DuplexStream, ReadBuf};
use tokio::net::TcpStream;

use crate::os::lock;

/// The size of one socket read, which fits the largest Noise message and its length prefix.
const READ_BYTES: usize = 65_537;

thread_local! {
    /// The sessions on a thread share this buffer. Each copies its bytes out before it yields.
    static READ_BUFFER: RefCell<Vec<u8>> = RefCell::new(vec![0; READ_BYTES]);
}

pub(super) enum Socket {
    Tcp(TcpStream),
    Pipe(Mutex<DuplexStream>),
}

impl Socket {
    /// Reads the available bytes, passes them to `take` and returns their count, which is 0 at EOF.
    pub(super) async fn read_with(&self, mut take: impl FnMut(&[u8])) -> io::Result<usize> {
        // Yield regularly, so that a device that sends nonstop can't starve other tasks.
        tokio::task::coop::consume_budget().await;
        poll_fn(|context| {
            READ_BUFFER.with_borrow_mut(|buffer| {
                self.poll_read(context, buffer).map_ok(|count| {
                    take(buffer.get(..count).unwrap_or_default());
                    count
                })
            })
        })
        .await
    }

    /// Reads into `target` and returns the number of bytes, which is 0 at EOF.
    pub(super) async fn read(&self, target: &mut [u8]) -> io::Result<usize> {
        tokio::task::coop::consume_budget().await;
        poll_fn(|context| self.poll_read(context, target)).await
    }

    /// Writes at least one byte of `bytes`, and returns the number written.
    pub(super) async fn write(&self, bytes: &[u8]) -> io::Result<usize> {
        let written = poll_fn(|context| match self {
            Self::Tcp(stream) => when_ready(
                || stream.try_write(bytes),
                || stream.poll_write_ready(context),
            ),
            Self::Pipe(pipe) => Pin::new(&mut *lock(pipe)).poll_write(context, bytes),
        });
        match written.await? {
            0 => Err(io::ErrorKind::WriteZero.into()),
            count => Ok(count),
        }
    }

    /// Shuts down the write half. The read half stays open.
    pub(super) async fn shut_down(&self) -> io::Result<()> {
        match self {
            Self::Tcp(stream) => SockRef::from(stream).shutdown(Shutdown::Write),
            Self::Pipe(pipe) => {
                poll_fn(|context| Pin::new(&mut *lock(pipe)).poll_shutdown(context)).await
            }
        }
    }

    fn poll_read(&self, context: &mut Context<'_>, target: &mut [u8]) -> Poll<io::Result<usize>> {
        match self {
            Self::Tcp(stream) => when_ready(
                || stream.try_read(target),
                || stream.poll_read_ready(context),
            ),
            Self::Pipe(pipe) => {
                let mut buffer = ReadBuf::new(target);
                let read = Pin::new(&mut *lock(pipe)).poll_read(context, &mut buffer);
                read.map_ok(|()| buffer.filled().len())
            }
        }
    }
}

/// Tries a non-blocking operation, and retries after `WouldBlock` once the socket is ready.
fn when_ready(
    mut operation: impl FnMut() -> io::Result<usize>,
    mut poll_ready: impl FnMut() -> Poll<io::Result<()>>,
) -> Poll<io::Result<usize>> {
    use io::ErrorKind::{Interrupted, WouldBlock};
    loop {
        match operation() {
            Err(error) if matches!(error.kind(), WouldBlock | Interrupted) => {
                std::task::ready!(poll_ready())?;
            }
            done => return Poll::Ready(done),
        }
    }
}
