//! `health`: asks a running relay how it is, for container health checks and scripts.

use std::io::{self, Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpStream};
use std::time::Duration;

use serde::Deserialize;

use super::arguments::Place;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{count, print};

/// The longest wait for each step of an answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Bytes of an answer that are looked at; `/healthz` says less.
const ANSWER_BYTES_MAX: u64 = 4_096;

/// Asks `/healthz` of the configured port.
pub(crate) fn check(place: &Place) -> Result<(), Explanation> {
    let setup = Setup::load(place, &[])?;
    let address = setup
        .config
        .listen_health
        .filter(|address| address.port() != 0)
        .ok_or_else(Explanation::no_health_port)?;
    let answer = ask(reachable(address)).map_err(|error| Explanation::no_health_answer(&error))?;
    let is_relay = answer.contains(r#"{"status":"#);
    match answer.split(' ').nth(1) {
        Some("200") if is_relay => print_capacity(&answer),
        Some("503") if is_relay => Err(Explanation::unwell()),
        _ => Err(Explanation::not_a_relay()),
    }
}

/// The fields of `/healthz` about limits. A relay of release 0.1 sends neither.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Capacity {
    full: bool,
    full_inboxes: u64,
}

/// A full inbox is not a failure: any absent device can have one, and a restart doesn't help.
fn print_capacity(answer: &str) -> Result<(), Explanation> {
    let (_, body) = answer.split_once("\r\n\r\n").unwrap_or_default();
    let capacity: Capacity = serde_json::from_str(body).map_err(|_| Explanation::not_a_relay())?;
    match capacity {
        Capacity { full: true, .. } => Err(Explanation::full()),
        Capacity {
            full_inboxes: 0, ..
        } => print("The relay is well."),
        Capacity { full_inboxes, .. } => print(format!(
            "The relay is running, but {} full. An inbox empties when its device connects.",
            count(full_inboxes, "inbox is", "inboxes are")
        )),
    }
}

/// Where this machine reaches what listens on `address`: everywhere includes the loopback.
pub(super) fn reachable(address: SocketAddr) -> SocketAddr {
    if address.ip().is_unspecified() {
        SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), address.port())
    } else {
        address
    }
}

fn ask(address: SocketAddr) -> io::Result<String> {
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    stream.write_all(b"GET /healthz HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n")?;
    let mut answer = Vec::new();
    if stream.take(ANSWER_BYTES_MAX).read_to_end(&mut answer)? == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(String::from_utf8_lossy(&answer).into_owned())
}
