//! The inviting side of pairing. A *pairing window* is the period in which an invitation is valid.
//!
//! The window closes after ten minutes, when a device is accepted, or when the user leaves the
//! pairing screen. This module records the reason for the UI. The engine validates join requests.

use sealpost_engine::core::event::{JoinRequestId, PairingWindow};
use sealpost_engine::group::Engine;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::Invitation;

use super::hosting::Hosted;
use super::relays::{is_home_dropped, main_relay};
use super::{Group, Groups};
use crate::error::{Error, ErrorCode};
use crate::media::qr_code;
use crate::view::{AcceptRequest, Accepted, InGroup, JoinRequestIn, PairingClosed};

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
        let mut chosen = self.engine.invitation_relay()?;
        if is_home_dropped(&self.engine) && self.engine.dial_address(*chosen.public_key()).is_none()
        {
            // A received address is named only once the engine has connected to it.
            let successor = main_relay(&self.engine).ok();
            chosen = successor.filter(|relay| !relay.is_public_only())?;
        }
        let is_chosen = |relay: &RelayAddress| relay.public_key() == chosen.public_key();
        match (self.engine.relay().filter(is_chosen), &self.state.hosted) {
            (Some(home), _) => Some(home),
            // The engine knows the embedded relay only by its loopback address.
            (None, Hosted::At(own)) if is_chosen(&own.local) => own.shared.clone(),
            (None, _) => Some(chosen),
        }
    }
}

impl Groups {
    /// Stops accepting join requests, because the user cancelled or left the pairing screen. Fails
    /// with `group-unknown`.
    pub(crate) async fn cancel_pairing(&self, args: InGroup) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        if engine.pairing().window.is_some() {
            self.close_window(&args.group, &engine, PairingClosed::Cancelled)
                .await?;
        }
        Ok(())
    }

    /// Admits the device that made a join request, and sends it the chosen part of the history.
    /// Fails with `group-unknown`, `request-unknown`, `pairing-closed`, `removed-before`,
    /// `keys-mismatch` or `group-full`.
    pub(crate) async fn accept_request(&self, args: AcceptRequest) -> Result<Accepted, Error> {
        let engine = self.engine(&args.group)?;
        let member = engine.admit(request_id(&engine, &args.request)?).await?;
        if engine.pairing().window.is_none() {
            self.note_closed(&args.group, PairingClosed::Accepted);
        }
        Ok(match member {
            Some(member) => self.send_history(&args.group, member, args.history).await,
            None => Accepted::default(),
        })
    }

    /// Declines a join request. Fails with `group-unknown` or `request-unknown`.
    pub(crate) async fn dismiss_request(&self, args: JoinRequestIn) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        engine.dismiss(request_id(&engine, &args.request)?).await?;
        self.context.changed();
        Ok(())
    }

    /// Returns the group's current invitation link. Fails if no pairing is in progress.
    pub(crate) fn invitation(&self, group: &str) -> Result<String, Error> {
        let engine = self.engine(group)?;
        let window = engine.pairing().window.ok_or(ErrorCode::PairingClosed)?;
        let link = DrawnCode::link(&window, self.invitation_relay(group));
        link.ok_or_else(|| ErrorCode::RelayNeeded.into())
    }

    pub(crate) fn invitation_relay(&self, group: &str) -> Option<RelayAddress> {
        self.state().open.get(group)?.invitation_relay()
    }

    /// Starts accepting join requests. A valid invitation is kept, because it may have been shared.
    pub(crate) async fn start_pairing(&self, group: &str) -> Result<(), Error> {
        let engine = self.engine(group)?;
        if engine.relays().relays.len() > 1 {
            // Find out which relays answer now, so that the invitation names one of those.
            self.prepare_to_write(group).await?;
        }
        if is_home_dropped(&engine) {
            main_relay(&engine)?;
        }
        let now_ms = self.context.now_ms();
        let window = engine.pairing().window;
        if window.is_none_or(|window| window.is_over(now_ms)) {
            engine.start_pairing().await?;
        }
        self.with(group, |group| {
            group.pairing_closed = None;
            group.stale_request = None;
            group.dropped_admission = None;
        });
        self.context.changed();
        Ok(())
    }

    /// Ends the pairings whose invitations have expired, including those from before a restart.
    pub(crate) async fn close_expired_windows(&self) {
        let now_ms = self.context.now_ms();
        let is_over = |engine: &Engine| {
            let window = engine.pairing().window;
            window.is_some_and(|window| window.is_over(now_ms))
        };
        for (group, engine) in self.engines() {
            if is_over(&engine) {
                // Ignore the error of a closed engine, which accepts no join requests anyway.
                let _ = self
                    .close_window(&group, &engine, PairingClosed::Expired)
                    .await;
            }
        }
    }

    async fn close_window(
        &self,
        group: &str,
        engine: &Engine,
        reason: PairingClosed,
    ) -> Result<(), Error> {
        engine.cancel_pairing().await?;
        self.note_closed(group, reason);
        Ok(())
    }

    fn note_closed(&self, group: &str, reason: PairingClosed) {
        self.with(group, |group| group.pairing_closed = Some(reason));
        self.context.changed();
    }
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

pub(crate) fn request_text(id: JoinRequestId) -> String {
    id.0.to_string()
}
