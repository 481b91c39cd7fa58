//! The test of a relay in named steps.
//!
//! Owns the number of a run and what the window is told of it. The steps, and what is likely to
//! be wrong, are the engine's.

use std::sync::Arc;

use sealpost_engine::core::status::Status;
use sealpost_engine::relay_test::{
    Cause, Door, MendedAt, RelayExam, RelayStep, RelayStepReport, RelayStepState, System,
};
use sealpost_engine::test_relay;

use super::Controller;
use super::group::read_address;
use crate::app_error::{AppError, AppErrorCode};
use crate::view::{
    RelayTestCause, RelayTestCommand, RelayTestStarted, RelayTestState, RelayTestStep,
    RelayTestStepName, RelayTestView, TestRelay,
};

impl Controller {
    /// Begins to test a relay; what becomes of it comes in events. A new test ends an older
    /// one.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `relay-address-invalid`; `relay-needed` for a group without a relay.
    pub fn test_relay(&self, args: &TestRelay) -> Result<RelayTestStarted, AppError> {
        let exam = match args {
            TestRelay::Group { group } => self.exam_of(group)?,
            TestRelay::Address { address } => RelayExam::of(read_address(address)?),
        };
        let mut state = self.state();
        state.relay_tests = state.relay_tests.wrapping_add(1);
        let run = state.relay_tests;
        drop(state);
        let controller = self.clone();
        tokio::spawn(async move {
            let mut view = beginning(run);
            let told = controller.clone();
            // The result is in the steps already.
            let _ = test_relay(&exam, |report| {
                take(&mut view, report, &exam);
                told.tell_relay_test(&view);
            })
            .await;
            finish(&mut view);
            controller.tell_relay_test(&view);
        });
        Ok(RelayTestStarted { run })
    }

    /// The relay of a group, over which a member delivers to itself as well.
    fn exam_of(&self, group: &str) -> Result<RelayExam, AppError> {
        let engine = self.engine(group)?;
        let relay = engine.relay_places().ok_or(AppErrorCode::RelayNeeded)?;
        let now_ms = self.now_ms();
        let state = self.state();
        let known = state.groups.get(group);
        let clock = known.map(|group| group.clock.off_ms(now_ms));
        Ok(RelayExam {
            messages_off_ms: clock.flatten(),
            clock: Arc::clone(&self.shared.setup.clock),
            own: (engine.status() == Status::Member).then_some(engine),
            ..RelayExam::of(relay.current().clone())
        })
    }

    /// Tells the window, unless a newer test has begun.
    fn tell_relay_test(&self, view: &RelayTestView) {
        if self.state().relay_tests == view.run {
            self.window().emit_relay_test(view);
        }
    }
}

fn beginning(run: u32) -> RelayTestView {
    RelayTestView {
        run,
        steps: RelayStep::ALL.map(name_of).map(waiting).to_vec(),
        done: false,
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
    let commands = exam.mends(cause, System::here()).into_iter();
    let commands = commands.filter(|remedy| remedy.system == System::here());
    let commands = commands.map(|mend| RelayTestCommand {
        system: mend.system.code(),
        command: mend.command,
    });
    let (ahead_ms, of) = match cause {
        Cause::ClockOff { ahead_ms, of } => (Some(ahead_ms), Some(of.code())),
        _ => (None, None),
    };
    let program = match cause {
        Cause::OtherProgram { program, .. } => Some(program.code()),
        _ => None,
    };
    let minutes = |ahead_ms: i64| {
        let minutes = ahead_ms / 60_000;
        i32::try_from(minutes).unwrap_or(if minutes < 0 { i32::MIN } else { i32::MAX })
    };
    RelayTestCause {
        code: cause.code(),
        door: cause.door().map(Door::code),
        program,
        clock_ahead_minutes: ahead_ms.map(minutes),
        clock_of: of,
        at_relay: cause.mended_at() == MendedAt::Relay,
        commands: commands.collect(),
    }
}

/// Takes over what the engine says of a step.
fn take(view: &mut RelayTestView, report: RelayStepReport, exam: &RelayExam) {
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
            step.cause = Some(cause_view(cause, exam));
            (RelayTestState::Failed, Some(took), Some(failure.code()))
        }
        RelayStepState::Skipped => (RelayTestState::Skipped, None, None),
    };
    step.state = state;
    step.ms = took.map(|took| u32::try_from(took.as_millis()).unwrap_or(u32::MAX));
    step.code = code;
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
