//! The background job that runs a transfer's tasks and backs off between failed attempts.

use std::sync::Arc;
use std::time::Duration;

use rand_core::Rng as _;
use sealpost_protocol::conversation::FileNoticeKind;
use tokio::sync::MutexGuard;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::handle::Transfer;
use super::records::Durability;
use super::slots::{Origin, Slot};
use super::{Destination, SMALL_BYTES_MAX, TransferError, joined};
use crate::core::error::EngineError;
use crate::core::transfer::{Failure, Fault, Next, Plan, Retries, Task};
use crate::group::store::Store;
use crate::os::mutex::lock;
use crate::os::system_rng;
use crate::os::tasks::timeout;

pub(super) struct Job {
    task: JoinHandle<()>,
    /// Cancelled to stop the job, and by the job when it ends.
    end: CancellationToken,
}

/// A guard that keeps a transfer's job stopped. Dropping it restarts the job if work remains.
pub(super) struct Stopped<'a> {
    transfer: &'a Arc<Transfer>,
    job: MutexGuard<'a, Option<Job>>,
}

impl Drop for Stopped<'_> {
    fn drop(&mut self) {
        self.transfer.start(&mut self.job);
    }
}

impl Transfer {
    /// Stops the job and waits for its disk work.
    pub(super) async fn stop(self: &Arc<Self>) -> Result<Stopped<'_>, TransferError> {
        // Create the guard first, so that the job restarts even if this future is dropped.
        let mut stopped = Stopped {
            transfer: self,
            job: self.job.lock().await,
        };
        let _hurry = self.hurry();
        if let Some(running) = stopped.job.as_mut() {
            running.end.cancel();
            joined(&mut running.task).await;
        }
        *stopped.job = None;
        self.disk_work.wait().await;
        self.group.check_open()?;
        if self.live().is_deleted {
            return Err(TransferError::Unknown);
        }
        Ok(stopped)
    }

    /// Starts the job if the transfer has pending work and no job is running.
    pub(super) async fn ensure_running(self: &Arc<Self>) {
        self.start(&mut *self.job.lock().await);
    }

    /// Continues unfinished work, or fetches a new offer that is small enough.
    pub(super) async fn resume_or_auto_fetch(self: &Arc<Self>) {
        if !self.should_auto_fetch() {
            return self.ensure_running().await;
        }
        // Change the record only in memory: after a crash, the same download would start anyway.
        if let Ok(_stopped) = self.stop().await
            && self.should_auto_fetch()
        {
            let mut record = self.record();
            record.plan.handle_custody();
            self.cache_record(record);
        }
    }

    /// Waits for the job to end if its next task only queues a release or withdrawal request.
    pub(super) async fn finish_last_request(&self) {
        let end = self.job.lock().await.as_ref().map(|job| job.end.clone());
        if let (Some(end), Some(Task::Release | Task::Withdraw)) = (end, self.next_task()) {
            end.cancelled().await;
        }
    }

    fn start(self: &Arc<Self>, job: &mut Option<Job>) {
        let is_running = job.as_ref().is_some_and(|job| !job.end.is_cancelled());
        // Disk I/O left over from a cancelled call may still produce a task for the job.
        let is_idle = self.disk_work.is_empty() && self.next_task().is_none();
        if is_running || is_idle || self.group.closing.is_cancelled() {
            return;
        }
        let (transfer, end) = (Arc::clone(self), self.group.closing.child_token());
        let (ended, previous) = (end.clone(), job.take());
        let task = self.group.tasks().spawn(async move {
            if let Some(previous) = previous {
                joined(previous.task).await;
            }
            transfer.disk_work.wait().await;
            ended.run_until_cancelled(transfer.run()).await;
            transfer.drop_readers();
            ended.cancel();
            if let Some(cache) = transfer.group.cache.upgrade() {
                cache.note_idle();
            }
        });
        *job = Some(Job { task, end });
    }

    fn next_task(&self) -> Option<Task> {
        let live = self.live();
        live.plan()
            .next_task(live.held)
            .filter(|_| !live.is_deleted)
    }

    async fn run(self: &Arc<Self>) {
        let mut retries = Retries::default();
        while let Some(task) = self.next_task() {
            let before = self.progress();
            let result = self.attempt(task).await;
            self.disk_work.wait().await;
            if self.progress() != before {
                retries = Retries::default();
            }
            // Files outlive their offer's expiry: members can upload them again, a relay counts
            // from the upload, and this device's clock may be wrong.
            let is_download = matches!(task, Task::Fetch(_) | Task::Save) && self.message.is_some();
            let is_expired = self.is_expired() && self.message.is_none();
            let mut after = |fault| retries.after(task, fault, is_expired, system_rng().next_u64());
            let outcome = match result.map_err(&mut after) {
                Ok(()) | Err(Next::Done) => Ok(()),
                Err(Next::Fail(failure)) => Err(failure),
                Err(Next::Retry(wait, delay_ms)) => {
                    self.set_wait(Some(wait));
                    self.sleep(delay_ms).await;
                    continue;
                }
            };
            // Start a disappearing message's timer before the transfer is reported as done.
            let (mut plan, held) = self.plan();
            apply_outcome(&mut plan, task, outcome);
            if plan.is_finished(held) {
                self.start_timer().await;
            }
            self.on_disk(move |transfer| transfer.record_outcome(task, outcome))
                .await;
            if is_download {
                self.withdraw_unneeded_requests().await;
            }
        }
    }

    /// Starts the timer of a disappearing message, which has been waiting for its files. If the
    /// store fails, the message stays until its transfer has expired.
    pub(super) async fn start_timer(&self) {
        if self.check_current().await.is_err() {
            return;
        }
        let (position, now_ms) = (self.position, self.group.engine.now_ms());
        let start = move |store: &Store| store.start_timer(position, now_ms);
        if let Ok(applied) = self.group.store(start).await {
            self.group.engine.actor().events().report(&applied);
        }
    }

    async fn attempt(self: &Arc<Self>, task: Task) -> Result<(), Fault> {
        match task {
            Task::Upload => {
                let uploaded = self.copy_beside(self.upload()).await;
                self.seek_room_after(uploaded).await
            }
            Task::Copy => self.copy().await,
            Task::Withdraw => {
                self.withdraw().await?;
                Ok(self.notify(&self.author, FileNoticeKind::Cancelled).await?)
            }
            Task::Fetch(_) | Task::Save => match self.receive(task).await {
                Err(Fault::DiskFull) if self.is_fetching_unasked(task) => {
                    self.give_up_copy().await;
                    Ok(())
                }
                outcome => outcome,
            },
            Task::Release => {
                // A synced commit must cover the download's outcome before the relay deletes chunks.
                let durability = match self.confirm_download().await? {
                    true => Durability::Deferred,
                    false => Durability::Synced,
                };
                Ok(self.release(durability).await?)
            }
        }
    }

    /// A history counts as asked for, because its device has asked to join.
    pub(super) fn is_fetching_unasked(&self, task: Task) -> bool {
        matches!(task, Task::Fetch(_)) && self.plan().0.wants_unasked_copy() && !self.is_history
    }

    /// Completes a save that was stopped while it moved its files to their final names, before a
    /// save to `next` replaces it. Those files would otherwise stay without being recorded.
    pub(super) fn finish_published_save(&self, next: &Destination) {
        let (record, _hurry) = (self.record(), self.hurry());
        if let Some(destination) = &record.destination
            && destination != next
            && !record.names.is_empty()
            && self.publish(destination).is_ok()
        {
            self.record_outcome(Task::Save, Ok(()));
        }
    }

    /// Records a task's outcome. If the write fails, the task is repeated after a restart.
    fn record_outcome(&self, task: Task, outcome: Result<(), Failure>) {
        let _updating = lock(&self.updating);
        let mut record = self.record();
        apply_outcome(&mut record.plan, task, outcome);
        if let Err(failure) = outcome {
            tracing::debug!(%failure, "a transfer stopped");
        }
        if let (Task::Save, Ok(()), Some(destination)) = (task, outcome, &record.destination) {
            let names = record.names.iter().take(self.offer.items.len());
            record.saved = names.map(|name| destination.folder.join(name)).collect();
            self.add_finished_save(&mut record);
        }
        // Before a save or a release, that task's commit covers this one. A release can be repeated.
        let may_defer = task == Task::Release
            || matches!(
                record.plan.next_task(self.plan().1),
                Some(Task::Save | Task::Release)
            );
        let durability = match outcome {
            Ok(()) if may_defer => Durability::Deferred,
            _ => Durability::Synced,
        };
        self.store_or_cache(durability, record);
    }

    fn progress(&self) -> [u32; 3] {
        let live = self.live();
        [live.held.kept, live.saved, live.uploaded]
    }

    /// Sleeps for `delay_ms`, or until a member answers or the group reconnects or changes its relay.
    async fn sleep(&self, delay_ms: u64) {
        let mut routes = self.group.engine.actor().routes();
        tokio::select! {
            _ = timeout(Duration::from_millis(delay_ms), routes.changed()) => {}
            () = self.answered.notified() => {}
        }
    }

    /// Waits for a concurrency slot in the pool for this transfer's size.
    pub(super) async fn slot(&self, origin: Origin) -> Result<Slot<'_>, TransferError> {
        let slots = if self.offer.access.content_bytes() <= SMALL_BYTES_MAX {
            &self.group.small_slots
        } else {
            &self.group.large_slots
        };
        let slot = slots.acquire(origin).await;
        Ok(slot.ok_or(EngineError::Closed)?)
    }

    pub(super) fn origin(&self) -> Origin {
        match self.live() {
            live if live.held.is_own => Origin::Own,
            live if live.is_passed_on => Origin::Admitter,
            _ => Origin::Member(self.author.clone()),
        }
    }
}

fn apply_outcome(plan: &mut Plan, task: Task, outcome: Result<(), Failure>) {
    match outcome {
        Ok(()) => plan.handle_done(task),
        Err(failure) => plan.handle_failure(failure),
    }
}
