//! Presents the engine's relay diagnostics as a list of named steps.

use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::core::status::{ConnectFailure, Status};
use sealpost_engine::doctor::{
    Cause, ClockWitnesses, Door, MendedAt, Program, RelayExam, RelayStep, RelayStepReport,
    RelayStepState, System,
};
use sealpost_engine::group::Engine;
use sealpost_engine::link::{LinkFailure, RelayUrl};
use sealpost_engine::net;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface;

use super::hosted::{Host, Hosts, cause_of_error, cause_without_test, set_commands};
use crate::context::Context;
use crate::error::{Error, ErrorCode, connection_error, session_fault};
use crate::groups::invitation::parse_invitation;
use crate::groups::relays::{listed, main_relay};
use crate::groups::{Groups, check_relay, read_address};
use crate::relay::EmbeddedRelay;
use crate::view::{
    RelayCheck, RelayTestCause, RelayTestState, RelayTestStep, RelayTestStepName, RelayTestView,
};

/// How many of the newest messages are compared with this computer's clock.
const CLOCK_MESSAGES: usize = 200;

/// Whether a relay answers with the key in its address. Shows it no key of this device.
pub async fn probe(relay: &RelayAddress) -> Option<Error> {
    connection_error(sealpost_engine::probe_relay(relay).await, Some(relay))
}

/// A relay test that is ready to run.
pub struct RelayTest {
    exam: RelayExam,
    /// The group that it is for.
    group: Option<Engine>,
    /// The app in which the relay runs, unless it is a server.
    host: Option<Host>,
    /// Why the relay, which runs in this app, can't be reached from outside.
    outside_failure: Option<Error>,
}

impl RelayTest {
    /// The test of a relay by its address, or by an invitation that names it. Needs no profile.
    ///
    /// # Errors
    ///
    /// `relay-address-invalid`, `code-relay-invalid`.
    pub fn of_address(text: &str, web: Option<&str>) -> Result<Self, Error> {
        let web = web.map(RelayUrl::read_typed).transpose()?;
        let invited = match parse_invitation(text) {
            Err(error) if error.reason == "upstream" => return Err(error),
            parsed => parsed.ok().and_then(|found| found.relay),
        };
        let relay = invited.map_or_else(|| read_address(text), Ok)?;
        Ok(Self {
            exam: RelayExam {
                web,
                ..RelayExam::of(relay)
            },
            group: None,
            host: None,
            outside_failure: None,
        })
    }

    /// The test of a group's relay, over which a member also delivers to itself.
    pub(crate) async fn of_group(
        context: &Context,
        groups: &Groups,
        embedded: &EmbeddedRelay,
        group: &str,
        web: Option<&str>,
    ) -> Result<Self, Error> {
        let web = web.map(RelayUrl::read_typed).transpose()?;
        let engine = groups.engine(group)?;
        let (relay, hosts) = (main_relay(&engine)?, Hosts::new(groups, embedded, group)?);
        let key = *relay.public_key();
        let host = listed(&engine, key).and_then(|relay| hosts.of(&relay));
        let relay = hosts.stopped_address(key).unwrap_or(relay);
        let is_member = engine.status() == Status::Member;
        if is_member {
            groups.receive(Some(group)).await?;
        }
        let mut witnesses = ClockWitnesses::default();
        for message in engine
            .messages_before(None, CLOCK_MESSAGES)
            .await?
            .iter()
            .filter(|message| !message.own)
        {
            witnesses.handle(&message.author, message.sent_at_ms, message.stored_at_ms);
        }
        let is_here = embedded.public_key() == Some(key);
        Ok(Self {
            exam: RelayExam {
                relay,
                web,
                messages_off_ms: witnesses.off_ms(context.now_ms()),
                clock: Arc::clone(&context.setup.clock),
                own: is_member.then(|| engine.clone()),
            },
            group: Some(engine),
            host,
            outside_failure: embedded.view().outside.failure.filter(|_| is_here),
        })
    }

    /// Runs the test and reports all steps after each change.
    pub async fn run(self, run: u32, mut report: impl FnMut(&RelayTestView) + Send) {
        let mut view = beginning(run);
        let (exam, host, mut web_took) = (&self.exam, self.host.as_ref(), None);
        // The result is in the steps.
        let _ = sealpost_engine::test_relay(exam, |step| match (step.step, step.state) {
            // Any web server passes that step. One that the user has named must be the relay.
            (RelayStep::Web, RelayStepState::Passed { took }) if exam.web.is_some() => {
                web_took = Some(took);
            }
            _ => {
                take(&mut view, step, exam, host);
                report(&view);
            }
        })
        .await;
        if let Some((url, took)) = exam.web.as_ref().zip(web_took) {
            take(&mut view, check_web(url, took).await, exam, host);
            report(&view);
        }
        let is_reached = |step: &RelayTestStep| {
            step.name == RelayTestStepName::PushPort && step.state == RelayTestState::Ok
        };
        if view.steps.iter().any(is_reached) {
            view.check = check_relay(&exam.relay, self.group.as_ref()).await;
        }
        view.check.outside_failure = self.outside_failure;
        finish(&mut view);
        report(&view);
    }
}

/// Tests a relay without any group's keys, and returns the cause of the first step that fails.
pub(super) async fn first_cause(
    relay: RelayAddress,
    host: Option<&Host>,
) -> Option<RelayTestCause> {
    let exam = RelayExam::of(relay);
    let failed = sealpost_engine::test_relay(&exam, drop).await.err()?;
    Some(explain(failed.step, failed.cause, &exam, host))
}

fn explain(step: RelayStep, cause: Cause, exam: &RelayExam, host: Option<&Host>) -> RelayTestCause {
    refined_cause(step, cause, exam).unwrap_or_else(|| {
        let mut view = cause_view(cause, exam);
        if let Some(host) = host {
            host.correct(cause, &exam.relay, &mut view);
        }
        view
    })
}

/// Checks that requests and WebSocket upgrades reach a relay at `url`.
async fn check_web(url: &RelayUrl, took: Duration) -> RelayStepReport {
    let other_program = Cause::OtherProgram {
        door: Door::Web,
        program: Program::Http,
    };
    let failed = |failure: ConnectFailure, cause| RelayStepState::Failed {
        took,
        failure: failure.into(),
        cause,
    };
    let state = match net::check_web_port(url).await {
        Ok(()) => RelayStepState::Passed { took },
        Err(LinkFailure::SomethingElse) => failed(ConnectFailure::SomethingElse, other_program),
        Err(LinkFailure::Busy) => failed(ConnectFailure::Unavailable, Cause::RelayBusy),
        Err(_) => failed(ConnectFailure::Lost, Cause::CutOff),
    };
    let step = RelayStep::Web;
    RelayStepReport { step, state }
}

/// A more precise cause than the engine's, whose list of causes can't grow.
fn refined_cause(step: RelayStep, cause: Cause, exam: &RelayExam) -> Option<RelayTestCause> {
    let is_silent = cause == Cause::NoAnswer || matches!(cause, Cause::Firewall(_));
    let fault = match (step, &exam.web) {
        (RelayStep::Web, Some(url)) => net::path_fault(url.host(), url.port()),
        (RelayStep::Connect | RelayStep::PushPort, _) => session_fault(&exam.relay, is_silent),
        _ => None,
    };
    let is_shared = cause == Cause::NoAnswer && exam.relay.ip().is_some_and(interface::is_shared);
    let of_path = fault.map(|fault| cause_of_error(fault.code(), fault.into()));
    of_path.or_else(|| is_shared.then(|| cause_without_test("sharedAddress")))
}

fn beginning(run: u32) -> RelayTestView {
    RelayTestView {
        run,
        steps: RelayStep::ALL.map(name_of).map(waiting).to_vec(),
        done: false,
        check: RelayCheck::default(),
    }
}

const fn name_of(step: RelayStep) -> RelayTestStepName {
    match step {
        RelayStep::Clock => RelayTestStepName::Clock,
        RelayStep::LookUp => RelayTestStepName::LookUp,
        RelayStep::Connect => RelayTestStepName::Connect,
        RelayStep::Protocol => RelayTestStepName::Protocol,
        RelayStep::Key => RelayTestStepName::Key,
        RelayStep::PushPort => RelayTestStepName::PushPort,
        RelayStep::Push => RelayTestStepName::Push,
        RelayStep::Receive => RelayTestStepName::Receive,
        RelayStep::Own => RelayTestStepName::Own,
        RelayStep::Web => RelayTestStepName::Web,
    }
}

fn waiting(name: RelayTestStepName) -> RelayTestStep {
    RelayTestStep {
        name,
        state: RelayTestState::Waiting,
        ms: None,
        code: None,
        cause: None,
    }
}

fn cause_view(cause: Cause, exam: &RelayExam) -> RelayTestCause {
    let mut error = Error::new(ErrorCode::RelayTestFailed).with_reason(cause.code());
    let (mut ahead_ms, mut clock_of, mut other_program) = (None, None, None);
    match cause {
        Cause::ClockOff { ahead_ms: ms, of } => {
            (ahead_ms, clock_of) = (Some(ms), Some(of.code().to_owned()))
        }
        Cause::OtherProgram { program, .. } => other_program = Some(program.code().to_owned()),
        Cause::Version { min, max } => {
            error = error.with_number("min", min).with_number("max", max)
        }
        _ => {}
    }
    let minutes =
        |ms: i64| i32::try_from(ms / 60_000).unwrap_or(if ms < 0 { i32::MIN } else { i32::MAX });
    let mut view = RelayTestCause {
        code: cause.code().to_owned(),
        door: cause.door().map(|door| door.code().to_owned()),
        program: other_program,
        clock_ahead_minutes: ahead_ms.map(minutes),
        clock_of,
        at_relay: cause.mended_at() == MendedAt::Relay,
        clock_ahead_ms: ahead_ms,
        error: Some(error),
        ..RelayTestCause::default()
    };
    set_commands(&mut view, exam.mends(cause, System::here()));
    view
}

/// Takes over what the engine says of a step.
fn take(view: &mut RelayTestView, report: RelayStepReport, exam: &RelayExam, host: Option<&Host>) {
    let name = name_of(report.step);
    let Some(step) = view.steps.iter_mut().find(|step| step.name == name) else {
        return;
    };
    let (state, took, code) = match report.state {
        RelayStepState::Running => (RelayTestState::Running, None, None),
        RelayStepState::Passed { took } => (RelayTestState::Ok, Some(took), None),
        RelayStepState::Failed {
            took,
            failure,
            cause,
        } => {
            step.cause = Some(explain(report.step, cause, exam, host));
            (RelayTestState::Failed, Some(took), Some(failure.code()))
        }
        RelayStepState::Skipped => (RelayTestState::Skipped, None, None),
    };
    step.state = state;
    step.ms = took.map(|took| u32::try_from(took.as_millis()).unwrap_or(u32::MAX));
    step.code = code.map(str::to_owned);
}

/// What was not reached will not be reached any more.
fn finish(view: &mut RelayTestView) {
    view.done = true;
    for step in &mut view.steps {
        if matches!(
            step.state,
            RelayTestState::Waiting | RelayTestState::Running
        ) {
            step.state = RelayTestState::Skipped;
        }
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoiseSecret;

    use super::*;

    #[test]
    fn remedies_name_the_blocked_ports_for_every_system() {
        let key = NoiseSecret::from_bytes([7; 32]).public();
        let relay = RelayAddress::new(key, "192.168.1.7", 7700, 7701).unwrap();
        let RelayTest { exam, .. } =
            RelayTest::of_address(&relay.to_text(), Some("192.168.1.7:9000")).unwrap();
        for (door, command) in [
            (Door::Push, "sudo ufw allow 7700,7701/tcp"),
            (Door::Web, "sudo ufw allow 9000/tcp"),
        ] {
            let commands = cause_view(Cause::Firewall(door), &exam).all_commands;
            assert!(commands.iter().any(|one| one.command.contains(command)));
            for system in ["linux", "windows", "macos"] {
                assert!(commands.iter().any(|one| one.system == system));
            }
        }
    }
}
