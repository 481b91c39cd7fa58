//! `doctor`: tests the route to a relay step by step and names the likely cause of a failure.
//!
//! With an address or an invitation it needs no profile, so a failed pairing can be examined on
//! both sides. Without one it tests the group's main relay, and the device delivers to itself too.
//! That test decides the exit code. The group's other relays and members can only add warnings.

use sealpost_client::doctor::RelayTest;
use sealpost_client::event::Event;
use sealpost_client::view::{
    self, Obstacle, RelayCheck, RelayRejection, RelayTestState, RelayTestStep, RelayTestView,
};
use serde_json::Value;

use super::group_relays::{check_unless_one_server, is_worth_listing, main_relay};
use crate::arguments::Doctor;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::report::{DiagnosisReport, GroupDiagnosisReport, Report};

pub(super) async fn run(cli: &Invocation, doctor: &Doctor) -> Result<(), Failure> {
    let mut steps = Steps {
        output: cli.output,
        finished: Vec::new(),
        check: RelayCheck::default(),
        printed: Ok(()),
    };
    let findings = if let Some(address) = &doctor.address {
        RelayTest::of_address(address, doctor.web.as_deref())?
            .run(0, |test| steps.update(test))
            .await;
        GroupFindings::default()
    } else {
        test_group(cli, doctor, &mut steps).await?
    };
    steps.printed?;
    let failed = steps
        .finished
        .iter()
        .find(|step| step.state == RelayTestState::Failed);
    let cause = failed.and_then(|step| step.cause.as_ref());
    let diagnosis = DiagnosisReport::new(failed)
        .with_check(&steps.check)
        .with_group_warnings(findings.has_warnings);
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
        .map(|cause| Failure::from(cause).with("name", findings.main_name))
        .or(obstacle.map(Failure::from))
        .or(outside_failure.map(Failure::from))
        .map_or(Ok(()), Err)
}

/// What the test of a group adds to that of its main relay.
#[derive(Default)]
struct GroupFindings {
    main_name: Option<String>,
    has_warnings: bool,
}

/// Tests the group's main relay step by step, and the whole group unless it simply uses one server.
async fn test_group(
    cli: &Invocation,
    doctor: &Doctor,
    steps: &mut Steps,
) -> Result<GroupFindings, Failure> {
    let group = cli.group(doctor.group.as_ref()).await?;
    let Some(list) = check_unless_one_server(&group).await? else {
        test_main_relay(&group, doctor, steps).await?;
        return Ok(GroupFindings::default());
    };
    let mut findings = GroupFindings {
        main_name: main_relay(&list.relays).map(|relay| relay.name.clone()),
        has_warnings: false,
    };
    if is_worth_listing(&list) {
        cli.output.print(Report::GroupRelays {
            group: group.id.clone(),
            list: list.into(),
            told: None,
        })?;
    }
    let (tested, diagnosis) = tokio::join!(
        test_main_relay(&group, doctor, steps),
        group.api.diagnose_group(group.args()),
    );
    tested?;
    let diagnosis = diagnosis.unwrap_or_else(|error| {
        cli.output.warn(&error.into(), "plain");
        view::GroupDiagnosis::default()
    });
    if !diagnosis.relays.is_empty() {
        let report = GroupDiagnosisReport::from(diagnosis);
        findings.has_warnings = report.has_warnings();
        cli.output.print(Report::GroupDiagnosis(report))?;
    }
    Ok(findings)
}

async fn test_main_relay(
    group: &OpenGroup<'_>,
    doctor: &Doctor,
    steps: &mut Steps,
) -> Result<(), Failure> {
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
