//! The commands: each asks the user, calls the client, and prints what came of it.

mod approval;
mod backup;
mod check;
mod code_relay;
mod conversation;
mod doctor;
mod export;
mod files;
mod group;
mod group_relays;
mod hand_over;
mod issues;
mod join;
pub(crate) mod leave;
mod link;
mod members;
mod messages;
mod pair;
mod phone;
mod profile;
mod reach;
mod relay;
mod relay_access;
mod relays;
mod send;
mod status;
mod storage;
mod tail;
mod wormhole;

use clap::CommandFactory as _;
use sealpost_client::Mode;

use crate::arguments::{
    Arguments, Command, Group, KeepCommand, KeepTail, Link, LinkList, LinkOutbox, LinkTail, Phone,
    Relay, Tail, WormholeCommand, is_stream,
};
use crate::failure::{Exit, Failure};
use crate::interrupt::output_closed;
use crate::invocation::Invocation;
use crate::output::write_out;

pub(crate) async fn run(cli: &Invocation, command: &Command) -> Result<(), Failure> {
    match command {
        Command::Init(init) => profile::init(cli, init).await,
        Command::Daemon(daemon) => profile::hold(cli, daemon).await,
        Command::Group(group) => group::run(cli, group).await,
        Command::Pair(pair) => pair::run(cli, pair).await,
        Command::Join(join) => join::run(cli, join).await,
        Command::Send(send) if send.attachments.is_empty() => send::run(cli, send).await,
        Command::Send(send) => files::send::run(cli, send).await,
        Command::React(react) => conversation::react(cli, react).await,
        Command::Edit(edit) => conversation::edit(cli, edit).await,
        Command::Delete(delete) => conversation::delete(cli, delete).await,
        Command::Receipts { kind } => profile::receipts(cli, *kind).await,
        Command::Rename { name } => profile::rename(cli, name).await,
        Command::Save(save) if is_stream(&save.to) => tokio::select! {
            biased;
            saved = files::save::run(cli, save) => saved,
            failure = output_closed() => Err(failure),
        },
        Command::Save(save) => files::save::run(cli, save).await,
        Command::Files(files) => files::run(cli, files).await,
        Command::Storage { keep_once } => storage::run(cli, *keep_once).await,
        Command::Tail(tail) => tail::run(cli, tail).await,
        Command::Messages(messages) => messages::run(cli, messages).await,
        Command::Members(members) => members::run(cli, members).await,
        Command::Compare(group) => members::compare(cli, group).await,
        Command::Remove(remove) => members::remove(cli, remove).await,
        Command::Leave(leave) => leave::run(cli, leave).await,
        Command::Forget(forget) => leave::forget(cli, forget).await,
        Command::Status(group) => status::run(cli, group).await,
        Command::Doctor(doctor) | Command::Relay(Relay::Test(doctor)) => {
            doctor::run(cli, doctor).await
        }
        Command::Issues(issues) => issues::run(cli, issues).await,
        Command::Backup(backup) => backup::write(cli, backup).await,
        Command::Restore(restore) => backup::restore(cli, restore).await,
        Command::Export(group) => export::run(cli, group).await,
        Command::Check { set_aside } => check::run(cli, *set_aside).await,
        Command::Separate { yes } => profile::separate(cli, *yes).await,
        Command::Phone(phone) => phone::run(cli, phone).await,
        Command::Link(link) => link::run(cli, link).await,
        Command::Wormhole(wormhole) => wormhole::run(cli, wormhole).await,
        Command::Relay(Relay::Run(run)) => relay::run(cli, run).await,
        Command::Relay(Relay::Access(access)) => relay_access::run(cli, access).await,
        Command::Relay(Relay::Outside { switch, address }) => {
            reach::outside(cli, *switch, address.as_deref()).await
        }
        Command::Proxy { url } => reach::proxy(cli, url.as_deref()).await,
        Command::Relays(relays) => relays::run(relays, cli.output).await,
        Command::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(*shell, &mut Arguments::command(), "sealpost", &mut script);
            write_out(&String::from_utf8_lossy(&script))
        }
        Command::Man { directory } => std::fs::create_dir_all(directory)
            .and_then(|()| clap_mangen::generate_to(Arguments::command(), directory))
            .map_err(|error| Failure::new("man-unwritable", Exit::Data).with_system(&error)),
    }
}

impl Command {
    pub(crate) fn mode(&self) -> Mode {
        match self {
            Self::Daemon(_) => Mode::Resident,
            Self::Pair(_)
            | Self::Link(Link::New(_) | Link::Join(_))
            | Self::Backup(_)
            | Self::Restore(_)
            | Self::Export(_)
            | Self::Check { .. }
            | Self::Separate { .. }
            | Self::Doctor(_)
            | Self::Relay(Relay::Run(_) | Relay::Test(_)) => Mode::Interactive,
            // The spooled input lives in the holder.
            Self::Send(send) if send.attachments.inputs() > 0 => Mode::Interactive,
            _ => Mode::Command,
        }
    }

    pub(crate) const fn runs_relay(&self) -> bool {
        matches!(self, Self::Relay(Relay::Run(_)))
    }

    /// Whether it ends when nobody reads its output any more.
    pub(crate) fn is_listing(&self) -> bool {
        self.only_prints()
            || matches!(
                self,
                Self::Tail(_)
                    | Self::Link(Link::Tail(_))
                    | Self::Wormhole(WormholeCommand::Keep(KeepCommand::Tail(_)))
            )
    }

    /// Whether printing is all that it was asked to do.
    pub(crate) fn only_prints(&self) -> bool {
        match self {
            Self::Tail(Tail { stdin, save_to, .. }) => !*stdin && save_to.is_none(),
            Self::Files(files) => files.command.is_none(),
            Self::Group(Group::Relays(relays)) => relays.change.is_none(),
            Self::Save(save) => is_stream(&save.to),
            Self::Link(Link::Tail(LinkTail { stdin, .. }))
            | Self::Wormhole(WormholeCommand::Keep(KeepCommand::Tail(KeepTail {
                stdin, ..
            }))) => !*stdin,
            Self::Link(
                Link::List(LinkList { seen: acts })
                | Link::Outbox(LinkOutbox { dismiss: acts, .. }),
            ) => !*acts,
            Self::Messages(_)
            | Self::Members(_)
            | Self::Compare(_)
            | Self::Status(_)
            | Self::Issues(_)
            | Self::Export(_)
            | Self::Relays(_)
            | Self::Completions { .. }
            | Self::Group(Group::List)
            | Self::Phone(Phone::List | Phone::Open(_))
            | Self::Link(Link::Messages(_))
            | Self::Wormhole(WormholeCommand::Keep(KeepCommand::List)) => true,
            _ => false,
        }
    }
}
