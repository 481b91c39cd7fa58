//! The state of one history, and the points at which its faults, judges and mutations enter the
//! world. The scenario itself chooses when a device steps, and when the relay answers or delivers.

use std::collections::{BTreeMap, BTreeSet};

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{APP_MESSAGE_ID_BYTES, HANDLER_ATTEMPTS_MAX, REPLAY_WINDOW_MS};
use sealpost_protocol::message_id::MessageId;
use sealpost_relay::store::BlobId;

use super::blob::tag_of;
use super::group::disks;
use super::junk_flood::Flooder;
use super::model::{Known, Model, Sent};
use super::mutation::Mutation;
use super::node::{NodeState, Run};
use super::plan::{Faults, Kind, Plan};
use crate::core::group::issue::{DeliveryIssue, Unreadable};
use crate::core::group::message::Message;
use crate::core::group::step::{Change, Effect, HandlerRun, Push, SessionId, Step};
use crate::tests::simulations::world::clock::DAY_MS;
use crate::tests::simulations::world::disk::Disk;
use crate::tests::simulations::world::network::{Path, Reach, Route};
use crate::tests::simulations::world::relay::RELAY_KEY;
use crate::tests::simulations::world::shell::StepEnd;
use crate::tests::simulations::world::users::text_body;
use crate::tests::simulations::world::{self, Fate, Scenario, Verdict};

/// The number of the only relay.
pub(super) const RELAY: usize = 0;

pub(super) type World = world::World<Delivery>;

pub(super) struct Delivery {
    /// A member beyond the world's devices, in a history with a flood of junk.
    pub(super) flooder: Option<Flooder>,
    pub(super) model: Model,
    pub(super) plan: Plan,
    pub(super) faults: Faults,
    pub(super) mutation: Option<Mutation>,
    pub(super) sent: u64,
    /// What the step under way sends.
    pub(super) sending: Vec<(MessageId, Sent)>,
    /// Whether the last issue that this step raised is about a held blob that was dropped.
    drops_held: bool,
    /// Whether the group ends: from here on only its end is judged.
    pub(super) is_ending: bool,
    pub(super) known: BTreeMap<Vec<u8>, Known>,
    pub(super) stored_at_ms: BTreeMap<Vec<u8>, Vec<u64>>,
    /// Batches whose sender stopped waiting, but which may still arrive.
    pub(super) late: Vec<Vec<Push>>,
    /// Pushes that the relay has answered and not written, with their times. Only a mutation has any.
    pub(super) unwritten: Vec<(Push, u64)>,
}

impl Scenario for Delivery {
    type NodeState = NodeState;

    fn drain_clock_ms(world: &World, index: usize) -> u64 {
        let clock_ms = world.clock_ms(index);
        match world.mutation {
            Some(Mutation::ReplayWindowOneDayLonger | Mutation::OutboxLifeOneDayLonger) => {
                clock_ms - DAY_MS
            }
            Some(Mutation::ReplayWindowOneDayShorter) => clock_ms + DAY_MS,
            _ => clock_ms,
        }
    }

    fn review(world: &mut World, index: usize, step: &mut Step) -> Verdict<Fate> {
        world.nodes[index].is_ahead = false;
        world.nodes[index].unrecorded.clear();
        world.drops_held = false;
        world.note(|_| format!("{index} {step:?}"));
        if world.is(Mutation::AckBeforeCommit) {
            for effect in &step.effects {
                if let Effect::Acknowledge { session, blob } = effect {
                    world.acknowledge(index, *session, *blob)?;
                }
            }
        }
        if world.crashes_before_commit()? {
            return Ok(Fate::CrashesBeforeCommit);
        }
        if !world.is_ending {
            world.judge(index, step)?;
        }
        Ok(Fate::Survives)
    }

    fn commit(world: &mut World, index: usize, changes: Vec<Change>) -> Verdict {
        world.commit(index, changes);
        world.register(index)
    }

    fn interrupts(world: &mut World) -> bool {
        world.hits_per_mille(world.faults.crash / 2)
    }

    fn crash(world: &mut World, index: usize) -> Verdict {
        world.crash(index)
    }

    fn run_effect(world: &mut World, index: usize, effect: Effect) -> Verdict<bool> {
        world.act(index, effect).map(|()| false)
    }

    fn push(world: &mut World, path: Path, pushes: Vec<Push>) -> Verdict {
        world.send_batch(path.node, pushes)
    }

    fn looks_for_copies(world: &World) -> bool {
        !world.is(Mutation::NoLookForCopies) && !world.moves_a_life()
    }
}

impl World {
    /// The devices and the relay of a plan, before anything happens.
    pub(super) fn of_plan(mut plan: Plan, rng: ChaCha8Rng, mutation: Option<Mutation>) -> Self {
        match mutation {
            Some(Mutation::RelayLifeTooShort) => plan.relay.life_ms -= DAY_MS,
            Some(Mutation::RelayLifeTooLong) => plan.relay.life_ms += DAY_MS,
            _ => {}
        }
        let mut disks = disks(&plan);
        let scenario = Delivery {
            flooder: disks.split_off(plan.devices).first().map(Flooder::new),
            model: Model::default(),
            plan,
            faults: plan.faults,
            mutation,
            sent: 0,
            sending: Vec::new(),
            drops_held: false,
            is_ending: false,
            known: BTreeMap::new(),
            stored_at_ms: BTreeMap::new(),
            late: Vec::new(),
            unwritten: Vec::new(),
        };
        let mut world = Self::with_relay(scenario, rng, plan.relay);
        world.history.is_mixed = plan.upgraded != 0;
        for (device, mut disk) in disks.into_iter().enumerate() {
            disk.forgets_app_ids = mutation == Some(Mutation::AppMessageIdsForgotten);
            // The group was paired at the true time; for a restored store see `step_clock`.
            let least = if plan.kind == Kind::Rewound { 0 } else { -5 };
            let error_days = world.below(11) as i64 + least;
            let error_ms = error_days * DAY_MS.cast_signed();
            world.add_node(device, disk, error_ms);
        }
        world
    }

    /// Starts an instance of the paired `device`, whose clock is ahead by `error_ms`.
    pub(super) fn add_node(&mut self, device: usize, disk: Disk, error_ms: i64) {
        let index = self.install(disk, RELAY, vec![Route::new(0)]);
        let node = &mut self.nodes[index];
        node.rng = Some(ChaCha8Rng::seed_from_u64(self.rng.next_u64()));
        node.clock_error_ms = error_ms;
        node.device_of = device;
        node.version = 1;
        self.start(index);
    }

    /// Whether two instances have started without prekeys for each other.
    pub(super) fn predates(&self, one: usize, other: usize) -> bool {
        self.plan
            .predates(self.nodes[one].device_of, self.nodes[other].device_of)
    }

    /// Whether devices decide by another time than they keep: markers would wait for days.
    pub(super) fn moves_a_life(&self) -> bool {
        matches!(
            self.mutation,
            Some(
                Mutation::ReplayWindowOneDayLonger
                    | Mutation::ReplayWindowOneDayShorter
                    | Mutation::OutboxLifeOneDayLonger
                    | Mutation::OutboxLifeOneDayShorter
            )
        )
    }

    pub(super) fn is(&self, mutation: Mutation) -> bool {
        self.mutation == Some(mutation)
    }

    /// Everything that waits on the relay for a device.
    pub(super) fn inbox(&self, index: usize) -> BTreeMap<u64, Vec<u8>> {
        self.relays[RELAY].waiting(self.nodes[index].keys.noise, self.now_ms)
    }

    pub(super) fn step(&mut self, index: usize) -> Verdict {
        self.try_step(index).map(drop)
    }

    /// Runs one step of a device, after its sends. Returns whether the step was committed.
    pub(super) fn try_step(&mut self, index: usize) -> Verdict<bool> {
        if !self.sending.is_empty()
            && let Some(step) = self.nodes[index].device.drain_sends()
            && !self.settle_sends(index, step)?
        {
            return self.crash(index).map(|()| false);
        }
        let end = self.run_step(index)?;
        let node = &mut self.nodes[index];
        if node.is_up() && node.device.has_backlog(RELAY_KEY) {
            node.device.handle_batch_support(RELAY_KEY, true);
        }
        self.judge_unacknowledged(index)?;
        Ok(end != StepEnd::Lost)
    }

    /// Commits what `send` was asked and nothing else waits with, and answers it: by one row
    /// and then the others where it is one message. Returns `false` if the device crashes.
    fn settle_sends(&mut self, index: usize, step: Step) -> Verdict<bool> {
        self.note(|_| format!("{index} sends {step:?}"));
        let is_one = self.sending.len() == 1;
        if self.crashes_before_commit()? {
            return Ok(false);
        }
        if !is_one {
            self.commit(index, step.changes);
            return Ok(true);
        }
        let is_unsynced = self.is(Mutation::SentRowNotSynced);
        let node = &mut self.nodes[index];
        node.write(!is_unsynced);
        node.disk.begin_send(&step.changes);
        // Answered. The rest is synced with the commit after it.
        if self.hits_per_mille(self.faults.crash * 2) {
            return Ok(false);
        }
        let node = &mut self.nodes[index];
        node.write(false);
        node.disk.finish_sends_left();
        Ok(!self.hits_per_mille(self.faults.crash))
    }

    /// Decides whether the next commit is lost. If it isn't, its messages count as sent.
    fn crashes_before_commit(&mut self) -> Verdict<bool> {
        let sending = std::mem::take(&mut self.sending);
        let crashes = self.hits_per_mille(self.faults.crash);
        if !crashes || self.is(Mutation::SendReturnsBeforeCommit) {
            self.note_sent(sending)?;
        }
        Ok(crashes)
    }

    fn note_sent(&mut self, sending: Vec<(MessageId, Sent)>) -> Verdict {
        for (id, sent) in sending {
            let author = self.nodes[sent.author].device_of;
            let goes_to = |device: &usize| match &sent.again {
                Some((_, recipients)) => recipients.contains(device),
                None => *device != author,
            };
            let recipients: Vec<usize> = (0..self.plan.devices).filter(goes_to).collect();
            self.model.note_sent(id, sent, &recipients)?;
        }
        Ok(())
    }

    fn commit(&mut self, index: usize, mut changes: Vec<Change>) {
        let clock_ms = self.clock_ms(index);
        if changes.is_empty() {
            // The store writes nothing, and so it syncs nothing either.
            return;
        }
        let without_sync = self.is(Mutation::CommitWithoutSync) && self.hits_per_mille(700);
        self.nodes[index].write(!without_sync);
        match self.mutation {
            Some(Mutation::SuccessNotRecorded) => {
                changes.retain(|change| !matches!(change, Change::MessageHandled { .. }));
            }
            Some(Mutation::DedupKeptOneDay) => {
                for change in &mut changes {
                    if let Change::MessageHandled { keep_until_ms, .. } = change {
                        *keep_until_ms = clock_ms + DAY_MS;
                    }
                }
            }
            Some(Mutation::IssueRecordedAfterAck) => {
                changes.retain(|change| !matches!(change, Change::IssueAdded { .. }));
            }
            Some(Mutation::SharedCommitKeepsLastRecord) => keep_last_record(&mut changes),
            Some(Mutation::HandlersSendNotWritten) => {
                let is_handled = |change: &Change| matches!(change, Change::MessageHandled { .. });
                if changes.iter().any(is_handled) {
                    changes.retain(|change| {
                        !matches!(
                            change,
                            Change::OutboxMessageAdded(..) | Change::OutboxEntryAdded(_)
                        )
                    });
                }
            }
            _ => {}
        }
        self.write_changes(index, changes);
    }

    /// The device stops and starts again from its disk.
    pub(super) fn crash(&mut self, index: usize) -> Verdict {
        self.note(|_| format!("{index} stops"));
        for batch in std::mem::take(&mut self.nodes[index].in_flight) {
            // What was written to the socket may still arrive.
            if self.hits_per_mille(500) {
                self.late.push(batch);
            }
        }
        if self.is(Mutation::NewSequenceAtReseal) {
            self.nodes[index].disk.renumber();
        }
        if self.is(Mutation::ControlExpires) && self.is_ending && self.plan.kind == Kind::Destroyed
        {
            self.nodes[index].disk.drop_control();
        }
        // The program alone stops, or the computer, with what it hadn't synced.
        if self.nodes[index].synced.is_some() && self.hits_per_mille(300) {
            self.nodes[index].synced = None;
        }
        self.restart(index);
        let faults = std::mem::replace(&mut self.faults, Faults::NONE);
        let done = self.step(index);
        self.faults = faults;
        done
    }

    /// The process is gone; the next one reads the disk, which may be full at that moment.
    fn restart(&mut self, index: usize) {
        let is_full = self.nodes[index].disk.has_sends_left() && self.hits_per_mille(300);
        self.nodes[index].lose_memory();
        let (disk, mut late) = (&mut self.nodes[index].disk, None);
        match self.scenario.mutation {
            Some(Mutation::LeftSendsNotFinished) => drop(disk.take_sends_left()),
            Some(Mutation::LeftSendsFinishedTooLate) => {
                let left = disk.take_sends_left();
                let numbers = left.keys().map(|number| Change::SequenceSaved(*number));
                disk.commit(numbers.collect());
                late = Some(left);
            }
            // They wait for the next write.
            _ if is_full => {}
            _ => disk.finish_sends_left(),
        }
        let markers = disk.markers.clone();
        self.start(index);
        if let Some(late) = late {
            self.nodes[index].disk.finish_late(late);
        }
        if self.is(Mutation::RunNotNoted) {
            self.nodes[index].disk.markers = markers;
        }
    }

    fn act(&mut self, index: usize, effect: Effect) -> Verdict {
        match effect {
            Effect::Acknowledge { session, blob } => match self.mutation {
                Some(Mutation::AckBeforeCommit) => {}
                Some(Mutation::HeldOverflowNotAcknowledged) if self.drops_held => {}
                Some(Mutation::HeldOverflowDropsNewest) if self.drops_held => {
                    let route = &self.nodes[index].routes[RELAY];
                    self.acknowledge(index, route.session, route.cursor.as_u64())?;
                }
                _ => self.acknowledge(index, session, blob)?,
            },
            Effect::StartHandler { run, message } => self.start_handler(index, run, message)?,
            Effect::AbandonHandler(_) if self.is(Mutation::HungRunGoesOn) => {}
            Effect::AbandonHandler(run) => {
                let node = &mut self.nodes[index].state;
                for gone in node.runs.iter().filter(|known| known.run == run) {
                    let id = gone.message.id;
                    node.begun.remove(&id);
                    // It counts as an attempt where the message is tried again from memory.
                    *node.chance_failures.entry(id).or_default() += 1;
                }
                node.runs.retain(|known| known.run != run);
            }
            Effect::RestartIdentity => {
                self.run_effect(index, effect)?;
                let node = &mut self.nodes[index];
                node.keys.noise = node.device.keys().noise;
                node.secret = node.device.secrets().noise.clone();
            }
            Effect::Push(_) => unreachable!("the world sends the pushes itself"),
            Effect::RestartSession(_) => return Err("a look-up failed".to_owned()),
            Effect::Raise(issue) => {
                self.drops_held = issue == DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld);
                if self.is(Mutation::IssueRecordedAfterAck) {
                    self.nodes[index].disk.issues.push(issue);
                }
            }
            Effect::ComputeWords(_) | Effect::Tell(_) | Effect::TellMessageStored(_) => {}
        }
        Ok(())
    }

    fn start_handler(&mut self, index: usize, run: HandlerRun, message: Message) -> Verdict {
        let device = self.nodes[index].device_of;
        if !self.is_ending && !self.model.is_copied(device) {
            self.model.judge_run(message.id, device)?;
        }
        let is_hung = self.hits_per_mille(self.faults.hang) && self.may_fail(index, &message.id);
        let runs_one_at_a_time = self.is(Mutation::HungRunGoesOn);
        let oldest_ms = self.clock_ms(index).saturating_sub(REPLAY_WINDOW_MS);
        let node = &mut self.nodes[index];
        // One that is tried again may have grown old meanwhile.
        let is_first = !node.begun.contains_key(&message.id)
            && !node.chance_failures.contains_key(&message.id);
        if is_first && message.sent_at_ms < oldest_ms {
            return Err("a message is handled that is too old".to_owned());
        }
        if node.unrecorded.contains(&message.id) {
            return Err("the handler runs again before its record is written".to_owned());
        }
        if runs_one_at_a_time && node.runs.iter().any(|run| run.is_hung) {
            return Ok(());
        }
        let session = node.session();
        node.begun.entry(message.id).or_insert(session);
        node.runs.push(Run {
            run,
            message,
            is_hung,
        });
        Ok(())
    }

    /// Of five attempts not all may come to nothing by chance.
    pub(super) fn may_fail(&self, index: usize, message: &MessageId) -> bool {
        let failures = self.nodes[index].chance_failures.get(message);
        failures.is_none_or(|count| count + 1 < HANDLER_ATTEMPTS_MAX)
    }

    /// Lets the handler run on the next message before what it took is committed. Whether it
    /// does.
    pub(super) fn run_ahead(&mut self, index: usize) -> Verdict<bool> {
        let clock_ms = Delivery::drain_clock_ms(self, index);
        let node = &mut self.nodes[index];
        let Some((run, message)) = node.device.run_ahead(clock_ms, &node.disk) else {
            return Ok(false);
        };
        node.is_ahead = true;
        self.note(|_| format!("{index} runs ahead"));
        self.start_handler(index, run, message)?;
        Ok(true)
    }

    /// Commits what waits for a shared commit, before anything takes time.
    pub(super) fn commit_ahead(&mut self, index: usize) -> Verdict {
        if self.nodes[index].is_ahead {
            self.step(index)?;
        }
        Ok(())
    }

    pub(super) fn known(&self, envelope: &[u8]) -> Option<Known> {
        self.known.get(tag_of(envelope)).cloned()
    }

    /// Pushes a blob past the network's faults. Returns whether the relay has stored it.
    pub(super) fn store_blob(&mut self, recipient: NoisePublic, envelope: &[u8]) -> Verdict<bool> {
        let pushed = self.relays[RELAY].push(recipient, envelope, self.now_ms);
        if pushed.is_ok() {
            self.note_stored(envelope)?;
        }
        Ok(pushed.is_ok())
    }

    /// The relay has stored a copy.
    pub(super) fn note_stored(&mut self, envelope: &[u8]) -> Verdict {
        let now_ms = self.now_ms;
        self.stored_at_ms
            .entry(tag_of(envelope).to_vec())
            .or_default()
            .push(now_ms);
        match self.known(envelope) {
            Some(known) if !self.is_ending => self.model.note_stored(&known),
            _ => Ok(()),
        }
    }

    /// An acknowledgement on its way to the relay.
    pub(super) fn acknowledge(&mut self, index: usize, session: SessionId, blob: u64) -> Verdict {
        let is_lost = self.hits_per_mille(self.faults.lose);
        let node = &mut self.nodes[index];
        if session == node.session() {
            node.unacknowledged.remove(&blob);
        }
        if !node.is_up() || node.is_cut() || session != node.session() || is_lost {
            return Ok(());
        }
        let before = BlobId::from_u64(blob.saturating_sub(1));
        let found = self.relays[RELAY].next(node.keys.noise, before, self.now_ms);
        self.relays[RELAY].delete(node.keys.noise, blob);
        let Some((_, envelope)) = found.filter(|(id, _)| id.as_u64() == blob) else {
            return Ok(());
        };
        match self.known(&envelope) {
            Some(known) if !self.is_ending => self.model.note_gone(&known, false),
            _ => Ok(()),
        }
    }

    /// Lets time pass: lives end, timers fire.
    pub(super) fn wait(&mut self, ms: u64) -> Verdict {
        for index in 0..self.nodes.len() {
            self.commit_ahead(index)?;
        }
        if ms > 30_000 {
            // Nothing stays on a wire for longer than a Push Session.
            for index in 0..self.nodes.len() {
                self.hang_up(index)?;
            }
            while !self.late.is_empty() {
                self.arrive_late()?;
            }
        }
        self.pass(ms)?;
        for index in 0..self.nodes.len() {
            let ahead_ms = DAY_MS * u64::from(self.is(Mutation::OutboxLifeOneDayShorter));
            let (device, clock_ms, rng) = self.machine(index);
            device.handle_wakeup(clock_ms + ahead_ms, rng);
            self.step(index)?;
        }
        Ok(())
    }

    /// The true time moves on, and the relay lets go what has expired.
    fn pass(&mut self, ms: u64) -> Verdict {
        let before_ms = self.now_ms;
        self.now_ms += ms;
        if self.relays[RELAY].first_expiry_ms() > self.now_ms {
            return Ok(());
        }
        let lists_before: Vec<_> = self
            .nodes
            .iter()
            .map(|node| self.relays[RELAY].waiting(node.keys.noise, before_ms))
            .collect();
        self.relays[RELAY].expire(self.now_ms);
        for (index, before) in lists_before.into_iter().enumerate() {
            let after = self.inbox(index);
            for (blob, envelope) in before {
                if !after.contains_key(&blob) {
                    self.note_outlived(&envelope)?;
                }
            }
        }
        Ok(())
    }

    /// A Receive Session comes up, where the network lets it.
    pub(super) fn connect(&mut self, index: usize) -> Verdict {
        if self.nodes[index].is_cut() {
            return Ok(());
        }
        let node = &mut self.nodes[index];
        node.arrivals_passed = 0;
        node.registered = None;
        node.overtaken.clear();
        node.unacknowledged.clear();
        let session = SessionId(node.session().0 + 1);
        self.open_session(self.home(index), session);
        self.report_if_drained(index);
        self.step(index)
    }

    pub(super) fn cut(&mut self, index: usize) -> Verdict {
        self.end_session(self.home(index));
        self.step(index)
    }

    pub(super) fn set_reach(&mut self, index: usize, reach: Reach) {
        self.nodes[index].routes[RELAY].reach = reach;
    }

    pub(super) fn go_offline(&mut self, index: usize) -> Verdict {
        self.set_reach(index, Reach::Cut);
        self.cut(index)
    }

    /// What a device sends, as the model knows it.
    pub(super) fn compose(&mut self, index: usize) -> Sent {
        self.sent += 1;
        let mut text = format!("message {}", self.sent);
        let is_large = self.hits_per_mille(20);
        if is_large {
            let bytes = self.plan.relay.body_bytes_max + 1_000;
            text.extend(std::iter::repeat_n('.', bytes));
        }
        let is_malformed = !is_large && self.hits_per_mille(25);
        // An id in the body would hide that a record is missing, so not all have one.
        let has_app_id = is_large || is_malformed || self.hits_per_mille(300);
        let mut poison = BTreeSet::new();
        let mut malformed_at = BTreeSet::new();
        for reader in 0..self.plan.devices {
            if reader != self.nodes[index].device_of && self.hits_per_mille(30) {
                poison.insert(reader);
            }
            if is_malformed && self.hits_per_mille(700) {
                malformed_at.insert(reader);
            }
        }
        let body = if has_app_id {
            app_message(self.sent, text)
        } else {
            text.into_bytes()
        };
        Sent {
            author: index,
            place: 0,
            sent_at_ms: self.clock_ms(index),
            body,
            is_large,
            malformed_at,
            has_app_id,
            again: None,
            poison,
            others: Vec::new(),
        }
    }
}

/// The body of a message with an id of its own.
pub(super) fn app_message(number: u64, text: String) -> Vec<u8> {
    let mut id = [0; APP_MESSAGE_ID_BYTES];
    id[..8].copy_from_slice(&number.to_be_bytes());
    text_body(id, text)
}

/// What a mutation leaves of the records that share a commit.
fn keep_last_record(changes: &mut Vec<Change>) {
    let is_record = |change: &Change| matches!(change, Change::MessageHandled { .. });
    let records = changes.iter().filter(|change| is_record(change)).count();
    let mut seen = 0;
    changes.retain(|change| {
        seen += usize::from(is_record(change));
        !is_record(change) || seen == records
    });
}
