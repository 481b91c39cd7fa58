//! Which proxy a connection goes through.
//!
//! Invariant: a proxy that is set but invalid blocks connections; it never means "direct".

use std::net::IpAddr;
use std::sync::{LazyLock, Mutex};

use hyper::Uri;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use sealpost_protocol::interface::is_loopback_host;
use tokio_util::sync::CancellationToken;

use super::monitor;
use crate::os::mutex::lock;

/// The environment variables that set a proxy. The first non-empty one wins, as in curl.
const PROXY_VARIABLES: [&str; 4] = ["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"];
const EXCEPTION_VARIABLES: [&str; 2] = ["no_proxy", "NO_PROXY"];

/// A SOCKS5, HTTP or HTTPS proxy, with its credentials.
#[derive(Clone)]
pub struct Proxy {
    pub(super) protocol: Protocol,
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) login: Intercept,
}

redacted_debug!(Proxy);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Protocol {
    Socks5,
    Http,
    Https,
}

/// The text isn't the URL of a SOCKS5, HTTP or HTTPS proxy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not the URL of a SOCKS5, HTTP or HTTPS proxy")]
pub struct InvalidProxy;

impl Proxy {
    /// Parses `[SCHEME://][USER:PASSWORD@]HOST[:PORT]`. The scheme is `http` by default.
    /// `socks`, `socks5` and `socks5h` all let the proxy resolve names.
    ///
    /// # Errors
    ///
    /// Fails if the scheme is unsupported, or the host or port is malformed.
    pub fn parse(text: &str) -> Result<Self, InvalidProxy> {
        let text = match text.trim().split_once("://") {
            // GNOME writes its setting to `all_proxy` like this.
            Some((scheme, rest)) if scheme.eq_ignore_ascii_case("socks") => {
                format!("socks5://{rest}")
            }
            Some((scheme, rest)) => format!("{}://{rest}", scheme.to_ascii_lowercase()),
            None => format!("http://{}", text.trim()),
        };
        let any = Uri::from_static("https://example.org");
        let login = Matcher::builder().all(text).build_lossy().intercept(&any);
        let login = login.ok_or(InvalidProxy)?;
        let (protocol, usual_port) = match login.uri().scheme_str() {
            Some("socks5" | "socks5h") => (Protocol::Socks5, 1080),
            Some("http") => (Protocol::Http, 80),
            Some("https") => (Protocol::Https, 443),
            _ => return Err(InvalidProxy),
        };
        let authority = login.uri().authority().ok_or(InvalidProxy)?;
        let port = match authority.as_str().strip_prefix(authority.host()) {
            Some("") => Some(usual_port),
            Some(_) => authority.port_u16().filter(|port| *port != 0),
            // An `@` in the password wasn't escaped.
            None => None,
        };
        let host = authority.host().trim_matches(['[', ']']).to_owned();
        let port = port.filter(|_| !host.is_empty()).ok_or(InvalidProxy)?;
        Ok(Self {
            protocol,
            host,
            port,
            login,
        })
    }

    /// The URL without its credentials.
    #[must_use]
    pub fn to_shown(&self) -> String {
        let scheme = self.login.uri().scheme_str().unwrap_or_default();
        format!("{scheme}://{}", authority(&self.host, self.port))
    }
}

/// `HOST:PORT`, with brackets around an IPv6 address.
#[must_use]
pub fn authority(host: &str, port: u16) -> String {
    match host.contains(':') {
        true => format!("[{host}]:{port}"),
        false => format!("{host}:{port}"),
    }
}

/// The proxy of this process.
#[derive(Clone, Debug)]
pub struct ProxyInUse {
    /// The parsed proxy. An invalid proxy blocks all connections that would go through it.
    pub proxy: Result<Proxy, InvalidProxy>,
    /// Whether the proxy comes from the environment rather than from [`set_proxy`].
    pub is_from_environment: bool,
}

/// A proxy, and the hosts that are exempt from it.
struct Rule {
    in_use: ProxyInUse,
    /// Matches the hosts that must go through the proxy.
    scope: Matcher,
}

impl Rule {
    fn new(url: &str, exceptions: &str, is_from_environment: bool) -> Self {
        let proxy = Proxy::parse(url);
        // The matcher knows `*.example.com` only as `.example.com`.
        let exceptions = exceptions.replace("*.", ".");
        let scope = Matcher::builder().all("http://proxy").no(exceptions);
        Self {
            in_use: ProxyInUse {
                proxy,
                is_from_environment,
            },
            scope: scope.build_lossy(),
        }
    }

    fn of_environment(variable: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let first = |names: &[&str]| {
            let mut values = names.iter().filter_map(|name| variable(name));
            values.find(|value| !value.trim().is_empty())
        };
        let exceptions = first(&EXCEPTION_VARIABLES).unwrap_or_default();
        // The matcher applies `*` to host names but not to IP addresses, so handle it here.
        let exempts_all = exceptions.split(',').any(|entry| entry.trim() == "*");
        let url = first(&PROXY_VARIABLES).filter(|_| !exempts_all)?;
        Some(Self::new(&url, &exceptions, true))
    }

    fn covers(&self, host: &str) -> bool {
        let target = format!("https://{}", authority(host, 443)).parse::<Uri>();
        let is_exempt = target.is_ok_and(|target| self.scope.intercept(&target).is_none());
        !is_exempt && !is_this_computer(host)
    }
}

/// Whether `host` is this computer. Such hosts bypass the proxy, which would connect to its own
/// loopback interface instead, or couldn't reach them.
fn is_this_computer(host: &str) -> bool {
    let is_own = |ip: IpAddr| monitor::source_to(ip) == Some(ip);
    is_loopback_host(host) || host.parse().is_ok_and(is_own)
}

struct State {
    chosen: Option<String>,
    rule: Option<Rule>,
    /// Cancelled when the proxy setting changes, which ends all open connections.
    revoked: CancellationToken,
}

impl State {
    fn new(chosen: Option<&str>) -> Self {
        let variable = |name: &str| Some(std::env::var_os(name)?.to_string_lossy().into_owned());
        Self {
            chosen: chosen.map(str::to_owned),
            rule: match chosen {
                Some(url) => Some(Rule::new(url, "", false)),
                None => Rule::of_environment(variable),
            },
            revoked: CancellationToken::new(),
        }
    }
}

static STATE: LazyLock<Mutex<State>> = LazyLock::new(|| Mutex::new(State::new(None)));

/// Sets the proxy of this process. If the setting changes, all open connections are closed.
///
/// With `None`, the default, the variables `https_proxy`, `all_proxy` and `no_proxy` apply. A proxy
/// that is set here is used for every host except this computer.
pub fn set_proxy(url: Option<&str>) {
    let mut state = lock(&STATE);
    if state.chosen.as_deref() != url {
        let previous = std::mem::replace(&mut *state, State::new(url));
        previous.revoked.cancel();
    }
}

/// The proxy of this process, if there is one.
#[must_use]
pub fn proxy_in_use() -> Option<ProxyInUse> {
    Some(lock(&STATE).rule.as_ref()?.in_use.clone())
}

/// Whether connections to `host` go through a proxy.
#[must_use]
pub fn is_proxied(host: &str) -> bool {
    for_host(host).0.is_some()
}

/// Returns the proxy for `host`, and a token that is cancelled when the proxy setting changes.
pub(super) fn for_host(host: &str) -> (Option<Result<Proxy, InvalidProxy>>, CancellationToken) {
    let state = lock(&STATE);
    let rule = state.rule.as_ref().filter(|rule| rule.covers(host));
    let proxy = rule.map(|rule| rule.in_use.proxy.clone());
    (proxy, state.revoked.clone())
}

/// If no proxy is set, returns a token that is cancelled when the proxy setting changes.
pub(super) fn while_unset() -> Option<CancellationToken> {
    let state = lock(&STATE);
    state.rule.is_none().then(|| state.revoked.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(variables: &[(&str, &str)]) -> Option<Rule> {
        Rule::of_environment(|name| {
            let found = variables.iter().find(|(one, _)| *one == name);
            found.map(|(_, value)| (*value).to_owned())
        })
    }

    #[test]
    fn urls_are_read_as_people_write_them_and_shown_without_credentials() {
        for (text, shown) in [
            ("socks5h://127.0.0.1:9050", "socks5h://127.0.0.1:9050"),
            (" SOCKS5://[::1]\n", "socks5://[::1]:1080"),
            ("socks://proxy:9050/", "socks5://proxy:9050"),
            ("proxy.example:3128", "http://proxy.example:3128"),
            ("http://anna:p%40ss@proxy:8080/", "http://proxy:8080"),
            ("https://proxy.example", "https://proxy.example:443"),
        ] {
            assert_eq!(Proxy::parse(text).unwrap().to_shown(), shown);
        }
        let proxy = Proxy::parse("socks5://anna:p%40ss@proxy").unwrap();
        assert_eq!(proxy.login.raw_auth(), Some(("anna", "p@ss")));
    }

    #[test]
    fn malformed_urls_are_invalid() {
        for text in [
            "",
            "socks4://proxy:1080",
            "ftp://proxy",
            "socks5://",
            "socks5://:1080",
            "proxy:port",
            "proxy:0",
            "proxy:65536",
            "http://anna:p@ss@proxy:8080",
            "my proxy",
        ] {
            assert_eq!(Proxy::parse(text).err(), Some(InvalidProxy), "{text}");
        }
    }

    #[test]
    fn https_proxy_precedes_all_proxy_and_empty_variables_are_unset() {
        let shown = |variables| Some(rule(variables)?.in_use.proxy.unwrap().to_shown());
        let both = [("ALL_PROXY", "socks5://a:1"), ("https_proxy", "b:2")];
        assert_eq!(shown(&both).unwrap(), "http://b:2");
        let one = [("ALL_PROXY", "socks5://a:1"), ("https_proxy", "")];
        assert_eq!(shown(&one).unwrap(), "socks5://a:1");
        assert_eq!(shown(&[("all_proxy", "a:1"), ("no_proxy", "*")]), None);
        assert_eq!(shown(&[]), None);
    }

    #[test]
    fn only_this_computer_and_listed_hosts_bypass_even_an_invalid_proxy() {
        let exceptions = (
            "NO_PROXY",
            "intern.example, *.lan.example, 198.51.100.0/24,2001:db8::7",
        );
        for url in ["socks5://proxy", "socks4://proxy"] {
            let rule = rule(&[("all_proxy", url), exceptions]).unwrap();
            for host in [
                "localhost",
                "127.0.0.2",
                "::1",
                "relay.intern.example",
                "relay.lan.example",
                "198.51.100.9",
                "2001:db8::7",
            ] {
                assert!(!rule.covers(host), "{host}");
            }
            for host in [
                "notintern.example",
                "wlan.example",
                "203.0.113.9",
                "fe80::7%eth9",
                "a.onion",
            ] {
                assert!(rule.covers(host), "{host}");
            }
        }
    }
}
