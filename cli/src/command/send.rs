//! `send`: queues a text, and waits for the relay if that can be reached.
//!
//! The Message ID is printed as soon as the text is stored, which is when the promise of delivery
//! begins. A relay that can't be reached gets the text later.

use std::time::Duration;

use sealpost_client::event::Event;
use sealpost_client::view::{
    self, Confirmation, DeliveryState, DeliveryView, FailureReason, NewText, Obstacle, OutboxView,
    RelayRejection, SendMessageTo,
};
use sealpost_client::{Error, ErrorArgument};
use serde_json::Value;
use tokio::time::{Instant, timeout, timeout_at};

use crate::arguments::Send;
use crate::failure::{Exit, Failure};
use crate::input::{self, skip_too_large};
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::report::{ReceiptReport, Report};

/// How long a text without `--wait` may take to reach a relay that answers.
pub(super) const DEFAULT_WAIT: Duration = Duration::from_secs(5);

pub(super) async fn run(cli: &Invocation, send: &Send) -> Result<(), Failure> {
    let argument = send.text.as_deref().unwrap_or_default();
    let text = input::message(argument).map_err(suggest_file)?;
    input::note_if_path(argument, cli.output);
    let group = cli.group(send.group.group.as_ref()).await?;
    group.prepare_to_write().await?;
    let is_for_own_phones = check_recipients(&group, send).await?;
    let message = view::SendMessage {
        group: group.id.clone(),
        text,
        id: Some(view::new_client_id()),
        reply_to: reply_position(&group, send).await?,
    };
    let sent = if send.to.is_empty() {
        group.api.send_message(message).await
    } else {
        let addressed = SendMessageTo {
            message,
            to: send.to.clone(),
        };
        group.api.send_message_to(addressed).await
    };
    let message_id = sent.map_err(|error| suggest_file(error.into()))?.id;
    let outbox = print_queued(&group, [message_id.clone()]).await?;
    if stays_here(&group, send, &outbox, is_for_own_phones) {
        return Ok(());
    }
    if outbox.is_held {
        return note_held(send.wait, cli.output);
    }
    let (mut end, deadline) = (interrupted(), deadline(send.wait));
    // Until the first attempt, the outbox shows the error of an earlier one.
    delivery_changed(&group, &mut end).await?;
    wait_for_relay(&group, message_id.clone(), (send.wait, deadline), &mut end).await?;
    if send.left {
        wait_until_left(&group, &message_id, deadline, &mut end).await?;
    }
    match send.delivered {
        true => wait_for_confirmation(&group, &message_id, false, deadline, &mut end).await,
        false => Ok(()),
    }
}

/// Waits until no recipient needs this computer to get a message, and prints that.
pub(super) async fn wait_until_left(
    group: &OpenGroup<'_>,
    message_id: &str,
    deadline: Instant,
    end: &mut (impl Future<Output = ()> + Unpin),
) -> Result<(), Failure> {
    loop {
        let names = waits_here_for(group, message_id).await?;
        if names.is_empty() {
            break;
        }
        let failure = |exit| Failure::new("not-left-yet", exit).with("names", names.join(", "));
        if Instant::now() >= deadline {
            return Err(failure(Exit::TimedOut));
        }
        delivery_changed(group, end)
            .await
            .map_err(|_| failure(Exit::Interrupted))?;
    }
    // Copies also stop waiting when they fail, or when their recipients leave the group.
    let message_id = message_id.to_owned();
    let delivery = group.outbox(Some(&message_id)).await?.delivery;
    let (on_relay, of) = delivery.map_or((0, 0), |all| (all.on_relay, all.total));
    if of == 0 || on_relay < of {
        let failure = Failure::new("send-failed", Exit::Relay);
        return Err(failure.with("failed", of - on_relay).with("of", of));
    }
    check_not_missed(&confirmation(group, &message_id).await?)?;
    group.output.print(Report::MessageLeft { message_id })
}

/// Names the recipients that can get a message only while this computer is on.
async fn waits_here_for(group: &OpenGroup<'_>, message_id: &str) -> Result<Vec<String>, Error> {
    let recipients = group.api.waits_here(group.by_id(message_id)).await?;
    Ok(recipients.into_iter().map(|to| to.name).collect())
}

async fn confirmation(group: &OpenGroup<'_>, message_id: &str) -> Result<Confirmation, Error> {
    group.api.confirmation(group.by_id(message_id)).await
}

/// Fails if a device that a message has to reach is no longer in the group.
fn check_not_missed(confirmation: &Confirmation) -> Result<(), Failure> {
    let failure = Failure::new("recipient-gone", Exit::Group);
    match confirmation.missed.as_slice() {
        [] => Ok(()),
        names => Err(failure.with("names", names.join(", "))),
    }
}

/// Waits until every recipient has confirmed a message, and prints who has.
pub(super) async fn wait_for_confirmation(
    group: &OpenGroup<'_>,
    message_id: &str,
    has_files: bool,
    deadline: Instant,
    end: &mut (impl Future<Output = ()> + Unpin),
) -> Result<(), Failure> {
    let (mut is_current, mut message) = (false, None);
    loop {
        if !is_current && let Ok(freshness) = timeout_at(deadline, group.read_inbox()).await {
            is_current = freshness? != view::Freshness::Offline;
        }
        let found = confirmation(group, message_id).await?;
        let failure = |exit| {
            Failure::new("not-confirmed-yet", exit)
                .with("names", is_current.then(|| found.awaited.join(", ")))
        };
        // A text is still sent after it has been deleted here or has disappeared, but files aren't.
        match group.message(message_id).await {
            Ok(stored) => message = Some(stored),
            Err(error) if has_files => return Err(error.into()),
            Err(_) => {}
        }
        if found.awaited.is_empty() || !found.missed.is_empty() || Instant::now() >= deadline {
            let refusal = message
                .as_ref()
                .and_then(|of| clock_refusal(of.delivery.as_ref()?));
            if let Some(message) = message {
                group
                    .output
                    .print(Report::Delivered(ReceiptReport::confirmed(message, &found)))?;
            }
            check_not_missed(&found)?;
            return match refusal {
                _ if found.awaited.is_empty() && !found.confirmed.is_empty() => Ok(()),
                Some(cause) => Err(still_waiting(&cause, "group")),
                None => Err(failure(Exit::TimedOut)),
            };
        }
        delivery_changed(group, end)
            .await
            .map_err(|_| failure(Exit::Interrupted))?;
    }
}

/// Fails before anything is stored if `send` asks to wait for something that can't happen. Returns
/// whether the message is only for this computer's phones.
pub(super) async fn check_recipients(group: &OpenGroup<'_>, send: &Send) -> Result<bool, Failure> {
    if send.to.is_empty() && send.reply.is_none() && !send.left && !send.delivered {
        return Ok(false);
    }
    let args = view::ReadRecipients {
        group: group.id.clone(),
        to: Some(send.to.clone()).filter(|to| !to.is_empty()),
        reply_to: reply_position(group, send).await?,
    };
    let found = group.api.recipients(args).await?;
    let (has_phones, stays) = (!found.phones.is_empty(), !found.has_computers);
    if has_phones && (send.delivered || (send.left && stays)) {
        Err(Failure::new("phone-confirms-nothing", Exit::Group))
    } else if stays && send.left {
        Err(Failure::new("nobody-to-leave-for", Exit::Group))
    } else if stays && send.delivered {
        Err(Failure::new("nobody-to-confirm", Exit::Group))
    } else {
        Ok(has_phones && stays)
    }
}

/// Whether a new message uses no relay, because the group has no other member or because it is only
/// for this computer's phones.
pub(super) fn stays_here(
    group: &OpenGroup<'_>,
    send: &Send,
    outbox: &OutboxView,
    is_for_own_phones: bool,
) -> bool {
    if is_for_own_phones {
        group.output.note("for-own-phone", &Value::Null);
    }
    // The last member may have gone since `check_recipients`, which the waiting then reports.
    is_for_own_phones || (outbox.is_kept && !send.left && !send.delivered)
}

/// The position of the message that `--reply` names.
pub(super) async fn reply_position(
    group: &OpenGroup<'_>,
    send: &Send,
) -> Result<Option<u64>, Error> {
    match &send.reply {
        Some(id) => Ok(Some(group.message(id).await?.position)),
        None => Ok(None),
    }
}

/// Makes the advice for a text that is too long name `--file`, which only groups have.
fn suggest_file(failure: Failure) -> Failure {
    failure.with("takes_files", true)
}

/// A message is stored, and held until the words of the join are compared.
pub(super) fn note_held(wait_s: Option<u32>, output: Output) -> Result<(), Failure> {
    if wait_s.is_some() {
        return Err(Failure::new("words-open", Exit::TimedOut));
    }
    output.note_as("words-open", "held", &Value::Null);
    Ok(())
}

/// Waits until the relay has every copy of a message, and prints that.
pub(super) async fn wait_for_relay(
    group: &OpenGroup<'_>,
    message_id: String,
    (wait_s, deadline): (Option<u32>, Instant),
    end: &mut (impl Future<Output = ()> + Unpin),
) -> Result<(), Failure> {
    loop {
        let outbox = group.outbox(Some(&message_id)).await?;
        let copies = || outbox.delivery.iter().flat_map(|all| &all.recipients);
        let count = |state| copies().filter(|copy| copy.state == state).count();
        let failed = count(DeliveryState::Failed);
        if count(DeliveryState::OnRelay) + failed == copies().count() {
            let refusal = outbox.delivery.as_ref().and_then(clock_refusal);
            // The member may have corrected its clock since the last contact, and confirm the copy.
            if refusal.is_some() && wait_s.is_some() && Instant::now() < deadline {
                delivery_changed(group, end).await?;
                continue;
            }
            return report_outcome(group, message_id, outbox.delivery.as_ref(), wait_s).await;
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
        let held = held_recipients(group, &outbox).await;
        let is_hopeless = is_stuck || outbox.error.is_some() || held.is_some();
        if Instant::now() >= deadline || (wait_s.is_none() && is_hopeless) {
            let cause = outbox
                .error
                .map(Failure::from)
                .or(obstacle.map(Failure::from))
                .or(held);
            return unfinished(cause, wait_s, "group", group.output);
        }
        delivery_changed(group, end).await?;
    }
}

/// Prints how far a message is when none of its copies waits, and fails unless all are on a relay.
async fn report_outcome(
    group: &OpenGroup<'_>,
    message_id: String,
    delivery: Option<&DeliveryView>,
    wait_s: Option<u32>,
) -> Result<(), Failure> {
    let confirmation = confirmation(group, &message_id).await?;
    let (on_relay, of) = delivery.map_or((0, 0), |all| (all.on_relay, all.total));
    let copies = delivery.iter().flat_map(|all| &all.recipients);
    let failed = copies
        .filter(|copy| copy.state == DeliveryState::Failed)
        .count();
    // The message may be gone already, and that is no reason to fail a send.
    let here = waits_here_for(group, &message_id).await;
    group.output.print(Report::Delivery {
        waits_here_for: here.unwrap_or_default(),
        message_id,
        on_relay,
        failed,
        of,
    })?;
    match delivery.and_then(clock_refusal) {
        Some(refusal) if wait_s.is_some() => return Err(still_waiting(&refusal, "group")),
        Some(refusal) => group.output.warn(&refusal, "refused"),
        None if failed > 0 || delivery.is_none() => {
            let failure = Failure::new("send-failed", Exit::Relay);
            return Err(failure.with("failed", failed).with("of", of));
        }
        None => {}
    }
    check_not_missed(&confirmation)
}

/// Names the members that refuse a new message as too old, unless a copy has failed for good.
fn clock_refusal(delivery: &DeliveryView) -> Option<Failure> {
    let failed = delivery
        .recipients
        .iter()
        .filter(|copy| copy.state == DeliveryState::Failed);
    let names: Vec<&str> = failed
        .map(|copy| (copy.reason == Some(FailureReason::Expired)).then_some(copy.name.as_str()))
        .collect::<Option<_>>()?;
    let failure = Failure::new("clock-refuses", Exit::TimedOut);
    (!names.is_empty()).then(|| failure.with("names", names.join(", ")))
}

async fn delivery_changed(
    group: &OpenGroup<'_>,
    end: &mut (impl Future<Output = ()> + Unpin),
) -> Result<(), Failure> {
    let changed =
        async { while !matches!(group.next_event().await, Event::MessageChanged { .. }) {} };
    tokio::select! {
        _ = timeout(POLL_INTERVAL, changed) => Ok(()),
        () = end => Err(interrupted_send("group")),
    }
}

/// Names the recipients that need an update or are called removed, if only their copies still wait.
async fn held_recipients(group: &OpenGroup<'_>, outbox: &OutboxView) -> Option<Failure> {
    // Such copies aren't in the outbox's count.
    let delivery = outbox.delivery.as_ref().filter(|_| outbox.copies == 0)?;
    let args = view::ReadIssues {
        group: Some(group.id.clone()),
        before: None,
        limit: u32::MAX,
    };
    let issues = group.api.delivery_issues(args).await.ok()?.issues;
    let names_with = |code: &str| {
        let held = delivery.recipients.iter().filter(|copy| {
            let id = ErrorArgument::Word(copy.member.clone());
            let mut issues = issues.iter().filter(|of| of.code == code);
            issues.any(|of| of.args.get("member") == Some(&id))
        });
        let names = Vec::from_iter(held.map(|copy| copy.name.as_str()));
        (!names.is_empty()).then(|| names.join(", "))
    };
    if let Some(names) = names_with("memberHeld") {
        return Some(Failure::new("reported-removed", Exit::TimedOut).with("names", names));
    }
    let names = names_with("memberOutdated")?;
    Some(Failure::new("member-outdated", Exit::TimedOut).with("names", names))
}

/// Stores texts in as few commits as possible, and prints their Message IDs. One that is too long
/// is reported and skipped. Returns whether they are held until the words of the join are compared.
pub(super) async fn queue_all(group: &OpenGroup<'_>, texts: Vec<String>) -> Result<bool, Failure> {
    let texts = Vec::from_iter(texts.into_iter().map(NewText::new));
    let (mut done, mut is_held) = (0, false);
    while let Some(rest @ [_, ..]) = texts.get(done..) {
        let args = view::QueueMessages {
            group: group.id.clone(),
            messages: rest.to_vec(),
        };
        let queued = group.api.queue_messages(args).await;
        match skip_too_large(queued.map_err(Failure::from), group.output)? {
            Some(ids) => {
                done += ids.len();
                is_held |= print_queued(group, ids).await?.is_held;
            }
            None => done += 1,
        }
    }
    Ok(is_held)
}

/// Prints the Message IDs of stored messages.
pub(super) async fn print_queued(
    group: &OpenGroup<'_>,
    message_ids: impl IntoIterator<Item = String>,
) -> Result<OutboxView, Failure> {
    let outbox = group.outbox(None).await;
    // The messages are stored, whatever became of that call.
    let is_kept = outbox.as_ref().is_ok_and(|outbox| outbox.is_kept);
    let reports = message_ids.into_iter().map(|message_id| match is_kept {
        true => Report::KeptHere { message_id },
        false => Report::Queued { message_id },
    });
    group.output.print_all(reports)?;
    Ok(outbox?)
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
        return Err(still_waiting(&failure, target));
    }
    output.warn(&failure, "waiting");
    Ok(())
}

fn still_waiting(cause: &Failure, target: &str) -> Failure {
    Failure::new("still-waiting", Exit::TimedOut)
        .with("target", target)
        .with("cause", cause.cause())
}

pub(super) fn interrupted_send(target: &str) -> Failure {
    Failure::new("still-waiting", Exit::Interrupted).with("target", target)
}
