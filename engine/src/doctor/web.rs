//! Probes the relay's web port and reads the server's time from the response.

use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, timeout};

use super::{Program, RelayExam, RelayStepFailure};
use crate::core::discovery::diagnosis::PortFact;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::status::ConnectFailure;
use crate::core::timing::RELAY_TEST_WEB_MS;
use crate::net;
use crate::net::{LinkFailure, web};
use crate::os::utc;

/// How many bytes of an answer are looked at: its head, and more.
const ANSWER_BYTES_MAX: u64 = 8_192;

/// The result of probing the web port.
#[derive(Clone, Copy, Default)]
pub(super) struct WebProbe {
    pub(super) took: Duration,
    /// `None` where a web server answered.
    pub(super) failure: Option<RelayStepFailure>,
    pub(super) fact: PortFact,
    pub(super) program: Option<Program>,
    /// The server's time, if it sent one. `here_ms` is the local time at the same moment.
    pub(super) relay_ms: Option<u64>,
    pub(super) here_ms: Option<u64>,
}

pub(super) async fn ask(exam: RelayExam) -> WebProbe {
    let begun = Instant::now();
    let usual = || net::web_url(&exam.relay).ok();
    let Some(url) = exam.web.clone().or_else(usual) else {
        return failed(LinkFailure::NameNotFound);
    };
    let limit = net::with_allowance(Duration::from_millis(RELAY_TEST_WEB_MS));
    let answer = timeout(limit, get(&url)).await;
    let probed = match answer.unwrap_or(Err(LinkFailure::NoAnswer)) {
        Ok(answer) => read(&answer, exam.clock.now_ms()),
        Err(failure) => failed(failure),
    };
    WebProbe {
        took: begun.elapsed(),
        ..probed
    }
}

/// Requests a path that no relay serves, to which any web server still responds.
async fn get(url: &RelayUrl) -> Result<Vec<u8>, LinkFailure> {
    let mut stream = web::open(url).await?.stream;
    let (path, host, product) = (url.path(), url.authority(), net::PRODUCT);
    let question = format!(
        "GET {path}/ HTTP/1.1\r\nHost: {host}\r\nUser-Agent: {product}\r\nConnection: close\r\n\r\n"
    );
    let written = stream.write_all(question.as_bytes()).await;
    written
        .and(stream.flush().await)
        .map_err(|_| LinkFailure::Lost)?;
    let mut answer = Vec::new();
    let mut stream = stream.take(ANSWER_BYTES_MAX);
    while !answer.windows(4).any(|end| end == b"\r\n\r\n") {
        match stream.read_buf(&mut answer).await {
            Ok(read) if read > 0 => {}
            _ => break,
        }
    }
    Ok(answer)
}

fn read(answer: &[u8], here_ms: u64) -> WebProbe {
    let answer = String::from_utf8_lossy(answer);
    if !answer.starts_with("HTTP/1.") {
        let program = Program::of_answer(answer.as_bytes()).unwrap_or(Program::Closes);
        return WebProbe {
            program: Some(program),
            ..failed(LinkFailure::SomethingElse)
        };
    }
    let date = answer.lines().find_map(|line| {
        let (name, value) = line.split_once(':')?;
        name.eq_ignore_ascii_case("date").then_some(value)
    });
    WebProbe {
        fact: PortFact::Open,
        relay_ms: date.and_then(utc::from_http),
        here_ms: Some(here_ms),
        ..WebProbe::default()
    }
}

fn failed(failure: LinkFailure) -> WebProbe {
    let (fact, failure) = match failure {
        LinkFailure::Refused => (PortFact::Refused, ConnectFailure::Refused.into()),
        LinkFailure::NoAnswer => (PortFact::Silent, ConnectFailure::NoAnswer.into()),
        LinkFailure::NameNotFound | LinkFailure::RelayOff => {
            (PortFact::Untried, ConnectFailure::NameNotFound.into())
        }
        LinkFailure::Certificate => (PortFact::Open, RelayStepFailure::Certificate),
        LinkFailure::Busy => (PortFact::Open, ConnectFailure::Unavailable.into()),
        LinkFailure::SomethingElse => (PortFact::Open, ConnectFailure::SomethingElse.into()),
        LinkFailure::Lost => (PortFact::Open, ConnectFailure::Lost.into()),
    };
    WebProbe {
        fact,
        failure: Some(failure),
        ..WebProbe::default()
    }
}
