//! The values exchanged between a group's state machine and its *shell*, the I/O code around it.
//!
//! The shell passes an input to [`super::device::Device`], drains the resulting [`Step`], commits
//! all its [`Change`]s in **one** transaction and then runs its [`Effect`]s in order. Nothing is
//! pushed, acknowledged or emitted before the commit.
//!
//! Rules for the shell:
//! - An empty list of changes needs no transaction.
//! - If a commit fails, the machine in memory is ahead of the store. Close the push and receive
//!   sessions, drop the machine and the step's effects, and rebuild the machine with
//!   [`super::device::Device::restore`]. Uncommitted blobs are then delivered or pushed again.
//! - Several inputs may share one drain and so one commit; their effects keep their order. Only the
//!   message handler may start before the commit ([`super::device::Device::run_ahead`]).
//! - A change that refers to a row that no longer exists does nothing.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::control_message::{DeviceInfo, RefusalReason};
use sealpost_protocol::conversation::{HistoryNotice, MessageRef};
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::{self, SignedManifest};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::token::PairingSecret;

use super::conversation::{
    Confirmation, Conversation, HiddenMessage, Options, Resendable, StoredFileNotice, Written,
};
use super::event::{Event, JoinRequestId, Member};
use super::group_name::GroupName;
use super::issue::{DeliveryIssue, SendFailure};
use super::members::roster::{MemberChange, Pin};
use super::membership::{Attribution, MembershipChange, MembershipSnapshot};
use super::message::{AppMessageId, DeliveryState, Message, NewMessage};
use super::outbox::marks::Marks;
use super::prekeys::Prekeys;
use super::receipts::Peer;
use super::relays::relay_list::RelayList;
use super::repair::RepairState;
use crate::core::status::Phase;

/// The output of one drain of the state machine: database writes, and effects to run after them.
#[derive(Debug, Default)]
pub(crate) struct Step {
    /// What to write, in this order, in one transaction.
    pub changes: Vec<Change>,
    /// What to do after the commit, in this order.
    pub effects: Vec<Effect>,
}

impl Step {
    /// Whether there is nothing to write and nothing to do.
    #[cfg(test)]
    pub(crate) const fn is_empty(&self) -> bool {
        self.changes.is_empty() && self.effects.is_empty()
    }

    /// Whether the step writes only handled messages, and cancels no handler run or session.
    pub(super) fn holds_only_records(&self) -> bool {
        let is_record = |change: &Change| {
            matches!(
                change,
                Change::MessageHandled { .. } | Change::MessageStored(_) | Change::TimerDeferred(_)
            )
        };
        let ends = |effect: &Effect| {
            matches!(
                effect,
                Effect::AbandonHandler(_) | Effect::RestartSession(_) | Effect::RestartIdentity
            )
        };
        self.changes.iter().all(is_record) && !self.effects.iter().any(ends)
    }

    /// Whether the step consists only of newly sent messages: their rows and the events for them.
    pub(super) fn holds_only_sends(&self) -> bool {
        let is_of_send = |change: &Change| match change {
            Change::MessageStored(row) => row.own,
            Change::OutboxMessageAdded(message, _) => {
                matches!(message.kind, OutboxKind::Sync { .. })
            }
            Change::SequenceSaved(_) | Change::OutboxEntryAdded(_) => true,
            _ => false,
        };
        let is_stored_event = |effect: &Effect| matches!(effect, Effect::TellMessageStored(_));
        !self.changes.is_empty()
            && self.changes.iter().all(is_of_send)
            && self.effects.iter().all(is_stored_event)
    }

    /// Whether the step only records that relays have accepted copies. Losing it in a power failure
    /// is like a crash before its commit: the copies are pushed again, and recipients drop duplicates.
    pub(crate) fn holds_only_push_outcomes(&self) -> bool {
        let is_outcome = |change: &Change| match change {
            Change::DeliveryChanged { state, .. } => matches!(state, DeliveryState::OnRelay { .. }),
            Change::MarksSaved(..)
            | Change::OutboxEntryRemoved { .. }
            | Change::OutboxMessageRemoved { .. } => true,
            _ => false,
        };
        let is_event = |effect: &Effect| matches!(effect, Effect::Tell(_));
        !self.changes.is_empty()
            && self.changes.iter().all(is_outcome)
            && self.effects.iter().all(is_event)
    }

    /// Whether the step may delete a text. A [`Lookup`] still finds that, so a resend could revive it.
    pub(super) fn may_delete(&self) -> bool {
        self.changes.iter().any(|change| match change {
            Change::ActionStored(action) => action.is_own,
            other => matches!(other, Change::MessageDeleted { .. }),
        })
    }

    /// Whether the step writes or may delete a text, so that [`Lookup::written`] is out of date.
    pub(super) fn changes_own_messages(&self) -> bool {
        let is_own = |change: &Change| matches!(change, Change::MessageStored(row) if row.own);
        self.may_delete() || self.changes.iter().any(is_own)
    }

    /// Returns the body of the last history offer for `member`, which a [`Lookup`] can't see yet.
    pub(super) fn history_offer_for(&self, member: &SigningPublic) -> Option<Vec<u8>> {
        self.changes.iter().rev().find_map(|change| match change {
            Change::HistoryOffered(offer) if offer.is_own => {
                (offer.member.keys.signing == *member).then(|| offer.body.clone())
            }
            _ => None,
        })
    }

    /// Removes the first `StartHandler` effect from the step and returns its contents.
    pub(super) fn take_run(&mut self) -> Option<(HandlerRun, Message)> {
        let is_run = |effect: &Effect| matches!(effect, Effect::StartHandler { .. });
        let place = self.effects.iter().position(is_run)?;
        match self.effects.remove(place) {
            Effect::StartHandler { run, message } => Some((run, message)),
            _ => None,
        }
    }

    /// Whether the step replaces the device's keys, which requires new sessions with the relay.
    #[must_use]
    pub(crate) fn restarts_identity(&self) -> bool {
        let restarts = |effect: &Effect| matches!(effect, Effect::RestartIdentity);
        self.effects.iter().any(restarts)
    }
}

/// One durable write.
pub(crate) enum Change {
    /// Saves the phase. A phase with a group also sets [`Snapshot::was_member`] permanently.
    PhaseSaved(Phase),
    /// Saves whether the user has asked to leave, but the manifest for that can't be issued yet.
    LeaveWanted(bool),
    /// Saves the last time at which the device was connected to the relay, in Unix ms.
    SeenSaved(u64),
    /// Saves the last used sequence number. It only grows, and is kept until the group is wiped.
    SequenceSaved(u64),
    /// Saves the join in progress, replacing any earlier one.
    JoinSaved(JoinRecord),
    /// Deletes the record of the join in progress.
    JoinRemoved,
    /// Stores a manifest that arrived before this device was admitted, to be validated afterwards.
    ManifestBuffered(BufferedManifest),
    /// Deletes all buffered manifests, because they were processed or the join was abandoned.
    BufferedManifestsRemoved,
    /// Adds a message to the outbox. Its metadata and body are stored once for all recipients.
    OutboxMessageAdded(OutboxMessage, OutboxBody),
    /// Queues a copy of an outbox message for one recipient.
    OutboxEntryAdded(OutboxEntry),
    /// Replaces the body of the outbox message with this sequence number.
    OutboxBodyReplaced(u64, OutboxBody),
    /// Removes a copy from the outbox because it is done, has failed or was withdrawn.
    OutboxEntryRemoved {
        /// The message's sequence number.
        sequence: u64,
        /// The recipient.
        recipient: NoisePublic,
    },
    /// Deletes an outbox message's metadata and body after its last copy was removed.
    OutboxMessageRemoved {
        /// The message's sequence number.
        sequence: u64,
    },
    /// Records that `sendFailed` was raised for this message and reason, so that it isn't repeated.
    OutboxFailureReported {
        /// The message's sequence number.
        sequence: u64,
        /// The reason that was reported.
        failure: SendFailure,
    },
    /// Adds a message to the deduplication table, so that a redelivery is recognised.
    MessageHandled {
        /// The handled message.
        id: MessageId,
        /// The row is needed up to and including this time.
        keep_until_ms: u64,
    },
    /// Allows the store to delete deduplication rows whose `keep_until_ms` is below `before_ms`.
    HandledPurged {
        /// The time of the purge.
        before_ms: u64,
    },
    /// Adds a message to the history, with a delivery state for each recipient. The change is
    /// ignored if a row with the same Message ID, or the same author and body id, exists.
    MessageStored(NewMessage),
    /// Deletes a message and its delivery states from the history.
    MessageDeleted {
        /// The message's position in the history.
        position: u64,
    },
    /// Records that a sent message is queued again under a new Message ID. Its failed and
    /// undecided deliveries to `members` become `Waiting`, and delivery changes for the new id apply
    /// to the same row.
    MessageResent {
        /// The message's position in the history.
        position: u64,
        /// The new Message ID.
        id: MessageId,
        /// The recipients.
        members: Vec<MemberId>,
    },
    /// Updates the delivery state of a sent message for one recipient. A copy that is `OnRelay`
    /// and has a receipt never fails.
    DeliveryChanged {
        /// The message.
        message: MessageId,
        /// The recipient.
        member: MemberId,
        /// The new state; never [`DeliveryState::Sending`].
        state: DeliveryState,
    },
    /// Records that a member no longer has the messages with these counters. Their deliveries that
    /// are `OnRelay` lose their receipts, and fail as [`SendFailure::Lost`].
    DeliveriesLost(MemberId, RangeInclusive<u64>),
    /// Adds a member to the recipients of the message at this position, as *undecided*. Such a
    /// delivery reads as `Waiting`, but the member gets no edits until the message is resent to it.
    RecipientProposed(u64, Member),
    /// Deletes the undecided delivery of the message at this position to a member.
    RecipientDropped(u64, MemberId),
    /// Saves the group's new name.
    GroupNamed {
        /// The name.
        name: GroupName,
        /// Whether the name was set on this device, which must then send it to new members.
        is_mine: bool,
    },
    /// Stores a delivery issue. Anybody who knows a device's key can cause issues, so the store may
    /// limit the rows per issue code and drop the oldest ones.
    IssueAdded {
        /// When the issue occurred, in Unix ms.
        at_ms: u64,
        /// The issue.
        issue: DeliveryIssue,
    },
    /// Notes on the issue that was added last, a `sendFailed.expired`, that the message expired
    /// because this member doesn't read its inbox.
    ExpiryAttributed(MemberId),
    /// Records a blob that is left on the relay because it needs a newer protocol version.
    HeldBlobAdded(HeldBlob),
    /// Deletes the record of a held blob that was handled, was dropped or has expired on the relay.
    HeldBlobRemoved {
        /// SHA-256 of the envelope.
        digest: [u8; 32],
    },
    /// A write requested by the membership state machine.
    Membership(MembershipChange),
    /// Adds an entry to the membership history, which is for display only.
    MembershipNoted(MembershipNote),
    /// The group has ended: outbox, join, membership, pins, dedup rows, held blobs and sequence are
    /// deleted. Message history, membership history, delivery issues and the group's name are kept,
    /// the name as [`GroupName::left_over`]. Pending deliveries become
    /// [`DeliveryState::Withdrawn`].
    GroupWiped,
    /// The device takes a new identity. This happens at most once in a step, as the last write of a
    /// wipe. The shell adds the new secrets to the key store before the commit and removes the old
    /// ones after it.
    IdentityReplaced(DeviceSecrets),
    /// Saves a member's pinned key and name, replacing any earlier pin.
    PinSaved(Box<Pin>),
    /// Deletes a former member's pin.
    PinRemoved(SigningPublic),
    /// Adds an entry, such as a rename, to the log of member changes, which is for display only.
    MemberChangeNoted(MemberChange),
    /// Saves a private relay's key and the access token for it, replacing any earlier pair.
    AccessTokenSaved((NoisePublic, AccessToken)),
    /// Saves the group's conversation settings, replacing the earlier ones.
    ConversationSaved(Options),
    /// Applies a reaction, edit or deletion to the history, or keeps it until its target arrives.
    /// This device's own actions, including timer changes, are also kept for resending.
    ActionStored(Box<HiddenMessage>),
    /// Stores an offer of earlier messages. An incoming offer reserves history positions for them.
    HistoryOffered(Box<HiddenMessage>),
    /// Records that a member has received or read some of this device's messages. Those that had
    /// failed return to `OnRelay`.
    Confirmed(Confirmation),
    /// Saves the receipt state for a member, or deletes it and its undecided deliveries if `None`.
    PeerSaved(SigningPublic, Option<Box<Peer>>),
    /// Records that a member, possibly this device, passed this device's messages on to a newcomer.
    HistoryNoticeStored(SigningPublic, Box<HistoryNotice>),
    /// Keeps the body of a history notice for another author, so that it can be resent.
    HistoryNoticeSent(Vec<u8>),
    /// Removes the edit or deletion with this counter from those still to be queued for the member.
    MissedActionQueued(SigningPublic, u64),
    /// Delays the expiry timer of a newly stored disappearing message until it is first listed.
    TimerDeferred(MessageId),
    /// Like [`Self::TimerDeferred`], for the timer that an action has started at this time.
    LateTimerDeferred(MessageRef, u64),
    /// Records a notice about offered files that this device has sent.
    FileNoticeSent(Box<StoredFileNotice>),
    /// Records a member's notice about offered files.
    FileNoticeReceived(Box<StoredFileNotice>),
    /// Saves the group's relay list, replacing the earlier one.
    RelayListSaved(RelayList),
    /// Saves which relays hold a recipient's unconfirmed copies, or deletes that record if `None`.
    MarksSaved(NoisePublic, Option<Box<Marks>>),
    /// Saves the prekeys for all members, replacing the earlier ones.
    PrekeysSaved {
        /// The prekeys.
        prekeys: Prekeys,
        /// Whether a secret is gone. The store must then leave no trace of it.
        has_erased: bool,
    },
    /// Saves the state of comparing and repairing, replacing the earlier one.
    RepairSaved(RepairState),
}

redacted_debug!(
    Change: PhaseSaved, SequenceSaved, JoinSaved, JoinRemoved, ManifestBuffered,
    BufferedManifestsRemoved, OutboxMessageAdded, OutboxEntryAdded, OutboxEntryRemoved,
    OutboxMessageRemoved, OutboxFailureReported, MessageHandled, HandledPurged, MessageStored,
    MessageDeleted, MessageResent, DeliveryChanged, GroupNamed, LeaveWanted, SeenSaved, IssueAdded,
    ExpiryAttributed, OutboxBodyReplaced, DeliveriesLost, RecipientProposed, RecipientDropped,
    LateTimerDeferred,
    HeldBlobAdded, HeldBlobRemoved, Membership, MembershipNoted, GroupWiped, IdentityReplaced,
    PinSaved, PinRemoved, MemberChangeNoted, AccessTokenSaved, ConversationSaved, ActionStored,
    HistoryOffered, Confirmed, PeerSaved, HistoryNoticeStored, HistoryNoticeSent,
    MissedActionQueued, TimerDeferred, FileNoticeSent, FileNoticeReceived, RelayListSaved,
    MarksSaved, PrekeysSaved, RepairSaved
);

/// An action that the shell performs after the step's changes have been committed.
#[derive(Debug)]
pub(crate) enum Effect {
    /// Emit an event to the listeners.
    Tell(Event),
    /// Report a delivery issue to the listeners. The same step usually stores the issue, but not if
    /// it repeats a [`DeliveryIssue::HeldForUpgrade`] or concerns a removed member's message.
    Raise(DeliveryIssue),
    /// Emit [`Event::MessageStored`] with the message's position, unless the store ignored the row.
    TellMessageStored(MessageId),
    /// Send a `DeliverAck`, so that the relay deletes the blob. Do nothing if the session has
    /// ended.
    Acknowledge {
        /// The session that delivered the blob.
        session: SessionId,
        /// The relay's id of the blob.
        blob: u64,
    },
    /// Close this Receive Session and reconnect after the usual delay. A blob couldn't be
    /// processed, and the new session redelivers it ahead of the later ones, which preserves their
    /// order.
    RestartSession(SessionId),
    /// Push envelopes, and pass each result to [`super::device::Device::handle_push_outcome`]. Those
    /// behind the first that wasn't stored go to [`super::device::Device::handle_push_skipped`].
    /// The result of a [`PushId::UNTRACKED`] push affects no message's delivery state.
    Push(PushBatch),
    /// Run the message handler, then call [`super::device::Device::handle_handler_outcome`].
    StartHandler {
        /// Identifies this call of the handler when its result is reported.
        run: HandlerRun,
        /// The message to pass to the handler.
        message: Message,
    },
    /// Cancel the handler run or ignore its result, because it appears hung or the group is ending.
    AbandonHandler(HandlerRun),
    /// Compute the pairing words on another thread (Argon2id takes about 0.2 s), then pass them to
    /// [`super::device::Device::handle_words`].
    ComputeWords(WordsRequest),
    /// Close the push and receive sessions, so that the next ones use the device's new keys.
    RestartIdentity,
}

/// Envelopes to push for one recipient to one relay, in order.
#[derive(Debug)]
pub(crate) struct PushBatch {
    /// The relay's key.
    pub relay: NoisePublic,
    /// One push, or several if the relay is known to take ordered batches.
    pub pushes: Vec<Push>,
}

/// Identifies a Receive Session. The shell assigns increasing numbers and never reuses one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct SessionId(pub u64);

/// Identifies a push. It is unique within one instance of the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PushId(pub u64);

impl PushId {
    /// The id shared by all best-effort pushes, such as receipts, which bypass the outbox.
    pub(crate) const UNTRACKED: Self = Self(0);
}

/// Identifies one call of the message handler within one instance of the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct HandlerRun(pub u64);

/// One envelope to push. Pushes of one step may all travel in one Push Session.
pub(crate) struct Push {
    /// Identifies the push when its outcome is reported.
    pub id: PushId,
    /// The key of the inbox that receives the envelope.
    pub recipient: NoisePublic,
    /// The sealed envelope.
    pub envelope: Vec<u8>,
}

redacted_debug!(Push { id });

/// How a push ended. Every push gets exactly one outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PushOutcome {
    /// The relay answered Ack: the blob is durable there.
    Stored,
    /// The relay answered with a refusal.
    Refused(sealpost_protocol::frame::Refusal),
    /// The relay didn't answer: the connection failed, was lost or timed out.
    Unanswered,
    /// The relay speaks only other Transport Versions.
    VersionUnsupported {
        /// Lowest version that the relay speaks.
        min: u16,
        /// Highest version that the relay speaks.
        max: u16,
    },
}

/// The inputs for deriving the pairing words, which users compare to verify each other's keys.
#[derive(Debug)]
pub(crate) struct WordsRequest {
    /// The request or join that the words belong to.
    pub target: WordsTarget,
    /// The keys of the inviting device.
    pub admitter: DeviceKeys,
    /// The keys of the joining device.
    pub joiner: DeviceKeys,
    /// The secret from the pairing token.
    pub secret: PairingSecret,
}

/// The pairing attempt for which pairing words are computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WordsTarget {
    /// Another device's request to join through this device's pairing window.
    Request(JoinRequestId),
    /// This device's own join. The number distinguishes it from earlier attempts.
    Join(u64),
}

/// The stored state from which the state machine is rebuilt after a restart.
pub(crate) struct Snapshot {
    /// The device's current secret keys.
    pub secrets: DeviceSecrets,
    /// The device's own name.
    pub name: DeviceName,
    /// The group's name, if it has one.
    pub group_name: Option<GroupName>,
    /// Whether the group's name was set on this device.
    pub gave_name: bool,
    /// The device's stage in the life cycle of a group.
    pub phase: Phase,
    /// Whether this store has ever belonged to a group with other members.
    pub was_member: bool,
    /// Whether the user has asked to leave, but the manifest for that can't be issued yet.
    pub wants_leave: bool,
    /// The last time at which there was a session with the relay, in Unix ms.
    pub seen_ms: Option<u64>,
    /// The last used sequence number; 0 if none was.
    pub last_sequence: u64,
    /// The unfinished join.
    pub join: Option<JoinRecord>,
    /// The manifests received while waiting to be admitted, in order of arrival.
    pub buffered: Vec<BufferedManifest>,
    /// The messages that still have at least one copy in the outbox.
    pub outbox_messages: Vec<OutboxMessage>,
    /// The copies in the outbox, one per message and recipient.
    pub outbox_entries: Vec<OutboxEntry>,
    /// Held blobs, in any order.
    pub held: Vec<HeldBlob>,
    /// The membership state. It exists in the phases `Member` and `Ending`, and in no others.
    pub membership: Option<MembershipSnapshot>,
    /// One pin for each present or recent member, including this device.
    pub pins: BTreeMap<SigningPublic, Pin>,
    /// A private relay's key and the token for it. It outlives the group.
    pub access: Option<(NoisePublic, AccessToken)>,
    /// The conversation settings and the receipt state.
    pub conversation: Conversation,
    /// Which relays hold each recipient's unconfirmed copies.
    pub marks: BTreeMap<NoisePublic, Marks>,
    /// What the members have said about the group's relays.
    pub relays: RelayList,
    /// The prekeys that this device has exchanged with each member.
    pub prekeys: Prekeys,
    /// The signed records, and the state of the comparison with each member, once there is any.
    pub repair: Option<RepairState>,
    /// The latest device info of each member, including this device.
    pub device_infos: BTreeMap<MemberId, DeviceInfo>,
}

redacted_debug!(Snapshot { phase });

/// A join in progress. It ends once the device is admitted **and** the user confirms the words.
#[derive(Clone, Debug)]
pub(crate) struct JoinRecord {
    /// The admitter's keys from the token: the only anchor of trust.
    pub admitter: DeviceKeys,
    /// The pairing secret from the token.
    pub secret: PairingSecret,
    /// Whether the user confirmed the pairing words. Until then, outgoing `Sync` messages are held.
    pub confirmed: bool,
    /// Whether the relay permanently refused the join request.
    pub is_refused: bool,
    /// Why the inviting device refused the request, if it did.
    pub refusal: Option<RefusalReason>,
}

/// A manifest that arrived while this device was still waiting for its admission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BufferedManifest {
    /// The device that sent the manifest, which may differ from the one that signed it.
    pub author: SigningPublic,
    /// The manifest.
    pub manifest: SignedManifest,
}

/// An entry of the membership history: this device saw a member being added or removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembershipNote {
    /// `true` if the member was added, `false` if it left or was removed.
    pub is_added: bool,
    /// The member that was added or removed.
    pub member: manifest::Member,
    /// Whether `member` is this device.
    pub is_me: bool,
    /// The member that made the change, if known.
    pub by: Option<Attribution>,
    /// Whether this device made the change.
    pub by_me: bool,
    /// When this device learned of the change, in Unix ms.
    pub seen_ms: u64,
}

/// The metadata of a message in the outbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OutboxMessage {
    /// Its sequence number; the key of the row.
    pub sequence: u64,
    /// The message's type.
    pub kind: OutboxKind,
    /// The recipient whose copy must leave the outbox before any other is sent, so that a newcomer
    /// is the first to learn of its admission.
    pub first: Option<NoisePublic>,
    /// The failures for which `sendFailed` was raised already.
    pub reported: Vec<SendFailure>,
}

/// The type of an outbox message, which determines its timestamp and whether it expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum OutboxKind {
    /// A request to join. It gets a new timestamp each time it is sealed, and never expires.
    Pair,
    /// An application message. It keeps the timestamp of its `send`, and expires 30 days later.
    Sync {
        /// When the message was queued, in Unix ms. Every envelope carries this timestamp.
        sent_at_ms: u64,
    },
    /// Destroys the group. It gets a new timestamp each time it is sealed, and never expires.
    Revoke,
    /// A manifest. It gets a new timestamp each time it is sealed, and never expires.
    GroupManifest,
}

/// The body of a message in the outbox.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct OutboxBody(pub Vec<u8>);

redacted_debug!(OutboxBody(..));

/// One copy of a message for one recipient. Its key is (sequence, recipient's noise key).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OutboxEntry {
    /// The message's sequence number.
    pub sequence: u64,
    /// The recipient's keys.
    pub recipient: DeviceKeys,
}

/// A blob of a newer End-to-End Version that was left on the relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HeldBlob {
    /// SHA-256 of the envelope: stable across re-deliveries and restarts.
    pub digest: [u8; 32],
    /// The protocol version that the envelope declares.
    pub version: u32,
    /// A counter that orders held blobs by when they were first seen.
    pub order: u64,
    /// When the blob was first seen, in Unix ms. The row is deleted after a relay's maximum TTL.
    pub first_seen_ms: u64,
}

/// Read access to stored data that the machine doesn't cache. Results must reflect every commit.
pub(crate) trait Lookup {
    /// Returns whether the message is in the deduplication table.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn is_handled(&self, id: &MessageId) -> Result<bool, LookupError>;

    /// The body of a message in the outbox.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn outbox_body(&self, sequence: u64) -> Result<Option<Vec<u8>>, LookupError>;

    /// Looks up a message in the history by its Message ID.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn stored_message(&self, id: &MessageId) -> Result<Option<StoredContent>, LookupError>;

    /// Looks up a message in the history by its author and the id inside its body.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn stored_app_message(
        &self,
        author: &MemberId,
        app_id: &AppMessageId,
    ) -> Result<Option<StoredContent>, LookupError>;

    /// Returns whether the message with this author and body id was deleted from the history.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn is_deleted(&self, author: &MemberId, app_id: &AppMessageId) -> Result<bool, LookupError>;

    /// Returns the checksum of the message or action that this device sent with this receipt
    /// counter.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn counted_checksum(&self, _counter: u64) -> Result<Option<u32>, LookupError> {
        Ok(None)
    }

    /// Returns this device's message or action with this receipt counter, unless it was deleted. A
    /// message is returned only if its copy for the member reached the relay and has no receipt. An
    /// edit is returned only if the edited message was sent or passed on to the member.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn resendable(
        &self,
        _counter: u64,
        _member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        Ok(None)
    }

    /// Like [`Self::resendable`], whatever the delivery state of the member's copy is.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn undelivered(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        self.resendable(counter, member)
    }

    /// Returns this device's message or action with this receipt counter, whoever it was for,
    /// unless it was deleted or has expired.
    ///
    /// # Errors
    ///
    /// If the store can't be read.
    fn written(&self, counter: u64, member: &MemberId) -> Result<Option<Written>, LookupError>;
}

/// The parts of a stored message that are compared to distinguish a duplicate from a reused id.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct StoredContent {
    /// When the author says it was sent.
    pub sent_at_ms: u64,
    /// The body.
    pub body: Vec<u8>,
}

redacted_debug!(StoredContent(..));

/// The store couldn't be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the store can't be read")]
pub(crate) struct LookupError;

#[cfg(test)]
mod tests {
    use super::*;

    fn delivery(state: DeliveryState) -> Change {
        Change::DeliveryChanged {
            message: MessageId::from_bytes([1; 32]),
            member: SigningPublic::from_bytes([2; 32]).member_id(),
            state,
        }
    }

    fn accepted_push() -> Step {
        let (sequence, recipient) = (1, NoisePublic::from_bytes([3; 32]));
        Step {
            changes: vec![
                delivery(DeliveryState::OnRelay { at_ms: 1 }),
                Change::OutboxEntryRemoved {
                    sequence,
                    recipient,
                },
                Change::OutboxMessageRemoved { sequence },
                Change::MarksSaved(recipient, None),
            ],
            ..Step::default()
        }
    }

    #[test]
    fn push_outcomes_need_a_sync_beside_any_other_change_or_an_acknowledgement() {
        assert!(accepted_push().holds_only_push_outcomes());
        assert!(!Step::default().holds_only_push_outcomes());
        for change in [
            delivery(DeliveryState::Withdrawn),
            Change::SequenceSaved(2),
            Change::MessageDeleted { position: 1 },
        ] {
            let mut step = accepted_push();
            step.changes.push(change);
            assert!(!step.holds_only_push_outcomes());
        }
        let mut step = accepted_push();
        let (session, blob) = (SessionId(1), 1);
        step.effects.push(Effect::Acknowledge { session, blob });
        assert!(!step.holds_only_push_outcomes());
    }
}
