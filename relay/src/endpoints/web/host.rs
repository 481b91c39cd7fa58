//! Validates the `Host` and `Origin` headers, to prevent DNS rebinding and cross-origin requests
//! (`docs/wire/link.md`). It does no I/O.

use std::net::IpAddr;

use axum::http::header::{HOST, HeaderName, ORIGIN};
use axum::http::{HeaderMap, HeaderValue};

use crate::config::{Authority, Hosts, WebConfig};
use crate::endpoints::link::Problem;

/// What a proxy says that its client speaks with it.
const FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// How a page reaches a server.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Scheme {
    Http,
    Https,
}

impl Scheme {
    /// Takes the scheme off an origin.
    fn of_origin(origin: &str) -> Option<(Self, &str)> {
        let http = origin.strip_prefix("http://");
        let http = http.map(|site| (Self::Http, site));
        http.or_else(|| Some((Self::Https, origin.strip_prefix("https://")?)))
    }

    /// The port that a name without one means.
    const fn port(self) -> u16 {
        match self {
            Self::Http => 80,
            Self::Https => 443,
        }
    }
}

/// What an endpoint knows of the scheme that its pages come by.
#[derive(Clone, Copy, Debug)]
enum Known {
    /// It speaks TLS itself.
    Https,
    /// The proxy that the operator named says it with each request, or doesn't.
    ByProxy,
    /// Nothing: a proxy that it wasn't told of may speak TLS in front.
    Nothing,
}

/// Where a request comes from, as far as the checks allow it.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum From {
    /// No page of another site.
    Here,
    /// A page of another site that is allowed by name.
    Elsewhere(HeaderValue),
}

/// The names that one endpoint answers to.
#[derive(Debug)]
pub(crate) struct Names {
    hosts: Hosts,
    /// Of `hosts`, as they are compared.
    listed: Vec<Authority>,
    origins: Vec<String>,
    scheme: Known,
}

impl Names {
    pub(crate) fn new(config: &WebConfig) -> Self {
        let names = match &config.hosts {
            Hosts::Any => &[][..],
            Hosts::Listed(names) | Hosts::Own { names } => names,
        };
        Self {
            hosts: config.hosts.clone(),
            listed: names
                .iter()
                .filter_map(|name| Authority::parse(name))
                .collect(),
            origins: config.origins.clone(),
            scheme: match (&config.tls, config.behind_proxy) {
                (Some(_), _) => Known::Https,
                (None, true) => Known::ByProxy,
                (None, false) => Known::Nothing,
            },
        }
    }

    /// The scheme that a request came by, where that is known. Of several that a proxy tells,
    /// the last is its own; the others are its client's.
    fn scheme(&self, headers: &HeaderMap) -> Option<Scheme> {
        let forwarded = || {
            let value = headers.get_all(FORWARDED_PROTO).into_iter().next_back()?;
            match value.to_str().ok()?.rsplit(',').next()?.trim() {
                "http" => Some(Scheme::Http),
                "https" => Some(Scheme::Https),
                _ => None,
            }
        };
        match self.scheme {
            Known::Https => Some(Scheme::Https),
            Known::ByProxy => forwarded(),
            Known::Nothing => None,
        }
    }

    /// Checks both headers of a request that arrived at `local`. If it `is_fronted`, its host is
    /// known to be the front end's.
    pub(crate) fn check(
        &self,
        headers: &HeaderMap,
        local: IpAddr,
        is_fronted: bool,
    ) -> Result<From, Problem> {
        let host = host_of(headers);
        let scheme = if is_fronted {
            Some(Scheme::Https)
        } else if self.is_ours(host.as_ref(), local) {
            self.scheme(headers)
        } else {
            return Err(Problem::BadHost);
        };
        let mut origins = headers.get_all(ORIGIN).iter();
        match (origins.next(), origins.next()) {
            (None, _) => Ok(From::Here),
            (Some(origin), None) => self.check_origin(origin, host.as_ref(), scheme),
            (Some(_), Some(_)) => Err(Problem::OriginDenied),
        }
    }

    fn is_ours(&self, host: Option<&Authority>, local: IpAddr) -> bool {
        let is_listed = |host: &Authority| {
            self.listed.iter().any(|name| {
                name.host == host.host && (name.port.is_none() || name.port == host.port)
            })
        };
        match (&self.hosts, host) {
            (Hosts::Any, _) => true,
            (_, None) => false,
            (Hosts::Listed(_), Some(host)) => is_listed(host),
            (Hosts::Own { .. }, Some(host)) => {
                // An IP address can't be rebound, so the one that the request arrived at is enough.
                // Unlike a list of interfaces, it stays right after a network change.
                let is_local = |address: IpAddr| address.to_canonical() == local.to_canonical();
                host.address().is_some_and(is_local) || host.host == "localhost" || is_listed(host)
            }
        }
    }

    /// A page is this relay's own if host and port are, and the scheme as far as it is known:
    /// a page that came in clear may be anybody's, and doesn't speak for one behind TLS.
    fn check_origin(
        &self,
        origin: &HeaderValue,
        host: Option<&Authority>,
        scheme: Option<Scheme>,
    ) -> Result<From, Problem> {
        let text = origin.to_str().map_err(|_| Problem::OriginDenied)?;
        if self.origins.iter().any(|allowed| allowed == text) {
            return Ok(From::Elsewhere(origin.clone()));
        }
        let is_own = |(of_page, site): (Scheme, &str)| {
            let is_same =
                |site: &Authority| host.is_some_and(|host| site.is_same(host, of_page.port()));
            scheme.is_none_or(|known| known == of_page)
                && Authority::parse(site).as_ref().is_some_and(is_same)
        };
        match Scheme::of_origin(text).is_some_and(is_own) {
            true => Ok(From::Here),
            false => Err(Problem::OriginDenied),
        }
    }
}

/// A request's `Host`, if it has exactly one.
fn host_of(headers: &HeaderMap) -> Option<Authority> {
    let mut hosts = headers.get_all(HOST).iter();
    let only = hosts.next().filter(|_| hosts.next().is_none())?;
    Authority::parse(only.to_str().ok()?)
}

/// Whether a request calls the relay by `name`, where a missing port is that of HTTPS.
pub(super) fn is_https_name(headers: &HeaderMap, name: &Authority) -> bool {
    host_of(headers).is_some_and(|host| host.is_same(name, Scheme::Https.port()))
}

/// Whether a request calls the relay by an mDNS name, whose address may change at any time.
pub(super) fn is_mdns_name(headers: &HeaderMap) -> bool {
    host_of(headers).is_some_and(|one| one.host.rsplit('.').next() == Some("local"))
}
