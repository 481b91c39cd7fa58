//! The page is drawn: by the renderer that the app chooses, and after its process was killed, as
//! a system without memory does.
//!
//! WebDriver goes with the page, so this looks at the screen: what a person sees.

use std::collections::HashSet;
use std::fs::File;
use std::path::Path;
use std::process::Command;

use anyhow::Context as _;
use image::RgbImage;
use rustix::process::{Pid, Signal, kill_process};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::process::{OwnedProcess, child_of, wait_until};

use super::stage::Stage;

/// Points of the screen, in a thousand, that may differ between two pictures of one page: the
/// cursor blinks.
const DIFFERENCE_MAX: usize = 5;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_page_whose_process_was_killed_is_drawn_again() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked).unwrap();
    let app = stage.start(&[]).unwrap();
    stage.until_on_screen(true).unwrap();
    let before = until_still(&stage, "the first screen", shows_first_screen).unwrap();
    for _ in 0..2 {
        let page = page_of(app.id()).unwrap();
        kill_process(page, Signal::KILL).unwrap();
        wait_until("another process that draws", || {
            page_of(app.id()).filter(|&other| other != page)
        })
        .unwrap();
        until_still(&stage, "the same page", |now| is_alike(&before, now)).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_renderer_that_the_app_chooses_draws_and_imitates_no_graphics_card() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut stage = Stage::set(Keychain::Unlocked).unwrap();
    stage.desktop.leave_renderer_open();
    let app = stage.start(&[]).unwrap();
    stage.until_on_screen(true).unwrap();
    until_still(&stage, "the page is drawn", has_letters).unwrap();
    let loaded = std::fs::read_to_string(format!("/proc/{}/maps", app.id())).unwrap();
    let may_have_card = ["/dev/dri", "/dev/dxg", "/sys/module/nvidia"]
        .iter()
        .any(|sign| Path::new(sign).exists());
    assert!(may_have_card || !loaded.contains("libLLVM"));
}

/// Without a graphics card the other renderer is the first, so the app is shown the sign of one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_page_that_the_first_renderer_does_not_draw_is_drawn_by_the_other() {
    const WITH_CARD: &str = r#"
        set -e
        cd "$XDG_RUNTIME_DIR"
        mkdir dev
        mount --rbind /dev dev
        mount -t tmpfs tmpfs /dev
        ln -s "$PWD"/dev/* /dev
        touch /dev/dxg
        if [ -e /sys/module/nvidia ]; then mount -t tmpfs tmpfs /sys/module; fi
        exec "$0" "$@"
    "#;
    if sealpost_testkit::skip::without_namespaces() {
        return;
    }
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut stage = Stage::set(Keychain::Unlocked).unwrap();
    stage.desktop.leave_renderer_open();
    let app = stage.command(&[]);
    let log = stage.desktop.folder().join("app.log");
    let mut command = Command::new("unshare");
    stage
        .desktop
        .place(&mut command)
        .args(["--map-current-user", "--keep-caps", "--mount"])
        .args(["sh", "-c", WITH_CARD])
        .arg(app.get_program())
        .args(app.get_args())
        .stderr(File::create(&log).unwrap());
    let mut app = OwnedProcess::start("the app", &mut command).unwrap();
    wait_until("the other renderer", || {
        let page = page_of(app.id());
        let environment = std::fs::read(format!("/proc/{}/environ", app.id())).ok()?;
        if String::from_utf8_lossy(&environment).contains("WEBKIT_DISABLE_DMABUF_RENDERER=1") {
            return Some(());
        }
        // As a bad driver would, again and again.
        kill_process(page?, Signal::KILL).ok()?;
        None
    })
    .unwrap();
    // On a slow machine the window may be found empty before there is a page to kill.
    let log = std::fs::read_to_string(log).unwrap();
    assert!(
        log.contains("GiveUp") || log.contains("stays empty"),
        "{log}"
    );
    until_still(&stage, "the page is drawn", has_letters).unwrap();
    // It is the one app of its profile again.
    stage.start_again(&[]).unwrap();
    assert!(app.terminate(TIMEOUT).unwrap().success());
}

/// The smooth edges of letters have more shades than an empty window with its frame.
fn has_letters(picture: &RgbImage) -> bool {
    const SHADES_MIN: usize = 700;
    let shades: HashSet<_> = runs(pixels(picture)).map(|run| run[0]).collect();
    shades.len() >= SHADES_MIN
}

/// The page's process, once it talks to the app: WebKit aborts an app whose page dies earlier.
fn page_of(app: u32) -> Option<Pid> {
    let page = child_of(app, |program: &Path| program.ends_with("WebKitWebProcess"))?;
    let threads = std::fs::read_dir(format!("/proc/{}/task", page.as_raw_nonzero())).ok()?;
    threads
        .flatten()
        .filter_map(|thread| std::fs::read_to_string(thread.path().join("comm")).ok())
        .any(|name| name.contains("ReceiveQueue"))
        .then_some(page)
}

/// Waits for a picture of the screen in which something is so, twice in a row.
fn until_still(
    stage: &Stage,
    what: &str,
    is_so: impl Fn(&RgbImage) -> bool,
) -> anyhow::Result<RgbImage> {
    let mut last: Option<RgbImage> = None;
    wait_until(what, || {
        let now = picture(stage).ok().filter(&is_so);
        let before = std::mem::replace(&mut last, now);
        let now = last.as_ref()?;
        before
            .is_some_and(|before| is_alike(&before, now))
            .then(|| now.clone())
    })
}

fn picture(stage: &Stage) -> anyhow::Result<RgbImage> {
    let mut command = Command::new("import");
    let output = stage
        .desktop
        .place(&mut command)
        .args(["-silent", "-window", "root", "png:-"])
        .output()?;
    let picture = image::load_from_memory(&output.stdout).context("this is no picture")?;
    Ok(picture.to_rgb8())
}

fn is_alike(one: &RgbImage, other: &RgbImage) -> bool {
    let differing = pixels(one)
        .iter()
        .zip(pixels(other))
        .filter(|(one, other)| one != other);
    one.dimensions() == other.dimensions()
        && in_a_thousand(differing.count(), one) <= DIFFERENCE_MAX
}

/// The first screen has many lines of text; an empty window and the spinner before it have few.
fn shows_first_screen(picture: &RgbImage) -> bool {
    const TEXT_ROWS_MIN: usize = 100;
    const RUNS_IN_TEXT_MIN: usize = 40;
    let rows = pixels(picture).chunks(picture.width() as usize);
    let text = rows.filter(|row| runs(row).count() > RUNS_IN_TEXT_MIN);
    text.count() >= TEXT_ROWS_MIN
}

/// Neighbouring pixels of one colour. Hashing each pixel takes seconds in an unoptimised build.
fn runs(pixels: &[[u8; 3]]) -> impl Iterator<Item = &[[u8; 3]]> {
    pixels.chunk_by(|one, next| one == next)
}

fn pixels(picture: &RgbImage) -> &[[u8; 3]] {
    picture.as_raw().as_chunks().0
}

fn in_a_thousand(points: usize, picture: &RgbImage) -> usize {
    points * 1_000 / picture.pixels().len()
}
