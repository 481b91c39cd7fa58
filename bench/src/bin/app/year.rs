//! Starting the app with a year of photos and texts, and with the same group before any message.
//!
//! The profiles are the recipient's from `make bench NAME=year`. Their relay isn't running.

use std::path::Path;
use std::time::Instant;

use anyhow::Result;
use sealpost_bench::timing::{median, summary};
use sealpost_testkit::template::copy_folder;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::program::workspace_folder;

use super::{SETTLING, Stage, report};

const STARTS: usize = 5;

pub(crate) async fn measure(app: &Path) -> Result<()> {
    let cache = workspace_folder().join("target/year");
    let [empty, year] = ["0", "5000"].map(|photos| cache.join(photos).join("recipient/cli"));
    let what = "warm start with a year's profile";
    if !empty.is_dir() || !year.is_dir() {
        report(what, "not measured: run `make bench NAME=year` first", "-");
        return Ok(());
    }
    let empty = start_seconds(app, &empty).await?;
    report("warm start with an empty profile", summary(&empty), "-");
    let year = start_seconds(app, &year).await?;
    let ratio = median(&year) / median(&empty);
    let times = format!("{}, {ratio:.2} times as long", summary(&year));
    report(what, times, "as with an empty one");
    Ok(())
}

/// Times the starts with a copy of `profile`, after a first start that upgrades it.
async fn start_seconds(app: &Path, profile: &Path) -> Result<Vec<f64>> {
    let mut stage = Stage {
        app: app.to_owned(),
        desktop: Desktop::start(Keychain::Unlocked)?,
    };
    stage.desktop.leave_renderer_open();
    copy_folder(profile, &stage.desktop.folder().join("profiles/default"))?;
    let window = stage.open().await?;
    window.element("group").await?;
    tokio::time::sleep(SETTLING).await;
    window.close()?;

    let mut seconds = Vec::new();
    for _ in 0..STARTS {
        let start = Instant::now();
        let window = stage.open().await?;
        window.element("group").await?;
        seconds.push(start.elapsed().as_secs_f64());
        window.close()?;
    }
    Ok(seconds)
}
