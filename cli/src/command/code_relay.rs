//! Which relay a typed code is good at, where nobody has said it.
//!
//! Relays that announce themselves on this network are listed; the person picks one or names
//! another. What a relay calls itself proves nothing, and need not: at a wrong one nobody knows
//! the code.

use std::time::{Duration, Instant};

use sealpost_client::{Error, ErrorCode};
use sealpost_engine::discovery::is_switched_off;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::net::proxy_in_use;
use sealpost_engine::probe_web_url;
use sealpost_engine::wormhole::has_sender;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::wormhole::code::Nameplate;
use serde_json::{Value, json};

use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::interrupt::interrupted;
use crate::output::Output;
use crate::question::Question;
use crate::texts;

const CODE: &str = "code_relay";

/// How long a sender's relay is searched for. One whose computer has just got an address answers no
/// query for a few seconds.
const SEARCH_TIME: Duration = Duration::from_secs(5);

/// A relay that may be it.
struct Candidate {
    name: String,
    web: RelayUrl,
}

/// Asks for the relay of an invitation's code. Without an input to read, as with `--yes`, it has to
/// be given.
pub(super) async fn for_join(
    lines: Option<&mut Option<Lines>>,
    output: Output,
) -> Result<RelayUrl, Failure> {
    let needed = || Failure::new("web-needed", Exit::Input);
    let lines = lines.ok_or_else(needed)?;
    note_looking(output);
    let choice = async { ask(&look().await, lines, output).await };
    tokio::select! {
        chosen = choice => chosen?.ok_or_else(needed),
        () = interrupted() => Err(needed()),
    }
}

/// The relay of a code for a text or files: the only one on this network, or the user's choice.
pub(super) async fn for_receive(
    nameplate: &Nameplate,
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<RelayUrl, Failure> {
    check_no_proxy()?;
    let is_interactive = output.is_interactive();
    let choice = async {
        let (candidates, is_confirmed) = look_for_sender(nameplate, output).await;
        match &candidates[..] {
            // A script's sender may start later.
            [only] if is_confirmed || !is_interactive => {
                let fields = json!({ "name": only.name, "web": only.web.to_spoken() });
                output.note("code-relay", &fields);
                Ok(Some(only.web.clone()))
            }
            [] if !is_interactive => Ok(None),
            // A plain script expects no such question, and its input may hold another answer.
            several if !is_interactive && !output.json => Err(several_relays(several)),
            candidates => ask(candidates, lines, output).await,
        }
    };
    tokio::select! {
        chosen = choice => chosen?.ok_or_else(|| Failure::usage("usage-relay-needed")),
        () = interrupted() => Err(Error::new(ErrorCode::CodeCancelled).into()),
    }
}

/// Returns the relays, and whether there is only one and it has a sender. If that relay has none,
/// the right one may have missed the query, so the search is repeated for a while.
async fn look_for_sender(nameplate: &Nameplate, output: Output) -> (Vec<Candidate>, bool) {
    note_looking(output);
    let deadline = Instant::now() + SEARCH_TIME;
    loop {
        let candidates = look().await;
        let [only] = &candidates[..] else {
            return (candidates, false);
        };
        let is_confirmed = has_sender(&only.web, nameplate).await;
        if is_confirmed || Instant::now() >= deadline {
            return (candidates, is_confirmed);
        }
    }
}

fn several_relays(candidates: &[Candidate]) -> Failure {
    let describe = |one: &Candidate| format!("{} ({})", one.web.to_spoken(), one.name);
    let relays = Vec::from_iter(candidates.iter().map(describe)).join(", ");
    let cause = texts::text("usage-several-relays", &json!({ "relays": relays }));
    Failure::new("usage", Exit::Usage).with("cause", cause)
}

/// With a proxy, the local network is neither searched nor served unless the user asks for that.
pub(super) fn check_no_proxy() -> Result<(), Failure> {
    match proxy_in_use() {
        Some(_) => Err(Failure::usage("usage-relay-needed-by-proxy")),
        None => Ok(()),
    }
}

fn note_looking(output: Output) {
    if !is_switched_off() {
        output.note("looking", &Value::Null);
    }
}

async fn look() -> Vec<Candidate> {
    let looked = super::relays::look(None, |one| one.web.is_some()).await;
    let candidates = looked.found.into_iter().filter_map(|relay| {
        Some(Candidate {
            web: relay.web?,
            name: relay.name,
        })
    });
    candidates.collect()
}

/// Asks until the answer is clear. Returns `None` if the input ends first.
async fn ask(
    candidates: &[Candidate],
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<Option<RelayUrl>, Failure> {
    let lines = lines.get_or_insert_with(Lines::of_input);
    let answers: Vec<String> = candidates.iter().map(|one| one.web.to_text()).collect();
    loop {
        output.ask(CODE, &question(candidates), &answers)?;
        let Some(line) = lines.next_answer(output).await else {
            return Ok(None);
        };
        match understood(&line, candidates) {
            Ok(url) => return Ok(Some(url)),
            Err(failure) if lines.allows_retry() => output.warn(&failure, "plain"),
            Err(_) => return Ok(None),
        }
    }
}

/// Where an invitation's code is made: at `web`, or else at the web port of its relay.
pub(super) async fn of_invitation(link: &str, web: Option<&str>) -> Result<RelayUrl, Failure> {
    match (web, Invitation::parse(link).map_err(Error::from)?.relay) {
        (None, Some(relay)) => Ok(probe_web_url(&relay).await.map_err(Error::from)?),
        _ => read_url(web.unwrap_or_default()),
    }
}

pub(super) fn read_url(typed: &str) -> Result<RelayUrl, Failure> {
    Ok(RelayUrl::read_typed(typed).map_err(Error::from)?)
}

fn question(candidates: &[Candidate]) -> String {
    let relays = (1..).zip(candidates).map(
        |(number, one)| json!({ "number": number, "name": one.name, "web": one.web.to_spoken() }),
    );
    texts::text(
        "question-code-relay",
        &json!({ "relays": relays.collect::<Vec<_>>() }),
    )
}

/// The relay that a line names.
fn understood(line: &str, candidates: &[Candidate]) -> Result<RelayUrl, Failure> {
    let line = line.trim();
    let picked = line.parse::<usize>().ok().and_then(|number| {
        let index = number.checked_sub(1)?;
        candidates.get(index)
    });
    // A script may have sent its answer to a later question in advance.
    let is_other_answer = Question::new(CODE).understand(line).is_some();
    match picked {
        Some(candidate) => Ok(candidate.web.clone()),
        None if is_other_answer || line.bytes().all(|byte| byte.is_ascii_digit()) => {
            Err(Failure::new("no-such-relay", Exit::Input))
        }
        None => read_url(line),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidate(name: &str, web: &str) -> Candidate {
        let web = RelayUrl::parse(web).unwrap();
        Candidate {
            name: name.to_owned(),
            web,
        }
    }

    #[test]
    fn a_number_picks_from_the_list_and_everything_else_names_a_relay() {
        let candidates = [
            candidate("Study", "http://192.0.2.7:7703"),
            candidate("Kitchen\u{1b}[2J", "http://192.0.2.8:9000"),
        ];
        let web = |line| understood(line, &candidates).map(|url| url.to_text());
        assert_eq!(web("1\n").unwrap(), "http://192.0.2.7:7703");
        assert_eq!(web(" 2 ").unwrap(), "http://192.0.2.8:9000");
        assert_eq!(web("192.0.2.9").unwrap(), "http://192.0.2.9:7703");
        assert_eq!(web("relay.example").unwrap(), "http://relay.example:7703");
        for line in ["0", "3", "", "yes", "N", "99999999999999999999999"] {
            assert_eq!(web(line).unwrap_err().code, "no-such-relay", "{line:?}");
        }
        assert_eq!(web("http://a b").unwrap_err().code, "relay-url");
    }

    #[test]
    fn the_list_says_each_relay_as_it_can_be_read_out_and_nothing_that_moves_the_cursor() {
        let list = [
            candidate("Study", "http://192.0.2.7:7703"),
            candidate("Kitchen\u{1b}[2J", "http://192.0.2.8:9000"),
        ];
        let text = question(&list);
        assert!(text.contains("  1  Study, 192.0.2.7\n"), "{text}");
        assert!(text.contains("192.0.2.8:9000\n") && !text.contains('\u{1b}'));
        assert!(question(&[]).contains("No relay"));
    }
}
