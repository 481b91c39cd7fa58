//! A plain or TLS connection with a deadline, so that a client can't keep it open by stalling. Only
//! WebSocket connections have no such deadline, because they enforce their own timeouts.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Instant, Sleep, sleep_until};
use tokio_rustls::server::TlsStream;
use tokio_util::either::Either;

use crate::os::lock;

/// How many bytes of a chunk restart its timeout. A client that only trickles still times out.
const PROGRESS_BYTES: usize = 16 * 1_024;

/// What a connection waits for.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Phase {
    /// The first byte of a request, or the reading of the last answer.
    Idle,
    /// The rest of a header, a body, or an answer.
    Busy,
    /// Nothing of its own: it has become a watch.
    Watch,
}

#[derive(Debug)]
struct Times {
    phase: Phase,
    ends_at: Instant,
    /// The timeout of the current phase.
    timeout: Duration,
    /// For a chunk request and its answer, the bytes moved since the timeout last started.
    progress: Option<usize>,
}

/// The moment at which a connection ends, as what serves it sees and sets it.
#[derive(Clone, Debug)]
pub(crate) struct Deadline {
    times: Arc<Mutex<Times>>,
    header_read: Duration,
}

impl Deadline {
    /// A connection that is new, and has as long for its first header as for any.
    pub(crate) fn new(header_read: Duration) -> Self {
        let times = Times {
            phase: Phase::Busy,
            ends_at: Instant::now() + header_read,
            timeout: header_read,
            progress: None,
        };
        Self {
            times: Arc::new(Mutex::new(times)),
            header_read,
        }
    }

    fn set(&self, phase: Phase, after: Duration) {
        let mut times = lock(&self.times);
        times.phase = phase;
        times.timeout = after;
        times.ends_at = Instant::now() + after;
    }

    /// A header was read; its body may take so long.
    pub(crate) fn begin_body(&self, body_read: Duration) {
        self.set(Phase::Busy, body_read);
        lock(&self.times).progress = None;
    }

    /// The request is an authorised one for a chunk. It times out after `stall` without progress,
    /// and progress restarts the timeout of its answer too.
    pub(crate) fn begin_chunk(&self, stall: Duration) {
        self.set(Phase::Busy, stall);
        lock(&self.times).progress = Some(0);
    }

    /// Records that `count` bytes were read or written.
    fn moved(&self, count: usize) {
        let mut times = lock(&self.times);
        times.progress = times.progress.map(|bytes| bytes.saturating_add(count));
        if times.progress.is_some_and(|bytes| bytes >= PROGRESS_BYTES) {
            times.progress = Some(0);
            times.ends_at = Instant::now() + times.timeout;
        }
    }

    /// A request was answered; reading that and the next request may take so long.
    pub(crate) fn answered(&self, idle: Duration) {
        if lock(&self.times).phase != Phase::Watch {
            self.set(Phase::Idle, idle);
        }
    }

    /// The connection becomes a watch.
    pub(crate) fn watch(&self) {
        lock(&self.times).phase = Phase::Watch;
    }

    /// The first byte of a request is here.
    fn arrived(&self) {
        let mut times = lock(&self.times);
        if times.phase == Phase::Idle {
            times.phase = Phase::Busy;
            times.progress = None;
            times.ends_at = Instant::now() + self.header_read;
        }
    }

    fn ends_at(&self) -> Option<Instant> {
        let times = lock(&self.times);
        (times.phase != Phase::Watch).then_some(times.ends_at)
    }
}

/// Plain or TLS.
pub(crate) type WebStream = Either<TcpStream, Box<TlsStream<TcpStream>>>;

/// A connection that fails once its time is over, and holds a place for as long as it lives.
pub(crate) struct TimedStream<Place> {
    stream: WebStream,
    deadline: Deadline,
    /// None while there is no such moment: a timer keeps the task that last waited for it, whole,
    /// and a watch is served by another one.
    timer: Option<Pin<Box<Sleep>>>,
    _place: Place,
}

impl<Place: Unpin> TimedStream<Place> {
    pub(crate) fn new(stream: WebStream, deadline: Deadline, place: Place) -> Self {
        Self {
            stream,
            deadline,
            timer: None,
            _place: place,
        }
    }

    /// Runs `step` unless the time is over, and is woken when it is.
    fn in_time<T>(
        &mut self,
        context: &mut Context<'_>,
        step: impl FnOnce(Pin<&mut WebStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        let Some(ends_at) = self.deadline.ends_at() else {
            self.timer = None;
            return step(Pin::new(&mut self.stream), context);
        };
        let timer = &mut self.timer;
        let timer = timer.get_or_insert_with(|| Box::pin(sleep_until(ends_at)));
        if timer.deadline() != ends_at {
            timer.as_mut().reset(ends_at);
        }
        if timer.as_mut().poll(context).is_ready() {
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        step(Pin::new(&mut self.stream), context)
    }
}

impl<Place: Unpin> AsyncRead for TimedStream<Place> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let read = self.in_time(context, |stream, context| stream.poll_read(context, buffer));
        if buffer.filled().len() > before {
            self.deadline.arrived();
            self.deadline.moved(buffer.filled().len() - before);
        }
        read
    }
}

impl<Place: Unpin> AsyncWrite for TimedStream<Place> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = self.in_time(context, |stream, context| stream.poll_write(context, bytes));
        if let Poll::Ready(Ok(count)) = written {
            self.deadline.moved(count);
        }
        written
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.in_time(context, |stream, context| stream.poll_flush(context))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.in_time(context, |stream, context| stream.poll_shutdown(context))
    }
}

#[cfg(test)]
mod tests {
    use std::task::{Wake, Waker};

    use tokio::net::TcpListener;

    use super::*;

    struct Task;

    #[expect(clippy::manual_noop_waker, reason = "a test counts its references")]
    impl Wake for Task {
        fn wake(self: Arc<Self>) {}
    }

    #[tokio::test(start_paused = true)]
    async fn only_real_progress_of_a_chunk_restarts_the_timeout() {
        let (second, limit) = (Duration::from_secs(1), Duration::from_secs(30));
        let deadline = Deadline::new(limit);
        let is_restarted_by = async |count: usize| {
            tokio::time::sleep(second).await;
            let before = deadline.ends_at();
            deadline.moved(count);
            deadline.ends_at() > before
        };
        deadline.begin_chunk(limit);
        assert!(!is_restarted_by(PROGRESS_BYTES - 1).await);
        assert!(is_restarted_by(1).await);
        assert!(!is_restarted_by(1).await);
        deadline.answered(limit);
        assert!(is_restarted_by(PROGRESS_BYTES).await);
        deadline.arrived();
        assert!(!is_restarted_by(PROGRESS_BYTES).await);
        // A pipelined request begins without a further read.
        deadline.begin_chunk(limit);
        deadline.begin_body(limit);
        assert!(!is_restarted_by(PROGRESS_BYTES).await);
    }

    /// The task that served the request for it is kilobytes, and there is one for each of
    /// thousands of idle connections.
    #[tokio::test]
    async fn what_has_become_a_watch_keeps_no_task_but_its_own() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let there = TcpStream::connect(listener.local_addr().unwrap());
        let (there, here) = tokio::join!(there, listener.accept());
        let (_there, (here, _)) = (there.unwrap(), here.unwrap());
        let deadline = Deadline::new(Duration::from_secs(60));
        let mut stream = TimedStream::new(WebStream::Left(here), deadline.clone(), ());
        let mut wait_as = |task: &Arc<Task>| {
            let waker = Waker::from(Arc::clone(task));
            let mut bytes = [0];
            let mut buffer = ReadBuf::new(&mut bytes);
            let read = Pin::new(&mut stream);
            let read = read.poll_read(&mut Context::from_waker(&waker), &mut buffer);
            assert!(read.is_pending());
        };
        let [request, watch] = [(); 2].map(|()| Arc::new(Task));
        wait_as(&request);
        assert!(Arc::strong_count(&request) > 1);
        deadline.watch();
        wait_as(&watch);
        assert_eq!(Arc::strong_count(&request), 1);
        assert!(Arc::strong_count(&watch) > 1);
    }
}
