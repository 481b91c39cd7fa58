//! Decides what it means that none of several relays serves a download's next chunk.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::TransferId;

use super::{Failure, Fault, FileRelay};

/// How often a member is asked again because its upload is on no relay that this device reaches.
const REPEATS_MAX: u32 = 2;

const UNKNOWN: Fault = Fault::Rejected(Rejection::TransferUnknown);
const CANCELLED: Fault = Fault::Rejected(Rejection::TransferCancelled);
const RELEASED: Fault = Fault::Rejected(Rejection::TransferReleased);
const DAMAGED: Fault = Fault::Failed(Failure::Damaged);

/// What a download remembers from one search of the relays to the next.
#[derive(Default)]
pub(crate) struct Search {
    /// The uploads of which a relay has served a bad chunk.
    damaged: Vec<(TransferId, NoisePublic)>,
    is_incomplete: bool,
    repeats: u32,
}

impl Search {
    pub(crate) fn handle_damaged(&mut self, upload: TransferId, relay: NoisePublic) {
        self.damaged.push((upload, relay));
    }

    pub(crate) fn is_damaged(&self, upload: TransferId, relay: NoisePublic) -> bool {
        self.damaged.contains(&(upload, relay))
    }

    /// Records that the download has a relay to read from.
    pub(crate) const fn handle_found(&mut self) {
        self.is_incomplete = false;
    }

    /// Combines the faults of all relays into the download's.
    pub(crate) fn handle_missed(&mut self, faults: &[(FileRelay, Fault)]) -> Fault {
        let all = || faults.iter().map(|(_, fault)| *fault);
        let has = |wanted| all().any(|fault| fault == wanted);
        self.is_incomplete = has(Fault::Connection) || has(Fault::Rejected(Rejection::Unavailable));
        // A sender cancels on every relay, or only on home if it is old. One other relay's word
        // mustn't end a download whose upload may be about to begin.
        let is_cancelled = faults.iter().any(|(relay, fault)| {
            *fault == CANCELLED && (relay.is_home || !(has(UNKNOWN) || has(Fault::Stalled)))
        });
        if is_cancelled {
            return CANCELLED;
        }
        let known = [RELEASED, Fault::Stalled, DAMAGED, UNKNOWN]
            .into_iter()
            .find(|fault| has(*fault));
        if known == Some(DAMAGED) {
            // The download fails now, and the user's retry gives those relays another chance.
            self.damaged.clear();
        }
        known.unwrap_or_else(|| Fault::most_hopeful(all()))
    }

    /// Whether a relay that may have the upload didn't answer the last search.
    pub(crate) const fn is_incomplete(&self) -> bool {
        self.is_incomplete
    }

    /// Records that a member's upload is out of reach. Returns whether to ask that member again,
    /// which is limited because every request costs it an upload.
    pub(crate) const fn handle_out_of_reach(&mut self) -> bool {
        self.repeats = (self.repeats + 1) % (REPEATS_MAX + 1);
        self.repeats != 0
    }
}

#[cfg(test)]
mod tests {
    use super::super::placement::tests::relays;
    use super::Fault::{Connection, Stalled};
    use super::*;

    #[test]
    fn faults_of_home_and_two_other_relays_are_combined() {
        let too_old = Fault::Failed(Failure::RelayTooOld);
        for (faults, expected, is_incomplete) in [
            ([UNKNOWN, UNKNOWN, too_old], UNKNOWN, false),
            ([Connection, UNKNOWN, UNKNOWN], UNKNOWN, true),
            ([too_old, Connection, Connection], Connection, true),
            ([too_old; 3], too_old, false),
            ([CANCELLED, UNKNOWN, UNKNOWN], CANCELLED, false),
            ([Connection, CANCELLED, CANCELLED], CANCELLED, true),
            ([UNKNOWN, CANCELLED, UNKNOWN], UNKNOWN, false),
            ([Stalled, RELEASED, UNKNOWN], RELEASED, false),
            ([DAMAGED, Stalled, UNKNOWN], Stalled, false),
            ([UNKNOWN, DAMAGED, UNKNOWN], DAMAGED, false),
        ] {
            let mut search = Search::default();
            let fault = search.handle_missed(&Vec::from_iter(relays().into_iter().zip(faults)));
            assert_eq!(
                (fault, search.is_incomplete()),
                (expected, is_incomplete),
                "{faults:?}"
            );
        }
    }
}
