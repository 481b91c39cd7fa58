//! Handles a phone's requests about files.

use sealpost_protocol::link::feed::{FileRequest, parse_transfer_id};
use sealpost_protocol::transfer::{FileOffer, TransferId, TransferSeed};

use super::{Action, Refusal, Standing};

/// What a phone's request about files asks of a group that it sees.
#[derive(Clone, PartialEq, Eq)]
pub enum FileAction {
    /// Send an offer under the id of the phone's message. The chunks follow over HTTP.
    Offer(TransferSeed, Box<FileOffer>),
    /// Refuse an offer that is malformed.
    RefuseMalformed,
    /// Cancel a transfer, if it came from a phone.
    Cancel(TransferId),
    /// Answer with the thumbnail of the message at a position.
    Thumbnail(u64),
}

/// Reads a request about files, and returns its group and what to do there.
///
/// # Errors
///
/// What to do instead: the group can't be used, or the body is another kind of request.
pub fn read_files(
    body: &[u8],
    standing: impl Fn(&str) -> Standing,
) -> Result<(String, FileAction), Action> {
    let (group, action) = match FileRequest::decode(body) {
        Some(FileRequest::OfferFiles { group, offer, .. }) => match offer.check() {
            Some((seed, offer)) => (group, FileAction::Offer(seed, Box::new(offer))),
            None => (group, FileAction::RefuseMalformed),
        },
        Some(FileRequest::CancelFiles {
            group, transfer, ..
        }) => {
            let id = parse_transfer_id(&transfer).ok_or(Action::Nothing)?;
            (group, FileAction::Cancel(id))
        }
        Some(FileRequest::Thumbnail {
            group, position, ..
        }) => (group, FileAction::Thumbnail(position)),
        _ => return Err(super::read(body, standing)),
    };
    let is_offer = matches!(action, FileAction::Offer(..) | FileAction::RefuseMalformed);
    match standing(&group) {
        Standing::Shared => Ok((group, action)),
        Standing::Closed => Err(Action::Wait),
        Standing::NotShared if is_offer => Err(Action::Refuse(Refusal::NotShared)),
        Standing::Gone if is_offer => Err(Action::Refuse(Refusal::GroupGone)),
        Standing::NotShared | Standing::Gone => Err(Action::Nothing),
    }
}
