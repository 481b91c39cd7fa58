//! A relay with a transit port, two folders, and a forwarder that interferes with a transfer.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use sealpost_engine::transfer::by_code::{Exchange, FileFailure, Payload, Server, Status};
use sealpost_engine::transfer::{Destination, Item};
use sealpost_engine::wormhole::hand_over::HandOverEnd;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_relay::{Options, Relay, SystemClock, WebConfig};
use sealpost_testkit::wait::within;
use sealpost_testkit::{TestClock, loopback_config};
use tempfile::TempDir;
use tokio::io::{self, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// The lifetime of a code, on a clock that only the test advances.
pub(super) const LIFE_MS: u64 = 50;

/// How many bytes the forwarder passes before it waits for a [`Verdict`].
const HELD_AFTER_BYTES: u64 = 1_500_000;

/// What the forwarder does with the rest of a transfer.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Verdict {
    Hold,
    Pass,
    Cut,
    Corrupt,
}

pub(super) struct Rig {
    pub(super) relay: Relay,
    /// Allows only relayed connections.
    pub(super) server: Server,
    pub(super) clock: Arc<TestClock>,
    pub(super) source: TempDir,
    pub(super) target: TempDir,
    pub(super) verdict: watch::Sender<Verdict>,
    transit_port: u16,
    _store: TempDir,
}

impl Rig {
    pub(super) async fn start() -> Self {
        let [store, source, target] = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let any_port = ([127, 0, 0, 1], 0).into();
        let mut options = Options::default();
        options.transit.listen = Some(any_port);
        let (config, key) = (
            loopback_config(store.path()),
            NoiseSecret::from_bytes([7; 32]),
        );
        let relay = Relay::start_with(config, options, key, Arc::new(SystemClock));
        let relay = relay.await.unwrap();
        let transit_port = relay.ports().transit.unwrap();
        let web_port = relay.open_web(WebConfig::server(any_port), None).unwrap();
        let server = Server::read_typed(&format!("ws://127.0.0.1:{web_port}/v1")).unwrap();
        Self {
            relay,
            server: server.without_direct(),
            clock: TestClock::frozen_at(1_800_000_000_000),
            source,
            target,
            verdict: watch::Sender::new(Verdict::Hold),
            transit_port,
            _store: store,
        }
    }

    pub(super) fn write(&self, name: &str, bytes: usize) -> PathBuf {
        let path = self.source.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, content(bytes)).unwrap();
        path
    }

    pub(super) fn send(&self, path: &Path) -> Exchange {
        let payload = Payload::scan(vec![Item::unpatched(path.to_owned())], false).unwrap();
        Exchange::send(
            payload,
            self.server.clone(),
            Some(LIFE_MS),
            self.clock.clone(),
        )
    }

    pub(super) fn receive(&self, code: WormholeCode) -> Exchange {
        Exchange::receive(code, self.server.clone(), Some(LIFE_MS), self.clock.clone())
    }

    /// Returns the sender and the recipient, once the offer has arrived.
    pub(super) async fn offer(&self, path: &Path) -> [Exchange; 2] {
        let sender = self.send(path);
        let recipient = self.receive(code(&sender).await);
        until_status(&recipient, |status| status.files.is_some()).await;
        [sender, recipient]
    }

    /// Starts a transfer of `big.bin` that stalls until [`Self::verdict`] is set.
    pub(super) async fn stalled_transfer(&mut self, bytes: usize) -> [Exchange; 2] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        self.server = self.server.clone().with_transit(&address).unwrap();
        tokio::spawn(forward(
            listener,
            self.transit_port,
            self.verdict.subscribe(),
        ));
        let [sender, recipient] = self.offer(&self.write("big.bin", bytes)).await;
        recipient.accept(self.destination());
        let is_moving = |status: &Status| status.files.as_ref().unwrap().done_bytes > 0;
        until_status(&recipient, is_moving).await;
        assert!(!self.target.path().join("big.bin").exists());
        [sender, recipient]
    }

    pub(super) fn destination(&self) -> Destination {
        Destination {
            folder: self.target.path().to_owned(),
            name: None,
            replace: false,
        }
    }

    pub(super) fn has_saved(&self, name: &str, bytes: usize) -> bool {
        std::fs::read(self.target.path().join(name)).unwrap() == content(bytes)
    }

    /// Counts hidden entries too.
    pub(super) fn target_entries(&self) -> usize {
        self.target.path().read_dir().unwrap().count()
    }
}

fn content(bytes: usize) -> Vec<u8> {
    (0..=250).cycle().take(bytes).collect()
}

pub(super) async fn until_status(side: &Exchange, is_so: impl FnMut(&Status) -> bool) -> Status {
    let mut watch = side.watch();
    let seen = within("the exchange's expected status", watch.wait_for(is_so)).await;
    seen.unwrap_or_else(|_| panic!("ended as {:?}", side.status()))
        .clone()
}

pub(super) async fn code(sender: &Exchange) -> WormholeCode {
    let status = until_status(sender, |status| status.standing.code.is_some()).await;
    status.standing.code.unwrap()
}

pub(super) async fn outcome(side: &Exchange) -> Result<HandOverEnd, FileFailure> {
    let status = until_status(side, |status| status.standing.end().is_some()).await;
    status
        .failure()
        .map_or(Ok(status.standing.end().unwrap()), Err)
}

async fn forward(listener: TcpListener, port: u16, verdict: watch::Receiver<Verdict>) {
    while let Ok((mut client, _)) = listener.accept().await {
        let mut relay = TcpStream::connect(("127.0.0.1", port)).await.unwrap();
        let verdict = verdict.clone();
        tokio::spawn(async move {
            let (from_client, mut to_client) = client.split();
            let (mut from_relay, to_relay) = relay.split();
            tokio::select! {
                _ = copy_with_verdict(from_client, to_relay, verdict) => {}
                _ = io::copy(&mut from_relay, &mut to_client) => {}
            }
        });
    }
}

async fn copy_with_verdict(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    mut verdict: watch::Receiver<Verdict>,
) -> io::Result<u64> {
    io::copy(&mut (&mut from).take(HELD_AFTER_BYTES), &mut to).await?;
    let byte = from.read_u8().await?;
    let given = verdict.wait_for(|verdict| *verdict != Verdict::Hold);
    let given = given.await.map_or(Verdict::Cut, |verdict| *verdict);
    match given {
        Verdict::Pass => to.write_u8(byte).await?,
        Verdict::Corrupt => to.write_u8(!byte).await?,
        Verdict::Cut | Verdict::Hold => return Ok(0),
    }
    io::copy(&mut from, &mut to).await
}
