//! Stores the envelopes of a batch in one commit, up to the first that is refused.

use std::iter;

use sealpost_protocol::extension::{Batch, Rejection};
use sealpost_protocol::frame::Frame;

use crate::backend::admission::Submission;
use crate::endpoints::native::{NativeEndpoint, push};
use crate::limits::charged_bytes;
use crate::store::access_table::Registration;
use crate::store::{PutFailure, PutRoom, PutTicket, StoreError};

type Queued = Result<PutTicket, Rejection>;

/// Returns how many envelopes are durable, and why the next one was refused.
pub(super) async fn store(endpoint: &NativeEndpoint, batch: Batch) -> (u32, Option<Rejection>) {
    let (recipient, mut count) = (batch.recipient, 0);
    let queued = queue(endpoint, batch).await;
    for put in queued.unwrap_or_else(|rejection| vec![Err(rejection)]) {
        if let Err(mut rejection) = committed(endpoint, put).await {
            // A flood hits the rate limit first. A full inbox is the more lasting cause.
            if rejection == Rejection::RateLimited && endpoint.inboxes.is_full(recipient).await {
                rejection = Rejection::InboxFull;
            }
            endpoint.metrics.answer(&Frame::Error(rejection.refusal()));
            return (count, Some(rejection));
        }
        endpoint.metrics.answer(&Frame::Ack);
        count += 1;
    }
    (count, None)
}

/// Queues the envelopes. The results are meaningful up to the first that fails.
async fn queue(endpoint: &NativeEndpoint, batch: Batch) -> Result<Vec<Queued>, Rejection> {
    let (access, recipient) = (&endpoint.access, batch.recipient);
    if let Some(token) = batch.member_token
        && access.registry().excludes(&recipient)
    {
        let guest = Registration::Guest(token.hash(), recipient);
        access.register(guest).await?;
    }
    let (mut envelopes, bytes_max) = (batch.envelopes, endpoint.limits.envelope_bytes_max());
    let too_large = envelopes.iter().position(|one| one.len() > bytes_max);
    envelopes.truncate(too_large.unwrap_or(envelopes.len()));
    // Batches that each waited for more memory while holding some could deadlock. So there is one
    // reservation, which the first envelope holds until the common commit.
    let bytes = envelopes.iter().map(|one| one.len() as u64).sum();
    let room = push::prepare(endpoint, charged_bytes(envelopes.len() as u64, bytes)).await?;
    let rooms = iter::once(room).chain(iter::repeat_with(PutRoom::uncounted));
    let submit =
        |one: Vec<u8>| Submission::new(recipient, one.into(), batch.delivery_token.clone());
    let pushes = envelopes.into_iter().map(submit).zip(rooms).collect();
    let mut queued = endpoint.inboxes.put_batch(pushes, endpoint.clock.now_ms());
    queued.extend(too_large.map(|_| Err(Rejection::TooLarge)));
    Ok(queued)
}

async fn committed(endpoint: &NativeEndpoint, put: Queued) -> Result<(), Rejection> {
    let result = match put {
        Ok(ticket) => ticket.result().await,
        Err(rejection) => Err(PutFailure::Rejected(rejection)),
    };
    result.map_err(|failure| match failure {
        PutFailure::Rejected(rejection) => {
            push::count(endpoint, rejection);
            rejection
        }
        PutFailure::Store(StoreError::DiskFull) => Rejection::RelayFull,
        PutFailure::Store(_) => Rejection::Unavailable,
    })
}
