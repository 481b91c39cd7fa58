//! What can be typed after `sealpost`.
//!
//! Owns names, defaults and help texts. Checks only what the shape of the command line
//! says; whether a value can be used is decided where it is used, with a text of its own.

mod conversation;
mod files;
mod group_relays;
mod help;
mod kept_wormhole;
mod link;
mod phone;
mod wormhole;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use sealpost_client::log::LogLevel;
use sealpost_protocol::limit;

pub(crate) use self::conversation::{
    Delete, Edit, GroupTimer, History, Lifetime, OfMessage, React, ReceiptKind,
};
pub(crate) use self::files::{Attachments, Files, FilesCommand, GroupSaveTo, Save, is_stream};
pub(crate) use self::group_relays::{GroupRelays, ListedRelay, RelayChange};
pub(crate) use self::kept_wormhole::{KeepCommand, KeepTail, OnWormhole};
pub(crate) use self::link::{
    Link, LinkJoin, LinkList, LinkNew, LinkOutbox, LinkSend, LinkTail, OnLink,
};
pub(crate) use self::phone::{
    Phone, PhoneAddress, PhoneNotify, PhoneOpen, PhonePair, PhoneRename, PhoneShare, PhoneUnpair,
    PushHosts,
};
pub(crate) use self::wormhole::{AtServer, WormholeCommand, WormholeReceive, WormholeSend};

/// How long an invitation is good for, as in the app.
const WINDOW_SECONDS: u64 = sealpost_client::PAIRING_WINDOW_MS / 1_000;

/// Exit codes, shown at the end of `--help`.
const EXIT_CODES: &str = "\
Exit codes:
  0  done
  1  something failed that has no code of its own
  2  the command line was not understood
  3  what was given can't be used: an invitation, an address, a text, a file
  4  the answer was no, or nobody was there to answer
  5  the profile is missing, or the program that holds it can't serve it
  6  the data can't be read or written
  7  the keys can't be reached
  8  the relay can't be used: its key, its port, its version
  9  the group can't do this now
 10  timed out
130  interrupted

With --json, each thing is one object on one line of the output, with a \"type\"; errors
are objects of type \"error\" on the error output.";

/// Private messages between a person's own devices and small groups.
#[derive(Debug, Parser)]
#[command(name = "sealpost", version = version(), after_help = EXIT_CODES)]
#[command(help_template = help::template())]
pub(crate) struct Arguments {
    #[command(flatten)]
    pub(crate) global: Global,
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// What every command takes.
#[derive(Args, Clone, Debug)]
pub(crate) struct Global {
    /// Folder with the data of all profiles.
    #[arg(long, global = true, value_name = "DIR", env = "SEALPOST_DATA_DIR")]
    pub(crate) data_dir: Option<PathBuf>,
    /// Profile to use: a device of its own, with its own keys and groups [default: the app's, or
    /// `cli` if that exists and is in use].
    #[arg(long, global = true, value_name = "NAME", env = "SEALPOST_PROFILE")]
    pub(crate) profile: Option<String>,
    /// Print one JSON object per line.
    #[arg(long, global = true)]
    pub(crate) json: bool,
    /// What to log on standard error; errors are reported at every level.
    #[arg(
        long,
        global = true,
        value_name = "LEVEL",
        env = "SEALPOST_LOG",
        default_value = "off"
    )]
    pub(crate) log_level: LogLevel,
}

// Only the chosen subcommand's arguments are built. A doc comment on their type would then replace
// the subcommand's summary, so those types have plain comments.
/// What to do.
#[derive(Debug, Subcommand)]
#[command(defer = true)]
pub(crate) enum Command {
    /// Make the profile: this device's name and the place of its keys.
    Init(Init),
    /// Make, list, rename or destroy a group.
    #[command(subcommand)]
    Group(Group),
    /// Invite a device: print an invitation and answer requests until one is accepted.
    Pair(Pair),
    /// Join a group by an invitation, or go on with a join that is waiting.
    Join(Join),
    /// Send a text, files or folders to the group.
    Send(Send),
    /// React to a message with an emoji, or take the reaction back.
    React(React),
    /// Replace the text of an own message, for everybody.
    Edit(Edit),
    /// Delete an own message for everybody, or any message on this device.
    Delete(Delete),
    /// Print or set which receipts this device sends.
    Receipts {
        /// The new setting, for all groups.
        kind: Option<ReceiptKind>,
    },
    /// Give this device another name, in all its groups.
    Rename {
        /// The new name.
        name: String,
    },
    /// Save the files that arrived last, or those of a chosen message.
    Save(Save),
    /// List the group's file transfers, or pause, resume or cancel one.
    Files(Files),
    /// Print what takes the space in the profile, or choose to keep each file only once.
    Storage {
        /// Delete Sealpost's own copy of a file after 30 days if the file that you saved or sent is
        /// unchanged and in a safe place, which Downloads isn't. Your file is never touched, and is
        /// then the only one on this computer.
        #[arg(long, value_name = "SWITCH")]
        keep_once: Option<Switch>,
    },
    /// Print stored messages, then new ones as they come.
    Tail(Tail),
    /// Print stored messages and end.
    Messages(Messages),
    /// Print the group's members and whether each has forward secrecy, or who came and went.
    Members(Members),
    /// Print a code for each other member, to compare with that device at any time.
    Compare(InGroup),
    /// Remove a device from the group, for everybody.
    Remove(Remove),
    /// Send what is queued and leave the group, or go on with leaving it.
    Leave(Dropping),
    /// Stop waiting for the relay while leaving a group: the others are not told.
    Forget(Confirmed),
    /// Print where this device stands in its groups, and how their relays answer.
    Status(InGroup),
    /// Test the connection to a relay step by step, and report the likely cause of a failure and
    /// how to fix it.
    Doctor(Doctor),
    /// Print what was not delivered as promised, or dismiss it.
    Issues(Issues),
    /// Write all groups with their messages and files into one file under a passphrase; no keys.
    Backup(Backup),
    /// Bring the groups of a backup back, beside those that are here.
    Restore(Restore),
    /// Print what can be read of the messages, also of a damaged group; changes nothing.
    Export(InGroup),
    /// Look for damaged files in the profile.
    Check {
        /// Rename them and continue without them. Nothing is deleted.
        #[arg(long)]
        set_aside: bool,
    },
    /// Make this copy of a copied profile a device of its own, which keeps its messages.
    Separate {
        /// Do it without asking: for scripts.
        #[arg(long)]
        yes: bool,
    },
    /// Let phones use this computer's groups. The daemon or the app must be running.
    #[command(subcommand)]
    Phone(Phone),
    /// Pair with another device by a code, and talk to it outside any group.
    #[command(subcommand)]
    Link(Link),
    /// Exchange a text or files by a code with any Magic Wormhole client.
    #[command(subcommand)]
    Wormhole(WormholeCommand),
    /// Run a relay in this process, choose who may use it, or test one.
    // Otherwise its man pages would have the names of those of the program `sealpost-relay`.
    #[command(subcommand, display_name = "sealpost-cli-relay")]
    Relay(Relay),
    /// Print or set the proxy that this profile connects through.
    Proxy {
        /// `socks5://HOST:PORT`, `http://HOST:PORT` or `https://HOST:PORT`; `off` to use
        /// `https_proxy` or `all_proxy` again, if they are set.
        url: Option<String>,
    },
    /// Print which relays announce themselves on this network.
    Relays(Relays),
    /// Hold the profile without a window: receive messages, and serve phones and other commands.
    Daemon(Daemon),
    /// Print a completion script for a shell.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
    /// Write the man pages into a folder.
    Man {
        /// The folder; it is created if it is missing.
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
}

// Arguments of `daemon`.
#[derive(Args, Debug)]
pub(crate) struct Daemon {
    /// Host name or address that phones and invitations use for this computer.
    #[arg(long, value_name = "HOST", env = "SEALPOST_RELAY_HOST")]
    pub(crate) relay_host: Option<String>,
    /// Run this profile's relay, so that its groups keep working while their other relays are off.
    /// The choice is remembered.
    #[arg(long)]
    pub(crate) stand_in: bool,
}

// Arguments of `relays`.
#[derive(Args, Debug)]
pub(crate) struct Relays {
    /// How long to look where nothing announces itself; a few seconds when left out.
    #[arg(long, value_name = "SECONDS")]
    pub(crate) wait: Option<u64>,
}

// Arguments of `init`.
#[derive(Args, Debug, Default)]
pub(crate) struct Init {
    /// Name that the others see; this computer's name when left out.
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Where the keys are kept; a keychain where there is one, else a key file.
    #[arg(long, value_name = "PLACE")]
    pub(crate) key_store: Option<KeyStoreChoice>,
}

/// Where keys are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum KeyStoreChoice {
    /// The keychain of the operating system.
    Keychain,
    /// A key file behind a passphrase (asked for, or from SEALPOST_PASSPHRASE).
    Passphrase,
    /// A key file that only its owner can read, with no passphrase.
    File,
}

// Arguments of `group`.
#[derive(Debug, Subcommand)]
pub(crate) enum Group {
    /// Make a group, on this computer's relay or on a server.
    New(GroupNew),
    /// List the groups of this profile.
    List,
    /// Give a group another name, for everybody.
    Rename(GroupRename),
    /// Print or set after how long new messages disappear, for everybody.
    Timer(GroupTimer),
    /// Print or set the folder in which the daemon and the app save the files that arrive.
    SaveTo(GroupSaveTo),
    /// Delete all messages of a group on this device.
    Clear(Dropping),
    /// Let this device reach the group's relay at another address, or move to another relay.
    Relay(GroupRelay),
    /// List the group's relays, or add, prefer or retire a server for everybody.
    Relays(GroupRelays),
    /// Give a group the access token for its private relay. One member does that for all.
    Token(GroupToken),
    /// End a group for everybody, or go on with ending it.
    Destroy(Dropping),
}

// Arguments of `group rename`.
#[derive(Args, Debug)]
pub(crate) struct GroupRename {
    /// The new name.
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) group: InGroup,
}

// Arguments of `group relay`.
#[derive(Args, Debug)]
pub(crate) struct GroupRelay {
    /// The relay's address, as `sealpost-relay address` prints it. The others of the group have
    /// to be given it too, unless it is the same relay and they find it by themselves.
    pub(crate) address: String,
    #[command(flatten)]
    pub(crate) group: InGroup,
    #[command(flatten)]
    pub(crate) token: TokenSource,
}

// Arguments of `group token`.
#[derive(Args, Debug)]
pub(crate) struct GroupToken {
    #[command(flatten)]
    pub(crate) group: InGroup,
    #[command(flatten)]
    pub(crate) token: TokenSource,
}

// Where the access token for a private relay comes from.
#[derive(Args, Debug)]
pub(crate) struct TokenSource {
    /// File with the access token for a private relay, `-` for the input; from
    /// SEALPOST_ACCESS_TOKEN, or asked for, when left out.
    #[arg(long, value_name = "FILE")]
    pub(crate) token_file: Option<PathBuf>,
}

// Arguments of `group new`.
#[derive(Args, Debug)]
pub(crate) struct GroupNew {
    /// Name of the group.
    pub(crate) name: String,
    /// Address of a server, as `sealpost-relay address` prints it. Without it, the group uses the
    /// relay in this computer's app or daemon, and a missing profile is created.
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) relay: Option<String>,
    #[command(flatten)]
    pub(crate) token: TokenSource,
}

// The group that a command is about.
#[derive(Args, Clone, Debug)]
pub(crate) struct InGroup {
    /// Group, by its name or by its number in `group list`; needed when there are several.
    #[arg(long)]
    pub(crate) group: Option<String>,
}

// Arguments of `members`.
#[derive(Args, Debug)]
pub(crate) struct Members {
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Print who came and went, newest first; it stays when the group has ended.
    #[arg(long)]
    pub(crate) history: bool,
    /// Print each device's relay key, which the operator of a private relay can register.
    #[arg(long, conflicts_with = "history")]
    pub(crate) keys: bool,
    /// Start before the line at this position; with the newest when left out.
    #[arg(long, value_name = "POSITION", requires = "history")]
    pub(crate) before: Option<u64>,
    /// Print at most so many lines; all of them when left out.
    #[arg(long, value_name = "LINES", requires = "history")]
    pub(crate) limit: Option<usize>,
}

// Arguments of `remove`.
#[derive(Args, Debug)]
pub(crate) struct Remove {
    /// The member, by its id or its name in `members`.
    #[arg(allow_hyphen_values = true)]
    pub(crate) member: String,
    /// Keep the servers that the member added to the group's relays.
    #[arg(long)]
    pub(crate) keep_servers: bool,
    /// Let this computer's relay serve the group, whenever the app or the daemon runs.
    #[arg(long)]
    pub(crate) stand_in: bool,
    #[command(flatten)]
    pub(crate) confirmed: Confirmed,
}

// Arguments of the commands that would drop messages which haven't been sent.
#[derive(Args, Debug)]
pub(crate) struct Dropping {
    #[command(flatten)]
    pub(crate) confirmed: Confirmed,
    /// Do it even if messages or files that haven't been sent are then never sent.
    #[arg(long)]
    pub(crate) drop_unsent: bool,
}

// A group, and whether to ask before something that can't be undone.
#[derive(Args, Debug)]
pub(crate) struct Confirmed {
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Do it without asking: for scripts.
    #[arg(long)]
    pub(crate) yes: bool,
}

// Arguments of `pair`.
#[derive(Args, Debug)]
pub(crate) struct Pair {
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Accept the first device that asks, without comparing words: for scripts.
    #[arg(long)]
    pub(crate) accept: bool,
    /// Which earlier messages the new device gets.
    #[arg(long, value_name = "RANGE", default_value = "none")]
    pub(crate) history: History,
    /// Draw no QR code.
    #[arg(long)]
    pub(crate) no_qr: bool,
    /// Print a short code, too, that can be read out and typed on the other device.
    #[arg(long)]
    pub(crate) code: bool,
    /// Web port that serves the code [default: http://HOST:7703 of the group's relay].
    #[arg(long, value_name = "URL", requires = "code")]
    pub(crate) web: Option<String>,
    /// How long the invitation is good for, at most 600 seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = WINDOW_SECONDS,
          value_parser = clap::value_parser!(u64).range(1..=WINDOW_SECONDS))]
    pub(crate) good_for: u64,
    /// Cancel the invitation that a running `pair` of this profile shows.
    #[arg(long, conflicts_with_all = ["group", "accept", "no_qr", "code", "good_for", "history"])]
    pub(crate) cancel: bool,
}

// Arguments of `join`.
#[derive(Args, Debug)]
pub(crate) struct Join {
    /// Invitation, pairing token or typed code; left out, the join that is waiting goes on.
    pub(crate) invitation: Vec<String>,
    /// Address of the relay, where the code names none.
    #[arg(long, value_name = "ADDRESS", requires = "invitation")]
    pub(crate) relay: Option<String>,
    /// Web port of the relay that serves a typed code: a host, http://HOST:PORT or https://HOST;
    /// left out, it is asked for, with the relays on this network to pick from.
    #[arg(
        long,
        value_name = "URL",
        requires = "invitation",
        env = "SEALPOST_WEB_DOOR"
    )]
    pub(crate) web: Option<String>,
    /// Which waiting join to go on with or, with an invitation, which restored or ended group to
    /// continue; by its name or its number in `group list`.
    #[arg(long)]
    pub(crate) group: Option<String>,
    /// Take the relay and the four words without asking: for scripts.
    #[arg(long)]
    pub(crate) yes: bool,
    /// End once the request is stored, without waiting to be admitted.
    #[arg(long)]
    pub(crate) no_wait: bool,
    /// Give up the join that is waiting; leaves the group when it has led into one.
    #[arg(long, conflicts_with_all = ["invitation", "relay", "yes", "no_wait"])]
    pub(crate) cancel: bool,
}

// Arguments of `send`.
#[derive(Args, Debug)]
pub(crate) struct Send {
    /// The text, or the caption of the files; `-` reads it from the input.
    #[arg(required_unless_present = "files")]
    pub(crate) text: Option<String>,
    #[command(flatten)]
    pub(crate) attachments: Attachments,
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Send only to this computer or phone; can be repeated. Name a phone as COMPUTER/PHONE if two
    /// have the same name. A phone's computer can read what the phone gets.
    #[arg(long, value_name = "NAME", allow_hyphen_values = true)]
    pub(crate) to: Vec<String>,
    /// Answer this message, named by its Message ID or its position in `messages`. If that was
    /// only for some devices, so is the answer, unless `--to` names others.
    #[arg(long, value_name = "ID")]
    pub(crate) reply: Option<String>,
    /// Wait up to this many seconds (60 when left out) for the relay to have it, and fail if it
    /// hasn't. Without it, files are waited for as long as their upload advances.
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "60")]
    pub(crate) wait: Option<u32>,
    /// Also wait until every computer that it is for has confirmed it, or downloaded its files.
    #[arg(long, requires = "wait")]
    pub(crate) delivered: bool,
    /// Also wait until it has left this computer, so that every member can get it while this
    /// computer is off.
    #[arg(long, requires = "wait")]
    pub(crate) left: bool,
}

// Arguments of `tail`.
#[derive(Args, Debug)]
pub(crate) struct Tail {
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Start after the message at this position; all of them when left out.
    #[arg(long, value_name = "POSITION", default_value_t = 0)]
    pub(crate) after: u64,
    /// Send each line of the input as a text.
    #[arg(long)]
    pub(crate) stdin: bool,
    /// Print the list of members too, now and whenever it changes.
    #[arg(long)]
    pub(crate) members: bool,
    /// Save all files from other devices into this folder, unless they were saved before.
    #[arg(long, value_name = "DIR")]
    pub(crate) save_to: Option<PathBuf>,
    /// End after this many messages from other devices, once their files are saved.
    #[arg(long, value_name = "MESSAGES", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) count: Option<u64>,
}

// Arguments of `messages`.
#[derive(Args, Debug)]
pub(crate) struct Messages {
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Start after the message at this position; all of them when left out.
    #[arg(long, value_name = "POSITION", default_value_t = 0)]
    pub(crate) after: u64,
}

// Arguments of `issues`.
#[derive(Args, Debug)]
pub(crate) struct Issues {
    /// Group, by its name or by its number in `group list`; needed when there are several.
    #[arg(long, global = true)]
    pub(crate) group: Option<String>,
    #[command(subcommand)]
    pub(crate) command: Option<IssuesCommand>,
}

// What else to do about delivery issues.
#[derive(Debug, Subcommand)]
pub(crate) enum IssuesCommand {
    /// Send a device the messages that it lacks, as its issue asks.
    Retry {
        /// The issue's number in `issues`.
        id: u64,
    },
    /// Take an issue off the list, or all of them.
    Dismiss {
        /// Its number in `issues`.
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// All that are listed.
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

// Arguments of `backup`.
#[derive(Args, Debug)]
pub(crate) struct Backup {
    /// File to write; `-` writes to the output. An earlier backup is renamed if it has more.
    pub(crate) file: PathBuf,
    /// Include the contents of the files and photos that this device has, which is the default.
    #[arg(long)]
    with_files: bool,
    /// Include only the names of files and photos.
    #[arg(long, conflicts_with = "with_files")]
    pub(crate) without_files: bool,
    #[command(flatten)]
    pub(crate) passphrase: BackupPassphrase,
}

// Arguments of `restore`.
#[derive(Args, Debug)]
pub(crate) struct Restore {
    /// File that `backup` wrote; `-` reads it from the input.
    pub(crate) file: PathBuf,
    #[command(flatten)]
    pub(crate) passphrase: BackupPassphrase,
}

// Where the passphrase of a backup comes from.
#[derive(Args, Debug)]
pub(crate) struct BackupPassphrase {
    /// File whose first line is the passphrase of the backup, `-` for the input; asked for, or
    /// from SEALPOST_BACKUP_PASSPHRASE, when left out.
    #[arg(long, value_name = "FILE")]
    pub(crate) passphrase_file: Option<PathBuf>,
}

// Arguments of `relay`.
#[derive(Debug, Subcommand)]
pub(crate) enum Relay {
    /// Run until interrupted.
    Run(RelayRun),
    /// Test a relay step by step; the same as `doctor`.
    Test(Doctor),
    /// Print or set how members reach this profile's private relay from other networks.
    Outside {
        /// Whether to ask the router to forward the relay's ports.
        switch: Option<Switch>,
        /// A dynamic DNS name or public address to tell the members, or `off`. Add the receive and
        /// push ports if you have forwarded other ones than the relay's own.
        #[arg(long, value_name = "HOST[:PORT[,PORT]]")]
        address: Option<String>,
    },
    #[command(flatten)]
    Access(RelayAccess),
}

/// On or off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Switch {
    On,
    Off,
}

// Who may use the relay of this profile.
#[derive(Debug, Subcommand)]
pub(crate) enum RelayAccess {
    /// Print whether this profile's relay is private, and who uses it.
    Users,
    /// Serve only this profile's groups and those that were allowed.
    MakePrivate {
        /// Keep serving the other devices that connected in the last 30 days.
        #[arg(long)]
        keep_devices: bool,
    },
    /// Serve everybody who can reach the relay.
    MakeOpen,
    /// Allow another group: print an access token for it, once.
    Allow {
        /// Name under which `relay users` lists it.
        name: String,
    },
    /// Revoke an access token; its devices are no longer served.
    Revoke {
        /// Its name in `relay users`.
        name: String,
    },
    /// Replace the leaked key of the app's or the daemon's relay. All other devices then need the
    /// new address, which is printed.
    ReplaceKey,
}

// Arguments of `doctor` and of `relay test`.
#[derive(Args, Debug)]
pub(crate) struct Doctor {
    /// Address of the relay, or an invitation that names one; the relay of the group when left
    /// out.
    pub(crate) address: Option<String>,
    /// Group whose relay is tested, by its name or by its number in `group list`.
    #[arg(long, conflicts_with = "address")]
    pub(crate) group: Option<String>,
    /// Web address for phones, which is then expected to answer; the usual one is tried when
    /// left out.
    #[arg(long, value_name = "URL")]
    pub(crate) web: Option<String>,
}

// Arguments of `relay run`.
#[derive(Args, Debug)]
pub(crate) struct RelayRun {
    /// Host name or address that other devices use; this computer's name when left out.
    #[arg(long)]
    pub(crate) host: Option<String>,
    /// Port for devices that receive; 0 takes a free one.
    #[arg(long, value_name = "PORT", default_value_t = limit::RECEIVE_PORT)]
    pub(crate) receive_port: u16,
    /// Port for devices that send; 0 takes a free one.
    #[arg(long, value_name = "PORT", default_value_t = limit::PUSH_PORT)]
    pub(crate) push_port: u16,
    /// Port for health checks; none when left out.
    #[arg(long, value_name = "PORT")]
    pub(crate) health_port: Option<u16>,
    /// Port for short codes, phones and other paired devices; 0 takes a free one, none when left
    /// out.
    #[arg(long, value_name = "PORT")]
    pub(crate) web_port: Option<u16>,
    /// Serve the page for phones too, without TLS: only on a network that you trust.
    #[arg(long, requires = "web_port")]
    pub(crate) web_page: bool,
    /// Certificate chain in PEM: the web port speaks TLS, and serves the page for phones.
    #[arg(long, value_name = "FILE", requires_all = ["web_port", "tls_key"])]
    pub(crate) tls_cert: Option<PathBuf>,
    /// Key of the certificate, in PEM.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    pub(crate) tls_key: Option<PathBuf>,
    /// Tell this network that the relay is here: devices list it, and find it again when this
    /// computer gets another address. Everybody on the network is told.
    #[arg(long)]
    pub(crate) announce: bool,
    /// What the relay calls itself then; its address is shown when left out.
    #[arg(long, value_name = "NAME", requires = "announce")]
    pub(crate) announce_name: Option<String>,
    /// Space for the files that devices send; 0 refuses them [default: 128 GiB if the relay is
    /// private, else 0].
    #[arg(long, value_name = "BYTES", env = "TRUESEAL_RELAY_FILES_MAX_BYTES")]
    pub(crate) files_max_bytes: Option<u64>,
}

/// The version of the program and of what it speaks.
fn version() -> String {
    format!(
        "{} (Transport {}, End-to-End {})",
        env!("CARGO_PKG_VERSION"),
        limit::TRANSPORT_VERSION,
        limit::END_TO_END_VERSION
    )
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn building_a_subcommand_keeps_its_summary() {
        for listed in Arguments::command().get_subcommands() {
            let mut built = listed.clone();
            built.build();
            assert!(listed.get_about().is_some(), "{listed}");
            assert_eq!(built.get_about(), listed.get_about(), "{listed}");
        }
    }

    #[test]
    fn global_flags_stand_before_or_after_the_command() {
        let before = Arguments::try_parse_from(["sealpost", "--json", "members"]).unwrap();
        let after = Arguments::try_parse_from(["sealpost", "members", "--json"]).unwrap();
        assert!(before.global.json && after.global.json);
        assert_eq!(before.global.profile, None);
    }

    #[test]
    fn a_member_id_can_begin_with_hyphens() {
        let parse = |words: &[&str]| {
            let all = ["sealpost"].iter().chain(words);
            Arguments::try_parse_from(all).unwrap().command
        };
        for id in ["-_6TyjcrZofUk27b", "-h6TyjcrZofUk27b", "--6TyjcrZofUk27b"] {
            let Command::Remove(remove) = parse(&["remove", "--stand-in", id, "--yes"]) else {
                panic!("{id} changed the command");
            };
            assert_eq!(remove.member, id);
            assert!(remove.stand_in && remove.confirmed.yes);
            let Command::Send(send) = parse(&["send", "--to", id, "Hello"]) else {
                panic!("{id} changed the command");
            };
            assert_eq!(send.to, [id]);
        }
    }

    #[test]
    fn cancelling_a_join_takes_nothing_else() {
        assert!(Arguments::try_parse_from(["sealpost", "join", "--cancel"]).is_ok());
        assert!(Arguments::try_parse_from(["sealpost", "join", "x", "--cancel"]).is_err());
        let one_of_several = ["sealpost", "join", "--cancel", "--group", "2"];
        assert!(Arguments::try_parse_from(one_of_several).is_ok());
    }

    #[test]
    fn an_invitation_is_good_for_ten_minutes_at_most() {
        let good_for = |given: &[&str]| {
            let all = ["sealpost", "pair"].iter().chain(given);
            Arguments::try_parse_from(all).map(|arguments| match arguments.command {
                Command::Pair(pair) => pair.good_for,
                _ => 0,
            })
        };
        assert_eq!(good_for(&[]).unwrap(), 600);
        assert_eq!(good_for(&["--good-for", "20"]).unwrap(), 20);
        for wrong in ["0", "601", "-1", "x"] {
            assert!(good_for(&["--good-for", wrong]).is_err(), "{wrong}");
        }
        assert!(good_for(&["--cancel", "--accept"]).is_err());
    }

    #[test]
    fn a_relay_without_an_invitation_is_refused_and_not_ignored() {
        assert!(Arguments::try_parse_from(["sealpost", "join", "--relay", "x"]).is_err());
        assert!(Arguments::try_parse_from(["sealpost", "join", "i", "--relay", "x"]).is_ok());
    }
}
