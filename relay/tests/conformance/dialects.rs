//! TrueSeal's published transport and Sealpost's on the same ports (`docs/wire/transport.md`).

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use sealpost_testkit::{TestClock, TestRelay};
use tokio::io::AsyncWriteExt;

use crate::peer::client::new_device;
use crate::peer::extension::EXTENSION_PREFIX;
use crate::peer::raw_client::{PORTS, PREFIX, Port, RawClient, connect_to, read_to_end, record};

const TRUESEAL: &[u8] = b"TSP\x00\x01";

fn frame(kind: u8, body: &[u8]) -> Vec<u8> {
    let length = u32::try_from(body.len()).unwrap().to_be_bytes();
    [&[kind], length.as_slice(), body].concat()
}

async fn ask(client: &mut RawClient, request: &[u8]) -> Vec<u8> {
    client.send(request).await.unwrap();
    client.read().await.unwrap()
}

async fn push(client: &mut RawClient, to: NoisePublic, envelope: &[u8]) -> Vec<u8> {
    ask(client, &frame(1, &[to.as_bytes(), envelope].concat())).await
}

pub(crate) async fn blobs_cross_between_dialects_and_leave_when_acknowledged(relay: RelayAddress) {
    for (from, to) in [
        (TRUESEAL, TRUESEAL),
        (TRUESEAL, &PREFIX),
        (&PREFIX, TRUESEAL),
    ] {
        let device = new_device();
        let mut sender = RawClient::push_with(&relay, from).await;
        // Each session would start with the previous blob if that were still there.
        for [waiting, live] in [[b"one", b"two"], [b"six", b"ten"]] {
            assert_eq!(
                push(&mut sender, device.public(), waiting).await,
                frame(4, &[])
            );
            let mut receiver = RawClient::receive_with(&relay, &device, to).await;
            let first = receiver.read().await.unwrap();
            assert_eq!(
                push(&mut sender, device.public(), live).await,
                frame(4, &[])
            );
            let second = receiver.read().await.unwrap();
            for (delivered, envelope) in [(first, waiting), (second, live)] {
                let id = &delivered[5..13];
                assert_eq!(delivered, frame(2, &[id, envelope].concat()));
                receiver.send(&frame(6, id)).await.unwrap();
            }
            // The second echo follows the deletion even if the first overtakes it.
            for _ in 0..2 {
                assert_eq!(ask(&mut receiver, &frame(3, &[])).await, frame(3, &[]));
            }
        }
    }
}

pub(crate) async fn unserved_prefixes_are_refused(relay: RelayAddress) {
    let other_version = PORTS.map(|kind| (kind, b"TSP\x00\x02".as_slice()));
    for (kind, prefix) in other_version
        .into_iter()
        .chain([(Port::Receive, EXTENSION_PREFIX)])
    {
        let mut stream = connect_to(&relay, kind).await;
        stream.write_all(prefix).await.unwrap();
        assert_eq!(read_to_end(&mut stream).await, b"unsupported 1..1\n");
    }
}

pub(crate) async fn prologue_of_another_dialect_gets_no_session(relay: RelayAddress) {
    let hello = record(&RawClient::push_hello_over(&relay, &PREFIX));
    let mut stream = connect_to(&relay, Port::Push).await;
    stream
        .write_all(&[TRUESEAL, &hello].concat())
        .await
        .unwrap();
    assert_eq!(read_to_end(&mut stream).await, [1]);
}

pub(crate) async fn refusal_codes_follow_the_dialect_of_each_connection() {
    let relay = TestRelay::builder().config(|config| {
        config.store.inbox_blobs_max = 1;
        config.store.inboxes_max = 2;
        config.sessions.push_rate.burst = 2;
    });
    let relay = relay
        .clock(TestClock::frozen_at(1_800_000_000_000))
        .start()
        .await;
    let mut clients = Vec::new();
    for (prefix, base) in [(TRUESEAL, 0x80), (&PREFIX, 0x10)] {
        let (mut client, to) = (
            RawClient::push_with(&relay, prefix).await,
            new_device().public(),
        );
        assert_eq!(ask(&mut client, &frame(0x7f, &[])).await, frame(5, &[2]));
        assert_eq!(
            push(&mut client, to, &vec![0; 62_000]).await,
            frame(5, &[1])
        );
        assert_eq!(push(&mut client, to, b"stored").await, frame(4, &[]));
        assert_eq!(push(&mut client, to, b"full").await, frame(5, &[base + 1]));
        assert_eq!(
            push(&mut client, to, b"limited").await,
            frame(5, &[base + 2])
        );
        clients.push((client, base));
    }
    for (mut client, base) in clients {
        let answer = push(&mut client, new_device().public(), b"no inbox left").await;
        assert_eq!(answer, frame(5, &[base + 3]));
    }
}
