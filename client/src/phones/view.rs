//! Builds the UI's view of the paired phones, and reports which have forward secrecy on their links.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_engine::link::{
    LinkEnd, LinkInfo, LinkPlace, LinkState, LinkTrouble, Links, RelayUrl,
};
use sealpost_engine::net::authority;

use super::notifications::is_linked;
use super::pairing::{is_phone, pairing_view};
use super::{Phones, State, phones_in, sharing_view};
use crate::error::{Error, ErrorCode};
use crate::groups::DrawnCode;
use crate::profile::settings::{PHONES, PhonesSettings};
use crate::view::{
    DeviceProtection, DeviceState, PhoneDoor, PhonePage, PhoneSettingsView, PhoneState,
    PhoneTrouble, PhoneView, PhonesView, Reach,
};

impl Phones {
    /// Builds what the window shows of the phones.
    pub(crate) fn view(&self) -> PhonesView {
        let groups = self.groups.ids();
        let runs = self.relay.public_key().is_some();
        let state = &*self.state();
        let (door, failure) = state.port.view(state.settings.on, runs);
        let links = state.links.as_ref().map(Links::list).unwrap_or_default();
        let addresses = self.own_hosts(state);
        // A phone that is being paired again is listed once, with its previous link.
        let is_listed =
            |info: &&LinkInfo| is_phone(info) && state.record(&info.name).replaces.is_none();
        let phones = links.iter().filter(is_listed);
        PhonesView {
            on: state.settings.on,
            door,
            failure: state.failure.clone().or(failure),
            port: state.settings.port,
            host: self.relay.host(),
            pairing: pairing_view(state, &groups, &links),
            pairing_closed: state.closed,
            waits_for_certificate: state.waits_for_certificate,
            phones: phones
                .map(|info| phone_view(state, &groups, info, &addresses))
                .collect(),
        }
    }

    /// Returns the settings for phones.
    ///
    /// # Errors
    ///
    /// `closed`, or `phones-need-relay` if a command holds the profile, which loads no phones.
    pub(crate) fn settings_view(&self) -> Result<PhoneSettingsView, Error> {
        let (profile, _) = self.context.opened()?;
        if !self.context.is_resident() {
            return Err(Error::new(ErrorCode::PhonesNeedRelay).with_reason("notResident"));
        }
        let settings = PHONES.get(&profile);
        Ok(PhoneSettingsView {
            push_hosts: settings.allowed_push_hosts(),
            https_address: settings.https_address,
            notifications: self.notifications(),
        })
    }

    /// Lists where the phones that can still reach this computer open their page.
    ///
    /// # Errors
    ///
    /// As [`Self::settings_view`].
    pub(crate) fn pages(&self) -> Result<Vec<PhonePage>, Error> {
        self.settings_view()?;
        let mut by_url = BTreeMap::<String, Vec<String>>::new();
        for phone in self.view().phones {
            let (links, link) = self.phone(&phone.id)?;
            let info = links.info(&link).filter(is_linked);
            let info = info.filter(|info| self.belongs_to_phone(info));
            let url = info.and_then(|info| self.page_url(&info));
            if let (Some(url), None) = (url, phone.address_gone) {
                by_url.entry(url).or_default().push(phone.id);
            }
        }
        let pages = by_url.into_iter().filter_map(|(url, phones)| {
            let DrawnCode { link, svg } = DrawnCode::new(url)?;
            Some(PhonePage {
                url: link,
                qr_svg: svg,
                phones,
            })
        });
        Ok(pages.collect())
    }

    /// Logs that phones have lost their way to this computer, which a daemon can't show otherwise.
    pub(crate) fn report_cut_off(&self) {
        let view = self.view();
        let gone = view.phones.iter().filter(|one| one.address_gone.is_some());
        let count = gone.filter(|_| view.door == PhoneDoor::Open).count();
        if std::mem::replace(&mut self.state().cut_off, count) < count {
            tracing::warn!(
                count,
                "phones were paired at an address that this computer no longer has; \
                 see `sealpost phone list`"
            );
        }
    }

    /// Returns the protection of the phones that [`Self::listed_in`] lists, in the same order.
    pub(crate) fn protection(&self, group: &str) -> Vec<DeviceProtection> {
        let state = self.state();
        let of_links = |links| protection_in(group, links, &state.settings);
        state.links.as_ref().map(of_links).unwrap_or_default()
    }

    /// Like [`Self::protection`], but also works for a command, which loads no phones.
    pub(crate) async fn load_protection(
        &self,
        group: &str,
    ) -> Result<Vec<DeviceProtection>, Error> {
        self.load(group, protection_in).await
    }

    /// Returns the states of the phones that [`Self::listed_in`] lists, in the same order.
    pub(crate) fn states(&self, group: &str) -> Vec<DeviceState> {
        let state = self.state();
        let of_links = |links| states_in(group, links, &state.settings);
        state.links.as_ref().map(of_links).unwrap_or_default()
    }

    /// Like [`Self::states`], but also works for a command.
    pub(crate) async fn load_states(&self, group: &str) -> Result<Vec<DeviceState>, Error> {
        self.load(group, states_in).await
    }

    /// Opens the links for `read`, but only if a phone sees the group.
    pub(super) async fn load<T>(
        &self,
        group: &str,
        read: fn(&str, &Links, &PhonesSettings) -> Vec<T>,
    ) -> Result<Vec<T>, Error> {
        let (profile, _) = self.context.opened()?;
        let settings = PHONES.get(&profile);
        let is_shared = settings.phones.values().any(|one| one.sharing.shows(group));
        if !is_shared || !self.store.exists() {
            return Ok(Vec::new());
        }
        let links = self.store.open().await?;
        Ok(read(group, &links, &settings))
    }

    /// Where phones may find this computer; empty while that isn't known.
    pub(super) fn own_hosts(&self, state: &State) -> BTreeSet<String> {
        let port = state.settings.port;
        let chosen = self.context.setup.relay_host.clone();
        let mut hosts: Vec<String> = chosen
            .into_iter()
            .chain(self.relay.all_addresses())
            .collect();
        let announced = self.relay.announced_name();
        hosts.extend(announced.filter(|_| !hosts.is_empty()));
        let hosts = hosts.into_iter();
        hosts.map(|host| authority(&host, port)).collect()
    }
}

/// Whether this computer is known to have lost `address`. `own` is from [`Phones::own_hosts`].
pub(super) fn is_gone(address: &str, own: &BTreeSet<String>) -> bool {
    !own.is_empty() && !own.contains(address)
}

fn phone_view(
    state: &State,
    groups: &BTreeSet<String>,
    info: &LinkInfo,
    own: &BTreeSet<String>,
) -> PhoneView {
    let kept = state.settings.phones.get(info.name.as_str());
    let address = kept.and_then(|kept| kept.address.clone());
    let address_gone = address.filter(|address| is_gone(address, own));
    let https = kept.and_then(|kept| kept.https_address.as_ref());
    let https_gone = https.filter(|_| https != state.settings.https_address.as_ref());
    let front_end = https.and_then(|url| RelayUrl::parse(url).ok());
    let server = match &info.place {
        LinkPlace::At(url) => Some(url.host().to_owned()),
        LinkPlace::Here => None,
    };
    let is_unreached = server.is_some() && matches!(info.trouble, Some(LinkTrouble::NotReached(_)));
    let of_server = is_unreached.then_some(PhoneTrouble::ServerUnreachable);
    let (shown, since_ms) = phone_state(&info.state);
    PhoneView {
        id: state.settings.id_of(info.name.as_str()).to_owned(),
        name: info.peer_name.clone(),
        state: shown,
        since_ms,
        last_contact_ms: info.last_contact_ms,
        waiting: info.waiting,
        trouble: info.trouble.and_then(trouble).or(of_server),
        server: server.or_else(|| front_end.map(|url| url.host().to_owned())),
        passed_over: info.passed_over,
        passed_over_at_ms: info.passed_over_at_ms,
        address_gone: https_gone.cloned().or(address_gone),
        sharing: sharing_view(groups, &state.sharing(&info.name)),
    }
}

fn protection_in(group: &str, links: &Links, settings: &PhonesSettings) -> Vec<DeviceProtection> {
    phones_in(group, links, settings)
        .map(|info| DeviceProtection::of_phone(info.peer_name, links.protection(&info.name)))
        .collect()
}

/// A phone's page runs only while it is open, so nothing is claimed beyond its last contact.
fn states_in(group: &str, links: &Links, settings: &PhonesSettings) -> Vec<DeviceState> {
    let states = phones_in(group, links, settings).map(|info| DeviceState {
        member: None,
        name: info.peer_name,
        reach: Reach::Unknown,
        last_heard_ms: info.last_contact_ms,
        waiting: info.waiting,
        waiting_here: 0,
        unconfirmed_removals: Vec::new(),
    });
    states.collect()
}

fn phone_state(state: &LinkState) -> (PhoneState, Option<u64>) {
    match state {
        LinkState::Pairing(_) | LinkState::Active => (PhoneState::Linked, None),
        LinkState::Unconfirmed { since_ms } => (PhoneState::Unconfirmed, Some(*since_ms)),
        LinkState::Lost => (PhoneState::Lost, None),
        LinkState::Ended(LinkEnd::ByPeer) => (PhoneState::UnpairedThere, None),
        LinkState::Ended(_) => (PhoneState::Broken, None),
    }
}

/// That the relay isn't there is said once, for all phones.
fn trouble(trouble: LinkTrouble) -> Option<PhoneTrouble> {
    match trouble {
        LinkTrouble::NotReached(_) => None,
        LinkTrouble::Blocked => Some(PhoneTrouble::Full),
        LinkTrouble::Behind => Some(PhoneTrouble::Behind),
        LinkTrouble::Misbehaves => Some(PhoneTrouble::Misbehaves),
        LinkTrouble::Misconfigured => Some(PhoneTrouble::Misconfigured),
        LinkTrouble::Refused => Some(PhoneTrouble::Refused),
        LinkTrouble::WrongToken => Some(PhoneTrouble::WrongToken),
        LinkTrouble::NewerPeer => Some(PhoneTrouble::Newer),
        LinkTrouble::Storage(_) => Some(PhoneTrouble::Storage),
    }
}

#[cfg(test)]
mod tests {
    use sealpost_engine::StorageFault;
    use sealpost_engine::link::LinkFailure;

    use super::*;

    #[test]
    fn each_trouble_of_a_link_is_told_apart() {
        let troubles = [
            LinkTrouble::Blocked,
            LinkTrouble::Behind,
            LinkTrouble::Misbehaves,
            LinkTrouble::Misconfigured,
            LinkTrouble::Refused,
            LinkTrouble::WrongToken,
            LinkTrouble::NewerPeer,
            LinkTrouble::Storage(StorageFault::Full),
        ];
        let shown: BTreeSet<_> = troubles
            .into_iter()
            .map(|one| format!("{:?}", trouble(one).expect("it is shown")))
            .collect();
        assert_eq!(shown.len(), troubles.len());
        let away = LinkTrouble::NotReached(LinkFailure::RelayOff);
        assert_eq!(trouble(away), None, "that is said once for all phones");
    }
}
