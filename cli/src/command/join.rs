//! `join`: asks to be admitted to a group, and waits for it.
//!
//! Nothing is stored, and the invitation's relay is not contacted, until the invitation has been
//! read and the user has agreed to that relay. From then on the request is durable: an interrupted
//! join stays pending, and `sealpost join` goes on with it.

mod again;

use std::time::Duration;

use sealpost_client::doctor::probe;
use sealpost_client::event::Event;
use sealpost_client::read_address;
use sealpost_client::view::{self, GroupStatus, JoinProgress, JoinRefusal, JoinView, StatusReason};
use sealpost_protocol::wormhole::code;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::hand_over::take_invitation;
use crate::arguments::Join;
use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::open_group::{OpenGroup, check_connection};
use crate::question::{Prompt, Question};
use crate::report::Report;

/// How many bytes of the relay's key are shown.
const FINGERPRINT_BYTES: usize = 8;

/// How long computing the words may take.
const WORDS_TIMEOUT: Duration = Duration::from_secs(30);

const WORDS: Question = Question {
    answers: ["same", "different"],
    ..Question::new("words")
};

pub(super) async fn run(cli: &Invocation, args: &Join) -> Result<(), Failure> {
    let mut lines = None;
    // A shell splits a code that is typed with spaces.
    let invitation = (!args.invitation.is_empty()).then(|| args.invitation.join(" "));
    let group = match invitation.as_deref() {
        None => find_waiting(cli, args).await?,
        Some(typed) if code::is_typed(typed) => {
            let link = take_invitation(cli, typed, args, &mut lines).await?;
            // The code is used up, but its invitation is still valid.
            let begun = begin(cli, &link, args, &mut lines).await;
            begun.or_else(|failure| {
                cli.output
                    .print(Report::CodeInvitation {
                        link: link.to_string(),
                    })
                    .and(Err(failure))
            })?
        }
        Some(invitation) => begin(cli, invitation, args, &mut lines).await?,
    };
    let outcome = match args.cancel {
        true => give_up(&group).await,
        false => wait(&group, args, &mut lines).await,
    };
    // Fails if giving up has taken the group off the list already.
    let _ = group.api.discard_group(group.args()).await;
    outcome
}

/// Asks about the relay and stores the request.
async fn begin<'a>(
    cli: &'a Invocation,
    text: &str,
    args: &Join,
    lines: &mut Option<Lines>,
) -> Result<OpenGroup<'a>, Failure> {
    let invitation = sealpost_client::parse_invitation(text)?;
    let (named, inviter) = (
        invitation.relay,
        invitation.token.keys().signing.member_id(),
    );
    let relay = match (named, args.relay.as_deref().map(read_address).transpose()?) {
        (Some(named), Some(given)) if named != given => {
            return Err(Failure::new("relay-two", Exit::Input));
        }
        (named, given) => named
            .or(given)
            .ok_or_else(|| Failure::new("relay-needed", Exit::Input))?,
    };
    let (api, output) = (cli.api().await?, cli.output);
    let device_name = api
        .profile()
        .await?
        .device_name
        .unwrap_or(cli.setup()?.suggested_device_name);
    let request = view::JoinGroup {
        device_name,
        invitation: text.to_owned(),
        relay_address: Some(relay.to_text()),
    };
    api.check_invitation(request.clone()).await?;
    let continued = again::group_to_continue(cli, args.group.as_ref(), &inviter).await?;
    output.print(Report::Relay {
        host: relay.host().to_owned(),
        receive_port: relay.receive_port(),
        push_port: relay.push_port(),
        fingerprint: hex::encode(&relay.public_key().as_bytes()[..FINGERPRINT_BYTES]),
    })?;
    if !args.yes {
        let question = Question::new("relay");
        question.ask(output)?;
        if !question.answer(lines, output).await? {
            return Err(Failure::new("relay-refused-by-you", Exit::Refused));
        }
    }
    check_connection(probe(&relay).await, output)?;
    let id = match continued {
        Some(group) => {
            let request = view::RejoinGroup {
                group,
                invitation: request.invitation,
                relay_address: request.relay_address,
            };
            api.rejoin_group(request).await?.group
        }
        None => api.join_group(request).await?.group,
    };
    Ok(OpenGroup { api, output, id })
}

/// The join that isn't finished: not admitted yet, or its words not compared.
async fn find_waiting<'a>(cli: &'a Invocation, args: &Join) -> Result<OpenGroup<'a>, Failure> {
    let mut waiting = Vec::new();
    for group in cli.undamaged_groups(args.group.as_ref()).await?.0 {
        let view = group.view().await?;
        if view.status == GroupStatus::PendingJoin || view.join.is_some() {
            waiting.push(group);
        }
    }
    match waiting.len() {
        0 | 1 => waiting.pop().ok_or_else(no_join_waiting),
        _ => Err(Failure::new("join-needed", Exit::Input)),
    }
}

/// Takes the request back, or leaves the group that it led to before the words were compared.
async fn give_up(group: &OpenGroup<'_>) -> Result<(), Failure> {
    let was_member = group.view().await?.status == GroupStatus::Member;
    group.api.words_different(group.args()).await?;
    let status = group.view().await.ok().map(|view| view.status);
    let id = group.id.clone();
    group.output.print(match status {
        // Admitted at this moment, with words that were compared.
        Some(GroupStatus::Member) => return Err(no_join_waiting()),
        _ if was_member || status == Some(GroupStatus::Leaving) => Report::Left {
            group: id,
            told: group.flush().await,
        },
        _ => Report::Cancelled { group: id },
    })
}

/// Follows a stored request until this device is a member and the words are compared.
async fn wait(
    group: &OpenGroup<'_>,
    args: &Join,
    lines: &mut Option<Lines>,
) -> Result<(), Failure> {
    let output = group.output;
    // Without waiting nothing is received: nobody would see the answer.
    if !args.no_wait {
        group.receive().await?;
    }
    let mut end = interrupted();
    let stays_pending = || Failure::new("join-pending", Exit::Interrupted);
    tokio::select! {
        printed = print_request(group) => printed?,
        () = &mut end => return Err(stays_pending()),
    }
    if args.no_wait {
        return Ok(());
    }
    let view = group.view().await?;
    let mut is_asking = view.join.is_some_and(|join| !join.confirmed);
    if is_asking && args.yes {
        is_asking = false;
        group.api.words_same(group.args()).await?;
    }
    let mut prompt = Prompt::new(WORDS, output);
    if is_asking && output.json {
        prompt.show()?;
    }
    let mut printed = None;
    loop {
        let view = group.view().await?;
        match (view.status, &view.join) {
            (GroupStatus::Member, join) if join.as_ref().is_none_or(|join| join.confirmed) => {
                return print_joined(group, &view, &mut end).await;
            }
            (GroupStatus::Member | GroupStatus::PendingJoin, Some(join)) => {
                if let Some(report) = new_progress(group, join, &mut printed).await? {
                    prompt.end_line();
                    output.print(report)?;
                }
            }
            (GroupStatus::PendingJoin, None) => {}
            _ => return Err(why_over(group).await),
        }
        if is_asking {
            prompt.show()?;
        }
        tokio::select! {
            event = group.next_event() => match event {
                // A restored group has no relay until it joins, and that event may still be queued.
                Event::Connection { error: Some(error), .. } if error.reason != "noRelay" => {
                    prompt.end_line();
                    check_connection(Some(error), output)?;
                }
                Event::Resync => group.receive().await?,
                _ => {}
            },
            answer = WORDS.answer(lines, output), if is_asking => {
                is_asking = false;
                prompt.answered();
                if !answer? {
                    give_up(group).await?;
                    return Err(Failure::new("words-different", Exit::Refused));
                }
                group.api.words_same(group.args()).await?;
            }
            () = &mut end => return Err(stays_pending()),
        }
    }
}

/// Reports the join once the relay has this device's announcement. The members need its prekeys
/// before they can write with forward secrecy or pass a history on.
async fn print_joined(
    group: &OpenGroup<'_>,
    view: &view::GroupView,
    end: impl Future<Output = ()>,
) -> Result<(), Failure> {
    tokio::select! {
        _ = group.flush() => {}
        () = end => {}
    }
    group.output.print(Report::Joined {
        group: group.id.clone(),
        members: view.members.len(),
    })
}

/// Prints the four words, and whether the relay has the request.
async fn print_request(group: &OpenGroup<'_>) -> Result<(), Failure> {
    let deadline = Instant::now() + WORDS_TIMEOUT;
    while let Some(JoinView { words, .. }) = group.view().await?.join {
        if !words.is_empty() {
            group.output.print(Report::Words { words })?;
            break;
        } else if Instant::now() >= deadline {
            return Err(Failure::new("words-slow", Exit::TimedOut));
        }
        sleep(POLL_INTERVAL).await;
    }
    // An empty outbox doesn't mean that the relay has the request: it may have refused it.
    let is_answered = async {
        // Once admitted, the outbox holds its copies until the words are compared.
        let is_pending = |view: view::GroupView| view.status == GroupStatus::PendingJoin;
        while group.view().await.is_ok_and(is_pending) {
            sleep(POLL_INTERVAL).await;
        }
    };
    tokio::select! {
        _ = group.flush() => {}
        () = is_answered => {}
    }
    let view = group.view().await?;
    if view.status != GroupStatus::PendingJoin {
        return Ok(());
    }
    view.join.as_ref().map_or(Ok(()), check_refusal)?;
    let on_relay = view
        .join
        .is_some_and(|join| join.progress == JoinProgress::OnRelay);
    group.output.print(Report::Pending {
        group: view.id,
        on_relay,
    })
}

/// How far the join is, if that has changed.
async fn new_progress(
    group: &OpenGroup<'_>,
    join: &JoinView,
    printed: &mut Option<Report>,
) -> Result<Option<Report>, Failure> {
    check_refusal(join)?;
    let (state, error) = match join.progress {
        JoinProgress::Queued => ("queued", group.outbox(None).await?.error),
        // It comes and goes with each attempt, which is no news for a person.
        JoinProgress::Sending if !group.output.json => return Ok(None),
        JoinProgress::Sending => ("sending", None),
        JoinProgress::OnRelay => ("on_relay", None),
        JoinProgress::Refused => ("refused", None),
        JoinProgress::Admitted => ("admitted", None),
    };
    let report = Report::JoinProgress {
        group: group.id.clone(),
        state,
        reason: error.map(|error| error.reason),
    };
    let is_new = printed.replace(report.clone()).as_ref() != Some(&report);
    Ok(is_new.then_some(report))
}

fn check_refusal(join: &JoinView) -> Result<(), Failure> {
    match (join.progress, join.refusal) {
        (JoinProgress::Refused, Some(reason)) => {
            let exit = match reason {
                JoinRefusal::Declined | JoinRefusal::Used => Exit::Refused,
                JoinRefusal::Closed => Exit::TimedOut,
            };
            Err(Failure::new("join-refused", exit).with("reason", json!(reason)))
        }
        (JoinProgress::Refused, None) => Err(Failure::new("join-refused-by-relay", Exit::Relay)),
        _ => Ok(()),
    }
}

/// Why this device isn't in the group.
async fn why_over(group: &OpenGroup<'_>) -> Failure {
    let code = match group.view_after_end().await.map(|view| view.status_reason) {
        Ok(Some(StatusReason::Removed)) => "join-removed",
        Ok(Some(StatusReason::AdmissionVoid)) => "join-void",
        Ok(Some(StatusReason::GroupFull)) => "join-group-full",
        Ok(Some(StatusReason::Destroyed)) => "join-destroyed",
        _ => "join-over",
    };
    Failure::new(code, Exit::Group)
}

fn no_join_waiting() -> Failure {
    Failure::new("no-join-waiting", Exit::Group)
}
