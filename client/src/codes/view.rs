//! Builds the UI's view of the running short-code exchanges.

use std::collections::BTreeSet;

use sealpost_engine::core::hand_over::{HandOverEnd, Stage};
use sealpost_engine::discovery::FoundRelay;
use sealpost_engine::net;

use super::{Codes, HandedOver, Which};
use crate::error::Error;
use crate::groups::relays::is_home_dropped;
use crate::view::{CodeRelayKind, CodeRelayView, CodeStep, CodeView, CodesView};

impl Codes {
    /// The codes, and where one may be valid; `found` are the relays on the local network.
    pub(crate) fn view(&self, found: &[FoundRelay]) -> CodesView {
        self.end_stale_invitation();
        let relays = self.known_relays(found);
        let state = self.state();
        let view = |which| state.codes.get(&which).map(|one| code_view(which, one));
        CodesView {
            given: view(Which::Given),
            taken: view(Which::Taken),
            text_given: view(Which::TextGiven),
            text_taken: view(Which::TextTaken),
            lost: state.lost,
            relays,
        }
    }

    /// The relays on this network that serve codes, then those of this profile's groups; none that is
    /// on this computer. An announcement comes first because it names the port.
    fn known_relays(&self, found: &[FoundRelay]) -> Vec<CodeRelayView> {
        let nearby = found.iter().filter_map(|one| {
            let (key, web) = (*one.relay.public_key(), one.web.clone()?);
            Some((key, web, CodeRelayKind::Found, one.name.clone()))
        });
        let of_groups = self
            .groups
            .engines()
            .into_iter()
            .filter_map(|(id, engine)| {
                let relay = engine.relay().filter(|_| !is_home_dropped(&engine))?;
                let (kind, name) = match self.groups.relay_owner(&id) {
                    Some(owner) => (CodeRelayKind::Member, owner),
                    None => (
                        CodeRelayKind::Group,
                        engine.group_name().unwrap_or_default(),
                    ),
                };
                Some((*relay.public_key(), net::web_url(&relay).ok()?, kind, name))
            });
        let mut keys = BTreeSet::from_iter(self.relay.public_key());
        let mut relays: Vec<CodeRelayView> = Vec::new();
        for (key, url, kind, name) in nearby.chain(of_groups) {
            let relay = url.to_spoken();
            if keys.insert(key) && relays.iter().all(|one| one.relay != relay) {
                relays.push(CodeRelayView { relay, kind, name });
            }
        }
        relays
    }
}

fn code_view(which: Which, one: &HandedOver) -> CodeView {
    let standing = one.standing.borrow().clone();
    let step = match standing.stage {
        _ if one.failure.is_some() => CodeStep::Over,
        Stage::Reaching => CodeStep::Reaching,
        Stage::Waiting => CodeStep::Waiting,
        Stage::Met => CodeStep::Met,
        Stage::Passing => CodeStep::Passing,
        Stage::Arrived => CodeStep::Arrived,
        Stage::Over(HandOverEnd::Done) => CodeStep::Done,
        Stage::Over(_) => CodeStep::Over,
    };
    let failure = match standing.stage {
        Stage::Over(HandOverEnd::Done) => None,
        Stage::Over(end) if standing.relay_failure().is_none() => Some(Error::from(end)),
        _ => (standing.trouble).map(|trouble| Error::from(trouble).at_web_port(&one.told)),
    };
    // A code that is spent is of no use to anybody.
    let is_good = !matches!(step, CodeStep::Over | CodeStep::Done);
    let code = standing.code.filter(|_| is_good);
    CodeView {
        group: one.window.as_ref().map(|window| window.group.clone()),
        gives: matches!(which, Which::Given | Which::TextGiven),
        step,
        code: code.map(|code| code.to_text().to_string()),
        relay: one.told.to_spoken(),
        server: one.told.to_server(),
        since_ms: standing.since_ms,
        expires_at_ms: one.expires_at_ms,
        failure: one.failure.clone().or(failure),
    }
}
