//! Sends this device's statement about the relays, receives the members', and logs the changes.

use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::internal::signed_record::Record;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::limit::RELAY_STATEMENT_ENTRIES_MAX;
use sealpost_protocol::relay_statement::{RelayStatement, ServerChoice, ServerState};
use sha2::{Digest as _, Sha256};

use crate::core::device::Device;
use crate::core::device::naming::app_id;
use crate::core::event::Event;
use crate::core::relay_list::{Departure, ListedState, MemberRecord, RelayList};
use crate::core::roster::{MemberChange, MemberChangeKind};
use crate::core::status::Phase;
use crate::core::step::{Change, MembershipNote, OutboxKind};
use crate::core::timing::{
    RELAY_PASS_ON_MS, RELAY_STATEMENT_RENEWAL_MS, STAND_IN_NOTE_PAUSE_MS, SWEEP_INTERVAL_MS,
};

/// Sending.
impl Device {
    /// Makes the next drain check whether every member has this device's current statement.
    pub(in crate::core::device) const fn schedule_statement(&mut self) {
        self.relays.shared_ms = None;
    }

    /// Sends the statement to `member` again, because it may have ignored the last one.
    pub(in crate::core::device) fn repeat_statement(&mut self, member: SigningPublic, now_ms: u64) {
        if self.relays.is_enabled {
            self.change_relays(now_ms, |list| list.record(member, now_ms).sent = None);
        }
    }

    /// Makes the next drain pass the relays on to a device that this one has admitted.
    pub(in crate::core::device) fn schedule_passing_on(&mut self, newcomer: Option<NoisePublic>) {
        if self.relays.is_enabled {
            self.relays.newcomers.extend(newcomer);
        }
    }

    /// Brings the list up to date, and queues the statement for the members that lack it.
    pub(in crate::core::device) fn share_relays(&mut self, now_ms: u64) {
        let is_recent = |at_ms: u64| at_ms.abs_diff(now_ms) < SWEEP_INTERVAL_MS;
        if !self.relays.is_enabled
            || self.phase != Phase::Member
            || self.relays.shared_ms.is_some_and(is_recent)
        {
            return;
        }
        let members: Vec<SigningPublic> = self.view().map(|member| member.keys.signing).collect();
        let pins = self.roster.iter().flat_map(|roster| roster.pins.keys());
        let pinned: Vec<SigningPublic> = pins.copied().collect();
        let (me, signed) = (self.keys.signing, self.signed_choices_about_added_servers());
        self.change_relays(now_ms, |list| {
            for (author, choice) in signed {
                list.merge(author, choice, now_ms);
            }
            list.prune(|member| pinned.contains(member));
            for member in &members {
                list.record(*member, now_ms);
                if *member != me {
                    list.expire_passed_on(*member, now_ms);
                }
            }
        });
        self.list_own_relay(now_ms);
        for member in members {
            self.note_stand_in(member, now_ms);
        }
        self.pass_on_relays(now_ms);
        let can_prove = self.relays.hosting.is_some();
        let lacks_it = |record: &MemberRecord, digest: [u8; 32]| {
            let is_current = record.sent.is_some_and(|(sent, at_ms)| {
                sent == digest && now_ms.abs_diff(at_ms) < RELAY_STATEMENT_RENEWAL_MS
            });
            !is_current || (can_prove && !record.has_proof)
        };
        self.send_statement(lacks_it, now_ms);
        self.relays.shared_ms = Some(now_ms);
    }

    /// Queues the statement for each member for which `is_due` holds, given its record and the
    /// statement's digest. Returns the sequence number, if anything was queued.
    pub(super) fn send_statement(
        &mut self,
        is_due: impl Fn(&MemberRecord, [u8; 32]) -> bool,
        now_ms: u64,
    ) -> Option<u64> {
        for choice in self.relay_list().own_choices(self.keys.signing) {
            let records = &mut self.repairs.state.records;
            records.sign_choice(&self.keys.signing, choice, &self.secrets.signing);
        }
        let (statement, list) = (self.own_statement(), self.relay_list());
        let has_stated = list
            .entries_of(self.keys.signing)
            .any(|entry| entry.is_owner || entry.choice.is_some());
        if statement == RelayStatement::default() && !has_stated {
            return None;
        }
        let encoded = ControlMessage::Relays(statement.clone()).encode_with_id([0; _]);
        let digest: [u8; 32] = Sha256::digest(encoded).into();
        let mut recipients: Vec<DeviceKeys> = self.members().iter().map(|to| to.keys).collect();
        recipients.retain(|to| {
            self.follows_relays(&to.signing, now_ms)
                && list
                    .members
                    .get(&to.signing)
                    .is_none_or(|record| is_due(record, digest))
        });
        let sequence = self.queue_statement(statement, &recipients, now_ms)?;
        let has_proof = self.relays.hosting.is_some();
        self.change_relays(now_ms, |list| {
            for to in recipients {
                let record = list.record(to.signing, now_ms);
                (record.sent, record.has_proof) = (Some((digest, now_ms)), has_proof);
            }
        });
        Some(sequence)
    }

    fn pass_on_relays(&mut self, now_ms: u64) {
        let admitted = std::mem::take(&mut self.relays.newcomers);
        if admitted.is_empty() {
            return;
        }
        let members = self.view().map(|member| member.keys);
        let newcomers: Vec<DeviceKeys> =
            members.filter(|to| admitted.contains(&to.noise)).collect();
        let choices = self
            .relay_list()
            .choices_for_newcomer(self.relays.home.as_ref());
        let other_hosts = self.relay_list().hosts_for_newcomer(self.keys.signing);
        if !choices.is_empty() || !other_hosts.is_empty() {
            let mut statement = self.own_statement();
            statement.other_hosts = other_hosts;
            statement.choices = choices
                .into_iter()
                .map(|(by, choice)| (Some(by), choice))
                .collect();
            self.queue_statement(statement, &newcomers, now_ms);
        }
    }

    pub(in crate::core::device) fn own_statement(&self) -> RelayStatement {
        let (me, list) = (self.keys.signing, self.relay_list());
        let announced = self.own_member_token().map(|(relay, _)| relay);
        let relays = self.relays.selected.iter();
        let relays =
            relays.filter(|of| of.state != ListedState::Dropped && Some(of.key) != announced);
        let tokens =
            relays.filter_map(|relay| Some((relay.key, self.member_token_for(relay.key)?)));
        // Stating a server that was dropped with its adders would lead newcomers there.
        let mut dropped = list.select(self.home());
        dropped.retain(|of| of.state == ListedState::Dropped && of.host.is_none());
        let mut statement = RelayStatement::default();
        statement.hosted = list.hosted_by(me).cloned();
        statement.choices = list
            .own_choices(me)
            .into_iter()
            .filter(|choice| {
                dropped
                    .iter()
                    .all(|of| of.key != *choice.address.public_key())
            })
            .map(|choice| (None, choice))
            .collect();
        statement.tokens = tokens.collect();
        statement
    }

    pub(in crate::core::device) fn queue_statement(
        &mut self,
        mut statement: RelayStatement,
        recipients: &[DeviceKeys],
        now_ms: u64,
    ) -> Option<u64> {
        let sequence = self
            .next_sequence(now_ms)
            .ok()
            .filter(|_| !recipients.is_empty())?;
        if let (Some(hosted), Some(hosting)) = (&mut statement.hosted, &self.relays.hosting) {
            for to in recipients {
                hosted.prove(&hosting.secret, &self.keys.signing, &to.noise);
            }
        }
        let id = app_id(&self.take_sequence(sequence));
        let choices = statement.choices.iter().take(RELAY_STATEMENT_ENTRIES_MAX);
        let own = choices.filter(|(author, _)| author.is_none());
        let servers = Vec::from_iter(own.map(|(_, of)| Some(*of.address.public_key())));
        let body = ControlMessage::Relays(statement).encode_with_id(id);
        let body = self.add_own_records(body, servers);
        self.queue(
            sequence,
            OutboxKind::Sync { sent_at_ms: now_ms },
            None,
            body,
            recipients,
        );
        Some(sequence)
    }
}

/// Receiving.
impl Device {
    /// Merges a member's statement into the list. Ignores any other device's.
    pub(in crate::core::device) fn receive_relays(
        &mut self,
        opened: &OpenedEnvelope,
        statement: RelayStatement,
        now_ms: u64,
    ) {
        let (from, me) = (opened.author, self.keys.signing);
        if !self.relays.is_enabled || self.phase != Phase::Member || self.member(&from).is_none() {
            return;
        }
        let RelayStatement {
            hosted,
            choices,
            tokens,
            mut other_hosts,
            ..
        } = statement;
        other_hosts.retain(|(host, _)| *host != me && self.pin(host).is_some());
        let proven = hosted
            .as_ref()
            .filter(|hosted| hosted.is_proven(&from, &self.secrets.noise));
        let mut stated = self.signed_servers_of(&from);
        stated.extend(choices.iter().map(|(_, of)| *of.address.public_key()));
        self.change_relays(now_ms, |list| {
            let record = list.record(from, now_ms);
            let may_pass_on = std::mem::take(&mut record.is_admitter)
                && now_ms.saturating_sub(record.since_ms) < RELAY_PASS_ON_MS;
            if opened.sequence > record.received {
                record.received = opened.sequence;
                if let Some(proven) = proven {
                    list.add_owner(from, proven.key);
                }
                list.set_hosted(from, hosted.as_ref());
                list.set_tokens(from, tokens);
                list.withdraw_unstated(from, |relay| stated.contains(&relay));
            }
            for (host, hosted) in other_hosts.iter().filter(|_| may_pass_on) {
                list.accept_passed_on(*host, hosted);
            }
            for (author, choice) in &choices {
                if let Some(author) = author.filter(|author| may_pass_on && *author != me) {
                    list.merge(author, choice.clone(), now_ms);
                }
            }
        });
        // Version 0 marks an admitter's home relay, so it counts only when it is passed on.
        let own = choices
            .into_iter()
            .filter(|(author, of)| author.is_none() && of.version > 0);
        self.merge_choices(own.map(|(_, choice)| (from, choice)), now_ms);
    }

    /// Merges choices that their authors have stated or signed.
    pub(in crate::core::device) fn merge_choices(
        &mut self,
        choices: impl IntoIterator<Item = (SigningPublic, ServerChoice)>,
        now_ms: u64,
    ) {
        let home = self.home();
        self.change_servers(now_ms, |list| {
            for (author, mut choice) in choices {
                choice.is_adder &= !list.is_original(*choice.address.public_key(), home);
                list.merge(author, choice, now_ms);
            }
        });
    }

    /// Returns the signed choices about servers that other members have added. Such a choice is
    /// withdrawn while its server is dropped, and counts again once somebody adds that server anew.
    fn signed_choices_about_added_servers(&self) -> Vec<(SigningPublic, ServerChoice)> {
        let choices = self.shared_records().filter_map(|signed| {
            let Record::Server(choice) = signed.record() else {
                return None;
            };
            let server = self.selected_relay(*choice.address.public_key())?;
            (server.adder.is_some() && !choice.is_adder).then(|| (*signed.author(), choice.clone()))
        });
        choices.collect()
    }

    /// Returns the servers of known origin about which `member` has signed a choice. If its
    /// statement omits one, a restore may have made it forget that choice.
    fn signed_servers_of(&self, member: &SigningPublic) -> Vec<NoisePublic> {
        let (list, records) = (self.relay_list(), &self.repairs.state.records);
        let servers = self.relays.selected.iter();
        servers
            .filter(|of| of.adder.is_some() || list.is_original(of.key, self.home()))
            .map(|server| server.key)
            .filter(|server| records.get(member, Some(*server)).is_some())
            .collect()
    }

    /// Records the relay that a member's device info claims. Older hosts state it nowhere else.
    pub(in crate::core::device) fn receive_relay_claim(
        &mut self,
        from: &MemberId,
        info: &DeviceInfo,
        now_ms: u64,
    ) {
        if self.relays.is_enabled
            && let Some((member, relay)) = from.signing_key().zip(info.hosted_relay)
        {
            self.change_relays(now_ms, |list| list.claim(member, relay));
        }
    }

    /// Starts the list afresh on admission, so that choices made alone don't affect the group.
    pub(in crate::core::device) fn await_passed_on_servers(&mut self, now_ms: u64) {
        let admitter = self.pairing.join_record().map(|join| join.admitter.signing);
        if let Some(admitter) = admitter.filter(|_| self.relays.is_enabled) {
            self.change_relays(now_ms, |list| {
                *list = RelayList::NEW;
                list.record(admitter, now_ms).is_admitter = true;
            });
        }
    }

    /// Records whether another device is still a member. A store that has a list is kept up to date
    /// even while several relays aren't enabled, because each change is reported only once.
    pub(in crate::core::device) fn note_departure(&mut self, note: &MembershipNote) {
        let member = note.member.keys.signing;
        let departure = match &note.by {
            _ if note.is_added || note.is_me => None,
            Some(by) if by.issuer == member => Some(Departure::Left),
            Some(_) => Some(Departure::Removed),
            None => Some(Departure::Void),
        };
        if self.relays.is_enabled && departure == Some(Departure::Removed) {
            self.relays.newly_removed.push(member);
        }
        let has_list = self
            .roster
            .as_ref()
            .is_some_and(|of| !of.relays.members.is_empty());
        if self.relays.is_enabled || has_list {
            let now_ms = note.seen_ms;
            self.change_relays(now_ms, |list| {
                list.record(member, now_ms).departure = departure
            });
        }
    }
}

/// The history.
impl Device {
    /// Like [`Device::change_relays`], and logs each new choice that changes a server's state or
    /// address.
    pub(super) fn change_servers<T>(
        &mut self,
        now_ms: u64,
        change: impl FnOnce(&mut RelayList) -> T,
    ) -> T {
        let before = self.relay_list().clone();
        let earlier = before.select(self.home());
        let result = self.change_relays(now_ms, change);
        let servers = self.relays.selected.iter();
        let servers =
            servers.filter(|relay| !relay.is_owned && relay.state != ListedState::Dropped);
        let notes = servers.filter_map(|relay| {
            let (author, choice) = self.relay_list().decision(relay.key)?;
            let known = before
                .entries_of(author)
                .any(|entry| entry.choice.as_ref() == Some(choice));
            let is_same = earlier.iter().any(|was| {
                (was.key, was.state, &was.stated) == (relay.key, relay.state, &relay.stated)
            });
            let kind = match choice.state {
                ServerState::Preferred => MemberChangeKind::ServerPreferred,
                ServerState::Retired => MemberChangeKind::ServerRetired,
                _ => MemberChangeKind::ServerAdded,
            };
            (!known && !is_same).then(|| (author, kind(choice.address.clone())))
        });
        for (author, kind) in notes.collect::<Vec<_>>() {
            self.note_relay_change(author, kind, now_ms);
        }
        result
    }

    /// Logs that `member` has started or stopped standing in. A new start is logged only after a
    /// pause, so that a flapping switch doesn't fill the history.
    fn note_stand_in(&mut self, member: SigningPublic, now_ms: u64) {
        let list = self.relay_list();
        let (was_on, noted_ms) = list.members.get(&member).map_or((false, 0), |of| of.noted);
        let is_on = list.hosted_by(member).is_some_and(|hosted| {
            let is_founders = hosted.since_ms == 0 && self.home() == Some(hosted.key);
            was_on || !is_founders
        });
        let kind = match (was_on, is_on) {
            (true, false) => MemberChangeKind::StandInStopped,
            (false, true) if now_ms.abs_diff(noted_ms) >= STAND_IN_NOTE_PAUSE_MS => {
                MemberChangeKind::StandInStarted
            }
            _ => return,
        };
        self.change_relays(now_ms, |list| {
            list.record(member, now_ms).noted = (is_on, now_ms)
        });
        self.note_relay_change(member, kind, now_ms);
    }

    fn note_relay_change(&mut self, member: SigningPublic, kind: MemberChangeKind, seen_ms: u64) {
        // Only this device, in a group of one, has no pin.
        let name = self
            .pin(&member)
            .map_or(&self.name, |pin| &pin.member.name)
            .clone();
        let change = MemberChange {
            seen_ms,
            member,
            name,
            kind,
        };
        self.step.changes.push(Change::MemberChangeNoted(change));
        self.emit(Event::MembersChanged(self.members()));
    }
}
