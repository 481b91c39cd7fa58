//! The retry policy and backoff for failed transfer attempts.

use sealpost_protocol::extension::Rejection;

use super::{Failure, Task, Wait};
use crate::core::timing::{
    TRANSFER_QUICK_RETRIES, TRANSFER_RETRY_FIRST_MS, TRANSFER_RETRY_JITTER_PERCENT,
    TRANSFER_RETRY_LATE_MS, TRANSFER_RETRY_MAX_MS, doubled_ms, jittered_ms,
};

/// Why an attempt ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The relay can't be reached, went silent or broke the protocol.
    Connection,
    /// The relay rejected a request.
    Rejected(Rejection),
    /// A disk of this device is full.
    DiskFull,
    /// A failure that an automatic retry can't fix.
    Failed(Failure),
    /// Another device has yet to upload the next chunk.
    Stalled,
}

impl Fault {
    /// Whether an automatic retry can't fix the fault.
    pub(crate) const fn is_permanent(self) -> bool {
        cause(self).is_err()
    }

    /// Selects the fault to report after several relays have failed. A transfer waits if any of
    /// them may recover, and a relay's own reason says more than a failed connection.
    pub(crate) fn most_hopeful(faults: impl IntoIterator<Item = Self>) -> Self {
        let rank = |fault: &Self| (fault.is_permanent(), *fault == Self::Connection);
        faults
            .into_iter()
            .min_by_key(rank)
            .unwrap_or(Self::Connection)
    }
}

impl From<Failure> for Fault {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

/// What to do after a [`Fault`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Wait for this many milliseconds, and try again.
    Retry(Wait, u64),
    /// Stop until the user tries again.
    Fail(Failure),
    /// The task has become unnecessary.
    Done,
}

/// Counts the attempts that failed in a row.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Retries(u32);

impl Retries {
    /// Decides whether and when to retry `task` after `fault`. `random` supplies the jitter.
    pub(crate) fn after(
        &mut self,
        task: Task,
        fault: Fault,
        is_expired: bool,
        random: u64,
    ) -> Next {
        let wait = match cause(fault) {
            Ok(wait @ (Wait::Relay | Wait::RelayStorage)) if !is_expired => wait,
            // Giving up is safe, because the relay frees the space when the transfer expires.
            _ if matches!(task, Task::Release | Task::Withdraw) => return Next::Done,
            // Every recipient finished downloading before the sender got its last acknowledgement.
            Err(Failure::Released) if task == Task::Upload => return Next::Done,
            // A chunk was corrupted in transit to the relay, so send it again.
            _ if task == Task::Upload && fault == Fault::Rejected(Rejection::Malformed) => {
                Wait::Relay
            }
            Err(failure) => return Next::Fail(failure),
            Ok(Wait::DiskFull) => Wait::DiskFull,
            Ok(_) if is_expired => return Next::Fail(Failure::Expired),
            Ok(Wait::Sender) if task == Task::Upload => Wait::Relay,
            Ok(wait) => wait,
        };
        let delay_ms = if self.0 < TRANSFER_QUICK_RETRIES {
            doubled_ms(TRANSFER_RETRY_FIRST_MS, self.0, TRANSFER_RETRY_MAX_MS)
        } else {
            TRANSFER_RETRY_LATE_MS
        };
        self.0 = self.0.saturating_add(1);
        Next::Retry(
            wait,
            jittered_ms(delay_ms, TRANSFER_RETRY_JITTER_PERCENT, random),
        )
    }
}

const fn cause(fault: Fault) -> Result<Wait, Failure> {
    match fault {
        Fault::Connection => Ok(Wait::Relay),
        Fault::Stalled => Ok(Wait::Sender),
        Fault::DiskFull => Ok(Wait::DiskFull),
        Fault::Failed(failure) => Err(failure),
        Fault::Rejected(rejection) => match rejection {
            Rejection::TransferUnknown => Ok(Wait::Sender),
            Rejection::RelayFull | Rejection::ByteQuota => Ok(Wait::RelayFull),
            Rejection::NotRegistered | Rejection::TokenUnknown => Ok(Wait::NotRegistered),
            Rejection::Unavailable => Ok(Wait::RelayStorage),
            Rejection::Unsupported => Err(Failure::RelayTooOld),
            Rejection::FilesDisabled => Err(Failure::FilesDisabled),
            Rejection::TooLarge => Err(Failure::TooLarge),
            Rejection::TransferCancelled => Err(Failure::Cancelled),
            Rejection::TransferReleased => Err(Failure::Released),
            Rejection::Malformed => Err(Failure::Damaged),
            _ => Ok(Wait::Relay),
        },
    }
}
