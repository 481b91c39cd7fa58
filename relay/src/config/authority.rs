//! Parses `host[:port]` values from HTTP requests and from settings.

use std::net::IpAddr;

/// A host with an optional port, as in a `Host` header.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Authority {
    pub(crate) host: String,
    pub(crate) port: Option<u16>,
}

impl Authority {
    /// Parses a host with an optional port. An IPv6 address must be in brackets.
    pub fn parse(text: &str) -> Option<Self> {
        let (host, port) = match text.strip_prefix('[') {
            Some(rest) => {
                let (address, rest) = rest.split_once(']')?;
                address.parse::<std::net::Ipv6Addr>().ok()?;
                match rest {
                    "" => (address, None),
                    rest => (address, Some(rest.strip_prefix(':')?)),
                }
            }
            None => match text.split_once(':') {
                Some((host, port)) => (host, Some(port)),
                None => (text, None),
            },
        };
        let is_known = |byte: u8| byte.is_ascii_alphanumeric() || b"-._:".contains(&byte);
        if host.is_empty() || !host.bytes().all(is_known) {
            return None;
        }
        let host = host.strip_suffix('.').unwrap_or(host).to_ascii_lowercase();
        let port = match port {
            Some(port) if port.bytes().all(|byte| byte.is_ascii_digit()) => {
                Some(port.parse().ok()?)
            }
            Some(_) => return None,
            None => None,
        };
        Some(Self { host, port })
    }

    pub(crate) fn address(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    /// Returns whether host and port are equal, using `default` for a missing port.
    pub(crate) fn is_same(&self, other: &Self, default: u16) -> bool {
        let port = |authority: &Self| authority.port.unwrap_or(default);
        self.host == other.host && port(self) == port(other)
    }
}
