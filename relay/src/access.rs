//! Who may have an inbox, as the endpoints see it.
//!
//! Devices change the access tables through extension sessions, and the operator or another relay
//! from another process. Nothing polls while the relay is idle: a push or a session waits for the
//! generation to be read again if the last reading is older than [`REFRESH_INTERVAL`]. A busy relay
//! reads it ahead of that in the background, so that its pushes don't wait.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;

use crate::backend::Registrations;
use crate::clock::Clock;
use crate::config::AccessMode;
use crate::mutex::lock;
use crate::store::Registry;
use crate::store::access_table::{REFRESH_INTERVAL, Registration};

/// How long keys that have connected are collected for one commit, and how many at most.
const SEEN_DELAY: Duration = Duration::from_secs(1);
const SEEN_AT_ONCE_MAX: usize = 4_096;

/// When the generation was last read, and whether a background reading is under way.
struct Freshness {
    read_at: Instant,
    is_reading: bool,
}

/// How much a relay knows of a key, which decides how its Receive Session is treated.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Standing {
    /// It is registered under an access token.
    Member,
    /// It has delivery tokens on an open relay, which anybody can arrange.
    Known,
    /// It may have an inbox, and nothing more is known.
    Anonymous,
    /// The relay is private and has no inbox for it.
    Stranger,
}

/// See the module.
pub(crate) struct Access {
    store: Arc<dyn Registrations>,
    clock: Arc<dyn Clock>,
    freshness: Mutex<Freshness>,
    /// Held while the generation is read, so that those who wait share one reading.
    reading: tokio::sync::Mutex<()>,
    seen: Mutex<BTreeSet<NoisePublic>>,
    has_seen: Notify,
}

impl Access {
    /// `store` has just read its registry.
    pub(crate) fn new(store: Arc<dyn Registrations>, clock: Arc<dyn Clock>) -> Arc<Self> {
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

    /// A key that was known `before` stays so without another look at the store.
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

    /// Notices what another process has changed. If the store can't be read, the last state stays.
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
            // Boxed, because every push awaits this and few get here.
            Box::pin(self.read_after(due.unwrap_or(read_at))).await;
        }
    }

    /// Reads the generation, unless that has been done after `moment`.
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

    /// Checks in memory, so that made-up tokens never queue ahead of a registration.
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

    /// Notes that a key with an inbox has connected. That renews its delivery tokens, and lets the
    /// operator keep it when making the relay private.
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

    /// A key that can't be saved is noted again at its next connection.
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
