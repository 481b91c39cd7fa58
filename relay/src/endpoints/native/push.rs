//! Push Sessions: an anonymous device stores Envelopes for others (`docs/wire/sessions.md`).
//!
//! Owns: the order of checks on a push, and one answer per frame in the order of the frames.
//! Reading and answering are independent, so that many pushes share one commit; how far
//! reading runs ahead is bounded. Never does: answer `Ack` before the store says durable.

use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use rand_core::OsRng;
use sealpost_protocol::channel::{Channel, ExpectPushHello, Opener, PUSH_HELLO_BYTES, Sealer};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::limit::MALFORMED_FRAMES_MAX;
use sealpost_protocol::version::Prefix;
use tokio::sync::mpsc;

use super::ending::Ending;
use super::greeting::greet;
use super::record_reader::RecordReader;
use super::slots::Slot;
use super::socket::Socket;
use super::{NativeEndpoint, before_deadline, extension, wire};
use crate::admission::Submission;
use crate::limits::charged_bytes;
use crate::store::{PutFailure, PutRefusal, PutTicket, StoreError};

/// Frames that are read before the first of them is answered. Devices keep 32 unanswered.
const UNANSWERED_MAX: usize = 64;

/// Serves one connection to the push port from accept to close.
pub(super) async fn serve(endpoint: &NativeEndpoint, stream: &Socket, slot: &Slot) -> Ending {
    let is_transfer = AtomicBool::new(false);
    // Transfers last long, so they would be the first to be evicted.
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
        let handshake = before_deadline(endpoint, shake_hands(endpoint, stream));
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

async fn shake_hands<'a>(
    endpoint: &NativeEndpoint,
    stream: &'a Socket,
) -> Result<(Prefix, Channel, RecordReader<'a>), Ending> {
    let (prefix, mut reader) = greet(stream, &Prefix::ALL).await?;
    let hello = reader.next_of(PUSH_HELLO_BYTES).await?;
    let expect = ExpectPushHello::with_prefix(prefix, &endpoint.key, &mut OsRng)?;
    let (channel, reply) = expect.handle_hello(&hello)?;
    wire::write(stream, &reply).await?;
    endpoint.metrics.push_port.sessions.inc();
    Ok((prefix, channel, reader))
}

/// Reads and answers until the device closes, and answers what was read before.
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
        ending = &mut read => ending,
        Err(ending) = &mut write => return ending,
    };
    if let Err(ending) = write.await {
        return ending;
    }
    if matches!(ending, Ending::Malformed | Ending::Stopping) {
        wire::close_softly(stream).await;
    }
    ending
}

/// Takes frames until there is a reason to stop; dropping the sender ends the answering.
async fn read_pushes(
    endpoint: &NativeEndpoint,
    mut reader: RecordReader<'_>,
    mut opener: Opener,
    answers: mpsc::Sender<Answer>,
) -> Ending {
    let mut strikes = 0;
    loop {
        let record = tokio::select! {
            record = reader.next() => record,
            () = endpoint.stops.pushing.cancelled() => return Ending::Stopping,
        };
        let frame = match record {
            Ok(record) => opener.open(&record).map_err(Ending::from),
            Err(ending) => Err(ending),
        };
        let answer = match frame {
            Ok(frame) => take_frame(endpoint, Bytes::from(frame)).await,
            Err(ending) => return ending,
        };
        if matches!(answer, Answer::Refused(Refusal::Malformed)) {
            strikes += 1;
        }
        if answers.send(answer).await.is_err() {
            return Ending::Disconnected;
        }
        if strikes >= MALFORMED_FRAMES_MAX {
            return Ending::Malformed;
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
pub(super) async fn store(
    endpoint: &NativeEndpoint,
    push: Submission,
) -> Result<PutTicket, Rejection> {
    if push.envelope.len() > endpoint.limits.envelope_bytes_max() {
        return Err(Rejection::TooLarge);
    }
    let bytes = charged_bytes(1, push.envelope.len() as u64);
    let bytes = u32::try_from(bytes).map_err(|_| Rejection::TooLarge)?;
    endpoint.access.refresh().await;
    let room = endpoint.push_room.clone().acquire_many_owned(bytes).await;
    let room = room.map_err(|_| Rejection::Unavailable)?;
    if !endpoint.clock.is_set() {
        return Err(Rejection::Unavailable);
    }
    let now_ms = endpoint.clock.now_ms();
    let queued = endpoint.inboxes.put(push, room.into(), now_ms);
    queued.inspect_err(|rejection| count(endpoint, *rejection))
}

/// Counts a rejected push, whether it was queued or not.
pub(super) fn count(endpoint: &NativeEndpoint, rejection: Rejection) {
    match rejection {
        Rejection::NotRegistered => endpoint.metrics.unregistered.inc(),
        Rejection::ByteQuota => endpoint.metrics.over_quota.inc(),
        Rejection::InboxFull | Rejection::RelayFull => endpoint.no_room.notify_one(),
        _ => {}
    }
}

/// What a frame is answered with, in its turn.
enum Answer {
    Refused(Refusal),
    /// Known after the commit.
    Pending(PutTicket),
}

impl Answer {
    /// The frame, if it is known by now.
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

/// Answers in order. Answers that are known together go out together.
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
        // The one that isn't known yet goes out with those known when it is.
        if next.is_none() {
            next = pending.recv().await;
        }
    }
    Ok(())
}

/// What a device may learn of a put that wasn't queued.
impl From<PutRefusal> for Refusal {
    fn from(refusal: PutRefusal) -> Self {
        match refusal {
            PutRefusal::InboxFull => Self::InboxFull,
            PutRefusal::Unavailable => Self::Unavailable,
        }
    }
}

/// What a device may learn of a put that failed. Both are temporary: it pushes again.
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
