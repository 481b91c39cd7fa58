//! The routes by which a phone connects: this computer's IP address, `.local` name or
//! [front end](super::front_end), or a server.
//!
//! A server delivers the page, so it could read whatever the phone sees. A phone that is paired
//! through one therefore starts with that server's groups only.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use sealpost_engine::link::phone_feed::Sharing;
use sealpost_engine::link::{LinkInfo, LinkName, LinkPlace, RelayUrl};
use sealpost_engine::net;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_local;
use sealpost_protocol::limit::WEB_PORT;
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::{Phones, view};
use crate::error::{Error, ErrorCode};
use crate::groups::relays::is_home_dropped;
use crate::relay::web_url;
use crate::view::{PhoneRoute, StartPhonePairing};

/// The path of the page below the URL of a web port.
pub(super) const PAGE_PATH: &str = "/p";

/// How long the user waits for a server's answer before the code is shown without it.
const CHECK_TIMEOUT: Duration = Duration::from_secs(3);
const CHECK_TIMEOUT_BY_PROXY: Duration = Duration::from_secs(20);

/// The servers that pair phones, with the groups that use each.
#[derive(Clone, Default)]
pub(crate) struct Servers(BTreeMap<RelayUrl, BTreeSet<String>>);

impl FromIterator<(RelayUrl, BTreeSet<String>)> for Servers {
    fn from_iter<I: IntoIterator<Item = (RelayUrl, BTreeSet<String>)>>(servers: I) -> Self {
        Self(servers.into_iter().collect())
    }
}

impl Servers {
    /// The server of `group`, or any if there is no group.
    fn route_of(&self, group: Option<&str>) -> Option<PhoneRoute> {
        let mut servers = self.0.iter();
        let found = servers.find(|(_, groups)| group.is_none_or(|group| groups.contains(group)));
        found.map(|(url, _)| route_through(url))
    }

    pub(super) fn routes(&self) -> impl Iterator<Item = PhoneRoute> {
        self.0.keys().map(route_through)
    }

    /// A server's URL, and what a phone that is paired through it sees at first: the server's
    /// groups, but no more than the phone that it replaces.
    fn find(&self, text: &str, replaced: Option<&Sharing>) -> Result<(RelayUrl, Sharing), Error> {
        let found = self.0.iter().find(|(url, _)| url.to_text() == text);
        let (url, groups) = found.ok_or(ErrorCode::PhoneServerUnknown)?;
        let allowed = groups.iter().map(String::as_str);
        let allowed = allowed.filter(|group| replaced.is_none_or(|sharing| sharing.shows(group)));
        Ok((url.clone(), Sharing::new(false, groups, allowed)))
    }
}

pub(super) fn route_through(url: &RelayUrl) -> PhoneRoute {
    PhoneRoute::Server { url: url.to_text() }
}

impl Phones {
    /// Asks the groups' relays whether they pair phones over HTTPS. A pairing keeps its answers.
    pub(crate) async fn servers(&self) -> Servers {
        if let Some(pairing) = &self.state().pairing {
            return pairing.servers.clone();
        }
        let hosted = self.relay.users(&self.groups);
        let mut hosts = BTreeMap::<String, BTreeSet<String>>::new();
        for (id, engine) in self.groups.engines() {
            let is_in_app = hosted.contains(&id) || self.groups.relay_owner(&id).is_some();
            // Only the user chooses home. Any member could list a server, and deliver the page.
            let home = engine.relay_places().filter(|_| !is_home_dropped(&engine));
            let relay = home.map(|places| places.given);
            if let Some(relay) = relay.filter(|relay| !is_in_app && may_have_certificate(relay)) {
                hosts.entry(relay.host().to_owned()).or_default().insert(id);
            }
        }
        let checks = hosts.into_iter();
        let checks = checks.map(|(host, groups)| async { Some((https_url(host).await?, groups)) });
        let found = checks.collect::<JoinSet<_>>().join_all().await;
        found.into_iter().flatten().collect()
    }

    /// As [`Servers::find`], but a known phone that used the same server keeps all of its groups.
    pub(super) fn through_server(
        &self,
        servers: &Servers,
        text: &str,
        known: Option<&LinkName>,
    ) -> Result<(RelayUrl, Sharing), Error> {
        let state = self.state();
        let kept = known.map(|phone| state.sharing(phone));
        let (url, narrowed) = servers.find(text, kept.as_ref())?;
        let previous = known.and_then(|phone| state.links.as_ref()?.info(phone));
        let is_same = previous.is_some_and(|phone| phone.place == LinkPlace::At(url.clone()));
        Ok((url, kept.filter(|_| is_same).unwrap_or(narrowed)))
    }

    /// The route of a pairing that names none. A phone is paired again through a server only if it
    /// used that one.
    pub(crate) fn default_route(&self, args: &StartPhonePairing, servers: &Servers) -> PhoneRoute {
        let front_end = self.front_end_route();
        let secure = match &args.instead_of {
            Some(phone) => self.server_route(phone, servers).or(front_end),
            None => front_end.or_else(|| servers.route_of(args.group.as_deref())),
        };
        secure.unwrap_or(PhoneRoute::Address)
    }

    /// The route through the server that `phone` uses, if that still pairs phones.
    fn server_route(&self, phone: &str, servers: &Servers) -> Option<PhoneRoute> {
        let (links, name) = self.phone(phone).ok()?;
        match links.info(&name)?.place {
            LinkPlace::At(url) if servers.0.contains_key(&url) => Some(route_through(&url)),
            _ => None,
        }
    }

    /// Whether a route puts the link on a server instead of this computer's relay.
    pub(crate) fn is_remote(&self, route: &PhoneRoute) -> bool {
        matches!(route, PhoneRoute::Server { .. }) && self.front_end_route().as_ref() != Some(route)
    }

    /// The URL at which a paired phone opens its page.
    pub(super) fn page_url(&self, phone: &LinkInfo) -> Option<String> {
        let base = match &phone.place {
            LinkPlace::At(url) => url.to_text(),
            LinkPlace::Here => {
                let kept = self.state().record(&phone.name);
                let plain = kept.address.map(|address| self.current_address(address));
                kept.https_address
                    .or(plain.map(|address| format!("http://{address}")))?
            }
        };
        Some(format!("{base}{PAGE_PATH}"))
    }

    /// Replaces an address that is gone, and that another device may have by now. The page at the
    /// current one explains how to pair again.
    fn current_address(&self, paired_at: String) -> String {
        let (own, port) = {
            let state = self.state();
            (self.own_hosts(&state), state.settings.port)
        };
        let is_replaced = view::is_gone(&paired_at, &own) && !paired_at.contains(".local:");
        let host = self.relay.host().filter(|_| is_replaced);
        host.map_or(paired_at, |host| net::authority(&host, port))
    }

    /// The routes that lead straight to this computer.
    pub(super) fn local_routes(&self) -> Vec<PhoneRoute> {
        let may_announce =
            self.context.setup.announces && self.context.preferences().announce_relay;
        let name = may_announce.then_some(PhoneRoute::Name);
        [PhoneRoute::Address].into_iter().chain(name).collect()
    }

    /// The URL of this computer's phone port. A name or front end is used only if it works.
    pub(super) async fn local_url(&self, route: &PhoneRoute) -> Result<RelayUrl, Error> {
        let host = match route {
            PhoneRoute::Server { .. } => return self.checked_front_end().await,
            PhoneRoute::Name => {
                let relay = self.relay.running().ok_or(ErrorCode::PhonesNeedRelay)?;
                let (name, check) = (relay.local_name(), relay.check_local_name());
                drop(relay);
                check
                    .await
                    .then_some(name)
                    .ok_or(ErrorCode::PhoneNameUnresolved)?
            }
            PhoneRoute::Address => self.relay.host().ok_or(ErrorCode::PhonesNeedNetwork)?,
        };
        let port = self.state().settings.port;
        Ok(web_url(&host, port).map_err(|_| ErrorCode::PhonesNeedNetwork)?)
    }
}

fn may_have_certificate(relay: &RelayAddress) -> bool {
    !relay.ip().is_some_and(is_local)
}

/// Where `host` pairs phones: behind a reverse proxy, or on the usual web port.
async fn https_url(host: String) -> Option<RelayUrl> {
    let limit = match net::is_proxied(&host) {
        true => CHECK_TIMEOUT_BY_PROXY,
        false => CHECK_TIMEOUT,
    };
    let check = async |port| {
        let url = RelayUrl::parse(&format!("https://{}", net::authority(&host, port))).ok()?;
        let serves = timeout(limit, net::serves_phones(&url)).await;
        (serves == Ok(true)).then_some(url)
    };
    tokio::select! {
        biased;
        Some(url) = check(443) => Some(url),
        Some(url) = check(WEB_PORT) => Some(url),
        else => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_starts_with_the_servers_groups_that_its_predecessor_saw() {
        let url = RelayUrl::parse("https://relay.example").unwrap();
        let set = |groups: &[&str]| groups.iter().map(|&group| group.to_owned()).collect();
        let servers = Servers(BTreeMap::from([(url.clone(), set(&["a", "b"]))]));
        let all = ["a", "b", "local", "later"];
        let narrow = Sharing::new(true, &set(&["a", "local"]), ["a", "b", "local"]);
        for (replaced, expected) in [(None, &["a", "b"][..]), (Some(&narrow), &["a"])] {
            let (_, sharing) = servers.find(&url.to_text(), replaced).unwrap();
            let shown: Vec<&str> = all
                .into_iter()
                .filter(|group| sharing.shows(group))
                .collect();
            assert_eq!(shown, expected);
        }
        assert!(servers.find("https://other.example", None).is_err());
    }
}
