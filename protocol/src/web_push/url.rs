//! A strict subset of URLs, in which the host that is checked is the host that is dialled.

use url::{Host, Position, Url};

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
        let url = split(rest)?;
        let target = match &url[Position::BeforePath..] {
            "" => "",
            target => target.strip_prefix('/')?,
        };
        if target.len() > TARGET_BYTES_MAX {
            return None;
        }
        Some(Self {
            is_tls,
            authority: Authority::of(&url, if is_tls { HTTPS_PORT } else { HTTP_PORT })?,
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
        let url = split(text).filter(|url| url[Position::BeforePath..].is_empty())?;
        Self::of(&url, default_port).filter(|_| !text.ends_with(':'))
    }

    fn of(url: &Url, default_port: u16) -> Option<Self> {
        let host = match url.host()? {
            Host::Ipv6(address) => format!("[{address}]"),
            name => address::named_host(&name.to_string()).ok()?,
        };
        let port = url.port().filter(|port| *port != default_port);
        (port != Some(0)).then_some(Self { host, port })
    }

    pub(super) fn to_text(&self) -> String {
        match self.port {
            Some(port) => format!("{}:{port}", self.host),
            None => self.host.clone(),
        }
    }
}

/// Splits what follows the scheme. Under `https`, the parser would also rewrite the host, and read
/// `push%2eexample` or `0x7f.1` as something else.
fn split(text: &str) -> Option<Url> {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-._~%!$&'()*+,;=:@/?[]".contains(&b);
    let url = Url::parse(&format!("post://{text}")).ok()?;
    (text.bytes().all(is_plain) && !url.authority().contains('@')).then_some(url)
}

redacted_debug!(PostUrl);
