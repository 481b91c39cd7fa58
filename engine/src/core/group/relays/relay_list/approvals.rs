//! The local user's answers about the addresses of one member's relay.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::relay_statement::HostedRelay;

/// How many approvals, and how many refusals, are kept for addresses that are no longer stated.
const FORMER_MAX: usize = 4;

/// Whether each address is approved or declined, newest answer first. An answer is about exactly
/// one host and pair of ports.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Approvals(Vec<(RelayAddress, bool)>);

impl Approvals {
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&RelayAddress, bool)> {
        self.0.iter().map(|(address, answer)| (address, *answer))
    }

    pub(in crate::core) fn approved(&self) -> impl Iterator<Item = &RelayAddress> {
        self.iter()
            .filter_map(|(address, is_approved)| is_approved.then_some(address))
    }

    pub(in crate::core) fn is_approved(&self, address: &RelayAddress) -> bool {
        self.iter().any(|answer| answer == (address, true))
    }

    pub(in crate::core) fn is_declined(&self, address: &RelayAddress) -> bool {
        self.iter().any(|answer| answer == (address, false))
    }

    pub(in crate::core) fn answer(&mut self, address: RelayAddress, is_approved: bool) {
        self.0.retain(|(known, _)| *known != address);
        self.0.insert(0, (address, is_approved));
    }

    /// Forgets the oldest answers about the addresses that `hosted` doesn't state.
    pub(super) fn prune(&mut self, hosted: &HostedRelay) {
        let mut former = [0, 0];
        self.0.retain(|(address, is_approved)| {
            let count = &mut former[usize::from(*is_approved)];
            let is_stated = hosted.all_addresses().any(|stated| stated == address);
            *count += usize::from(!is_stated);
            is_stated || *count <= FORMER_MAX
        });
    }
}

impl FromIterator<(RelayAddress, bool)> for Approvals {
    fn from_iter<T: IntoIterator<Item = (RelayAddress, bool)>>(answers: T) -> Self {
        Self(answers.into_iter().collect())
    }
}
