//! What one member says about a group's relays. `docs/wire/relay-list.md` has the bytes and rules.

use subtle::ConstantTimeEq as _;

use crate::access::{MemberToken, derive};
use crate::address::RelayAddress;
use crate::interface::{is_loopback_host, is_routable};
use crate::key::{NoisePublic, NoiseSecret, SigningPublic};
use crate::label;
use crate::limit::{
    EXTENSION_KEYS_MAX, HASH_BYTES, HOST_ADDRESSES_MAX, HOST_WEB_PORTS_MAX, KEY_BYTES,
    RELAY_STATEMENT_ENTRIES_MAX,
};

/// A member's part of the relay list. Entries beyond [`RELAY_STATEMENT_ENTRIES_MAX`] in each list
/// are neither written nor read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RelayStatement {
    /// The sender's own relay, while it serves the group.
    pub hosted: Option<HostedRelay>,
    /// Decisions about servers, each with its author if it is passed on to a newcomer.
    pub choices: Vec<(Option<SigningPublic>, ServerChoice)>,
    /// The member tokens of the relays for which the sender holds an access token.
    pub tokens: Vec<(NoisePublic, MemberToken)>,
    /// The other members' relays, each with its host, which an admitter passes on to a newcomer.
    pub other_hosts: Vec<(SigningPublic, HostedRelay)>,
}

/// A relay that runs in a member's app.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostedRelay {
    /// The relay's key.
    pub key: NoisePublic,
    /// Where the relay can be reached from outside its network.
    pub address: Option<RelayAddress>,
    /// When it began to serve the group, in Unix ms, or 0 if it is its host's home relay.
    pub since_ms: u64,
    /// One proof of ownership for each recipient.
    proofs: Vec<HostProof>,
    other_addresses: Vec<HostAddress>,
    web_ports: Vec<u16>,
}

/// An address at which a host says that its relay listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostAddress {
    /// The address.
    pub address: RelayAddress,
    /// Whether only the devices in one of the host's VPNs reach it.
    pub is_vpn: bool,
}

impl HostAddress {
    /// Describes an address.
    #[must_use]
    pub const fn new(address: RelayAddress, is_vpn: bool) -> Self {
        Self { address, is_vpn }
    }
}

#[derive(Clone, PartialEq, Eq)]
struct HostProof([u8; HASH_BYTES]);

redacted_debug!(HostProof);

impl HostedRelay {
    /// Describes a relay, without proofs. An address with another key is left out.
    #[must_use]
    pub fn new(key: NoisePublic, address: Option<RelayAddress>, since_ms: u64) -> Self {
        Self {
            key,
            address: address.filter(|address| *address.public_key() == key),
            since_ms,
            proofs: Vec::new(),
            other_addresses: Vec::new(),
            web_ports: Vec::new(),
        }
    }

    /// Sets the relay's other addresses, best first, of which [`HOST_ADDRESSES_MAX`] are kept. An
    /// address is left out if it is repeated, has another key, or is loopback or link-local.
    #[must_use]
    pub fn with_other_addresses(mut self, stated: impl IntoIterator<Item = HostAddress>) -> Self {
        self.other_addresses.clear();
        for one in stated {
            let address = &one.address;
            if self.other_addresses.len() < HOST_ADDRESSES_MAX
                && *address.public_key() == self.key
                && address.ip().is_none_or(is_routable)
                && !is_loopback_host(address.host())
                && self.all_addresses().all(|known| known != address)
            {
                self.other_addresses.push(one);
            }
        }
        self
    }

    /// Sets the ports for short codes and phones, of which [`HOST_WEB_PORTS_MAX`] are kept.
    #[must_use]
    pub fn with_web_ports(mut self, ports: impl IntoIterator<Item = u16>) -> Self {
        let ports = ports.into_iter().filter(|port| *port != 0);
        self.web_ports = ports.take(HOST_WEB_PORTS_MAX).collect();
        self
    }

    /// Returns a copy that has no proofs.
    #[must_use]
    pub fn without_proofs(&self) -> Self {
        Self {
            proofs: Vec::new(),
            ..self.clone()
        }
    }

    /// The addresses besides [`Self::address`], best first.
    #[must_use]
    pub fn other_addresses(&self) -> &[HostAddress] {
        &self.other_addresses
    }

    /// The other addresses, and then the outside one.
    pub fn all_addresses(&self) -> impl Iterator<Item = &RelayAddress> {
        let others = self.other_addresses.iter().map(|one| &one.address);
        others.chain(&self.address)
    }

    /// The ports for short codes and phones. They serve only to advise on the host's firewall.
    #[must_use]
    pub fn web_ports(&self) -> &[u16] {
        &self.web_ports
    }

    /// Adds the proof for `recipient` that the member `host` holds the private key `relay`.
    pub fn prove(&mut self, relay: &NoiseSecret, host: &SigningPublic, recipient: &NoisePublic) {
        if let Some(shared) = relay.agree(recipient) {
            self.proofs.push(self.proof(&shared, host, recipient));
        }
    }

    /// Returns whether a proof shows `recipient` that `host` holds the relay's private key.
    #[must_use]
    pub fn is_proven(&self, host: &SigningPublic, recipient: &NoiseSecret) -> bool {
        recipient.agree(&self.key).is_some_and(|shared| {
            let expected = self.proof(&shared, host, &recipient.public());
            self.proofs
                .iter()
                .any(|proof| proof.0.ct_eq(&expected.0).into())
        })
    }

    fn proof(&self, shared: &[u8; KEY_BYTES], host: &SigningPublic, to: &NoisePublic) -> HostProof {
        let input = [
            label::HOST_PROOF,
            self.key.as_bytes(),
            host.as_bytes(),
            to.as_bytes(),
        ];
        HostProof(derive(shared, &input))
    }
}

/// A member's latest decision about a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerChoice {
    /// The server.
    pub address: RelayAddress,
    /// How the group is to use it.
    pub state: ServerState,
    /// Of two choices for one server, that with the higher version wins.
    pub version: u64,
    /// Whether the author added the server. It is dropped when all that did have been removed.
    pub is_adder: bool,
}

impl ServerChoice {
    /// Creates the choice of a member that didn't add the server.
    #[must_use]
    pub const fn new(address: RelayAddress, state: ServerState, version: u64) -> Self {
        Self {
            address,
            state,
            version,
            is_adder: false,
        }
    }
}

/// How a group uses a server. Between choices of one version, the greater state wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ServerState {
    /// The server is only a fallback.
    Retired,
    /// The server is in use.
    Active,
    /// The server is tried first.
    Preferred,
}

impl ServerState {
    /// Returns the code that represents this state on the wire and in the database.
    #[must_use]
    pub const fn number(self) -> u32 {
        match self {
            Self::Retired => 1,
            Self::Active => 2,
            Self::Preferred => 3,
        }
    }

    /// Converts a code to a state, unless it is unknown.
    #[must_use]
    pub fn from_number(number: u32) -> Option<Self> {
        let all = [Self::Retired, Self::Active, Self::Preferred];
        all.into_iter().find(|state| state.number() == number)
    }
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct WireStatement {
    #[prost(message, optional, tag = "1")]
    hosted: Option<WireHosted>,
    #[prost(message, repeated, tag = "2")]
    choices: Vec<WireChoice>,
    #[prost(bytes = "vec", repeated, tag = "3")]
    tokens: Vec<Vec<u8>>,
    #[prost(message, repeated, tag = "4")]
    other_hosts: Vec<WireOtherHost>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireOtherHost {
    #[prost(bytes = "vec", tag = "1")]
    host: Vec<u8>,
    #[prost(message, optional, tag = "2")]
    hosted: Option<WireHosted>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireHosted {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(string, optional, tag = "2")]
    address: Option<String>,
    #[prost(uint64, tag = "3")]
    since_ms: u64,
    #[prost(bytes = "vec", tag = "4")]
    proofs: Vec<u8>,
    #[prost(message, repeated, tag = "5")]
    other_addresses: Vec<WireHostAddress>,
    #[prost(uint32, repeated, tag = "6")]
    web_ports: Vec<u32>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireHostAddress {
    #[prost(string, tag = "1")]
    host: String,
    #[prost(uint32, tag = "2")]
    receive_port: u32,
    #[prost(uint32, tag = "3")]
    push_port: u32,
    #[prost(bool, tag = "4")]
    is_vpn: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireChoice {
    #[prost(string, tag = "1")]
    address: String,
    #[prost(uint32, tag = "2")]
    state: u32,
    #[prost(uint64, tag = "3")]
    version: u64,
    #[prost(bool, tag = "4")]
    is_adder: bool,
    #[prost(bytes = "vec", optional, tag = "5")]
    author: Option<Vec<u8>>,
}

impl From<&RelayStatement> for WireStatement {
    fn from(statement: &RelayStatement) -> Self {
        let choices = statement.choices.iter().map(|(author, choice)| WireChoice {
            address: choice.address.to_text(),
            state: choice.state.number(),
            version: choice.version,
            is_adder: choice.is_adder,
            author: author.map(|author| author.as_bytes().to_vec()),
        });
        let tokens = statement.tokens.iter();
        let tokens = tokens.map(|(relay, token)| [*relay.as_bytes(), *token.as_bytes()].concat());
        let other_hosts = statement.other_hosts.iter();
        let other_hosts = other_hosts.map(|(host, hosted)| WireOtherHost {
            host: host.as_bytes().to_vec(),
            hosted: Some(hosted.into()),
        });
        Self {
            hosted: statement.hosted.as_ref().map(WireHosted::from),
            choices: choices.take(RELAY_STATEMENT_ENTRIES_MAX).collect(),
            tokens: tokens.take(RELAY_STATEMENT_ENTRIES_MAX).collect(),
            other_hosts: other_hosts.take(RELAY_STATEMENT_ENTRIES_MAX).collect(),
        }
    }
}

impl From<&HostedRelay> for WireHosted {
    fn from(hosted: &HostedRelay) -> Self {
        let other_addresses = hosted.other_addresses.iter().map(|one| WireHostAddress {
            host: one.address.host().to_owned(),
            receive_port: one.address.receive_port().into(),
            push_port: one.address.push_port().into(),
            is_vpn: one.is_vpn,
        });
        Self {
            key: hosted.key.as_bytes().to_vec(),
            address: hosted.address.as_ref().map(RelayAddress::to_text),
            since_ms: hosted.since_ms,
            proofs: hosted.proofs.iter().flat_map(|proof| proof.0).collect(),
            other_addresses: other_addresses.collect(),
            web_ports: hosted.web_ports.iter().copied().map(u32::from).collect(),
        }
    }
}

impl WireStatement {
    /// Skips the entries that are malformed or from a later release.
    pub(crate) fn decoded(self) -> RelayStatement {
        let token = |bytes: &Vec<u8>| {
            let (relay, token) = bytes.split_first_chunk()?;
            let token = MemberToken::from_bytes(token.try_into().ok()?);
            Some((NoisePublic::from_bytes(*relay), token))
        };
        let choices = self.choices.into_iter().take(RELAY_STATEMENT_ENTRIES_MAX);
        let tokens = self.tokens.iter().take(RELAY_STATEMENT_ENTRIES_MAX);
        let other_hosts = self
            .other_hosts
            .into_iter()
            .take(RELAY_STATEMENT_ENTRIES_MAX);
        RelayStatement {
            hosted: self.hosted.and_then(WireHosted::decoded),
            choices: choices.filter_map(WireChoice::decoded).collect(),
            tokens: tokens.filter_map(token).collect(),
            other_hosts: other_hosts.filter_map(WireOtherHost::decoded).collect(),
        }
    }
}

impl WireOtherHost {
    fn decoded(self) -> Option<(SigningPublic, HostedRelay)> {
        let host = SigningPublic::from_bytes(self.host.try_into().ok()?);
        Some((host, self.hosted?.decoded()?))
    }
}

impl WireHosted {
    fn decoded(self) -> Option<HostedRelay> {
        let key = NoisePublic::from_bytes(self.key.try_into().ok()?);
        let address = self
            .address
            .and_then(|text| RelayAddress::parse(&text).ok());
        let proofs = self.proofs.as_chunks().0.iter().take(EXTENSION_KEYS_MAX);
        let hosted = HostedRelay {
            proofs: proofs.copied().map(HostProof).collect(),
            // Databases store signed integers, and a restart must not change the hosts' order.
            ..HostedRelay::new(key, address, self.since_ms.min(i64::MAX.unsigned_abs()))
        };
        let addresses = self.other_addresses.iter().take(HOST_ADDRESSES_MAX);
        let ports = self.web_ports.into_iter();
        Some(
            hosted
                .with_other_addresses(addresses.filter_map(|one| one.decoded(key)))
                .with_web_ports(ports.filter_map(|port| port.try_into().ok())),
        )
    }
}

impl WireHostAddress {
    fn decoded(&self, key: NoisePublic) -> Option<HostAddress> {
        let receive_port = self.receive_port.try_into().ok()?;
        let push_port = self.push_port.try_into().ok()?;
        let address = RelayAddress::new(key, &self.host, receive_port, push_port).ok()?;
        Some(HostAddress::new(address, self.is_vpn))
    }
}

impl WireChoice {
    fn decoded(self) -> Option<(Option<SigningPublic>, ServerChoice)> {
        let author = self.author.map(TryInto::try_into).transpose().ok()?;
        let choice = ServerChoice {
            address: RelayAddress::parse(&self.address).ok()?,
            state: ServerState::from_number(self.state)?,
            version: self.version,
            is_adder: self.is_adder,
        };
        Some((author.map(SigningPublic::from_bytes), choice))
    }
}

#[cfg(test)]
mod tests;
