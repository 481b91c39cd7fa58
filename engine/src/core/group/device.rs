//! The state machine of one group on one device. It makes every decision and performs no I/O.
//!
//! The I/O code around a [`Device`], called the *shell*, passes inputs to the `handle_*` methods,
//! along with the time and an RNG. [`Device::drain`] then returns a [`Step`]: writes for one
//! transaction, and effects to run later.
//!
//! The state belongs to *parts*, such as the relays, prekeys and receipts, each with private fields.
//! The device passes an input to the parts that it concerns, and decides the order in which they act.
//!
//! Invariants:
//! - An input that returns an error changes nothing, except that a request to leave is remembered
//!   when it fails with `manifestAwaited`.
//! - Every push, acknowledgement and event is an effect, and so runs after the writes it relies on.
//! - Membership state exists in the phases `Member` and `Ending`, and in no others.
//! - A machine restored after any commit continues where this one stopped. It loses only the pushes
//!   in flight, the open pairing window and the count of handler attempts.
//!
//! The protocol rules are in `delivery.md`, `pairing.md` and `membership.md` under `docs/wire/`.

use std::collections::BTreeMap;

use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, SigningPublic};
use sealpost_protocol::limit::BODY_BYTES_MAX;
use thiserror::Error;

use super::context::Context;
use super::conversation::GroupOptions;
use super::event::Member;
use super::group_name::Naming;
use super::identity::Identity;
use super::inbox::held::HeldBlobs;
use super::inbox::{Deferred, Inbox};
use super::lifecycle::Lifecycle;
use super::members::Members;
use super::membership::Membership;
use super::outbox::Outbox;
use super::pairing::invitations::Invitations;
use super::pairing::joining::Joining;
use super::prekeys::Exchanges;
use super::receipts::Peers;
use super::relays::{Registrations, Relays};
use super::repair::{Comparisons, DeviceInfos};
use super::sessions::Sessions;
use super::sessions::run_marker::OwnRuns;
use super::step::{Snapshot, Step};
use crate::core::status::{Phase, Status};

mod announcing;
mod confirming;
mod conversation;
mod draining;
mod ending;
mod gaps;
mod member_issues;
mod members;
mod offers;
mod pairing;
mod receiving;
mod relays;
mod repairing;
mod sending;
mod sessions;
#[cfg(test)]
mod tests;

/// The state machine of one group on one device.
pub(crate) struct Device {
    cx: Context,
    relays: Relays,
    registrations: Registrations,
    sessions: Sessions,
    runs: OwnRuns,
    held: HeldBlobs,
    deferred: Deferred,
    invitations: Invitations,
    joining: Joining,
    exchanges: Exchanges,
    peers: Peers,
    options: GroupOptions,
    naming: Naming,
    infos: DeviceInfos,
    comparisons: Comparisons,
    owed_answers: BTreeMap<SigningPublic, Vec<confirming::OwedAnswer>>,
    body_bytes_max: usize,
    /// Whether a session was up with no blobs waiting when the membership timer last ran.
    was_drained: bool,
    /// Whether the outbox may still hold `Sync` copies for a removed member or an ending group.
    needs_withdrawal: bool,
    next_sweep_ms: u64,
}

/// Configuration that the caller supplies, as opposed to state loaded from the store.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Settings {
    /// The largest body that `send` accepts. It defaults to, and is capped at, [`BODY_BYTES_MAX`].
    pub max_payload_bytes: Option<usize>,
}

/// The reason why a [`Snapshot`] is inconsistent and can't be restored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub(crate) enum RestoreError {
    /// The stored phase is `Member` or `Ending`, but the membership rows are missing or invalid.
    #[error("the stored phase needs membership rows")]
    MembershipMissing,
    /// The stored phase is `PendingJoin`, but there is no join record.
    #[error("the stored phase needs a join row")]
    JoinMissing,
}

impl std::fmt::Debug for Device {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut fields = formatter.debug_struct("Device");
        fields.field("phase", &self.cx.phase());
        fields.finish_non_exhaustive()
    }
}

/// Construction.
impl Device {
    /// Builds the machine from stored state. The first drain resumes any interrupted work.
    ///
    /// # Errors
    ///
    /// If the rows contradict each other.
    pub(crate) fn restore(
        stored: Snapshot,
        settings: Settings,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        let (keys, phase) = (stored.secrets.keys(), stored.phase);
        let rows = stored.membership.filter(|_| phase.has_group());
        let membership = rows.and_then(|rows| Membership::restore(keys, rows, now_ms).ok());
        if phase.has_group() && membership.is_none() {
            return Err(RestoreError::MembershipMissing);
        }
        if phase == Phase::PendingJoin && stored.join.is_none() {
            return Err(RestoreError::JoinMissing);
        }
        let (conversation, repair) = (stored.conversation, stored.repair.unwrap_or_default());
        let mut cx = Context {
            identity: Identity::restore(stored.secrets, stored.name, stored.last_sequence),
            lifecycle: Lifecycle::restore(phase, stored.was_member, stored.wants_leave),
            members: Members::restore(membership, stored.pins),
            records: repair.records.clone(),
            inbox: Inbox::default(),
            outbox: Outbox::restore(&keys.signing, stored.outbox_messages, stored.outbox_entries),
            step: Step::default(),
        };
        cx.outbox.restore_marks(stored.marks);
        let limit = settings.max_payload_bytes.unwrap_or(BODY_BYTES_MAX);
        let mut device = Self {
            relays: Relays::restore(&cx, stored.relays, stored.access, now_ms),
            registrations: Registrations::default(),
            sessions: Sessions::restore(stored.seen_ms),
            runs: OwnRuns::default(),
            held: HeldBlobs::restore(stored.held),
            deferred: Deferred::default(),
            invitations: Invitations::default(),
            joining: Joining::restore(&mut cx, stored.join, stored.buffered),
            exchanges: Exchanges::restore(stored.prekeys, &cx.identity),
            peers: Peers::restore(conversation.peers, conversation.last_counted),
            options: GroupOptions::restore(conversation.options, repair.timer),
            naming: Naming::restore(stored.group_name, stored.gave_name, repair.group_name),
            infos: DeviceInfos::restore(stored.device_infos),
            comparisons: Comparisons::restore(repair),
            owed_answers: BTreeMap::new(),
            body_bytes_max: limit.min(BODY_BYTES_MAX),
            was_drained: false,
            // The previous process may have exited partway through withdrawing copies.
            needs_withdrawal: true,
            next_sweep_ms: now_ms,
            cx,
        };
        device.run_membership_effects(None, now_ms);
        Ok(device)
    }

    /// Moves in-memory state over from `last`, the machine that this one replaces. An open pairing
    /// window is kept only if the keys are unchanged and the current phase allows pairing.
    pub(crate) fn take_over(&mut self, last: &mut Self) {
        let cx = &mut self.cx;
        let is_joining = self.joining.is_active();
        self.invitations
            .take_over(cx, &mut last.invitations, is_joining);
        self.runs = std::mem::take(&mut last.runs);
        self.relays.take_over(cx, &last.relays);
        self.sessions.take_over(cx, &self.relays, &last.sessions);
    }
}

/// This device.
impl Device {
    /// Returns the device's membership status, such as joining, member or leaving.
    #[must_use]
    pub(crate) const fn status(&self) -> Status {
        self.cx.phase().status()
    }

    /// Returns whether the group goes on, and has no computer but this one.
    pub(crate) fn is_only_device(&self) -> bool {
        self.is_group_of_one() || (self.cx.is_member() && self.cx.members.other_keys().is_empty())
    }

    /// Turns a history that belongs to no group into a group of one, once the store is one.
    pub(crate) const fn handle_made_group_of_one(&mut self) {
        self.cx.lifecycle.forget_membership();
    }

    /// Returns whether this device has never had other members and isn't joining a group. In that
    /// state, messages are only stored locally.
    #[must_use]
    pub(crate) const fn is_group_of_one(&self) -> bool {
        self.cx.lifecycle.is_group_of_one()
    }

    /// The secret keys of the identity in use.
    #[must_use]
    pub(crate) const fn secrets(&self) -> &DeviceSecrets {
        self.cx.identity.secrets()
    }

    /// The public keys of the identity in use.
    #[must_use]
    pub(crate) const fn keys(&self) -> DeviceKeys {
        self.cx.identity.keys()
    }

    /// This device, under the name that the group knows it by.
    #[must_use]
    pub(crate) fn me(&self) -> Member {
        self.cx.me()
    }

    /// The largest body that `send` takes.
    #[must_use]
    pub(crate) const fn max_payload_bytes(&self) -> usize {
        self.body_bytes_max
    }
}
