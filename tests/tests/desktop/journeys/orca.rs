//! Orca, GNOME's screen reader, on a test's desktop. Its speech is read from its log.
//!
//! It comes from GNOME's system, because the Orca of Debian 12 doesn't speak announcements.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::Context as _;
use sealpost_tests::fixtures::desktop::Desktop;
use sealpost_tests::fixtures::gnome::start_program;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};

/// Orca runs this at its start. Without it, the log is written in blocks.
const CUSTOMIZATION: &str =
    "import orca.debug\norca.debug.debugFile.reconfigure(line_buffering=True)\n";

pub(super) struct Orca {
    _process: OwnedProcess,
    _bus: OwnedProcess,
    log: PathBuf,
}

impl Orca {
    /// Starts Orca. It reads the programs that are started on `desktop` afterwards.
    pub(super) fn start(desktop: &mut Desktop) -> anyhow::Result<Self> {
        desktop.set_variable("NO_AT_BRIDGE", "0");
        let mut launcher = Command::new("/usr/libexec/at-spi-bus-launcher");
        launcher.args(["--launch-immediately", "--a11y=1", "--screen-reader=1"]);
        desktop.place(&mut launcher).stdout(Stdio::null());
        let bus = OwnedProcess::start("the accessibility bus", &mut launcher)?;
        let mut wait = Command::new("gdbus");
        wait.args(["wait", "--session", "--timeout=30", "org.a11y.Bus"]);
        let has_bus = desktop.place(&mut wait).status()?.success();
        anyhow::ensure!(has_bus, "the accessibility bus did not start");

        let settings = desktop.folder().join("data/orca");
        fs::create_dir_all(&settings)?;
        fs::write(settings.join("orca-customizations.py"), CUSTOMIZATION)?;
        let log = desktop.folder().join("orca.log");
        // Orca logs its speech also if no speech server starts.
        desktop.set_variable("SPEECHD_CMD", "/bin/false");
        let to_log = format!("--debug-file={}", log.display());
        let orca = Self {
            _process: start_program(desktop, &["orca", "--disable=braille", &to_log])?,
            _bus: bus,
            log,
        };
        orca.until_said(0, "Screen reader on")?;
        Ok(orca)
    }

    /// Everything that Orca has said so far, in order.
    pub(super) fn speech(&self) -> Vec<String> {
        let log = fs::read(&self.log).unwrap_or_default();
        // An utterance can span lines. The settings of its voice follow it in braces.
        let utterance = |entry: &str| {
            let (text, _) = entry.split_once('{')?.0.rsplit_once('\'')?;
            Some(text.replace(['\u{2068}', '\u{2069}'], ""))
        };
        let log = String::from_utf8_lossy(&log);
        let entries = log.split("SPEECH OUTPUT: '").skip(1);
        entries.filter_map(utterance).collect()
    }

    /// Waits until Orca has handled every event that it has received.
    pub(super) fn until_idle(&self) -> anyhow::Result<()> {
        wait_until("Orca's queue to empty", || {
            let log = fs::read(&self.log).ok()?;
            let log = String::from_utf8_lossy(&log);
            let count = |entry: &str| log.matches(entry).count();
            (count("FINISHED PRIORITY") == count("EVENT MANAGER: Queued ")).then_some(())
        })
    }

    /// Waits until Orca passes letters and arrow keys on to the page instead of navigating by them.
    pub(super) fn until_focus_mode(&self) -> anyhow::Result<()> {
        let mode = || {
            self.speech()
                .into_iter()
                .rfind(|one| one.ends_with(" mode"))
        };
        wait_until("focus mode", || (mode()? == "Focus mode").then_some(()))
    }

    /// Waits until an utterance after the first `skipped` ones contains `text`.
    pub(super) fn until_said(&self, skipped: usize, text: &str) -> anyhow::Result<()> {
        let recent = || self.speech().into_iter().skip(skipped);
        let heard = wait_until("Orca's speech", || recent().find(|one| one.contains(text)));
        heard
            .map(drop)
            .with_context(|| format!("Orca said {:?}, not {text:?}", Vec::from_iter(recent())))
    }
}
