//! A relay that holds one thing of every kind that expires, for each number that a test stores.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::limit::LINK_ENVELOPE_BYTES_MIN;
use sealpost_protocol::transfer::{PayloadKey, ReleaseToken, UploadSecret};
use sealpost_testkit::wait::until;
use sealpost_testkit::{TestClock, TestRelay, TestRelayBuilder, system_rng, without_rates};
use tokio::io::AsyncWriteExt as _;

use crate::link_client::{self, Answer};
use crate::peer::client::{Said, Session, device};
use crate::peer::extension::Extension;
use crate::person::{Person, wormhole};

pub(crate) const NOW_MS: u64 = 1_800_000_000_000;
pub(crate) const HOUR_MS: u64 = 3_600_000;
pub(crate) const DAY_MS: u64 = 24 * HOUR_MS;

const TOKEN: &str = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE";
const FILE_BYTES: usize = 500;

pub(crate) struct Scene {
    pub(crate) relay: TestRelay,
    /// The true time.
    pub(crate) clock: Arc<TestClock>,
}

impl Scene {
    pub(crate) async fn start() -> Self {
        Self::start_with(TestRelay::builder(), NOW_MS).await
    }

    /// Everything lives for 30 days, and is deleted promptly.
    pub(crate) async fn start_with(builder: TestRelayBuilder, now_ms: u64) -> Self {
        let (clock, often) = (TestClock::frozen_at(now_ms), Duration::from_millis(10));
        let builder = builder
            .clock(Arc::clone(&clock))
            .config(|config| config.reap_interval = often)
            .web(|web| {
                web.limits = without_rates(web.limits);
                wormhole(web).rules.life_ms = 30 * DAY_MS;
                wormhole(web).times.prune_interval = often;
            });
        let relay = builder.start().await;
        Self { relay, clock }
    }

    /// Stores a blob, a file, a link's envelope and a wormhole's message.
    pub(crate) async fn store(&self, number: u8) {
        let mut session = Session::push(&self.relay).await;
        let recipient = device(number).public();
        assert_eq!(session.store(recipient, b"text").await, Said::Ack);

        self.upload(number).await;

        assert_eq!(self.link("PUT", number, "", &[]).await.status, 201);
        let envelope = [number; LINK_ENVELOPE_BYTES_MIN];
        let stored = self.link("PUT", number, "/a2b/1", &envelope).await;
        assert_eq!(stored.status, 201);

        let (mut person, _) = Person::opened(self.web_port(), "a", &format!("m{number}")).await;
        person.add("p", "", None).await;
        drop(person);
        let is_closed = || self.relay.stats().wormhole_openings == 0;
        until("the wormhole is closed", is_closed).await;
    }

    async fn upload(&self, number: u8) {
        let mut session = Extension::open(&self.relay).await;
        let request = Request::Upload {
            secret: UploadSecret::from_bytes([number; 32]),
            sealed_bytes: FILE_BYTES as u64,
            recipients: vec![ReleaseToken::from_bytes([1; 32]).hash()],
            sender: None,
        };
        assert_eq!(session.send(request).await, Response::Stored { chunks: 0 });
        let mut chunk = vec![number; FILE_BYTES];
        let key = PayloadKey::seal(&mut chunk, &mut system_rng()).unwrap();
        let request = Request::PutChunk { index: 0, key };
        session.raw.send(&request.encode()).await.unwrap();
        session.raw.stream.write_all(&chunk).await.unwrap();
        let done = Response::Stored { chunks: 1 };
        while Response::decode(&session.raw.read().await.unwrap()).unwrap() != done {}
    }

    /// Waits until all but `numbers` are deleted, and then fetches those. It doesn't open their
    /// wormholes, which would renew them.
    pub(crate) async fn expect_only(&self, numbers: &[u8]) {
        let count = numbers.len() as u64;
        let counts = || {
            let (stats, files) = (self.relay.stats(), self.relay.file_stats().transfers);
            [stats.blobs, files, stats.mailboxes, stats.wormhole_messages]
        };
        let is_reaped = || counts().iter().all(|found| *found <= count);
        until("what has expired is deleted", is_reaped).await;
        for number in numbers.iter().copied() {
            let page = self.link("GET", number, "/a2b", &[]).await;
            assert_eq!(page.number("x-relay-count"), Some(1), "mailbox {number}");
            let id = UploadSecret::from_bytes([number; 32]).id();
            let mut session = Extension::open(&self.relay).await;
            let chunk = session.send(Request::GetChunk { id, index: 0 }).await;
            assert!(matches!(chunk, Response::Chunk { .. }), "file {number}");
            let mut session = Session::receive(&self.relay, &device(number)).await;
            assert_eq!(session.hear_blob().await.1, b"text");
        }
        assert_eq!(counts(), [count; 4]);
    }

    pub(crate) async fn link(&self, method: &str, number: u8, rest: &str, body: &[u8]) -> Answer {
        let path = format!("/v1/mailboxes/{number:032x}{rest}");
        let mut request = link_client::Request::new(method, &path).bearer(TOKEN);
        if !body.is_empty() {
            request = request.body(body);
        }
        request.send(self.web_port()).await
    }

    fn web_port(&self) -> u16 {
        self.relay.ports().web.unwrap()
    }
}
