//! Files on phones: their details in the feed, and the phones' offers and chunk requests.
//!
//! Invariant: a phone reaches a transfer only through a group that it sees at that moment, and
//! only through a message that it may see.
//!
//! A request names only a transfer's id, which any member can copy into an offer of its own, in
//! any group. So every offer with that id is considered.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Weak;

use sealpost_engine::BoxFuture;
use sealpost_engine::group::AppMessageId;
use sealpost_engine::link::LinkState;
use sealpost_engine::transfer::{
    Failure, SealedFiles, State, Status, TransferError, Transfers, Wait,
};
use sealpost_protocol::link::feed::{FileState, Files, ThumbnailAnswer};
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::transfer::{FileOffer, TransferId, TransferSeed};
use sealpost_relay::{ChunkAnswer, ChunkRequest, PhoneFiles};

use super::Phones;
use super::addressing::Viewer;
use super::conversation::refusal;
use super::feed::Asked;
use crate::context::Stage;
use crate::groups::message_at;
use crate::view::{TransferChanged, TransferState, TransferWait};

/// The last states of the unfinished transfers, by group and position.
#[derive(Default)]
pub(super) struct SeenStates(BTreeMap<(String, u64), (TransferState, Option<TransferWait>, bool)>);

impl SeenStates {
    /// Whether an event reports more than progress, which phones aren't sent.
    pub(super) fn is_new(&mut self, event: &TransferChanged) -> bool {
        let (key, transfer) = ((event.group.clone(), event.position), &event.transfer);
        if matches!(transfer.state, TransferState::Done | TransferState::Failed) {
            self.0.remove(&key);
            return true;
        }
        let state = (transfer.state, transfer.wait, transfer.is_readable);
        self.0.insert(key, state) != Some(state)
    }
}

/// What the embedded relay is given to answer chunk requests.
pub(super) struct ChunkRoutes(pub(super) Weak<Phones>);

impl PhoneFiles for ChunkRoutes {
    fn answer(
        &self,
        mailbox: MailboxId,
        id: TransferId,
        request: ChunkRequest,
    ) -> BoxFuture<ChunkAnswer> {
        let phones = self.0.upgrade();
        Box::pin(async move {
            let Some(phones) = phones else {
                return ChunkAnswer::Unavailable;
            };
            let is_chunk = matches!(request, ChunkRequest::Get(_) | ChunkRequest::Put(..));
            let answer = phones.answer_chunk_request(mailbox, id, request).await;
            if is_chunk && matches!(answer, ChunkAnswer::Stored(_) | ChunkAnswer::Chunk(_)) {
                phones.context.note_progress();
            }
            answer
        })
    }
}

impl Phones {
    /// The details of the messages at `positions` that offer files; `None` if they can't be read now.
    pub(super) async fn files_of(&self, group: &str, positions: Vec<u64>) -> Option<Vec<Files>> {
        let engine = self.groups.engine(group).ok()?;
        let transfers = self.groups.transfers(group).ok()?;
        let mut files = Vec::new();
        for (position, offer) in engine.file_offers(positions).await.ok()? {
            let state = match transfers.status(position).await {
                Ok(status) => state_of(&status),
                Err(TransferError::Engine(_)) => return None,
                Err(_) => FileState::Failed,
            };
            files.push(Files::new(position, &offer, state));
        }
        Some(files)
    }

    /// Sends a phone's offer. Returns the code of a refusal, or `None` if it has to wait.
    pub(super) async fn offer_files(
        &self,
        group: &str,
        asked: &Asked<'_>,
        id: AppMessageId,
        seed: TransferSeed,
        offer: FileOffer,
    ) -> Option<Result<(), &'static str>> {
        let transfers = self.groups.transfers(group).ok()?;
        let to = match self.address(group, asked, None).await {
            Ok(to) => to,
            Err(error) => return refusal(&error).map(Err),
        };
        let files = SealedFiles {
            id,
            phone: DeviceName::of_phone(&asked.phone.peer_name),
            seed,
            offer,
        };
        let code = match transfers.relay_to(files, to).await {
            Ok(_) => return Some(Ok(())),
            Err(TransferError::Engine(error)) => refusal(&error.into())?,
            Err(TransferError::Failed(Failure::RelayTooOld)) => "relayTooOld",
            Err(TransferError::Failed(Failure::FilesDisabled)) => "filesDisabled",
            Err(TransferError::Failed(Failure::TooLarge)) => "filesTooLarge",
            Err(TransferError::DiskFull) => "diskFull",
            Err(_) => "storage",
        };
        Some(Err(code))
    }

    /// Cancels a transfer that came from one of this device's phones; `None` if it has to wait.
    pub(super) async fn cancel_files(
        &self,
        group: &str,
        viewer: Viewer,
        id: &TransferId,
    ) -> Option<()> {
        let transfers = self.groups.transfers(group).ok()?;
        let engine = self.groups.engine(group).ok()?;
        let offers = self.search(group, id).await?;
        for position in viewer.visible_among(&engine, offers).await.ok()? {
            let rows = engine.messages_before(Some(position + 1), 1).await.ok()?;
            // While a save waits for the files, cancelling would only end that.
            let cancelling = async {
                transfers.cancel_download(position).await?;
                transfers.cancel(position).await
            };
            if rows.iter().any(|row| row.own && row.via.is_some())
                && let Err(TransferError::Engine(_)) = cancelling.await
            {
                return None;
            }
        }
        Some(())
    }

    /// The thumbnail of a message, if it has one; `None` if it can't be read now.
    pub(super) async fn thumbnail(
        &self,
        group: &str,
        viewer: Viewer,
        position: u64,
    ) -> Option<Option<ThumbnailAnswer>> {
        let engine = self.groups.engine(group).ok()?;
        let positions = viewer.visible_among(&engine, [position]).await.ok()?;
        let offers = engine.file_offers(positions).await.ok()?;
        let offer = offers.get(&position);
        Some(offer.and_then(|offer| ThumbnailAnswer::new(group, offer)))
    }

    async fn answer_chunk_request(
        &self,
        mailbox: MailboxId,
        id: TransferId,
        request: ChunkRequest,
    ) -> ChunkAnswer {
        let Some((viewer, groups)) = self.transfers_seen_by(&mailbox) else {
            return ChunkAnswer::Unavailable;
        };
        let mut offers = Vec::new();
        for (group, transfers) in &groups {
            // A phone asks to fetch what it can't get, so only that request pays for a search.
            let positions = match request {
                ChunkRequest::Fetch => self.search(group, &id).await,
                _ => Some(transfers.positions_of(&id)),
            };
            let (Some(positions), Ok(engine)) = (positions, self.groups.engine(group)) else {
                return ChunkAnswer::Unavailable;
            };
            let Ok(positions) = viewer.visible_among(&engine, positions).await else {
                return ChunkAnswer::Unavailable;
            };
            for position in positions {
                // An own offer is the original, and otherwise most likely the oldest.
                let message = message_at(&engine, position).await;
                let rank = message.map_or((true, u64::MAX), |one| (!one.own, one.stored_at_ms));
                offers.push((rank, transfers, position));
            }
        }
        offers.sort_by_key(|(rank, ..)| *rank);
        let mut best = ChunkAnswer::Unknown;
        for ((is_received, _), transfers, position) in offers {
            let answer = serve(transfers, position, request.clone()).await;
            if !is_received || matches!(answer, ChunkAnswer::Chunk(_)) {
                return answer;
            }
            best = std::cmp::max_by_key(answer, best, prospect);
        }
        best
    }

    /// The phone that has `mailbox`, and its groups; `None` while the profile opens or closes.
    fn transfers_seen_by(&self, mailbox: &MailboxId) -> Option<(Viewer, Vec<(String, Transfers)>)> {
        let links = self.state().links.clone();
        let links = links.filter(|_| matches!(self.context.stage(), Stage::Open))?;
        let phone = links.of_mailbox(mailbox);
        let phone = phone.filter(|phone| !matches!(phone.state, LinkState::Ended(_)));
        let Some(phone) = phone else {
            return Some(Default::default());
        };
        let sharing = self.state().sharing(&phone.name);
        let mut groups = self.groups.all_transfers();
        groups.retain(|(group, _)| sharing.shows(group));
        Some((self.viewer(&phone.name), groups))
    }

    /// The positions of the offers with `id`, of any age; `None` if the history can't be read now.
    async fn search(&self, group: &str, id: &TransferId) -> Option<BTreeSet<u64>> {
        self.groups.transfers(group).ok()?.search(*id).await.ok()
    }
}

/// Ranks the answers for offers with one id by how likely they lead the phone to the chunks.
const fn prospect(answer: &ChunkAnswer) -> u8 {
    match answer {
        ChunkAnswer::Unknown => 0,
        ChunkAnswer::Invalid => 1,
        ChunkAnswer::Blocked(
            FileState::Expired
            | FileState::Cancelled
            | FileState::Gone
            | FileState::Damaged
            | FileState::Failed
            | FileState::DiskFull,
        ) => 2,
        // The phone then asks to fetch, which starts all of them.
        ChunkAnswer::Blocked(FileState::Offered) | ChunkAnswer::Fetching => 4,
        _ => 3,
    }
}

async fn serve(transfers: &Transfers, position: u64, request: ChunkRequest) -> ChunkAnswer {
    let put = async |index, chunk| transfers.put_chunk(position, index, chunk).await;
    let answer = match request {
        // No transfer has that index, so nothing is stored.
        ChunkRequest::Count => put(u32::MAX, Vec::new()).await.map(ChunkAnswer::Stored),
        ChunkRequest::Put(index, chunk) => match put(index, chunk).await {
            Err(TransferError::Failed(Failure::Damaged)) => Ok(ChunkAnswer::Invalid),
            stored => stored.map(ChunkAnswer::Stored),
        },
        ChunkRequest::Fetch => {
            let fetching = transfers.fetch(position).await;
            fetching.map(|()| ChunkAnswer::Fetching)
        }
        ChunkRequest::Get(index) => get(transfers, position, index).await,
    };
    answer.unwrap_or_else(|error| match error {
        TransferError::Unknown => ChunkAnswer::Unknown,
        TransferError::Engine(_) => ChunkAnswer::Unavailable,
        TransferError::DiskFull => ChunkAnswer::Blocked(FileState::DiskFull),
        TransferError::Source(_) => ChunkAnswer::Blocked(FileState::Gone),
        TransferError::Failed(failure) => ChunkAnswer::Blocked(state_after(failure)),
        _ => ChunkAnswer::Blocked(FileState::Failed),
    })
}

async fn get(
    transfers: &Transfers,
    position: u64,
    index: u32,
) -> Result<ChunkAnswer, TransferError> {
    // The status is read before and after. A download may end in between, or the read may find that
    // the saved files have changed, and neither makes the index invalid.
    let was_readable = transfers.status(position).await?.is_readable;
    if let Some(chunk) = transfers.chunk(position, index).await? {
        return Ok(ChunkAnswer::Chunk(chunk));
    }
    Ok(match transfers.status(position).await? {
        status if was_readable && status.is_readable => ChunkAnswer::Invalid,
        status => ChunkAnswer::Blocked(state_of(&status)),
    })
}

fn state_of(status: &Status) -> FileState {
    match status.state {
        // What the computer does with its complete copy doesn't concern a phone.
        _ if status.is_readable && (status.is_uploaded || !status.is_own) => FileState::Ready,
        State::Offered | State::Done if status.is_readable => FileState::Ready,
        State::Offered | State::Done => FileState::Offered,
        State::Uploading => FileState::Uploading,
        State::Downloading | State::Saving => FileState::Downloading,
        State::Waiting(Wait::Phone) => FileState::WaitingForPhone,
        State::Waiting(Wait::Sender) => FileState::WaitingForSender,
        State::Waiting(Wait::DiskFull) => FileState::DiskFull,
        State::Waiting(_) => FileState::WaitingForRelay,
        State::Paused => FileState::Paused,
        // A phone can ask for files in these states, and another member may still have them.
        State::Failed(Failure::Removed) if !status.is_own => FileState::Offered,
        State::Failed(Failure::Expired) if !status.is_own => FileState::Gone,
        State::Failed(failure) => state_after(failure),
        _ => FileState::Failed,
    }
}

const fn state_after(failure: Failure) -> FileState {
    match failure {
        Failure::Expired => FileState::Expired,
        Failure::Cancelled | Failure::Removed => FileState::Cancelled,
        Failure::Released | Failure::SourceChanged | Failure::SourceMissing => FileState::Gone,
        Failure::Damaged => FileState::Damaged,
        _ => FileState::Failed,
    }
}
