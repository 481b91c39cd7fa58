//! The API types for the progress and result of a relay test.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::RelayCheck;
use crate::error::Error;

/// The answer of `test_relay`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayTestStarted {
    /// Names the run in the events that follow.
    pub run: u32,
}

/// The payload of the event `relay-test`: all steps of a run as they are now.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayTestView {
    /// The run.
    pub run: u32,
    /// The steps, in the order in which they are taken.
    pub steps: Vec<RelayTestStep>,
    /// Whether nothing will change any more.
    pub done: bool,
    /// What the relay says of itself and of the group. Known once the test is done.
    #[serde(flatten)]
    pub check: RelayCheck,
}

/// One step of a test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayTestStep {
    /// What is tested.
    pub name: RelayTestStepName,
    /// How far it is.
    pub state: RelayTestState,
    /// How long it took.
    pub ms: Option<u32>,
    /// What is wrong; its sentences stand under `relay-test-<code>`.
    pub code: Option<String>,
    /// What is likely to be behind it.
    pub cause: Option<RelayTestCause>,
}

/// What is likely to be behind a failed step, and what mends it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayTestCause {
    /// Its stable name; its sentences stand under `cause-<code>`.
    pub code: String,
    /// Which of the relay's ports it is about: `receive`, `push` or `web`.
    pub door: Option<String>,
    /// What kind of program answers there.
    pub program: Option<String>,
    /// By how much this computer's clock is ahead, in minutes.
    pub clock_ahead_minutes: Option<i32>,
    /// Whose clock is off: `here`, `relay` or `either`.
    pub clock_of: Option<String>,
    /// Whether it is mended on the relay's computer, and not on this one.
    pub at_relay: bool,
    /// Commands that mend it, or show more.
    pub commands: Vec<RelayTestCommand>,
    /// The commands for every system: the relay's computer may run another one.
    #[ts(skip)]
    pub all_commands: Vec<RelayTestCommand>,
    /// By how much this computer's clock is ahead.
    #[ts(skip)]
    pub clock_ahead_ms: Option<i64>,
    /// The cause as an error.
    #[ts(skip)]
    pub error: Option<Error>,
}

/// A command for one operating system.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayTestCommand {
    /// `linux`, `windows` or `macos`.
    pub system: String,
    /// What to type.
    pub command: String,
}

/// What a step tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum RelayTestStepName {
    /// Whether this computer's clock is right.
    Clock,
    /// Whether the relay's name leads to an address.
    LookUp,
    /// Whether something answers at the port for receiving.
    Connect,
    /// Whether it speaks a version of this app.
    Protocol,
    /// Whether it is the relay whose key the address names.
    Key,
    /// Whether something answers at the port for sending.
    PushPort,
    /// Whether it takes a message.
    Push,
    /// Whether it hands the message out.
    Receive,
    /// Whether this device reaches itself over it.
    Own,
    /// Whether its door for phones is open.
    Web,
}

/// How far a step is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum RelayTestState {
    /// An earlier step is not done yet.
    Waiting,
    /// On the way.
    Running,
    /// All is well.
    Ok,
    /// Something is wrong.
    Failed,
    /// Can't be tested here, or an earlier step failed.
    Skipped,
}
