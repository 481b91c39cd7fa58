//! `wormhole`: texts and files to and from any Magic Wormhole client, and wormholes that last.

mod keep;

use crate::arguments::WormholeCommand;
use crate::failure::Failure;
use crate::invocation::Invocation;

pub(super) async fn run(cli: &Invocation, command: &WormholeCommand) -> Result<(), Failure> {
    match command {
        WormholeCommand::Send(args) => super::hand_over::send(args, cli.output).await,
        WormholeCommand::Receive(args) => super::hand_over::receive(args, cli.output).await,
        WormholeCommand::Keep(command) => keep::run(cli, command).await,
    }
}
