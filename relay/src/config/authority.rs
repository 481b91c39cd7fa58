//! Parses `host[:port]` values from HTTP requests and from settings.

use std::net::IpAddr;

use url::{Host, Url};

/// A host with an optional port, as in a `Host` header.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Authority {
    pub(crate) host: String,
    pub(crate) port: Option<u16>,
}

impl Authority {
    /// Parses a host with an optional port. An IPv6 address must be in brackets.
    pub fn parse(text: &str) -> Option<Self> {
        let is_known = |byte: u8| byte.is_ascii_alphanumeric() || b"-._:[]".contains(&byte);
        if text.ends_with(':') || !text.bytes().all(is_known) {
            return None;
        }
        // Under `http`, the parser would drop a port of 80, and read `0x7f.1` as an IP address.
        let url = Url::parse(&format!("host://{text}")).ok()?;
        let host = match url.host()? {
            Host::Ipv6(address) => address.to_string(),
            name => name.to_string().to_ascii_lowercase(),
        };
        Some(Self {
            host: host.strip_suffix('.').unwrap_or(&host).to_owned(),
            port: url.port(),
        })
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
