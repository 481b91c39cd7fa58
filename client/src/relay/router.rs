//! Port mappings on the home router, by PCP (RFC 6887), NAT-PMP (RFC 6886) or UPnP IGD.
//!
//! In all three, asking again for the same mapping renews it, and restores it on a router that has
//! restarted.

#[cfg(test)]
mod tests;
mod upnp;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::num::NonZeroU16;
use std::time::{Duration, Instant};

use crab_nat::{
    InternetProtocol, PortMapping, PortMappingOptions, PortMappingType, TimeoutConfig, natpmp, pcp,
};
use igd_next::aio::Gateway;
use igd_next::aio::tokio::Tokio;
use igd_next::{AddPortError, GetExternalIpError, PortMappingProtocol, RequestError};
use sealpost_protocol::interface::{is_local, is_public, is_shared};

use crate::error::{Error, ErrorCode};
use crate::profile::settings::PublicAddress;

/// The lifetime that is requested. A mapping outlives a crash by this much at most.
const LEASE_SECONDS: u32 = 600;

/// Three attempts within seven seconds. A router may need a second to change its firewall, and
/// earlier repeats would only queue up there. Most routers without these protocols refuse at once.
const UDP_TIMEOUTS: TimeoutConfig = TimeoutConfig {
    initial_timeout: Duration::from_secs(1),
    max_retries: 2,
    max_retry_timeout: None,
};

/// The longest that a PCP error is taken to last, whatever lifetime the router gives it.
const PCP_BACKOFF_MAX: Duration = Duration::from_secs(30 * 60);

/// Why there is no mapping, least informative first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum MapError {
    /// This computer has no IPv4 network with a router.
    NoRouter,
    /// The router answers none of the protocols.
    Unsupported,
    Refused,
    /// The router is offline, or hides an address that isn't public.
    NoPublicAddress,
    /// The router is behind another one.
    DoubleNat,
    CarrierNat,
}

impl MapError {
    /// Checks the address that a router reports for its outside.
    fn check(external: IpAddr) -> Result<(), Self> {
        let is_ds_lite =
            matches!(external, IpAddr::V4(ip) if ip.octets().starts_with(&[192, 0, 0]));
        match external {
            ip if is_public(ip) => Ok(()),
            ip if is_shared(ip) || is_ds_lite => Err(Self::CarrierNat),
            ip if is_local(ip) => Err(Self::DoubleNat),
            _ => Err(Self::NoPublicAddress),
        }
    }
}

impl From<MapError> for Error {
    fn from(error: MapError) -> Self {
        ErrorCode::OutsideUnavailable.of_kind(match error {
            MapError::NoRouter => "noRouter",
            MapError::Unsupported => "unsupported",
            MapError::Refused => "refused",
            MapError::NoPublicAddress => "noPublicAddress",
            MapError::DoubleNat => "doubleNat",
            MapError::CarrierNat => "carrierNat",
        })
    }
}

impl From<pcp::Failure> for MapError {
    fn from(failure: pcp::Failure) -> Self {
        use pcp::Failure::{InvalidResponse, NetworkFailure, Socket, Timeout, UnsupportedVersion};
        match failure {
            Socket(_) | Timeout | UnsupportedVersion(_) | InvalidResponse(_) => Self::Unsupported,
            NetworkFailure(_) => Self::NoPublicAddress,
            _ => Self::Refused,
        }
    }
}

impl From<natpmp::Failure> for MapError {
    fn from(failure: natpmp::Failure) -> Self {
        match failure {
            natpmp::Failure::NetworkFailure => Self::NoPublicAddress,
            natpmp::Failure::NotAuthorized | natpmp::Failure::OutOfResources => Self::Refused,
            _ => Self::Unsupported,
        }
    }
}

/// This computer's address in a network, and that of the network's router.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Lan {
    own: Ipv4Addr,
    router: Ipv4Addr,
}

impl Lan {
    /// The first of `addresses` whose interface has a router. Blocks briefly.
    pub(super) fn find(addresses: &[Ipv4Addr]) -> Option<Self> {
        let interfaces: Vec<_> = netdev::interfaces().collect();
        addresses.iter().find_map(|&own| {
            let has_own = |one: &&netdev::Interface| one.ipv4.iter().any(|net| net.addr() == own);
            let gateway = interfaces.iter().find(has_own)?.gateway.as_ref()?;
            let router = *gateway.ipv4.first()?;
            Some(Self { own, router })
        })
    }
}

enum Protocol {
    Pcp,
    NatPmp,
    Upnp(Box<Gateway<Tokio>>),
}

enum Lease {
    Udp(PortMapping),
    Upnp(Box<Gateway<Tokio>>, u16),
}

impl Lease {
    /// The external address, which only PCP's mappings have.
    fn external_ip(&self) -> Option<IpAddr> {
        let Self::Udp(mapping) = self else {
            return None;
        };
        match mapping.mapping_type() {
            PortMappingType::Pcp { external_ip, .. } => Some(external_ip.to_canonical()),
            PortMappingType::NatPmp => None,
        }
    }

    fn lifetime(&self) -> u32 {
        match self {
            Self::Udp(mapping) => mapping.lifetime(),
            Self::Upnp(..) => LEASE_SECONDS,
        }
    }
}

/// The mappings of the relay's receive and push ports on one router.
pub(super) struct Router {
    pub(super) lan: Lan,
    ports: [u16; 2],
    /// PCP lets only the same nonce renew a mapping, so it has to survive a crash.
    nonce: pcp::Nonce,
    /// The protocol that worked last.
    protocol: Option<Protocol>,
    leases: [Option<Lease>; 2],
    /// Until when PCP would fail again, and how.
    pcp_backoff: Option<(Instant, MapError)>,
}

impl Router {
    pub(super) const fn new(lan: Lan, ports: [u16; 2], nonce: pcp::Nonce) -> Self {
        Self {
            lan,
            ports,
            nonce,
            protocol: None,
            leases: [None, None],
            pcp_backoff: None,
        }
    }

    /// Creates or renews both mappings, on the external ports `wanted` if they are free.
    pub(super) async fn map(&mut self, wanted: [u16; 2]) -> Result<PublicAddress, MapError> {
        if is_public(self.lan.own.into()) {
            return Ok(PublicAddress::new(self.lan.own.into(), self.ports));
        }
        if let Some(protocol) = self.protocol.take()
            && let Ok(address) = self.map_by(protocol, wanted).await
        {
            return Ok(address);
        }
        let mut error = MapError::Unsupported;
        for protocol in [Protocol::Pcp, Protocol::NatPmp] {
            match self.map_by(protocol, wanted).await {
                Ok(address) => return Ok(address),
                Err(other) => error = error.max(other),
            }
        }
        let gateway = Box::new(upnp::search(self.lan, upnp::SSDP).await.ok_or(error)?);
        let mapped = self.map_by(Protocol::Upnp(gateway), wanted).await;
        mapped.map_err(|other| error.max(other))
    }

    /// Makes the next attempt ask the router, even if its last error hasn't expired.
    pub(super) const fn end_backoff(&mut self) {
        self.pcp_backoff = None;
    }

    /// The shortest lifetime that the router has granted.
    pub(super) fn lifetime(&self) -> Duration {
        let seconds = self.leases.iter().flatten().map(Lease::lifetime).min();
        Duration::from_secs(seconds.unwrap_or(LEASE_SECONDS).into())
    }

    /// Removes the mappings. One that can't be removed expires.
    pub(super) async fn unmap(&mut self) {
        let remove = async |lease: Option<Lease>| match lease {
            Some(Lease::Udp(mapping)) => drop(mapping.try_drop().await),
            Some(Lease::Upnp(gateway, port)) => {
                drop(gateway.remove_port(PortMappingProtocol::TCP, port).await);
            }
            None => {}
        };
        let [receive, push] = std::mem::take(&mut self.leases);
        tokio::join!(remove(receive), remove(push));
    }

    async fn map_by(
        &mut self,
        protocol: Protocol,
        wanted: [u16; 2],
    ) -> Result<PublicAddress, MapError> {
        let mapped = async {
            let receive = self.map_port(&protocol, 0, wanted[0]).await?;
            let push = self.map_port(&protocol, 1, wanted[1]).await?;
            Ok(PublicAddress::new(
                receive.ip(),
                [receive.port(), push.port()],
            ))
        };
        let mapped = mapped.await;
        match mapped {
            Ok(_) => self.protocol = Some(protocol),
            // A lost datagram is no reason to give up mappings that work.
            Err(MapError::Unsupported) => {}
            Err(_) => self.unmap().await,
        }
        mapped
    }

    async fn map_port(
        &mut self,
        protocol: &Protocol,
        index: usize,
        wanted: u16,
    ) -> Result<SocketAddr, MapError> {
        let Lan { own, router } = self.lan;
        let port = NonZeroU16::new(self.ports[index]).ok_or(MapError::Refused)?;
        let options = PortMappingOptions {
            external_port: NonZeroU16::new(wanted),
            lifetime_seconds: Some(LEASE_SECONDS),
            timeout_config: Some(UDP_TIMEOUTS),
        };
        let tcp = InternetProtocol::Tcp;
        let (ip, lease) = match protocol {
            Protocol::Pcp => {
                let request = pcp::BaseMapRequest::new(router.into(), own.into(), tcp, port);
                let lease = self.map_pcp(index, request, options).await?;
                (lease.external_ip().ok_or(MapError::Unsupported)?, lease)
            }
            Protocol::NatPmp => {
                let ip = natpmp::external_address(router.into(), Some(UDP_TIMEOUTS)).await?;
                MapError::check(ip.into())?;
                let mapping = natpmp::port_mapping(router.into(), tcp, port, options).await?;
                (ip.into(), Lease::Udp(mapping))
            }
            Protocol::Upnp(gateway) => {
                let ip = gateway.get_external_ip().await;
                let ip = ip.map_err(|error| match error {
                    GetExternalIpError::RequestError(error) if is_unanswered(&error) => {
                        MapError::Unsupported
                    }
                    _ => MapError::NoPublicAddress,
                })?;
                MapError::check(ip)?;
                let (own, is_renewal) = ((own, port.get()).into(), self.leases[index].is_some());
                let external = add_upnp(gateway, own, wanted, is_renewal).await?;
                (ip, Lease::Upnp(gateway.clone(), external))
            }
        };
        let external = match self.leases[index].insert(lease) {
            Lease::Udp(mapping) => mapping.external_port().get(),
            Lease::Upnp(_, port) => *port,
        };
        MapError::check(ip).map(|()| (ip, external).into())
    }

    /// A renewal suggests its external address, so that a router with several keeps it after a
    /// restart. A refused request isn't repeated for the lifetime of the error.
    async fn map_pcp(
        &mut self,
        index: usize,
        request: pcp::BaseMapRequest,
        options: PortMappingOptions,
    ) -> Result<Lease, MapError> {
        if let Some((until, error)) = self.pcp_backoff
            && Instant::now() < until
        {
            return Err(error);
        }
        let suggested = self.leases[index].as_ref().and_then(Lease::external_ip);
        let mapped = pcp::port_mapping(request, Some(self.nonce), suggested, options).await;
        mapped.map(Lease::Udp).map_err(|failure| {
            let (until, error) = (Instant::now() + backoff(&failure), MapError::from(failure));
            self.pcp_backoff = Some((until, error));
            error
        })
    }
}

/// `CannotProvideExternal` has a lifetime too, but the request after it suggests no address.
fn backoff(failure: &pcp::Failure) -> Duration {
    use pcp::Failure::{NetworkFailure, NoResources, NotAuthorized, UserExceededQuota};
    match *failure {
        NetworkFailure(seconds)
        | NoResources(seconds)
        | NotAuthorized(seconds)
        | UserExceededQuota(seconds) => Duration::from_secs(seconds.into()).min(PCP_BACKOFF_MAX),
        _ => Duration::ZERO,
    }
}

/// Returns the external port. A renewal keeps its port, which members who are away rely on.
///
/// A router that grants only permanent mappings counts as refusing: after a crash, one would stay.
async fn add_upnp(
    gateway: &Gateway<Tokio>,
    own: SocketAddr,
    wanted: u16,
    is_renewal: bool,
) -> Result<u16, MapError> {
    let (tcp, name) = (PortMappingProtocol::TCP, crate::texts::PRODUCT_NAME);
    match gateway
        .add_port(tcp, wanted, own, LEASE_SECONDS, name)
        .await
    {
        Ok(()) => Ok(wanted),
        Err(AddPortError::RequestError(error)) if is_unanswered(&error) => {
            Err(MapError::Unsupported)
        }
        Err(_) if is_renewal => Err(MapError::Refused),
        Err(_) => {
            let any = gateway.add_any_port(tcp, own, LEASE_SECONDS, name).await;
            any.map_err(|_| MapError::Refused)
        }
    }
}

const fn is_unanswered(error: &RequestError) -> bool {
    !matches!(
        error,
        RequestError::ErrorCode(..)
            | RequestError::InvalidResponse(_)
            | RequestError::UnsupportedAction(_)
    )
}
