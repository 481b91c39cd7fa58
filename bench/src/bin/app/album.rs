//! Memory while a very large album is scrolled through, in a profile of its own.

use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::photo::write_photos;
use serde_json::json;

use crate::page::last_position;
use crate::usage::Memory;
use crate::{ARRIVAL_TIMEOUT, Stage, number, report, until};

/// How many photos the album has, unless `PHOTOS` says otherwise.
const PHOTOS: u64 = 1_000;

/// How often the list is scrolled from one end to the other. WebKit collects its garbage rarely.
const PASSES: usize = 10;

const PHOTO_WIDTH: u16 = 2_000;

/// Returns the names of the photos on the screen, once all of them are sharp.
const SHARP_PHOTOS: &str = r#"
    const list = document.querySelector('[data-testid="messages"]').getBoundingClientRect();
    const tiles = [...document.querySelectorAll('[data-testid="album-photo"]')].filter((tile) => {
        const box = tile.getBoundingClientRect();
        return box.bottom > list.top && box.top < list.bottom;
    });
    const areSharp = tiles.every((tile) => tile.querySelector('[data-sharp="true"]') !== null);
    return tiles.length > 0 && areSharp && tiles.map((tile) => tile.dataset.name);
"#;

/// Scrolls by a page, in the direction of the first argument's sign.
const TURN_PAGE: &str = r#"
    const list = document.querySelector('[data-testid="messages"]');
    list.scrollTop += list.clientHeight * 0.9 * arguments[0];
    requestAnimationFrame(() => requestAnimationFrame(() => arguments[1](true)));
"#;

pub(crate) async fn measure(app: PathBuf) -> anyhow::Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.leave_renderer_open();
    let stage = Stage { desktop, app };
    let photos = u16::try_from(number("PHOTOS", PHOTOS))?;
    send_album(&stage, photos).await?;

    // A new process has none of the memory that sending took.
    let window = stage.open().await?;
    window.click("group").await?;
    window.element("album-photo").await?;
    let mut sizes = vec![Memory::of(window.app_id())?.of_all];
    for (direction, target) in [(-1, 1), (1, photos)].into_iter().cycle().take(PASSES) {
        sizes.push(scroll_to(&window, direction, target).await?);
    }
    let sizes = Vec::from_iter(sizes.iter().map(|mib| format!("{mib:.0}"))).join(", ");
    report(
        &format!("memory, scrolling through {photos} photos"),
        format!("at first, and the peak of each pass: {sizes} MiB (PSS)"),
        "levels off",
    );
    window.close()
}

/// Repeats a few drawings. Each is a transfer of its own, so the app can't share their memory.
fn write_album(folder: &Path, photos: u16) -> anyhow::Result<Vec<PathBuf>> {
    let drawings = write_photos(&folder.join("drawings"), 3, PHOTO_WIDTH)?;
    let copy = |(number, drawing): (u16, &PathBuf)| {
        let path = folder.join(format!("IMG_{number:04}.jpg"));
        std::fs::copy(drawing, &path)?;
        Ok(path)
    };
    (1..=photos)
        .zip(drawings.iter().cycle())
        .map(copy)
        .collect()
}

async fn send_album(stage: &Stage, photos: u16) -> anyhow::Result<()> {
    let files = write_album(&stage.desktop.folder().join("camera"), photos)?;
    let window = stage.open().await?;
    window.element("device-name").await?;
    let group = json!({ "deviceName": "Anna", "relay": { "kind": "thisComputer" } });
    window.invoke("start_group", group).await?;
    window.click("group").await?;
    ensure!(
        stage.command().args(files).status()?.success(),
        "the files were refused"
    );
    window.click("attach-send").await?;
    let are_there = async || Ok(last_position(&window).await? >= photos.into());
    until("the album", ARRIVAL_TIMEOUT, are_there).await?;
    window.close()
}

/// Scrolls until the photo with the number `target` is seen, and returns the peak memory on the way.
async fn scroll_to(window: &AppWindow, direction: i8, target: u16) -> anyhow::Result<f64> {
    let (target, mut peak) = (json!(format!("IMG_{target:04}.jpg")), 0.0_f64);
    let begin = Instant::now();
    loop {
        let names = window
            .run_until("sharp photos", SHARP_PHOTOS, vec![])
            .await?;
        peak = peak.max(Memory::of(window.app_id())?.of_all);
        if names.as_array().context("no photo")?.contains(&target) {
            return Ok(peak);
        }
        ensure!(begin.elapsed() < ARRIVAL_TIMEOUT, "the list doesn't scroll");
        window
            .client()
            .execute_async(TURN_PAGE, vec![json!(direction)])
            .await?;
    }
}
