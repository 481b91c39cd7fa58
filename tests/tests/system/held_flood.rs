//! A flood of identical newer-version blobs must not lock a connected device's inbox.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;
use sealpost_engine::core::issue::HandlerError;
use sealpost_engine::core::status::Status;
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::namespace::Namespace;
use sealpost_engine::profile::ProfileId;
use sealpost_engine::{BoxFuture, Engine, OpenOptions};
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::HELD_BLOBS_MAX;
use sealpost_testkit::{TestClock, TestRelay, wait};
use sealpost_tests::relay_session::RelaySession;
use tempfile::TempDir;

const START_MS: u64 = 1_790_812_800_000;
const INBOX_BLOBS_MAX: u64 = 300;
const FLOOD_BLOBS: u64 = 320;

/// An envelope with nothing but End-to-End Version 2 (field 7).
const NEWER_ENVELOPE: &[u8] = &[0x38, 2];

/// Each of the three devices keeps its run marker on the relay while its clock is frozen.
const RUN_MARKERS: u64 = 3;

struct Device {
    engine: Engine,
    _directory: TempDir,
}

impl Device {
    async fn start(name: &str, relay: &TestRelay) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = OpenOptions {
            directory: directory.path().to_owned(),
            namespace: Namespace::parse("group").unwrap(),
            profile_id: ProfileId::generate(&mut ChaCha8Rng::seed_from_u64(1)),
            relay: Some(relay.address()),
            device_name: name.to_owned(),
            key_store: Arc::new(MemoryStore::new()),
            clock: TestClock::frozen_at(START_MS),
            max_payload_bytes: None,
        };
        let engine = Engine::open(options).await.unwrap();
        let accept = |_| -> BoxFuture<Result<(), HandlerError>> { Box::pin(async { Ok(()) }) };
        engine.on_message(accept).unwrap();
        Self {
            engine,
            _directory: directory,
        }
    }

    async fn admit(&self, joiner: &Self) {
        let token = self.engine.start_pairing().await.unwrap();
        joiner.engine.join(token).await.unwrap();
        let request = wait::until_some("the join request arrives", async || {
            Some(self.engine.pairing().window?.requests.first()?.id)
        });
        self.engine.accept(request.await).await.unwrap();
        wait::until("the joiner is a member and has its words", || {
            let join = joiner.engine.pairing().join;
            joiner.engine.status() == Status::Member && join.is_none_or(|join| join.words.is_some())
        })
        .await;
        joiner.engine.confirm_words().await.unwrap();
    }

    async fn has_text(&self, text: &str) -> bool {
        let rows = self.engine.messages_after(0, 100).await.unwrap();
        rows.iter().any(|row| row.content.text() == Some(text))
    }
}

/// Pushes until the relay has stored [`FLOOD_BLOBS`] copies, which is more than the inbox takes.
async fn flood(relay: &TestRelay, recipient: NoisePublic) {
    let key = *relay.address().public_key();
    let mut session = RelaySession::push(relay.ports().push, key).await.unwrap();
    let push = Frame::Push {
        recipient,
        envelope: NEWER_ENVELOPE,
    };
    for _ in 0..FLOOD_BLOBS {
        wait::until_async("the flooded inbox has room", async || {
            session.say(&push).await.unwrap();
            match Frame::decode(&session.hear().await.unwrap()).unwrap() {
                Frame::Ack => true,
                Frame::Error(Refusal::InboxFull) => false,
                other => panic!("unexpected answer to a push: {other:?}"),
            }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removal_reaches_a_device_flooded_with_identical_newer_blobs() {
    let relay = TestRelay::start_with(|config| {
        config.store.inbox_blobs_max = INBOX_BLOBS_MAX;
        // Only the inbox limit may stop the flood.
        config.sessions.push_rate.burst = 1_000_000;
        config.sessions.push_session = 10 * wait::TIMEOUT;
    })
    .await;
    let alice = Device::start("Alice", &relay).await;
    let bob = Device::start("Bob", &relay).await;
    let mallory = Device::start("Mallory", &relay).await;
    alice.admit(&bob).await;
    alice.admit(&mallory).await;
    wait::until("Bob knows Mallory", || bob.engine.members().len() == 2).await;
    bob.engine.send_text("before").await.unwrap();
    wait::until_async("Mallory reads Bob", async || {
        mallory.has_text("before").await
    })
    .await;

    flood(&relay, bob.engine.me().keys.noise).await;
    wait::until("Bob holds no more than the cap", || {
        relay.stats().blobs <= HELD_BLOBS_MAX as u64 + RUN_MARKERS
    })
    .await;

    alice.engine.remove(mallory.engine.me().id).await.unwrap();
    wait::until("the removal reaches Bob", || {
        bob.engine.members().len() == 1
    })
    .await;
    let id = bob.engine.send_text("after").await.unwrap();
    wait::until_async("Alice reads Bob", async || alice.has_text("after").await).await;
    let sent = bob.engine.message(id).await.unwrap().unwrap();
    let recipients: Vec<_> = sent.deliveries.into_iter().map(|to| to.member).collect();
    assert_eq!(recipients, [alice.engine.me().id]);
    assert!(!mallory.has_text("after").await);
}
