//! Waits for the steps of pairing, and for receipts.
//!
//! Each depends on another device, so none has a timeout of its own. All are cancel safe.

use sealpost_protocol::message_id::MessageId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::event::{JoinProgress, JoinRequest, PairingJoin};
use crate::core::group::history::Delivery;
use crate::core::group::message::DeliveryState;
use crate::core::status::Status;

impl Engine {
    /// Waits until the open pairing window has a join request, and returns the oldest. It is
    /// returned again until it is [admitted](Self::admit) or [dismissed](Self::dismiss).
    ///
    /// # Errors
    ///
    /// [`EngineError::PairingClosed`] without an open window, or [`EngineError::Closed`].
    pub async fn wait_for_join_request(&self) -> Result<JoinRequest, EngineError> {
        self.wait_for(|| async {
            let window = self.pairing().window.ok_or(EngineError::PairingClosed)?;
            Ok(window.requests.into_iter().next())
        })
        .await
    }

    /// Waits for the four pairing words of this device's [join](Self::join).
    ///
    /// # Errors
    ///
    /// [`EngineError::PairingClosed`] if no join is under way or it was refused, for which
    /// [`Self::join_refusal`] may have the reason. [`EngineError::Closed`].
    pub async fn wait_for_words(&self) -> Result<[String; 4], EngineError> {
        self.wait_for(|| async { Ok(under_way(self.pairing().join)?.words) })
            .await
    }

    /// Waits until this device's [join](Self::join) has made it a member.
    ///
    /// # Errors
    ///
    /// As [`Self::wait_for_words`].
    pub async fn wait_for_admission(&self) -> Result<(), EngineError> {
        self.wait_for(|| async {
            let view = self.actor.view();
            match view.status {
                Status::Member => Ok(Some(())),
                _ => under_way(view.pairing.join.clone()).map(|_| None),
            }
        })
        .await
    }

    /// Waits until every recipient has sent a receipt for this device's message `id`. A member that
    /// is off, or has switched receipts off, keeps the call waiting.
    ///
    /// Returns `false` once that can't happen: a copy has failed or was withdrawn, or the message
    /// requests no receipts, has no recipient or isn't in the history.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn wait_for_receipts(&self, id: MessageId) -> Result<bool, EngineError> {
        self.wait_for(|| self.receipt_outcome(id)).await
    }

    /// Returns the result of [`Self::wait_for_receipts`], or `None` while it is open.
    async fn receipt_outcome(&self, id: MessageId) -> Result<Option<bool>, EngineError> {
        let Some(message) = self.message(id).await? else {
            return Ok(Some(false));
        };
        let mut details = self.details(vec![message.position]).await?;
        let details = details.remove(&message.position);
        let Some(details) = details.filter(|of| of.wants_receipt && !message.deliveries.is_empty())
        else {
            return Ok(Some(false));
        };
        let mut awaited = message.deliveries;
        awaited.retain(|copy| details.receipts.iter().all(|of| of.member != copy.member));
        let members = self.members();
        let has_ended = |copy: &Delivery| {
            members.iter().all(|member| member.id != copy.member)
                || matches!(
                    copy.state,
                    DeliveryState::Failed(_) | DeliveryState::Withdrawn
                )
        };
        Ok((awaited.is_empty() || awaited.iter().any(has_ended)).then_some(awaited.is_empty()))
    }

    /// Runs `check` now and after each change of the group, until it returns a value or an error.
    async fn wait_for<T, F>(&self, check: impl Fn() -> F) -> Result<T, EngineError>
    where
        F: Future<Output = Result<Option<T>, EngineError>>,
    {
        let mut changes = self.actor.changes();
        while !self.actor.is_closed() {
            if let Some(value) = check().await? {
                return Ok(value);
            }
            changes.changed().await.map_err(|_| EngineError::Closed)?;
        }
        Err(EngineError::Closed)
    }
}

fn under_way(join: Option<PairingJoin>) -> Result<PairingJoin, EngineError> {
    join.filter(|join| join.progress != JoinProgress::Refused)
        .ok_or(EngineError::PairingClosed)
}
