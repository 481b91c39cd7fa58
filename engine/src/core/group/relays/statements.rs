//! Sends this device's statement about the relays, receives the members', and logs the changes.

use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::limit::RELAY_STATEMENT_ENTRIES_MAX;
use sealpost_protocol::relay_statement::{RelayStatement, ServerChoice, ServerState};
use sealpost_protocol::signed_record::Record;
use sha2::{Digest as _, Sha256};

use super::Relays;
use super::relay_list::{Departure, ListedState, MemberRecord, RelayList};
use crate::core::group::context::Context;
use crate::core::group::members::roster::{MemberChange, MemberChangeKind};
use crate::core::group::membership::Membership;
use crate::core::group::step::MembershipNote;
use crate::core::timing::{
    RELAY_PASS_ON_MS, RELAY_STATEMENT_RENEWAL_MS, STAND_IN_NOTE_PAUSE_MS, SWEEP_INTERVAL_MS,
};

/// Sending.
impl Relays {
    /// Makes the next drain check whether every member has this device's current statement.
    pub(crate) const fn schedule_statement(&mut self) {
        self.shared_ms = None;
    }

    /// Sends the statement to `member` again, because it may have ignored the last one.
    pub(crate) fn repeat_statement(&mut self, cx: &mut Context, to: SigningPublic, now_ms: u64) {
        self.change(cx, now_ms, |list| list.record(to, now_ms).sent = None);
    }

    /// Makes the next drain pass the relays on to a device that this one has admitted.
    pub(crate) fn schedule_passing_on(&mut self, newcomer: NoisePublic) {
        self.newcomers.push(newcomer);
    }

    /// Brings the list up to date, and queues the statement for the members that lack it.
    pub(crate) fn share(&mut self, cx: &mut Context, now_ms: u64) {
        let is_recent = |at_ms: u64| at_ms.abs_diff(now_ms) < SWEEP_INTERVAL_MS;
        if !cx.is_member() || self.shared_ms.is_some_and(is_recent) {
            return;
        }
        let members = Vec::from_iter(cx.members.all().map(|member| member.keys.signing));
        let pinned = Vec::from_iter(cx.members.pins().keys().copied());
        let (me, signed) = (cx.own_key(), self.signed_choices_about_added_servers(cx));
        self.change(cx, now_ms, |list| {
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
        self.list_own_relay(cx, now_ms);
        for member in members {
            self.log_stand_in(cx, member, now_ms);
        }
        self.pass_on(cx, now_ms);
        let can_prove = self.hosting.is_some();
        let lacks_it = |record: &MemberRecord, digest: [u8; 32]| {
            let is_current = record.sent.is_some_and(|(sent, at_ms)| {
                sent == digest && now_ms.abs_diff(at_ms) < RELAY_STATEMENT_RENEWAL_MS
            });
            !is_current || (can_prove && !record.has_proof)
        };
        self.send_statement(cx, lacks_it, now_ms);
        self.shared_ms = Some(now_ms);
    }

    /// Queues the statement for each member for which `is_due` holds, given its record and the
    /// statement's digest. Returns the sequence number, if anything was queued.
    pub(super) fn send_statement(
        &mut self,
        cx: &mut Context,
        is_due: impl Fn(&MemberRecord, [u8; 32]) -> bool,
        now_ms: u64,
    ) -> Option<u64> {
        let me = cx.own_key();
        for choice in self.list.own_choices(me) {
            let secret = &cx.identity.secrets().signing;
            cx.records.sign_choice(&me, choice, secret);
        }
        let statement = self.own_statement(cx);
        let has_stated = self
            .list
            .entries_of(me)
            .any(|entry| entry.is_owner || entry.choice.is_some());
        if statement == RelayStatement::default() && !has_stated {
            return None;
        }
        let encoded = ControlMessage::Relays(statement.clone()).encode_with_id([0; _]);
        let digest: [u8; 32] = Sha256::digest(encoded).into();
        let mut recipients = cx.members.other_keys();
        recipients.retain(|to| {
            let record = self.list.members.get(&to.signing);
            record.is_none_or(|record| is_due(record, digest))
        });
        let sequence = self.queue_statement(cx, statement, &recipients, now_ms)?;
        let has_proof = self.hosting.is_some();
        self.change(cx, now_ms, |list| {
            for to in recipients {
                let record = list.record(to.signing, now_ms);
                (record.sent, record.has_proof) = (Some((digest, now_ms)), has_proof);
            }
        });
        Some(sequence)
    }

    fn pass_on(&mut self, cx: &mut Context, now_ms: u64) {
        let admitted = std::mem::take(&mut self.newcomers);
        if admitted.is_empty() {
            return;
        }
        let mut newcomers = cx.members.other_keys();
        newcomers.retain(|to| admitted.contains(&to.noise));
        let choices = self.list.choices_for_newcomer(self.home.as_ref());
        let other_hosts = self.list.hosts_for_newcomer(cx.own_key());
        if !choices.is_empty() || !other_hosts.is_empty() {
            let mut statement = self.own_statement(cx);
            statement.other_hosts = other_hosts;
            statement.choices = choices.into_iter().map(|(by, of)| (Some(by), of)).collect();
            self.queue_statement(cx, statement, &newcomers, now_ms);
        }
    }

    pub(crate) fn own_statement(&self, cx: &Context) -> RelayStatement {
        let announced = self.own_member_token(cx).map(|(relay, _)| relay);
        let relays = self.selected.iter();
        let relays =
            relays.filter(|of| of.state != ListedState::Dropped && Some(of.key) != announced);
        let tokens = relays.filter_map(|of| Some((of.key, self.member_token(cx, of.key)?)));
        // Stating a server that was dropped with its adders would lead newcomers there.
        let mut dropped = self.list.select(self.home());
        dropped.retain(|of| of.state == ListedState::Dropped && of.host.is_none());
        let mut choices = self.list.own_choices(cx.own_key());
        choices.retain(|own| dropped.iter().all(|of| of.key != *own.address.public_key()));
        let mut statement = RelayStatement::default();
        statement.hosted = self.list.hosted_by(cx.own_key()).cloned();
        statement.choices = choices.into_iter().map(|choice| (None, choice)).collect();
        statement.tokens = tokens.collect();
        statement
    }

    pub(crate) fn queue_statement(
        &self,
        cx: &mut Context,
        mut statement: RelayStatement,
        recipients: &[DeviceKeys],
        now_ms: u64,
    ) -> Option<u64> {
        if let (Some(hosted), Some(hosting)) = (&mut statement.hosted, &self.hosting) {
            for to in recipients {
                hosted.prove(&hosting.secret, &cx.own_key(), &to.noise);
            }
        }
        let id = cx.identity.next_body_id(now_ms).ok()?;
        let choices = statement.choices.iter().take(RELAY_STATEMENT_ENTRIES_MAX);
        let own = choices.filter(|(author, _)| author.is_none());
        let servers = Vec::from_iter(own.map(|(_, of)| Some(*of.address.public_key())));
        let body = ControlMessage::Relays(statement).encode_with_id(id);
        let body = cx.records.add_own(&cx.own_key(), body, servers);
        cx.send(body, recipients, now_ms)
    }
}

/// Receiving.
impl Relays {
    /// Merges a member's statement into the list. Ignores any other device's.
    pub(crate) fn receive_statement(
        &mut self,
        cx: &mut Context,
        opened: &OpenedEnvelope,
        statement: RelayStatement,
        now_ms: u64,
    ) {
        let (from, me) = (opened.author, cx.own_key());
        if !cx.is_member() || !cx.members.contains(&from) {
            return;
        }
        let RelayStatement {
            hosted,
            choices,
            tokens,
            mut other_hosts,
            ..
        } = statement;
        other_hosts.retain(|(host, _)| *host != me && cx.members.pin(host).is_some());
        let secret = &cx.identity.secrets().noise;
        let proven = hosted.as_ref().filter(|of| of.is_proven(&from, secret));
        let mut stated = self.signed_servers_of(cx, &from);
        stated.extend(choices.iter().map(|(_, of)| *of.address.public_key()));
        self.change(cx, now_ms, |list| {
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
        self.merge_choices(cx, own.map(|(_, choice)| (from, choice)), now_ms);
    }

    /// Merges choices that their authors have stated or signed.
    pub(crate) fn merge_choices(
        &mut self,
        cx: &mut Context,
        choices: impl IntoIterator<Item = (SigningPublic, ServerChoice)>,
        now_ms: u64,
    ) {
        let home = self.home();
        self.change_servers(cx, now_ms, |list| {
            for (author, mut choice) in choices {
                choice.is_adder &= !list.is_original(*choice.address.public_key(), home);
                list.merge(author, choice, now_ms);
            }
        });
    }

    /// Whether the choices that `author` has signed count. As in the list, they outlast its leave.
    pub(crate) fn accepts_choices_of(&self, cx: &Context, author: &SigningPublic) -> bool {
        let has_left = |of: &Membership| self.list.has_left(*author) || of.has_left(author);
        cx.members.contains(author) || cx.members.membership().is_some_and(has_left)
    }

    /// Whether all members should have a signed choice. One about a dropped server would lead a
    /// member there that never knew the server's removed adder.
    pub(crate) fn shares_choice(
        &self,
        cx: &Context,
        author: &SigningPublic,
        choice: &ServerChoice,
    ) -> bool {
        let server = *choice.address.public_key();
        self.accepts_choices_of(cx, author) && !self.list.is_dropped(server, self.home())
    }

    /// Returns the signed choices about servers that other members have added. Such a choice is
    /// withdrawn while its server is dropped, and counts again once somebody adds that server anew.
    fn signed_choices_about_added_servers(
        &self,
        cx: &Context,
    ) -> Vec<(SigningPublic, ServerChoice)> {
        let choices = cx.records.iter().filter_map(|signed| {
            let (author, Record::Server(choice)) = (signed.author(), signed.record()) else {
                return None;
            };
            let server = self.selected(*choice.address.public_key())?;
            (server.adder.is_some() && !choice.is_adder && self.shares_choice(cx, author, choice))
                .then(|| (*author, choice.clone()))
        });
        choices.collect()
    }

    /// Returns the servers of known origin about which `member` has signed a choice. If its
    /// statement omits one, a restore may have made it forget that choice.
    fn signed_servers_of(&self, cx: &Context, member: &SigningPublic) -> Vec<NoisePublic> {
        let servers = self.selected.iter();
        servers
            .filter(|of| of.adder.is_some() || self.list.is_original(of.key, self.home()))
            .map(|server| server.key)
            .filter(|server| cx.records.get(member, Some(*server)).is_some())
            .collect()
    }

    /// Records the relay that a member's device info claims. Its proof may never arrive.
    pub(crate) fn receive_claim(
        &mut self,
        cx: &mut Context,
        from: SigningPublic,
        relay: NoisePublic,
        now_ms: u64,
    ) {
        self.change(cx, now_ms, |list| list.claim(from, relay));
    }

    /// Starts the list afresh on admission, so that choices made alone don't affect the group.
    pub(crate) fn enter_group(&mut self, cx: &mut Context, admitter: SigningPublic, now_ms: u64) {
        self.change(cx, now_ms, |list| {
            *list = RelayList::NEW;
            list.record(admitter, now_ms).is_admitter = true;
        });
    }

    /// Records whether another device is still a member.
    pub(crate) fn note_departure(&mut self, cx: &mut Context, note: &MembershipNote) {
        let (member, now_ms) = (note.member.keys.signing, note.seen_ms);
        let departure = match &note.by {
            _ if note.is_added || note.is_me => None,
            Some(by) if by.issuer == member => Some(Departure::Left),
            Some(_) => Some(Departure::Removed),
            None => Some(Departure::Void),
        };
        if departure == Some(Departure::Removed) {
            self.newly_removed.push(member);
        }
        self.change(cx, now_ms, |list| {
            list.record(member, now_ms).departure = departure
        });
    }
}

/// The history.
impl Relays {
    /// Like [`Self::change`], and logs each new choice that changes a server's state or address.
    pub(super) fn change_servers<T>(
        &mut self,
        cx: &mut Context,
        now_ms: u64,
        change: impl FnOnce(&mut RelayList) -> T,
    ) -> T {
        let before = self.list.clone();
        let earlier = before.select(self.home());
        let result = self.change(cx, now_ms, change);
        let servers = self.selected.iter();
        for relay in servers.filter(|of| !of.is_owned && of.state != ListedState::Dropped) {
            let Some((author, choice)) = self.list.decision(relay.key) else {
                continue;
            };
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
            if !known && !is_same {
                log(cx, author, kind(choice.address.clone()), now_ms);
            }
        }
        result
    }

    /// Logs that `member` has started or stopped standing in. A new start is logged only after a
    /// pause, so that a flapping switch doesn't fill the history.
    fn log_stand_in(&mut self, cx: &mut Context, member: SigningPublic, now_ms: u64) {
        let list = &self.list;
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
        self.change(cx, now_ms, |list| {
            list.record(member, now_ms).noted = (is_on, now_ms)
        });
        log(cx, member, kind, now_ms);
    }
}

fn log(cx: &mut Context, member: SigningPublic, kind: MemberChangeKind, seen_ms: u64) {
    // Only this device, in a group of one, has no pin.
    let pin = cx.members.pin(&member);
    let name = pin.map_or(cx.identity.name(), |pin| &pin.member.name);
    cx.log(MemberChange {
        seen_ms,
        member,
        name: name.clone(),
        kind,
    });
}
