//! Transfers in a group with two relays, while one of them is retired, silent or off.

use sealpost_engine::core::status::Connection;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::devices::until_quiet;
use tokio::io::{AsyncReadExt as _, copy};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

use super::*;

/// How many bytes a connection through a [`Line`] can send: one chunk, but not two.
const LINE_BYTES: u64 = 3 * CHUNK_BYTES as u64 / 2;

/// A forwarder in front of a relay, which stalls every upload after its first chunk.
struct Line {
    address: RelayAddress,
    /// Stops all forwarding, but leaves the connections open.
    cut: CancellationToken,
}

impl Line {
    async fn to(relay: &TestRelay) -> Self {
        let (direct, cut) = (relay.address(), CancellationToken::new());
        let receive = forward(direct.receive_port(), cut.clone()).await;
        let push = forward(direct.push_port(), cut.clone()).await;
        let address =
            RelayAddress::new(*direct.public_key(), direct.host(), receive, push).unwrap();
        Self { address, cut }
    }
}

async fn forward(to: u16, cut: CancellationToken) -> u16 {
    let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((device, _)) = listener.accept().await {
            if let Ok(relay) = TcpStream::connect(("127.0.0.1", to)).await {
                tokio::spawn(carry(device, relay, cut.clone()));
            }
        }
    });
    port
}

async fn carry(mut device: TcpStream, mut relay: TcpStream, cut: CancellationToken) {
    let ((from_device, mut to_device), (mut from_relay, mut to_relay)) =
        (device.split(), relay.split());
    let mut from_device = from_device.take(LINE_BYTES);
    tokio::select! {
        biased;
        () = cut.cancelled() => std::future::pending().await,
        Ok(..LINE_BYTES) | Err(_) = copy(&mut from_device, &mut to_relay) => {}
        _ = copy(&mut from_relay, &mut to_device) => {}
    }
}

impl Member {
    async fn start_at(name: &str, relay: RelayAddress) -> Self {
        let home = Home::new(name);
        Self::new(home.start(Some(relay)).await, home)
    }

    /// Connects to a listed server. Its loopback address needs each member's approval.
    async fn approve(&self, server: &RelayAddress) {
        let engine = &self.device.engine;
        let listed = || {
            engine
                .relays()
                .relays
                .into_iter()
                .find(|one| one.key == *server.public_key())
        };
        until("the server is listed", || listed().is_some()).await;
        engine.approve_relay(server.clone()).await.unwrap();
        let is_connected = || listed().is_some_and(|one| one.connection == Connection::Connected);
        until("the server is connected", is_connected).await;
    }

    /// Adds a server, which then ranks before home, and waits until both members use it.
    async fn add_server(&self, server: RelayAddress, other: &Self) {
        self.device
            .engine
            .add_server(server.clone(), None)
            .await
            .unwrap();
        self.approve(&server).await;
        other.approve(&server).await;
    }

    async fn until_partly_done(&self, position: u64) {
        until_async("some chunks have moved", async || {
            let status = self.transfers.status(position).await.unwrap();
            (1..status.total_bytes).contains(&status.done_bytes)
        })
        .await;
    }
}

async fn group(home: RelayAddress) -> (Member, Member) {
    let a = Member::start_at("A", home.clone()).await;
    let b = Member::start_at("B", home).await;
    pair(&a.device, &b.device).await;
    (a, b)
}

async fn two_relays() -> (TestRelay, TestRelay) {
    let start = |byte| {
        TestRelay::builder()
            .key(NoiseSecret::from_bytes([byte; 32]))
            .start()
    };
    (start(7).await, start(9).await)
}

#[tokio::test(flavor = "multi_thread")]
async fn half_finished_upload_moves_from_a_retired_relay_to_a_private_server() {
    let (mut home, server) = two_relays().await;
    let ((a, b), bytes) = (group(Line::to(&home).await.address).await, content(2));
    let sent = a.try_send(&bytes).await.unwrap();
    a.until_partly_done(sent).await;

    let (engine, token) = (&a.device.engine, server.make_private("family"));
    engine
        .add_server(server.address(), Some(token))
        .await
        .unwrap();
    engine
        .retire_server(*home.address().public_key())
        .await
        .unwrap();
    a.until(sent, State::Done).await;
    b.approve(&server.address()).await;
    let position = b.arrival(1).await;
    home.stop().await;
    b.save(position).await;
    b.assert_saved(position, &bytes).await;
    until_relay_holds(&server, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_and_download_leave_a_relay_that_goes_silent() {
    let (home, server) = two_relays().await;
    let ((a, b), line, bytes) = (
        group(home.address()).await,
        Line::to(&server).await,
        content(2),
    );
    a.add_server(line.address, &b).await;
    a.try_send(&bytes).await.unwrap();
    let position = b.arrival(1).await;
    b.transfers.fetch(position).await.unwrap();
    b.until_partly_done(position).await;
    line.cut.cancel();
    b.save(position).await;
    b.assert_saved(position, &bytes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn deletion_reaches_a_relay_that_was_off_when_the_other_answered() {
    let (home, mut server) = two_relays().await;
    let (mut a, b) = group(home.address()).await;
    a.add_server(server.address(), &b).await;
    let position = a.upload(b"plan").await;
    until_relay_holds(&server, 1).await;
    server.stop().await;
    a.transfers.withdraw(position).await.unwrap();
    a.restart().await;
    server.resume().await;
    until_relay_holds(&server, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn member_uploads_again_to_the_relay_that_the_requester_uses() {
    let (home, server) = two_relays().await;
    let (a, b) = group(home.address()).await;
    a.upload(b"plan").await;
    let position = b.arrival(1).await;
    b.transfers.fetch(position).await.unwrap();
    until_relay_holds(&home, 0).await;
    b.transfers.remove_copy(position).await.unwrap();

    a.device
        .engine
        .add_server(server.address(), None)
        .await
        .unwrap();
    a.approve(&server.address()).await;
    a.serve().await;
    b.save(position).await;
    b.assert_saved(position, b"plan").await;
    assert_eq!(server.file_stats().received_bytes, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn file_waits_until_its_recipient_is_updated() {
    let home = TestRelay::builder().start().await;
    let (a, b) = group(home.address()).await;
    until_quiet(&[&a.device.engine, &b.device.engine]).await;
    b.transfers.close().await;
    b.device.engine.close().await;
    let lacking = Capabilities::ADDRESSING;
    b.home.announce_without(home.address(), lacking).await;
    until_async("the announcement arrives", async || {
        let mut announced = a.device.engine.capabilities().await.unwrap().into_values();
        announced.all(|of| !of.is_current())
    })
    .await;
    let sent = a.upload(b"plan").await;
    let mut backlogs = a.device.engine.backlogs(None).await.unwrap();
    assert_eq!(backlogs.pop_first().unwrap().1.in_outbox, [sent]);

    b.home.announce_without(home.address(), 0).await;
    let b = Member::start(b.home, &home).await;
    let position = b.arrival(1).await;
    b.save(position).await;
    b.assert_saved(position, b"plan").await;
}
