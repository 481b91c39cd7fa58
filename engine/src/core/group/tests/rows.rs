//! An in-memory store for one group, which is the reference implementation of every [`Change`].
//!
//! The state machines' tests and the simulations use it. The real store, `group::store`,
//! must behave the same way.
//!
//! Reactions and edits aren't applied, because no decision of a state machine depends on them. This
//! store never validates its input and never fails: the machines' own tests check the changes, and
//! the disk simulations inject failures.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{Action, with_lifetime};
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use crate::core::group::conversation::{
    Confirmation, Conversation, HiddenMessage, Resendable, Written, counted,
};
use crate::core::group::group_name::GroupName;
use crate::core::group::inbox::control_key;
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::members::roster::{MemberChange, Pin};
use crate::core::group::membership::MembershipSnapshot;
use crate::core::group::message::{AppMessageId, DeliveryState, NewMessage};
use crate::core::group::outbox::marks::Marks;
use crate::core::group::prekeys::Prekeys;
use crate::core::group::relays::relay_list::RelayList;
use crate::core::group::repair::RepairState;
use crate::core::group::step::{
    BufferedManifest, Change, HeldBlob, JoinRecord, Lookup, LookupError, OutboxEntry,
    OutboxMessage, Snapshot, StoredContent,
};
use crate::core::status::Phase;

/// The rows of one group.
#[derive(Clone, Debug)]
pub(crate) struct Rows {
    /// The device's secret keys.
    pub(crate) secrets: DeviceSecrets,
    /// The name of the device.
    pub(crate) name: DeviceName,
    /// The group's name, if it has one.
    pub(crate) group_name: Option<GroupName>,
    /// Whether the group's name was set on this device.
    pub(crate) gave_name: bool,
    /// The device's stage in the life cycle of a group.
    pub(crate) phase: Phase,
    /// Whether this store has ever belonged to a group with other members.
    pub(crate) was_member: bool,
    /// Whether the user has asked to leave, but the manifest for that can't be issued yet.
    pub(crate) wants_leave: bool,
    /// The last time at which there was a session with the relay, in Unix ms.
    pub(crate) seen_ms: Option<u64>,
    /// The last used sequence number.
    pub(crate) sequence: u64,
    /// The unfinished join.
    pub(crate) join: Option<JoinRecord>,
    /// The manifests received while waiting to be admitted.
    pub(crate) buffered: Vec<BufferedManifest>,
    /// The messages of the outbox with their bodies, by sequence number.
    pub(crate) bodies: BTreeMap<u64, (OutboxMessage, Vec<u8>)>,
    /// The copies in the outbox, by sequence number and recipient.
    pub(crate) entries: BTreeMap<(u64, NoisePublic), DeviceKeys>,
    /// The deduplication table: each handled message, with the time until which its row is kept.
    pub(crate) handled: BTreeMap<MessageId, u64>,
    /// The message history by position.
    pub(crate) rows: BTreeMap<u64, NewMessage>,
    /// The last history position that was assigned.
    pub(crate) last_position: u64,
    /// The messages that were deleted.
    pub(crate) deleted: BTreeSet<(MemberId, AppMessageId)>,
    /// The delivery states of sent messages, by position and recipient.
    pub(crate) deliveries: BTreeMap<(u64, MemberId), DeliveryState>,
    /// Maps the new Message ID of each resent message to its position in the history.
    pub(crate) resends: BTreeMap<MessageId, u64>,
    /// The delivery issues, oldest first.
    pub(crate) issues: Vec<DeliveryIssue>,
    /// The held blobs by digest.
    pub(crate) held: BTreeMap<[u8; 32], HeldBlob>,
    /// The membership state, if the device is in a group.
    pub(crate) membership: Option<MembershipSnapshot>,
    /// The members' pins.
    pub(crate) pins: BTreeMap<SigningPublic, Pin>,
    /// A private relay's key and the token for it.
    pub(crate) access: Option<(NoisePublic, AccessToken)>,
    /// The conversation settings and the receipt state.
    pub(crate) conversation: Conversation,
    /// Which relays hold each recipient's unconfirmed copies.
    pub(crate) marks: BTreeMap<NoisePublic, Marks>,
    /// What the members have said about the group's relays.
    pub(crate) relays: RelayList,
    /// The prekeys for each member.
    pub(crate) prekeys: Prekeys,
    /// The state of comparing and repairing.
    pub(crate) repair: Option<RepairState>,
    /// The log of member changes, such as renames, oldest first.
    pub(crate) member_changes: Vec<MemberChange>,
    /// The checksum and content of each sent message and action, by receipt counter.
    pub(crate) counted: BTreeMap<u64, (u32, Resendable)>,
    /// The sent messages for which a delivery receipt has arrived, by position and member.
    pub(crate) delivered: BTreeSet<(u64, MemberId)>,
    /// The members that may have joined only after a message was written, by its position.
    pub(crate) undecided: BTreeSet<(u64, MemberId)>,
}

impl Rows {
    /// Creates the rows of a device that has never been in a group.
    #[must_use]
    pub(crate) fn new(secrets: DeviceSecrets, name: DeviceName) -> Self {
        Self {
            secrets,
            name,
            group_name: None,
            gave_name: false,
            phase: Phase::NotJoined,
            was_member: false,
            wants_leave: false,
            seen_ms: None,
            sequence: 0,
            join: None,
            buffered: Vec::new(),
            bodies: BTreeMap::new(),
            entries: BTreeMap::new(),
            handled: BTreeMap::new(),
            rows: BTreeMap::new(),
            last_position: 0,
            deleted: BTreeSet::new(),
            deliveries: BTreeMap::new(),
            resends: BTreeMap::new(),
            issues: Vec::new(),
            held: BTreeMap::new(),
            membership: None,
            pins: BTreeMap::new(),
            access: None,
            repair: None,
            conversation: Conversation::default(),
            marks: BTreeMap::new(),
            relays: RelayList::NEW,
            prekeys: BTreeMap::new(),
            member_changes: Vec::new(),
            counted: BTreeMap::new(),
            delivered: BTreeSet::new(),
            undecided: BTreeSet::new(),
        }
    }

    /// Returns the snapshot from which a state machine can be restored.
    #[must_use]
    pub(crate) fn snapshot(&self) -> Snapshot {
        let messages = self.bodies.values();
        let entries = self.entries.iter();
        Snapshot {
            secrets: self.secrets.clone(),
            name: self.name.clone(),
            group_name: self.group_name.clone(),
            gave_name: self.gave_name,
            phase: self.phase,
            was_member: self.was_member,
            wants_leave: self.wants_leave,
            seen_ms: self.seen_ms,
            last_sequence: self.sequence,
            join: self.join.clone(),
            buffered: self.buffered.clone(),
            outbox_messages: messages.map(|(message, _)| message.clone()).collect(),
            outbox_entries: entries
                .map(|((sequence, _), recipient)| OutboxEntry {
                    sequence: *sequence,
                    recipient: *recipient,
                })
                .collect(),
            held: self.held.values().copied().collect(),
            membership: self.membership.clone(),
            pins: self.pins.clone(),
            access: self.access.clone(),
            conversation: self.conversation.clone(),
            marks: self.marks.clone(),
            relays: self.relays.clone(),
            prekeys: self.prekeys.clone(),
            repair: self.repair.clone(),
            device_infos: BTreeMap::new(),
        }
    }

    /// Returns a message's position in the history, given its original id or that of a resend.
    #[must_use]
    pub(crate) fn position(&self, id: &MessageId) -> Option<u64> {
        let found = self.rows.iter().find(|(_, row)| row.id == *id);
        found
            .map(|(position, _)| *position)
            .or_else(|| self.resends.get(id).copied())
    }

    /// Returns the delivery state of a sent message for one recipient.
    #[must_use]
    pub(crate) fn delivery(&self, id: &MessageId, member: &MemberId) -> Option<DeliveryState> {
        let key = (self.position(id)?, member.clone());
        self.deliveries.get(&key).copied()
    }

    /// Returns whether a message of any kind has been handled under this id, as a query would find.
    #[must_use]
    pub(crate) fn has_arrived(&self, id: &MessageId) -> bool {
        self.handled.contains_key(id) || self.handled.contains_key(&control_key(id, &[]))
    }

    /// Writes the changes of one step.
    pub(crate) fn write(&mut self, changes: Vec<Change>) {
        for change in changes {
            self.apply(change);
        }
    }

    #[expect(
        clippy::too_many_lines,
        reason = "a flat dispatcher: one arm per change"
    )]
    fn apply(&mut self, change: Change) {
        match change {
            Change::PhaseSaved(phase) => {
                self.phase = phase;
                self.was_member |= phase.has_group();
            }
            Change::LeaveWanted(wants) => self.wants_leave = wants,
            Change::SeenSaved(at_ms) => self.seen_ms = Some(at_ms),
            Change::SequenceSaved(sequence) => self.sequence = self.sequence.max(sequence),
            Change::JoinSaved(record) => self.join = Some(record),
            Change::JoinRemoved => self.join = None,
            Change::ManifestBuffered(kept) => self.buffered.push(kept),
            Change::BufferedManifestsRemoved => self.buffered.clear(),
            Change::OutboxMessageAdded(message, body) => {
                self.bodies.insert(message.sequence, (message, body.0));
            }
            Change::OutboxEntryAdded(entry) => {
                let key = (entry.sequence, entry.recipient.noise);
                self.entries.insert(key, entry.recipient);
            }
            Change::OutboxBodyReplaced(sequence, new) => {
                self.bodies
                    .entry(sequence)
                    .and_modify(|(_, body)| *body = new.0);
            }
            Change::OutboxEntryRemoved {
                sequence,
                recipient,
            } => {
                self.entries.remove(&(sequence, recipient));
            }
            Change::OutboxMessageRemoved { sequence } => {
                self.bodies.remove(&sequence);
            }
            Change::MarksSaved(recipient, marks) => {
                match marks {
                    Some(marks) => self.marks.insert(recipient, *marks),
                    None => self.marks.remove(&recipient),
                };
            }
            Change::OutboxFailureReported { sequence, failure } => {
                if let Some((message, _)) = self.bodies.get_mut(&sequence) {
                    message.reported.push(failure);
                }
            }
            Change::MessageHandled { id, keep_until_ms } => {
                let kept_ms = self.handled.entry(id).or_default();
                *kept_ms = keep_until_ms.max(*kept_ms);
            }
            Change::HandledPurged { before_ms } => {
                self.handled.retain(|_, until_ms| *until_ms >= before_ms);
            }
            Change::MessageStored(row) => self.store(row),
            Change::MessageDeleted { position } => self.delete(position),
            Change::MessageResent {
                position,
                id,
                members,
            } => self.resend(position, id, members),
            Change::DeliveryChanged {
                message,
                member,
                state,
            } => {
                if let Some(position) = self.position(&message) {
                    self.change_delivery(&(position, member), state);
                }
            }
            Change::DeliveriesLost(member, counters) => self.lose(&member, counters),
            Change::RecipientProposed(position, member) => {
                self.undecided.insert((position, member.id));
            }
            Change::RecipientDropped(position, member) => {
                self.undecided.remove(&(position, member));
            }
            Change::GroupNamed { name, is_mine } => {
                self.group_name = Some(name);
                self.gave_name = is_mine;
            }
            Change::IssueAdded { issue, .. } => self.issues.push(issue),
            Change::HeldBlobAdded(row) => {
                self.held.entry(row.digest).or_insert(row);
            }
            Change::HeldBlobRemoved { digest } => {
                self.held.remove(&digest);
            }
            Change::Membership(change) => {
                self.membership.get_or_insert_default().apply(&change);
            }
            // The membership history is for display only, so this store omits it.
            Change::MembershipNoted(_) => {}
            Change::GroupWiped => self.wipe(),
            Change::IdentityReplaced(secrets) => self.secrets = secrets,
            Change::PinSaved(pin) => {
                self.pins.insert(pin.member.keys.signing, *pin);
            }
            Change::PinRemoved(member) => {
                self.pins.remove(&member);
            }
            Change::MemberChangeNoted(change) => self.member_changes.push(change),
            Change::AccessTokenSaved(access) => self.access = Some(access),
            Change::PrekeysSaved { prekeys, .. } => self.prekeys = prekeys,
            Change::RepairSaved(state) => self.repair = Some(state),
            Change::RelayListSaved(list) => self.relays = list,
            Change::ConversationSaved(options) => self.conversation.options = options,
            Change::ActionStored(action) => self.act(&action),
            Change::HistoryOffered(offer) if offer.is_own => self.count(None, &offer.body),
            Change::HistoryNoticeSent(body) => self.count(None, &body),
            // This store doesn't model passing earlier messages on to new members.
            Change::HistoryOffered(_)
            | Change::HistoryNoticeStored(..)
            | Change::MissedActionQueued(..) => {}
            // This store doesn't model disappearing messages or files.
            Change::TimerDeferred(_)
            | Change::LateTimerDeferred(..)
            | Change::ExpiryAttributed(_)
            | Change::FileNoticeSent(_)
            | Change::FileNoticeReceived(_) => {}
            Change::Confirmed(confirmation) => self.confirm(confirmation),
            Change::PeerSaved(member, peer) => {
                let peers = &mut self.conversation.peers;
                match peer {
                    Some(peer) => peers.insert(member, *peer),
                    None => peers.remove(&member),
                };
            }
        }
    }

    fn act(&mut self, action: &HiddenMessage) {
        if action.is_own {
            self.count(None, &action.body);
        }
        let body = Body::decode(&action.body);
        if let BodyKind::Action(Action::Expire { id }) = body.kind {
            let rows = self.rows.values_mut().filter(|row| row.app_id == Some(id));
            let counted = self.counted.values_mut().map(|(_, of)| &mut of.body);
            let counted = counted.filter(|body| Body::decode(body).id == Some(id));
            for stored in rows.map(|row| &mut row.body).chain(counted) {
                *stored = with_lifetime(stored, body.attributes.lifetime_s.unwrap()).unwrap();
            }
        }
        if let BodyKind::Action(Action::Delete { id }) = body.kind {
            let author = &action.member.id;
            let is_match = |row: &NewMessage| row.author == *author && row.app_id == Some(id);
            if let Some((&position, _)) = self.rows.iter().find(|(_, row)| is_match(row)) {
                self.delete(position);
            }
            self.deleted.insert((author.clone(), id));
        }
    }

    fn lose(&mut self, member: &MemberId, counters: RangeInclusive<u64>) {
        for position in self
            .counted
            .range(counters)
            .filter_map(|(_, of)| of.1.position)
        {
            let key = (position, member.clone());
            if let Some(state @ DeliveryState::OnRelay { .. }) = self.deliveries.get_mut(&key) {
                *state = DeliveryState::Failed(SendFailure::Lost);
                self.delivered.remove(&key);
            }
        }
    }

    fn count(&mut self, position: Option<u64>, body: &[u8]) {
        if let Some((counter, checksum)) = counted(body) {
            let body = body.to_vec();
            self.counted
                .insert(counter, (checksum, Resendable { position, body }));
            self.conversation.last_counted = (counter, checksum);
        }
    }

    fn change_delivery(&mut self, key: &(u64, MemberId), state: DeliveryState) {
        if let Some(delivery) = self.deliveries.get_mut(key) {
            let has_arrived =
                self.delivered.contains(key) && matches!(delivery, DeliveryState::OnRelay { .. });
            if !has_arrived || !matches!(state, DeliveryState::Failed(_)) {
                *delivery = state;
            }
        }
    }

    fn confirm(&mut self, confirmation: Confirmation) {
        let counted = self.counted.range(confirmation.counters);
        for position in counted.filter_map(|(_, (_, message))| message.position) {
            let key = (position, confirmation.member.clone());
            if !confirmation.is_read
                && let Some(state) = self.deliveries.get_mut(&key)
            {
                if matches!(state, DeliveryState::Failed(_)) {
                    let at_ms = confirmation.at_ms;
                    *state = DeliveryState::OnRelay { at_ms };
                }
                self.delivered.insert(key);
            }
        }
    }

    fn store(&mut self, row: NewMessage) {
        let is_match = |known: &NewMessage| {
            let has_same_app_id = known.app_id.is_some() && known.app_id == row.app_id;
            known.id == row.id || (known.author == row.author && has_same_app_id)
        };
        let is_deleted = |id| self.deleted.contains(&(row.author.clone(), id));
        if self.rows.values().any(is_match) || (!row.own && row.app_id.is_some_and(is_deleted)) {
            return;
        }
        self.last_position = self.last_position.saturating_add(1);
        if row.own {
            self.count(Some(self.last_position), &row.body);
        }
        for recipient in &row.recipients {
            let delivery = (self.last_position, recipient.id.clone());
            self.deliveries.insert(delivery, DeliveryState::Waiting);
        }
        self.rows.insert(self.last_position, row);
    }

    fn delete(&mut self, position: u64) {
        if let Some(row) = self.rows.remove(&position)
            && let Some(app_id) = row.app_id
        {
            self.deleted.insert((row.author, app_id));
        }
        self.deliveries.retain(|(of, _), _| *of != position);
        self.resends.retain(|_, of| *of != position);
    }

    fn resend(&mut self, position: u64, id: MessageId, members: Vec<MemberId>) {
        self.resends.insert(id, position);
        for member in members {
            if let Some(key) = self.undecided.take(&(position, member.clone())) {
                self.deliveries.insert(key, DeliveryState::Waiting);
            }
            if let Some(delivery) = self.deliveries.get_mut(&(position, member))
                && matches!(delivery, DeliveryState::Failed(_))
            {
                *delivery = DeliveryState::Waiting;
            }
        }
    }

    fn wipe(&mut self) {
        self.group_name = self.group_name.take().map(GroupName::left_over);
        self.gave_name = false;
        self.wants_leave = false;
        self.seen_ms = None;
        self.sequence = 0;
        self.join = None;
        self.buffered.clear();
        self.bodies.clear();
        self.entries.clear();
        self.marks.clear();
        self.handled.clear();
        self.held.clear();
        self.membership = None;
        self.pins.clear();
        self.prekeys.clear();
        self.repair = None;
        self.relays = RelayList::NEW;
        let receipts = self.conversation.options.receipts;
        self.conversation = Conversation::default();
        self.conversation.options.receipts = receipts;
        self.counted.clear();
        for state in self.deliveries.values_mut() {
            if *state == DeliveryState::Waiting {
                *state = DeliveryState::Withdrawn;
            }
        }
    }
}

impl Lookup for Rows {
    fn is_handled(&self, id: &MessageId) -> Result<bool, LookupError> {
        Ok(self.handled.contains_key(id))
    }

    fn outbox_body(&self, sequence: u64) -> Result<Option<Vec<u8>>, LookupError> {
        Ok(self.bodies.get(&sequence).map(|(_, body)| body.clone()))
    }

    fn stored_message(&self, id: &MessageId) -> Result<Option<StoredContent>, LookupError> {
        Ok(self.rows.values().find(|row| row.id == *id).map(content_of))
    }

    fn stored_app_message(
        &self,
        author: &MemberId,
        app_id: &AppMessageId,
    ) -> Result<Option<StoredContent>, LookupError> {
        let is_match = |row: &&NewMessage| row.author == *author && row.app_id == Some(*app_id);
        Ok(self.rows.values().find(is_match).map(content_of))
    }

    fn is_deleted(&self, author: &MemberId, app_id: &AppMessageId) -> Result<bool, LookupError> {
        Ok(self.deleted.contains(&(author.clone(), *app_id)))
    }

    fn counted_checksum(&self, counter: u64) -> Result<Option<u32>, LookupError> {
        Ok(self.counted.get(&counter).map(|(checksum, _)| *checksum))
    }

    fn resendable(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        let is_on_relay = |position| {
            let state = self.deliveries.get(&(position, member.clone()));
            matches!(state, Some(DeliveryState::OnRelay { .. }))
        };
        let message = self.undelivered(counter, member)?;
        Ok(message.filter(|message| message.position.is_none_or(is_on_relay)))
    }

    fn undelivered(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        let is_unconfirmed = |position| {
            let key = (position, member.clone());
            self.deliveries.contains_key(&key) && !self.delivered.contains(&key)
        };
        let is_in_audience = |message: &Resendable| match Body::decode(&message.body).kind {
            BodyKind::Action(Action::Edit { id, .. }) => self.rows.iter().any(|(position, row)| {
                row.app_id == Some(id) && self.deliveries.contains_key(&(*position, member.clone()))
            }),
            _ => true,
        };
        let message = self
            .counted
            .get(&counter)
            .map(|(_, message)| message.clone())
            .filter(is_in_audience);
        Ok(message.filter(|message| message.position.is_none_or(is_unconfirmed)))
    }

    fn written(&self, counter: u64, member: &MemberId) -> Result<Option<Written>, LookupError> {
        let Some((_, message)) = self.counted.get(&counter).cloned() else {
            return Ok(None);
        };
        let Some(position) = message.position else {
            return Ok(Some(Written::action(message.body)));
        };
        let states = self
            .deliveries
            .iter()
            .filter(|((of, _), _)| *of == position);
        let states = Vec::from_iter(states.map(|(_, state)| state.code()));
        Ok(self.rows.get(&position).map(|row| Written {
            message,
            id: Some(row.id),
            at_ms: row.sent_at_ms,
            is_in_audience: self.deliveries.contains_key(&(position, member.clone())),
            is_unsent: states.contains(&"waiting") && !states.contains(&"onRelay"),
        }))
    }
}

fn content_of(row: &NewMessage) -> StoredContent {
    StoredContent {
        sent_at_ms: row.sent_at_ms,
        body: row.body.clone(),
    }
}
