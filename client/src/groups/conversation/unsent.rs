//! Keeps commands from dropping the messages that haven't been sent, unless the user says so.
//!
//! Ending a group drops everything that no relay has. Deleting a message here drops only its upload.

use std::collections::BTreeSet;
use std::time::Duration;

use sealpost_engine::core::status::Status;
use sealpost_engine::group::InboxState;
use sealpost_engine::transfer::{self, TransferError};
use tokio::time::{Instant, sleep};

use super::{Conversation, ignore_unknown_transfer};
use crate::error::{Error, ErrorCode};
use crate::groups::files::upload_state;
use crate::view::DeliveryState;

/// How long leaving waits for the next message to reach a relay that answers.
const SEND_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

impl Conversation {
    /// Fails with `messages-unsent` if ending the group would drop anything.
    pub(crate) async fn check_all_sent(&self) -> Result<(), Error> {
        refuse(self.unsent().await?, "ending")
    }

    /// Waits for the unsent messages, for as long as they make progress.
    pub(crate) async fn send_unsent(&self) -> Result<(), Error> {
        let mut left = self.unsent().await?;
        if left == 0 || self.scope.engine.recheck_inbox().await == InboxState::Offline {
            return Ok(());
        }
        let mut deadline = Instant::now() + SEND_TIMEOUT;
        while left > 0 && Instant::now() < deadline {
            sleep(POLL_INTERVAL).await;
            let count = self.unsent().await?;
            if count < left {
                (left, deadline) = (count, Instant::now() + SEND_TIMEOUT);
            }
        }
        Ok(())
    }

    /// Deletes the messages whose uploads are unfinished, or fails with `messages-unsent`.
    pub(crate) async fn drop_uploads(&self, is_allowed: bool) -> Result<(), Error> {
        let uploads = self.unfinished_uploads().await?;
        if !is_allowed {
            return refuse(uploads.len(), "clearing");
        }
        for position in uploads {
            ignore_unknown_transfer(self.files.transfers().delete(position).await)?;
            self.scope.engine.discard_message(position).await?;
        }
        Ok(())
    }

    /// Returns whether a message offers files that were never uploaded. Fails with
    /// `messages-unsent` if they still may be.
    pub(super) async fn is_upload_given_up(&self, position: u64) -> Result<bool, Error> {
        match self.files.transfers().status(position).await {
            Ok(status) if upload_state(&status).is_some() => {
                let is_unfinished = self.unfinished_uploads().await?.contains(&position);
                refuse(is_unfinished.into(), "deleting").map(|()| true)
            }
            Ok(_) | Err(TransferError::Unknown) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    async fn unsent(&self) -> Result<usize, Error> {
        if self.scope.engine.status() != Status::Member {
            return Ok(0);
        }
        let mut unsent = self.scope.engine.unsent().await?;
        unsent.positions.extend(self.unfinished_uploads().await?);
        let histories = self.files.transfers().histories().await?;
        let histories = histories.iter().filter(|of| is_unfinished(&of.transfer));
        Ok(unsent.positions.len() + unsent.others + unsent.histories.max(histories.count()))
    }

    /// The positions of the uploads that run, wait or are paused, and that a member still needs.
    async fn unfinished_uploads(&self) -> Result<BTreeSet<u64>, Error> {
        let (transfers, members) = (self.files.transfers(), self.scope.engine.members());
        let mut offers = transfers.undownloaded().await?;
        offers.retain(|(_, to)| members.iter().any(|member| member.id == *to));
        let mut found = BTreeSet::new();
        for position in BTreeSet::from_iter(offers.into_iter().map(|(position, _)| position)) {
            match transfers.status(position).await {
                Ok(status) => found.extend(is_unfinished(&status).then_some(position)),
                Err(TransferError::Unknown) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(found)
    }
}

fn is_unfinished(status: &transfer::Status) -> bool {
    !status.is_cancelled && upload_state(status).is_some_and(|of| of != DeliveryState::Failed)
}

fn refuse(count: usize, reason: &str) -> Result<(), Error> {
    let error = ErrorCode::MessagesUnsent.because(reason);
    match count {
        0 => Ok(()),
        _ => Err(error.with_number("count", count)),
    }
}
