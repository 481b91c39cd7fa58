//! Real engines on a relay that does what it likes: what it can't do, and that what is left
//! to it is to delay and to drop.

use std::sync::Arc;

use sealpost_engine::clock::{Clock as _, SteppedClock};
use sealpost_engine::{Engine, system_rng};
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::wrapper::Wrapper;
use sealpost_testkit::devices::{Home, pair, text_body, until_quiet};
use sealpost_testkit::wait::until_async;
use sealpost_tests::fixtures::hostile_relay::{Answer, Disturbance, HostileRelay};

/// Looks of [`until_async`] between two attempts to connect, about a second.
const LOOKS_PER_RECONNECT: u32 = 200;
const START_MS: u64 = 1_790_812_800_000;
const HOUR_MS: u64 = 60 * 60 * 1_000;
const DAY_MS: u64 = 24 * HOUR_MS;
/// Where an Envelope's version stands.
const VERSION_AT: usize = 35;

/// As [`until_async`], while sessions are started afresh: the clocks stand, so only that ends a
/// delay. They get a while to come up on a busy machine.
async fn until_reconnected(engine: &Engine, what: &str, mut condition: impl AsyncFnMut() -> bool) {
    let mut looks = 0;
    until_async(what, async || {
        if looks % LOOKS_PER_RECONNECT == 0 {
            engine.reconnect();
        }
        looks += 1;
        condition().await
    })
    .await;
}

fn frozen_home(name: &str) -> (Home, Arc<SteppedClock>) {
    let (mut home, clock) = (Home::new(name), Arc::new(SteppedClock::new(START_MS)));
    home.clock = Arc::<SteppedClock>::clone(&clock);
    (home, clock)
}

struct Device {
    engine: Engine,
    clock: Arc<SteppedClock>,
    home: Home,
}

impl Device {
    /// The texts of others, in the order of the history.
    async fn shown(&self) -> Vec<String> {
        let rows = self.engine.messages_after(0, 1_000).await.unwrap();
        rows.iter()
            .filter(|row| !row.own)
            .map(|row| row.content.text().unwrap().to_owned())
            .collect()
    }

    /// Waits, while the computer seems to sleep now and then: that gives up a session at once
    /// that looks alive, and for whose silence no test waits.
    async fn until_woken(&self, what: &str, mut condition: impl AsyncFnMut() -> bool) {
        let mut looks = 0;
        until_async(what, async || {
            if looks % LOOKS_PER_RECONNECT == 0 {
                self.clock.advance(HOUR_MS);
                self.engine.wake();
                self.engine.reconnect();
            }
            looks += 1;
            condition().await
        })
        .await;
    }

    async fn issues(&self, code: &str) -> usize {
        let issues = self.engine.delivery_issues(1_000).await.unwrap();
        issues
            .iter()
            .filter(|stored| stored.issue.code() == code)
            .count()
    }

    async fn until_shown(&self, texts: &[&str]) {
        until_async("the texts are shown", async || {
            self.shown().await.len() >= texts.len()
        })
        .await;
        assert_eq!(self.shown().await, texts);
    }
}

/// Two members of a group. Their clocks are frozen, so they send no queries for kept copies.
struct Scene {
    relay: HostileRelay,
    a: Device,
    b: Device,
}

impl Scene {
    async fn new() -> Self {
        let relay = HostileRelay::start().await.unwrap();
        let address = || Some(relay.address().unwrap());
        let [(home_a, clock_a), (home_b, clock_b)] = ["Laptop", "Phone"].map(frozen_home);
        let a = home_a.start(address()).await;
        let b = home_b.start(address()).await;
        pair(&a, &b).await;
        a.engine.send(text_body("first")).await.unwrap();
        b.until_received(1).await;
        until_quiet(&[&a.engine, &b.engine]).await;
        Self {
            relay,
            a: Device {
                engine: a.engine,
                clock: clock_a,
                home: home_a,
            },
            b: Device {
                engine: b.engine,
                clock: clock_b,
                home: home_b,
            },
        }
    }

    /// Sends a text, and returns its blob, which the relay withholds.
    async fn caught_blob(&self, text: &str) -> Vec<u8> {
        self.relay.forward(false);
        let before = self.relay.pushed().len();
        self.a.engine.send(text_body(text)).await.unwrap();
        until_async("it is pushed", async || self.relay.pushed().len() > before).await;
        self.relay.forward(true);
        self.relay.pushed().last().unwrap().1.clone()
    }

    /// Like [`Self::caught_blob`], and checks that the text is wrapped.
    async fn caught(&self, text: &str) -> Vec<u8> {
        let blob = self.caught_blob(text).await;
        assert!(Wrapper::parse(&blob).is_some());
        blob
    }

    /// Seals a text without a wrapper, as the author does before it has the reader's prekey.
    fn bare_text(&self, number: u64, text: &str) -> Vec<u8> {
        let now_ms = self.a.clock.now_ms();
        let sealing = Sealing {
            author: &self.a.home.secrets().signing,
            recipient: &self.b.engine.me().keys.noise,
            sequence: number,
            timestamp_ms: now_ms,
            tag: MessageTag::Sync,
            body: &text_body(text),
        };
        seal(&sealing, &mut system_rng()).unwrap()
    }

    /// Returns the reader's admission, which is an envelope without a wrapper.
    fn bare_envelope(&self) -> Vec<u8> {
        let reader = self.b.engine.me().keys.noise;
        let mut pushed = self.relay.pushed().into_iter();
        pushed.find(|(to, _)| *to == reader).unwrap().1
    }

    /// Delivers to the reader and waits for its acknowledgement.
    async fn deliver(&self, envelope: Vec<u8>) {
        let blob = self.relay.deliver(self.b.engine.me().keys.noise, envelope);
        until_async("it is acknowledged", async || {
            self.relay.acknowledged().contains(&blob)
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_repeated_is_shown_once_and_what_is_changed_never() {
    let scene = Scene::new().await;
    let second = scene.caught("second").await;
    let third = scene.caught("third").await;
    for _ in 0..3 {
        scene.deliver(second.clone()).await;
    }
    // These offsets are in the hint, the sealed key, the nonce and the ciphertext.
    for offset in [10, 100, 1_200, third.len() - 1] {
        let mut damaged = third.clone();
        damaged[offset] ^= 1;
        scene.deliver(damaged).await;
    }
    // The author has kept its copy, so a wrapper that doesn't open is no delivery issue.
    assert_eq!(scene.b.engine.issue_count().await, Ok(0));
    scene.deliver(third[..third.len() - 1].to_vec()).await;
    assert_eq!(scene.b.issues("unreadable.malformed").await, 1);
    assert_eq!(scene.b.shown().await, ["first", "second"]);
    scene.deliver(third).await;
    scene.b.until_shown(&["first", "second", "third"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_bare_envelope_is_shown_once_and_a_changed_one_never() {
    let scene = Scene::new().await;
    let (second, third) = (scene.bare_text(1, "second"), scene.bare_text(2, "third"));
    for _ in 0..3 {
        scene.deliver(second.clone()).await;
    }
    // Another body under the head of a message, and every part of it damaged.
    let mut swapped = second.clone();
    swapped[70..].copy_from_slice(&vec![7; second.len() - 70]);
    scene.deliver(swapped).await;
    let mut crossed = third.clone();
    crossed[38..70].copy_from_slice(&second[38..70]);
    scene.deliver(crossed).await;
    scene.deliver(third[..third.len() - 1].to_vec()).await;
    scene.deliver(vec![0xff; 100]).await;
    scene.deliver(third).await;
    scene.b.until_shown(&["first", "second", "third"]).await;
    assert_eq!(scene.b.issues("unreadable.malformed").await, 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_readdressed_is_read_by_nobody() {
    let scene = Scene::new().await;
    let kept = scene.caught("for the phone alone").await;
    let author = scene.a.engine.me().keys.noise;
    // A wrapper names no recipient. An envelope does, and is also tried under the author's key.
    let mut renamed = scene.bare_envelope();
    renamed[2..34].copy_from_slice(author.as_bytes());
    for envelope in [kept, scene.bare_envelope(), renamed] {
        let blob = scene.relay.deliver(author, envelope);
        until_async("it is acknowledged", async || {
            scene.relay.acknowledged().contains(&blob)
        })
        .await;
    }
    assert_eq!(scene.a.shown().await, Vec::<String>::new());
    assert_eq!(scene.a.issues("unreadable.malformed").await, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_replayed_after_59_or_61_days_is_not_shown_again() {
    let scene = Scene::new().await;
    let second = scene.caught("second").await;
    scene.deliver(second.clone()).await;
    scene.b.until_shown(&["first", "second"]).await;
    // Withholding the reader's next prekey keeps it from erasing the one that opens the replay.
    scene.relay.forward(false);
    scene.b.clock.advance(59 * DAY_MS);
    scene.b.engine.wake();
    scene.deliver(second.clone()).await;
    assert_eq!(scene.b.issues("unreadable.expired").await, 0);
    scene.b.clock.advance(2 * DAY_MS);
    scene.b.engine.wake();
    scene.deliver(second).await;
    // A jump of the clock may begin a new session, to which it is delivered once more.
    assert!(scene.b.issues("unreadable.expired").await >= 1);
    scene.b.until_shown(&["first", "second"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invented_ack_delays_that_message_and_no_other() {
    let scene = Scene::new().await;
    scene.relay.answer_with(Answer::AckAndDrop);
    let before = scene.relay.pushed().len();
    scene.a.engine.send(text_body("dropped")).await.unwrap();
    until_async("it is pushed", async || scene.relay.pushed().len() > before).await;
    until_async("the outbox is empty", async || {
        scene.a.engine.outbox_copies().await.unwrap() == 0
    })
    .await;
    scene.relay.answer_with(Answer::HangUp);
    scene.a.engine.send(text_body("later")).await.unwrap();
    scene.relay.answer_with(Answer::Refuse(Refusal::InboxFull));
    scene.a.engine.reconnect();
    scene.relay.answer_with(Answer::Ack);
    until_reconnected(&scene.a.engine, "the rest arrives", async || {
        scene.b.shown().await.len() == 2
    })
    .await;
    scene.b.until_shown(&["first", "later"]).await;
    // An Ack too many confirms nothing that wasn't pushed. It is the last one: a push that
    // followed in time would take it for its own, and be the message that it delays.
    scene.relay.answer_with(Answer::TwoAcks);
    scene.a.engine.send(text_body("twice")).await.unwrap();
    scene.b.until_shown(&["first", "later", "twice"]).await;
    scene.relay.answer_with(Answer::Ack);
    until_async("a query finds the dropped copy missing", async || {
        scene.a.clock.advance(100);
        scene.a.engine.wake();
        scene.b.shown().await.len() > 3
    })
    .await;
    assert_eq!(
        scene.b.shown().await,
        ["first", "later", "twice", "dropped"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn invented_newer_versions_are_held_in_bounds_and_said() {
    let scene = Scene::new().await;
    let kept = scene.caught("second").await;
    let reader = scene.b.engine.me().keys.noise;
    let mut blobs = Vec::new();
    for number in 0..130_u8 {
        let mut newer = scene.bare_envelope();
        newer[VERSION_AT] = 9;
        newer[40] = number;
        blobs.push(scene.relay.deliver(reader, newer));
    }
    let (oldest, held) = blobs.split_at(30);
    until_async("the oldest give way", async || {
        let taken = scene.relay.acknowledged();
        oldest.iter().all(|blob| taken.contains(blob))
    })
    .await;
    let taken = scene.relay.acknowledged();
    assert!(held.iter().all(|blob| !taken.contains(blob)));
    // Each that gave way may have been a message, and is said.
    assert_eq!(scene.b.issues("unreadable.droppedWhileHeld").await, 30);
    assert_eq!(scene.b.issues("heldForUpgrade").await, 1);
    // What this device can read passes them.
    scene.deliver(kept).await;
    scene.b.until_shown(&["first", "second"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_frames_and_great_lengths_cost_a_session_and_no_message() {
    let scene = Scene::new().await;
    let reader = scene.b.engine.me().keys.noise;
    let disturbances = [
        Disturbance::WrongFrames,
        Disturbance::Garbage,
        Disturbance::LengthWithoutBytes,
        Disturbance::HalfADelivery,
        Disturbance::EmptyRecord,
        Disturbance::EmptyDelivery,
    ];
    let mut texts = vec!["first".to_owned()];
    for disturbance in disturbances {
        let sessions = scene.relay.sessions();
        scene.relay.disturb(reader, disturbance);
        scene
            .b
            .until_woken("the device comes again", async || {
                scene.relay.sessions() > sessions
            })
            .await;
        let text = format!("after {disturbance:?}");
        scene.a.engine.send(text_body(&text)).await.unwrap();
        texts.push(text);
        let texts: Vec<_> = texts.iter().map(String::as_str).collect();
        scene.b.until_shown(&texts).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_delayed_and_reordered_is_shown_once_in_the_order_of_the_relay() {
    let scene = Scene::new().await;
    let second = scene.caught("second").await;
    let third = scene.caught("third").await;
    let fourth = scene.caught("fourth").await;
    // The reader's next prekey would make the author push all three again, in their own order.
    scene.relay.forward(false);
    scene.b.clock.advance(29 * DAY_MS);
    scene.b.engine.wake();
    for envelope in [&fourth, &second, &fourth, &third, &second] {
        scene.deliver(envelope.clone()).await;
    }
    let texts = ["first", "fourth", "second", "third"];
    scene.b.until_shown(&texts).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn numbers_of_blobs_that_lie_change_nothing() {
    let scene = Scene::new().await;
    let reader = scene.b.engine.me().keys.noise;
    // One number for two messages, two numbers for one, the greatest and the smallest.
    let second = scene.caught("second").await;
    let third = scene.caught("third").await;
    let deliveries = [(u64::MAX, &second), (u64::MAX, &third), (0, &second)];
    for (blob, envelope) in deliveries {
        let before = scene.relay.acknowledged().len();
        scene.relay.deliver_as(reader, blob, envelope.clone());
        until_async("it is acknowledged", async || {
            let acknowledged = scene.relay.acknowledged();
            acknowledged.len() > before && acknowledged.contains(&blob)
        })
        .await;
    }
    scene.b.until_shown(&["first", "second", "third"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_delivered_in_every_session_is_shown_once() {
    let scene = Scene::new().await;
    scene.relay.forget_acknowledgements(true);
    let second = scene.caught("second").await;
    let blob = scene.relay.deliver(scene.b.engine.me().keys.noise, second);
    let acknowledgements = || {
        let all = scene.relay.acknowledged();
        all.iter().filter(|other| **other == blob).count()
    };
    scene.b.until_shown(&["first", "second"]).await;
    for _ in 0..3 {
        let before = acknowledgements();
        scene
            .b
            .until_woken("it is acknowledged again", async || {
                acknowledgements() > before
            })
            .await;
    }
    scene.a.engine.send(text_body("third")).await.unwrap();
    scene.b.until_shown(&["first", "second", "third"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_that_are_none_leave_a_message_in_the_outbox() {
    let scene = Scene::new().await;
    let mut texts = vec!["first".to_owned()];
    let answers = [
        Answer::WrongFrame,
        Answer::Garbage,
        Answer::HalfAnAck,
        Answer::EmptyRecord,
    ];
    for answer in answers {
        scene.relay.answer_with(answer);
        let before = scene.relay.pushed().len();
        let text = format!("under {answer:?}");
        scene.a.engine.send(text_body(&text)).await.unwrap();
        until_async("it is pushed", async || scene.relay.pushed().len() > before).await;
        assert_eq!(scene.a.engine.outbox_copies().await.unwrap(), 1);
        scene.relay.answer_with(Answer::Ack);
        texts.push(text);
        until_reconnected(&scene.a.engine, "it arrives", async || {
            scene.b.shown().await.len() == texts.len()
        })
        .await;
        assert_eq!(scene.b.shown().await, texts);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_ack_before_its_push_is_an_invented_one() {
    let scene = Scene::new().await;
    scene.relay.answer_with(Answer::AckBeforehand);
    // A new session, which begins with the Ack.
    scene.a.engine.reconnect();
    let before = scene.relay.pushed().len();
    scene
        .a
        .engine
        .send(text_body("dropped or late"))
        .await
        .unwrap();
    until_async("it is pushed", async || scene.relay.pushed().len() > before).await;
    scene.relay.answer_with(Answer::Ack);
    scene.a.engine.send(text_body("later")).await.unwrap();
    until_reconnected(&scene.a.engine, "the other arrives", async || {
        scene.b.shown().await.iter().any(|text| text == "later")
    })
    .await;
    // Whether the Ack is taken for that of the push is a matter of who is faster; nothing is
    // shown twice, and nothing else is lost.
    let shown = scene.b.shown().await;
    let others: Vec<_> = shown
        .iter()
        .filter(|text| *text != "dropped or late")
        .collect();
    assert_eq!(others, ["first", "later"]);
    assert!(shown.len() <= 3, "{shown:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_that_lies_is_said_to_the_sender() {
    let scene = Scene::new().await;
    for (refusal, code) in [
        (Refusal::TooLarge, "sendFailed.tooLarge"),
        (Refusal::Malformed, "sendFailed.malformed"),
    ] {
        scene.relay.answer_with(Answer::Refuse(refusal));
        scene.a.engine.send(text_body("refused")).await.unwrap();
        until_async("the sender is told", async || {
            scene.a.issues(code).await == 1
        })
        .await;
        scene.relay.answer_with(Answer::Ack);
    }
    scene.a.engine.send(text_body("second")).await.unwrap();
    scene.b.until_shown(&["first", "second"]).await;
}
