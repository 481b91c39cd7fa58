//! Whether this device appears to be cut off from the rest of its group.
//!
//! No membership rule can repair two situations: an admission by a concurrently removed device is
//! void, and a group splits when all members common to its parts have gone. No message reports
//! either to the affected device, so this module collects the signs that it can see. The result is
//! only displayed; no decision depends on it.
//!
//! See `docs/design/membership.md` for the limits of the rule.

use std::collections::BTreeSet;

use sealpost_protocol::key::SigningPublic;

use super::Membership;

/// Whether the other members appear to regard this device as part of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cohesion {
    /// There is no sign of a problem.
    Whole,
    /// The members' manifests don't list this device at the moment. Its messages wait.
    Unlisted,
    /// This device's admitter had already been removed. The members don't recognise this device, so
    /// it has to pair again with one of them.
    AdmissionVoid,
    /// This device's admitter is no longer a member, and no remaining member has sent it anything.
    /// Either they are offline, or they don't know this device and the group has split.
    CutOff,
}

impl Cohesion {
    /// The stable name of the value, for JSON and the message catalogue.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Whole => "whole",
            Self::Unlisted => "unlisted",
            Self::AdmissionVoid => "admissionVoid",
            Self::CutOff => "cutOff",
        }
    }
}

impl Membership {
    /// Checks for signs of being cut off. `heard` holds the devices from which a message arrived.
    #[must_use]
    pub(crate) fn cohesion(&self, heard: &BTreeSet<SigningPublic>) -> Cohesion {
        if self.is_admission_void() {
            Cohesion::AdmissionVoid
        } else if !self.is_listed() {
            Cohesion::Unlisted
        } else if self.is_cut_off(heard) {
            Cohesion::CutOff
        } else {
            Cohesion::Whole
        }
    }

    /// Whether this device was admitted only by a device that had already been removed.
    ///
    /// If this device never received that removal, it infers it from a manifest that removes both
    /// itself and its admitter. Only a merge does that, as a user removes one device at a time.
    #[must_use]
    pub(crate) fn is_admission_void(&self) -> bool {
        self.standing.is_admission_void || self.is_closed_with_admitter()
    }

    fn is_closed_with_admitter(&self) -> bool {
        let admitter = self.known.tombs.get(self.root.issuer());
        let me = self.known.tombs.get(&self.me.signing);
        let (Some(admitter), Some(me), Some(_)) = (admitter, me, self.root.parent()) else {
            return false;
        };
        !admitter.removals.is_disjoint(&me.removals)
    }

    fn is_cut_off(&self, heard: &BTreeSet<SigningPublic>) -> bool {
        let is_left_alone =
            self.root.parent().is_some() && self.known.tombs.contains_key(self.root.issuer());
        let me = self.me.signing;
        let mut others = self.view().keys().filter(|key| **key != me).peekable();
        is_left_alone
            && others.peek().is_some()
            && others.all(|key| {
                let has_written =
                    self.known.hello.contains_key(key) || self.known.seen.contains_key(key);
                !has_written && !heard.contains(key)
            })
    }
}
