//! The record of all traffic.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::wrapper::PrekeySecret;

use super::judge::Pair;
use super::scenario::World;
use crate::tests::simulations::world::key_log::open;

#[derive(Default)]
pub(super) struct Wiretap {
    /// In the order in which they were pushed.
    pub(super) blobs: Vec<Recorded>,
    /// The announcements with a prekey among them, each with the place of the recipient's prekey
    /// that it confirms.
    pub(super) announcements: BTreeMap<Pair, BTreeSet<(MessageId, Option<usize>)>>,
}

/// A blob that has left its sender, whether or not a relay has stored it.
pub(super) struct Recorded {
    pub(super) pair: Pair,
    pub(super) bytes: Vec<u8>,
    pub(super) is_text: bool,
    /// For a wrapper, the place of its prekey in the key log.
    pub(super) prekey: Option<usize>,
}

impl World {
    /// Records a blob that a device pushes.
    pub(super) fn record_blob(&mut self, pair: Pair, blob: &[u8]) {
        let (opened, prekey) = self.read(pair.1, blob).expect("devices push no junk");
        let kind = Body::decode(&opened.body).kind;
        let is_text = matches!(kind, BodyKind::Text(_));
        match kind {
            BodyKind::Control(ControlMessage::Announcement(stated)) if stated.prekey.is_some() => {
                let uses = stated.prekey_status.uses;
                let confirms = uses.and_then(|(_, id)| self.keys.place_of(id));
                let announcements = self.wiretap.announcements.entry(pair).or_default();
                announcements.insert((opened.message_id(), confirms));
            }
            BodyKind::Control(ControlMessage::Encapsulation(first_part)) => {
                self.keys.encapsulations.push(first_part);
                self.history.splits += 1;
            }
            _ => {}
        }
        self.wiretap.blobs.push(Recorded {
            pair,
            bytes: blob.to_vec(),
            is_text,
            prekey,
        });
    }

    pub(super) fn open_wrapper(
        &self,
        to: usize,
        blob: &[u8],
        author: &SigningPublic,
        secret: &PrekeySecret,
    ) -> Option<OpenedEnvelope> {
        let (node, wrapper) = (&self.nodes[to], self.keys.wrapper(blob)?);
        open(
            &node.secret,
            &wrapper.open(secret, &node.keys.noise, author).ok()?,
        )
    }
}
