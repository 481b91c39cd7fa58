//! `health`: queries a running relay's health, for container health checks and scripts.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Empty, Limited};
use hyper::client::conn::http1;
use hyper::header::{HOST, USER_AGENT};
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use serde::Deserialize;
use tokio::net::TcpStream;
use tokio::runtime::Builder;
use tokio::time::timeout;

use super::arguments::HealthOptions;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{count, escape, print};

/// The longest wait for the answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The longest body that is read; that of `/healthz` is shorter.
const BODY_BYTES_MAX: usize = 4_096;

/// The details in `/healthz`.
#[derive(Deserialize)]
struct Report {
    full: bool,
    full_inboxes: u64,
    file_storage_error: Option<String>,
    database_error: Option<String>,
}

/// Asks `/healthz` of the configured port.
pub(crate) fn check(options: &HealthOptions) -> Result<(), Explanation> {
    let setup = Setup::load_for_any_user(&options.place)?;
    let address = setup
        .config
        .listen_health
        .filter(|address| address.port() != 0)
        .ok_or_else(Explanation::no_health_port)?;
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(Explanation::no_health_answer)?;
    let answer = runtime.block_on(async { timeout(TIMEOUT, ask(reachable(address))).await });
    match answer.map_err(|_| Explanation::no_health_answer("timed out"))?? {
        (StatusCode::OK, report) => print_report(report, options),
        (StatusCode::SERVICE_UNAVAILABLE, report) => Err(explain_outage(report)),
        _ => Err(Explanation::not_a_relay()),
    }
}

async fn ask(address: SocketAddr) -> Result<(StatusCode, Report), Explanation> {
    let explain = |error: hyper::Error| match error.is_parse() {
        true => Explanation::not_a_relay(),
        false => Explanation::no_health_answer(error),
    };
    let stream = TcpStream::connect(address).await;
    let stream = TokioIo::new(stream.map_err(Explanation::no_health_answer)?);
    let (mut sender, connection) = http1::handshake(stream).await.map_err(explain)?;
    tokio::spawn(connection);
    let request = Request::get("/healthz")
        .header(HOST, "relay")
        .header(USER_AGENT, "sealpost-relay")
        .body(Empty::<Bytes>::new())
        .expect("the request is constant");
    let response = sender.send_request(request).await.map_err(explain)?;
    let status = response.status();
    let body = Limited::new(response, BODY_BYTES_MAX).collect().await.ok();
    let report = body.and_then(|body| serde_json::from_slice(&body.to_bytes()).ok());
    Ok((status, report.ok_or_else(Explanation::not_a_relay)?))
}

fn explain_outage(report: Report) -> Explanation {
    match report.database_error {
        Some(cause) => Explanation::new(
            "The relay is running, but can't use its database.",
            format!("{cause}."),
            "check the database server. The relay reconnects without a restart.",
        ),
        None => Explanation::unwell(),
    }
}

/// A full inbox is not a failure: any absent device can have one, and a restart doesn't help.
fn print_report(report: Report, options: &HealthOptions) -> Result<(), Explanation> {
    match report {
        Report { full: true, .. } => Err(Explanation::full()),
        Report {
            file_storage_error: Some(cause),
            ..
        } => match options.ignore_files {
            true => print(format!(
                "The relay delivers messages, but {}.",
                escape(&cause)
            )),
            false => Err(Explanation::new(
                "The relay delivers messages, but its file storage has a fault.",
                format!("{cause}."),
                "for a bucket, look this cause up in the manual's bucket.md. For a folder, check \
                 its owner and permissions, then restart the relay.",
            )),
        },
        Report {
            full_inboxes: 0, ..
        } => print("The relay is healthy."),
        Report { full_inboxes, .. } => print(format!(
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
