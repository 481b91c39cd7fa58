//! Members that announce fewer features than this build, as the others see them.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::{Capabilities, ControlMessage};

use super::Rig;
use crate::core::group::inbox::{ReadOutcome, read};

/// How much of its announcements the test networks let through to and from a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Announces {
    Nothing,
    /// Neither a prekey nor any feature that needs kept copies.
    OneRelay,
    /// Everything but addressing.
    NoAddressing,
    Everything,
}

const NEEDS_KEPT_COPIES: u64 = Capabilities::SEVERAL_RELAYS
    | Capabilities::PREKEYS
    | Capabilities::REPAIR
    | Capabilities::ADDRESSING;

impl Rig {
    /// Returns what reaches this device of a blob from `from`, whose announcements are reduced. What
    /// either of them doesn't understand is lost.
    pub(crate) fn filter_from(&mut self, from: &Self, blob: Vec<u8>) -> Option<Vec<u8>> {
        let announces = self.announces.min(from.announces);
        if announces == Announces::Everything {
            return Some(blob);
        }
        let ReadOutcome::Opened(opened, _) = read(&blob, &self.store.secrets.noise) else {
            return Some(blob);
        };
        match Body::decode(&opened.body).kind {
            BodyKind::Control(ControlMessage::Announcement(mut stated))
                if announces != Announces::Nothing =>
            {
                stated.capabilities.features &= !match from.announces {
                    Announces::Everything => 0,
                    Announces::NoAddressing => Capabilities::ADDRESSING,
                    Announces::OneRelay | Announces::Nothing => NEEDS_KEPT_COPIES,
                };
                stated.prekey.take_if(|_| announces == Announces::OneRelay);
                let body = ControlMessage::Announcement(stated).encode(&mut self.rng);
                let (author, at_ms) = (&from.store.secrets, opened.timestamp_ms);
                Some(self.envelope_from(author, opened.tag, opened.sequence, at_ms, &body))
            }
            BodyKind::Control(
                ControlMessage::Announcement(_)
                | ControlMessage::Copies(_)
                | ControlMessage::Relays(_),
            ) if announces != Announces::NoAddressing => None,
            _ => Some(blob),
        }
    }

    /// Lets the device announce everything, and leaves it the rows that an earlier release would
    /// have stored, which for one relay have no prekeys, marks or kept copies. Restart it afterwards.
    pub(crate) fn upgrade(&mut self) {
        let rows = &mut *self.store;
        rows.pins.values_mut().for_each(|pin| pin.sent = None);
        match std::mem::replace(&mut self.announces, Announces::Everything) {
            Announces::Nothing => (rows.pins, rows.member_changes) = Default::default(),
            Announces::OneRelay => {}
            Announces::NoAddressing | Announces::Everything => return,
        }
        (rows.prekeys, rows.marks, rows.relays, rows.repair) = Default::default();
        (rows.bodies, rows.entries) = Default::default();
    }
}
