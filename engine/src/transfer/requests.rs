//! Sends the stored `Release` and `Delete` requests, and retries until the relay answers them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rand_core::{OsRng, RngCore as _};
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use tokio::sync::Mutex;
use tokio::time::timeout;

use super::{Group, TransferError};
use crate::core::error::EngineError;
use crate::core::status::Connection;
use crate::core::transfer::{Fault, Next, Retries, Task};
use crate::group::store::transfer_requests::TransferRequest;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::{LAST_REQUEST_GRACE, probe_timeout};

/// Limits the tasks that send requests to one that is running and one that is queued.
#[derive(Default)]
pub(super) struct RequestTasks {
    is_waiting: AtomicBool,
    retrying: Mutex<()>,
    sending: Mutex<()>,
}

impl Group {
    /// Stores a request durably, then sends it in the background.
    pub(super) async fn queue_request(
        self: &Arc<Self>,
        request: TransferRequest,
    ) -> Result<(), TransferError> {
        self.store_requests(vec![(request, None)]).await?;
        self.start_requests();
        Ok(())
    }

    /// Stores requests. One that is paired with a member's key is sent only after that member has
    /// been removed or has left.
    pub(super) async fn store_requests(
        &self,
        requests: Vec<(TransferRequest, Option<SigningPublic>)>,
    ) -> Result<(), TransferError> {
        let (actor, now_ms) = (self.engine.actor(), self.engine.now_ms());
        let stored =
            actor.change_store(move |store| store.add_transfer_requests(&requests, now_ms));
        Ok(stored.await?)
    }

    /// Spawns a task that sends the due requests, unless such a task is already queued.
    pub(super) fn start_requests(self: &Arc<Self>) {
        if !self.requests.is_waiting.swap(true, Ordering::SeqCst) {
            let group = Arc::clone(self);
            tokio::spawn(async move {
                group
                    .closing
                    .run_until_cancelled(group.retry_requests())
                    .await
            });
        }
    }

    /// Tries once more to send the requests before closing, with a longer timeout if connected.
    pub(super) async fn finish_requests(&self) {
        let grace = match self.engine.actor().view().connection {
            Connection::Connected => probe_timeout(),
            _ => LAST_REQUEST_GRACE,
        };
        let _ = timeout(grace, self.send_requests()).await;
    }

    async fn retry_requests(&self) {
        let _guard = self.requests.retrying.lock().await;
        self.requests.is_waiting.store(false, Ordering::SeqCst);
        let (mut routes, mut retries) = (self.engine.actor().routes(), Retries::default());
        while let Err(fault) = self.send_requests().await
            && let Next::Retry(_, delay_ms) =
                retries.after(Task::Withdraw, fault, false, OsRng.next_u64())
        {
            let _ = timeout(Duration::from_millis(delay_ms), routes.changed()).await;
        }
    }

    async fn send_requests(&self) -> Result<(), Fault> {
        let (_guard, actor) = (self.requests.sending.lock().await, self.engine.actor());
        loop {
            let now_ms = self.engine.now_ms();
            let due = actor.query(move |store, _| store.due_transfer_requests(now_ms));
            let due = match due.await {
                Ok(due) if !due.is_empty() => due,
                Ok(_) | Err(EngineError::Closed) => return Ok(()),
                Err(_) => return Err(Fault::Connection),
            };
            let (mut session, relay) = self.connect().await?;
            let (mut answered, mut outcome) = (Vec::new(), Ok(()));
            for request in due {
                match self.send_request(&mut session, &relay, &request).await {
                    Ok(Some(Rejection::Unavailable)) => outcome = Err(Fault::Connection),
                    // Any other rejection is permanent, so it counts as an answer.
                    Ok(_) => answered.push(request),
                    Err(fault) => {
                        outcome = Err(fault);
                        break;
                    }
                }
            }
            let removed =
                actor.change_store(move |store| store.remove_transfer_requests(&answered));
            removed.await.map_err(TransferError::from)?;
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
