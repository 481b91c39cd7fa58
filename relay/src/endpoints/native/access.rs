//! The endpoints' cached view of which keys may have an inbox.
//!
//! Devices change the access tables through extension sessions, and so may other processes: the
//! operator's commands or another relay. An idle relay doesn't poll for changes. Instead, a push or
//! a session waits for a refresh if the cache is older than [`REFRESH_INTERVAL`]. A busy relay
//! refreshes earlier, in the background, so that its pushes don't wait.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;

use crate::backend::Registrations;
use crate::config::AccessMode;
use crate::expiry::RelayClock;
use crate::os::lock;
use crate::store::Registry;
use crate::store::access_table::{REFRESH_INTERVAL, Registration};

/// Keys that have connected are saved in batches, with this delay and this maximum size.
const SEEN_DELAY: Duration = Duration::from_secs(1);
const SEEN_AT_ONCE_MAX: usize = 4_096;

/// When the registry was last refreshed, and whether a background refresh is running.
struct Freshness {
    read_at: Instant,
    is_reading: bool,
}

/// A key's registration status, which decides whether its Receive Session can be evicted.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Standing {
    /// The key is registered under an access token.
    Member,
    /// The key has set delivery tokens on an open relay. Any device can, so this proves little.
    Known,
    /// The key may have an inbox, but has neither of the statuses above.
    Anonymous,
    /// The relay is private, and the key isn't registered.
    Stranger,
}

pub(crate) struct Access {
    store: Arc<dyn Registrations>,
    clock: Arc<RelayClock>,
    freshness: Mutex<Freshness>,
    /// Held during a refresh, so that concurrent callers share a single read of the store.
    reading: tokio::sync::Mutex<()>,
    seen: Mutex<BTreeSet<NoisePublic>>,
    has_seen: Notify,
}

impl Access {
    /// Creates the cache, which starts out as fresh, so `store` must have just loaded its registry.
    pub(crate) fn new(store: Arc<dyn Registrations>, clock: Arc<RelayClock>) -> Arc<Self> {
        Arc::new(Self {
            store,
            clock,
            freshness: Mutex::new(Freshness {
                read_at: Instant::now(),
                is_reading: false,
            }),
            reading: tokio::sync::Mutex::default(),
            seen: Mutex::default(),
            has_seen: Notify::new(),
        })
    }

    pub(crate) fn registry(&self) -> Arc<Registry> {
        self.store.registry()
    }

    pub(crate) fn mode(&self) -> AccessMode {
        match self.registry().is_private {
            true => AccessMode::Private,
            false => AccessMode::Open,
        }
    }

    /// Returns the status of `device`. If `before` is `Known`, the store isn't queried again.
    pub(crate) async fn standing(&self, device: NoisePublic, before: Standing) -> Standing {
        let registry = self.registry();
        if registry.excludes(&device) {
            Standing::Stranger
        } else if registry.is_member(&device) {
            Standing::Member
        } else if !registry.is_private
            && (before == Standing::Known || self.store.has_delivery_tokens(device).await)
        {
            Standing::Known
        } else {
            Standing::Anonymous
        }
    }

    /// Reloads a stale registry to pick up other processes' changes. On failure the old one stays.
    pub(crate) async fn refresh(self: &Arc<Self>) {
        let (read_at, is_stale) = {
            let mut freshness = lock(&self.freshness);
            let (read_at, age) = (freshness.read_at, freshness.read_at.elapsed());
            if (REFRESH_INTERVAL / 2..REFRESH_INTERVAL).contains(&age) && !freshness.is_reading {
                freshness.is_reading = true;
                let access = Arc::clone(self);
                tokio::spawn(async move { access.read_after(read_at).await });
            }
            (read_at, age >= REFRESH_INTERVAL)
        };
        if is_stale {
            let due = Instant::now().checked_sub(REFRESH_INTERVAL);
            // Every push awaits this function, so this rare path is boxed to keep its future small.
            Box::pin(self.read_after(due.unwrap_or(read_at))).await;
        }
    }

    /// Refreshes the registry, unless another caller has already done so after `moment`.
    async fn read_after(&self, moment: Instant) {
        let _reading = self.reading.lock().await;
        if lock(&self.freshness).read_at <= moment {
            let read_at = self.store.refresh().await;
            *lock(&self.freshness) = Freshness {
                read_at,
                is_reading: false,
            };
        }
    }

    /// Checks an access token in memory, so that invalid tokens can't clog the store's queue.
    pub(crate) fn check_token(&self, token: TokenHash) -> Result<(), Rejection> {
        let is_known = self.registry().access_tokens.contains(&token);
        is_known.then_some(()).ok_or(Rejection::TokenUnknown)
    }

    pub(crate) async fn register(&self, change: Registration) -> Result<(), Rejection> {
        if !change.is_authorized(&self.registry()) {
            return Err(Rejection::TokenUnknown);
        }
        let all_fit = self.store.register(change, self.now_ms()?).await?;
        all_fit.then_some(()).ok_or(Rejection::DeviceQuota)
    }

    pub(crate) async fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
    ) -> Result<(), Rejection> {
        let now_ms = self.now_ms()?;
        let result = self.store.set_delivery_tokens(inbox, tokens, now_ms).await;
        self.note_seen(inbox);
        result
    }

    /// Records that a device with an inbox has connected. This renews its delivery tokens, and lets
    /// the operator keep the device when making the relay private.
    pub(crate) fn note_seen(&self, device: NoisePublic) {
        let mut seen = lock(&self.seen);
        if !self.registry().excludes(&device) && seen.len() < SEEN_AT_ONCE_MAX {
            seen.insert(device);
            self.has_seen.notify_one();
        }
    }

    /// Saves the keys that have connected, for as long as the relay runs.
    pub(crate) async fn keep_saving_seen(&self) {
        loop {
            self.has_seen.notified().await;
            tokio::time::sleep(SEEN_DELAY).await;
            self.save_seen().await;
        }
    }

    /// Saves the recently connected keys. If that fails, each is recorded when it next connects.
    pub(crate) async fn save_seen(&self) {
        let keys = std::mem::take(&mut *lock(&self.seen));
        if let (false, Ok(now_ms)) = (keys.is_empty(), self.now_ms()) {
            self.store.save_seen(keys, now_ms).await;
        }
    }

    /// Deletes expired registrations and delivery tokens. A failure leaves them for the next time.
    pub(crate) async fn expire(&self) {
        if let Ok(now_ms) = self.now_ms() {
            self.store.expire(now_ms).await;
        }
    }

    fn now_ms(&self) -> Result<u64, Rejection> {
        let now_ms = self.clock.is_set().then(|| self.clock.now_ms());
        now_ms.ok_or(Rejection::Unavailable)
    }
}
