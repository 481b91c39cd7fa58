//! Extension sessions: registration, delivery tokens and pushes with a token
//! (`docs/wire/extensions.md`).
//!
//! Requests are rare, so each is answered before the next is read.

use sealpost_protocol::access::MemberToken;
use sealpost_protocol::channel::Channel;
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use sealpost_protocol::frame::Frame;
use sealpost_protocol::limit::{HASH_BYTES, MALFORMED_FRAMES_MAX};
use tokio::net::TcpStream;

use super::ending::Ending;
use super::record_reader::RecordReader;
use super::{NativeEndpoint, push, wire};
use crate::access::AccessMode;
use crate::admission::Submission;
use crate::store::StoreError;

/// Answers requests until the device closes the session.
pub(super) async fn serve(
    endpoint: &NativeEndpoint,
    stream: &TcpStream,
    channel: Channel,
    mut reader: RecordReader<'_>,
) -> Ending {
    let handshake_hash = *channel.handshake_hash();
    let (mut sealer, mut opener) = channel.split();
    let session = async {
        let mut strikes = 0;
        while strikes < MALFORMED_FRAMES_MAX {
            let record = endpoint.stops.pushing.run_until_cancelled(reader.next());
            let record = record.await.ok_or(Ending::Stopping)??;
            let result = match Request::decode(&opener.open(&record)?) {
                Ok(request) => handle(endpoint, &handshake_hash, request).await,
                Err(rejection) => Err(rejection),
            };
            strikes += u32::from(result == Err(Rejection::Malformed));
            let response = result.unwrap_or_else(Response::Rejected);
            wire::write(stream, &sealer.seal_bytes(&response.encode())?).await?;
        }
        wire::close_softly(stream).await;
        Ok(Ending::Malformed)
    };
    session.await.unwrap_or_else(|ending| ending)
}

async fn handle(
    endpoint: &NativeEndpoint,
    handshake_hash: &[u8; HASH_BYTES],
    request: Request,
) -> Result<Response, Rejection> {
    let access = &endpoint.access;
    access.refresh().await;
    match request {
        Request::Info { token } => {
            if let Some(token) = token {
                access.check_token(token.hash())?;
            }
            return Ok(Response::Info(info(endpoint)));
        }
        Request::SetGroup {
            token,
            holder,
            member_token,
            keys,
        } => {
            let tokens = (token.hash(), member_token);
            access.set_group(tokens, holder, keys).await
        }
        Request::AddKeys { token, keys } => access.add_keys(token.hash(), keys).await,
        Request::SetDeliveryTokens {
            inbox,
            proof,
            tokens,
        } if proof.is_valid(&endpoint.key, &inbox, handshake_hash) => {
            access.set_delivery_tokens(inbox, &tokens).await
        }
        Request::SetDeliveryTokens { .. } => Err(Rejection::Malformed),
        Request::Push {
            recipient,
            envelope,
            delivery_token,
            member_token,
        } => {
            let push = Submission::new(recipient, envelope.into(), delivery_token);
            let stored = store(endpoint, push, member_token).await;
            let refusal = stored.err().map(Rejection::refusal);
            endpoint
                .metrics
                .answer(&refusal.map_or(Frame::Ack, Frame::Error));
            stored
        }
        _ => Err(Rejection::Unsupported),
    }
    .map(|()| Response::Done)
}

fn info(endpoint: &NativeEndpoint) -> RelayInfo {
    let capacity = endpoint.store.capacity();
    let mut info = RelayInfo::default();
    info.features = RelayInfo::REGISTRATION | RelayInfo::DELIVERY_TOKENS;
    info.envelope_bytes_max = endpoint
        .limits
        .envelope_bytes_max()
        .try_into()
        .unwrap_or(u32::MAX);
    info.is_private = endpoint.access.mode() == AccessMode::Private;
    info.is_full = capacity.is_full;
    info.full_inboxes = capacity.full_inboxes;
    info
}

async fn store(
    endpoint: &NativeEndpoint,
    push: Submission,
    member_token: Option<MemberToken>,
) -> Result<(), Rejection> {
    let (access, recipient) = (&endpoint.access, push.recipient);
    if let Some(token) = member_token
        && access.admission.registry().excludes(&recipient)
    {
        access.add_guest(token.hash(), recipient).await?;
    }
    match push::store(endpoint, push).await {
        Ok(ticket) => ticket.outcome().await.map_err(|error| match error {
            StoreError::DiskFull => Rejection::RelayFull,
            _ => Rejection::Unavailable,
        }),
        // A flood uses up the rate before the sender can learn of the lasting cause.
        Err(Rejection::RateLimited) if access.admission.is_inbox_full(recipient) => {
            Err(Rejection::InboxFull)
        }
        Err(rejection) => Err(rejection),
    }
}
