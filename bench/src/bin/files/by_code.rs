//! Files by a short code: the time beside two Python clients, and the memory for a large file.
//!
//! Each pair of clients uses its own project's servers. The limits of our transit relay are
//! lifted, because the Python relay has none.

use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_bench::group::{RUN_TIMEOUT, finish};
use sealpost_bench::source::Source;
use sealpost_bench::timing::{median, timed};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::terminal::say;

use crate::large::{GROWTH_MIB_MAX, memory_mib};
use crate::peers::{Peers, Route};
use crate::{MIB, times};

const WEB_PORT: u16 = 4_100;
const TRANSIT_PORT: u16 = 4_101;
const SAMPLE_PAUSE: Duration = Duration::from_millis(10);

/// Two command lines and their relay.
struct Pair {
    relay: RelayProcess,
    sender: Device,
    recipient: Device,
    route: Route,
}

impl Pair {
    fn new(route: Route) -> anyhow::Result<Self> {
        let [web, transit] = [WEB_PORT, TRANSIT_PORT].map(|port| format!("127.0.0.1:{port}"));
        let mut relay = RelayProcess::stopped(&[
            ("TRUESEAL_RELAY_LISTEN_WEB", web.as_str()),
            ("TRUESEAL_RELAY_TRANSIT_LISTEN", transit.as_str()),
            ("TRUESEAL_RELAY_TRANSIT_MAX_PAIR_BYTES", "1000000000000"),
            ("TRUESEAL_RELAY_TRANSIT_BYTES_PER_SECOND", "4000000000"),
        ])?;
        relay.use_default_log();
        relay.resume()?;
        for port in [WEB_PORT, TRANSIT_PORT] {
            wait_until("the relay", || {
                TcpStream::connect((Ipv4Addr::LOCALHOST, port)).ok()
            })?;
        }
        let device = || {
            let mut device = Device::bare("cli")?;
            device.use_default_log();
            anyhow::Ok(device)
        };
        Ok(Self {
            relay,
            sender: device()?,
            recipient: device()?,
            route,
        })
    }

    /// Starts the sender and the recipient, and returns them once the recipient is asked to accept.
    fn offer(&self, path: &Path, target: &Path) -> anyhow::Result<[RunningCommand; 2]> {
        let mut sending = self.start(&self.sender, &["send", "--file", &path.to_string_lossy()])?;
        let line = sending.wait_for("wormhole_code")?;
        let code = line["code"].as_str().context("there is no code")?;
        let target = target.to_string_lossy();
        let mut receiving = self.start(&self.recipient, &["receive", code, "--to", &target])?;
        receiving.wait_for("question")?;
        Ok([sending, receiving])
    }

    fn start(&self, device: &Device, arguments: &[&str]) -> anyhow::Result<RunningCommand> {
        let url = format!("http://127.0.0.1:{WEB_PORT}");
        let mut words = vec!["wormhole"];
        words.extend(arguments);
        words.extend(["--relay", url.as_str()]);
        words.extend((self.route == Route::Relayed).then_some("--no-direct"));
        device.start(&words)
    }

    fn accept(&self, receiving: &mut RunningCommand) -> anyhow::Result<()> {
        receiving.type_line("yes")?;
        let connected = receiving.wait_for("wormhole_connected")?;
        let is_direct = self.route == Route::Direct;
        ensure!(connected["direct"] == is_direct, "it took the other route");
        Ok(())
    }

    fn transfer(&self, source: &Source, target: &Path) -> anyhow::Result<f64> {
        timed(|| {
            let [mut sending, mut receiving] = self.offer(&source.path, target)?;
            self.accept(&mut receiving)?;
            finish(&mut receiving).and_then(|()| finish(&mut sending))
        })
    }

    /// Prints each process's growth in MiB, and returns the greatest and the saved path.
    ///
    /// The recipient's size before it accepts is the baseline of both clients, because the sender
    /// may have read its files by then.
    fn growth(&self, path: &Path, target: &Path) -> anyhow::Result<(f64, PathBuf)> {
        let [mut sending, mut receiving] = self.offer(path, target)?;
        let relay = self.relay.id().context("the relay isn't running")?;
        let client_mib = memory_mib(receiving.id(), "VmRSS:")?;
        let processes = [
            ("sender", sending.id(), client_mib),
            ("relay", relay, memory_mib(relay, "VmRSS:")?),
            ("recipient", receiving.id(), client_mib),
        ];
        self.accept(&mut receiving)?;
        let (mut peaks, deadline) = ([0.0; 3], Instant::now() + RUN_TIMEOUT);
        while memory_mib(receiving.id(), "VmHWM:").is_ok() {
            ensure!(Instant::now() < deadline, "the transfer timed out");
            for (peak, (_, id, _)) in peaks.iter_mut().zip(processes) {
                *peak = memory_mib(id, "VmHWM:").unwrap_or(*peak);
            }
            std::thread::sleep(SAMPLE_PAUSE);
        }
        let saved = receiving.wait_for("wormhole_saved")?;
        finish(&mut receiving).and_then(|()| finish(&mut sending))?;
        let mut growth_max = 0.0_f64;
        for (peak, (name, _, before)) in peaks.into_iter().zip(processes) {
            ensure!(peak > 0.0, "the transfer was too short to measure");
            let growth = peak - before;
            growth_max = growth_max.max(growth);
            say(&format!(
                "  {name:16} {growth:6.1} MiB growth, from {before:.1} to {peak:.1}"
            ));
        }
        let path = saved["path"].as_str().context("there is no path")?;
        Ok((growth_max, path.into()))
    }
}

/// Times both pairs of clients on both routes, and returns the goal if it was missed.
pub(crate) fn compare(
    peers: &Peers,
    source: &Source,
    rounds: u64,
) -> anyhow::Result<Option<&'static str>> {
    let (mib, mut is_slower) = (source.bytes / MIB, false);
    for (route, how) in [
        (Route::Direct, "directly"),
        (Route::Relayed, "through a transit relay"),
    ] {
        say(&format!("\nOne file of {mib} MiB by code, {how}"));
        let (mut own, mut python) = (Vec::new(), Vec::new());
        for round in 0..rounds {
            let is_first = round.is_multiple_of(2);
            for is_own in [is_first, !is_first] {
                let target = tempfile::tempdir()?;
                if is_own {
                    own.push(Pair::new(route)?.transfer(source, target.path())?);
                } else {
                    python.push(peers.wormhole(route, source, target.path())?);
                }
                source.verify(target.path())?;
            }
        }
        for (name, seconds) in [("sealpost", &own), ("wormhole", &python)] {
            say(&format!("  {name:32} {}", times(seconds, source.bytes)));
        }
        let ratio = median(&python) / median(&own);
        say(&format!(
            "  Sealpost is {ratio:.2} times as fast as wormhole (floor 1, aim 1.5)"
        ));
        is_slower |= ratio < 1.0;
    }
    Ok(is_slower.then_some("slower by code than wormhole"))
}

/// Sends a file through the transit relay, and then the folder that it is in. Returns the goal if
/// it was missed.
pub(crate) fn measure_memory(source: &Source) -> anyhow::Result<Option<&'static str>> {
    let folder = source.path.parent().context("the file is in no folder")?;
    let (mib, mut has_grown) = (source.bytes / MIB, false);
    for (kind, path) in [("file", source.path.as_path()), ("folder", folder)] {
        say(&format!("\nMemory during a {kind} of {mib} MiB by code"));
        let target = tempfile::tempdir()?;
        let (growth, saved) = Pair::new(Route::Relayed)?.growth(path, target.path())?;
        source.verify(if path == folder {
            &saved
        } else {
            target.path()
        })?;
        has_grown |= growth > GROWTH_MIB_MAX;
    }
    Ok(has_grown.then_some("a process grew by more than 64 MiB by code"))
}
