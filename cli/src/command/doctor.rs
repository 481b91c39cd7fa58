//! `doctor`: tests the route to a relay step by step and names the likely cause of a failure.
//!
//! With an address or an invitation it needs no profile, so a failed pairing can be examined on
//! both sides. Without one it tests the group's relay, and the device delivers to itself too.

use sealpost_client::ErrorCode;
use sealpost_client::doctor::RelayTest;
use sealpost_client::event::Event;
use sealpost_client::view::{
    self, Obstacle, RelayCheck, RelayRejection, RelayTestCause, RelayTestState, RelayTestStep,
    RelayTestView,
};
use serde_json::Value;

use crate::arguments::Doctor;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::output::Output;
use crate::report::{DiagnosisReport, Report};

pub(super) async fn run(cli: &Invocation, doctor: &Doctor) -> Result<(), Failure> {
    let mut steps = Steps {
        output: cli.output,
        finished: Vec::new(),
        check: RelayCheck::default(),
        printed: Ok(()),
    };
    if let Some(address) = &doctor.address {
        RelayTest::of_address(address, doctor.web.as_deref())?
            .run(0, |test| steps.update(test))
            .await;
    } else {
        test_group(cli, doctor, &mut steps).await?;
    }
    steps.printed?;
    let failed = steps
        .finished
        .iter()
        .find(|step| step.state == RelayTestState::Failed);
    let cause = failed.and_then(|step| step.cause.as_ref());
    let diagnosis = DiagnosisReport::new(failed).with_check(&steps.check);
    let obstacle = steps.check.obstacle;
    let outside_failure = steps.check.outside_failure;
    let has_text = obstacle.is_none()
        && outside_failure.is_none()
        && cause.is_none_or(|cause| !cause.all_commands.is_empty());
    for (applies, note) in [
        (steps.check.is_proxied, "relay-proxied"),
        (steps.check.uses_websocket, "relay-websocket"),
        (steps.check.is_private, "relay-private"),
    ] {
        if applies && !cli.output.json {
            cli.output.note(note, &Value::Null);
        }
    }
    if cli.output.json || has_text {
        cli.output.print(Report::Diagnosis(diagnosis))?;
    }
    // Scripts know a full relay by the code of the step that it fails.
    let cause = cause.filter(|cause| {
        let is_full = |obstacle: &Obstacle| obstacle.rejection == RelayRejection::RelayFull;
        obstacle
            .as_ref()
            .is_none_or(|obstacle| is_full(obstacle) && cause.code == "relayFull")
    });
    cause
        .map(failure)
        .or(obstacle.map(Failure::from))
        .or(outside_failure.map(Failure::from))
        .map_or(Ok(()), Err)
}

/// Lists the group's relays if it has several, and tests one of them.
async fn test_group(cli: &Invocation, doctor: &Doctor, steps: &mut Steps) -> Result<(), Failure> {
    let group = cli.group(doctor.group.as_ref()).await?;
    if let Some(list) = super::group_relays::check_several(&group).await? {
        cli.output.print(Report::GroupRelays {
            group: group.id.clone(),
            list: list.into(),
            told: None,
        })?;
    }
    let args = || view::TestRelay::Group {
        group: group.id.clone(),
        web: doctor.web.clone(),
    };
    group.api.test_relay(args()).await?;
    loop {
        match group.next_event().await {
            Event::RelayTest(test) => {
                steps.update(&test);
                if test.done {
                    return Ok(());
                }
            }
            Event::Resync => drop(group.api.test_relay(args()).await?),
            _ => {}
        }
    }
}

/// Prints each step once, when it has finished.
struct Steps {
    output: Output,
    finished: Vec<RelayTestStep>,
    check: RelayCheck,
    printed: Result<(), Failure>,
}

impl Steps {
    fn update(&mut self, test: &RelayTestView) {
        self.check.clone_from(&test.check);
        for step in &test.steps {
            let is_finished = !matches!(
                step.state,
                RelayTestState::Waiting | RelayTestState::Running
            );
            if is_finished
                && self.printed.is_ok()
                && self.finished.iter().all(|known| known.name != step.name)
            {
                self.finished.push(step.clone());
                self.printed = self.output.print(Report::RelayStep {
                    step: step.name,
                    state: step.state,
                    took_ms: step.ms,
                    failure: step.code.clone(),
                    cause: step.cause.as_ref().map(|cause| cause.code.clone()),
                });
            }
        }
    }
}

pub(crate) fn failure(cause: &RelayTestCause) -> Failure {
    let minutes = cause.clock_ahead_minutes.unwrap_or_default();
    let (count, unit) = match minutes.unsigned_abs() {
        minutes @ 1_440.. => (minutes / 1_440, "day"),
        minutes @ 60.. => (minutes / 60, "hour"),
        minutes => (minutes, "minute"),
    };
    Failure::from(
        cause
            .error
            .clone()
            .unwrap_or_else(|| ErrorCode::RelayTestFailed.into()),
    )
    .with("port", cause.door.clone())
    .with("program", cause.program.clone())
    .with("of", cause.clock_of.clone())
    .with("behind", minutes < 0)
    .with("count", count)
    .with("unit", unit)
}
