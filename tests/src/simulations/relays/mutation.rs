//! Deliberate faults in the devices' behaviour, which show that the judge can fail.

use sealpost_engine::core::step::Push;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::envelope::OpenedEnvelope;

use super::network::Path;
use super::world::World;

/// A rule that every device breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutation {
    /// A text that one relay has acknowledged is skipped on the others, though it is unconfirmed.
    SkipsUnconfirmedCopies,
    /// Everything is pushed to a dropped relay, once there is one.
    UsesDroppedRelay,
}

impl World {
    /// Whether the push is left out, while its sender carries on as if it had been stored.
    pub(super) fn mutation_skips(&self, push: &Push) -> bool {
        match self.mutation {
            Some(Mutation::SkipsUnconfirmedCopies) => {
                let copy = (self.open(push).message_id(), push.recipient);
                self.acknowledged.contains(&copy)
            }
            Some(Mutation::UsesDroppedRelay) | None => false,
        }
    }

    pub(super) fn note_acknowledged(&mut self, push: &Push) {
        if self.mutation == Some(Mutation::SkipsUnconfirmedCopies) {
            let opened = self.open(push);
            if matches!(Body::decode(&opened.body).kind, BodyKind::Text(_)) {
                self.acknowledged
                    .insert((opened.message_id(), push.recipient));
            }
        }
    }

    /// The path that pushes take when the machine has chosen `path`.
    pub(super) fn mutate_path(&self, path: Path) -> Path {
        if self.mutation != Some(Mutation::UsesDroppedRelay) {
            return path;
        }
        let mut paths = (0..self.relays.len()).map(|relay| Path { relay, ..path });
        paths.find(|other| self.is_dropped(*other)).unwrap_or(path)
    }

    pub(super) fn open(&self, push: &Push) -> OpenedEnvelope {
        self.nodes[self.node_of(push.recipient)].open(&push.envelope)
    }
}
