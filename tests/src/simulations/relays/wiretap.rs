//! The record of all traffic, and of every prekey that a device has ever stored.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::wrapper::{Encapsulation, PrekeyId, PrekeySecret, Wrapper};

use super::judge::Pair;
use super::world::World;

#[derive(Default)]
pub(super) struct Wiretap {
    /// In the order in which they were pushed.
    pub(super) blobs: Vec<Recorded>,
    /// In the order in which they were made, each with the member that was given it.
    pub(super) prekeys: Vec<(SigningPublic, PrekeySecret)>,
    /// The first parts of split wrappers, which the recipient's lasting key reveals.
    encapsulations: Vec<Encapsulation>,
}

/// A blob that has left its sender, whether or not a relay has stored it.
pub(super) struct Recorded {
    pub(super) pair: Pair,
    pub(super) bytes: Vec<u8>,
    pub(super) id: MessageId,
    pub(super) content: Content,
    /// For a wrapper, the place of its prekey in [`Wiretap::prekeys`].
    pub(super) prekey: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Text,
    /// An announcement with a prekey, and the place of the recipient's prekey that it confirms.
    Prekey {
        confirms: Option<usize>,
    },
    Other,
}

impl Wiretap {
    /// Parses a wrapper, and completes it if it is split.
    fn wrapper<'a>(&self, blob: &'a [u8]) -> Option<Wrapper<'a>> {
        let wrapper = Wrapper::parse(blob)?;
        if !wrapper.is_split() {
            return Some(wrapper);
        }
        let mut first_parts = self.encapsulations.iter().rev();
        first_parts.find_map(|first_part| wrapper.joined(first_part))
    }

    pub(super) fn prekey_of(&self, blob: &[u8]) -> Option<usize> {
        let wrapper = self.wrapper(blob)?;
        (self.prekeys.iter()).rposition(|(_, secret)| wrapper.is_for(&secret.public().id()))
    }

    pub(super) fn place_of(&self, id: PrekeyId) -> Option<usize> {
        (self.prekeys.iter()).rposition(|(_, secret)| secret.public().id() == id)
    }
}

impl World {
    /// Records the new secrets in a device's store.
    pub(super) fn record_prekeys(&mut self, node: usize) {
        for (member, exchange) in &self.nodes[node].rows.roster.prekeys {
            let secret = &exchange.current.secret;
            if self.wiretap.place_of(secret.public().id()).is_none() {
                self.wiretap.prekeys.push((*member, secret.clone()));
                self.history.rotations += u64::from(exchange.previous.is_some());
            }
        }
    }

    /// Records a blob that a device pushes.
    pub(super) fn record_blob(&mut self, pair: Pair, blob: &[u8]) {
        let opened = self.read(pair.1, blob).expect("devices push no junk");
        let content = match Body::decode(&opened.body).kind {
            BodyKind::Text(_) => Content::Text,
            BodyKind::Control(ControlMessage::Announcement(stated)) if stated.prekey.is_some() => {
                let uses = stated.prekey_status.uses;
                let confirms = uses.and_then(|(_, id)| self.wiretap.place_of(id));
                Content::Prekey { confirms }
            }
            BodyKind::Control(ControlMessage::Encapsulation(first_part)) => {
                self.wiretap.encapsulations.push(first_part);
                self.history.splits += 1;
                Content::Other
            }
            _ => Content::Other,
        };
        self.wiretap.blobs.push(Recorded {
            pair,
            bytes: blob.to_vec(),
            id: opened.message_id(),
            content,
            prekey: self.wiretap.prekey_of(blob),
        });
    }

    /// Opens a blob with any key that its recipient has ever had. Only junk stays closed.
    pub(super) fn read(&self, to: usize, blob: &[u8]) -> Option<OpenedEnvelope> {
        let Some(place) = self.wiretap.prekey_of(blob) else {
            return self.nodes[to].open(blob);
        };
        let (author, secret) = &self.wiretap.prekeys[place];
        self.open_wrapper(to, blob, author, secret)
    }

    pub(super) fn open_wrapper(
        &self,
        to: usize,
        blob: &[u8],
        author: &SigningPublic,
        secret: &PrekeySecret,
    ) -> Option<OpenedEnvelope> {
        let (node, wrapper) = (&self.nodes[to], self.wiretap.wrapper(blob)?);
        node.open(&wrapper.open(secret, &node.keys.noise, author).ok()?)
    }
}
