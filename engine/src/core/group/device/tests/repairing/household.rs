//! Devices that can be switched off and restored, on one relay that expires blobs.

use std::collections::BTreeSet;

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

use crate::core::group::device::Device;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{Effect, Push, PushOutcome};
use crate::core::group::tests::rig::{Post, Rig, SECOND_MS, Store, words};

const DAY_MS: u64 = 24 * 3_600 * SECOND_MS;

pub(super) struct Household {
    pub(super) rigs: Vec<Rig>,
    /// The blobs on the relay, each with the time of its push.
    pub(super) blobs: Vec<(u64, Push)>,
    pub(super) pushes: usize,
    /// The recipients whose inbox refuses every push.
    pub(super) full: Vec<NoisePublic>,
    off: BTreeSet<usize>,
}

impl Household {
    pub(super) fn new(count: usize) -> Self {
        Self {
            rigs: Post::group(count).rigs,
            blobs: Vec::new(),
            pushes: 0,
            full: Vec::new(),
            off: BTreeSet::new(),
        }
    }

    /// Makes a call on a device, and lets a minute pass.
    pub(super) fn act<T, E: std::fmt::Debug>(
        &mut self,
        index: usize,
        call: impl FnOnce(&mut Device, u64) -> Result<T, E>,
    ) {
        let rig = &mut self.rigs[index];
        call(&mut rig.device, rig.now_ms).unwrap();
        self.pass_a_minute();
    }

    pub(super) fn write(&mut self, index: usize, text: &str) {
        let rng = &mut self.rigs[index].rng;
        let body = AppMessage::new(AppMessageKind::Text(text.to_owned()), rng).encode();
        self.act(index, |device, now| device.handle_compose(body, None, now));
    }

    /// Removes a device, which stays off so that it keeps its keys.
    pub(super) fn remove(&mut self, remover: usize, removed: usize) {
        self.switch_off(removed);
        let id = self.rigs[removed].device.me().id;
        self.act(remover, |device, now| {
            device.handle_remove(&id, AddedServers::Drop, now)
        });
    }

    /// Adds a device to the group, and returns its index.
    pub(super) fn admit(&mut self, admitter: usize) -> usize {
        let joiner = self.rigs.len();
        let mut new = Rig::new(100 + joiner as u64, &format!("device {joiner}"));
        let rig = &mut self.rigs[admitter];
        let token = rig.device.handle_start_pairing(rig.now_ms, &mut rig.rng);
        new.now_ms = rig.now_ms;
        new.connect();
        self.rigs.push(new);
        self.act(joiner, |device, now| device.handle_join(&token?, now));
        self.rigs[joiner].device.handle_confirm_words();
        let rig = &mut self.rigs[admitter];
        let request = rig.device.pairing().window.unwrap().requests[0].id;
        let accepted = rig.device.handle_accept(request, rig.now_ms, &mut rig.rng);
        accepted.unwrap();
        self.pass_a_minute();
        joiner
    }

    pub(super) fn switch_off(&mut self, index: usize) {
        self.off.insert(index);
    }

    pub(super) fn switch_on(&mut self, index: usize) {
        self.off.remove(&index);
        self.rigs[index].rebuild();
        self.rigs[index].start_session();
        self.pass_a_minute();
    }

    pub(super) fn back_up(&self, index: usize) -> Store {
        self.rigs[index].store.clone()
    }

    /// Puts a backup in place a day later. The device is off afterwards.
    pub(super) fn restore(&mut self, index: usize, backup: Store) {
        self.pass_days(1);
        self.switch_off(index);
        self.rigs[index].store = backup;
    }

    pub(super) fn pass_days(&mut self, days: u64) {
        (0..days).for_each(|_| self.tick(DAY_MS));
        self.pass_a_minute();
    }

    /// The members according to a device, including itself.
    pub(super) fn view(&self, index: usize) -> Vec<usize> {
        let device = &self.rigs[index].device;
        let is_member = |rig: &Rig| device.cx.members.get(&rig.device.keys().signing).is_some();
        Vec::from_iter((0..self.rigs.len()).filter(|other| is_member(&self.rigs[*other])))
    }

    pub(super) fn has_text(&self, index: usize, text: &str) -> bool {
        let mut bodies = self.rigs[index].bodies().into_iter();
        bodies.any(|body| Body::decode(&body).kind == BodyKind::Text(text.to_owned()))
    }

    /// Deletes the blobs that wait for a device, and returns their number.
    pub(super) fn empty_inbox(&mut self, index: usize) -> usize {
        self.take_inbox(index).len()
    }

    fn take_inbox(&mut self, index: usize) -> Vec<(u64, Push)> {
        let key = self.rigs[index].noise();
        Vec::from_iter(self.blobs.extract_if(.., |(_, push)| push.recipient == key))
    }

    fn pass_a_minute(&mut self) {
        (0..20).for_each(|_| self.tick(3 * SECOND_MS));
    }

    fn tick(&mut self, ms: u64) {
        let now_ms = self.rigs[0].now_ms + ms;
        self.blobs
            .retain(|(at_ms, _)| now_ms - at_ms < RELAY_LIFE_MS_MAX);
        self.rigs.iter_mut().for_each(|rig| rig.now_ms = now_ms);
        let on = Vec::from_iter((0..self.rigs.len()).filter(|index| !self.off.contains(index)));
        while on.iter().filter(|index| self.step(**index)).count() > 0 {}
    }

    /// Runs one step of a device, and returns whether it had any effect.
    fn step(&mut self, index: usize) -> bool {
        let inbox = self.take_inbox(index);
        let rig = &mut self.rigs[index];
        for (_, push) in inbox {
            rig.device.handle_deliver(rig.session, 0, push.envelope);
        }
        rig.device.handle_inbox_drained(rig.session);
        rig.device.handle_wakeup(rig.now_ms, &mut rig.rng);
        let effects = rig.drain();
        let (device, now_ms, is_busy) = (&mut rig.device, rig.now_ms, !effects.is_empty());
        for effect in effects {
            match effect {
                Effect::Push(batch) => {
                    for push in batch.pushes {
                        if self.full.contains(&push.recipient) {
                            let refusal = PushOutcome::Refused(Refusal::InboxFull);
                            device.handle_push_outcome(push.id, refusal, now_ms, &mut rig.rng);
                            continue;
                        }
                        device.handle_push_outcome(
                            push.id,
                            PushOutcome::Stored,
                            now_ms,
                            &mut rig.rng,
                        );
                        self.blobs.push((now_ms, push));
                        self.pushes += 1;
                    }
                }
                Effect::StartHandler { run, .. } => {
                    device.handle_handler_outcome(run, Ok(()), now_ms)
                }
                Effect::ComputeWords(request) => device.handle_words(request.target, words()),
                _ => {}
            }
        }
        is_busy
    }
}
