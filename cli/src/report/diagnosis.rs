//! The conclusion that `doctor` prints.

use sealpost_client::view::{
    RelayCheck, RelayRejection, RelayTestCommand, RelayTestStep, RelayTestStepName,
};
use serde::Serialize;

/// The first step of a relay test that failed, and its likely cause.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct DiagnosisReport {
    ok: bool,
    step: Option<RelayTestStepName>,
    failure: Option<String>,
    cause: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    door: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    program: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    clock_ahead_ms: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    clock_of: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    mended_at: Option<&'static str>,
    commands: Vec<RelayTestCommand>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    relay_private: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    full_inboxes: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rejection: Option<RelayRejection>,
    #[serde(skip_serializing_if = "Option::is_none")]
    recipient: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    proxied: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    websocket: bool,
    /// Whether the group's diagnosis has found a problem, whatever this relay's test has.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    group_warnings: bool,
}

impl DiagnosisReport {
    pub(crate) fn new(failed: Option<&RelayTestStep>) -> Self {
        let cause = failed.and_then(|step| step.cause.as_ref());
        Self {
            ok: failed.is_none(),
            step: failed.map(|step| step.name),
            failure: failed.and_then(|step| step.code.clone()),
            cause: cause.map(|cause| cause.code.clone()),
            door: cause.and_then(|cause| cause.door.clone()),
            program: cause.and_then(|cause| cause.program.clone()),
            clock_ahead_ms: cause.and_then(|cause| cause.clock_ahead_ms),
            clock_of: cause.and_then(|cause| cause.clock_of.clone()),
            mended_at: cause.map(|cause| if cause.at_relay { "relay" } else { "here" }),
            commands: cause
                .map(|cause| cause.all_commands.clone())
                .unwrap_or_default(),
            relay_private: false,
            full_inboxes: None,
            rejection: None,
            recipient: None,
            proxied: false,
            websocket: false,
            group_warnings: false,
        }
    }

    pub(crate) fn with_group_warnings(self, group_warnings: bool) -> Self {
        Self {
            group_warnings,
            ..self
        }
    }

    pub(crate) fn with_check(self, check: &RelayCheck) -> Self {
        let obstacle = check.obstacle.as_ref();
        Self {
            ok: self.ok && obstacle.is_none() && check.outside_failure.is_none(),
            proxied: check.is_proxied,
            websocket: check.uses_websocket,
            relay_private: check.is_private,
            full_inboxes: Some(check.full_inboxes).filter(|count| *count > 0),
            rejection: obstacle.map(|obstacle| obstacle.rejection),
            recipient: obstacle.and_then(|obstacle| obstacle.name.clone()),
            ..self
        }
    }
}
