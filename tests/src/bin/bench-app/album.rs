//! Memory while a very large album is scrolled through, in a profile of its own.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use sealpost_tests::desktop::{Desktop, Keychain};
use sealpost_tests::driver::AppWindow;
use sealpost_tests::photo::write_photos;
use serde_json::json;

use crate::page::last_position;
use crate::usage::Memory;
use crate::{ARRIVAL_PATIENCE, Stage, number, report, until};

/// How many photos the album has, unless `PHOTOS` says otherwise.
const PHOTOS: u64 = 1_000;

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

const PAGE_UP: &str = r#"
    const list = document.querySelector('[data-testid="messages"]');
    list.scrollTop -= list.clientHeight * 0.9;
    requestAnimationFrame(() => requestAnimationFrame(() => arguments[0](true)));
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
    let samples = scroll_to_first_photo(&window, photos).await?;
    let peaks = samples.chunks(samples.len().div_ceil(4));
    let peaks = peaks.map(|quarter| format!("{:.0}", quarter.iter().copied().fold(0.0, f64::max)));
    report(
        &format!("memory, scrolling through {photos} photos"),
        format!(
            "peaks of each quarter: {} MiB of all (PSS)",
            Vec::from_iter(peaks).join(", ")
        ),
        "no growth",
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
    until("the album", ARRIVAL_PATIENCE, are_there).await?;
    window.close()
}

/// Returns the memory of all processes after each page.
async fn scroll_to_first_photo(window: &AppWindow, photos: u16) -> anyhow::Result<Vec<f64>> {
    let mut samples = Vec::new();
    loop {
        let names = window
            .run_until("sharp photos", SHARP_PHOTOS, vec![])
            .await?;
        samples.push(Memory::of(window.app_id())?.of_all);
        if names.get(0).context("no photo")? == "IMG_0001.jpg" {
            return Ok(samples);
        }
        ensure!(samples.len() <= photos.into(), "the list doesn't scroll");
        window.run_async(PAGE_UP).await?;
    }
}
