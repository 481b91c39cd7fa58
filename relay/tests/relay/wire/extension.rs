//! Extension sessions, private relays and reserved shares (`docs/wire/extensions.md`).

mod batches;

use sealpost_protocol::access::{AccessToken, DeliveryToken, MemberToken};
use sealpost_protocol::extension::Response::{Done, Info, Rejected};
use sealpost_protocol::extension::{Rejection, RelayInfo, Request};
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoisePublic;
use sealpost_relay::store::Quota;
use sealpost_testkit::wait::until;
use sealpost_testkit::{TestClock, TestRelay};

use crate::peer::client::{Said, Session, device, envelope, new_device, number_of};
use crate::peer::extension::Extension;

const NOW_MS: u64 = 1_800_000_000_000;
const UNAVAILABLE: Said = Said::Error(Refusal::Unavailable);

fn key(number: u8) -> NoisePublic {
    device(number).public()
}

fn member_token(number: u8) -> MemberToken {
    MemberToken::from_bytes([number; 32])
}

/// A private relay on which devices 1 and 2 are the group of member token 1.
async fn private_group(relay: TestRelay) -> (TestRelay, AccessToken, Extension) {
    let token = relay.make_private("home");
    let mut session = Extension::open(&relay).await;
    let keys = [key(1), key(2)];
    assert_eq!(
        session.set_group(&token, &member_token(1), &keys).await,
        Done
    );
    (relay, token, session)
}

#[tokio::test]
async fn info_reports_features_mode_and_token_validity() {
    let (_relay, token, mut session) = private_group(TestRelay::start().await).await;
    let Info(info) = session.send(Request::Info { token: Some(token) }).await else {
        panic!("the token is valid");
    };
    assert_eq!(
        info.features,
        RelayInfo::REGISTRATION
            | RelayInfo::DELIVERY_TOKENS
            | RelayInfo::FILES
            | RelayInfo::BATCHES
    );
    assert!(info.is_private && !info.is_full);
    let token = Some(AccessToken::from_bytes([9; 32]));
    assert_eq!(
        session.send(Request::Info { token }).await,
        Rejected(Rejection::TokenUnknown)
    );
}

#[tokio::test]
async fn unknown_requests_are_answered_and_malformed_ones_end_the_session() {
    let relay = TestRelay::start().await;
    let mut session = Extension::open(&relay).await;
    for _ in 0..20 {
        let field_15 = [0x7a, 0];
        assert_eq!(
            session.send_bytes(&field_15).await,
            Rejected(Rejection::Unsupported)
        );
    }
    for _ in 0..16 {
        assert_eq!(
            session.send_bytes(&[0xff]).await,
            Rejected(Rejection::Malformed)
        );
    }
    session.raw.assert_closed().await;
}

#[tokio::test]
async fn proof_of_another_key_or_session_is_rejected() {
    let relay = TestRelay::start().await;
    let (mut session, other) = (Extension::open(&relay).await, Extension::open(&relay).await);
    for proof in [session.proof(&device(2)), other.proof(&device(1))] {
        let (inbox, tokens) = (key(1), Vec::new());
        let request = Request::SetDeliveryTokens {
            inbox,
            proof,
            tokens,
        };
        assert_eq!(session.send(request).await, Rejected(Rejection::Malformed));
    }
    assert_eq!(session.allow(&device(1), &[]).await, Done);
}

#[tokio::test]
async fn private_relay_stores_nothing_for_made_up_keys() {
    let (relay, _, mut session) = private_group(TestRelay::start().await).await;
    let mut sender = Session::push(&relay).await;
    for number in 0..1_000 {
        // On a busy machine, a single Push Session would reach its time limit.
        if number > 0 && number % 100 == 0 {
            sender = Session::push(&relay).await;
        }
        let made_up = NoisePublic::from_bytes(envelope(number, 32).try_into().unwrap());
        assert_eq!(sender.store(made_up, b"x").await, UNAVAILABLE);
    }
    assert_eq!(
        session.push(key(9), b"x", None).await,
        Rejected(Rejection::NotRegistered)
    );
    assert_eq!((relay.stats().blobs, relay.stats().inboxes), (0, 0));
    assert_eq!(sender.store(key(2), b"x").await, Said::Ack);
}

#[tokio::test]
async fn quotas_apply_to_each_token_separately() {
    let (relay, _, mut session) = private_group(TestRelay::start().await).await;
    let (small, mut quota) = (AccessToken::from_bytes([7; 32]), Quota::default());
    (quota.devices, quota.bytes) = (2, 65_536);
    relay
        .operator()
        .add_token("small", &small, quota, NOW_MS)
        .unwrap();
    assert_eq!(
        session
            .set_group(&small, &member_token(2), &[key(3), key(4)])
            .await,
        Done
    );
    assert_eq!(
        session.add_key(&member_token(2), key(5)).await,
        Rejected(Rejection::DeviceQuota)
    );
    assert_eq!(session.add_key(&member_token(1), key(5)).await, Done);
    let large = envelope(0, 40_000);
    assert_eq!(session.push(key(3), &large, None).await, Done);
    assert_eq!(
        session.push(key(4), &large, None).await,
        Rejected(Rejection::ByteQuota)
    );
    assert_eq!(session.push(key(1), &large, None).await, Done);
}

#[tokio::test]
async fn revoked_token_stops_at_once_in_open_sessions() {
    let (relay, token, mut session) = private_group(TestRelay::start().await).await;
    let share = DeliveryToken::from_bytes([1; 32]);
    assert_eq!(session.allow(&device(1), &[&share]).await, Done);
    let mut senders = [Session::push(&relay).await, Session::push(&relay).await];
    assert_eq!(senders[0].store(key(1), b"before").await, Said::Ack);
    relay.operator().revoke("home").unwrap();
    for sender in &mut senders {
        sender.say_push(key(1), b"after").await.unwrap();
    }
    for sender in &mut senders {
        assert_eq!(sender.hear().await.unwrap(), UNAVAILABLE);
    }
    assert_eq!(
        session.push(key(1), b"x", Some(&share)).await,
        Rejected(Rejection::NotRegistered)
    );
    let unknown = Rejected(Rejection::TokenUnknown);
    assert_eq!(session.add_key(&member_token(1), key(3)).await, unknown);
    assert_eq!(
        session.set_group(&token, &member_token(1), &[key(1)]).await,
        unknown
    );
    assert_eq!(
        Session::receive(&relay, &device(1))
            .await
            .hear_blob()
            .await
            .1,
        b"before"
    );
}

#[tokio::test]
async fn member_token_only_adds_keys_and_is_replaced() {
    let (relay, token, mut session) = private_group(TestRelay::start().await).await;
    let (old, new, unknown) = (
        member_token(1),
        member_token(2),
        Rejected(Rejection::TokenUnknown),
    );
    assert_eq!(session.add_key(&old, key(3)).await, Done);
    assert_eq!(relay.operator().tokens().unwrap()[0].keys.len(), 3);
    let posing = AccessToken::from_bytes(*old.as_bytes());
    assert_eq!(session.set_group(&posing, &new, &[key(1)]).await, unknown);
    assert_eq!(session.set_group(&token, &new, &[key(1)]).await, Done);
    assert_eq!(relay.operator().tokens().unwrap()[0].keys, [key(1)]);
    assert_eq!(session.push(key(3), b"its removal", None).await, Done);
    assert_eq!(session.add_key(&old, key(4)).await, unknown);
    assert_eq!(session.add_key(&new, key(4)).await, Done);
}

#[tokio::test]
async fn idle_strangers_do_not_keep_members_out() {
    let relay = TestRelay::start_with(|config| config.sessions.connections_max = 40).await;
    let (relay, ..) = private_group(relay).await;
    let mut early = Session::receive(&relay, &device(1)).await;
    early.assert_nothing_waits().await;
    let mut strangers = Vec::new();
    for _ in 0..80 {
        strangers.push(Session::receive(&relay, &new_device()).await);
        strangers.push(Session::push(&relay).await);
    }
    until("strangers share their pool", || {
        relay.stats().receive_sessions <= 33
    })
    .await;
    let mut late = Session::receive(&relay, &device(2)).await;
    let mut sender = Session::push(&relay).await;
    for (session, to) in [(&mut early, key(1)), (&mut late, key(2))] {
        assert_eq!(sender.store(to, b"text").await, Said::Ack);
        assert_eq!(session.hear_blob().await.1, b"text");
    }
}

#[tokio::test]
async fn share_survives_flood_and_restart_and_keeps_arrival_order() {
    let mut relay = TestRelay::start_with(|config| config.store.inbox_blobs_max = 4).await;
    let [honest, removed] = [1, 2].map(|byte| DeliveryToken::from_bytes([byte; 32]));
    let mut session = Extension::open(&relay).await;
    assert_eq!(session.allow(&device(1), &[&honest, &removed]).await, Done);
    relay.restart().await;
    let mut session = Extension::open(&relay).await;
    let full = Rejected(Rejection::InboxFull);
    for (number, token) in (0..).zip([None, None, None, None, Some(&honest), Some(&removed)]) {
        assert_eq!(
            session.push(key(1), &envelope(number, 9), token).await,
            Done
        );
    }
    assert_eq!(session.allow(&device(1), &[&honest]).await, Done);
    for token in [None, Some(&removed)] {
        assert_eq!(session.push(key(1), b"flood", token).await, full);
    }
    assert_eq!(
        session.push(key(1), &envelope(6, 9), Some(&honest)).await,
        Done
    );
    let mut receiver = Session::receive(&relay, &device(1)).await;
    for number in 0..7 {
        assert_eq!(number_of(&receiver.hear_blob().await.1), number);
    }
}

#[tokio::test]
async fn acknowledgements_refill_the_rate() {
    let relay = TestRelay::builder().config(|config| config.sessions.push_rate.burst = 1);
    let relay = relay.clock(TestClock::frozen_at(NOW_MS)).start().await;
    let mut sender = Session::push(&relay).await;
    let mut receiver = Session::receive(&relay, &device(1)).await;
    for _ in 0..5 {
        assert_eq!(sender.store(key(1), b"x").await, Said::Ack);
        let (id, _) = receiver.hear_blob().await;
        assert_eq!(
            sender.store(key(1), b"x").await,
            Said::Error(Refusal::RateLimited)
        );
        receiver.acknowledge(id).await;
        receiver.assert_nothing_waits().await;
    }
}

#[tokio::test]
async fn cleared_delivery_tokens_leave_no_row_beyond_the_device_limit() {
    let relay = TestRelay::start().await;
    let store = rusqlite::Connection::open(relay.store_path()).unwrap();
    let fill = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000)
        INSERT INTO devices (key, seen_day) SELECT CAST(printf('%032d', i) AS BLOB), 99999 FROM n";
    store.execute(fill, []).unwrap();
    let rows = || {
        store.query_row("SELECT count(*) FROM devices", [], |row| {
            row.get::<_, u32>(0)
        })
    };
    let mut session = Extension::open(&relay).await;
    let share = DeliveryToken::from_bytes([1; 32]);
    assert_eq!(session.allow(&device(1), &[&share]).await, Done);
    assert_eq!(rows(), Ok(100_001));
    assert_eq!(session.allow(&device(1), &[]).await, Done);
    assert_eq!(rows(), Ok(100_000));
}
