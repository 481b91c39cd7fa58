//! A group whose first relay stops or goes silent carries on over its second.

use std::time::Duration;

use sealpost_engine::Engine;
use sealpost_engine::core::status::Connection;
use sealpost_protocol::address::RelayAddress;
use sealpost_testkit::TestRelay;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::{until, until_async, within};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::devices::{Device, Home, pair, until_quiet};
use super::{numbered, send_all};

/// Pairs two devices on `home`, and connects both to `server` as well.
async fn group(home: &RelayAddress, server: &RelayAddress) -> ([Device; 2], [Home; 2]) {
    let homes = ["Laptop", "Desktop"].map(Home::new);
    let a = homes[0].start(Some(home.clone())).await;
    let b = homes[1].start(Some(home.clone())).await;
    pair(&a, &b).await;
    a.engine.add_server(server.clone(), None).await.unwrap();
    // A member's loopback address is dialled only with the user's consent.
    let is_approved = async || b.engine.approve_relay(server.clone()).await.is_ok();
    until_async("the server is listed and approved", is_approved).await;
    for device in [&a, &b] {
        until("both relays are connected", || {
            connected_relays(device) == 2
        })
        .await;
    }
    until_quiet(&[&a.engine, &b.engine]).await;
    ([a, b], homes)
}

fn connected_relays(device: &Device) -> usize {
    let relays = device.engine.relays().relays;
    relays
        .iter()
        .filter(|relay| relay.connection == Connection::Connected)
        .count()
}

/// Opens a device that waits for its relays when it closes, however busy the machine is.
async fn reopen(home: &Home) -> Device {
    let builder = Engine::builder(home.options(None)).close_timeout(Duration::MAX);
    let device = Device::new(builder.open().await.unwrap());
    until("both relays are connected", || {
        connected_relays(&device) == 2
    })
    .await;
    device.engine.wait_for_inbox().await;
    device
}

/// Forwards a new local port to `port`. Once `is_cut` is set, connections stay open but are silent.
async fn forward(port: u16, is_cut: watch::Receiver<bool>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let local = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((mut device, _)) = listener.accept().await {
            let Ok(mut relay) = TcpStream::connect(("127.0.0.1", port)).await else {
                continue;
            };
            let mut is_cut = is_cut.clone();
            tokio::spawn(async move {
                tokio::select! {
                    biased;
                    _ = is_cut.wait_for(|is_cut| *is_cut) => {}
                    _ = copy_bidirectional(&mut device, &mut relay) => return,
                }
                std::future::pending::<()>().await;
            });
        }
    });
    local
}

#[tokio::test(flavor = "multi_thread")]
async fn closing_leaves_the_messages_on_both_relays_and_each_is_shown_once() {
    let mut relays = [TestRelay::start().await, TestRelay::start().await];
    let ([a, b], homes) = group(&relays[0].address(), &relays[1].address()).await;
    a.engine.close().await;
    b.engine.close().await;
    let texts = numbered("a", 4);
    for (round, relay) in relays.iter_mut().enumerate() {
        let sent = 2 * round + 2;
        let a = reopen(&homes[0]).await;
        send_all(&a, &texts[sent - 2..sent]).await;
        within("closing ends before its timeout", a.engine.close()).await;

        relay.stop().await;
        let b = homes[1].start(None).await;
        assert!(b.engine.catch_up().await);
        assert_eq!(b.history().await.1, texts[..sent]);
        assert_eq!(b.engine.issue_count().await, Ok(0));
        b.engine.close().await;
        relay.resume().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn device_joins_on_the_server_while_home_is_down() {
    let (mut home, server) = (TestRelay::start().await, TestRelay::start().await);
    let ([a, b], _homes) = group(&home.address(), &server.address()).await;
    home.stop().await;
    let tablet = Home::new("Tablet");
    let c = tablet.start(b.engine.invitation_relay()).await;
    pair(&b, &c).await;
    c.engine.send(text_body("hello")).await.unwrap();
    a.until_received(1).await;
    assert_eq!(a.engine.connection(), Connection::Connected);
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_relay_is_left_out_of_an_invitation_and_messages_take_the_other() {
    let (home, server) = (TestRelay::start().await, TestRelay::start().await);
    let (cut, is_cut) = watch::channel(false);
    let receive = forward(server.ports().receive, is_cut.clone()).await;
    let push = forward(server.ports().push, is_cut).await;
    let key = *server.address().public_key();
    let forwarded = RelayAddress::new(key, "127.0.0.1", receive, push).unwrap();
    let ([a, b], _homes) = group(&home.address(), &forwarded).await;
    a.engine.wait_for_inbox().await;
    assert_eq!(a.engine.invitation_relay(), Some(forwarded));

    cut.send_replace(true);
    let texts = numbered("a", 5);
    send_all(&a, &texts).await;
    a.engine.start_pairing().await.unwrap();
    assert_eq!(a.engine.invitation_relay(), Some(home.address()));
    b.until_received(texts.len()).await;
    assert_eq!(b.history().await.1, texts);
}

/// The idle timeout would end the session too, but only after [`until`] has given up.
#[tokio::test(flavor = "multi_thread")]
async fn failed_push_ends_the_silent_session_with_the_only_relay() {
    let mut relay = TestRelay::start().await;
    let (cut, is_cut) = watch::channel(false);
    let receive = forward(relay.ports().receive, is_cut).await;
    let key = *relay.address().public_key();
    let forwarded = RelayAddress::new(key, "127.0.0.1", receive, relay.ports().push).unwrap();
    let homes = ["Laptop", "Desktop"].map(Home::new);
    let a = homes[0].start(Some(forwarded.clone())).await;
    let b = homes[1].start(Some(forwarded)).await;
    pair(&a, &b).await;
    until_quiet(&[&a.engine, &b.engine]).await;

    cut.send_replace(true);
    relay.stop().await;
    assert_eq!(a.engine.connection(), Connection::Connected);
    a.engine.send(text_body("hello")).await.unwrap();
    until("the session has ended", || {
        a.engine.connection() != Connection::Connected
    })
    .await;
}
