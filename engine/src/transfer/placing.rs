//! Opens an upload on the best relay that accepts it, and moves it when that relay fails.
//!
//! An upload that moves starts again under the same id. Its beginning stays on the former relay
//! until it is released or expires, because deleting it would tell the recipients to give up.

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::transfer::UploadSecret;
use tokio::time::{sleep, timeout};

use super::connecting::{connect, first_of};
use super::relay::unexpected;
use super::{Group, TransferError};
use crate::core::transfer::{Fault, FileRelay, Placement};
use crate::net::session::activity::Activity;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::{TRANSFER_QUIET, TRANSFER_RECHECK, liveness_timeout};

/// An upload, whichever relay gets it.
pub(super) struct UploadSpec {
    pub(super) secret: UploadSecret,
    pub(super) sealed_bytes: u64,
    /// The hashes of the release tokens.
    pub(super) recipients: Vec<TokenHash>,
    pub(super) audience: Audience,
}

/// Whom an upload is for.
#[derive(Clone, Copy)]
pub(super) enum Audience {
    Several,
    /// One member, which asks for the files if it can't reach their relay.
    Member(SigningPublic),
    /// A member that has asked for the files, or gets a history. It must reach the relay.
    Dependant(SigningPublic),
}

/// An upload that a relay has accepted.
pub(super) struct OpenUpload {
    pub(super) session: ExtensionSession,
    pub(super) relay: NoisePublic,
    /// How many chunks that relay has.
    pub(super) stored: u32,
}

/// The relays to try for an upload.
pub(super) struct Candidates {
    /// Best first.
    pub(super) relays: Vec<FileRelay>,
    /// This device's own relay, if no member is known to use it. It takes what another one refuses.
    pub(super) last_resort: Option<FileRelay>,
}

impl Group {
    /// Ranks the relays for an upload.
    pub(super) async fn candidates(
        &self,
        audience: Audience,
        started: Option<NoisePublic>,
    ) -> Result<Candidates, TransferError> {
        let relays = self.relays();
        if relays.len() < 2 {
            return Ok(Candidates {
                relays,
                last_resort: None,
            });
        }
        let ranked = self.engine.actor().query(move |_, device| {
            let own = relays.iter().find(|relay| relay.is_own_stand_in()).cloned();
            let mut placement = Placement {
                started,
                is_own_relay_used: (own.as_ref())
                    .is_some_and(|own| device.is_answering_on(own.key)),
                ..Placement::default()
            };
            match audience {
                Audience::Several => {}
                Audience::Member(member) => placement.recipient = Some(member),
                Audience::Dependant(member) => placement.shared = device.last_heard_on(&member),
            }
            let relays = placement.order(relays);
            let last_resort = own.filter(|own| relays.iter().all(|relay| relay.key != own.key));
            Ok(Candidates {
                relays,
                last_resort,
            })
        });
        Ok(ranked.await?)
    }

    /// Creates an upload, or resumes it on the relay where it was `started`.
    pub(super) async fn open_upload(
        &self,
        spec: &UploadSpec,
        started: Option<NoisePublic>,
    ) -> Result<OpenUpload, Fault> {
        self.open_on(self.candidates(spec.audience, started).await?, spec)
            .await
    }

    async fn open_on(
        &self,
        candidates: Candidates,
        spec: &UploadSpec,
    ) -> Result<OpenUpload, Fault> {
        use Rejection::{Malformed, TransferCancelled, TransferReleased};

        let (mut relays, mut last_resort) = (candidates.relays, candidates.last_resort);
        let mut faults = Vec::new();
        while !relays.is_empty() {
            // Only the handshakes race, so that a single relay creates the transfer.
            let connected = first_of(&relays, |relay| self.connect_or_reuse(relay)).await;
            let Ok((mut session, relay)) = connected.inspect_err(|fault| faults.push(*fault))
            else {
                break;
            };
            match self.request_upload(&mut session, &relay, spec).await {
                Ok(stored) => {
                    return Ok(OpenUpload {
                        session,
                        relay,
                        stored,
                    });
                }
                // These are about the transfer, so another relay wouldn't help.
                Err(fault @ Fault::Rejected(TransferCancelled | TransferReleased | Malformed)) => {
                    return Err(fault);
                }
                Err(fault @ Fault::Rejected(_)) => {
                    faults.push(fault);
                    relays.extend(last_resort.take());
                }
                Err(fault) => faults.push(fault),
            }
            relays.retain(|other| other.key != relay);
        }
        Err(Fault::most_hopeful(faults))
    }

    async fn request_upload(
        &self,
        session: &mut ExtensionSession,
        relay: &NoisePublic,
        spec: &UploadSpec,
    ) -> Result<u32, Fault> {
        let request = Request::Upload {
            secret: spec.secret.clone(),
            sealed_bytes: spec.sealed_bytes,
            recipients: spec.recipients.clone(),
            sender: self.sender_proof(session, relay).await?,
        };
        match session.request(&request).await? {
            Response::Stored { chunks } => Ok(chunks),
            other => Err(unexpected(other)),
        }
    }

    /// Waits until `relay` is superseded or silent and another has accepted the running upload,
    /// so an upload that can go nowhere else is never interrupted. Fails if `relay` is dropped.
    pub(super) async fn move_upload(
        &self,
        spec: &UploadSpec,
        relay: NoisePublic,
        activity: Activity,
    ) -> Result<OpenUpload, Fault> {
        while let Some(current) = self.until_choice(relay).await {
            let is_silent = is_silent(&current, &activity).await;
            let is_superseded = self.relays().iter().any(|one| match one.key == relay {
                true => one.is_retired,
                false => one.attracts_uploads(),
            });
            if !is_silent && !is_superseded {
                continue;
            }
            let mut others = self.candidates(spec.audience, Some(relay)).await?;
            others.last_resort = None;
            match others.relays.iter().position(|other| other.key == relay) {
                Some(rank) if !is_silent => others.relays.truncate(rank),
                _ => others.relays.retain(|other| other.key != relay),
            }
            match self.open_on(others, spec).await {
                Ok(open) => return Ok(open),
                Err(_) => sleep(TRANSFER_RECHECK).await,
            }
        }
        Err(Fault::Connection)
    }
}

/// Watches a session for a few seconds. Its relay is silent if it sends nothing, and doesn't
/// complete a new handshake either.
async fn is_silent(relay: &FileRelay, activity: &Activity) -> bool {
    if activity
        .if_quiet_during(sleep(TRANSFER_QUIET))
        .await
        .is_none()
    {
        return false;
    }
    let handshake = activity.if_quiet_during(timeout(liveness_timeout(), connect(relay)));
    matches!(handshake.await, Some(Err(_) | Ok(Err(_))))
}
