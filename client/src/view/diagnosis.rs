//! The API types for the test of a whole group.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::{GroupRelayView, RelayTestCause};

/// Which of a group's computers reach which relay, and what would follow if one went off.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct GroupDiagnosis {
    /// The relays in use, in order of preference.
    pub relays: Vec<RelayDiagnosis>,
    /// The names of the members that answered on no relay. They are off, need an update, or
    /// share no relay with this computer.
    pub silent: Vec<String>,
    /// One entry for each working relay whose loss would leave at least two computers.
    pub outages: Vec<Outage>,
}

/// The test of one of a group's relays.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayDiagnosis {
    /// The relay.
    pub relay: GroupRelayView,
    /// Why this computer can't use it or, if it runs here, why others can't.
    pub cause: Option<RelayTestCause>,
    /// The names of the computers that are known to reach it, including this one.
    pub reached_by: Vec<String>,
    /// The names of the members that answered on another relay, but not on this working one.
    pub missed_by: Vec<String>,
}

/// Who could still talk without one relay, and without the computer that hosts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    /// The relay's name.
    pub off: String,
    /// The names of the computers that would still have a relay in common, set by set.
    pub talking: Vec<Vec<String>>,
    /// The names of the computers that would have none in common with any other.
    pub cut_off: Vec<String>,
    /// False if two other computers may share a relay that this one couldn't test.
    pub is_certain: bool,
}
