//! Pairing with a restart of either side at every step. Only the open pairing window may be lost.

use std::collections::BTreeMap;

use sealpost_protocol::key::NoisePublic;

use crate::core::group::event::Event;
use crate::core::group::prekeys::Protection;
use crate::core::group::step::{Effect, OutboxKind, PushOutcome};
use crate::core::group::tests::rig::{Rig, words};
use crate::core::status::{Status, StatusReason};
use crate::core::timing::RECEIPT_INTERVAL_MS;

const ADMITTER: usize = 0;
const JOINER: usize = 1;

/// The crash that is injected at one commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Crash {
    /// The committing device crashes before the commit.
    Before,
    /// The committing device crashes after the commit, before any effect has run.
    After,
    /// The other device crashes at that moment.
    Other,
}

const CRASHES: [Crash; 3] = [Crash::Before, Crash::After, Crash::Other];

/// Two devices and the inboxes of a relay that never fails.
struct Scene {
    rigs: [Rig; 2],
    inboxes: BTreeMap<NoisePublic, BTreeMap<u64, Vec<u8>>>,
    blobs: u64,
    commits: usize,
    plan: BTreeMap<usize, Crash>,
    waiting: Vec<usize>,
    /// The reasons in each device's `StatusChanged` events.
    told: [Vec<StatusReason>; 2],
    windows_lost: usize,
    windows_opened: usize,
    /// A condition that is checked after each commit. `seen` is the first commit that met it.
    watched: Option<fn(&Self) -> bool>,
    seen: Option<usize>,
}

impl Scene {
    fn new(plan: BTreeMap<usize, Crash>) -> Self {
        let mut scene = Self {
            rigs: [Rig::new(1, "admitter"), Rig::new(2, "joiner")],
            inboxes: BTreeMap::new(),
            blobs: 0,
            commits: 0,
            plan,
            waiting: Vec::new(),
            told: [Vec::new(), Vec::new()],
            windows_lost: 0,
            windows_opened: 0,
            watched: None,
            seen: None,
        };
        for side in [ADMITTER, JOINER] {
            scene.connect(side);
        }
        scene.run_until_idle();
        scene
    }

    /// Performs a user action on one device, and runs until both devices are idle.
    fn act(&mut self, side: usize, action: impl FnOnce(&mut Rig)) {
        action(&mut self.rigs[side]);
        self.waiting.push(side);
        self.run_until_idle();
    }

    fn run_until_idle(&mut self) {
        while let Some(side) = self.waiting.pop() {
            self.commit(side);
        }
    }

    fn commit(&mut self, side: usize) {
        let step = self.rigs[side].take_step();
        if step.is_empty() {
            return;
        }
        self.commits += 1;
        let crash = self.plan.remove(&self.commits);
        if crash == Some(Crash::Before) {
            self.restart(side);
            return;
        }
        self.rigs[side].store.commit(step.changes);
        if self.seen.is_none() && self.watched.is_some_and(|is_it| is_it(self)) {
            self.seen = Some(self.commits);
        }
        match crash {
            Some(Crash::After) => self.restart(side),
            Some(Crash::Other) => {
                self.restart(1 - side);
                self.run_effects(side, step.effects);
            }
            _ => self.run_effects(side, step.effects),
        }
    }

    fn restart(&mut self, side: usize) {
        let had_window = self.rigs[side].device.pairing().window.is_some();
        self.windows_lost += usize::from(had_window);
        let effects = self.rigs[side].restart();
        assert!(
            self.rigs[side].device.pairing().window.is_none(),
            "a window is memory only"
        );
        self.run_effects(side, effects);
        self.connect(side);
    }

    /// Opens a session: everything that waits is delivered again.
    fn connect(&mut self, side: usize) {
        let rig = &mut self.rigs[side];
        rig.start_session();
        let inbox = self.inboxes.entry(rig.noise()).or_default();
        for (blob, envelope) in inbox.iter() {
            rig.device
                .handle_deliver(rig.session, *blob, envelope.clone());
        }
        rig.device.handle_inbox_drained(rig.session);
        self.waiting.push(side);
    }

    fn run_effects(&mut self, side: usize, effects: Vec<Effect>) {
        for effect in effects {
            let rig = &mut self.rigs[side];
            match effect {
                Effect::Push(batch) => batch.pushes.into_iter().for_each(|push| {
                    let (rig, stored) = (&mut self.rigs[side], PushOutcome::Stored);
                    rig.device
                        .handle_push_outcome(push.id, stored, rig.now_ms, &mut rig.rng);
                    self.blobs += 1;
                    let inbox = self.inboxes.entry(push.recipient).or_default();
                    inbox.insert(self.blobs, push.envelope.clone());
                    let to = &mut self.rigs[1 - side];
                    if to.noise() == push.recipient {
                        to.device
                            .handle_deliver(to.session, self.blobs, push.envelope);
                        self.waiting.push(1 - side);
                    }
                }),
                Effect::Acknowledge { session, blob } if session == rig.session => {
                    let inbox = self.inboxes.entry(rig.noise()).or_default();
                    inbox.remove(&blob);
                }
                Effect::RestartSession(_) => self.connect(side),
                Effect::ComputeWords(request) => rig.device.handle_words(request.target, words()),
                Effect::StartHandler { run, .. } => {
                    rig.device.handle_handler_outcome(run, Ok(()), rig.now_ms);
                }
                Effect::Tell(Event::StatusChanged {
                    reason: Some(reason),
                    ..
                }) => self.told[side].push(reason),
                _ => {}
            }
            self.waiting.push(side);
        }
    }

    fn is_paired(&self) -> bool {
        let is_in = |rig: &Rig| rig.device.status() == Status::Member;
        self.rigs.iter().all(is_in)
    }

    /// Acts as both users, performing the next pairing action until both devices are members.
    /// Returns how many pairing windows had to be opened.
    fn pair(&mut self) -> usize {
        for _ in 0..12 {
            if self.is_paired() {
                return self.windows_opened;
            }
            let Some(window) = self.rigs[ADMITTER].device.pairing().window else {
                self.windows_opened += 1;
                self.act(ADMITTER, |rig| {
                    let opened = rig.device.handle_start_pairing(rig.now_ms, &mut rig.rng);
                    opened.expect("it may open one");
                });
                continue;
            };
            let store = &self.rigs[JOINER].store;
            let asked = store
                .join
                .as_ref()
                .is_some_and(|join| join.secret.as_bytes() == window.token.secret().as_bytes());
            if !asked {
                self.act(JOINER, |rig| {
                    let joined = rig.device.handle_join(&window.token, rig.now_ms);
                    joined.expect("it may ask");
                });
            } else if let Some(request) = window.requests.first() {
                self.act(ADMITTER, |rig| {
                    let accepted = rig
                        .device
                        .handle_accept(request.id, rig.now_ms, &mut rig.rng);
                    accepted.expect("the request is open");
                });
            }
        }
        panic!("the two never met");
    }

    fn confirm_words(&mut self) {
        while self.rigs[JOINER].device.pairing().join.is_some() {
            self.act(JOINER, |rig| rig.device.handle_confirm_words());
        }
    }

    fn check(&mut self) {
        // The devices keep their copies until a query has confirmed them.
        for side in [ADMITTER, JOINER] {
            self.act(side, |rig| rig.now_ms += RECEIPT_INTERVAL_MS);
        }
        let both: Vec<_> = self.rigs.iter().map(|rig| rig.device.me()).collect();
        assert_eq!(self.rigs[ADMITTER].device.members(), vec![both[1].clone()]);
        assert_eq!(self.rigs[JOINER].device.members(), vec![both[0].clone()]);
        let times = |side: usize, reason| {
            let told = self.told[side].iter();
            told.filter(|told| **told == reason).count()
        };
        assert!(times(ADMITTER, StatusReason::Created) <= 1);
        assert!(times(JOINER, StatusReason::Joined) <= 1);
        for side in [ADMITTER, JOINER] {
            assert_eq!(self.told[side].len(), times(side, self.told_reason(side)));
            let rig = &self.rigs[side];
            assert!(rig.store.entries.is_empty(), "device {side} waits");
            let protection = rig.device.protection(rig.now_ms);
            assert!(protection.into_values().eq([Protection::Protected]));
            assert!(rig.store.join.is_none() && rig.store.buffered.is_empty());
        }
        for side in [ADMITTER, JOINER] {
            let body = vec![u8::try_from(side).expect("two sides")];
            self.act(side, |rig| {
                let sent = rig.device.handle_send(body.clone(), rig.now_ms);
                sent.expect("a member");
            });
            assert_eq!(self.rigs[1 - side].bodies().last(), Some(&body));
        }
    }

    const fn told_reason(&self, side: usize) -> StatusReason {
        if side == ADMITTER {
            StatusReason::Created
        } else {
            StatusReason::Joined
        }
    }
}

fn run(plan: &[(usize, Crash)]) -> (usize, usize) {
    let mut scene = Scene::new(plan.iter().copied().collect());
    let windows = scene.pair();
    scene.confirm_words();
    let commits = scene.commits;
    scene.plan.clear();
    scene.check();
    assert!(windows <= 1 + plan.len(), "{windows} windows with {plan:?}");
    assert!(windows <= 1 + scene.windows_lost + plan.len());
    (commits, windows)
}

#[test]
fn pairing_survives_a_restart_of_either_side_at_every_step() {
    let (commits, windows) = run(&[]);
    assert!(commits >= 6, "only {commits} steps");
    assert_eq!(windows, 1);
    let mut again = 0;
    for step in 1..=commits {
        for crash in CRASHES {
            let (_, windows) = run(&[(step, crash)]);
            again += usize::from(windows > 1);
        }
    }
    // Some crashes, but not all, lose the open window and so require a second one.
    assert!(again > 0 && again < CRASHES.len() * commits);
}

#[test]
#[ignore = "slow"]
fn pairing_survives_two_restarts_at_any_two_steps() {
    let (commits, _) = run(&[]);
    for first in 1..=commits {
        for second in first + 1..=commits + 3 {
            for one in CRASHES {
                for other in CRASHES {
                    run(&[(first, one), (second, other)]);
                }
            }
        }
    }
}

/// Returns the number of the first commit after which the condition holds.
fn commit_that_wrote(it: fn(&Scene) -> bool) -> usize {
    let mut scene = Scene::new(BTreeMap::new());
    scene.watched = Some(it);
    scene.pair();
    scene.seen.expect("it comes to that")
}

impl Scene {
    /// Goes on until the planned crash happened.
    fn stop_at_crash(&mut self) {
        for _ in 0..12 {
            if self.plan.is_empty() {
                return;
            }
            self.step_on();
        }
    }

    /// Performs the next user action of the pairing.
    fn step_on(&mut self) {
        let window = self.rigs[ADMITTER].device.pairing().window;
        match window {
            None => self.act(ADMITTER, |rig| {
                let opened = rig.device.handle_start_pairing(rig.now_ms, &mut rig.rng);
                opened.expect("it may open one");
            }),
            Some(window) if self.rigs[JOINER].store.join.is_none() => self.act(JOINER, |rig| {
                let joined = rig.device.handle_join(&window.token, rig.now_ms);
                joined.expect("it may ask");
            }),
            Some(window) => self.act(ADMITTER, |rig| {
                if let Some(request) = window.requests.first() {
                    let now_ms = rig.now_ms;
                    let accepted = rig.device.handle_accept(request.id, now_ms, &mut rig.rng);
                    accepted.expect("the request is open");
                }
            }),
        }
    }
}

#[test]
fn admitter_crash_before_the_commit_admits_nobody() {
    let accepting = commit_that_wrote(|scene| scene.rigs[ADMITTER].store.membership.is_some());
    let mut scene = Scene::new(BTreeMap::from([(accepting, Crash::Before)]));
    scene.stop_at_crash();
    let [admitter, joiner] = &scene.rigs;
    assert_eq!(admitter.device.status(), Status::NotJoined);
    assert!(admitter.store.membership.is_none() && admitter.store.entries.is_empty());
    assert!(
        admitter.device.pairing().window.is_none(),
        "the window is lost"
    );
    assert_eq!(joiner.device.status(), Status::PendingJoin, "and it waits");
    // The joiner's user scans a new code.
    assert_eq!(scene.pair(), 1);
    scene.confirm_words();
    scene.check();
}

#[test]
fn admitter_crash_after_the_commit_completes_the_admission() {
    let accepting = commit_that_wrote(|scene| scene.rigs[ADMITTER].store.membership.is_some());
    let mut scene = Scene::new(BTreeMap::from([(accepting, Crash::After)]));
    scene.stop_at_crash();
    // After the restart, the outbox has sent the manifest without any user action.
    assert!(scene.is_paired());
    scene.confirm_words();
    scene.check();
}

#[test]
fn joiner_crash_while_storing_its_admission_still_joins() {
    let entering = commit_that_wrote(|scene| scene.rigs[JOINER].store.membership.is_some());
    for crash in [Crash::Before, Crash::After] {
        let mut scene = Scene::new(BTreeMap::from([(entering, crash)]));
        scene.stop_at_crash();
        assert!(scene.is_paired(), "{crash:?}");
        scene.confirm_words();
        scene.check();
    }
}

#[test]
fn join_request_is_sent_if_and_only_if_the_join_was_committed() {
    let joining = commit_that_wrote(|scene| scene.rigs[JOINER].store.join.is_some());
    let mut scene = Scene::new(BTreeMap::from([(joining, Crash::Before)]));
    scene.stop_at_crash();
    assert_eq!(scene.rigs[JOINER].device.status(), Status::NotJoined);
    assert!(scene.rigs[JOINER].store.entries.is_empty());

    let mut scene = Scene::new(BTreeMap::from([(joining, Crash::After)]));
    scene.stop_at_crash();
    assert_eq!(scene.rigs[JOINER].device.status(), Status::PendingJoin);
    let window = scene.rigs[ADMITTER].device.pairing().window;
    assert_eq!(
        window.expect("it is open").requests.len(),
        1,
        "it has asked"
    );
    let is_pair = |(message, _): &(crate::core::group::step::OutboxMessage, Vec<u8>)| {
        message.kind == OutboxKind::Pair
    };
    assert!(!scene.rigs[JOINER].store.bodies.values().any(is_pair));
}
