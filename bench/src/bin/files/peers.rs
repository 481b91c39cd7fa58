//! croc and magic-wormhole with their own relays, and the disk's baseline.

use std::cell::Cell;
use std::fs::File;
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_bench::delay;
use sealpost_bench::group::RUN_TIMEOUT;
use sealpost_bench::source::Source;
use sealpost_bench::timing::timed;
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::terminal::say;
use tempfile::TempDir;

/// The croc relay behind the delaying proxy. Given 127.0.0.1, croc would listen on all addresses.
const DELAYED_CROC_HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 3);
const DELAYED_CROC_PORTS: [u16; 5] = [9_109, 9_110, 9_111, 9_112, 9_113];

/// How two Magic Wormhole clients connect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Route {
    Direct,
    Relayed,
}

/// The peers' relays, on their usual ports: the network is the benchmark's own.
pub(crate) struct Peers {
    relays: Vec<Peer>,
    /// Their home and their logs.
    home: TempDir,
    numbers: Cell<u32>,
}

/// A process and the file with its output.
struct Peer(OwnedProcess, PathBuf);

impl Peer {
    fn output(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(&self.1).unwrap_or_default()).into_owned()
    }

    fn finish(mut self) -> anyhow::Result<()> {
        let status = self.0.wait(RUN_TIMEOUT)?;
        ensure!(
            status.success(),
            "{:?}",
            self.output().trim().lines().last()
        );
        Ok(())
    }
}

impl Peers {
    pub(crate) fn start() -> anyhow::Result<Self> {
        // Both peers look for public servers.
        let routes = std::fs::read_to_string("/proc/net/route")?;
        let routes_v6 = std::fs::read_to_string("/proc/net/ipv6_route").unwrap_or_default();
        let is_alone =
            routes.lines().count() <= 1 && routes_v6.lines().all(|route| route.ends_with(" lo"));
        ensure!(
            is_alone,
            "this needs a network of its own; run `make bench NAME=files`"
        );
        let mut peers = Self {
            relays: Vec::new(),
            home: tempfile::tempdir()?,
            numbers: Cell::new(0),
        };
        for program in ["croc", "wormhole"] {
            let version = Command::new(program).arg("--version").output();
            let version = version.with_context(|| format!("{program} is missing"))?;
            say(String::from_utf8_lossy(&version.stdout).trim());
        }
        for (line, port) in [
            ("croc relay --host 127.0.0.1", 9_009),
            (
                "twist wormhole-mailbox --port tcp:4000:interface=127.0.0.1",
                4_000,
            ),
            (
                "twist transitrelay --port tcp:4001:interface=127.0.0.1",
                4_001,
            ),
        ] {
            let relay = peers.spawn(&mut command(line, peers.home.path()))?;
            peers.relays.push(relay);
            wait_until(line, || {
                TcpStream::connect((Ipv4Addr::LOCALHOST, port)).ok()
            })?;
        }
        peers.start_delayed_croc()?;
        Ok(peers)
    }

    fn start_delayed_croc(&mut self) -> anyhow::Result<()> {
        let ports = DELAYED_CROC_PORTS.map(|port| port.to_string()).join(",");
        let line = format!("croc relay --host {DELAYED_CROC_HOST} --ports {ports}");
        let relay = self.spawn(&mut command(&line, self.home.path()))?;
        self.relays.push(relay);
        for port in DELAYED_CROC_PORTS {
            wait_until(&line, || TcpStream::connect((DELAYED_CROC_HOST, port)).ok())?;
            delay::start(DELAYED_CROC_HOST, port, delay::ROUND_TRIP)?;
        }
        Ok(())
    }

    /// Compression is off, since the data is random. `--no-local` keeps the sender from serving the
    /// files itself.
    pub(crate) fn croc(
        &self,
        flags: &[&str],
        is_delayed: bool,
        source: &Source,
        target: &Path,
    ) -> anyhow::Result<f64> {
        let relay = match is_delayed {
            true => format!("{}:{}", delay::HOST, DELAYED_CROC_PORTS[0]),
            false => "127.0.0.1:9009".to_owned(),
        };
        let croc = format!(
            "croc --relay {relay} --relay6 {relay} --yes --no-compress --ignore-stdin \
             --disable-clipboard"
        );
        let code = format!("{}-bench-files", 1_000 + self.next_number());
        let scratch = tempfile::tempdir()?;
        let mut send = command(&format!("{croc} send --no-local"), scratch.path());
        send.args(flags).arg(&source.path).env("CROC_SECRET", &code);
        timed(|| {
            let sender = self.spawn(&mut send)?;
            // A recipient that comes first is turned away.
            let deadline = Instant::now() + TIMEOUT;
            while !sender.output().contains("Code is") {
                ensure!(Instant::now() < deadline, "croc shows no code");
                std::thread::sleep(Duration::from_millis(2));
            }
            if is_delayed {
                // The sender shows the code before it has reached the relay.
                std::thread::sleep(delay::ROUND_TRIP);
            }
            let recipient = self.spawn(command(&croc, target).env("CROC_SECRET", &code))?;
            recipient.finish().and_then(|()| sender.finish())
        })
    }

    /// `--no-listen` on both sides makes them use the relay at once.
    pub(crate) fn wormhole(
        &self,
        route: Route,
        source: &Source,
        target: &Path,
    ) -> anyhow::Result<f64> {
        const WORMHOLE: &str =
            "wormhole --relay-url ws://127.0.0.1:4000/v1 --transit-helper tcp:127.0.0.1:4001";
        let code = format!("{}-bench-files", self.next_number());
        let listen = match route {
            Route::Direct => "--listen",
            Route::Relayed => "--no-listen",
        };
        let send = format!("{WORMHOLE} send {listen} --hide-progress --no-qr --code {code}");
        let receive = format!("{WORMHOLE} receive {listen} --hide-progress --accept-file {code}");
        timed(|| {
            let sender = self.spawn(command(&send, self.home.path()).arg(&source.path))?;
            let recipient = self.spawn(&mut command(&receive, target))?;
            recipient.finish().and_then(|()| sender.finish())
        })
    }

    fn next_number(&self) -> u32 {
        self.numbers.set(self.numbers.get() + 1);
        self.numbers.get()
    }

    fn spawn(&self, command: &mut Command) -> anyhow::Result<Peer> {
        let path = self.home.path().join(format!("log-{}", self.next_number()));
        let log = File::create(&path)?;
        command.stdout(log.try_clone()?).stderr(log);
        command
            .env("HOME", self.home.path())
            .env_remove("XDG_CONFIG_HOME");
        let name = command.get_program().to_string_lossy().into_owned();
        Ok(Peer(OwnedProcess::start(&name, command)?, path))
    }
}

fn command(line: &str, folder: &Path) -> Command {
    let mut words = line.split_whitespace();
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words).current_dir(folder).stdin(Stdio::null());
    command
}

/// What a durable relay and a durable recipient must write at least, one after the other.
pub(crate) fn synced_copies(source: &Source, target: &Path) -> anyhow::Result<f64> {
    let relay = tempfile::tempdir()?;
    timed(|| {
        for folder in [relay.path(), target] {
            let mut copy = command("cp -r --reflink=never", folder);
            ensure!(
                copy.arg(&source.path).arg(".").status()?.success(),
                "cp failed"
            );
            rustix::fs::syncfs(File::open(folder)?)?;
        }
        Ok(())
    })
}
