//! What the engine's registrar does around the machine: it registers delivery tokens, and repeats
//! a refused push with one.

use sealpost_protocol::access::DeliveryToken;

use super::mutation::Mutation;
use super::scenario::{RELAY, World};
use crate::core::group::step::Push;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::network::Report;
use crate::tests::simulations::world::relay::RELAY_KEY;

impl World {
    /// Sends a connected device's plan to the relay, once per session and whenever it changes.
    pub(super) fn register(&mut self, index: usize) -> Verdict {
        let ignores_changes = self.is(Mutation::DeliveryTokenNotRevoked);
        let node = &mut self.nodes[index];
        if !node.is_up() || node.is_cut() {
            return Ok(());
        }
        let plan = node.device.access_plan(RELAY_KEY);
        let last = node.registered.as_ref();
        if plan.is_empty() || last.is_some_and(|last| *last == plan || ignores_changes) {
            return Ok(());
        }
        let tokens = plan.delivery_tokens(&node.device.secrets().noise);
        let registered = self.relays[RELAY].set_delivery_tokens(node.keys.noise, &tokens);
        registered.map_err(|rejection| format!("delivery tokens are rejected: {rejection}"))?;
        node.device.handle_registration(RELAY_KEY, None);
        node.registered = Some(plan);
        Ok(())
    }

    /// Repeats a push whose `first` outcome was a temporary refusal. Returns the relay's second
    /// answer, if there is one.
    pub(super) fn repeat(
        &mut self,
        index: usize,
        push: &Push,
        first: Report,
    ) -> Verdict<Option<Report>> {
        let node = &self.nodes[index];
        let is_temporary = matches!(first, Report::Refused(why) if !why.is_permanent());
        if !is_temporary || self.is(Mutation::NoDeliveryTokens) {
            return Ok(None);
        }
        let sender = &node.device.secrets().noise;
        let token = DeliveryToken::to_recipient(sender, &push.recipient, &RELAY_KEY);
        let second = self.outcome(index, push, token.as_ref())?;
        Ok(Some(second).filter(|outcome| *outcome != Report::Unanswered))
    }
}
