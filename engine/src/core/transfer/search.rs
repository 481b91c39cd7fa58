//! Decides what it means that none of several relays serves a download's next chunk.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::TransferId;

use super::{Failure, Fault, FileRelay};
use crate::core::timing::{FIRST_UPLOAD_WAIT_MS, UNREACHED_UPLOAD_WAIT_MS_MAX, doubled_ms};

/// How often a member is asked again at once, if its upload is on no relay that this device reaches.
const QUICK_REPEATS: u32 = 2;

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
    repeated_at_ms: u64,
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
    /// which happens ever more rarely because every request costs it an upload.
    pub(crate) fn handle_out_of_reach(&mut self, now_ms: u64) -> bool {
        let delay_ms = self.repeats.checked_sub(QUICK_REPEATS).map_or(0, |times| {
            doubled_ms(FIRST_UPLOAD_WAIT_MS, times, UNREACHED_UPLOAD_WAIT_MS_MAX)
        });
        let is_due = now_ms.abs_diff(self.repeated_at_ms) >= delay_ms;
        if is_due {
            (self.repeats, self.repeated_at_ms) = (self.repeats.saturating_add(1), now_ms);
        }
        is_due
    }

    /// Records that the user has asked for another attempt.
    pub(crate) const fn handle_retry(&mut self) {
        self.repeats = 0;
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

    #[test]
    fn member_out_of_reach_is_asked_twice_at_once_and_then_ever_more_rarely() {
        let mut search = Search::default();
        let minutes = [0, 0, 0, 9, 10, 29, 30];
        let repeats = minutes.map(|minute| search.handle_out_of_reach(minute * 60_000));
        assert_eq!(repeats, [true, true, false, false, true, false, true]);
        search.handle_retry();
        assert!(search.handle_out_of_reach(30 * 60_000));
    }
}
