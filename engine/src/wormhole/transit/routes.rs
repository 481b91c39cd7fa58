//! Decides which hints are dialled, and when. The other side's hints come from a stranger.

use std::time::Duration;

use sealpost_protocol::wormhole::hints::{Endpoint, Hints};

use crate::net::timing::TRANSIT_RELAY_DELAY;
use crate::net::vetting::Scope;

/// Lower ports belong to system services. A client listens on an ephemeral port.
const PORT_MIN: u16 = 1_024;

/// A transit relay may use this port to get through firewalls.
const HTTPS_PORT: u16 = 443;

/// One connection to attempt.
pub(super) struct Route {
    pub(super) endpoint: Endpoint,
    /// The addresses to which the endpoint may resolve.
    pub(super) scope: Scope,
    pub(super) is_relayed: bool,
    pub(super) delay: Duration,
}

/// Lists the connections to attempt. `own_scope` applies to this side's own relay.
pub(super) fn routes(own: &Hints, own_scope: Scope, theirs: &Hints, has_proxy: bool) -> Vec<Route> {
    let is_loopback = |hint: &Endpoint| hint.ip().is_some_and(|ip| ip.is_loopback());
    let scope_of = |hint: &Endpoint| {
        if has_proxy {
            Scope::Public
        } else if is_loopback(hint) && own.direct.iter().any(is_loopback) {
            Scope::Any
        } else {
            Scope::Routable
        }
    };
    let mut routes = Vec::new();
    if own.connects_directly && !has_proxy {
        let direct = theirs.direct.iter().filter(|hint| {
            hint.port() >= PORT_MIN && scope_of(hint).allows_unresolved(hint.host())
        });
        routes.extend(direct.map(|hint| Route {
            endpoint: hint.clone(),
            scope: scope_of(hint),
            is_relayed: false,
            delay: Duration::ZERO,
        }));
    }
    let delay = if routes.is_empty() {
        Duration::ZERO
    } else {
        TRANSIT_RELAY_DELAY
    };
    let relayed = |hint: &Endpoint, scope| Route {
        endpoint: hint.clone(),
        scope,
        is_relayed: true,
        delay,
    };
    // Other clients suggest the public relay by default, but only the user may choose it.
    let suggested = theirs.relays.iter().filter(|hint| {
        matches!(hint.port(), HTTPS_PORT | PORT_MIN..)
            && !hint.is_public_server()
            && !own.relays.contains(hint)
    });
    routes.extend(own.relays.iter().map(|hint| relayed(hint, own_scope)));
    routes.extend(suggested.map(|hint| relayed(hint, scope_of(hint))));
    routes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hints(direct: &[&str], relays: &[&str]) -> Hints {
        let parse = |text: &&str| Endpoint::parse(text).unwrap();
        Hints::new(
            direct.iter().map(parse).collect(),
            relays.iter().map(parse).collect(),
        )
    }

    fn plan(own: &Hints, theirs: &Hints, has_proxy: bool) -> Vec<String> {
        let describe = |route: &Route| {
            format!(
                "{} {:?} {}",
                route.endpoint.host(),
                route.scope,
                route.delay.as_secs()
            )
        };
        routes(own, Scope::Any, theirs, has_proxy)
            .iter()
            .map(describe)
            .collect()
    }

    #[test]
    fn relays_wait_only_if_a_direct_hint_is_dialled() {
        let own = hints(&["10.0.0.1:5000"], &["own:4001"]);
        let theirs = hints(&["10.0.0.2:5000"], &["own:4001", "other:443", "mail:25"]);
        assert_eq!(
            plan(&own, &theirs, false),
            ["10.0.0.2 Routable 0", "own Any 2", "other Routable 2"]
        );
        assert_eq!(plan(&own, &hints(&[], &[]), false), ["own Any 0"]);
        assert_eq!(
            plan(&hints(&[], &["own:4001"]), &theirs, false),
            ["own Any 0", "other Routable 0"]
        );
    }

    #[test]
    fn proxy_leaves_only_relays() {
        let own = hints(&["10.0.0.1:5000"], &["own:4001"]);
        let theirs = hints(&["203.0.113.2:5000"], &["other:4001"]);
        assert_eq!(plan(&own, &theirs, true), ["own Any 0", "other Public 0"]);
    }

    #[test]
    fn direct_hint_must_be_a_routable_address_with_a_high_port() {
        let own = hints(&["10.0.0.1:5000"], &[]);
        for (hint, count) in [
            ("192.168.1.2:1024", 1),
            ("100.64.0.2:5000", 1),
            ("[fd00::2]:5000", 1),
            ("[2001:db8::2]:5000", 1),
            ("192.168.1.2:443", 0),
            ("a.example:5000", 0),
            ("127.0.0.2:5000", 0),
            ("0.0.0.0:5000", 0),
            ("169.254.1.2:5000", 0),
            ("224.0.0.1:5000", 0),
            ("255.255.255.255:5000", 0),
            ("[::]:5000", 0),
            ("[::1]:5000", 0),
            ("[::ffff:127.0.0.1]:5000", 0),
            ("[fe80::2]:5000", 0),
            ("[fe80::2%eth0]:5000", 0),
        ] {
            assert_eq!(
                plan(&own, &hints(&[hint], &[]), false).len(),
                count,
                "{hint}"
            );
        }
    }

    #[test]
    fn public_relay_is_used_only_if_this_side_chose_it() {
        let public = Hints::new(Vec::new(), vec![Endpoint::public_relay()]);
        assert_eq!(plan(&hints(&[], &[]), &public, false).len(), 0);
        assert_eq!(plan(&public, &public, false).len(), 1);
    }
}
