//! Exchanges a text or files with any Magic Wormhole client, by a short code
//! (`docs/wire/wormhole-files.md`).
//!
//! An [`Exchange`] needs no group and no profile. It is never resumed.

mod driver;
mod job;
mod status;

use std::sync::Arc;

use sealpost_protocol::wormhole::WormholeCode;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use zeroize::Zeroizing;

use self::driver::{Call, Files};
pub use self::status::{FileStage, FileStatus, Status};
use super::Destination;
pub use super::payload::Payload;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::wormhole::Start;
pub use crate::core::wormhole::file_exchange::FileFailure;
use crate::core::wormhole::hand_over::{Contents, Parcel, Role};
use crate::os::clock::Clock;
pub use crate::wormhole::Server;
use crate::wormhole::course::Course;

/// One side of an exchange, which runs in the background. Dropping it cancels the exchange.
///
/// The constructors need a tokio runtime. Their `life_ms` is the lifetime of the code, which stops
/// counting when files are offered.
pub struct Exchange {
    calls: mpsc::UnboundedSender<Call>,
    status: watch::Receiver<Status>,
    task: JoinHandle<()>,
}

impl Exchange {
    /// Creates a code for a text or an invitation.
    #[must_use]
    pub fn give(
        parcel: Parcel,
        url: RelayUrl,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let course = Course::begin(Role::Gives(parcel), Start::Allocate, url, life_ms, clock);
        Self::spawn(course, None)
    }

    /// Receives a text or an invitation, and refuses files.
    #[must_use]
    pub fn take(
        contents: Contents,
        code: WormholeCode,
        url: RelayUrl,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let role = Role::Takes(contents);
        let course = Course::begin(role, Start::Code(code), url, life_ms, clock);
        Self::spawn(course, None)
    }

    /// Creates a code for a file or a folder.
    #[must_use]
    pub fn send(
        payload: Payload,
        server: Server,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        // A code for files is made like one for a text. The offer then takes the text's place.
        let role = Role::Gives(Parcel::Text(Zeroizing::default()));
        let url = server.mailbox().clone();
        let course = Course::begin(role, Start::Allocate, url, life_ms, clock);
        Self::spawn(course, Some(Files::new(server, Some(payload))))
    }

    /// Receives a text, which needs [`Self::keep`], or an offer of files, which needs
    /// [`Self::accept`] or [`Self::decline`].
    #[must_use]
    pub fn receive(
        code: WormholeCode,
        server: Server,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let (role, url) = (Role::Takes(Contents::Text), server.mailbox().clone());
        let course = Course::begin(role, Start::Code(code), url, life_ms, clock);
        Self::spawn(course, Some(Files::new(server, None)))
    }

    fn spawn(course: Course, files: Option<Files>) -> Self {
        let (calls, inbox) = mpsc::unbounded_channel();
        let (reports, status) = watch::channel(Status {
            standing: course.standing().clone(),
            files: files.as_ref().and_then(Files::outgoing_status),
        });
        let task = tokio::spawn(driver::run(course, files, inbox, reports));
        Self {
            calls,
            status,
            task,
        }
    }

    /// The current status.
    #[must_use]
    pub fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    /// Returns a receiver of every change of status. Reports of progress are throttled.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<Status> {
        self.status.clone()
    }

    /// Waits for the next change of status. Returns `None` after the final one. Cancel safe.
    pub async fn changed(&mut self) -> Option<Status> {
        self.status.changed().await.ok()?;
        Some(self.status.borrow_and_update().clone())
    }

    /// Confirms to the sender that the received text or invitation is safe.
    pub fn keep(&self) {
        let _ = self.calls.send(Call::Keep);
    }

    /// Accepts the offered files. Does nothing unless an offer waits for this side's decision.
    pub fn accept(&self, destination: Destination) {
        let _ = self.calls.send(Call::Accept(destination));
    }

    /// Declines the offered files. Does nothing unless an offer waits for this side's decision.
    pub fn decline(&self) {
        let _ = self.calls.send(Call::Decline);
    }

    /// Cancels the exchange. It still succeeds if the files already have their final name.
    pub fn cancel(&self) {
        let _ = self.calls.send(Call::Cancel);
    }

    /// Cancels the exchange, and waits until its partial files are removed and its mailbox is left.
    pub async fn close(self) {
        self.cancel();
        let _ = self.task.await;
    }
}
