//! The result of one run.

use std::collections::BTreeMap;

/// What happened in one history.
///
/// The counts show which features the history has used. A simulation leaves a count at zero if its
/// tests don't need it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct History {
    /// The first rule that was broken, if any.
    pub(crate) violation: Option<String>,
    /// The trace up to the violation, if it was asked for.
    pub(crate) log: Vec<String>,
    /// Drains of a device.
    pub(crate) steps: u64,
    /// Pushes of more than one copy.
    pub(crate) batches: u64,
    /// Prekeys that were replaced.
    pub(crate) rotations: u64,
    /// Copies that were pushed in a wrapper.
    pub(crate) wrapped: u64,
    /// Wrappers that took two pushes.
    pub(crate) splits: u64,
    /// How often a stolen store was tried on a wrapper to an erased prekey.
    pub(crate) locked: u64,
    /// How many arrivals of a text at a member the judge demanded.
    pub(crate) deliveries: u64,
    /// Messages that a recipient showed before the faults stopped.
    pub(crate) shown_under_faults: u64,
    /// Blobs that a relay acknowledged and lost.
    pub(crate) lost: u64,
    /// Whether the delivery simulation started some devices from the store of an earlier release.
    pub(crate) is_mixed: bool,
    /// How often each fault, outcome and exception of a year occurred.
    pub(crate) counts: BTreeMap<&'static str, u64>,
}
