//! Starts and stops the measured processes, and reads their resource usage from `/proc`.
//!
//! CPU time and memory are those of a process and all its descendants, because PostgreSQL
//! serves each connection with a process of its own.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use rustix::process::{Pid, Signal, kill_process};

use crate::syncs;

/// A tick of the times in `/proc/PID/stat`, which Linux fixes at a hundredth of a second.
const TICK: Duration = Duration::from_millis(10);
/// Startup timeout.
const PATIENCE: Duration = Duration::from_secs(60);
/// How long a server may take to exit before it is killed.
const GRACE: Duration = Duration::from_secs(5);

/// A server that this process has started. Dropped, it ends with all its children.
pub(crate) struct Server {
    child: Child,
    pub(crate) probe: Probe,
}

/// Where to look for what a process uses.
#[derive(Clone, Debug)]
pub(crate) struct Probe {
    pub(crate) pid: u32,
    /// The trace of its synchronous calls, in the runs that count them.
    pub(crate) trace: Option<PathBuf>,
    /// Further processes whose time and memory count.
    pub(crate) others: Vec<u32>,
}

/// What a process tree has used so far.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Usage {
    pub(crate) cpu: Duration,
    pub(crate) resident_bytes: u64,
    pub(crate) syncs: u64,
}

/// How a server is to be started.
pub(crate) struct Start<'a> {
    /// Its name, for its log.
    pub(crate) name: &'a str,
    /// Where its log and its trace go.
    pub(crate) folder: &'a Path,
    /// Whether its synchronous calls are counted, which slows it down.
    pub(crate) is_traced: bool,
}

impl Server {
    /// Starts `command`, which is killed if this process dies.
    pub(crate) fn start(command: &Command, start: &Start<'_>) -> anyhow::Result<Self> {
        Self::start_with(command, start, Stdio::null(), None)
    }

    /// Starts `command` with its own input, and output if it is given.
    pub(crate) fn start_with(
        command: &Command,
        start: &Start<'_>,
        input: Stdio,
        output: Option<Stdio>,
    ) -> anyhow::Result<Self> {
        let trace = start
            .is_traced
            .then(|| start.folder.join(format!("{}.trace", start.name)));
        let log = File::create(start.folder.join(format!("{}.log", start.name)))?;
        let mut whole = Command::new("setpriv");
        whole.args(["--pdeathsig", "KILL", "--"]);
        if let Some(trace) = &trace {
            whole.arg("strace").args(syncs::strace_options(trace));
        }
        whole.arg(command.get_program()).args(command.get_args());
        for (name, value) in command.get_envs() {
            if let Some(value) = value {
                whole.env(name, value);
            }
        }
        let child = whole
            .stdin(input)
            .stdout(output.map_or_else(|| log.try_clone().map(Stdio::from), Ok)?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("{} can't be started", start.name))?;
        let pid = child.id();
        Ok(Self {
            child,
            probe: Probe {
                pid,
                trace,
                others: Vec::new(),
            },
        })
    }

    /// The child's ends of its pipes.
    pub(crate) fn child(&mut self) -> &mut Child {
        &mut self.child
    }

    /// Whether it still runs.
    pub(crate) fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Waits until something accepts connections on `port`.
    pub(crate) fn wait_for(&mut self, port: u16) -> anyhow::Result<()> {
        let end = Instant::now() + PATIENCE;
        while std::net::TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_err() {
            if !self.is_running() {
                bail!("ended at once");
            }
            if Instant::now() > end {
                bail!("didn't open its port");
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        Ok(())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let tree = tree(self.probe.pid);
        signal(&tree, Signal::TERM);
        let end = Instant::now() + GRACE;
        while Instant::now() < end && tree.iter().any(|pid| is_alive(*pid)) {
            // Also reaps the child, which would otherwise count as alive.
            let _ = self.child.try_wait();
            std::thread::sleep(Duration::from_millis(20));
        }
        signal(&tree, Signal::KILL);
        let _ = self.child.wait();
    }
}

fn signal(processes: &[u32], signal: Signal) {
    for pid in processes.iter().filter(|pid| is_alive(**pid)) {
        if let Some(pid) = i32::try_from(*pid).ok().and_then(Pid::from_raw) {
            let _ = kill_process(pid, signal);
        }
    }
}

fn is_alive(pid: u32) -> bool {
    Path::new("/proc").join(pid.to_string()).exists()
}

impl Probe {
    /// What this very process uses.
    pub(crate) fn own(trace: Option<PathBuf>) -> Self {
        Self {
            pid: std::process::id(),
            trace,
            others: Vec::new(),
        }
    }

    pub(crate) fn usage(&self) -> Usage {
        let mut tree = tree(self.pid);
        tree.extend(&self.others);
        // In this order, because the later readings take longer.
        Usage {
            cpu: tree.iter().copied().map(cpu).sum(),
            syncs: self.trace.as_deref().map_or(0, syncs::count),
            resident_bytes: tree.iter().copied().filter_map(resident).sum(),
        }
    }
}

/// What a line of `/proc/PID/stat` says that is of use here.
struct Stat {
    parent: u32,
    threads: u64,
    /// Its own user and system time.
    own: u64,
    /// The same of children that have ended.
    ended: u64,
}

impl Stat {
    fn read(pid: u32) -> Option<Self> {
        let text = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // The name in brackets may hold anything; fields are counted behind it.
        let fields: Vec<&str> = text.rsplit_once(')')?.1.split_whitespace().collect();
        let number = |at: usize| fields.get(at)?.parse::<u64>().ok();
        Some(Self {
            parent: u32::try_from(number(1)?).ok()?,
            threads: number(17)?,
            own: number(11)? + number(12)?,
            ended: number(13)? + number(14)?,
        })
    }
}

/// The CPU time of one process and of its children that have ended.
fn cpu(pid: u32) -> Duration {
    let Some(stat) = Stat::read(pid) else {
        return Duration::ZERO;
    };
    let of_ticks = |ticks: u64| TICK * u32::try_from(ticks).unwrap_or(u32::MAX);
    // Whole ticks would make nothing of dozens of processes that each do a little. The
    // scheduler's own account is exact, but leaves out threads that have ended.
    let exact = (stat.threads == 1).then(|| run_time(pid)).flatten();
    of_ticks(stat.ended) + exact.unwrap_or_else(|| of_ticks(stat.own))
}

/// How long the first thread of a process has run.
fn run_time(pid: u32) -> Option<Duration> {
    let text = fs::read_to_string(format!("/proc/{pid}/schedstat")).ok()?;
    let nanoseconds = text.split_whitespace().next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds))
}

/// A process and its descendants, the root first.
fn tree(root: u32) -> Vec<u32> {
    let mut children: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let Some(pid) = entry
            .file_name()
            .to_str()
            .and_then(|name| name.parse().ok())
        else {
            continue;
        };
        if let Some(stat) = Stat::read(pid) {
            children.entry(stat.parent).or_default().push(pid);
        }
    }
    let mut found = vec![root];
    let mut next = 0;
    while let Some(pid) = found.get(next) {
        found.extend(children.get(pid).into_iter().flatten());
        next += 1;
    }
    found
}

/// Resident memory with shared pages counted once. Otherwise PostgreSQL's buffers would count
/// once per process.
fn resident(pid: u32) -> Option<u64> {
    let text = fs::read_to_string(format!("/proc/{pid}/smaps_rollup")).ok()?;
    let line = text.lines().find(|line| line.starts_with("Pss:"))?;
    let kib: u64 = line.split_whitespace().nth(1)?.parse().ok()?;
    Some(kib * 1_024)
}

/// A loopback port that is currently free.
pub(crate) fn free_port() -> std::io::Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    Ok(listener.local_addr()?.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_child_belongs_to_the_tree() {
        let mut child = Command::new("sleep").arg("30").spawn().unwrap();
        assert!(tree(std::process::id()).contains(&child.id()));
        child.kill().unwrap();
        child.wait().unwrap();
    }
}
