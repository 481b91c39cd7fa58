//! Connection hints: where one side of a file transfer can be reached
//! (`docs/wire/wormhole-files.md`).
//!
//! Hints come from a stranger. Decoding bounds their number, and skips the malformed ones.

use core::net::{IpAddr, SocketAddr};

use serde_json::{Value, json};

use crate::address::{any_host, port, split_port};
use crate::limit::{TRANSIT_DIRECT_HINTS_MAX, TRANSIT_RELAY_HINTS_MAX};

/// The mailbox server of the Magic Wormhole project, which other clients use by default.
pub const PUBLIC_MAILBOX: &str = "ws://relay.magic-wormhole.io:4000/v1";

const PUBLIC_DOMAIN: &str = "magic-wormhole.io";
const PUBLIC_RELAY_PORT: u16 = 4001;

const DIRECT: &str = "direct-tcp-v1";
const RELAY: &str = "relay-v1";

/// A validated host name or IP address, and a TCP port.
#[derive(Clone, PartialEq, Eq)]
pub struct Endpoint {
    host: String,
    port: u16,
}

redacted_debug!(Endpoint);

impl Endpoint {
    /// Returns `None` if the host is malformed or the port is zero.
    #[must_use]
    pub fn new(host: &str, port: u16) -> Option<Self> {
        let host = any_host(host).ok()?;
        (port != 0).then_some(Self { host, port })
    }

    /// Parses `HOST:PORT`, which may follow `tcp:` or `tcp://` as in other clients.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        ["tcp://", "tcp:", ""].into_iter().find_map(|prefix| {
            let (host, digits) = split_port(text.trim().strip_prefix(prefix)?).ok()?;
            Self::new(host, port(digits?)?)
        })
    }

    /// The transit relay of the Magic Wormhole project.
    #[must_use]
    pub fn public_relay() -> Self {
        Self {
            host: format!("transit.{PUBLIC_DOMAIN}"),
            port: PUBLIC_RELAY_PORT,
        }
    }

    /// Whether the host is in the Magic Wormhole project's domain.
    #[must_use]
    pub fn is_public_server(&self) -> bool {
        let front = self.host.strip_suffix(PUBLIC_DOMAIN);
        front.is_some_and(|front| front.is_empty() || front.ends_with('.'))
    }

    /// The host, in lower case and without brackets.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The host, if it is an IP address without a zone.
    #[must_use]
    pub fn ip(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    /// The TCP port.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    fn to_json(&self) -> Value {
        json!({ "type": DIRECT, "hostname": self.host, "port": self.port, "priority": 0.0 })
    }

    fn from_json(hint: &Value) -> Option<Self> {
        // The specification shows a relay's endpoints without a type.
        if hint.get("type").is_some_and(|name| name != DIRECT) {
            return None;
        }
        let port = hint.get("port")?.as_u64()?.try_into().ok()?;
        Self::new(hint.get("hostname")?.as_str()?, port)
    }
}

impl From<SocketAddr> for Endpoint {
    fn from(address: SocketAddr) -> Self {
        Self {
            host: address.ip().to_string(),
            port: address.port(),
        }
    }
}

/// The contents of a `transit` message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Hints {
    /// Whether the side makes direct connections. It may do so without listening itself.
    pub connects_directly: bool,
    /// Where it listens.
    pub direct: Vec<Endpoint>,
    /// The transit relays that it suggests.
    pub relays: Vec<Endpoint>,
}

impl Hints {
    /// The hints of a side that makes direct connections if it also listens for them.
    #[must_use]
    pub const fn new(direct: Vec<Endpoint>, relays: Vec<Endpoint>) -> Self {
        Self {
            connects_directly: !direct.is_empty(),
            direct,
            relays,
        }
    }

    pub(super) fn to_json(&self) -> Value {
        let abilities = self.connects_directly.then_some(DIRECT).into_iter();
        let abilities = abilities.chain([RELAY]).map(|name| json!({ "type": name }));
        let relay = |relay: &Endpoint| json!({ "type": RELAY, "hints": [relay.to_json()] });
        let direct = self.direct.iter().map(Endpoint::to_json);
        let hints = direct.chain(self.relays.iter().map(relay));
        json!({ "abilities-v1": Value::from_iter(abilities), "hints-v1": Value::from_iter(hints) })
    }

    pub(super) fn from_json(transit: &Value) -> Self {
        let of_type = |key, name: &'static str| {
            items(transit, key).filter(move |item| item.get("type").is_some_and(|its| its == name))
        };
        let relays = of_type("hints-v1", RELAY).flat_map(|relay| items(relay, "hints"));
        Self {
            connects_directly: of_type("abilities-v1", DIRECT).next().is_some(),
            direct: endpoints(of_type("hints-v1", DIRECT), TRANSIT_DIRECT_HINTS_MAX),
            relays: endpoints(relays, TRANSIT_RELAY_HINTS_MAX),
        }
    }
}

fn items<'a>(object: &'a Value, key: &'static str) -> impl Iterator<Item = &'a Value> {
    object
        .get(key)
        .and_then(Value::as_array)
        .into_iter()
        .flatten()
}

fn endpoints<'a>(hints: impl Iterator<Item = &'a Value>, limit: usize) -> Vec<Endpoint> {
    hints.filter_map(Endpoint::from_json).take(limit).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn endpoint(text: &str) -> Endpoint {
        Endpoint::parse(text).unwrap()
    }

    #[test]
    fn endpoints_are_read_as_other_clients_write_them() {
        for text in ["a.example:7", "tcp:A.example:7", " tcp://a.example.:7\n"] {
            assert_eq!(Some(endpoint(text)), Endpoint::new("a.example", 7));
        }
        assert_eq!(endpoint("tcp:[2001:db8::1]:7").host(), "2001:db8::1");
        assert_eq!(endpoint("[::ffff:127.0.0.1]:7").host(), "127.0.0.1");
        for text in ["", "a", "a:0", "a:65536", "tor:a:7", "a b:7", "127.1:7"] {
            assert_eq!(Endpoint::parse(text), None, "{text}");
        }
    }

    #[test]
    fn public_servers_are_recognised_in_any_spelling() {
        assert!(Endpoint::public_relay().is_public_server());
        assert!(endpoint("Relay.Magic-Wormhole.IO.:7").is_public_server());
        assert!(!endpoint("my-magic-wormhole.io:7").is_public_server());
    }

    #[test]
    fn side_without_a_listener_claims_only_the_relay_ability() {
        let hints = Hints::new(Vec::new(), vec![endpoint("a.example:7")]);
        let expected = json!({
            "abilities-v1": [{"type": "relay-v1"}],
            "hints-v1": [{"type": "relay-v1", "hints": [
                {"type": "direct-tcp-v1", "hostname": "a.example", "port": 7, "priority": 0.0},
            ]}],
        });
        assert_eq!(hints.to_json(), expected);
        assert_eq!(Hints::from_json(&expected), hints);
    }

    #[test]
    fn malformed_and_unknown_hints_are_skipped() {
        let transit = json!({
            "abilities-v1": [7, {"type": "direct-tcp-v1"}],
            "hints-v1": [
                null,
                {"type": "tor-tcp-v1", "hostname": "a.onion", "port": 7},
                {"type": "direct-tcp-v1", "hostname": "a\r\nHost: b", "port": 7},
                {"type": "direct-tcp-v1", "hostname": "192.0.2.1", "port": 65_543},
                {"type": "direct-tcp-v1", "hostname": "192.0.2.2", "port": 7, "hints": null},
                {"type": "relay-v1", "name": null, "hostname": "", "port": 0, "hints": [
                    {"type": "direct-ws-v1", "hostname": "a.example", "port": 7},
                    {"hostname": "b.example", "port": 7},
                ]},
            ],
        });
        let expected = Hints::new(vec![endpoint("192.0.2.2:7")], vec![endpoint("b.example:7")]);
        assert_eq!(Hints::from_json(&transit), expected);
    }

    #[test]
    fn number_of_hints_is_bounded() {
        let many = vec![endpoint("192.0.2.1:7"); 1_000];
        let hints = Hints::from_json(&Hints::new(many.clone(), many).to_json());
        assert_eq!(hints.direct.len(), TRANSIT_DIRECT_HINTS_MAX);
        assert_eq!(hints.relays.len(), TRANSIT_RELAY_HINTS_MAX);
    }
}
