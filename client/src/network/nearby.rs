//! A subscriber's list of the relays on the local network.
//!
//! mDNS queries are sent only while the list is displayed, and only if the settings allow them.

use sealpost_engine::discovery::{FoundRelay, Look, Wish};
use sealpost_protocol::key::NoisePublic;

use crate::context::Context;
use crate::groups::fingerprint;
use crate::view::{FoundRelayView, NetworkState, NetworkView};

#[derive(Default)]
pub(crate) struct RelayList {
    /// Whether the subscriber shows the list.
    pub(crate) is_listed: bool,
    /// Whether its window is hidden, with whatever it shows.
    pub(crate) is_hidden: bool,
    /// Keeps the mDNS browser running.
    wish: Option<Wish>,
}

impl RelayList {
    /// Starts or stops browsing after a field or the settings have changed.
    pub(crate) fn update(&mut self, context: &Context) {
        let is_wanted = self.is_listed && !self.is_hidden && context.preferences().find_relays;
        if is_wanted == self.is_idle() {
            self.wish = is_wanted.then(|| context.setup.discovery.wish(Look::Ask));
            context.changed();
        }
    }

    pub(crate) const fn is_idle(&self) -> bool {
        self.wish.is_none()
    }

    pub(crate) fn found(&self, context: &Context) -> Vec<FoundRelay> {
        self.wish
            .iter()
            .flat_map(|_| context.setup.discovery.found())
            .collect()
    }

    /// `own` is the key of the embedded relay.
    pub(crate) fn view(&self, context: &Context, own: Option<NoisePublic>) -> NetworkView {
        let (discovery, mut found) = (&context.setup.discovery, self.found(context));
        found.retain(|one| one.relay.serves_groups());
        let state = match () {
            () if !context.preferences().find_relays => NetworkState::Blocked,
            () if self.is_idle() => NetworkState::Idle,
            () if !found.is_empty() => NetworkState::Found,
            () if discovery.is_blocked() => NetworkState::Blocked,
            () if discovery.is_quiet() => NetworkState::Quiet,
            () => NetworkState::Looking,
        };
        NetworkView {
            state,
            relays: found.iter().map(|one| found_view(one, own)).collect(),
        }
    }
}

fn found_view(found: &FoundRelay, own: Option<NoisePublic>) -> FoundRelayView {
    let key = found.relay.public_key();
    FoundRelayView {
        name: found.name.clone(),
        host: found.relay.host().to_owned(),
        address: found.relay.to_text(),
        fingerprint: fingerprint(key.as_bytes()),
        is_here: Some(*key) == own,
    }
}
