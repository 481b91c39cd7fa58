//! `make bench NAME=idle`: the relay's cost with idle devices, a burst of connects and a full
//! store.
//!
//! Each part starts the real relay program on an empty folder and measures it from outside:
//! memory and CPU time from the kernel, and file sizes from the disk. A session's memory is the
//! growth of the process's private memory, so it excludes the kernel's socket buffers.
//!
//! The devices run in this process, on the same cores.

mod devices;
mod files;
mod process;
mod sessions;
mod table;
mod waiting;

use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use self::table::Table;

/// Devices that are connected at the same time.
const DEVICES: usize = 10_000;

/// File descriptors needed besides the connections: database, WAL and standard streams.
const OTHER_FILES: u64 = 200;

/// Timeout for steps that should take seconds.
const PATIENCE: Duration = Duration::from_secs(90);

/// Measures everything and prints the table.
///
/// # Errors
///
/// Fails if something can't be measured. A missed goal is not an error.
pub fn run() -> Result<()> {
    raise_file_limit()?;
    let program = std::env::current_exe()?;
    let folder = program.parent().context("a program lies in a folder")?;
    let relay = folder.join("sealpost-relay");
    ensure!(
        relay.exists(),
        "{} is missing; `make bench NAME=idle` builds it",
        relay.display()
    );
    let runtime = tokio::runtime::Runtime::new()?;
    let table = runtime.block_on(measure(&relay, folder))?;
    runtime.shutdown_background();
    table.print(&mut io::stdout().lock())?;
    Ok(())
}

async fn measure(relay: &Path, folder: &Path) -> Result<Table> {
    let mut table = Table::default();
    sessions::measure_idle(relay, folder, &mut table).await?;
    sessions::measure_storm(relay, folder, &mut table).await?;
    files::measure(relay, folder, &mut table).await?;
    waiting::measure(relay, folder, &mut table).await?;
    Ok(table)
}

/// Prints a progress line.
fn tell(text: &str) -> Result<()> {
    Ok(writeln!(io::stderr().lock(), "bench-idle: {text}")?)
}

/// Both this process and the relay need a file for each connection; the relay inherits the
/// limit and raises its own.
fn raise_file_limit() -> Result<()> {
    let needed = DEVICES as u64 + OTHER_FILES;
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    if let Some(maximum) = maximum.filter(|maximum| *maximum < needed) {
        bail!(
            "this user may open {maximum} files and {DEVICES} connections need {needed}: raise \
             the hard limit (`ulimit -Hn`, or nofile in /etc/security/limits.conf)"
        );
    }
    let raised = Rlimit {
        current: maximum,
        maximum,
    };
    setrlimit(Resource::Nofile, raised).context("the limit of open files can't be raised")
}
