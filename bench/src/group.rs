//! A new relay and a group on it, with the programs' default settings.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};

use crate::delay;
use crate::source::Source;
use crate::timing::timed;

/// A run that takes longer has failed.
pub const RUN_TIMEOUT: Duration = Duration::from_secs(300);

/// A build of the command line and the relay.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Build<'a> {
    /// This checkout.
    #[default]
    Current,
    /// The baseline, which `scripts/bench` puts beside the benchmark.
    Release,
    /// The programs in a folder, given by its absolute path.
    Folder(&'a Path),
}

impl Build<'_> {
    /// Returns the path of one of the build's programs.
    ///
    /// # Errors
    ///
    /// The program is missing.
    pub fn path(self, program: Program) -> anyhow::Result<PathBuf> {
        let name = program.file_name();
        let path = match self {
            Self::Current => program.built()?,
            Self::Release => std::env::current_exe()?.with_file_name(format!("{name}-0.3")),
            Self::Folder(folder) => folder.join(name),
        };
        ensure!(
            path.exists(),
            "{} is missing; run the benchmark with `make bench`",
            path.display()
        );
        Ok(path)
    }
}

/// Which programs run, and how they reach their relay.
#[derive(Clone, Copy, Default)]
pub struct Setup<'a> {
    /// The programs.
    pub build: Build<'a>,
    /// Further variables for the relay.
    pub relay_settings: &'a [(&'a str, &'a str)],
    /// Whether the relay is [a long round trip](delay::ROUND_TRIP) away.
    pub is_delayed: bool,
}

/// Paired devices and their running relay.
pub struct Group {
    /// The relay, which stores files.
    pub relay: RelayProcess,
    /// The founder.
    pub sender: Device,
    /// The other members.
    pub recipients: Vec<Device>,
}

impl Group {
    /// Creates a group with the current programs.
    ///
    /// # Errors
    ///
    /// A program fails.
    pub fn new(recipients: usize) -> anyhow::Result<Self> {
        Self::with(recipients, Setup::default())
    }

    /// Creates a group as `setup` describes it.
    ///
    /// # Errors
    ///
    /// A program is missing or fails.
    pub fn with(recipients: usize, setup: Setup<'_>) -> anyhow::Result<Self> {
        let mut relay = RelayProcess::stopped(&FILES_ON)?;
        relay.configure(setup.relay_settings);
        relay.use_program(&setup.build.path(Program::Relay)?);
        relay.use_default_log();
        relay.resume()?;
        let device = |number| {
            let mut device = Device::bare("cli")?;
            device.use_program(&setup.build.path(Program::Client)?);
            let name = format!("Device {number}");
            device.run_well(&["init", "--name", &name, "--key-store", "file"])?;
            device.use_default_log();
            anyhow::Ok(device)
        };
        let address = match setup.is_delayed {
            true => delayed_address(&relay)?,
            false => relay.address()?,
        };
        let sender = device(0)?;
        sender.run_well(&["group", "new", "Bench", "--relay", &address])?;
        let recipients: Vec<_> = (1..=recipients).map(device).collect::<Result<_, _>>()?;
        for recipient in &recipients {
            admit(&sender, recipient)?;
        }
        // Takes the admissions out of the inboxes.
        for device in recipients.iter().chain([&sender]) {
            device.run_well(&["files"])?;
        }
        Ok(Self {
            relay,
            sender,
            recipients,
        })
    }

    /// Sends `source` to all recipients, which save it in `targets`. Returns the seconds.
    ///
    /// # Errors
    ///
    /// A command fails.
    pub fn transfer(&self, source: &Source, targets: &[&Path]) -> anyhow::Result<f64> {
        timed(|| {
            let mut commands = vec![self.send(source)?];
            for (recipient, target) in self.recipients.iter().zip(targets) {
                let target = target.to_string_lossy();
                commands.push(recipient.start(&["tail", "--save-to", &target, "--count", "1"])?);
            }
            commands.iter_mut().try_for_each(finish)
        })
    }

    /// Starts to send `source`.
    ///
    /// # Errors
    ///
    /// The command can't be started.
    pub fn send(&self, source: &Source) -> anyhow::Result<RunningCommand> {
        self.sender
            .start(&["send", "--file", &source.path.to_string_lossy()])
    }

    /// The bytes of chunks that the relay has received.
    ///
    /// # Errors
    ///
    /// The relay's metrics can't be read.
    pub fn uploaded_bytes(&self) -> anyhow::Result<u64> {
        let health = (Ipv4Addr::LOCALHOST, self.relay.ports()[2]);
        let mut stream = TcpStream::connect(health)?;
        stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n")?;
        let mut page = String::new();
        stream.read_to_string(&mut page)?;
        let name = "sealpost_relay_file_received_bytes_total ";
        let value = page.lines().find_map(|line| line.strip_prefix(name));
        Ok(value.context("the relay doesn't count chunks")?.parse()?)
    }
}

/// Puts the delaying proxy in front of a relay, and returns the address that leads through it.
fn delayed_address(relay: &RelayProcess) -> anyhow::Result<String> {
    let [receive, push, _] = relay.ports();
    let mut command = relay.command(&["address", "--host", delay::HOST]);
    for (flag, port) in [("--receive-port", receive), ("--push-port", push)] {
        delay::start(Ipv4Addr::LOCALHOST, port, delay::ROUND_TRIP)?;
        command.arg(flag).arg(port.to_string());
    }
    let output = command.output()?;
    ensure!(output.status.success(), "the relay printed no address");
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

/// Waits until a command has exited.
///
/// # Errors
///
/// It fails or hangs.
pub fn finish(command: &mut RunningCommand) -> anyhow::Result<()> {
    while command.next(RUN_TIMEOUT)?.is_some() {}
    ensure!(command.wait()?.success(), "{:?}", command.error()?);
    Ok(())
}
