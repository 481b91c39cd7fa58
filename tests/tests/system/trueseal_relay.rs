//! Real engines on a relay that speaks only TrueSeal's transport dialect.
//!
//! A proxy in front of a real relay refuses every other prefix as TrueSeal's relay does: it reads
//! five bytes, answers and closes. So there are no extension sessions either.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use sealpost_engine::core::timing::BACKOFF_MAX_MS;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_testkit::TestRelay;
use sealpost_testkit::settle::{pass, settle};
use sealpost_tests::fixtures::engine_device::EngineDevice;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

const TRUESEAL_PREFIX: &[u8; 5] = b"TSP\x00\x01";

struct TrueSealRelay {
    address: RelayAddress,
    /// How many connections began with Sealpost's own prefix.
    sealpost_attempts: Arc<AtomicUsize>,
    relay: TestRelay,
}

impl TrueSealRelay {
    async fn in_front_of(relay: TestRelay) -> Self {
        let (ports, sealpost_attempts) = (relay.ports(), Arc::default());
        let receive = listen(ports.receive, Arc::clone(&sealpost_attempts)).await;
        let push = listen(ports.push, Arc::clone(&sealpost_attempts)).await;
        let key = *relay.address().public_key();
        Self {
            address: RelayAddress::new(key, "127.0.0.1", receive, push).unwrap(),
            sealpost_attempts,
            relay,
        }
    }

    async fn pair(&self) -> (EngineDevice, EngineDevice) {
        let start = |name| EngineDevice::start(name, self.address.clone());
        let (alice, bob) = (start("Alice").await.unwrap(), start("Bob").await.unwrap());
        alice.admit(&bob).await.unwrap();
        (alice, bob)
    }
}

async fn listen(relay_port: u16, attempts: Arc<AtomicUsize>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((device, _)) = listener.accept().await {
            tokio::spawn(forward(device, relay_port, Arc::clone(&attempts)));
        }
    });
    port
}

async fn forward(mut device: TcpStream, port: u16, attempts: Arc<AtomicUsize>) -> io::Result<()> {
    let mut prefix = [0; TRUESEAL_PREFIX.len()];
    device.read_exact(&mut prefix).await?;
    if prefix != *TRUESEAL_PREFIX {
        attempts.fetch_add(prefix.starts_with(b"TSRL").into(), Ordering::SeqCst);
        return device.write_all(b"unsupported 1..1\n").await;
    }
    let mut relay = TcpStream::connect(("127.0.0.1", port)).await?;
    relay.write_all(&prefix).await?;
    tokio::io::copy_bidirectional(&mut device, &mut relay).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn devices_pair_and_talk_and_remember_the_dialect_across_a_restart() {
    let relay = TrueSealRelay::in_front_of(TestRelay::start().await).await;
    let (mut alice, mut bob) = relay.pair().await;
    for device in [&alice, &bob] {
        device.engine.close().await;
    }
    assert!(relay.sealpost_attempts.swap(0, Ordering::SeqCst) > 0);

    alice.reopen().await.unwrap();
    bob.reopen().await.unwrap();
    for (from, to) in [(&alice, &bob), (&bob, &alice)] {
        from.engine.send_text("hello").await.unwrap();
        settle().await;
        assert_eq!(to.received(), ["hello"]);
        assert_eq!(from.engine.relay_state().rejection, None);
        assert_eq!(from.engine.issue_count().await.unwrap(), 0);
    }
    assert_eq!(relay.sealpost_attempts.load(Ordering::SeqCst), 0);
}

/// In this dialect the relay refuses with 0x81, which release 0.1 took for an internal error.
#[tokio::test(flavor = "multi_thread")]
async fn a_full_inbox_is_named_and_its_texts_are_retried() {
    const INBOX_BLOBS: u64 = 5;
    let relay = TestRelay::start_with(|config| config.store.inbox_blobs_max = INBOX_BLOBS).await;
    let relay = TrueSealRelay::in_front_of(relay).await;
    let (alice, mut bob) = relay.pair().await;
    bob.engine.close().await;
    let texts: Vec<_> = (0..=INBOX_BLOBS).map(|n| format!("text {n}")).collect();
    for text in &texts {
        alice.engine.send_text(text).await.unwrap();
    }
    settle().await;
    let mut waiting = alice.engine.relay_state().waiting.into_iter();
    assert!(waiting.any(|to| to.rejection == Some(Rejection::InboxFull)));
    assert!(relay.relay.stats().blobs >= INBOX_BLOBS);

    bob.reopen().await.unwrap();
    pass(Duration::from_millis(BACKOFF_MAX_MS)).await;
    assert_eq!(bob.received(), texts);
    assert_eq!(alice.engine.issue_count().await.unwrap(), 0);
}
