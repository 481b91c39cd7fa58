//! Asks the relay for its limits, and hands that session on to the upload that follows.
//!
//! That saves the upload three round trips: connecting, the handshake and its own `Info`.

use std::sync::{Arc, Mutex};

use sealpost_protocol::extension::RelayInfo;
use sealpost_protocol::key::NoisePublic;

use super::connecting::{connect, first_of};
use super::{Group, relay};
use crate::core::transfer::{Failure, Fault, FileRelay};
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::SPARE_SESSION_LIFE;
use crate::os::mutex::lock;

/// The session of the last probe, with its relay's key.
pub(super) type SpareSession = Arc<Mutex<Option<(ExtensionSession, NoisePublic)>>>;

impl Group {
    /// Requests the limits of the best relay that accepts files, in a new session.
    pub(super) async fn probe(&self) -> Result<RelayInfo, Fault> {
        let candidates = self.candidates(None, None).await?;
        let ((session, info), key) = first_of(&candidates.relays, ask_for_limits).await?;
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

    /// Like [`connect`], but takes the last probe's session if it is with the same relay.
    pub(super) async fn connect_or_reuse(
        &self,
        relay: &FileRelay,
    ) -> Result<ExtensionSession, Fault> {
        let spare = lock(&self.spare_session).take_if(|(_, key)| *key == relay.key);
        match spare {
            Some((session, _)) => Ok(session),
            None => connect(relay).await,
        }
    }
}

async fn ask_for_limits(relay: &FileRelay) -> Result<(ExtensionSession, RelayInfo), Fault> {
    let mut session = connect(relay).await?;
    match relay::info(&mut session).await? {
        info if info.features & RelayInfo::FILES != 0 => Ok((session, info)),
        // A relay that reports a transfer lifetime supports files, but has them disabled.
        info if info.transfer_lifetime_s > 0 => Err(Failure::FilesDisabled.into()),
        _ => Err(Failure::RelayTooOld.into()),
    }
}
