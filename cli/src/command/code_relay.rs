//! Which relay a typed code is good at, where nobody has said it.
//!
//! Relays that announce themselves on this network are listed; the person picks one or names
//! another. What a relay calls itself proves nothing, and need not: at a wrong one nobody knows
//! the code.

use sealpost_client::Error;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::probe_web_url;
use sealpost_protocol::invitation::Invitation;
use serde_json::{Value, json};

use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::interrupt::interrupted;
use crate::output::Output;
use crate::texts;

const CODE: &str = "code_relay";

/// A relay that may be it.
struct Candidate {
    name: String,
    web: RelayUrl,
}

/// Asks which relay it is. Without an input to read, as with `--yes`, it has to be given.
pub(super) async fn choose(
    lines: Option<&mut Option<Lines>>,
    output: Output,
) -> Result<RelayUrl, Failure> {
    let needed = || Failure::new("web-needed", Exit::Input);
    let lines = lines
        .ok_or_else(needed)?
        .get_or_insert_with(Lines::of_input);
    output.note("looking", &Value::Null);
    let ask = async {
        let found = super::relays::look(None).await.found.into_iter();
        let candidates: Vec<_> = found
            .filter_map(|relay| {
                Some(Candidate {
                    web: relay.web?,
                    name: relay.name,
                })
            })
            .collect();
        let answers: Vec<String> = candidates.iter().map(|one| one.web.to_text()).collect();
        loop {
            output.ask(CODE, &question(&candidates), &answers)?;
            let line = lines.next_answer(output).await.ok_or_else(needed)?;
            match understood(&line, &candidates) {
                Ok(url) => return Ok(url),
                Err(failure) if lines.allows_retry() => output.warn(&failure, "plain"),
                Err(_) => return Err(needed()),
            }
        }
    };
    tokio::select! {
        chosen = ask => chosen,
        () = interrupted() => Err(needed()),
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
    match picked {
        Some(candidate) => Ok(candidate.web.clone()),
        None if line.bytes().all(|byte| byte.is_ascii_digit()) => {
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
        for line in ["0", "3", "", "99999999999999999999999"] {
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
