//! Real engines on a relay that speaks only TrueSeal's transport dialect.
//!
//! A proxy in front of a real relay refuses every other prefix as TrueSeal's relay does: it reads
//! five bytes, answers and closes. So there are no extension sessions either. Like that relay, it
//! also refuses a blob whose protobuf field 3 isn't its recipient.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use prost::Message as _;
use sealpost_engine::group::BACKOFF_MAX_MS;
use sealpost_engine::system_rng;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::channel::ExpectPushHello;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::version::{Dialect, PREFIX_ACCEPTED, Prefix};
use sealpost_testkit::devices::text_body;
use sealpost_testkit::settle::{pass, settle};
use sealpost_testkit::{TestRelay, TestRelayBuilder};
use sealpost_tests::fixtures::engine_device::EngineDevice;
use sealpost_tests::fixtures::relay_session::RelaySession;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

const TRUESEAL: Prefix = Prefix::Transport(Dialect::TrueSeal);

/// What TrueSeal's relay reads of a blob.
#[derive(prost::Message)]
struct Addressed {
    #[prost(bytes = "vec", repeated, tag = "3")]
    recipients: Vec<Vec<u8>>,
}

#[derive(Default)]
struct Counts {
    /// Connections that began with Sealpost's own prefix.
    sealpost_attempts: AtomicUsize,
    /// Blobs that didn't name their recipient.
    refusals: AtomicUsize,
}

struct TrueSealRelay {
    address: RelayAddress,
    counts: Arc<Counts>,
    relay: TestRelay,
}

impl TrueSealRelay {
    async fn in_front_of(relay: TestRelayBuilder) -> Self {
        let key = NoiseSecret::generate(&mut system_rng());
        let relay = relay.key(key.clone()).start().await;
        let (ports, counts) = (relay.ports(), Arc::<Counts>::default());
        let receive = listen(&counts, move |device, _| forward(device, ports.receive)).await;
        let public = key.public();
        let push = listen(&counts, move |device, counts| {
            check_pushes(device, ports.push, key.clone(), counts)
        })
        .await;
        Self {
            address: RelayAddress::new(public, "127.0.0.1", receive, push).unwrap(),
            counts,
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

/// Calls `serve` for each connection that begins with TrueSeal's prefix.
async fn listen<F: Future<Output = anyhow::Result<()>> + Send>(
    counts: &Arc<Counts>,
    serve: impl Fn(TcpStream, Arc<Counts>) -> F + Clone + Send + 'static,
) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (port, counts) = (listener.local_addr().unwrap().port(), Arc::clone(counts));
    tokio::spawn(async move {
        while let Ok((mut device, _)) = listener.accept().await {
            let (counts, serve) = (Arc::clone(&counts), serve.clone());
            tokio::spawn(async move {
                let mut prefix = [0; TRUESEAL.bytes().len()];
                device.read_exact(&mut prefix).await?;
                if prefix == TRUESEAL.bytes() {
                    return serve(device, counts).await;
                }
                let is_sealpost = prefix.starts_with(b"TSRL").into();
                (counts.sealpost_attempts).fetch_add(is_sealpost, Ordering::SeqCst);
                Ok(device.write_all(b"unsupported 1..1\n").await?)
            });
        }
    });
    port
}

async fn forward(mut device: TcpStream, port: u16) -> anyhow::Result<()> {
    let mut relay = TcpStream::connect(("127.0.0.1", port)).await?;
    relay.write_all(TRUESEAL.bytes()).await?;
    tokio::io::copy_bidirectional(&mut device, &mut relay).await?;
    Ok(())
}

/// Answers a push session with the relay's key, and passes on the blobs that name their recipient.
async fn check_pushes(
    mut device: TcpStream,
    port: u16,
    key: NoiseSecret,
    counts: Arc<Counts>,
) -> anyhow::Result<()> {
    let mut relay = RelaySession::push_with(TRUESEAL, port, key.public()).await?;
    device.write_u8(PREFIX_ACCEPTED).await?;
    let expect = ExpectPushHello::with_prefix(TRUESEAL, &key, &mut system_rng())?;
    let (channel, reply) = expect.handle_hello(&record(&mut device).await?)?;
    device.write_all(&reply).await?;
    let (mut sealer, mut opener) = channel.split();
    loop {
        let frame = opener.open(&record(&mut device).await?)?;
        let is_addressed = matches!(Frame::decode(&frame)?, Frame::Push { recipient, envelope }
            if Addressed::decode(envelope).is_ok_and(|blob| blob.recipients == [recipient.as_bytes()]));
        let answer = if is_addressed {
            relay.send_bytes(&frame).await?;
            sealer.seal_bytes(&relay.hear().await?)?
        } else {
            counts.refusals.fetch_add(1, Ordering::SeqCst);
            sealer.seal(&Frame::Error(Refusal::Malformed))?
        };
        device.write_all(&answer).await?;
    }
}

async fn record(stream: &mut TcpStream) -> anyhow::Result<Vec<u8>> {
    let mut record = vec![0; stream.read_u16().await?.into()];
    stream.read_exact(&mut record).await?;
    Ok(record)
}

#[tokio::test(flavor = "multi_thread")]
async fn devices_pair_and_talk_and_remember_the_dialect_across_a_restart() {
    let relay = TrueSealRelay::in_front_of(TestRelay::builder()).await;
    let (mut alice, mut bob) = relay.pair().await;
    for device in [&alice, &bob] {
        device.engine.close().await;
    }
    assert!(relay.counts.sealpost_attempts.swap(0, Ordering::SeqCst) > 0);

    alice.reopen().await.unwrap();
    bob.reopen().await.unwrap();
    for (from, to) in [(&alice, &bob), (&bob, &alice)] {
        from.engine.send(text_body("hello")).await.unwrap();
        settle().await;
        assert_eq!(to.received(), ["hello"]);
        assert_eq!(from.engine.relay_state().rejection, None);
        assert_eq!(from.engine.issue_count().await.unwrap(), 0);
    }
    assert_eq!(relay.counts.sealpost_attempts.load(Ordering::SeqCst), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn wrapped_texts_of_any_size_arrive_in_order_after_one_refusal() {
    let relay = TrueSealRelay::in_front_of(TestRelay::builder()).await;
    let (alice, bob) = relay.pair().await;
    settle().await;
    let texts = ["first", &"x".repeat(BODY_BYTES_MAX - 200), "last"];
    for text in texts {
        alice.engine.send(text_body(text)).await.unwrap();
    }
    settle().await;
    assert_eq!(bob.received(), texts);
    assert_eq!(alice.engine.issue_count().await.unwrap(), 0);
    // Each device finds out once, and only a wrapper is refused.
    let refusals = relay.counts.refusals.load(Ordering::SeqCst);
    assert!((1..=2).contains(&refusals), "{refusals} refusals");
}

/// In this dialect the relay refuses with 0x81.
#[tokio::test(flavor = "multi_thread")]
async fn a_full_inbox_is_named_and_its_texts_are_retried() {
    const INBOX_BLOBS: u64 = 5;
    let relay = TestRelay::builder().config(|config| config.store.inbox_blobs_max = INBOX_BLOBS);
    let relay = TrueSealRelay::in_front_of(relay).await;
    let (alice, mut bob) = relay.pair().await;
    bob.engine.close().await;
    let texts: Vec<_> = (0..=INBOX_BLOBS).map(|n| format!("text {n}")).collect();
    for text in &texts {
        alice.engine.send(text_body(text)).await.unwrap();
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
