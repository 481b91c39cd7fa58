//! Finds the relay that serves a download's next chunk. An offer names no relay, because its
//! upload can move.

use std::time::Duration;

use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, TryFutureExt as _};
use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::{PayloadKey, TransferId};
use tokio::time::{sleep, timeout};

use super::connecting::connect;
use super::handle::Transfer;
use super::relay::unexpected;
use crate::core::transfer::{Failure, Fault, FileRelay, SentRequest, Task};
use crate::net::session::activity::Activity;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::{TRANSFER_QUIET, TRANSFER_RECHECK, probe_timeout, relay_stagger};

/// A session with the relay that a download reads from.
pub(super) struct Located {
    pub(super) session: ExtensionSession,
    pub(super) relay: NoisePublic,
    /// Whether the search has requested the first chunk in this session.
    pub(super) is_requested: bool,
    /// That chunk's key and size, if the search has read them. Its payload comes next.
    pub(super) header: Option<(PayloadKey, usize)>,
}

impl Transfer {
    /// The id and first chunk of the upload for `request`, or else of the author's first upload.
    pub(super) fn upload_for(&self, request: Option<&SentRequest>) -> (TransferId, u32) {
        request.map_or((*self.offer.access.id(), 0), |one| {
            (one.upload, one.first_chunk)
        })
    }

    /// Connects to the only relay, or to one that has the transfer's `chunk` or is receiving it.
    pub(super) async fn locate(
        &self,
        request: Option<&SentRequest>,
        chunk: u32,
    ) -> Result<Located, Fault> {
        if let [only] = &self.group.relays()[..] {
            self.live().search.handle_found();
            let session = connect(only).await?;
            return Ok(Located {
                session,
                relay: only.key,
                is_requested: false,
                header: None,
            });
        }
        match self.search(request, chunk).await {
            // The rest may be on a relay that this device can't reach, so members have to be asked.
            Err(Fault::Stalled) if request.is_none() => {
                Err(Fault::Rejected(Rejection::TransferUnknown))
            }
            Err(fault) if request.is_none() && !self.live().search.is_incomplete() => {
                Err(self.explain(fault))
            }
            found => found,
        }
    }

    /// Turns *transfer unknown* into a failure if the author's first upload can't arrive any more.
    pub(super) fn explain(&self, fault: Fault) -> Fault {
        let is_unknown = fault == Fault::Rejected(Rejection::TransferUnknown);
        match self.live() {
            live if is_unknown && live.held.is_own => Failure::Released.into(),
            live if is_unknown && live.departure.is_some() => Failure::Removed.into(),
            _ => fault,
        }
    }

    /// Requests the transfer's `chunk` from all relays at once.
    pub(super) async fn search(
        &self,
        request: Option<&SentRequest>,
        chunk: u32,
    ) -> Result<Located, Fault> {
        let (id, first) = self.upload_for(request);
        let index = chunk.checked_sub(first).ok_or(Fault::Connection)?;
        let (mut asking, mut faults) = (FuturesUnordered::new(), Vec::new());
        for relay in self.group.relays() {
            asking.push(async move {
                let answer =
                    timeout(self.search_timeout(&relay), self.ask_for(&relay, id, index)).await;
                answer
                    .unwrap_or(Err(Fault::Connection))
                    .map_err(|fault| (relay, fault))
            });
        }
        while let Some(answer) = asking.next().await {
            match answer {
                Ok(located) => {
                    self.live().search.handle_found();
                    return Ok(located);
                }
                Err(fault) => faults.push(fault),
            }
        }
        Err(self.live().search.handle_missed(&faults))
    }

    fn search_timeout(&self, relay: &FileRelay) -> Duration {
        if relay.is_down() {
            relay_stagger()
        } else if relay.is_connected() && self.live().search.is_incomplete() {
            // The line may be too slow for a short timeout, so the session's own ones apply.
            Duration::MAX
        } else {
            probe_timeout()
        }
    }

    async fn ask_for(
        &self,
        relay: &FileRelay,
        id: TransferId,
        index: u32,
    ) -> Result<Located, Fault> {
        if self.live().search.is_damaged(id, relay.key) {
            return Err(Failure::Damaged.into());
        }
        let mut session = connect(relay).await?;
        let header = match session.request(&Request::GetChunk { id, index }).await? {
            Response::Chunk { key, bytes } => Some((key, bytes as usize)),
            Response::Pending if session.is_sender_uploading() => None,
            Response::Pending => return Err(Fault::Stalled),
            other => return Err(unexpected(other)),
        };
        Ok(Located {
            session,
            relay: relay.key,
            is_requested: true,
            header,
        })
    }

    /// Completes when a running download should leave `relay`: that is dropped, or it sends nothing
    /// and a new search no longer leads to it.
    pub(super) async fn until_download_moves(
        &self,
        task: Task,
        request: Option<&SentRequest>,
        relay: NoisePublic,
        activity: Activity,
    ) {
        while self.group.until_choice(relay).await.is_some() {
            if activity
                .if_quiet_during(sleep(TRANSFER_QUIET))
                .await
                .is_none()
            {
                continue;
            }
            let searching = self.search(request, self.first_missing_chunk(task));
            match activity
                .if_quiet_during(searching.map_ok(|found| found.relay))
                .await
            {
                Some(Ok(found)) if found == relay => sleep(TRANSFER_RECHECK).await,
                Some(_) => return,
                None => {}
            }
        }
    }
}
