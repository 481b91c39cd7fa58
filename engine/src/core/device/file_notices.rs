//! Sends and receives notices about offered files. The store records them, and
//! [`crate::transfer`] acts on them. The rules are in `docs/wire/files-from-members.md`.

use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::conversation::{FileNotice, FileNoticeKind};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use super::Device;
use super::naming::app_id;
use crate::core::conversation::{Receipts, StoredFileNotice};
use crate::core::error::EngineError;
use crate::core::event::Member;
use crate::core::status::Phase;
use crate::core::step::{Change, OutboxKind};

impl Device {
    /// Returns the other members that may understand file notices. Those that have announced
    /// nothing come last: they run release 0.1, or have been offline since this device joined.
    pub(crate) fn file_peers(&self) -> Vec<Member> {
        let (announced, mut members) = (self.capabilities(), self.members());
        let understands = |stated: &Capabilities| stated.features & Capabilities::FILE_NOTICES != 0;
        members.retain(|member| {
            self.phase == Phase::Member && announced.get(&member.id).is_none_or(understands)
        });
        members.sort_by_key(|member| !announced.contains_key(&member.id));
        members
    }

    /// Records a notice for `member`, and queues it if that is one of [`Self::file_peers`]. A
    /// cancellation is queued for all of them, and a lack of room for those that answer.
    pub(crate) fn handle_file_notice(
        &mut self,
        member: MemberId,
        notice: FileNotice,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let is_recipient = |peer: &Member| match notice.kind {
            FileNoticeKind::Cancelled => true,
            FileNoticeKind::NoRoom => self
                .outbox
                .contact(&peer.keys.noise)
                .unheard_since_ms()
                .is_none(),
            FileNoticeKind::Downloaded if self.options().receipts == Receipts::Off => false,
            _ => peer.id == member,
        };
        let recipients = self.file_peers().into_iter().filter(is_recipient);
        let recipients = Vec::from_iter(recipients.map(|peer| peer.keys));
        let id = MessageId::derive(&self.keys.signing, self.next_sequence(now_ms)?);
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue_control(kind, None, notice.to_body(app_id(&id)), &recipients, now_ms);
        let stored = StoredFileNotice {
            member,
            notice,
            sent_at_ms: now_ms,
        };
        self.step
            .changes
            .push(Change::FileNoticeSent(stored.into()));
        Ok(())
    }

    /// Records a member's notice. Another device's is dropped without a delivery issue, because no
    /// message is lost. Notices are idempotent, so they need no deduplication record.
    pub(super) fn receive_file_notice(
        &mut self,
        opened: &OpenedEnvelope,
        notice: FileNotice,
        now_ms: u64,
    ) {
        if self.phase == Phase::Member
            && let Some(from) = self.member(&opened.author)
        {
            let stored = StoredFileNotice {
                member: from.id,
                notice,
                sent_at_ms: opened.timestamp_ms.min(now_ms),
            };
            self.step
                .changes
                .push(Change::FileNoticeReceived(stored.into()));
        }
    }
}
