//! The protocol features that a device uses, and the adapter for shells of earlier releases.
//!
//! Each release has added features that a shell has to switch on, because it must store more rows or
//! open more sessions for them. A device announces its features, and members treat it accordingly.
//! A part stores nothing for a feature that is off. What differs at the device's edge is translated
//! here: a plain device understands no control message, and a device without several relays has one
//! unnamed relay, to which it pushes with [`Effect::Push`].

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::{Capabilities, ControlMessage};
use sealpost_protocol::key::NoisePublic;

use super::sessions::catch_up::RelaySlot;
use super::step::{Effect, Push, PushBatch, Step};
use crate::core::status::Phase;

/// A set of the feature bits of [`Capabilities`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::core) struct Features(u64);

impl Features {
    /// No feature, as in release 0.1, whose shell stores no roster.
    pub(crate) const PLAIN: Self = Self(0);
    /// The features of every shell that stores the roster.
    pub(crate) const WITH_ROSTER: Self = Self(Capabilities::HERE.features);
    pub(crate) const SEVERAL_RELAYS: Self =
        Self(Capabilities::SEVERAL_RELAYS | Capabilities::REPAIR);
    pub(crate) const PREKEYS: Self = Self(Capabilities::PREKEYS | Capabilities::ADDRESSING);

    /// Adds features, unless the shell can't store their state.
    pub(crate) fn enable(&mut self, features: Self) {
        if *self != Self::PLAIN {
            self.0 |= features.0;
        }
    }

    pub(crate) const fn has(self, features: Self) -> bool {
        self.0 & features.0 == features.0
    }

    pub(crate) const fn bits(self) -> u64 {
        self.0
    }

    /// Decodes a received body. A plain device passes every body to its handler, except the refusal
    /// of its join request.
    pub(crate) fn decode(self, bytes: &[u8], phase: Phase) -> Body {
        let mut body = Body::decode(bytes);
        let is_refusal = matches!(body.kind, BodyKind::Control(ControlMessage::JoinRefusal(_)));
        if self == Self::PLAIN && !(is_refusal && phase == Phase::PendingJoin) {
            body.kind = BodyKind::Unknown;
        }
        body
    }

    /// Returns the slot under which the device knows the sessions and pushes of `relay`.
    pub(crate) fn slot_of(self, relay: NoisePublic) -> RelaySlot {
        self.has(Self::SEVERAL_RELAYS).then_some(relay)
    }
}

/// Adds pushes to a step, in the form in which the shell expects them for `relay`.
pub(super) fn add_pushes(relay: RelaySlot, pushes: Vec<Push>, step: &mut Step) {
    match relay {
        Some(relay) => step.batches.push(PushBatch { relay, pushes }),
        None => step.effects.extend(pushes.into_iter().map(Effect::Push)),
    }
}
