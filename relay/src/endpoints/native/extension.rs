//! Extension sessions: registration, delivery tokens, pushes with a token, batches
//! (`docs/wire/extensions.md`) and file transfers (`docs/wire/files.md`).
//!
//! Each request is answered before the next is read. Only an upload's chunks are pipelined.

mod batch;
mod channel;
mod download;
mod upload;

use sealpost_protocol::channel::Channel;
use sealpost_protocol::extension::{Batch, Rejection, RelayInfo, Request, Response};
use sealpost_protocol::limit::{HASH_BYTES, MALFORMED_FRAMES_MAX};
use sealpost_protocol::transfer::Layout;

use self::channel::{Decoded, Incoming, Outgoing};
use super::ending::Ending;
use super::record_reader::RecordReader;
use super::socket::Socket;
use super::{NativeEndpoint, wire};
use crate::config::AccessMode;
use crate::files::SessionGuard;
use crate::store::access_table::Registration;

struct Session<'a> {
    endpoint: &'a NativeEndpoint,
    handshake_hash: [u8; HASH_BYTES],
    incoming: Incoming<'a>,
    outgoing: Outgoing<'a>,
    malformed_count: u32,
    /// Whether a download may wait for an unknown transfer to appear. A session does that once.
    has_grace: bool,
    on_transfer: &'a (dyn Fn() + Sync),
    /// Counts this session as a file session, from its first accepted upload or download onward.
    transferring: Option<SessionGuard<'a>>,
}

/// Answers requests until the device closes the session. The first upload or download calls
/// `on_transfer`, so that the caller lifts the session deadline; an idle timeout applies instead.
pub(super) async fn serve<'a>(
    endpoint: &'a NativeEndpoint,
    stream: &'a Socket,
    channel: Channel,
    reader: RecordReader<'a>,
    on_transfer: &'a (dyn Fn() + Sync),
) -> Ending {
    let (handshake_hash, idle) = (*channel.handshake_hash(), endpoint.limits.push_session);
    let (sealer, opener) = channel.split();
    let mut session = Session {
        endpoint,
        handshake_hash,
        incoming: Incoming {
            stream,
            reader,
            opener,
            files: &endpoint.files,
            idle,
        },
        outgoing: Outgoing {
            stream,
            sealer,
            files: &endpoint.files,
            idle,
        },
        malformed_count: 0,
        has_grace: true,
        on_transfer,
        transferring: None,
    };
    match session.run().await {
        Ok(ending) | Err(ending) => ending,
    }
}

impl Session<'_> {
    async fn run(&mut self) -> Result<Ending, Ending> {
        let endpoint = self.endpoint;
        let mut next = None;
        while self.malformed_count < MALFORMED_FRAMES_MAX {
            let request = match next {
                Some(request) => request,
                None => until_stopping(endpoint, self.incoming.request()).await?,
            };
            next = self.answer(request).await?;
        }
        wire::close_gracefully(self.outgoing.stream).await;
        Ok(Ending::Malformed)
    }

    /// Answers one request. If the next request interrupts an upload, it is returned unanswered.
    async fn answer(&mut self, request: Decoded) -> Result<Option<Decoded>, Ending> {
        let endpoint = self.endpoint;
        let result = match request {
            Ok(Request::Upload {
                secret,
                sealed_bytes,
                recipients,
                sender,
            }) => {
                let id = secret.id();
                match self
                    .begin_upload(id, sealed_bytes, recipients, sender)
                    .await
                {
                    Ok(upload) => {
                        let _running = endpoint.files.uploads.enter(id);
                        return until_stopping(endpoint, self.upload(upload)).await;
                    }
                    Err(rejection) => Err(rejection),
                }
            }
            Ok(Request::PutChunk { .. }) => {
                let rejecting = async { Err(self.reject_chunks(Rejection::Malformed).await) };
                return until_stopping(endpoint, rejecting).await;
            }
            Ok(Request::GetChunk { id, index }) => {
                match until_stopping(endpoint, self.download(id, index)).await? {
                    Ok(()) => return Ok(None),
                    Err(rejection) => Err(rejection),
                }
            }
            Ok(request) => handle(endpoint, &self.handshake_hash, request).await,
            Err(rejection) => Err(rejection),
        };
        self.malformed_count += u32::from(result == Err(Rejection::Malformed));
        let response = result.unwrap_or_else(Response::Rejected);
        self.respond(&response.encode()).await?;
        Ok(None)
    }

    async fn respond(&mut self, response: &[u8]) -> Result<(), Ending> {
        let reader = &mut self.incoming.reader;
        self.outgoing.message(response, reader).await
    }

    fn become_transfer(&mut self) {
        if self.transferring.is_none() {
            let idle = self.endpoint.limits.receive_idle;
            (self.incoming.idle, self.outgoing.idle) = (idle, idle);
            self.transferring = Some(self.endpoint.files.enter());
            (self.on_transfer)();
        }
    }
}

/// Runs `work`, but aborts it when shutdown begins. A device can resume an interrupted transfer.
async fn until_stopping<T>(
    endpoint: &NativeEndpoint,
    work: impl Future<Output = Result<T, Ending>>,
) -> Result<T, Ending> {
    let result = endpoint.shutdown.pushing.run_until_cancelled(work).await;
    result.unwrap_or(Err(Ending::Stopping))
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
            let group = Registration::Group {
                token: token.hash(),
                holder,
                member_token,
                others: keys,
            };
            access.register(group).await
        }
        Request::AddKeys { token, keys } => {
            access
                .register(Registration::Keys(token.hash(), keys))
                .await
        }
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
            let mut single = Batch::new(recipient, vec![envelope]);
            (single.delivery_token, single.member_token) = (delivery_token, member_token);
            let (_, rejection) = batch::store(endpoint, single).await;
            rejection.map_or(Ok(()), Err)
        }
        Request::PushBatch(batch) => {
            let (count, rejection) = batch::store(endpoint, batch).await;
            return Ok(Response::BatchStored { count, rejection });
        }
        Request::Release { id, token } => endpoint.transfers.release(id, token.hash()).await,
        Request::Delete { secret } => endpoint.transfers.cancel(secret.id()).await,
        _ => Err(Rejection::Unsupported),
    }
    .map(|()| Response::Done)
}

fn info(endpoint: &NativeEndpoint) -> RelayInfo {
    let capacity = endpoint.inboxes.capacity();
    let mut info = RelayInfo::default();
    info.features = RelayInfo::REGISTRATION | RelayInfo::DELIVERY_TOKENS | RelayInfo::BATCHES;
    info.envelope_bytes_max = endpoint
        .limits
        .envelope_bytes_max()
        .try_into()
        .unwrap_or(u32::MAX);
    info.is_private = endpoint.access.mode() == AccessMode::Private;
    info.is_full = capacity.is_full;
    info.full_inboxes = capacity.full_inboxes;
    info.transfer_bytes_max = endpoint.file_quota().min(Layout::MAX.sealed_bytes());
    if info.is_private {
        let token_quota = endpoint.files.config.token_bytes_max;
        info.transfer_bytes_max = info.transfer_bytes_max.min(token_quota);
    }
    let lifetime_s = endpoint.files.config.life_ms / 1_000;
    info.transfer_lifetime_s = lifetime_s.try_into().unwrap_or(u32::MAX);
    if info.transfer_bytes_max > 0 {
        info.features |= RelayInfo::FILES;
    }
    info
}
