//! Messages that a member lacks: after its restore, or because their author hadn't heard of it.

use std::sync::Arc;

use sealpost_engine::Engine;
use sealpost_engine::core::issue::DeliveryIssue;
use sealpost_engine::group::{DeliveryState, Details, Receipts};
use sealpost_protocol::addressing::{Addressee, Addressing, Endpoint};
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_testkit::wait::until_async;
use sealpost_testkit::{TestClock, TestRelay};

use super::devices::{Device, Home, pair, text_body, until_quiet};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

/// A and B are paired, and C can join. Each has a clock of its own.
struct Scene {
    relay: TestRelay,
    homes: [Home; 3],
    clocks: [Arc<TestClock>; 3],
}

impl Scene {
    async fn paired() -> (Self, Device, Device) {
        let clocks = [(); 3].map(|()| TestClock::running());
        let mut homes = ["A", "B", "C"].map(Home::new);
        for (home, clock) in homes.iter_mut().zip(&clocks) {
            home.clock = Arc::<TestClock>::clone(clock);
        }
        let relay = TestRelay::start().await;
        let scene = Self {
            relay,
            homes,
            clocks,
        };
        let (a, b) = (scene.start(0).await, scene.start(1).await);
        pair(&a, &b).await;
        (scene, a, b)
    }

    async fn start(&self, device: usize) -> Device {
        self.homes[device].start(Some(self.relay.address())).await
    }

    async fn admit_c(&self, admitter: &Device) -> Device {
        let c = self.start(2).await;
        pair(admitter, &c).await;
        self.pass(MINUTE_MS);
        c
    }

    /// Opens B without a handler, so that it doesn't connect.
    async fn b_offline(&self, work: impl AsyncFnOnce(&Engine)) {
        let engine = self.homes[1].try_open(None).await.unwrap();
        work(&engine).await;
        engine.close().await;
        self.pass(MINUTE_MS);
    }

    async fn b_writes_offline(&self, text: &str) {
        self.b_offline(async |b| _ = write(b, text).await).await;
    }

    /// Closes B, and returns a copy of its folder with the keys.
    async fn copy_b(&self, b: Device) -> Home {
        b.engine.close().await;
        self.homes[1].copy(true)
    }

    fn pass(&self, ms: u64) {
        self.clocks.iter().for_each(|clock| clock.advance(ms));
    }
}

/// Writes a text, and returns its position.
async fn write(engine: &Engine, text: &str) -> u64 {
    let id = engine.write_text(text).await.unwrap();
    engine.message(id).await.unwrap().unwrap().position
}

async fn details(device: &Device, position: u64) -> Details {
    let mut found = device.engine.details(vec![position]).await.unwrap();
    found.remove(&position).unwrap()
}

/// The state of a message for each recipient, with `delivered` if that has sent a receipt.
async fn marks(device: &Device, position: u64) -> Vec<&'static str> {
    let rows = device.engine.messages_after(position - 1, 1).await.unwrap();
    let receipts = details(device, position).await.receipts;
    let marks = rows[0].deliveries.iter().map(|to| match to.state {
        _ if receipts.iter().any(|of| of.member == to.member) => "delivered",
        DeliveryState::Failed(failure) => failure.code(),
        state => state.code(),
    });
    marks.collect()
}

async fn until_marks(device: &Device, position: u64, expected: &[&str]) {
    let what = format!("message {position} is {expected:?}");
    until_async(&what, async || marks(device, position).await == expected).await;
}

async fn until_texts(device: &Device, expected: &[&str]) {
    let what = format!("the texts of others are {expected:?}");
    until_async(&what, async || device.history().await.1 == expected).await;
}

async fn until_told_of_restore(device: &Device) {
    until_async("the restore is reported", async || {
        let issues = device.engine.delivery_issues(9).await.unwrap();
        // A marker that the forgotten run left on the relay may raise `deviceCopied` too.
        issues
            .iter()
            .filter(|of| of.issue == DeliveryIssue::StoreRestored)
            .count()
            == 1
    })
    .await;
}

/// The member issues of a device.
async fn questions(device: &Device) -> Vec<String> {
    let issues = device.engine.member_issues().await.unwrap();
    Vec::from_iter(issues.values().map(|issue| format!("{issue:?}")))
}

async fn until_asked(device: &Device, expected: &[&str]) {
    let what = format!("the user is asked {expected:?}");
    until_async(&what, async || questions(device).await == expected).await;
}

async fn send_missing(author: &Device, to: &Device) {
    assert_eq!(
        author.engine.send_missing(to.engine.me().id).await,
        Ok(true)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_device_is_told_and_its_author_resends_only_when_asked() {
    let (scene, a, b) = Scene::paired().await;
    let (kept, doomed) = (
        write(&a.engine, "kept").await,
        write(&a.engine, "doomed").await,
    );
    until_marks(&a, doomed, &["delivered"]).await;
    let copy = scene.copy_b(b).await;
    let b = scene.start(1).await;
    let (lost, gone) = (
        write(&a.engine, "lost").await,
        write(&a.engine, "gone").await,
    );
    a.engine.edit(kept, "edited".to_owned()).await.unwrap();
    a.engine.delete_for_everyone(doomed).await.unwrap();
    a.engine.set_timer(Some(3_600)).await.unwrap();
    let timed = write(&a.engine, "timed").await;
    a.engine.set_timer(None).await.unwrap();
    until_marks(&a, timed, &["delivered"]).await;
    until_confirmed(&a).await;
    b.engine.close().await;

    // This text is in the inbox first, so the highest numbers reveal nothing.
    let later = write(&a.engine, "later").await;
    let b = copy.start(None).await;
    until_told_of_restore(&b).await;
    until_marks(&a, lost, &["lost"]).await;
    until_marks(&a, later, &["delivered"]).await;
    until_asked(&a, &["Restored { messages: 4 }"]).await;
    until_texts(&b, &["kept", "later"]).await;

    a.engine.delete_message(gone).await.unwrap();
    scene.pass(DAY_MS);
    until_asked(&a, &["Restored { messages: 2 }"]).await;
    assert_eq!(b.history().await.1, ["kept", "later"]);
    send_missing(&a, &b).await;
    until_texts(&b, &["edited", "later", "lost"]).await;
    until_marks(&a, lost, &["delivered"]).await;
    until_asked(&a, &[]).await;
    assert_eq!(b.handled(), ["later", "lost"]);
}

/// Waits until no copy is kept, which a restored member could get again without a question.
async fn until_confirmed(author: &Device) {
    // This one gets no receipt, and so is in the backlog until its copy is confirmed.
    author.engine.send(text_body("marker")).await.unwrap();
    until_async("all copies are confirmed", async || {
        let backlogs = author.engine.backlogs(None).await.unwrap();
        (backlogs.values()).all(|of| of.in_outbox.is_empty() && of.elsewhere.is_empty())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_is_noticed_without_receipts_and_without_a_new_message() {
    let (scene, a, b) = Scene::paired().await;
    b.engine.set_receipts(Receipts::Off).await.unwrap();
    let copy = scene.copy_b(b).await;
    let b = scene.start(1).await;
    let lost = write(&a.engine, "lost").await;
    until_texts(&b, &["lost"]).await;
    until_confirmed(&a).await;
    b.engine.close().await;
    scene.pass(2 * DAY_MS);
    let b = copy.start(None).await;
    until_told_of_restore(&b).await;
    until_marks(&a, lost, &["lost"]).await;
    let id = a.engine.messages_after(0, 1).await.unwrap()[0].id;
    a.engine.retry(id).await.unwrap();
    until_texts(&b, &["lost"]).await;
    until_asked(&a, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn any_member_reveals_a_restore_while_the_author_is_off() {
    let (scene, a, b) = Scene::paired().await;
    let c = scene.admit_c(&a).await;
    until_quiet(&[&a.engine, &b.engine, &c.engine]).await;
    let copy = scene.copy_b(b).await;
    let b = scene.start(1).await;
    write(&a.engine, "lost").await;
    let from_c = write(&c.engine, "deleted since").await;
    until_marks(&c, from_c, &["delivered", "delivered"]).await;
    c.engine.delete_message(from_c).await.unwrap();
    a.engine.close().await;
    b.engine.close().await;
    scene.pass(2 * DAY_MS);
    until_told_of_restore(&copy.start(None).await).await;
    until_asked(&c, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn offline_text_reaches_only_the_members_admitted_before_it() {
    for (wrong, by_ms) in [(0, 0), (0, 8 * DAY_MS), (1, 8 * DAY_MS), (2, 8 * DAY_MS)] {
        let (scene, a, b) = Scene::paired().await;
        let to = Addressee {
            endpoint: Endpoint::computer(a.engine.me().keys.signing),
            name: a.engine.me().name,
        };
        b.engine.close().await;
        scene.clocks[wrong].advance(by_ms);
        scene.b_writes_offline("before").await;
        let c = scene.admit_c(&a).await;
        scene
            .b_offline(async |b| {
                let after = write(b, "aftr").await;
                b.edit(after, "after".to_owned()).await.unwrap();
                let kind = AppMessageKind::Text("private".to_owned());
                let private = AppMessage::new(kind, &mut sealpost_engine::system_rng());
                let to = Addressing {
                    to: vec![to],
                    from_phone: None,
                };
                b.write_to(private, None, to).await.unwrap();
            })
            .await;
        let b = scene.start(1).await;
        until_marks(&b, 2, &["delivered", "delivered"]).await;
        until_marks(&b, 1, &["delivered"]).await;
        until_marks(&b, 3, &["delivered"]).await;
        until_asked(&b, &[]).await;
        assert_eq!(c.history().await.1, ["after"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn offline_text_waits_and_the_user_is_asked_while_no_clock_can_be_compared() {
    let (scene, a, b) = Scene::paired().await;
    b.engine.close().await;
    let c = scene.admit_c(&a).await;
    a.engine.close().await;
    c.engine.close().await;
    scene.b_writes_offline("offline").await;
    scene.pass(DAY_MS);
    let b = scene.start(1).await;
    until_marks(&b, 1, &["onRelay", "waiting"]).await;
    until_asked(&b, &["JoinedUnnoticed { messages: 1 }"]).await;
    let c = scene.start(2).await;
    until_texts(&c, &["offline"]).await;
    until_asked(&b, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn user_decides_about_a_text_from_a_clock_that_was_set_back_since() {
    for sends in [true, false] {
        let (scene, a, b) = Scene::paired().await;
        b.engine.close().await;
        scene.clocks[1].advance(DAY_MS);
        scene.b_writes_offline("unsure").await;
        scene.clocks[1].set(scene.clocks[0].now_ms());
        let c = scene.admit_c(&a).await;
        let b = scene.start(1).await;
        until_marks(&b, 1, &["delivered", "waiting"]).await;
        until_quiet(&[&a.engine, &b.engine, &c.engine]).await;
        b.engine.edit(1, "edited".to_owned()).await.unwrap();
        write(&b.engine, "later").await;
        until_texts(&c, &["later"]).await;
        until_asked(&b, &["JoinedUnnoticed { messages: 1 }"]).await;
        if sends {
            send_missing(&b, &c).await;
            until_texts(&c, &["later", "edited"]).await;
            until_marks(&b, 1, &["delivered", "delivered"]).await;
        } else {
            b.engine
                .dismiss_member_issue(c.engine.me().id)
                .await
                .unwrap();
            until_marks(&b, 1, &["delivered"]).await;
            assert_eq!(c.history().await.1, ["later"]);
        }
        until_asked(&b, &[]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn offline_text_gets_the_timer_that_was_set_before_it() {
    let (scene, a, b) = Scene::paired().await;
    b.engine.close().await;
    scene.b_writes_offline("before").await;
    a.engine.set_timer(Some(3_600)).await.unwrap();
    let c = scene.admit_c(&a).await;
    scene.b_writes_offline("after").await;
    let b = scene.start(1).await;
    until_texts(&a, &["before", "after"]).await;
    assert!(details(&a, 2).await.expires_at_ms.is_some());
    until_texts(&c, &["after"]).await;
    scene.pass(61 * MINUTE_MS);
    until_texts(&a, &["before"]).await;
    until_texts(&c, &[]).await;
    until_async("the author's is gone", async || {
        b.history().await.0 == ["before"]
    })
    .await;
    assert_eq!(a.engine.issue_count().await, Ok(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn queued_text_gets_the_timer_although_its_author_has_cleared_it() {
    let (scene, a, b) = Scene::paired().await;
    b.engine.close().await;
    scene.b_writes_offline("before").await;
    a.engine.set_timer(Some(3_600)).await.unwrap();
    until_quiet(&[&a.engine]).await;
    scene.pass(MINUTE_MS);
    scene.b_writes_offline("after").await;
    let clear = async |b: &Engine| b.clear_history().await.unwrap();
    scene.b_offline(clear).await;
    let _b = scene.start(1).await;
    until_texts(&a, &["before", "after"]).await;
    assert!(details(&a, 2).await.expires_at_ms.is_some());
    scene.pass(61 * MINUTE_MS);
    until_texts(&a, &["before"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn text_that_left_before_its_author_read_of_the_timer_gets_it_afterwards() {
    let (scene, a, b) = Scene::paired().await;
    b.engine.close().await;
    a.engine.set_timer(Some(3_600)).await.unwrap();
    until_quiet(&[&a.engine]).await;
    scene.pass(MINUTE_MS);
    // It pushes without reading, like a device that reaches only the relay that it hosts.
    let builder = Engine::builder(scene.homes[1].options(None)).send_without_handler();
    let b = builder.open().await.unwrap();
    write(&b, "escaped").await;
    until_texts(&a, &["escaped"]).await;
    assert_eq!(details(&a, 1).await.expires_at_ms, None);
    b.close().await;
    let b = scene.start(1).await;
    for device in [&a, &b] {
        let is_timed = async || details(device, 1).await.expires_at_ms.is_some();
        until_async("the timer applies", is_timed).await;
    }
    scene.pass(61 * MINUTE_MS);
    until_texts(&a, &[]).await;
}
