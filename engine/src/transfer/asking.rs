//! Gets a transfer from other members when the relay doesn't have it. `serving.rs` is their side.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::conversation::FileNoticeKind;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::transfer::{OfferProof, TransferId, UploadSecret};

use super::handle::Transfer;
use super::records::Durability;
use super::{TransferError, Transfers};
use crate::core::group::event::Member;
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::timing::MEMBER_WAIT_MS;
use crate::core::transfer::{Asking, AskingStep, Failure, Fault, RequestState, SentRequest, Task};
use crate::group::store::Store;
use crate::os::mutex::lock;
use crate::os::system_rng;
use crate::os::tasks::timeout;

/// Why the author's own upload can't be used.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Absence {
    /// The relay doesn't know it, but it may still arrive.
    Unknown,
    /// It will never be usable. The transfer fails for this reason if no member has it.
    Final(Failure),
}

impl Transfers {
    /// Withdraws the requests that a download left behind, because the program ended with it.
    pub(super) async fn withdraw_leftover_requests(&self) -> Result<(), TransferError> {
        for position in self.group.store(Store::requested_positions).await? {
            let transfer = match self.cache.get(position) {
                Some(transfer) => Ok(transfer),
                None => self.load(position).await,
            };
            if let Ok(transfer) = transfer {
                transfer.withdraw_unneeded_requests().await;
            }
        }
        Ok(())
    }
}

impl Transfer {
    /// Makes one attempt at a fetch or a save: from the author's upload, or else from members.
    pub(super) async fn receive(self: &Arc<Self>, task: Task) -> Result<(), Fault> {
        let Err(fault) = self.download(task, None).await else {
            return Ok(());
        };
        let absence = self.absence(task, fault).ok_or(fault)?;
        self.receive_from_members(task, absence).await
    }

    /// Returns `None` if members can't help with `fault`.
    fn absence(&self, task: Task, fault: Fault) -> Option<Absence> {
        let (plan, held) = self.plan();
        if self.message.is_none()
            || self.group.has_ended()
            || plan.is_readable(held)
            || plan.next_task(held) != Some(task)
        {
            return None;
        }
        // An offer is sent before its upload, so a new one is normally unknown for a moment.
        let is_new = !self.live().is_passed_on
            && self.group.engine.now_ms().abs_diff(self.stored_at_ms) < MEMBER_WAIT_MS;
        match fault {
            Fault::Failed(failure @ (Failure::Released | Failure::Expired | Failure::Removed)) => {
                Some(Absence::Final(failure))
            }
            Fault::Rejected(Rejection::TransferReleased) => Some(Absence::Final(Failure::Released)),
            Fault::Connection | Fault::Rejected(Rejection::TransferUnknown)
                if self.is_expired() =>
            {
                Some(Absence::Final(Failure::Expired))
            }
            Fault::Rejected(Rejection::TransferUnknown) if !is_new => Some(Absence::Unknown),
            _ => None,
        }
    }

    async fn receive_from_members(
        self: &Arc<Self>,
        task: Task,
        absence: Absence,
    ) -> Result<(), Fault> {
        loop {
            // Answers come through the inbox, which a single command reads only on demand.
            let inbox = self.group.engine.wait_for_inbox().await;
            let (members, requests) = self.members_and_requests().await?;
            // While no request can leave, a member's silence means nothing.
            if inbox == InboxState::Offline && !requests.is_empty() && !members.is_empty() {
                return Err(Fault::Connection);
            }
            let is_author_member = self.group.member(&self.author).is_some();
            let asking = Asking {
                author: &self.author,
                members: members.iter().map(|member| &member.id).collect(),
                requests: &requests,
                first_chunk: self.first_missing_chunk(task),
                may_still_arrive: absence == Absence::Unknown && is_author_member,
                now_ms: self.group.engine.now_ms(),
            };
            match asking.next_step() {
                AskingStep::Withdraw(request) => {
                    self.withdraw_requests(Some(request.upload)).await?
                }
                AskingStep::Ask(member) => {
                    if requests.is_empty() {
                        self.store_plan().await?;
                    }
                    self.ask(member, asking.first_chunk).await?;
                }
                AskingStep::Download(request) => match self.download(task, Some(request)).await {
                    Ok(()) => return Ok(()),
                    Err(fault) => self.note_fault(request, fault).await?,
                },
                AskingStep::AwaitAnswer(member, delay_ms) => {
                    self.wait_for_member(Some(member));
                    timeout(Duration::from_millis(delay_ms), self.answered.notified()).await;
                }
                AskingStep::AwaitMember(member) => {
                    self.wait_for_member(Some(member));
                    return Err(Fault::Stalled);
                }
                AskingStep::AwaitFirstUpload => {
                    self.wait_for_member(None);
                    return Err(Fault::Stalled);
                }
                // The author's upload may be on a relay that is off.
                AskingStep::GiveUp
                    if absence == Absence::Unknown && self.live().search.is_incomplete() =>
                {
                    return Err(Fault::Connection);
                }
                AskingStep::GiveUp => {
                    // Forget the refusals before failing, so that a retry asks everybody again.
                    self.withdraw_requests(None).await?;
                    return Err(Fault::Failed(match absence {
                        Absence::Final(failure) => failure,
                        Absence::Unknown => Failure::Released,
                    }));
                }
            }
        }
    }

    /// Returns the members that can be asked, and the requests so far. Fails if the message is gone
    /// or its author has cancelled the transfer.
    pub(super) async fn members_and_requests(
        &self,
    ) -> Result<(Vec<Member>, Vec<SentRequest>), TransferError> {
        self.check_current().await?;
        if self.live().is_cancelled {
            return Err(Failure::Cancelled.into());
        }
        let (actor, position) = (self.group.engine.actor(), self.position);
        let addressed = self.addressed.clone();
        let read = actor.query(move |store, device| {
            let members = device.file_peers(addressed.as_ref());
            Ok((members, store.sent_requests(position)?))
        });
        Ok(read.await?)
    }

    pub(super) fn first_missing_chunk(&self, task: Task) -> u32 {
        match (task, self.live()) {
            (Task::Save, live) => live.held.kept.max(live.saved),
            (_, live) => live.held.kept,
        }
    }

    /// Makes an automatic download outlast a restart. Until then it is planned only in memory.
    async fn store_plan(self: &Arc<Self>) -> Result<(), TransferError> {
        self.on_disk(|transfer| {
            let _updating = lock(&transfer.updating);
            transfer.store_record(&transfer.record(), Durability::Synced)
        })
        .await
    }

    async fn ask(&self, member: &MemberId, first_chunk: u32) -> Result<(), TransferError> {
        let (secret, me) = (
            UploadSecret::generate(&mut system_rng()),
            self.group.engine.me(),
        );
        let request = FileNoticeKind::Request {
            proof: OfferProof::new(&self.offer.access, &me.keys.signing, &secret.id()),
            secret,
            first_chunk,
        };
        self.notify(member, request).await
    }

    /// Records what a fault says about a member's upload. Returns the fault if it has another cause.
    async fn note_fault(&self, request: &SentRequest, mut fault: Fault) -> Result<(), Fault> {
        let is_incomplete = self.live().search.is_incomplete();
        let (upload, now_ms) = (request.upload, self.group.engine.now_ms());
        let state = match fault {
            Fault::Stalled => RequestState::Stalled,
            Fault::Rejected(Rejection::TransferUnknown) if is_incomplete => {
                if self.live().search.handle_out_of_reach(now_ms) {
                    // A new request shows the member which relay this device uses now.
                    return Ok(self.withdraw_requests(Some(upload)).await?);
                }
                // The member has the files, so the download waits for the relay instead of failing.
                fault = Fault::Connection;
                RequestState::Stalled
            }
            // A member deletes its upload when the request expires. A refusal has its own answer.
            Fault::Rejected(Rejection::TransferUnknown | Rejection::TransferCancelled) => {
                RequestState::Postponed
            }
            Fault::Failed(Failure::Damaged)
            | Fault::Rejected(Rejection::TransferReleased | Rejection::Malformed) => {
                RequestState::Unavailable
            }
            _ => return Err(fault),
        };
        let note = move |store: &Store| store.set_request_state(&upload, state, now_ms);
        self.group.store(note).await?;
        // Let the job back off from an upload that stalls again and again.
        if state == request.state {
            Err(fault)
        } else {
            Ok(())
        }
    }

    /// Has a waiting download ask the members again that have refused it, or are out of reach.
    pub(super) async fn forget_refusals(&self) -> Result<(), TransferError> {
        self.live().search.handle_retry();
        let position = self.position;
        let requests = self.group.store(move |store| store.sent_requests(position));
        for request in requests.await? {
            if request.state == RequestState::Unavailable {
                self.withdraw_requests(Some(request.upload)).await?;
                self.answered.notify_one();
            }
        }
        Ok(())
    }

    /// Withdraws all requests unless a download needs them. After a failure, the next cleanup does.
    pub(super) async fn withdraw_unneeded_requests(&self) {
        let (plan, held) = self.plan();
        if !plan.is_receiving(held) {
            drop(self.withdraw_requests(None).await);
        }
    }

    async fn withdraw_requests(&self, upload: Option<TransferId>) -> Result<(), TransferError> {
        let position = self.position;
        let withdraw = move |store: &Store| store.withdraw_requests(position, upload);
        if self.group.store(withdraw).await? > 0 {
            self.group.start_requests();
        }
        Ok(())
    }
}
