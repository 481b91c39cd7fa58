//! Sends the stored `Release` and `Delete` requests, and retries until every relay has answered.
//!
//! All relays get each request, because an upload that has moved leaves chunks behind, and a
//! recipient may look for a cancelled one anywhere. Each relay has its own task and backoff.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use rand_core::Rng as _;
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use tokio::sync::Mutex;
use tokio::time::timeout;

use super::connecting::connect;
use super::records::Durability;
use super::{Group, TransferError};
use crate::core::error::EngineError;
use crate::core::transfer::{Fault, FileRelay, Next, Retries, Task};
use crate::group::store::Store;
use crate::group::store::transfer_requests::TransferRequest;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::{LAST_REQUEST_GRACE, probe_timeout};
use crate::os::mutex::lock;
use crate::os::{system_rng, tasks};

/// The state of the tasks that send a group's requests.
#[derive(Default)]
pub(super) struct RequestTasks {
    relays: std::sync::Mutex<BTreeMap<NoisePublic, Arc<RelayTasks>>>,
    /// Whether this run has had a request that no relay had answered before.
    has_new: AtomicBool,
}

impl RequestTasks {
    fn of(&self, relay: NoisePublic) -> Arc<RelayTasks> {
        Arc::clone(lock(&self.relays).entry(relay).or_default())
    }
}

/// Limits the tasks for one relay to one that is running and one that is queued.
#[derive(Default)]
struct RelayTasks {
    is_waiting: AtomicBool,
    retrying: Mutex<()>,
    sending: Mutex<()>,
}

impl Group {
    /// Stores a request, then sends it in the background.
    pub(super) async fn queue_request(
        self: &Arc<Self>,
        request: TransferRequest,
        durability: Durability,
    ) -> Result<(), TransferError> {
        let now_ms = self.engine.now_ms();
        let add = move |store: &Store| store.add_transfer_requests(&[(request, None)], now_ms);
        self.store(move |store| durability.run(store, add)).await?;
        self.start_requests();
        Ok(())
    }

    /// Stores requests. One that is paired with a member's key is sent only after that member has
    /// been removed or has left.
    pub(super) async fn store_requests(
        &self,
        requests: Vec<(TransferRequest, Option<SigningPublic>)>,
    ) -> Result<(), TransferError> {
        let now_ms = self.engine.now_ms();
        self.store(move |store| store.add_transfer_requests(&requests, now_ms))
            .await
    }

    /// Spawns a task for each relay that sends the due requests, unless one is already queued.
    pub(super) fn start_requests(self: &Arc<Self>) {
        for FileRelay { key, .. } in self.relays() {
            if !self
                .requests
                .of(key)
                .is_waiting
                .swap(true, Ordering::SeqCst)
            {
                let group = Arc::clone(self);
                self.tasks().spawn(async move {
                    group
                        .closing
                        .run_until_cancelled(group.retry_requests(key))
                        .await
                });
            }
        }
    }

    /// Tries once more to send the requests before closing, with a longer timeout if connected.
    /// Requests that remain for an absent relay don't delay the commands of later runs.
    pub(super) async fn finish_requests(&self) {
        let (has_new, mut attempts) = (self.note_new_requests().await, Vec::new());
        for relay in self.relays() {
            let grace = match relay.is_connected() {
                true => probe_timeout(),
                false if has_new => LAST_REQUEST_GRACE,
                false => continue,
            };
            attempts.push(timeout(
                grace,
                async move { self.send_requests(&relay).await },
            ));
        }
        join_all(attempts).await;
    }

    /// Updates and returns [`RequestTasks::has_new`].
    async fn note_new_requests(&self) -> bool {
        let now_ms = self.engine.now_ms();
        let found = self.store(move |store| store.has_unanswered_transfer_requests(now_ms));
        let has_new = found.await.unwrap_or(false);
        self.requests.has_new.fetch_or(has_new, Ordering::Relaxed) || has_new
    }

    async fn retry_requests(self: &Arc<Self>, key: NoisePublic) {
        let of_relay = self.requests.of(key);
        let _guard = tasks::idle(of_relay.retrying.lock()).await;
        of_relay.is_waiting.store(false, Ordering::SeqCst);
        let (mut routes, mut retries) = (self.engine.actor().routes(), Retries::default());
        while let Some(relay) = self.relay(key) {
            let sent = self.send_requests(&relay).await;
            let next = sent.map_err(|fault| {
                retries.after(Task::Withdraw, fault, false, system_rng().next_u64())
            });
            let Err(Next::Retry(_, delay_ms)) = next else {
                return;
            };
            tasks::timeout(Duration::from_millis(delay_ms), routes.changed()).await;
        }
        // The group may have another relay in this one's place.
        self.start_requests();
    }

    async fn send_requests(&self, relay: &FileRelay) -> Result<(), Fault> {
        let (key, tasks) = (relay.key, self.requests.of(relay.key));
        let (_guard, actor) = (tasks.sending.lock().await, self.engine.actor());
        loop {
            let now_ms = self.engine.now_ms();
            let due = actor.query(move |store, _| store.due_transfer_requests(key, now_ms));
            let due = match due.await {
                Ok(due) if !due.is_empty() => due,
                Ok(_) | Err(EngineError::Closed) => return Ok(()),
                Err(_) => return Err(Fault::Connection),
            };
            self.note_new_requests().await;
            let mut session = connect(relay).await?;
            let (mut answered, mut outcome) = (Vec::new(), Ok(()));
            for request in due {
                match self.send_request(&mut session, &key, &request).await {
                    Ok(Some(Rejection::Unavailable)) => outcome = Err(Fault::Connection),
                    // Any other rejection is permanent, so it counts as an answer.
                    Ok(_) => answered.push(request),
                    Err(fault) => {
                        outcome = Err(fault);
                        break;
                    }
                }
            }
            let all: Vec<_> = self.relays().iter().map(|relay| relay.key).collect();
            let note = move |store: &Store| store.note_transfer_answers(&answered, key, &all);
            self.store_deferred(note).await?;
            outcome?;
        }
    }

    async fn send_request(
        &self,
        session: &mut ExtensionSession,
        relay: &NoisePublic,
        request: &TransferRequest,
    ) -> Result<Option<Rejection>, Fault> {
        let (secret, sealed_bytes) = match request {
            TransferRequest::Delete {
                secret,
                sealed_bytes,
            } => (secret, *sealed_bytes),
            TransferRequest::Release { id, token } => {
                let (id, token) = (*id, token.clone());
                return Ok(session.command(&Request::Release { id, token }).await?);
            }
        };
        // Create the transfer before deleting it. The relay keeps no tombstone for an unknown
        // transfer, so its recipients would keep waiting.
        let upload = Request::Upload {
            secret: secret.clone(),
            sealed_bytes,
            recipients: Vec::new(),
            sender: self.sender_proof(session, relay).await?,
        };
        session.request(&upload).await?;
        let secret = secret.clone();
        Ok(session.command(&Request::Delete { secret }).await?)
    }
}
