//! The settings of the web endpoint.

use sealpost_protocol::limit;

use super::value::{address, deadline, number, path, switch, unless};
use super::{Reason, Setting, settings};
use crate::config::web::{CREATIONS_PERIOD, MINUTE, RATE};
use crate::config::{
    Authority, CONNECTIONS, Claims, Hosts, TlsFiles, WebConfig, WormholeConfig, everywhere,
};
use crate::limits::Rate;

/// When the page is served.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
enum Page {
    /// Only if this relay serves TLS.
    #[default]
    WithTls,
    On,
    Off,
}

/// The web endpoint as it has been set so far. Whether there is one is decided at the end: its
/// settings may come before its port.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct WebDraft {
    listen: Option<std::net::SocketAddr>,
    /// Whether it has the wormhole endpoint.
    pub(super) has_wormhole: bool,
    config: WebConfig,
    page: Page,
    cert: Option<std::path::PathBuf>,
    key: Option<std::path::PathBuf>,
}

impl Default for WebDraft {
    fn default() -> Self {
        Self {
            listen: None,
            has_wormhole: true,
            config: WebConfig::server(everywhere(limit::WEB_PORT)),
            page: Page::default(),
            cert: None,
            key: None,
        }
    }
}

impl WebDraft {
    /// The endpoint, if it is to be opened.
    pub(super) fn config(&self) -> Option<WebConfig> {
        let tls = match (&self.cert, &self.key) {
            (None, None) => None,
            (cert, key) => Some(TlsFiles {
                cert: cert.clone().unwrap_or_default(),
                key: key.clone().unwrap_or_default(),
            }),
        };
        let page = match self.page {
            Page::WithTls => tls.is_some(),
            Page::On => true,
            Page::Off => false,
        };
        self.listen.map(|listen| WebConfig {
            listen,
            tls,
            page,
            wormhole: self.config.wormhole.clone().filter(|_| self.has_wormhole),
            ..self.config.clone()
        })
    }

    /// The wormhole endpoint, whether there is one or not.
    pub(super) fn wormhole(&mut self) -> &mut WormholeConfig {
        self.config.wormhole.get_or_insert_default()
    }
}

/// So many in a period, and as many at once.
pub(super) fn even(text: &str, period: std::time::Duration) -> Result<Rate, Reason> {
    number(text, RATE).map(|count| Rate {
        count,
        period,
        burst: count,
    })
}

/// Names between commas; none for `word`.
fn names(text: &str, word: &str) -> Vec<String> {
    if text == word {
        return Vec::new();
    }
    let names = text.split(',').map(str::trim);
    names
        .filter(|name| !name.is_empty())
        .map(str::to_owned)
        .collect()
}

fn claims(text: &str) -> Result<Claims, Reason> {
    match text {
        "open" => Ok(Claims::Open),
        "local" => Ok(Claims::Local),
        _ => Err("open or local is expected".into()),
    }
}

fn hosts(text: &str) -> Result<Hosts, Reason> {
    let listed = names(text, "any");
    if listed.is_empty() {
        return Ok(Hosts::Any);
    }
    let are_hosts = listed.iter().all(|name| Authority::parse(name).is_some());
    let reason = "`any` or a comma-separated list of hosts is expected, such as relay.example:7703";
    Ok(are_hosts.then_some(Hosts::Listed(listed)).ok_or(reason)?)
}

fn origins(text: &str) -> Result<Vec<String>, Reason> {
    let origins = names(text, "none");
    let are_origins = origins.iter().all(|origin| {
        let site = origin
            .strip_prefix("https://")
            .or_else(|| origin.strip_prefix("http://"));
        site.and_then(Authority::parse).is_some()
    });
    let reason =
        "`none` or a comma-separated list of origins is expected, such as https://example.org";
    Ok(are_origins.then_some(origins).ok_or(reason)?)
}

fn page(text: &str) -> Result<Page, Reason> {
    match text {
        "tls" => Ok(Page::WithTls),
        "on" => Ok(Page::On),
        "off" => Ok(Page::Off),
        _ => Err("tls, on or off is expected".into()),
    }
}

pub(super) const SETTINGS: &[Setting] = settings! { |to, text|
    "relay.listen_web", "TRUESEAL_RELAY_LISTEN_WEB" =>
        to.web.listen = unless(text, "off", address)?;
    "web.hosts", "TRUESEAL_RELAY_WEB_HOSTS" =>
        to.web.config.hosts = hosts(text)?;
    "web.origins", "TRUESEAL_RELAY_WEB_ORIGINS" =>
        to.web.config.origins = origins(text)?;
    "web.claims", "TRUESEAL_RELAY_WEB_CLAIMS" =>
        to.web.config.claims = claims(text)?;
    "web.tls_cert", "TRUESEAL_RELAY_WEB_TLS_CERT" =>
        to.web.cert = unless(text, "", path)?;
    "web.tls_key", "TRUESEAL_RELAY_WEB_TLS_KEY" =>
        to.web.key = unless(text, "", path)?;
    "web.page", "TRUESEAL_RELAY_WEB_PAGE" =>
        to.web.page = page(text)?;
    "web.behind_proxy", "TRUESEAL_RELAY_WEB_BEHIND_PROXY" =>
        to.web.config.behind_proxy = switch(text)?;
    "web.sessions", "TRUESEAL_RELAY_WEB_SESSIONS" =>
        to.options.web_sessions = switch(text)?;
    "web.max_mailboxes", "TRUESEAL_RELAY_WEB_MAX_MAILBOXES" =>
        to.config.mailboxes.mailboxes_max = number(text, RATE)?;
    "web.max_watches", "TRUESEAL_RELAY_WEB_MAX_WATCHES" =>
        to.config.mailboxes.watches_max = number(text, RATE)?;
    "web.max_connections", "TRUESEAL_RELAY_WEB_MAX_CONNECTIONS" =>
        to.web.config.limits.connections_max = number(text, CONNECTIONS)?;
    "web.max_connections_per_address", "TRUESEAL_RELAY_WEB_MAX_CONNECTIONS_PER_ADDRESS" =>
        to.web.config.limits.connections_per_address_max = number(text, CONNECTIONS)?;
    "web.request_rate", "TRUESEAL_RELAY_WEB_REQUEST_RATE" =>
        to.web.config.limits.request_rate.count = number(text, RATE)?;
    "web.request_burst", "TRUESEAL_RELAY_WEB_REQUEST_BURST" =>
        to.web.config.limits.request_rate.burst = number(text, RATE)?;
    "web.put_rate", "TRUESEAL_RELAY_WEB_PUT_RATE" =>
        to.web.config.limits.put_rate = even(text, MINUTE)?;
    "web.failure_rate", "TRUESEAL_RELAY_WEB_FAILURE_RATE" =>
        to.web.config.limits.failure_rate = even(text, MINUTE)?;
    "web.failure_pause", "TRUESEAL_RELAY_WEB_FAILURE_PAUSE" =>
        to.web.config.limits.failure_pause = deadline(text)?;
    "web.creation_rate", "TRUESEAL_RELAY_WEB_CREATION_RATE" =>
        to.web.config.limits.creation_rate = even(text, CREATIONS_PERIOD)?;
    "web.header_timeout", "TRUESEAL_RELAY_WEB_HEADER_TIMEOUT" =>
        to.web.config.limits.header_read = deadline(text)?;
    "web.body_timeout", "TRUESEAL_RELAY_WEB_BODY_TIMEOUT" =>
        to.web.config.limits.body_read = deadline(text)?;
    "web.idle_timeout", "TRUESEAL_RELAY_WEB_IDLE_TIMEOUT" =>
        to.web.config.limits.idle = deadline(text)?;
};
