//! `send`: queues a text, and waits for the relay if that can be reached.
//!
//! The Message ID is printed as soon as the text is stored, which is when the promise of delivery
//! begins. A relay that can't be reached gets the text later.

use std::time::Duration;

use sealpost_client::event::Event;
use sealpost_client::view::{self, DeliveryState, Obstacle, OutboxView, RelayRejection};
use serde_json::Value;
use tokio::time::{Instant, timeout};

use crate::arguments::Send;
use crate::failure::{Exit, Failure};
use crate::input;
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::report::Report;

/// How long a text without `--wait` may take to reach a relay that answers.
const DEFAULT_WAIT: Duration = Duration::from_secs(5);

pub(super) async fn run(cli: &Invocation, send: &Send) -> Result<(), Failure> {
    let text = input::message(&send.text)?;
    let group = cli.group(send.group.group.as_ref()).await?;
    let (message_id, outbox) = queue(&group, text).await?;
    if outbox.is_kept {
        return Ok(());
    }
    if outbox.is_held {
        if send.wait.is_some() {
            return Err(Failure::new("words-open", Exit::TimedOut));
        }
        cli.output.note("words-open", "held", &Value::Null);
        return Ok(());
    }
    let (mut end, deadline) = (interrupted(), deadline(send.wait));
    loop {
        tokio::select! {
            _ = timeout(POLL_INTERVAL, delivery_changed(&group)) => {}
            () = &mut end => return Err(interrupted_send("group")),
        }
        let outbox = group.outbox(Some(&message_id)).await?;
        let copies = || outbox.delivery.iter().flat_map(|all| &all.recipients);
        let count = |state| copies().filter(|copy| copy.state == state).count();
        let failed = count(DeliveryState::Failed);
        if count(DeliveryState::OnRelay) + failed == copies().count() {
            let (on_relay, of) = outbox
                .delivery
                .as_ref()
                .map_or((0, 0), |delivery| (delivery.on_relay, delivery.total));
            cli.output.print(Report::Delivery {
                message_id,
                on_relay,
                failed,
                of,
            })?;
            return match failed == 0 && outbox.delivery.is_some() {
                true => Ok(()),
                false => Err(Failure::new("send-failed", Exit::Relay)
                    .with("failed", failed)
                    .with("of", of)),
            };
        }
        let obstacle = copies().find_map(|copy| {
            let (rejection, name) = (copy.rejection?, Some(copy.name.clone()));
            Some(Obstacle { rejection, name })
        });
        // The other recipients' copies are still worth waiting for, and a rate limit passes.
        let is_stuck = copies().all(|copy| match copy.rejection {
            Some(rejection) => rejection != RelayRejection::RateLimited,
            None => matches!(copy.state, DeliveryState::OnRelay | DeliveryState::Failed),
        });
        let is_hopeless = is_stuck || outbox.error.is_some();
        if Instant::now() >= deadline || (send.wait.is_none() && is_hopeless) {
            let cause = outbox
                .error
                .map(Failure::from)
                .or(obstacle.map(Failure::from));
            return unfinished(cause, send.wait, "group", cli.output);
        }
    }
}

async fn delivery_changed(group: &OpenGroup<'_>) {
    while !matches!(group.next_event().await, Event::MessageChanged { .. }) {}
}

/// Stores a text and prints its Message ID.
pub(super) async fn queue(
    group: &OpenGroup<'_>,
    text: String,
) -> Result<(String, OutboxView), Failure> {
    let args = view::SendMessage {
        group: group.id.clone(),
        text,
        id: Some(view::new_client_id()),
    };
    let id = group.api.send_message(args).await?.id;
    let (outbox, message_id) = (group.outbox(None).await, id.clone());
    // The text is stored, whatever became of the second call.
    let is_kept = outbox.as_ref().is_ok_and(|outbox| outbox.is_kept);
    group.output.print(if is_kept {
        Report::KeptHere { message_id }
    } else {
        Report::Queued { message_id }
    })?;
    Ok((id, outbox?))
}

/// When to stop waiting, with or without `--wait`.
pub(super) fn deadline(wait_s: Option<u32>) -> Instant {
    Instant::now() + wait_s.map_or(DEFAULT_WAIT, |seconds| Duration::from_secs(seconds.into()))
}

/// A text for a `group` or a `link` is stored and still waits. That fails only with `--wait`.
pub(super) fn unfinished(
    error: Option<impl Into<Failure>>,
    wait_s: Option<u32>,
    target: &str,
    output: Output,
) -> Result<(), Failure> {
    let failure = error.map_or_else(
        || Failure::new("relay-slow", Exit::TimedOut).with("target", target),
        Into::into,
    );
    if wait_s.is_some() {
        return Err(Failure::new("still-waiting", Exit::TimedOut)
            .with("target", target)
            .with("cause", failure.cause()));
    }
    output.warn(&failure, "waiting");
    Ok(())
}

pub(super) fn interrupted_send(target: &str) -> Failure {
    Failure::new("still-waiting", Exit::Interrupted).with("target", target)
}
