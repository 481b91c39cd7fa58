//! Transfers one item by a short code, in the background.

use std::sync::Arc;

use sealpost_protocol::wormhole::WormholeCode;
use tokio::sync::{mpsc, watch};

use super::course::{Course, Input, Standing};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::wormhole::Start;
use crate::core::wormhole::hand_over::{Contents, Parcel, Role};
use crate::os::clock::Clock;

/// A handle of a hand-over. Dropping it gives the hand-over up.
///
/// New programs should use [`Exchange`](crate::transfer::by_code::Exchange), which runs the same
/// driver and also carries files.
pub struct Courier {
    calls: mpsc::UnboundedSender<Input>,
    standing: watch::Receiver<Standing>,
    task: tokio::task::JoinHandle<()>,
}

impl Courier {
    /// Creates a code at a relay's web port, and sends `parcel` to the peer that enters the code
    /// within `life_ms`. Needs a tokio runtime.
    #[must_use]
    pub fn give(
        parcel: Parcel,
        url: RelayUrl,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let role = Role::Gives(parcel);
        Self::spawn(Course::begin(role, Start::Allocate, url, life_ms, clock))
    }

    /// Takes what a code stands for. Needs a tokio runtime.
    #[must_use]
    pub fn take(
        contents: Contents,
        code: WormholeCode,
        url: RelayUrl,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let role = Role::Takes(contents);
        Self::spawn(Course::begin(role, Start::Code(code), url, life_ms, clock))
    }

    fn spawn(mut course: Course) -> Self {
        let (calls, mut inbox) = mpsc::unbounded_channel();
        let (reports, standing) = watch::channel(course.standing().clone());
        let task = tokio::spawn(async move {
            let report = |new| {
                reports.send_if_modified(|old| std::mem::replace(old, new) != *old);
            };
            course.run(&mut inbox, |_, _| false, report).await;
            course.meeting.wait().await;
        });
        Self {
            calls,
            standing,
            task,
        }
    }

    /// How it stands now.
    #[must_use]
    pub fn standing(&self) -> Standing {
        self.standing.borrow().clone()
    }

    /// Returns a receiver that is notified whenever the transfer's status changes.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<Standing> {
        self.standing.clone()
    }

    /// Waits for the next change of status. Returns `None` once the transfer has ended and its
    /// final status has been returned. Cancel safe.
    pub async fn changed(&mut self) -> Option<Standing> {
        self.standing.changed().await.ok()?;
        Some(self.standing.borrow_and_update().clone())
    }

    /// Confirms to the sender that the received parcel is safely stored.
    pub fn keep(&self) {
        let _ = self.calls.send(Input::Keep);
    }

    /// Gives the hand-over up, if it isn't over.
    pub fn cancel(&self) {
        let _ = self.calls.send(Input::Cancel);
    }

    /// Gives the hand-over up, if it isn't over, and waits a while until the mailbox is left.
    pub async fn close(self) {
        self.cancel();
        let _ = self.task.await;
    }
}
