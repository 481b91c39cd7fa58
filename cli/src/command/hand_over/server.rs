//! Which server a code is used at. The public one is used only if the user has chosen it.

use sealpost_client::Error;
use sealpost_client::internal::CodeServer as Server;
use sealpost_client::view::CodeLink;
use serde_json::json;

use crate::arguments::AtServer;
use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::output::Output;
use crate::question::Question;
use crate::texts;

const USE_PUBLIC: Question = Question::new("public_servers");

/// The server that the options name.
pub(super) fn named(args: &AtServer) -> Result<Server, Failure> {
    let relay = args.relay.as_deref();
    let relay = relay.ok_or_else(|| Failure::usage("usage-relay-needed"))?;
    read(relay, args)
}

/// The server of a link. `--relay` overrides it, because some clients leave theirs out of a link.
pub(super) async fn of_link(
    link: &CodeLink,
    args: &AtServer,
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<Server, Failure> {
    if args.is_relay_typed() || args.relay.as_ref() == Some(&link.relay) {
        return named(args);
    }
    if link.is_public {
        let agreed = USE_PUBLIC.confirm(false, lines, output).await;
        agreed.map_err(|_| Failure::new("public-not-chosen", Exit::Refused))?;
    } else {
        output.note("link-server", &json!({ "relay": link.relay }));
    }
    read(&link.relay, args)
}

/// The commands with which the other side receives what `code` stands for.
pub(super) fn instructions(code: &str, server: &Server) -> String {
    let fields = json!({
        "code": code,
        "relay": shell_word(server.to_spoken()),
        "url": (!server.is_public()).then(|| shell_word(server.mailbox().to_server())),
    });
    texts::text("receive-instructions", &fields)
}

fn read(relay: &str, args: &AtServer) -> Result<Server, Failure> {
    let mut server = Server::read_typed(relay).map_err(Error::from)?;
    if let Some(transit) = &args.transit {
        server = server
            .with_transit(transit)
            .map_err(|_| Failure::usage("usage-transit"))?;
    }
    Ok(match args.no_direct {
        true => server.without_direct(),
        false => server,
    })
}

/// A shell takes the brackets of an IPv6 address for a pattern.
fn shell_word(address: String) -> String {
    match address.contains('[') {
        true => format!("\"{address}\""),
        false => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instructions_name_the_server_as_each_program_takes_it() {
        for (relay, ours, theirs) in [
            ("public", "public", ""),
            (
                "192.0.2.7",
                "192.0.2.7",
                "--relay-url ws://192.0.2.7:7703/v1 ",
            ),
            ("[::1]:9", "\"[::1]:9\"", "--relay-url \"ws://[::1]:9/v1\" "),
        ] {
            let text = instructions("7-a-b", &Server::read_typed(relay).unwrap());
            let ours = format!("  sealpost wormhole receive 7-a-b --relay {ours}\n");
            let theirs = format!("  wormhole {theirs}receive 7-a-b");
            assert!(text.contains(&ours) && text.ends_with(&theirs), "{text}");
        }
    }
}
