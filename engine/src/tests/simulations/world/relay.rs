//! The simulated relay, which runs the real admission and inbox logic on a simulated clock.
//!
//! This module models only the size check. Rates, quotas, reserved shares, arrival order and
//! lifetimes come from `sealpost-relay`.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use sealpost_protocol::access::{DeliveryToken, TokenHash};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;
use sealpost_relay::store::{BlobId, InboxStore, MemoryStore, PutRoom, StoreSettings, WriterPace};
use sealpost_relay::{Admission, PushRate, SessionLimits, StoreLimits, Submission};

use crate::core::group::relays::relay_list::Hosting;
use crate::core::group::step::Push;

/// The key of a group's only relay.
pub(crate) const RELAY_KEY: NoisePublic = NoisePublic::from_bytes([9; 32]);

/// The address of that relay. Nothing connects to it.
pub(super) fn relay_address() -> RelayAddress {
    RelayAddress::new(RELAY_KEY, "relay.example.org", 7700, 7701).expect("it is valid")
}

/// Bounds small enough to be met in a short history.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RelayPlan {
    pub(crate) inbox_blobs_max: u64,
    pub(crate) total_bytes_max: u64,
    pub(crate) push_burst: u32,
    pub(crate) body_bytes_max: usize,
    pub(crate) life_ms: u64,
    /// Whether it acknowledges every push and stores none.
    pub(crate) discards: bool,
}

pub(crate) struct Relay {
    pub(crate) address: RelayAddress,
    pub(crate) plan: RelayPlan,
    /// The device that runs it, or `None` for a server.
    pub(crate) host: Option<usize>,
    /// What that device reports to its machine while the relay is switched on.
    pub(crate) hosting: Option<Hosting>,
    pub(crate) has_batches: bool,
    /// How many of the pushes it refuses temporarily at the moment.
    pub(crate) refusal_percent: usize,
    store: Arc<MemoryStore>,
    admission: Admission,
    envelope_bytes_max: usize,
    /// Every push that was accepted, in that order.
    pub(crate) arrivals: Vec<(NoisePublic, Bytes)>,
}

impl Relay {
    /// Creates an empty server that takes batches.
    pub(crate) fn new(address: RelayAddress, plan: RelayPlan) -> Self {
        let limits = StoreLimits {
            inbox_blobs_max: plan.inbox_blobs_max,
            total_bytes_max: plan.total_bytes_max,
            ..StoreLimits::default()
        };
        let session = SessionLimits {
            body_bytes_max: plan.body_bytes_max,
            ..SessionLimits::default()
        };
        let store = Arc::new(MemoryStore::new(StoreSettings {
            limits,
            life_ms: plan.life_ms,
            pace: WriterPace::default(),
        }));
        let rate = PushRate {
            burst: plan.push_burst,
            ..session.push_rate
        };
        Self {
            address,
            plan,
            host: None,
            hosting: None,
            has_batches: true,
            refusal_percent: 0,
            admission: Admission::new(Arc::<MemoryStore>::clone(&store), limits, rate),
            store,
            arrivals: Vec::new(),
            envelope_bytes_max: session.envelope_bytes_max(),
        }
    }

    pub(crate) fn key(&self) -> NoisePublic {
        *self.address.public_key()
    }

    pub(crate) fn lose_store(&mut self) {
        let empty = Self::new(self.address.clone(), self.plan);
        (self.store, self.admission) = (empty.store, empty.admission);
        self.arrivals.clear();
    }

    /// Takes a device's push, after letting go of what has expired.
    pub(crate) fn store(&mut self, push: &Push, now_ms: u64) -> Result<(), Rejection> {
        if self.plan.discards {
            return Ok(());
        }
        self.expire(now_ms);
        self.push(push.recipient, &push.envelope, now_ms)
    }

    /// Takes a push; it is durable on return.
    pub(crate) fn push(
        &mut self,
        recipient: NoisePublic,
        envelope: &[u8],
        now_ms: u64,
    ) -> Result<(), Rejection> {
        self.push_with(recipient, envelope, None, now_ms)
    }

    /// Takes a push of an extension session.
    pub(crate) fn push_with(
        &mut self,
        recipient: NoisePublic,
        envelope: &[u8],
        token: Option<&DeliveryToken>,
        now_ms: u64,
    ) -> Result<(), Rejection> {
        if envelope.len() > self.envelope_bytes_max {
            return Err(Rejection::TooLarge);
        }
        let envelope = Bytes::copy_from_slice(envelope);
        let push = Submission::new(recipient, envelope.clone(), token.cloned());
        self.admission.put(push, PutRoom::uncounted(), now_ms)?;
        self.arrivals.push((recipient, envelope));
        Ok(())
    }

    /// Stores the last `count` accepted pushes again, as far as there is room.
    pub(crate) fn repeat_last(&mut self, count: usize, now_ms: u64) {
        let first = self.arrivals.len().saturating_sub(count);
        for (recipient, envelope) in self.arrivals.split_off(first) {
            let _ = self.push(recipient, &envelope, now_ms);
        }
    }

    /// Replaces the delivery tokens of an inbox.
    pub(crate) fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
    ) -> Result<(), Rejection> {
        self.admission.set_delivery_tokens(inbox, tokens)
    }

    /// The first blob behind `cursor`.
    pub(crate) fn next(
        &self,
        device: NoisePublic,
        cursor: BlobId,
        now_ms: u64,
    ) -> Option<(BlobId, Vec<u8>)> {
        let chunk = ready(self.store.read(device, cursor, now_ms)).ok()?;
        let blob = chunk.blobs.into_iter().next()?;
        Some((blob.id, blob.envelope.to_vec()))
    }

    /// Everything that waits for a device.
    pub(crate) fn waiting(&self, device: NoisePublic, now_ms: u64) -> BTreeMap<u64, Vec<u8>> {
        let mut found = BTreeMap::new();
        let mut cursor = BlobId::START;
        while let Ok(chunk) = ready(self.store.read(device, cursor, now_ms)) {
            if chunk.blobs.is_empty() {
                break;
            }
            cursor = chunk.through;
            for blob in chunk.blobs {
                found.insert(blob.id.as_u64(), blob.envelope.to_vec());
            }
        }
        found
    }

    /// Takes an acknowledgement.
    pub(crate) fn delete(&self, device: NoisePublic, blob: u64) {
        self.admission
            .acknowledge(device, &[BlobId::from_u64(blob)]);
    }

    /// When the first blob may expire.
    pub(crate) fn first_expiry_ms(&self) -> u64 {
        self.store.first_expiry_ms().unwrap_or(u64::MAX)
    }

    /// Lets go what has expired.
    pub(crate) fn expire(&self, now_ms: u64) {
        while self.store.expire(now_ms) {}
    }
}

impl Default for RelayPlan {
    fn default() -> Self {
        Self {
            inbox_blobs_max: 10_000,
            total_bytes_max: StoreLimits::default().total_bytes_max,
            push_burst: 500,
            body_bytes_max: 8_192,
            life_ms: RELAY_LIFE_MS_MAX,
            discards: false,
        }
    }
}

/// The value of a future that waits for nothing.
fn ready<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => unreachable!("a store in memory waits for nothing"),
    }
}
