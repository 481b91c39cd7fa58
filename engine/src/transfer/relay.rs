//! A transfer's requests to a relay that move no chunks.

use sealpost_protocol::access::InboxProof;
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, NoiseSecret};
use sealpost_protocol::transfer::ReleaseToken;
use tokio::time::timeout;

use super::handle::Transfer;
use super::placing::{Audience, UploadSpec};
use super::records::Durability;
use super::{Group, TransferError};
use crate::core::group::conversation::addressed::Addressed;
use crate::core::transfer::{Failure, Fault};
use crate::group::store::transfer_requests::TransferRequest;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::probe_timeout;

impl Group {
    /// Returns this device's key and proof of possession, which only a private relay requires.
    pub(super) async fn sender_proof(
        &self,
        session: &mut ExtensionSession,
        relay: &NoisePublic,
    ) -> Result<Option<(NoisePublic, InboxProof)>, Fault> {
        if !info(session).await?.is_private {
            return Ok(None);
        }
        let device = self.device_secret().await?;
        let proof = InboxProof::new(&device, relay, session.handshake_hash());
        Ok(proof.map(|proof| (device.public(), proof)))
    }

    pub(super) async fn device_secret(&self) -> Result<NoiseSecret, TransferError> {
        let actor = self.engine.actor();
        Ok(actor
            .query(|_, device| Ok(device.secrets().noise.clone()))
            .await?)
    }
}

/// Requests the relay's features and limits, once per session.
pub(super) async fn info(session: &mut ExtensionSession) -> Result<RelayInfo, Fault> {
    if let Some(info) = session.info {
        return Ok(info);
    }
    match session.request(&Request::Info { token: None }).await? {
        Response::Info(info) => Ok(*session.info.insert(info)),
        other => Err(unexpected(other)),
    }
}

/// Converts a rejection or another unexpected response into a fault.
pub(super) const fn unexpected(response: Response) -> Fault {
    match response {
        Response::Rejected(rejection) => Fault::Rejected(rejection),
        _ => Fault::Connection,
    }
}

impl Transfer {
    /// Describes the upload for the offer's recipients that are still members.
    pub(super) async fn upload_spec(&self) -> Result<UploadSpec, Fault> {
        // Read the inbox first, because it may hold the removal of a recipient.
        self.group.engine.wait_for_inbox().await;
        let recipients = self.recipients().await?;
        if recipients.is_empty() {
            return Err(Failure::Removed.into());
        }
        let (device, access) = (self.group.device_secret().await?, &self.offer.access);
        let (id, mut hashes, mut releases) = (*access.id(), Vec::new(), Vec::new());
        let audience = match recipients[..] {
            [only] if self.is_history => Audience::Dependant(only.signing),
            [only] => Audience::Member(only.signing),
            _ => Audience::Several,
        };
        for keys in recipients {
            if let Some(token) = ReleaseToken::for_recipient(&device, &keys.noise, &id) {
                hashes.push(token.hash());
                releases.push((TransferRequest::Release { id, token }, Some(keys.signing)));
            }
        }
        // Store a release request per recipient, to be sent on its behalf if it is removed from the
        // group. The requests outlive the message.
        self.group.store_requests(releases).await?;
        Ok(UploadSpec {
            secret: self.seed()?.upload_secret(),
            sealed_bytes: access.layout().sealed_bytes(),
            recipients: hashes,
            audience,
        })
    }

    /// Returns the keys of the offer's recipients that are still members.
    pub(super) async fn recipients(&self) -> Result<Vec<DeviceKeys>, TransferError> {
        if self.group.has_ended() {
            return Ok(Vec::new());
        }
        let engine = &self.group.engine;
        let message = engine.messages_after(self.position - 1, 1).await?.pop();
        let deliveries = message
            .filter(|message| message.position == self.position)
            .map(|message| message.deliveries)
            .unwrap_or_default();
        let mut members = engine.members();
        // For an outgoing history, `author` holds its only recipient.
        members.retain(|member| {
            member.id == self.author || deliveries.iter().any(|copy| copy.member == member.id)
        });
        Ok(members.iter().map(|member| member.keys).collect())
    }

    /// Durably queues a request to delete the transfer on the relay.
    pub(super) async fn withdraw(&self) -> Result<(), TransferError> {
        if self.addressed.as_ref().is_some_and(Addressed::is_local) {
            return Ok(());
        }
        // A transfer that was restored from a backup has no seed.
        if let Ok(seed) = self.seed() {
            let request = TransferRequest::Delete {
                secret: seed.upload_secret(),
                sealed_bytes: self.offer.access.layout().sealed_bytes(),
            };
            self.group
                .queue_request(request, Durability::Synced)
                .await?;
        }
        Ok(())
    }

    /// Fails if the transfer has expired, or the relay says that it has deleted it.
    pub(super) async fn check_not_gone(&self) -> Result<(), Failure> {
        if self.is_expired() {
            return Err(Failure::Expired);
        }
        match timeout(probe_timeout(), self.search(None, 0)).await {
            Ok(Err(Fault::Rejected(Rejection::TransferReleased))) => Err(Failure::Released),
            Ok(Err(Fault::Rejected(Rejection::TransferCancelled))) => Err(Failure::Cancelled),
            _ => Ok(()),
        }
    }

    /// Queues the request that notifies the relay that this recipient no longer needs the chunks.
    ///
    /// Does nothing if the sender has left the group, or if the offer was passed on, because a
    /// forged offer could carry a real transfer's id. The transfer then expires on the relay.
    pub(super) async fn release(&self, durability: Durability) -> Result<(), TransferError> {
        let (device, id) = (self.group.device_secret().await?, *self.offer.access.id());
        let members = self.group.engine.members();
        let sender = members.iter().find(|member| member.id == self.author);
        let token =
            sender.and_then(|sender| ReleaseToken::from_sender(&device, &sender.keys.noise, &id));
        let Some(token) = token.filter(|_| !self.live().is_passed_on) else {
            return Ok(());
        };
        self.group
            .queue_request(TransferRequest::Release { id, token }, durability)
            .await
    }
}
