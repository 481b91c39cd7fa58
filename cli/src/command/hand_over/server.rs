//! Which server a code is used at. The public one is used only if the user has chosen it.

use sealpost_client::Error;
use sealpost_client::codes::{CodeServer as Server, LocalCodeRelay, for_other_side};
use sealpost_client::view::CodeLink;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_relay::own_addresses;
use serde_json::json;

use crate::arguments::AtServer;
use crate::command::code_relay;
use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::output::Output;
use crate::question::Question;
use crate::texts;

const USE_PUBLIC: Question = Question::new("public_servers");

/// The relay at which a sender makes its code.
pub(super) struct SenderRelay {
    pub(super) server: Server,
    /// Set if the options name no relay.
    local: Option<LocalCodeRelay>,
}

/// How the other side finds a sender's relay.
pub(super) struct Directions {
    /// `None` if other computers can't use the address that the sender has.
    server: Option<Server>,
    /// The name under which the local network lists it.
    name: Option<String>,
    is_local: bool,
}

impl SenderRelay {
    /// Uses the server from [`for_sender`], or else a relay on this computer.
    pub(super) async fn open(named: Option<Server>, args: &AtServer) -> Result<Self, Failure> {
        if let Some(server) = named {
            return Ok(Self {
                server,
                local: None,
            });
        }
        let folder = tempfile::Builder::new().prefix("sealpost-").tempdir();
        let unusable = |error| Failure::new("temporary-folder", Exit::Data).with_system(&error);
        let local = LocalCodeRelay::open(folder.map_err(unusable)?).await?;
        match with_routes(local.server.clone(), args) {
            Ok(server) => Ok(Self {
                server,
                local: Some(local),
            }),
            Err(failure) => {
                local.close().await;
                Err(failure)
            }
        }
    }

    pub(super) async fn directions(&self) -> Directions {
        Directions {
            server: for_other_side(&self.server).await,
            name: self.local.as_ref().and_then(|local| local.name.clone()),
            is_local: self.local.is_some(),
        }
    }

    pub(super) async fn close(self) {
        if let Some(local) = self.local {
            local.close().await;
        }
    }
}

impl Directions {
    /// The relay's address, unless the user has named the relay.
    pub(super) fn own_relay(&self) -> Option<String> {
        let server = self.server.as_ref().filter(|_| self.is_local);
        server.map(Server::to_spoken)
    }

    /// The commands with which the other side receives what `code` stands for.
    pub(super) fn to_text(&self, code: &str) -> String {
        let Some(server) = &self.server else {
            return texts::text("receive-instructions-unreachable", &json!({ "code": code }));
        };
        let fields = json!({
            "code": code,
            "name": self.name,
            "relay": shell_word(server.to_spoken()),
            "url": (!server.is_public()).then(|| shell_word(server.mailbox().to_server())),
        });
        match self.name {
            Some(_) => texts::text("receive-instructions-nearby", &fields),
            None => texts::text("receive-instructions", &fields),
        }
    }
}

/// The server that a sender's options name; `None` for a relay on this computer.
pub(super) fn for_sender(args: &AtServer) -> Result<Option<Server>, Failure> {
    match &args.relay {
        Some(relay) => read(relay, args).map(Some),
        None if own_addresses().is_empty() => Err(Failure::usage("usage-no-network")),
        None => code_relay::check_no_proxy().map(|()| None),
    }
}

/// The server that a recipient's options name, or else one on this network.
pub(super) async fn for_recipient(
    code: &WormholeCode,
    args: &AtServer,
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<Server, Failure> {
    if let Some(relay) = &args.relay {
        return read(relay, args);
    }
    let nearby = code_relay::for_receive(code.nameplate(), lines, output).await?;
    with_routes(nearby.into(), args)
}

/// The server of a link. `--relay` overrides it, because some clients leave theirs out of a link.
pub(super) async fn of_link(
    link: &CodeLink,
    args: &AtServer,
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<Server, Failure> {
    if let Some(relay) = &args.relay
        && (args.is_relay_typed() || *relay == link.relay)
    {
        return read(relay, args);
    }
    if link.is_public {
        let agreed = USE_PUBLIC.confirm(false, lines, output).await;
        agreed.map_err(|_| Failure::new("public-not-chosen", Exit::Refused))?;
    } else {
        output.note("link-server", &json!({ "relay": link.relay }));
    }
    read(&link.relay, args)
}

fn read(relay: &str, args: &AtServer) -> Result<Server, Failure> {
    with_routes(Server::read_typed(relay).map_err(Error::from)?, args)
}

/// Applies the options that choose the routes of files.
fn with_routes(mut server: Server, args: &AtServer) -> Result<Server, Failure> {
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
            let directions = Directions {
                server: Some(Server::read_typed(relay).unwrap()),
                name: None,
                is_local: false,
            };
            let text = directions.to_text("7-a-b");
            let ours = format!("  sealpost wormhole receive 7-a-b --relay {ours}\n");
            let theirs = format!("  wormhole {theirs}receive 7-a-b");
            assert!(text.contains(&ours) && text.ends_with(&theirs), "{text}");
        }
    }
}
