//! The API types for how this computer reaches relays, and how others reach its embedded relay.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::error::Error;

/// A network interface whose address invitations and phone codes can name.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct InterfaceView {
    /// What the system calls it.
    pub name: String,
    /// Its best IP address.
    pub address: String,
    /// Whether it belongs to a VPN, such as Tailscale or WireGuard.
    pub is_tunnel: bool,
}

/// The arguments of `set_relay_interface`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetRelayInterface {
    /// The interface's name; null for the best one.
    pub interface: Option<String>,
}

/// Whether the embedded relay can be reached from outside its network.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct OutsideView {
    /// How far the port mapping is.
    pub state: OutsideState,
    /// The relay's public address (`trueseal://…`), in the state `on`.
    pub address: Option<String>,
    /// Why there is no mapping, in the state `failed`.
    pub failure: Option<Error>,
}

/// The states of the port mapping.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum OutsideState {
    /// Switched off.
    #[default]
    Off,
    /// Switched on, but the relay doesn't run.
    RelayOff,
    /// The router is being asked.
    Asking,
    /// The ports are mapped.
    On,
    /// The last attempt failed. It is repeated every minute.
    Failed,
}

/// The arguments of `set_relay_outside`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
pub struct SetRelayOutside {
    /// Whether the router is to forward the relay's ports.
    pub on: bool,
}

/// The arguments of `set_outside_address`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetOutsideAddress {
    /// `HOST`, `HOST:RECEIVE` or `HOST:RECEIVE,PUSH`; null removes the address.
    pub address: Option<String>,
}

/// The open invitation, for a device in another network.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct OutsideInvitation {
    /// The link, which names a relay's outside address.
    pub link: String,
    /// The link as a QR code.
    pub qr_svg: String,
}

/// The proxy that outgoing connections go through.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ProxyView {
    /// Its URL without credentials; null if it is invalid, which blocks the connections.
    pub url: Option<String>,
    /// Whether `https_proxy` or `all_proxy` names it, rather than the profile.
    pub is_from_environment: bool,
}

/// The arguments of `set_proxy`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct SetProxy {
    /// A `socks5`, `http` or `https` URL; null for the environment's proxy, if there is one.
    pub url: Option<String>,
}
