//! Decides whose timer or group name wins when two members differ.
//!
//! Any member may change these, so the higher version normally wins. But a device that has missed a
//! removal also takes them from the removed device, and must not spread those values afterwards.

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::repair::{Setting, short_id};

/// Where this device's value of a setting came from. The default stands for a value that this
/// device chose, or that two members have shown it.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Source {
    /// The short id of the only member that has shown the value.
    #[prost(fixed64, optional, tag = "1")]
    member: Option<u64>,
    #[prost(bool, tag = "2")]
    is_removed: bool,
}

/// The result of comparing this device's value with a member's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::core) enum Verdict {
    Same,
    /// The usual order of versions decides.
    ByVersion,
    /// Only the member's value is orphaned, so it loses whatever its version.
    Keep,
    /// Only this device's value is orphaned.
    Yield,
}

impl Source {
    pub(in crate::core) fn of(member: &SigningPublic) -> Self {
        Self {
            member: Some(short_id(member.as_bytes())),
            is_removed: false,
        }
    }

    /// Orphans the value if it came from a member that has now been removed.
    pub(in crate::core) fn handle_removal(&mut self, member: &SigningPublic) {
        self.is_removed |= *self == Self::of(member);
    }

    /// Makes a member's value this device's own, because its user removes that member and has seen
    /// the value.
    pub(in crate::core) fn adopt_from(&mut self, member: &SigningPublic) {
        if *self == Self::of(member) {
            *self = Self::default();
        }
    }

    /// Compares the values, and records if `member` is the second to show this device's.
    pub(in crate::core) fn compare(
        &mut self,
        ours: Setting,
        theirs: Setting,
        member: &SigningPublic,
    ) -> Verdict {
        if (ours.version, ours.value) == (theirs.version, theirs.value) {
            if !theirs.is_orphaned && *self != Self::of(member) {
                *self = Self::default();
            }
            return Verdict::Same;
        }
        match (ours.is_orphaned, theirs.is_orphaned) {
            (true, false) => Verdict::Yield,
            (false, true) => Verdict::Keep,
            _ => Verdict::ByVersion,
        }
    }

    /// Whether the value rests on the word of one device other than `me`.
    pub(in crate::core) fn is_unconfirmed(self, me: &SigningPublic) -> bool {
        self.member.is_some() && self != Self::of(me)
    }

    pub(in crate::core) const fn is_orphaned(self) -> bool {
        self.is_removed
    }

    /// Describes this device's value for a summary.
    pub(in crate::core) const fn describe(self, version: u64, value: u64) -> Setting {
        Setting {
            version,
            value,
            is_orphaned: self.is_removed,
        }
    }
}
