//! What the app frees in the tray, and how long it takes to come back.

use std::fs::File;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::ensure;
use sealpost_tests::fixtures::process::{OwnedProcess, child_of};
use sealpost_tests::fixtures::session_bus::TrayHost;

use crate::usage::Memory;
use crate::{SETTLING, Stage, TIMEOUT, report, until};

const ROUNDS: usize = 3;

/// The app logs this when its page has drawn a conversation.
const GROUP_IS_SHOWN: &str = "shows_group=true";

struct Round {
    start_s: f64,
    reopen_s: f64,
    open_mib: f64,
    tray_mib: f64,
}

pub(crate) async fn measure(stage: &Stage, tray: &TrayHost) -> anyhow::Result<()> {
    let mut rounds = Vec::new();
    for _ in 0..ROUNDS {
        rounds.push(round(stage, tray).await?);
    }
    let median = |value: fn(&Round) -> f64| {
        let mut values = Vec::from_iter(rounds.iter().map(value));
        values.sort_by(f64::total_cmp);
        values.get(ROUNDS / 2).copied().unwrap_or(f64::NAN)
    };
    let (open, in_tray) = (median(|it| it.open_mib), median(|it| it.tray_mib));
    let share = in_tray / open * 100.0;
    let memory = format!("{in_tray:.0} of {open:.0} MiB (PSS): {share:.0} %");
    report("memory in the tray, of the open window's", memory, "60 %");
    let (start, reopen) = (median(|it| it.start_s), median(|it| it.reopen_s));
    let time = format!(
        "{reopen:.2} s, a warm start {start:.2} s: {:.2} times",
        reopen / start
    );
    report("reopen from the tray to the conversation", time, "1 time");
    Ok(())
}

async fn round(stage: &Stage, tray: &TrayHost) -> anyhow::Result<Round> {
    let log = stage.desktop.folder().join("tray.log");
    let mut command = stage.command();
    command
        .args(["--log-level", "debug"])
        .stderr(File::create(&log)?);
    let begin = Instant::now();
    let mut app = OwnedProcess::start("sealpost-app", &mut command)?;
    let start_s = until_group_is_shown(&log, 0, begin).await?;
    tokio::time::sleep(SETTLING).await;
    let open_mib = Memory::of(app.id())?.of_all;

    let mut close = Command::new("xdotool");
    ensure!(
        stage
            .desktop
            .place(close.args(["key", "alt+F4"]))
            .status()?
            .success()
    );
    let web_process = || child_of(app.id(), |program| program.ends_with("WebKitWebProcess"));
    until("the web view to be freed", 2 * TIMEOUT, async || {
        Ok(web_process().is_none())
    })
    .await?;
    tokio::time::sleep(SETTLING).await;
    let tray_mib = Memory::of(app.id())?.of_all;

    let (earlier, begin) = (times_shown(&log)?, Instant::now());
    tray.choose("Show Sealpost")?;
    let reopen_s = until_group_is_shown(&log, earlier, begin).await?;
    app.terminate(TIMEOUT)?;
    Ok(Round {
        start_s,
        reopen_s,
        open_mib,
        tray_mib,
    })
}

fn times_shown(log: &Path) -> anyhow::Result<usize> {
    Ok(std::fs::read_to_string(log)?
        .matches(GROUP_IS_SHOWN)
        .count())
}

/// Returns the seconds from `begin` until the group is shown more than `earlier` times.
async fn until_group_is_shown(log: &Path, earlier: usize, begin: Instant) -> anyhow::Result<f64> {
    while times_shown(log)? <= earlier {
        ensure!(begin.elapsed() < TIMEOUT, "the group was never shown");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(begin.elapsed().as_secs_f64())
}
