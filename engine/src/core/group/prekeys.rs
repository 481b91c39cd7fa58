//! The rules for replacing and erasing prekeys, on which a group's forward secrecy rests.
//!
//! A device gives each other member a *prekey* of its own, to which that member
//! [wraps](sealpost_protocol::wrapper) its messages. `docs/wire/prekeys.md` explains the rules.
//!
//! Invariants:
//! - The clock only schedules rotations. It neither orders prekeys nor erases a secret.
//! - A member's prekey is only ever replaced by one of a higher generation.
//! - Only a member's signed message, or a wrapper for a held secret, leads to an announcement.

use std::collections::BTreeMap;

use rand_core::CryptoRng;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::wrapper::{Encapsulation, Prekey, PrekeyId, PrekeySecret, PrekeyStatus};

pub(in crate::core) use self::exchanges::Exchanges;

mod exchanges;
pub(crate) mod keyring;

/// The age at which a used prekey is replaced.
const ROTATION_AGE_MS: u64 = 3_600_000;

/// How long a rotation waits for the query that follows a wrapper. A new prekey makes the member
/// push its unconfirmed copies again, so it should get the answer first.
const QUERY_WAIT_MS: u64 = 5_000;

/// The shortest time between two recoveries, so that two copies of a profile don't race.
const RECOVERY_INTERVAL_MS: u64 = 60_000;

/// How long a rotation may go unconfirmed before the user is told.
const UNCONFIRMED_SHOWN_AFTER_MS: u64 = 24 * 3_600_000;

/// How many of a member's encapsulations are kept from one relay, and from all relays.
const ENCAPSULATIONS_PER_RELAY_MAX: usize = 4;
const ENCAPSULATIONS_MAX: usize = 32;

/// The prekeys that this device has exchanged with each member.
pub(crate) type Prekeys = BTreeMap<SigningPublic, Exchange>;

/// Whether the messages between this device and a member have forward secrecy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Protection {
    /// Messages are wrapped in both directions.
    Protected,
    /// The two haven't exchanged prekeys yet.
    Waiting,
    /// The member's program needs an update, so its messages wait.
    TooOld,
    /// For over a day, the member hasn't confirmed a new prekey, so the old one can't be erased.
    Unconfirmed {
        /// When the new prekey was made, in Unix ms.
        since_ms: u64,
    },
    /// The member hasn't answered for a day, so one prekey opens all that it was sent since.
    Silent {
        /// Since when it hasn't been heard, in Unix ms.
        since_ms: u64,
    },
}

/// The prekeys between this device and one member.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Exchange {
    /// The prekey that the member should use.
    pub current: OwnPrekey,
    /// The secret that `current` has replaced, until the member confirms the replacement.
    pub previous: Option<PrekeySecret>,
    /// The member's prekey, with its generation.
    pub theirs: Option<(u64, Prekey)>,
    /// The first parts of the member's latest split wrappers with their relays, oldest first.
    pub(crate) encapsulations: Vec<(Option<NoisePublic>, Encapsulation)>,
    /// The sequence number of the last announcement that was queued for the member.
    pub(crate) announcement: u64,
    /// The counter of a history offer that waits for the member's first announcement.
    pub(crate) held_offer: Option<u64>,
}

redacted_debug!(Exchange(..));

/// A prekey of this device.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OwnPrekey {
    /// The secret, which opens the member's wrappers.
    pub secret: PrekeySecret,
    /// The prekey's place among those for the member, counted from 1.
    pub generation: u64,
    /// When it was made, in Unix ms.
    pub made_ms: u64,
    /// Whether a message may have been wrapped to it.
    pub is_used: bool,
    /// Whether an announcement of the member has named it.
    pub is_confirmed: bool,
}

impl OwnPrekey {
    fn new(generation: u64, now_ms: u64, rng: &mut impl CryptoRng) -> Self {
        Self {
            secret: PrekeySecret::generate(rng),
            generation,
            made_ms: now_ms,
            is_used: false,
            is_confirmed: false,
        }
    }

    fn id(&self) -> PrekeyId {
        self.secret.public().id()
    }
}

/// What this run has seen of an [`Exchange`]. It isn't stored, because later queries restore it.
#[derive(Clone, Copy, Default)]
struct Activity {
    /// When the last wrapper was opened, unless a query has been answered since.
    opened_ms: Option<u64>,
    /// The generation of a prekey that the member uses and this device has lost.
    lost: Option<u64>,
    recovered_ms: Option<u64>,
}

/// What a member's message requires of this device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reaction {
    Nothing,
    /// Queue an announcement, unless one is still in the outbox.
    Repeat,
    /// Confirm the member's first prekey with an announcement.
    Confirm,
    /// Push the unconfirmed copies again under the member's new prekey, and then confirm it.
    Rewrap,
}

impl Exchange {
    fn new(now_ms: u64, rng: &mut impl CryptoRng) -> Self {
        Self {
            current: OwnPrekey::new(1, now_ms, rng),
            previous: None,
            theirs: None,
            encapsulations: Vec::new(),
            announcement: 0,
            held_offer: None,
        }
    }

    /// Returns the secrets that haven't been erased.
    pub(crate) fn secrets(&self) -> impl Iterator<Item = &PrekeySecret> {
        std::iter::once(&self.current.secret).chain(&self.previous)
    }

    /// Returns the generation and the prekey to announce.
    fn offer(&self) -> (u64, Prekey) {
        (
            self.current.generation,
            self.current.secret.public().clone(),
        )
    }

    /// Returns the status that goes with every announcement and query.
    fn status(&self) -> PrekeyStatus {
        let theirs = self.theirs.as_ref();
        let uses = theirs.map(|(generation, prekey)| (*generation, prekey.id()));
        PrekeyStatus::new(uses, !self.current.is_confirmed)
    }

    /// Applies an announcement. Unlike a query, it can't overtake copies, so it may erase a secret.
    fn handle_announcement(
        &mut self,
        offer: (u64, Prekey),
        status: PrekeyStatus,
        activity: &mut Activity,
    ) -> Reaction {
        if self.is_named_by(status) {
            let id = self.current.id();
            (self.current.is_confirmed, self.previous) = (true, None);
            self.encapsulations.retain(|(_, kept)| kept.is_for(&id));
        }
        let reaction = self.check_status(status, activity);
        match &self.theirs {
            Some(theirs)
                if *theirs == offer || (theirs.0 >= offer.0 && activity.lost.is_some()) =>
            {
                reaction
            }
            // The member may have been restored. This device's status shows it what it has lost.
            Some((generation, _)) if *generation >= offer.0 => Reaction::Repeat,
            _ => match self.theirs.replace(offer) {
                Some(_) => Reaction::Rewrap,
                None => Reaction::Confirm,
            },
        }
    }

    /// Applies a query. Copies that it finds missing may have been recorded and withheld.
    fn handle_query(
        &mut self,
        status: PrekeyStatus,
        has_missing: bool,
        activity: &mut Activity,
    ) -> Reaction {
        self.current.is_used |= has_missing && self.is_named_by(status);
        self.check_status(status, activity)
    }

    fn handle_opened(&mut self, prekey: PrekeyId, activity: &mut Activity, now_ms: u64) {
        self.current.is_used |= prekey == self.current.id();
        activity.opened_ms = Some(now_ms);
    }

    /// Keeps the first part of a split wrapper. It stays after use, as a blob may be redelivered.
    fn handle_encapsulation(&mut self, relay: Option<NoisePublic>, new: Encapsulation) {
        let kept = &mut self.encapsulations;
        kept.retain(|(_, known)| *known != new);
        kept.push((relay, new));
        if kept.iter().filter(|(from, _)| *from == relay).count() > ENCAPSULATIONS_PER_RELAY_MAX
            && let Some(oldest) = kept.iter().position(|(from, _)| *from == relay)
        {
            kept.remove(oldest);
        }
        kept.drain(..kept.len().saturating_sub(ENCAPSULATIONS_MAX));
    }

    /// Returns when the current prekey is to be replaced. A time in the future counts as long ago,
    /// because the clock has been set back.
    fn rotation_ms(&self, activity: &Activity, now_ms: u64) -> Option<u64> {
        let after = |since_ms: u64, wait_ms| match since_ms <= now_ms {
            true => since_ms.saturating_add(wait_ms),
            false => now_ms,
        };
        let own = &self.current;
        let answered_ms = activity
            .opened_ms
            .map_or(0, |at_ms| after(at_ms, QUERY_WAIT_MS));
        (own.is_used && own.is_confirmed && own.generation < u64::MAX)
            .then(|| after(own.made_ms, ROTATION_AGE_MS).max(answered_ms))
    }

    /// Replaces the current prekey if that is due, or if the member uses a lost one. Returns whether
    /// there is a new prekey to announce.
    fn rotate(&mut self, activity: &mut Activity, now_ms: u64, rng: &mut impl CryptoRng) -> bool {
        let is_long_ago = |at_ms: u64| at_ms.abs_diff(now_ms) >= RECOVERY_INTERVAL_MS;
        let last = match (activity.lost.take(), self.rotation_ms(activity, now_ms)) {
            (Some(lost), _) if activity.recovered_ms.is_none_or(is_long_ago) => {
                activity.recovered_ms = Some(now_ms);
                lost
            }
            (_, Some(due_ms)) if due_ms <= now_ms => self.current.generation,
            _ => return false,
        };
        let next = OwnPrekey::new(last.saturating_add(1), now_ms, rng);
        self.previous = Some(std::mem::replace(&mut self.current, next).secret);
        true
    }

    fn protection(&self, now_ms: u64) -> Protection {
        let since_ms = self.current.made_ms;
        let is_overdue = now_ms.saturating_sub(since_ms) > UNCONFIRMED_SHOWN_AFTER_MS;
        match self.previous {
            _ if self.theirs.is_none() => Protection::Waiting,
            None if !self.current.is_confirmed => Protection::Waiting,
            Some(_) if is_overdue => Protection::Unconfirmed { since_ms },
            _ => Protection::Protected,
        }
    }

    fn is_named_by(&self, status: PrekeyStatus) -> bool {
        status.uses.is_some_and(|(_, id)| id == self.current.id())
    }

    fn check_status(&self, status: PrekeyStatus, activity: &mut Activity) -> Reaction {
        let is_named = self.is_named_by(status);
        match status.uses {
            Some((generation, _)) if !is_named && generation >= self.current.generation => {
                // The member would refuse the current prekey, so only a new one is announced.
                activity.lost = activity.lost.max(Some(generation));
                Reaction::Nothing
            }
            _ if is_named && self.current.is_confirmed && !status.wants_answer => Reaction::Nothing,
            _ => Reaction::Repeat,
        }
    }
}

#[cfg(test)]
mod tests;
