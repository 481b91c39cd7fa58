//! Waits for a transfer, and says why it stopped if it does.
//!
//! Events only wake the command. It then reads the status, because a queued event may be older
//! than the command's own last call.

use std::pin::Pin;
use std::time::Duration;

use sealpost_client::event::Event;
use sealpost_client::view::{TransferState, TransferView, TransferWait};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

use crate::command::send::DEFAULT_WAIT;
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::progress::Progress;
use crate::report::{awaited_member, progress_text, room_held_for, wait_cause};

/// Without `--wait`, how long an absent sender or a lost connection may hold a transfer up.
const STALL_TIMEOUT: Duration = Duration::from_secs(30);

/// The same for a phone, whose progress shows only in whole chunks. One takes 131 s at 64 kbit/s.
const PHONE_STALL_TIMEOUT: Duration = Duration::from_secs(150);

/// What ends a command's waiting: `--wait`, or a signal.
pub(super) struct Limit {
    pub(super) wait_s: Option<u32>,
    pub(super) deadline: Option<Instant>,
    pub(super) interrupt: Pin<Box<dyn Future<Output = ()>>>,
}

impl Limit {
    /// Both count from now on.
    pub(super) fn new(wait_s: Option<u32>) -> Self {
        Self {
            wait_s,
            deadline: wait_s.map(|seconds| Instant::now() + Duration::from_secs(seconds.into())),
            interrupt: Box::pin(interrupted()),
        }
    }

    /// Waits for a signal, or for `--wait` or else `otherwise` to pass. Cancel safe.
    pub(super) async fn reached(&mut self, otherwise: Option<Instant>) -> Exit {
        let deadline = self.deadline.or(otherwise);
        tokio::select! {
            () = &mut self.interrupt => Exit::Interrupted,
            () = sleep_until(deadline.unwrap_or_else(Instant::now)), if deadline.is_some() => {
                Exit::TimedOut
            }
        }
    }
}

/// Whether a transfer in this state goes on by itself.
pub(super) const fn is_running(state: TransferState) -> bool {
    use TransferState::{Downloading, Saving, Uploading, Waiting};
    matches!(state, Uploading | Downloading | Saving | Waiting)
}

/// Shows one transfer's progress, and notes once each thing that it waits for.
pub(super) struct Display {
    output: Output,
    position: u64,
    progress: Progress,
    noted: Vec<Value>,
}

impl Display {
    pub(super) const fn new(output: Output, position: u64) -> Self {
        Self {
            output,
            position,
            progress: Progress::new(output, position),
            noted: Vec::new(),
        }
    }

    /// Returns whether the transfer waits for something new.
    pub(super) fn show(&mut self, transfer: &TransferView) -> bool {
        let (position, member) = (self.position, awaited_member(transfer));
        let fields = wait_cause(transfer)
            .map(|wait| {
                json!({
                    "wait": wait,
                    "position": position,
                    "waiting_for": member,
                    "room_held_for": room_held_for(transfer),
                })
            })
            .filter(|fields| !self.noted.contains(fields));
        if let Some(fields) = &fields {
            self.output.note("transfer-waiting", fields);
            self.noted.push(fields.clone());
        }
        self.progress.show(transfer);
        fields.is_some()
    }
}

/// Follows a running transfer until `is_done`.
pub(super) async fn follow(
    group: &OpenGroup<'_>,
    position: u64,
    limit: &mut Limit,
    is_done: impl Fn(&TransferView) -> bool,
) -> Result<TransferView, Failure> {
    let mut display = Display::new(group.output, position);
    let (mut last_bytes, mut has_moved, mut held_since) = (None, false, None);
    loop {
        let transfer = group.api.file_status(group.at(position)).await?;
        // Members are asked in turn, and each gets the full time.
        if display.show(&transfer) && awaited_member(&transfer).is_some() {
            held_since = None;
        }
        if is_done(&transfer) {
            return Ok(transfer);
        } else if !is_running(transfer.state) {
            return Err(stopped(&transfer, position));
        }
        let before = last_bytes.replace(transfer.done_bytes);
        if before.is_some_and(|before| before < transfer.done_bytes) {
            (has_moved, held_since) = (true, None);
        }
        let give_up = transfer.wait.map(|wait| {
            let timeout = match wait {
                TransferWait::Sender => STALL_TIMEOUT,
                TransferWait::Phone => PHONE_STALL_TIMEOUT,
                TransferWait::Relay if has_moved => STALL_TIMEOUT,
                _ => DEFAULT_WAIT,
            };
            *held_since.get_or_insert_with(Instant::now) + timeout
        });
        let checked_at = Instant::now();
        tokio::select! {
            biased;
            exit = limit.reached(give_up) => {
                let is_served = !group.api.is_holder().await;
                return Err(unfinished(&transfer, exit)
                    .with("position", position)
                    .with("progress", progress_text(&transfer))
                    .with("is_served", is_served));
            }
            is_resync = changed(group, position) => if is_resync {
                restart(group, position).await?;
            }
        }
        // The time that a slow chunk spends on its way doesn't count as a stall.
        if transfer.wait.is_none() {
            held_since = held_since.map(|since: Instant| since + checked_at.elapsed());
        }
    }
}

/// Waits for news of a transfer. Returns whether the holder may have changed. Cancel safe.
async fn changed(group: &OpenGroup<'_>, wanted: u64) -> bool {
    loop {
        match group.next_event().await {
            Event::Resync => return true,
            Event::Transfer(changed) if changed.position == wanted => return false,
            Event::MessageDeleted { position, .. } if position == wanted => return false,
            Event::GroupDeleted { .. } | Event::Locked => return false,
            _ => {}
        }
    }
}

/// A new holder that doesn't receive runs only the transfers that it is asked to.
async fn restart(group: &OpenGroup<'_>, position: u64) -> Result<(), Failure> {
    if is_running(group.api.file_status(group.at(position)).await?.state) {
        group.api.resume_file(group.at(position)).await?;
    }
    Ok(())
}

/// Why a transfer that isn't running didn't reach its goal.
pub(super) fn stopped(transfer: &TransferView, position: u64) -> Failure {
    let failure = match (&transfer.failure, transfer.state) {
        (Some(error), _) => error.clone().into(),
        (None, TransferState::Paused) => Failure::new("transfer-paused", Exit::Group),
        (None, _) => Failure::new("transfer-cancelled", Exit::Group),
    };
    failure.with("position", position)
}

/// The command stops waiting for a transfer that can still be continued.
fn unfinished(transfer: &TransferView, exit: Exit) -> Failure {
    let failure = match transfer.wait.filter(|_| exit != Exit::Interrupted) {
        Some(TransferWait::DiskFull) => Failure::new("transfer-disk-full", Exit::Data),
        Some(TransferWait::RelayFull) => Failure::new("relay-files-full", Exit::Relay),
        Some(TransferWait::NotRegistered) => {
            Failure::new("relay-files-not-registered", Exit::Relay)
        }
        Some(TransferWait::Relay | TransferWait::Sender | TransferWait::Phone) | None => {
            Failure::new("transfer-unfinished", exit)
        }
    };
    let wait = match (exit, wait_cause(transfer)) {
        (Exit::Interrupted, _) => json!("interrupted"),
        (_, Some(wait)) => wait,
        (_, None) => json!("time"),
    };
    failure
        .with("wait", wait)
        .with("waiting_for", awaited_member(transfer))
        .with("room_held_for", room_held_for(transfer))
}
