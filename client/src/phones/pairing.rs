//! The computer's side of pairing a phone.
//!
//! This module starts a pairing and reports why it ended: five minutes passed, the user answered or
//! cancelled on either device, or the address in the code is no longer valid. The engine
//! authenticates the phone and derives the confirmation digits and the keys.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use sealpost_engine::link::phone_feed::Sharing;
use sealpost_engine::link::{
    LinkEnd, LinkInfo, LinkName, LinkPlace, LinkState, Links, LinksEvent, LinksEvents,
    PairingFailure, PairingOptions, RelayUrl,
};
use sealpost_engine::profile::Profile;
use sealpost_engine::tasks::{idle, pause};

use super::feed::PACE;
use super::routes::Servers;
use super::{Phones, State, sharing_view};
use crate::error::{Error, ErrorCode};
use crate::groups::DrawnCode;
use crate::links::pairing_step;
use crate::profile::settings::PhoneSettings;
use crate::relay::web_url;
use crate::view::{
    ContinuePhone, PhonePairingClosed, PhonePairingStep, PhonePairingView, PhoneRoute,
    PhoneSharingView,
};

/// A pairing that is going on.
pub(crate) struct Pairing {
    link: LinkName,
    sharing: Sharing,
    route: PhoneRoute,
    /// Whether the link is on a server.
    is_remote: bool,
    /// The routes on offer, without the front end, which may be set meanwhile.
    routes: Vec<PhoneRoute>,
    pub(super) servers: Servers,
    /// The URL in the code.
    url: RelayUrl,
    /// The link of the known phone that is being paired again.
    instead_of: Option<LinkName>,
    /// The picture of the code, which is drawn once.
    drawn: Option<DrawnCode>,
}

impl Pairing {
    fn settings(&self) -> PhoneSettings {
        let is_direct = matches!(self.route, PhoneRoute::Address | PhoneRoute::Name);
        PhoneSettings {
            sharing: self.sharing.clone(),
            address: is_direct.then(|| self.url.authority()),
            https_address: (!is_direct && !self.is_remote).then(|| self.url.to_text()),
            is_remote: self.is_remote,
            id: Some(self.link.as_str().to_owned()),
            is_unnamed: true,
            ..PhoneSettings::default()
        }
    }
}

/// What a pairing is started with.
pub(crate) struct PairingRequest {
    pub(crate) route: PhoneRoute,
    pub(crate) servers: Servers,
    /// The known phone to pair again.
    pub(crate) instead_of: Option<String>,
}

/// What was switched on only to show a code, and is switched off again if no phone comes.
#[derive(Default)]
pub(crate) struct SwitchedOn {
    relay: bool,
    pub(crate) port: bool,
}

/// Follows the links until they are closed: what the window shows of them and of a pairing doesn't
/// wait for what phones are told.
pub(crate) async fn follow(phones: Weak<Phones>, links: Links, mut events: LinksEvents) {
    while let Some(event) = idle(events.next()).await {
        let Some(phones) = phones.upgrade() else {
            return;
        };
        match event {
            LinksEvent::Changed(_) => {
                phones.follow_pairing(&links).await;
                phones.update_forwarding(&links);
                phones.context.changed();
            }
            LinksEvent::Restored(link) => phones.handle_restored(link).await,
            LinksEvent::Arrived(_) | LinksEvent::Sent(_) => {}
        }
        drop(phones);
        pause(PACE).await;
    }
}

impl Phones {
    /// Whether the relay runs only to show a code, and stops again if no phone is paired.
    pub(crate) fn is_relay_provisional(&self) -> bool {
        self.state().switched_on.relay
    }

    pub(crate) fn set_relay_provisional(&self, is_provisional: bool) {
        self.state().switched_on.relay = is_provisional;
    }

    /// Shows a code to a phone, in place of any other. The caller holds the lifecycle lock.
    pub(crate) async fn start_pairing(&self, request: PairingRequest) -> Result<(), Error> {
        let (route, servers) = (request.route, request.servers);
        let (profile, _) = self.context.opened()?;
        let instead_of = request.instead_of.map(|id| self.paired_phone(&id));
        let instead_of = instead_of.transpose()?;
        let is_remote = self.is_remote(&route);
        let (place, url, sharing) = match &route {
            PhoneRoute::Server { url } if is_remote => {
                let (url, sharing) = self.through_server(&servers, url, instead_of.as_ref())?;
                (LinkPlace::At(url.clone()), url, sharing)
            }
            _ => {
                self.open_port_for_pairing(&profile, &route).await?;
                let sharing = self.direct_sharing(instead_of.as_ref());
                (LinkPlace::Here, self.local_url(&route).await?, sharing)
            }
        };
        let links = self.make_links(&profile).await?;
        self.end_pairing(PhonePairingClosed::Cancelled).await;
        let started = links.start_pairing(PairingOptions {
            place,
            shown_url: url.clone(),
            my_name: profile.device_name().unwrap_or_default(),
        });
        let started = started.await?;
        let pairing = Pairing {
            link: started.name,
            sharing,
            route,
            is_remote,
            routes: servers.routes().chain(self.local_routes()).collect(),
            servers,
            url,
            instead_of,
            // Shown once its mailbox is made. Its link may have moved already, and not move again.
            drawn: DrawnCode::new(started.url.as_str().to_owned()),
        };
        // Otherwise the next start would take a link that is left over for a shell's.
        let remote = is_remote.then(|| pairing.settings());
        let name = pairing.link.as_str().to_owned();
        {
            let mut state = self.state();
            (state.closed, state.pairing) = (None, Some(pairing));
        }
        if let Some(phone) = remote {
            // Confirming writes it again, and reports a failure.
            let _ = self.change_phones(|settings| drop(settings.phones.insert(name, phone)));
        }
        self.follow_pairing(&links).await;
        self.context.changed();
        Ok(())
    }

    /// What a phone on this computer's port sees at first: what it saw before, or else everything.
    fn direct_sharing(&self, known: Option<&LinkName>) -> Sharing {
        let kept = known.map(|phone| self.state().sharing(phone));
        kept.unwrap_or_else(|| Sharing::new(true, &self.groups.ids(), []))
    }

    fn is_pairing_remote(&self) -> bool {
        let state = self.state();
        let pairing = state.pairing.as_ref();
        pairing.is_some_and(|pairing| pairing.is_remote)
    }

    /// Chooses which known phone is being paired again, and starts over with that one's groups.
    ///
    /// # Errors
    ///
    /// `phone-unknown`, or `phone-pairing-over`, also once the digits are confirmed.
    pub(crate) async fn continue_phone(&self, args: ContinuePhone) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.choose_known(args.phone).await
    }

    /// [`Self::continue_phone`] for a caller that holds the lifecycle lock.
    pub(crate) async fn choose_known(&self, phone: Option<String>) -> Result<(), Error> {
        let (links, link) = self.pairing()?;
        let stage = links.info(&link).map(|info| info.state);
        if !matches!(stage, Some(LinkState::Pairing(stage)) if !stage.is_confirmed) {
            return Err(ErrorCode::PhonePairingOver.into());
        }
        let known = phone.map(|id| self.paired_phone(&id)).transpose()?;
        let sharing = match self.shown_route() {
            Some(PhoneRoute::Server { url }) if self.is_pairing_remote() => {
                let servers = self.servers().await;
                self.through_server(&servers, &url, known.as_ref())?.1
            }
            _ => self.direct_sharing(known.as_ref()),
        };
        let mut state = self.state();
        let pairing = state.pairing.as_mut().ok_or(ErrorCode::PhonePairingOver)?;
        (pairing.sharing, pairing.instead_of) = (sharing, known);
        drop(state);
        self.context.changed();
        Ok(())
    }

    /// The link of a phone whose pairing is complete.
    fn paired_phone(&self, id: &str) -> Result<LinkName, Error> {
        let (links, link) = self.phone(id)?;
        let is_paired = self.served(&links).iter().any(|info| info.name == link);
        let link = is_paired.then_some(link);
        link.ok_or_else(|| ErrorCode::PhoneUnknown.into())
    }

    /// Where the code that is shown leads.
    pub(crate) fn shown_route(&self) -> Option<PhoneRoute> {
        Some(self.state().pairing.as_ref()?.route.clone())
    }

    async fn open_port_for_pairing(
        &self,
        profile: &Arc<Profile>,
        route: &PhoneRoute,
    ) -> Result<(), Error> {
        // A front end can reach the port over the loopback interface.
        if !matches!(route, PhoneRoute::Server { .. }) {
            self.relay.wait_for_address().await;
            self.relay.host().ok_or(ErrorCode::PhonesNeedNetwork)?;
        }
        self.make_links(profile).await?;
        let was_off = !self.state().settings.on;
        self.state().switched_on.port |= was_off;
        self.change_phones(|settings| settings.on = true)?;
        self.let_phones_in().await;
        self.port_result()
    }

    /// Switches off what was switched on for a code that no phone has used; with `cancel`, also takes
    /// the code back. Returns whether the caller, who holds the lifecycle lock, should stop the relay.
    pub(crate) async fn switch_off_unused(&self, cancel: bool) -> Result<bool, Error> {
        self.forget_finished_pairing().await;
        let step = self.view().pairing.map(|pairing| pairing.step);
        // A phone that has used the code learns through the port that the pairing is over. A pairing
        // that has no step any more may have succeeded this instant.
        let is_unused = self.state().pairing.is_none()
            || matches!(
                step,
                Some(PhonePairingStep::Preparing | PhonePairingStep::Code)
            );
        let switched_on = std::mem::take(&mut self.state().switched_on);
        if cancel {
            self.end_pairing(PhonePairingClosed::Cancelled).await;
        }
        if is_unused && switched_on.port {
            self.change_phones(|settings| settings.on = false)?;
            self.close_port().await;
            self.context.changed();
        }
        Ok(is_unused && switched_on.relay && !self.is_relay_used())
    }

    /// Whether a group or a phone depends on the embedded relay.
    pub(crate) fn is_relay_used(&self) -> bool {
        let has_phone = self
            .state()
            .settings
            .phones
            .values()
            .any(|one| !one.is_remote);
        has_phone || !self.relay.users(&self.groups).is_empty()
    }

    /// Lets the phone in whose digits are the same.
    ///
    /// # Errors
    ///
    /// `phone-pairing-over`, `phones-unusable`, what keeps the profile from being written.
    pub(crate) async fn confirm_phone(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (links, link) = self.pairing()?;
        let chosen = |pairing: &Pairing| (pairing.settings(), pairing.instead_of.clone());
        let chosen = self.state().pairing.as_ref().map(chosen);
        let (record, instead_of) = chosen.ok_or(ErrorCode::PhonePairingOver)?;
        // Before it is let in: what it sees must not depend on when this program stops.
        let begun = self.records.begin(self, &links, &link, record, instead_of);
        begun.await?;
        links.confirm_digits(&link).await?;
        self.context.changed();
        Ok(())
    }

    /// Turns the phone away, because the digits differ.
    ///
    /// # Errors
    ///
    /// `phone-pairing-over`.
    pub(crate) async fn decline_phone(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.pairing()?;
        self.end_pairing(PhonePairingClosed::Declined).await;
        Ok(())
    }

    /// Takes over which groups the phone that is being paired will see.
    pub(crate) fn share_with_newcomer(&self, chosen: PhoneSharingView) -> Result<(), Error> {
        let sharing = self.sharing_of(&chosen);
        let mut state = self.state();
        let pairing = state.pairing.as_mut();
        pairing.ok_or(ErrorCode::PhonePairingOver)?.sharing = sharing;
        drop(state);
        self.context.changed();
        Ok(())
    }

    /// Ends the pairing that is going on, if there is one.
    pub(crate) async fn end_pairing(&self, reason: PhonePairingClosed) {
        let (links, pairing) = {
            let mut state = self.state();
            (state.links.clone(), state.pairing.take())
        };
        let (Some(links), Some(pairing)) = (links, pairing) else {
            return;
        };
        // What isn't being paired any more needs no end.
        let _ = links.cancel_pairing(&pairing.link).await;
        let is_paired = links
            .info(&pairing.link)
            .is_some_and(|info| is_phone(&info));
        if !is_paired {
            let name = pairing.link.as_str();
            let _ = self.change_phones(|settings| drop(settings.phones.remove(name)));
        } else {
            self.state().switched_on = SwitchedOn::default();
            self.records.complete(self, &links).await;
        }
        self.note_pairing_end(if is_paired {
            PhonePairingClosed::Paired
        } else {
            reason
        });
    }

    /// Ends the pairing unless it goes through a server.
    pub(super) async fn end_local_pairing(&self, reason: PhonePairingClosed) {
        if !self.is_pairing_remote() {
            self.end_pairing(reason).await;
        }
    }

    /// The code leads to an address that this computer doesn't have any more.
    pub(crate) async fn end_pairing_at_other_address(&self) {
        let is_gone = {
            let state = self.state();
            let port = state.settings.port;
            let host = self.relay.host();
            let now = host.and_then(|host| web_url(&host, port).ok());
            let pairing = state.pairing.as_ref();
            pairing.is_some_and(|one| {
                one.route == PhoneRoute::Address && now.as_ref() != Some(&one.url)
            })
        };
        if is_gone {
            self.end_pairing(PhonePairingClosed::AddressChanged).await;
        }
    }

    /// Ends what an earlier run of the program had begun: its code is on no screen any more.
    /// One that the person has confirmed goes on.
    pub(crate) async fn end_left_pairings(&self, links: &Links) {
        for info in links.list() {
            if let LinkState::Pairing(pairing) = &info.state
                && !pairing.is_confirmed
                && self.belongs_to_phone(&info)
            {
                let _ = links.cancel_pairing(&info.name).await;
            }
        }
    }

    /// Notes the end of a pairing now, because the event for it may still be on its way.
    pub(crate) async fn forget_finished_pairing(&self) {
        if let Ok((links, _)) = self.pairing() {
            self.follow_pairing(&links).await;
        }
    }

    /// Takes note of how far the pairing has come, after its link has moved.
    pub(crate) async fn follow_pairing(&self, links: &Links) {
        let Some(link) = self.state().pairing.as_ref().map(|one| one.link.clone()) else {
            return;
        };
        let end = match links.info(&link).map(|info| info.state) {
            Some(LinkState::Pairing(_)) => return,
            Some(LinkState::Ended(end)) => {
                let _ = links.dismiss(&link).await;
                pairing_end(end)
            }
            Some(_) => PhonePairingClosed::Paired,
            None => PhonePairingClosed::PhoneGaveUp,
        };
        let ended = {
            let mut state = self.state();
            if end == PhonePairingClosed::Paired {
                // Together with the pairing, because without one the port would count as unused.
                state.switched_on = SwitchedOn::default();
            }
            state.pairing.take_if(|one| one.link == link)
        };
        if end == PhonePairingClosed::Paired {
            self.records.complete(self, links).await;
        } else {
            let _ = self.change_phones(|settings| drop(settings.phones.remove(link.as_str())));
        }
        // Another pairing may have begun meanwhile.
        if ended.is_some() {
            self.note_pairing_end(end);
        }
    }

    fn note_pairing_end(&self, end: PhonePairingClosed) {
        self.state().closed = Some(end);
        self.context.changed();
    }

    fn pairing(&self) -> Result<(Links, LinkName), Error> {
        let state = self.state();
        let links = state.links.clone();
        let link = state.pairing.as_ref().map(|pairing| pairing.link.clone());
        links
            .zip(link)
            .ok_or_else(|| ErrorCode::PhonePairingOver.into())
    }
}

/// Whether a link is one to a phone that was paired.
pub(crate) fn is_phone(info: &LinkInfo) -> bool {
    !matches!(info.state, LinkState::Pairing(_))
}

fn pairing_end(end: LinkEnd) -> PhonePairingClosed {
    match end {
        LinkEnd::Pairing(failure) => match failure {
            PairingFailure::Expired => PhonePairingClosed::Expired,
            PairingFailure::Cancelled => PhonePairingClosed::Cancelled,
            PairingFailure::PeerCancelled => PhonePairingClosed::PhoneGaveUp,
            PairingFailure::TwoDevices => PhonePairingClosed::TwoDevices,
            PairingFailure::Mismatch => PhonePairingClosed::Mismatch,
            PairingFailure::WrongToken | PairingFailure::Refused => PhonePairingClosed::Failed,
        },
        LinkEnd::ByPeer => PhonePairingClosed::PhoneGaveUp,
        LinkEnd::ClaimsClosed | LinkEnd::Storage(_) => PhonePairingClosed::Failed,
    }
}

/// What the window shows of the pairing.
pub(super) fn pairing_view(
    state: &State,
    groups: &BTreeSet<String>,
    links: &[LinkInfo],
) -> Option<PhonePairingView> {
    let pairing = state.pairing.as_ref()?;
    let info = links.iter().find(|info| info.name == pairing.link)?;
    let LinkState::Pairing(stage) = &info.state else {
        return None;
    };
    let url = stage.url.as_ref();
    let drawn = pairing.drawn.as_ref();
    let drawn = drawn.filter(|drawn| url.is_some_and(|url| url.as_str() == drawn.link));
    let step = match pairing_step(stage.phase) {
        PhonePairingStep::Code if drawn.is_none() && url.is_some() => PhonePairingStep::Preparing,
        PhonePairingStep::Code if drawn.is_none() => PhonePairingStep::Contacted,
        step => step,
    };
    let front_end = state
        .front_end_route()
        .filter(|route| !pairing.routes.contains(route));
    Some(PhonePairingView {
        step,
        link: drawn.map(|drawn| drawn.link.clone()),
        qr_svg: drawn.map(|drawn| drawn.svg.clone()),
        expires_at_ms: stage.expires_at_ms,
        name: Some(info.peer_name.clone()).filter(|name| !name.is_empty()),
        digits: stage.digits.clone(),
        sharing: sharing_view(groups, &pairing.sharing),
        instead_of: pairing
            .instead_of
            .as_ref()
            .map(|phone| state.settings.id_of(phone.as_str()).to_owned()),
        route: pairing.route.clone(),
        routes: front_end
            .into_iter()
            .chain(pairing.routes.clone())
            .collect(),
        host: pairing.url.host().to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use crate::tests::App;
    use crate::view::StartPhonePairing;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_code_is_drawn_when_its_pairing_begins() {
        let data = tempfile::tempdir().unwrap();
        let app = App::fresh(data.path(), "default").await;
        app.start_group().await;
        let args = StartPhonePairing::default();
        app.controller.start_phone_pairing(args).await.unwrap();
        // Its link may tell nothing more until the code is over.
        let state = app.controller.client.phones.state();
        let pairing = state.pairing.as_ref();
        assert!(pairing.is_some_and(|pairing| pairing.drawn.is_some()));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_end_of_a_pairing_takes_no_other_one_away() {
        let data = tempfile::tempdir().unwrap();
        let app = App::fresh(data.path(), "default").await;
        app.start_group().await;
        let begin = || {
            let args = StartPhonePairing::default();
            app.controller.start_phone_pairing(args)
        };
        begin().await.unwrap();
        let links = app.controller.client.phones.state().links.clone().unwrap();
        let first = app.controller.client.phones.pairing().unwrap().1;
        links.cancel_pairing(&first).await.unwrap();
        // Its end is dealt with while the next one begins.
        let followed = app.controller.client.phones.follow_pairing(&links);
        let next = async {
            app.controller.client.phones.state().pairing = None;
            begin().await
        };
        let ((), next) = tokio::join!(followed, next);
        next.unwrap();
        let second = app
            .controller
            .client
            .phones
            .pairing()
            .expect("it goes on")
            .1;
        assert_ne!(first, second);
    }
}
