//! Push Sessions, in which an anonymous device sends envelopes to others (`docs/wire/sessions.md`).
//!
//! Each frame gets one answer, in order, and `Ack` is sent only once the blob is durable. Reading
//! runs a bounded number of frames ahead of answering, so that many pushes can share one commit.

use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use sealpost_protocol::channel::{Channel, ExpectPushHello, Opener, PUSH_HELLO_BYTES, Sealer};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::limit::MALFORMED_FRAMES_MAX;
use sealpost_protocol::version::Prefix;
use tokio::sync::mpsc;

use super::ending::Ending;
use super::greeting::read_prefix;
use super::record_reader::RecordReader;
use super::slots::Slot;
use super::socket::Socket;
use super::{NativeEndpoint, before_deadline, extension, wire};
use crate::backend::admission::Submission;
use crate::limits::charged_bytes;
use crate::os::system_rng;
use crate::store::{PutFailure, PutRefusal, PutRoom, PutTicket, StoreError};

/// How many frames the relay reads ahead of its answers. Devices pipeline up to 32 pushes.
const UNANSWERED_MAX: usize = 64;

/// Serves one connection to the push port from accept to close.
pub(super) async fn serve(endpoint: &NativeEndpoint, stream: &Socket, slot: &Slot) -> Ending {
    let is_transfer = AtomicBool::new(false);
    // Eviction picks the oldest session, so long-running file transfers need protection from it.
    let on_transfer = || {
        is_transfer.store(true, Ordering::Relaxed);
        slot.protect_if_room();
    };
    let deadline = async {
        tokio::time::sleep(endpoint.limits.push_session).await;
        if is_transfer.load(Ordering::Relaxed) {
            std::future::pending::<()>().await;
        }
    };
    let session = async {
        let handshake = before_deadline(endpoint, run_handshake(endpoint, stream));
        let (prefix, channel, reader) = match handshake.await {
            Ok(done) => done,
            Err(ending) => return ending,
        };
        slot.establish();
        if prefix == Prefix::Extension {
            Box::pin(extension::serve(
                endpoint,
                stream,
                channel,
                reader,
                &on_transfer,
            ))
            .await
        } else {
            exchange(endpoint, stream, channel, reader).await
        }
    };
    tokio::select! {
        biased;
        () = deadline => Ending::PushDeadline,
        ending = session => ending,
    }
}

async fn run_handshake<'a>(
    endpoint: &NativeEndpoint,
    stream: &'a Socket,
) -> Result<(Prefix, Channel, RecordReader<'a>), Ending> {
    let (prefix, mut reader) = read_prefix(stream, &Prefix::ALL).await?;
    let hello = reader.next_exact(PUSH_HELLO_BYTES).await?;
    let expect = ExpectPushHello::with_prefix(prefix, &endpoint.key, &mut system_rng())?;
    let (channel, reply) = expect.handle_hello(&hello)?;
    wire::write(stream, &reply).await?;
    endpoint.metrics.push_port.sessions.inc();
    Ok((prefix, channel, reader))
}

/// Reads pushes and writes answers concurrently. When reading ends, pending answers are still sent.
async fn exchange(
    endpoint: &NativeEndpoint,
    stream: &Socket,
    channel: Channel,
    reader: RecordReader<'_>,
) -> Ending {
    let (sealer, opener) = channel.split();
    let (answers, pending) = mpsc::channel(UNANSWERED_MAX);
    let read = read_pushes(endpoint, reader, opener, answers);
    let write = write_answers(endpoint, stream, sealer, pending);
    tokio::pin!(read, write);
    let ending = tokio::select! {
        Err(ending) = &mut read => ending,
        Err(ending) = &mut write => return ending,
    };
    if let Err(ending) = write.await {
        return ending;
    }
    if matches!(ending, Ending::Malformed | Ending::Stopping) {
        wire::close_gracefully(stream).await;
    }
    ending
}

/// Reads frames and queues an answer for each. Returning drops `answers`, which ends the writer.
async fn read_pushes(
    endpoint: &NativeEndpoint,
    mut reader: RecordReader<'_>,
    mut opener: Opener,
    answers: mpsc::Sender<Answer>,
) -> Result<Infallible, Ending> {
    let mut malformed_count = 0;
    loop {
        let record = tokio::select! {
            record = reader.next() => record,
            () = endpoint.shutdown.pushing.cancelled() => return Err(Ending::Stopping),
        };
        let frame = opener.open(&record?)?;
        let answer = take_frame(endpoint, Bytes::from(frame)).await;
        if matches!(answer, Answer::Refused(Refusal::Malformed)) {
            malformed_count += 1;
        }
        if answers.send(answer).await.is_err() {
            return Err(Ending::Disconnected);
        }
        if malformed_count >= MALFORMED_FRAMES_MAX {
            return Err(Ending::Malformed);
        }
    }
}

async fn take_frame(endpoint: &NativeEndpoint, frame: Bytes) -> Answer {
    let Ok(Frame::Push {
        recipient,
        envelope,
    }) = Frame::decode(&frame)
    else {
        return Answer::Refused(Refusal::Malformed);
    };
    let push = Submission::new(recipient, frame.slice_ref(envelope), None);
    match store(endpoint, push).await {
        Ok(ticket) => Answer::Pending(ticket),
        Err(rejection) => Answer::Refused(rejection.refusal()),
    }
}

/// Checks a push and queues it for the next commit.
async fn store(endpoint: &NativeEndpoint, push: Submission) -> Result<PutTicket, Rejection> {
    if push.envelope.len() > endpoint.limits.envelope_bytes_max() {
        return Err(Rejection::TooLarge);
    }
    let room = prepare(endpoint, charged_bytes(1, push.envelope.len() as u64)).await?;
    let queued = endpoint.inboxes.put(push, room, endpoint.clock.now_ms());
    queued.inspect_err(|rejection| count(endpoint, *rejection))
}

/// Refreshes the registry, waits for `bytes` of the memory budget, and checks the clock.
pub(super) async fn prepare(endpoint: &NativeEndpoint, bytes: u64) -> Result<PutRoom, Rejection> {
    let bytes = u32::try_from(bytes).map_err(|_| Rejection::TooLarge)?;
    endpoint.access.refresh().await;
    let room = endpoint.push_memory.clone().acquire_many_owned(bytes).await;
    let room = room.map_err(|_| Rejection::Unavailable)?;
    if !endpoint.clock.is_set() {
        return Err(Rejection::Unavailable);
    }
    Ok(room.into())
}

/// Records a rejected push in the metrics, or wakes the capacity log if space has run out.
pub(super) fn count(endpoint: &NativeEndpoint, rejection: Rejection) {
    match rejection {
        Rejection::NotRegistered => endpoint.metrics.unregistered.inc(),
        Rejection::ByteQuota => endpoint.metrics.over_quota.inc(),
        Rejection::InboxFull | Rejection::RelayFull => endpoint.no_room.notify_one(),
        _ => {}
    }
}

/// The answer to one frame, queued so that answers are sent in the order of the frames.
enum Answer {
    Refused(Refusal),
    /// The push is queued in the store, and its result is known after the commit.
    Pending(PutTicket),
}

impl Answer {
    /// Returns the response frame without waiting, or `None` if the commit is still pending.
    fn try_frame(&mut self, endpoint: &NativeEndpoint) -> Option<Frame<'static>> {
        match self {
            Self::Refused(refusal) => Some(Frame::Error(*refusal)),
            Self::Pending(ticket) => Some(frame_of(endpoint, ticket.try_result()?)),
        }
    }

    async fn frame(self, endpoint: &NativeEndpoint) -> Frame<'static> {
        match self {
            Self::Refused(refusal) => Frame::Error(refusal),
            Self::Pending(ticket) => frame_of(endpoint, ticket.result().await),
        }
    }
}

fn frame_of(endpoint: &NativeEndpoint, result: Result<(), PutFailure>) -> Frame<'static> {
    match result {
        Ok(()) => Frame::Ack,
        Err(PutFailure::Rejected(rejection)) => {
            count(endpoint, rejection);
            Frame::Error(rejection.refusal())
        }
        Err(PutFailure::Store(error)) => Frame::Error(error.into()),
    }
}

/// Writes the answers in order, and combines consecutive ready answers into one socket write.
async fn write_answers(
    endpoint: &NativeEndpoint,
    stream: &Socket,
    mut sealer: Sealer,
    mut pending: mpsc::Receiver<Answer>,
) -> Result<(), Ending> {
    let mut next = pending.recv().await;
    while let Some(answer) = next {
        let mut records = Vec::new();
        let mut seal = |frame: Frame<'_>| {
            endpoint.metrics.answer(&frame);
            sealer.seal_into(&frame, &mut records)
        };
        seal(answer.frame(endpoint).await)?;
        next = None;
        while let Ok(mut answer) = pending.try_recv() {
            let Some(frame) = answer.try_frame(endpoint) else {
                next = Some(answer);
                break;
            };
            seal(frame)?;
        }
        wire::write(stream, &records).await?;
        // If `next` holds an answer that wasn't ready, that answer starts the next batch.
        if next.is_none() {
            next = pending.recv().await;
        }
    }
    Ok(())
}

/// Maps the store's reason for not queuing a put to the error code that the device receives.
impl From<PutRefusal> for Refusal {
    fn from(refusal: PutRefusal) -> Self {
        match refusal {
            PutRefusal::InboxFull => Self::InboxFull,
            PutRefusal::Unavailable => Self::Unavailable,
        }
    }
}

/// Maps a storage error to the code that the device receives. Devices retry after either code.
impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Closed | StoreError::DiskFull | StoreError::LogFull | StoreError::Io => {
                Self::Unavailable
            }
            StoreError::Damaged | StoreError::Database(_) => Self::InternalError,
        }
    }
}
