//! The programs that a simulated device can run. The engine's machine plays all of them.

use sealpost_protocol::link::envelope;
use sealpost_protocol::link::key::{Direction, LinkKeys, Role};
use sealpost_protocol::link::payload::Payload;

use super::line::SeededRng;
use crate::core::link::PageEnvelope;

/// How a device treats epochs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Program {
    /// Answers an offer to move the keys.
    Engine,
    /// A release that knows no epochs.
    Old,
    /// Makes the offer.
    Page,
}

impl Program {
    /// The up-to-date program for one end of a phone's link.
    pub(super) const fn current(role: Role) -> Self {
        match role {
            Role::A => Self::Engine,
            Role::B => Self::Page,
        }
    }
}

/// Reduces an envelope to what an old release understands: its payload names no epoch, and one that
/// was sealed in a later epoch is unreadable.
pub(super) fn hide_epochs(
    found: &mut PageEnvelope,
    keys: &LinkKeys,
    direction: Direction,
    rng: &mut SeededRng,
) {
    let slot = found.sequence;
    found.envelope = envelope::open(keys, direction, slot, None, &found.envelope)
        .ok()
        .and_then(|opened| Payload::decode(&opened.payload).ok()?.0.encode(None).ok())
        .and_then(|payload| envelope::seal(keys, direction, slot, &payload, &mut rng.0).ok())
        .unwrap_or_default();
}
