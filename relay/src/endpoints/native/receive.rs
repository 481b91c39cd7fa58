//! Receive Sessions: a device fetches the blobs in its inbox (`docs/wire/sessions.md`).
//!
//! A session delivers each blob once, in arrival order, and deletes those that the device
//! acknowledges. Reader and writer are independent: a device that doesn't read can still send
//! acknowledgements and heartbeats, and only its silence ends the session. All writes go through
//! the single owner of the cipher state.
//!
//! Invariants:
//! - the cursor only grows, so no blob goes out twice in one session;
//! - an idle session holds neither an Envelope nor a buffer.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use sealpost_protocol::channel::{
    Channel, ExpectReceiveHello, Opener, RECEIVE_FINISH_BYTES, RECEIVE_HELLO_BYTES, Sealer,
};
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::MALFORMED_FRAMES_MAX;
use sealpost_protocol::version::{Dialect, Prefix};
use tokio::sync::Notify;

use super::ending::Ending;
use super::greeting::read_prefix;
use super::record_reader::RecordReader;
use super::slots::Slot;
use super::socket::Socket;
use super::{NativeEndpoint, before_deadline, wire};
use crate::backend::OpenInbox;
use crate::endpoints::native::access::Standing;
use crate::os::system_rng;
use crate::store::BlobId;

/// How long the relay tries to send its final error frames before it closes a session.
const FINAL_WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// The maximum number of heartbeat echoes, and of error frames, in one socket write.
const REPLIES_PER_ROUND: u32 = 1_024;

/// How often a session checks whether its key has been registered or unregistered.
const STANDING_INTERVAL: Duration = Duration::from_secs(60);

const PREFIXES: [Prefix; 2] = [Prefix::SEALPOST, Prefix::Transport(Dialect::TrueSeal)];

/// Serves one session from accept to close.
pub(super) async fn serve(endpoint: &NativeEndpoint, stream: &Socket, slot: &Slot) -> Ending {
    // The future is boxed, so that the handshake's memory is freed before the session idles.
    let handshake = Box::pin(before_deadline(endpoint, run_handshake(endpoint, stream)));
    let (channel, device, reader) = match handshake.await {
        Ok(done) => done,
        Err(ending) => return ending,
    };
    let (sealer, opener) = channel.split();
    let Some(_permit) = endpoint.receive_sessions.enter(device) else {
        return refuse(stream, sealer).await;
    };
    let replies = Replies::default();
    let inbox = endpoint.inboxes.open(device, Arc::clone(&replies.notifier));
    let read = read_frames(endpoint, &*inbox, reader, opener, &replies);
    let write = write_frames(endpoint, &*inbox, stream, sealer, &replies);
    let ending = tokio::select! {
        Err(ending) = read => ending,
        Err(ending) = write => ending,
        () = hold_slot(endpoint, device, slot) => Ending::Evicted,
    };
    // Close gracefully, so that the error frames or blobs written last still reach the device.
    if matches!(ending, Ending::Malformed | Ending::Store(_)) {
        wire::close_gracefully(stream).await;
    }
    ending
}

async fn run_handshake<'a>(
    endpoint: &NativeEndpoint,
    stream: &'a Socket,
) -> Result<(Channel, NoisePublic, RecordReader<'a>), Ending> {
    let (prefix, mut reader) = read_prefix(stream, &PREFIXES).await?;
    let hello = reader.next_exact(RECEIVE_HELLO_BYTES).await?;
    let expect = ExpectReceiveHello::with_prefix(prefix, &endpoint.key, &mut system_rng())?;
    let (state, reply) = expect.handle_hello(&hello)?;
    wire::write(stream, &reply).await?;
    let finish = reader.next_exact(RECEIVE_FINISH_BYTES).await?;
    let (channel, device) = state.handle_finish(&finish)?;
    endpoint.metrics.receive_port.sessions.inc();
    endpoint.access.refresh().await;
    endpoint.access.note_seen(device);
    Ok((channel, device, reader))
}

/// Keeps the session's protection from eviction in line with its key's registration. Returns only
/// if the key is unregistered on a private relay and a newer such session evicts this one.
async fn hold_slot(endpoint: &NativeEndpoint, device: NoisePublic, slot: &Slot) {
    slot.establish();
    let (mut current, mut stranger_slot) = (Standing::Anonymous, None);
    loop {
        current = endpoint.access.standing(device, current).await;
        match current {
            Standing::Member => slot.protect(),
            Standing::Known => slot.protect_if_room(),
            Standing::Anonymous | Standing::Stranger => slot.establish(),
        }
        stranger_slot = match current {
            Standing::Stranger => stranger_slot.or_else(|| endpoint.strangers.take()),
            _ => None,
        };
        let evicted = async {
            match &stranger_slot {
                Some(stranger_slot) => stranger_slot.evicted().await,
                None => std::future::pending().await,
            }
        };
        let is_evicted = tokio::time::timeout(STANDING_INTERVAL, evicted)
            .await
            .is_ok();
        if is_evicted && endpoint.access.registry().excludes(&device) {
            return;
        }
    }
}

/// Sends `Unavailable` to a device that already has too many sessions, and closes the connection.
async fn refuse(stream: &Socket, mut sealer: Sealer) -> Ending {
    let refused = async {
        let record = sealer.seal(&Frame::Error(Refusal::Unavailable))?;
        wire::write(stream, &record).await?;
        wire::close_gracefully(stream).await;
        Ok(Ending::TooManySessions)
    };
    match tokio::time::timeout(FINAL_WRITE_TIMEOUT.saturating_mul(2), refused).await {
        Ok(Ok(ending) | Err(ending)) => ending,
        Err(_) => Ending::TooManySessions,
    }
}

/// The replies that the session's reader has queued for its writer. They are stored as counts, so
/// that a device that sends without reading can't make the relay's memory grow.
#[derive(Default)]
struct Replies {
    echoes: AtomicU32,
    refusals: AtomicU32,
    /// Whether the writer should end the session after it has sent the queued replies.
    is_closing: AtomicBool,
    /// Wakes the writer when these fields change or a blob arrives in the inbox.
    notifier: Arc<Notify>,
}

impl Replies {
    /// Queues one reply by incrementing `count`, which saturates, and wakes the writer.
    fn add(&self, count: &AtomicU32) {
        let _ = count.try_update(Ordering::Relaxed, Ordering::Relaxed, |n| n.checked_add(1));
        self.notifier.notify_one();
    }

    fn close(&self) {
        self.is_closing.store(true, Ordering::Release);
        self.notifier.notify_one();
    }
}

/// Handles heartbeats and acknowledgements until a timeout, a disconnect or too many bad frames.
async fn read_frames(
    endpoint: &NativeEndpoint,
    inbox: &dyn OpenInbox,
    mut reader: RecordReader<'_>,
    mut opener: Opener,
    replies: &Replies,
) -> Result<Infallible, Ending> {
    let mut malformed_count = 0;
    let mut acknowledged = Vec::new();
    while malformed_count < MALFORMED_FRAMES_MAX {
        let record = next_record(endpoint, inbox, &mut reader, &mut acknowledged).await?;
        let frame = match opener.open(&record) {
            Ok(frame) => frame,
            Err(error) => {
                let _ = delete_all(endpoint, inbox, &mut acknowledged).await;
                return Err(error.into());
            }
        };
        match Frame::decode(&frame) {
            // Delete first, because the echo confirms that earlier acknowledgements took effect.
            Ok(Frame::Heartbeat) => {
                delete_all(endpoint, inbox, &mut acknowledged).await?;
                replies.add(&replies.echoes);
            }
            Ok(Frame::DeliverAck { blob_id }) => acknowledged.push(BlobId::from_u64(blob_id)),
            Ok(_) | Err(_) => {
                malformed_count += 1;
                replies.add(&replies.refusals);
            }
        }
    }
    let _ = delete_all(endpoint, inbox, &mut acknowledged).await;
    replies.close();
    // The writer normally ends the session once it has sent the remaining replies. This timeout
    // ends it if the writer is blocked by a device that doesn't read.
    tokio::time::sleep(FINAL_WRITE_TIMEOUT).await;
    Err(Ending::Malformed)
}

/// Returns the next Noise message. The `acknowledged` blobs are deleted only when no message is
/// buffered, so that all acknowledgements from one socket read take the store's lock once.
async fn next_record(
    endpoint: &NativeEndpoint,
    inbox: &dyn OpenInbox,
    reader: &mut RecordReader<'_>,
    acknowledged: &mut Vec<BlobId>,
) -> Result<Vec<u8>, Ending> {
    let read = reader.next_buffered();
    if !matches!(read, Ok(Some(_))) {
        delete_all(endpoint, inbox, acknowledged).await?;
    }
    match read? {
        Some(record) => Ok(record),
        None => tokio::time::timeout(endpoint.limits.receive_idle, reader.next())
            .await
            .unwrap_or(Err(Ending::Idle)),
    }
}

/// Deletes the acknowledged blobs and frees the vector, because the session may then idle for days.
async fn delete_all(
    endpoint: &NativeEndpoint,
    inbox: &dyn OpenInbox,
    acknowledged: &mut Vec<BlobId>,
) -> Result<(), Ending> {
    let acknowledged = std::mem::take(acknowledged);
    if !acknowledged.is_empty() {
        endpoint
            .metrics
            .delivery_acks
            .inc_by(acknowledged.len() as u64);
        inbox.acknowledge(acknowledged).await?;
    }
    Ok(())
}

/// Writes replies and blobs until the session ends.
async fn write_frames(
    endpoint: &NativeEndpoint,
    inbox: &dyn OpenInbox,
    stream: &Socket,
    mut sealer: Sealer,
    replies: &Replies,
) -> Result<Infallible, Ending> {
    let mut cursor = BlobId::START;
    loop {
        if !write_round(endpoint, inbox, stream, &mut sealer, replies, &mut cursor).await? {
            replies.notifier.notified().await;
        }
    }
}

/// Writes the queued replies and the next batch of blobs. Returns `false` if there was no work.
async fn write_round(
    endpoint: &NativeEndpoint,
    inbox: &dyn OpenInbox,
    stream: &Socket,
    sealer: &mut Sealer,
    replies: &Replies,
    cursor: &mut BlobId,
) -> Result<bool, Ending> {
    let is_closing = replies.is_closing.load(Ordering::Acquire);
    let mut records = Vec::new();
    for _ in 0..take(&replies.refusals) {
        sealer.seal_into(&Frame::Error(Refusal::Malformed), &mut records)?;
    }
    for _ in 0..take(&replies.echoes) {
        sealer.seal_into(&Frame::Heartbeat, &mut records)?;
    }
    if is_closing {
        wire::write(stream, &records).await?;
        return Err(Ending::Malformed);
    }
    let chunk = inbox.read(*cursor, endpoint.clock.now_ms()).await?;
    for blob in &chunk.blobs {
        let (blob_id, envelope) = (blob.id.as_u64(), blob.envelope.as_ref());
        sealer.seal_into(&Frame::Deliver { blob_id, envelope }, &mut records)?;
    }
    let is_more = !records.is_empty() || chunk.through > *cursor;
    *cursor = chunk.through;
    let deliveries = chunk.blobs.len() as u64;
    drop(chunk);
    wire::write(stream, &records).await?;
    endpoint.metrics.deliveries.inc_by(deliveries);
    Ok(is_more)
}

/// Subtracts up to [`REPLIES_PER_ROUND`] from `count`, and returns the amount subtracted.
fn take(count: &AtomicU32) -> u32 {
    let taken = count.load(Ordering::Relaxed).min(REPLIES_PER_ROUND);
    count.fetch_sub(taken, Ordering::Relaxed);
    taken
}
