//! The inviting side of pairing. A *pairing window* is the period in which an invitation is valid.
//!
//! The window closes after ten minutes, when a device is accepted, or when the user leaves the
//! pairing screen. This module records the reason for the UI. The engine validates join requests.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::join_all;
use sealpost_engine::core::event::{JoinRequest, JoinRequestId, PairingWindow};
use sealpost_engine::core::status::Connection;
use sealpost_engine::group::Engine;
use sealpost_engine::probe_relay;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::Invitation;
use tokio::time::timeout;

use super::files::Files;
use super::hosting::Hosted;
use super::relays::{is_active, is_home_dropped, listed, main_relay};
use super::scope::Scope;
use super::{Group, Groups};
use crate::error::{Error, ErrorCode};
use crate::media::qr_code;
use crate::runtime::lock;
use crate::view::{
    AcceptRequest, Accepted, DroppedAdmissionView, JoinRequestView, OutsideInvitation,
    PairingClosed, PairingView, StaleRequestView,
};

/// How long an invitation waits for a member's relay to answer at its outside address.
const OUTSIDE_PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// One group's invitations, and the requests to join that answer them.
pub(crate) struct Invitations {
    scope: Arc<Scope>,
    files: Arc<Files>,
    outcome: Mutex<Outcome>,
    /// The current invitation's QR code, cached so that it is rendered only once.
    drawn: Mutex<Option<DrawnCode>>,
}

/// What became of the latest invitation.
#[derive(Clone, Default)]
pub(super) struct Outcome {
    /// The reason why the group last stopped accepting join requests.
    pub(super) closed: Option<PairingClosed>,
    /// The latest join request that was made with an already used or closed invitation.
    pub(super) stale_request: Option<StaleRequestView>,
    /// The latest device that this one admitted but that didn't end up as a member.
    pub(super) dropped_admission: Option<DroppedAdmissionView>,
}

impl Invitations {
    pub(super) fn new(scope: Arc<Scope>, files: Arc<Files>) -> Self {
        Self {
            scope,
            files,
            outcome: Mutex::default(),
            drawn: Mutex::default(),
        }
    }

    async fn open(&self) -> Result<(), Error> {
        let (engine, now_ms) = (&self.scope.engine, self.scope.context.now_ms());
        let window = engine.pairing().window;
        if window.is_none_or(|window| window.is_over(now_ms)) {
            engine.start_pairing().await?;
        }
        *lock(&self.outcome) = Outcome::default();
        self.scope.context.changed();
        Ok(())
    }

    /// Stops accepting join requests, because the user cancelled or left the pairing screen.
    pub(crate) async fn cancel(&self) -> Result<(), Error> {
        if self.scope.engine.pairing().window.is_some() {
            self.close_window(PairingClosed::Cancelled).await?;
        }
        Ok(())
    }

    /// Admits the device that made a join request, and sends it the chosen part of the history.
    /// Fails with `request-unknown`, `pairing-closed`, `removed-before`, `keys-mismatch` or
    /// `group-full`.
    pub(crate) async fn accept(&self, args: AcceptRequest) -> Result<Accepted, Error> {
        let engine = &self.scope.engine;
        let member = engine.admit(request_id(engine, &args.request)?).await?;
        if engine.pairing().window.is_none() {
            self.note_closed(PairingClosed::Accepted);
        }
        Ok(match member {
            Some(member) => self.files.send_history(member, args.history).await,
            None => Accepted::default(),
        })
    }

    /// Declines a join request. Fails with `request-unknown`.
    pub(crate) async fn dismiss(&self, request: &str) -> Result<(), Error> {
        let engine = &self.scope.engine;
        engine.dismiss(request_id(engine, request)?).await?;
        self.scope.context.changed();
        Ok(())
    }

    /// Ends the pairing if its invitation has expired, even if it is from before a restart.
    pub(crate) async fn close_if_expired(&self) {
        let window = self.scope.engine.pairing().window;
        if window.is_some_and(|window| window.is_over(self.scope.context.now_ms())) {
            // Ignore the error of a closed engine, which accepts no join requests anyway.
            let _ = self.close_window(PairingClosed::Expired).await;
        }
    }

    pub(super) fn note_stale_request(&self, request: StaleRequestView) {
        lock(&self.outcome).stale_request = Some(request);
    }

    pub(super) fn note_dropped_admission(&self, admission: DroppedAdmissionView) {
        lock(&self.outcome).dropped_admission = Some(admission);
    }

    pub(super) fn outcome(&self) -> Outcome {
        lock(&self.outcome).clone()
    }

    /// Builds the view of an open pairing. The QR code is rendered again only if the link has changed.
    pub(super) fn view(
        &self,
        window: &PairingWindow,
        relay: Option<RelayAddress>,
    ) -> Option<PairingView> {
        let link = DrawnCode::link(window, relay)?;
        let mut drawn = lock(&self.drawn);
        if drawn.as_ref().is_none_or(|drawn| drawn.link != link) {
            *drawn = DrawnCode::new(link);
        }
        let drawn = drawn.as_ref()?;
        Some(PairingView {
            link: drawn.link.clone(),
            qr_svg: drawn.svg.clone(),
            expires_at_ms: window.closes_at_ms(),
            requests: window.requests.iter().map(request_view).collect(),
        })
    }

    async fn close_window(&self, reason: PairingClosed) -> Result<(), Error> {
        self.scope.engine.cancel_pairing().await?;
        self.note_closed(reason);
        Ok(())
    }

    fn note_closed(&self, reason: PairingClosed) {
        lock(&self.outcome).closed = Some(reason);
        self.scope.context.changed();
    }
}

/// A pairing link and its QR code, rendered as SVG.
pub(crate) struct DrawnCode {
    pub(crate) link: String,
    pub(crate) svg: String,
}

impl DrawnCode {
    /// Returns the invitation link for an open pairing, or `None` if the group has no relay.
    pub(crate) fn link(window: &PairingWindow, relay: Option<RelayAddress>) -> Option<String> {
        Invitation {
            relay,
            token: window.token.clone(),
        }
        .to_link()
    }

    pub(crate) fn new(link: String) -> Option<Self> {
        let svg = qr_code::draw(&link)?;
        Some(Self { link, svg })
    }
}

impl Group {
    /// The current address of the relay that the invitation names.
    pub(super) fn invitation_relay(&self) -> Option<RelayAddress> {
        let engine = &self.scope.engine;
        let mut chosen = engine.invitation_relay()?;
        if is_home_dropped(engine) && engine.dial_address(*chosen.public_key()).is_none() {
            // A received address is named only once the engine has connected to it.
            let successor = main_relay(engine).ok();
            chosen = successor.filter(|relay| !relay.is_public_only())?;
        }
        let is_chosen = |relay: &RelayAddress| relay.public_key() == chosen.public_key();
        match (engine.relay().filter(is_chosen), &self.state().hosted) {
            (Some(home), _) => Some(home),
            // The engine knows the embedded relay only by its loopback address.
            (None, Hosted::At(own)) if is_chosen(&own.local) => own.shared.clone(),
            (None, _) => Some(chosen),
        }
    }
}

impl Groups {
    /// Returns the group's current invitation link. Fails if no pairing is in progress.
    pub(crate) fn invitation(&self, group: &str) -> Result<String, Error> {
        let engine = self.engine(group)?;
        let window = engine.pairing().window.ok_or(ErrorCode::PairingClosed)?;
        let link = DrawnCode::link(&window, self.invitation_relay(group));
        link.ok_or_else(|| ErrorCode::RelayNeeded.into())
    }

    /// Returns the open invitation with an outside address, unless no relay has one or the usual
    /// link names it anyway. `own` is the embedded relay's. Another member's address counts only if
    /// its relay answers there.
    pub(crate) async fn outside_invitation(
        &self,
        group: &str,
        own: Option<RelayAddress>,
    ) -> Result<Option<OutsideInvitation>, Error> {
        let engine = self.engine(group)?;
        let window = engine.pairing().window.ok_or(ErrorCode::PairingClosed)?;
        let serves = |own: &RelayAddress| {
            listed(&engine, *own.public_key()).is_some_and(|of| is_active(&of))
        };
        let relay = match own.filter(serves) {
            Some(own) => Some(own),
            None => members_outside_address(&engine).await,
        };
        let usual = DrawnCode::link(&window, self.invitation_relay(group));
        let link = DrawnCode::link(&window, relay).filter(|link| Some(link) != usual.as_ref());
        Ok(link.and_then(DrawnCode::new).map(|code| OutsideInvitation {
            link: code.link,
            qr_svg: code.svg,
        }))
    }

    pub(crate) fn invitation_relay(&self, group: &str) -> Option<RelayAddress> {
        self.get(group).ok()?.invitation_relay()
    }

    /// Starts accepting join requests. A valid invitation is kept, because it may have been shared.
    pub(crate) async fn start_pairing(&self, id: &str) -> Result<(), Error> {
        let group = self.get(id)?;
        let engine = &group.scope.engine;
        if engine.relays().relays.len() > 1 {
            // Find out which relays answer now, so that the invitation names one of those.
            self.prepare_to_write(id).await?;
        }
        if is_home_dropped(engine) {
            main_relay(engine)?;
        }
        group.invitations.open().await
    }
}

/// The outside address of the first connected relay that proves its key there, in a public network.
async fn members_outside_address(engine: &Engine) -> Option<RelayAddress> {
    let mut relays = engine.relays().relays;
    relays.retain(|relay| is_active(relay) && relay.connection == Connection::Connected);
    let addresses = relays.into_iter().filter_map(|relay| relay.outside_address);
    let probes = Vec::from_iter(addresses.map(RelayAddress::public_only).map(if_answering));
    join_all(probes).await.into_iter().flatten().next()
}

async fn if_answering(address: RelayAddress) -> Option<RelayAddress> {
    let answer = timeout(OUTSIDE_PROBE_TIMEOUT, probe_relay(&address)).await;
    (answer == Ok(Connection::Connected)).then_some(address)
}

/// Resolves a request id from the API. Fails unless that join request is still pending.
fn request_id(engine: &Engine, text: &str) -> Result<JoinRequestId, Error> {
    let requests = engine
        .pairing()
        .window
        .ok_or(ErrorCode::PairingClosed)?
        .requests;
    requests
        .iter()
        .map(|request| request.id)
        .find(|id| request_text(*id) == text)
        .ok_or_else(|| ErrorCode::RequestUnknown.into())
}

fn request_text(id: JoinRequestId) -> String {
    id.0.to_string()
}

fn request_view(request: &JoinRequest) -> JoinRequestView {
    JoinRequestView {
        id: request_text(request.id),
        name: request.name.as_str().to_owned(),
        words: request.words.to_vec(),
        looks_like: request
            .looks_like
            .as_ref()
            .map(|name| name.as_str().to_owned()),
    }
}
