//! A strict subset of URLs, in which the host that is checked is the host that is dialled.

use core::net::Ipv6Addr;

use crate::address;

/// The limit for the path and the query. Real endpoints have up to several hundred bytes.
const TARGET_BYTES_MAX: usize = 2_048;

const HTTP_PORT: u16 = 80;
pub(super) const HTTPS_PORT: u16 = 443;

/// An `http` or `https` URL in ASCII, without credentials or a fragment.
#[derive(Clone, PartialEq, Eq)]
pub struct PostUrl {
    pub(super) is_tls: bool,
    pub(super) authority: Authority,
    pub(super) target: String,
}

impl PostUrl {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (scheme, rest) = text.split_once("://")?;
        let is_tls = match scheme.to_ascii_lowercase().as_str() {
            "https" => true,
            "http" => false,
            _ => return None,
        };
        let (authority, target) = rest.split_once('/').unwrap_or((rest, ""));
        let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-._~%!$&'()*+,;=:@/?".contains(&b);
        if target.len() > TARGET_BYTES_MAX || !target.bytes().all(is_plain) {
            return None;
        }
        Some(Self {
            is_tls,
            authority: Authority::parse(authority, if is_tls { HTTPS_PORT } else { HTTP_PORT })?,
            target: format!("/{target}"),
        })
    }

    /// The scheme, the host in lower case, and the port unless it is the scheme's default.
    #[must_use]
    pub fn origin(&self) -> String {
        let scheme = if self.is_tls { "https" } else { "http" };
        format!("{scheme}://{}", self.authority.to_text())
    }

    /// The path with its leading slash, and the query if there is one.
    #[must_use]
    pub fn target(&self) -> &str {
        &self.target
    }
}

/// A host and a port in canonical form.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Authority {
    /// An IPv6 address has brackets.
    pub(super) host: String,
    /// `None` stands for the default port.
    pub(super) port: Option<u16>,
}

impl Authority {
    pub(super) fn parse(text: &str, default_port: u16) -> Option<Self> {
        let (host, port) = address::split_port(text).ok()?;
        let port = port.map_or(Some(default_port), address::port)?;
        let host = match host.strip_prefix('[') {
            Some(rest) => format!("[{}]", rest.strip_suffix(']')?.parse::<Ipv6Addr>().ok()?),
            None => address::named_host(host).ok()?,
        };
        let port = (port != default_port).then_some(port);
        Some(Self { host, port })
    }

    pub(super) fn to_text(&self) -> String {
        match self.port {
            Some(port) => format!("{}:{port}", self.host),
            None => self.host.clone(),
        }
    }
}

redacted_debug!(PostUrl);
