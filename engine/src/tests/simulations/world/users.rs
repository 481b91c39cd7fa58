//! What users do in every scenario: they set up devices, pair them and write.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};

use super::disk::Disk;
use super::network::Route;
use super::node::Node;
use super::{Scenario, Verdict, World};
use crate::core::group::event::JoinRequestId;
use crate::core::group::message::AppMessageId;

/// Enough time for a pairing or a change of the list of relays while there are no faults.
pub(crate) const SETUP_MS: u64 = 10_000;

impl<S: Scenario> World<S> {
    /// Installs a device with new keys, and with a random latency to each relay.
    pub(crate) fn add_device(&mut self, home: usize, latency_ms_max: u64) -> usize {
        let routes = (0..self.relays.len()).map(|_| Route::new(self.delay_ms(latency_ms_max)));
        let routes = routes.collect();
        let disk = Disk::generate(self.nodes.len(), &mut self.rng);
        self.install(disk, home, routes)
    }

    /// Starts the first device and lets it admit all others, one after the other.
    pub(crate) fn pair_founders(&mut self) -> Verdict {
        self.start(0);
        self.drive(0)?;
        for joiner in 1..self.nodes.len() {
            self.pair(0, joiner)?;
            self.run_for(SETUP_MS)?;
        }
        if !self.nodes.iter().all(Node::can_act) {
            return Err("pairing fails without any fault".to_owned());
        }
        Ok(())
    }

    /// Starts the joiner, which asks to join. The admitter's user answers after a while.
    pub(crate) fn pair(&mut self, admitter: usize, joiner: usize) -> Verdict {
        self.note(|_| format!("* d{admitter} invites d{joiner}"));
        let (device, now_ms, rng) = self.machine(admitter);
        let token = device.handle_start_pairing(now_ms, rng);
        let token = token.expect("a member can invite");
        self.start(joiner);
        self.drive(joiner)?;
        let joined = self.nodes[joiner].device.handle_join(&token, self.now_ms);
        joined.expect("the token is another device's");
        self.drive(joiner)
    }

    pub(super) fn accept(&mut self, node: usize, request: JoinRequestId) {
        if S::accepts(self, node) {
            let (device, now_ms, rng) = self.machine(node);
            let result = device.handle_accept(request, now_ms, rng);
            self.note(|_| format!("* d{node} accepts the request: {result:?}"));
        }
    }

    /// Writes a text whose id is a number that grows with each text.
    pub(crate) fn write_text(&mut self, node: usize, length: usize) -> AppMessageId {
        let id = u128::from(self.next_id()).to_be_bytes();
        let (device, now_ms, _) = self.machine(node);
        let written = device.handle_compose(text_body(id, "a".repeat(length)), None, now_ms);
        written.expect("a member can write");
        id
    }
}

/// The body of a text with an id of its own.
pub(crate) fn text_body(id: AppMessageId, text: String) -> Vec<u8> {
    let message = AppMessage {
        id,
        kind: AppMessageKind::Text(text),
        via: None,
    };
    message.encode()
}
