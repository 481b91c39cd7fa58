//! The rules of the whole machine, one test each.

mod absence;
mod conversing;
mod copies;
mod destroying;
mod destroying_at_random;
mod ending;
mod held;
mod keeping;
mod kept_copies;
mod last_place;
mod mail;
mod manifests;
mod naming;
mod pairing;
mod pairing_adversaries;
mod pairing_refusals;
mod pairing_restarts;
mod pairing_states;
mod pins;
mod progress;
mod receiving;
mod relay_access;
mod relays;
mod repairing;
mod running_ahead;
mod sending;
mod several_sessions;
mod silence;
mod upgrading;
mod void;

impl super::Device {
    /// Returns the basic parts, with which the tests of another part run that part alone.
    pub(in crate::core) fn into_context(self) -> crate::core::group::context::Context {
        self.cx
    }
}
