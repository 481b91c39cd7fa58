//! The pairing window of a group, on the admitting side.
//!
//! Owns its end: ten minutes after it opened, when a device was accepted, or when the person
//! left its screen; the reason stays to be shown. Who may be admitted, the words and the
//! proof are the engine's.

use sealpost_engine::core::event::{JoinRequestId, PairingWindow};
use sealpost_engine::group::Engine;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::Invitation;

use super::Groups;
use crate::error::{Error, ErrorCode};
use crate::qr_code;
use crate::view::{AcceptRequest, Accepted, InGroup, JoinRequestIn, PairingClosed};

/// The code of an open window and its picture.
pub(crate) struct DrawnCode {
    pub(crate) link: String,
    pub(crate) svg: String,
}

impl DrawnCode {
    /// The link of a window. Nothing without a relay to name in it.
    pub(crate) fn link(window: &PairingWindow, relay: Option<RelayAddress>) -> Option<String> {
        Invitation {
            relay,
            token: window.token.clone(),
        }
        .to_link()
    }

    /// Draws the code of a link.
    pub(crate) fn new(link: String) -> Option<Self> {
        let svg = qr_code::draw(&link)?;
        Some(Self { link, svg })
    }
}

impl Groups {
    /// Closes the pairing window, because the person did or left its screen.
    ///
    /// # Errors
    ///
    /// `group-unknown`.
    pub(crate) async fn cancel_pairing(&self, args: InGroup) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        if engine.pairing().window.is_some() {
            self.close_window(&args.group, &engine, PairingClosed::Cancelled)
                .await?;
        }
        Ok(())
    }

    /// Admits the device that made a request.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `request-unknown`, `pairing-closed`, `removed-before`, `keys-mismatch`,
    /// `group-full`.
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

    /// Declines a request.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `request-unknown`.
    pub(crate) async fn dismiss_request(&self, args: JoinRequestIn) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        engine.dismiss(request_id(&engine, &args.request)?).await?;
        self.context.changed();
        Ok(())
    }

    /// The invitation of a group's open pairing window.
    pub(crate) fn invitation(&self, group: &str) -> Result<String, Error> {
        let engine = self.engine(group)?;
        let window = engine.pairing().window.ok_or(ErrorCode::PairingClosed)?;
        DrawnCode::link(&window, engine.relay()).ok_or_else(|| ErrorCode::RelayNeeded.into())
    }

    /// Opens a pairing window. One that is open stays: its code may be on its way to somebody.
    pub(crate) async fn start_pairing(&self, group: &str) -> Result<(), Error> {
        let engine = self.engine(group)?;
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

    /// Closes the windows whose time is over, also those of an earlier run.
    pub(crate) async fn close_expired_windows(&self) {
        let now_ms = self.context.now_ms();
        let is_over = |engine: &Engine| {
            let window = engine.pairing().window;
            window.is_some_and(|window| window.is_over(now_ms))
        };
        for (group, engine) in self.engines() {
            if is_over(&engine) {
                // An engine that is closed has closed its window.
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

/// The request that the window means; only one that is still on the screen.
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

/// A request's id as the window knows it.
pub(crate) fn request_text(id: JoinRequestId) -> String {
    id.0.to_string()
}
