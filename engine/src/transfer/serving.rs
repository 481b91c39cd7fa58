//! Uploads a transfer again for a member that asks for it. `asking.rs` is that member's side.
//!
//! Serving changes nothing in the transfer, so it runs beside the transfer's own job.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use rand_core::Rng as _;
use sealpost_protocol::conversation::{FileAnswer, FileNotice, FileNoticeKind};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, OfferProof};

use super::handle::Transfer;
use super::placing::{Audience, UploadSpec};
use super::slots::Origin;
use super::upload::Purpose;
use super::{Group, TransferError, Transfers, blocking};
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::transfer::{Failure, Fault, Next, Retries, Task, UploadState};
use crate::group::store::Store;
use crate::group::store::file_requests::ReceivedRequest;
use crate::os::system_rng;
use crate::os::tasks::timeout;

impl Transfers {
    /// Spawns a task for each new request. The caller holds the lock `refreshing`.
    pub(super) async fn serve_requests(&self) -> Result<(), TransferError> {
        let last = &self.group.last_served_request;
        let after = last.load(Ordering::Relaxed);
        let read = move |store: &Store| store.unserved_requests(after);
        for request in self.group.store(read).await? {
            last.store(request.id, Ordering::Relaxed);
            let this = self.clone();
            self.group.tasks().spawn(async move {
                this.group
                    .closing
                    .run_until_cancelled(this.serve(&request))
                    .await
            });
        }
        Ok(())
    }

    /// Refuses the requests whose offer or sender is gone, which also ends their uploads.
    pub(super) async fn refuse_closed_requests(&self) -> Result<(), TransferError> {
        let now_ms = self.group.engine.now_ms();
        let closed = self.group.store(move |store| store.prune_requests(now_ms));
        for request in closed.await? {
            self.group.answer(&request, FileAnswer::Unavailable).await?;
        }
        Ok(())
    }

    async fn serve(&self, request: &ReceivedRequest) {
        let (mut routes, mut retries) = (self.group.engine.actor().routes(), Retries::default());
        let mut has_answered = false;
        while let Err(fault) = self.try_serve(request, &mut has_answered).await {
            let next = retries.after(Task::Upload, fault, false, system_rng().next_u64());
            let Next::Retry(_, delay_ms) = next else {
                // If this can't be stored, the request is handled again after a restart.
                drop(self.group.answer(request, FileAnswer::Unavailable).await);
                return self.group.start_requests();
            };
            timeout(Duration::from_millis(delay_ms), routes.changed()).await;
        }
    }

    async fn try_serve(
        &self,
        request: &ReceivedRequest,
        has_answered: &mut bool,
    ) -> Result<(), Fault> {
        // The inbox may hold the deletion of the message, or the removal of the member that asks.
        if self.group.engine.wait_for_inbox().await != InboxState::Current {
            return Err(Fault::Connection);
        }
        let transfer = self
            .load(request.position.ok_or(Failure::Cancelled)?)
            .await?;
        let outcome = transfer.serve(request, has_answered).await;
        transfer.drop_readers();
        transfer.seek_room_after(outcome).await
    }
}

impl Group {
    async fn answer(
        &self,
        request: &ReceivedRequest,
        answer: FileAnswer,
    ) -> Result<(), TransferError> {
        let kind = FileNoticeKind::Answer(request.secret.id(), answer);
        self.notify(
            request.member.member_id(),
            FileNotice::new(request.offer, kind),
        )
        .await
    }

    async fn note_serving(&self, id: i64, is_served: bool) -> Result<(), TransferError> {
        self.store(move |store| store.note_serving(id, is_served))
            .await
    }
}

impl Transfer {
    async fn serve(
        self: &Arc<Self>,
        request: &ReceivedRequest,
        has_answered: &mut bool,
    ) -> Result<(), Fault> {
        let (plan, held) = self.plan();
        // A newcomer, or a member that has been upgraded or restored since, doesn't know that.
        if plan.is_withdrawn() {
            self.notify(&self.author, FileNoticeKind::Cancelled).await?;
        }
        self.check_may_serve(request).await?;
        if plan.upload == UploadState::Pending && !self.is_expired() {
            return Ok(self.group.answer(request, FileAnswer::NotYet).await?);
        }
        if plan.awaits_phone(held) && !self.is_expired() {
            return Err(Fault::Stalled);
        }
        let _slot = self.slot(Origin::Requester(request.member)).await?;
        let (transfer, first) = (Arc::clone(self), request.first_chunk);
        blocking(move || transfer.read_verified(first, &mut Vec::new())).await?;
        self.group.note_serving(request.id, false).await?;
        let spec = self.requested_upload(request);
        let open = match self.group.open_upload(&spec, None).await {
            // The member has created the upload with another size, in order to delete it.
            Err(Fault::Rejected(Rejection::Malformed)) => return Err(Failure::Cancelled.into()),
            opened => opened?,
        };
        if !*has_answered {
            self.group.answer(request, FileAnswer::Uploading).await?;
            *has_answered = true;
        }
        self.run_upload(&spec, open, Purpose::Requested(request))
            .await?;
        Ok(self.group.note_serving(request.id, true).await?)
    }

    /// Fails unless the request may be served at this moment. It is called before every chunk.
    pub(super) async fn check_may_serve(
        &self,
        request: &ReceivedRequest,
    ) -> Result<(), TransferError> {
        let proof = OfferProof::new(&self.offer.access, &request.member, &request.secret.id());
        let id = request.id;
        let may_serve = self.group.store(move |store| store.may_serve(id)).await?
            && proof == request.proof
            && self.group.member(&request.member.member_id()).is_some()
            && !self.plan().0.is_withdrawn();
        may_serve.then_some(()).ok_or(Failure::Cancelled.into())
    }

    /// Describes the upload for `request`. It lists no recipient, because the member deletes it.
    fn requested_upload(&self, request: &ReceivedRequest) -> UploadSpec {
        let all_bytes = self.offer.access.layout().sealed_bytes();
        UploadSpec {
            secret: request.secret.clone(),
            sealed_bytes: all_bytes.saturating_sub(Layout::offset(request.first_chunk)),
            recipients: Vec::new(),
            audience: Audience::Dependant(request.member),
        }
    }
}
