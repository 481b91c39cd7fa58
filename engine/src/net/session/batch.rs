//! Turns pushes for one recipient into a batch, and the relay's answer into one report for each.

use sealpost_protocol::extension::{Batch, Rejection, Response};

use super::{Report, Reporter};
use crate::core::group::step::{Push, PushId, PushOutcome};
use crate::core::status::ConnectFailure;

/// Returns an anonymous batch, or `None` if there are no pushes.
pub(super) fn of(pushes: &[Push]) -> Option<Batch> {
    let envelopes = pushes.iter().map(|push| push.envelope.clone());
    Some(Batch::new(pushes.first()?.recipient, envelopes.collect()))
}

/// Reports the pushes that the relay has stored, and removes them from `pushes`. Returns the
/// rejection of the first that remains. A response that doesn't fit `pushes` changes nothing.
pub(super) fn report_stored(
    report: &Reporter,
    pushes: &mut Vec<Push>,
    response: Response,
) -> Result<Option<Rejection>, ConnectFailure> {
    let (count, rejection) = match response {
        Response::BatchStored { count, rejection } => (count as usize, rejection),
        Response::Done => (1, None),
        Response::Rejected(rejection) => (0, Some(rejection)),
        _ => return Err(ConnectFailure::SomethingElse),
    };
    if count > pushes.len() || rejection.is_some() != (count < pushes.len()) {
        return Err(ConnectFailure::SomethingElse);
    }
    for push in pushes.drain(..count) {
        report(Report::Pushed(push.id, PushOutcome::Stored));
    }
    Ok(rejection)
}

/// Reports the `failure` of the first push, and the others as skipped.
pub(super) fn report_failed(
    report: &Reporter,
    pushes: &[Push],
    failure: impl FnOnce(PushId) -> Report,
) {
    if let Some((first, rest)) = pushes.split_first() {
        report(failure(first.id));
        for push in rest {
            report(Report::Skipped(push.id));
        }
    }
}
