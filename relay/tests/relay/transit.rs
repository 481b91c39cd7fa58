//! The Magic Wormhole transit relay over real sockets. `tests/wormhole` runs real clients.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::key::NoiseSecret;
use sealpost_relay::{Options, Port, Relay, StartError, SystemClock, TransitConfig, WebConfig};
use sealpost_testkit::loopback_config;
use sealpost_testkit::wait::{until_async, within};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::peer::raw_client::{connect, read_to_end};
use crate::wire::program::{Running, run_command};
use crate::wormhole::person::Person;

struct Transit {
    relay: Relay,
    port: u16,
    _folder: TempDir,
}

async fn start_relay(
    change: impl FnOnce(&mut TransitConfig),
) -> Result<(Relay, TempDir), StartError> {
    let folder = tempfile::tempdir().unwrap();
    let mut options = Options::default();
    change(&mut options.transit);
    let (config, key) = (
        loopback_config(folder.path()),
        NoiseSecret::from_bytes([7; 32]),
    );
    let relay = Relay::start_with(config, options, key, Arc::new(SystemClock)).await?;
    Ok((relay, folder))
}

impl Transit {
    async fn start(change: impl FnOnce(&mut TransitConfig)) -> Self {
        let started = start_relay(|config| {
            config.listen = Some(([127, 0, 0, 1], 0).into());
            config.wait_timeout = Duration::from_secs(600);
            change(config);
        });
        let (relay, _folder) = started.await.unwrap();
        let port = relay.ports().transit.unwrap();
        Self {
            relay,
            port,
            _folder,
        }
    }

    async fn send(&self, text: &str) -> TcpStream {
        let mut stream = connect(self.port).await;
        stream.write_all(text.as_bytes()).await.unwrap();
        stream
    }

    async fn pair(&self, token: u8) -> (TcpStream, TcpStream) {
        let mut one = self.send(&handshake(token, 1)).await;
        let mut other = self.send(&handshake(token, 2)).await;
        expect(&mut one, b"ok\n").await;
        expect(&mut other, b"ok\n").await;
        (one, other)
    }

    async fn until_metric(&self, sample: &str, value: u64) {
        let line = format!("\nsealpost_relay_transit_{sample} {value}\n");
        until_async(&line, async || {
            let mut stream = connect(self.relay.ports().health.unwrap()).await;
            let request = b"GET /metrics HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n";
            stream.write_all(request).await.unwrap();
            String::from_utf8_lossy(&read_to_end(&mut stream).await).contains(&line)
        })
        .await;
    }

    async fn until_closed(&self, ending: &str, count: u64) {
        let sample = format!("connections_closed_total{{ending=\"{ending}\"}}");
        self.until_metric(&sample, count).await;
    }
}

fn handshake(token: u8, side: u8) -> String {
    format!("please relay {token:064x} for side {side:016x}\n")
}

async fn expect(stream: &mut TcpStream, expected: &[u8]) {
    let mut bytes = vec![0; expected.len()];
    within("bytes", stream.read_exact(&mut bytes))
        .await
        .unwrap();
    assert_eq!(bytes, expected);
}

async fn rest(mut stream: TcpStream) -> Vec<u8> {
    read_to_end(&mut stream).await
}

#[tokio::test]
async fn welcome_announces_the_transit_port() {
    let loopback = ([127, 0, 0, 1], 0).into();
    let (relay, _folder) = start_relay(|config| config.listen = Some(loopback))
        .await
        .unwrap();
    let web = WebConfig::bundled(loopback, Vec::new());
    let mailbox = relay.open_wormhole_port(web).unwrap();
    let welcome = Person::connect(mailbox).await.welcomed().await;
    assert_eq!(welcome["transit-port"], relay.ports().transit.unwrap());
}

#[tokio::test]
async fn only_the_code_port_carries_files_beside_http() {
    let (relay, _folder) = start_relay(|_| {}).await.unwrap();
    let web = || WebConfig::bundled(([127, 0, 0, 1], 0).into(), Vec::new());
    let phone_port = relay.open_web(web(), None).unwrap();
    let welcome = Person::connect(phone_port).await.welcomed().await;
    assert_eq!(welcome.get("transit-port"), None);
    let port = relay.open_wormhole_port(web()).unwrap();
    let welcome = Person::connect(port).await.welcomed().await;
    assert_eq!(welcome["transit-port"], port);
    let transit = Transit {
        relay,
        port,
        _folder,
    };
    let (mut one, mut other) = transit.pair(1).await;
    one.write_all(b"GET").await.unwrap();
    expect(&mut other, b"GET").await;
    transit.relay.stop().await;
    assert_eq!(rest(other).await, b"");
}

#[tokio::test]
async fn it_is_off_by_default() {
    let (relay, _folder) = start_relay(|_| {}).await.unwrap();
    assert_eq!(relay.ports().transit, None);
}

#[tokio::test]
async fn bad_limits_and_a_port_in_use_are_errors() {
    let refused = start_relay(|config| config.bytes_per_second = 0).await;
    let error = refused.unwrap_err().to_string();
    assert!(error.contains("transit.bytes_per_second"), "{error}");
    let first = Transit::start(|_| {}).await;
    let taken = Some(([127, 0, 0, 1], first.port).into());
    let second = start_relay(|config| config.listen = taken).await;
    let (port, number) = (Port::Transit, first.port);
    assert_eq!(second.unwrap_err(), StartError::PortInUse { port, number });
}

#[tokio::test]
async fn pairs_exchange_bytes_and_get_everything_sent_before_a_close() {
    let transit = Transit::start(|_| {}).await;
    let ((mut one, mut other), mut strangers) = (transit.pair(1).await, transit.pair(2).await);
    strangers.0.write_all(b"theirs").await.unwrap();
    other.write_all(b"go").await.unwrap();
    expect(&mut one, b"go").await;
    expect(&mut strangers.1, b"theirs").await;
    let data: Vec<u8> = (0..500_000_u32).flat_map(u32::to_le_bytes).collect();
    let sending = async {
        one.write_all(&data).await.unwrap();
        drop(one);
    };
    let ((), received) = tokio::join!(sending, rest(other));
    assert!(received == data);
    transit.until_closed("closed", 2).await;
    transit.until_metric("pairs_total", 2).await;
    transit.until_metric("bytes_total", 2_000_008).await;
    transit.until_metric("connections_open", 2).await;
    transit.relay.stop().await;
    assert_eq!(rest(strangers.0).await, b"");
}

#[tokio::test]
async fn bad_and_impatient_clients_get_the_reference_servers_answers() {
    let transit = Transit::start(|_| {}).await;
    for text in ["hello\n".to_owned(), "x".repeat(5_000)] {
        assert_eq!(rest(transit.send(&text).await).await, b"bad handshake\n");
    }
    let at_once = transit.send(&(handshake(1, 1) + "data")).await;
    assert_eq!(rest(at_once).await, b"impatient\n");
    let mut later = transit.send(&handshake(1, 1)).await;
    transit.until_closed("impatient", 1).await;
    later.write_all(b"data").await.unwrap();
    assert_eq!(rest(later).await, b"impatient\n");
    transit.until_closed("bad_handshake", 2).await;
}

#[tokio::test]
async fn a_client_that_left_is_not_paired() {
    let transit = Transit::start(|_| {}).await;
    drop(transit.send(&handshake(1, 1)).await);
    transit.until_closed("disconnected", 1).await;
    transit.pair(1).await;
}

#[tokio::test]
async fn connections_without_a_partner_time_out() {
    let transit = Transit::start(|config| config.wait_timeout = Duration::from_millis(100)).await;
    let mut streams = Vec::new();
    for text in ["", "please", &handshake(1, 1), &handshake(1, 1)] {
        streams.push(transit.send(text).await);
    }
    for stream in streams {
        assert_eq!(rest(stream).await, b"");
    }
    transit.until_closed("wait_timeout", 4).await;
}

#[tokio::test]
async fn a_silent_pair_is_closed() {
    let transit = Transit::start(|config| config.idle_timeout = Duration::from_millis(100)).await;
    let (one, other) = transit.pair(1).await;
    assert_eq!((rest(one).await, rest(other).await), (vec![], vec![]));
    transit.until_closed("idle", 2).await;
}

#[tokio::test]
async fn a_pair_ends_when_both_clients_leave_with_both_directions_blocked() {
    let transit = Transit::start(|config| config.bytes_per_second = 1 << 40).await;
    let (mut one, mut other) = transit.pair(1).await;
    let fill = async |stream: &mut TcpStream| {
        let (block, pause) = (vec![0; 65_536], Duration::from_millis(300));
        while let Ok(written) = tokio::time::timeout(pause, stream.write(&block)).await {
            written.unwrap();
        }
    };
    tokio::join!(fill(&mut one), fill(&mut other));
    drop((one, other));
    transit.until_closed("closed", 2).await;
}

#[test]
fn the_program_warns_that_access_tokens_do_not_restrict_the_port() {
    let folder = tempfile::tempdir().unwrap();
    let mut command = run_command(folder.path());
    command.env("TRUESEAL_RELAY_ACCESS", "private");
    let running = Running::start(command.env("TRUESEAL_RELAY_TRANSIT_LISTEN", "127.0.0.1:0"));
    let warning = "(open to anyone who can reach it, even on a private relay)";
    assert!(running.banner.contains(warning), "{}", running.banner);
}

#[tokio::test]
async fn the_byte_limit_counts_both_directions() {
    let transit = Transit::start(|config| config.pair_bytes_max = 65_536).await;
    let (mut one, mut other) = transit.pair(1).await;
    one.write_all(&[1; 32_768]).await.unwrap();
    expect(&mut other, &[1; 32_768]).await;
    other.write_all(&[2; 32_768]).await.unwrap();
    expect(&mut one, &[2; 32_768]).await;
    one.write_all(&[3]).await.unwrap();
    assert_eq!((rest(other).await, rest(one).await), (vec![], vec![]));
    transit.until_closed("too_many_bytes", 2).await;
}

#[tokio::test]
async fn connections_over_either_cap_are_refused_until_one_closes() {
    let caps: [fn(&mut TransitConfig); 2] = [
        |config| config.connections_max = 2,
        |config| config.connections_per_address_max = 2,
    ];
    for cap in caps {
        let transit = Transit::start(cap).await;
        let pair = transit.pair(1).await;
        assert_eq!(rest(connect(transit.port).await).await, b"");
        transit.until_closed("too_many_connections", 1).await;
        drop(pair);
        transit.until_metric("connections_open", 0).await;
        transit.pair(1).await;
    }
}

/// A lower bound holds on any machine, however slow.
#[tokio::test]
async fn all_pairs_share_the_rate() {
    let transit = Transit::start(|config| config.bytes_per_second = 100_000).await;
    let (mut first, mut second) = (transit.pair(1).await, transit.pair(2).await);
    let start = std::time::Instant::now();
    first.0.write_all(&[1; 30_000]).await.unwrap();
    second.0.write_all(&[2; 30_000]).await.unwrap();
    expect(&mut first.1, &[1; 30_000]).await;
    expect(&mut second.1, &[2; 30_000]).await;
    assert!(start.elapsed() >= Duration::from_millis(490));
}
