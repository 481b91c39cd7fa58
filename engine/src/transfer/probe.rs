//! Asks the relay for its limits, and hands that session on to the upload that follows.
//!
//! That saves the upload three round trips: connecting, the handshake and its own `Info`.

use std::sync::{Arc, Mutex};

use sealpost_protocol::extension::RelayInfo;
use sealpost_protocol::key::NoisePublic;

use super::{Group, relay};
use crate::core::transfer::Fault;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::SPARE_SESSION_LIFE;
use crate::os::mutex::lock;

/// The session of the last probe, with its relay's key.
pub(super) type SpareSession = Arc<Mutex<Option<(ExtensionSession, NoisePublic)>>>;

impl Group {
    /// Requests the relay's features and limits in a new session.
    pub(super) async fn probe(&self) -> Result<RelayInfo, Fault> {
        let (mut session, key) = self.connect().await?;
        let info = relay::info(&mut session).await?;
        *lock(&self.spare_session) = Some((session, key));
        let spare = Arc::downgrade(&self.spare_session);
        tokio::spawn(async move {
            tokio::time::sleep(SPARE_SESSION_LIFE).await;
            if let Some(spare) = spare.upgrade() {
                lock(&spare).take_if(|(session, _)| session.age() >= SPARE_SESSION_LIFE);
            }
        });
        Ok(info)
    }

    /// Like [`Self::connect`], but takes the last probe's session if it is with the same relay.
    pub(super) async fn connect_or_reuse(&self) -> Result<(ExtensionSession, NoisePublic), Fault> {
        let places = self.engine.relay_places().ok_or(Fault::Connection)?;
        let spare = lock(&self.spare_session).take();
        if let Some(spare) = spare.filter(|(_, key)| key == places.current().public_key()) {
            return Ok(spare);
        }
        self.connect().await
    }
}
