//! Queues file notices for other members.

use std::sync::atomic::Ordering;
use std::time::Duration;

use sealpost_protocol::conversation::{FileNotice, FileNoticeKind};
use sealpost_protocol::key::MemberId;
use tokio::time::{sleep, timeout};

use super::handle::Transfer;
use super::{Group, TransferError};
use crate::core::group::conversation::addressed::Addressed;
use crate::core::status::Connection;
use crate::net::timing::LAST_REQUEST_GRACE;

const POLL_INTERVAL: Duration = Duration::from_millis(2);

impl Group {
    /// Records a notice durably, and queues it for `member`.
    pub(super) async fn notify(
        &self,
        member: MemberId,
        notice: FileNotice,
    ) -> Result<(), TransferError> {
        self.queue_notice(member, notice, None).await.map(drop)
    }

    /// Like [`Self::notify`], but only for the participants of an addressed `offer`. Returns whether
    /// the notice was queued for anybody, which takes a synced commit.
    async fn queue_notice(
        &self,
        member: MemberId,
        notice: FileNotice,
        offer: Option<Addressed>,
    ) -> Result<bool, TransferError> {
        self.has_sent_notices.store(true, Ordering::Relaxed);
        let queued = self.engine.actor().call(move |device, now_ms, _| {
            device.handle_file_notice(member, notice, offer.as_ref(), now_ms)
        });
        Ok(queued.await?)
    }

    /// Gives the queued notices a moment to leave, because a single command ends with its download.
    pub(super) async fn flush_notices(&self) {
        let is_connected = self.engine.actor().view().connection == Connection::Connected;
        if is_connected && self.has_sent_notices.load(Ordering::Relaxed) {
            let flushed = async {
                while self
                    .engine
                    .outbox_copies()
                    .await
                    .is_ok_and(|copies| copies > 0)
                {
                    sleep(POLL_INTERVAL).await;
                }
            };
            let _ = timeout(LAST_REQUEST_GRACE, flushed).await;
        }
    }
}

impl Transfer {
    /// Tells the author that the files have arrived. Returns whether that took a synced commit.
    pub(super) async fn confirm_download(&self) -> Result<bool, TransferError> {
        let Some(offer) = self.message else {
            return Ok(false);
        };
        let notice = FileNotice::new(offer, FileNoticeKind::Downloaded);
        let author = self.author.clone();
        self.group.queue_notice(author, notice, None).await
    }

    /// Sends `member` a notice about this transfer. A history has no message that one could name.
    pub(super) async fn notify(
        &self,
        member: &MemberId,
        kind: FileNoticeKind,
    ) -> Result<(), TransferError> {
        let Some(offer) = self.message else {
            return Ok(());
        };
        let (notice, addressed) = (FileNotice::new(offer, kind), self.addressed.clone());
        let queued = self.group.queue_notice(member.clone(), notice, addressed);
        queued.await.map(drop)
    }
}
