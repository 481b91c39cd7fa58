//! The clipboard and files on Wayland, in sway, whose screen is a window of the X desktop.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::session_bus::TrayHost;
use serde_json::json;

use super::computer::Computer;
use super::files::until_saved;

/// The shortcut is bound as the app tells users of Wayland to. Sway runs under another user id, and
/// the session bus accepts only the real one.
fn sway_config(user: u32) -> String {
    format!(
        "xwayland disable\n\
         default_border none\n\
         bindsym Ctrl+Mod1+c exec unshare --map-user={user} sealpost-app --send-clipboard\n\
         bindsym F10 kill\n"
    )
}

/// Starts sway, and makes it the display of every program that the desktop starts from now on.
fn start_sway(desktop: &mut Desktop) -> anyhow::Result<OwnedProcess> {
    let config = desktop.folder().join("sway.conf");
    fs::write(&config, sway_config(fs::metadata(desktop.folder())?.uid()))?;
    desktop.set_variable("GDK_BACKEND", "wayland");
    // Sway refuses to run as root.
    let mut command = Command::new("unshare");
    desktop
        .place(&mut command)
        .args(["--map-user=1000", "--map-group=1000", "sway", "--config"])
        .arg(config)
        .envs([("WLR_BACKENDS", "x11"), ("WLR_RENDERER", "pixman")])
        .stderr(Stdio::null());
    let sway = OwnedProcess::start("sway", &mut command)?;
    let socket = desktop.folder().join("run/wayland-1");
    wait_until("sway", || socket.exists().then_some(()))?;
    desktop.set_variable("WAYLAND_DISPLAY", "wayland-1");
    Ok(sway)
}

/// Starts the app without a way to the X server.
async fn open_on_wayland(desktop: Desktop) -> anyhow::Result<Computer> {
    let arguments = ["-u", "DISPLAY", "sealpost-app", "--relay-host", "127.0.0.1"];
    let log = desktop.folder().join("app.log");
    let window = AppWindow::open(&desktop, Path::new("env"), &arguments, &log).await?;
    let mut computer = Computer::watch(window, desktop).await?;
    computer.window_id = wait_until("sway's screen", || {
        computer.xdotool(&["getactivewindow"]).ok()
    })?;
    Ok(computer)
}

impl Computer {
    fn output_of(&self, program: &str, arguments: &[&str]) -> anyhow::Result<Vec<u8>> {
        let mut command = Command::new(program);
        let output = self.desktop.place(command.args(arguments)).output()?;
        ensure!(output.status.success(), "{program} failed");
        Ok(output.stdout)
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn clipboard_and_files_travel_on_wayland() -> anyhow::Result<()> {
    if sealpost_testkit::skip::without_namespaces() {
        return Ok(());
    }
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.prefer_programs_in(Program::App.built()?.parent().context("no folder")?);
    let tray = TrayHost::start(&desktop)?;
    let _sway = start_sway(&mut desktop)?;
    let laptop = open_on_wayland(desktop).await?;
    tray.until_icon()?;
    let (group, guest) = laptop.host_for_command_line().await?;
    let member = laptop.in_group(&group, "/members/0/id").await?;
    let opt_in =
        json!({ "group": group, "sender": { "member": member, "phone": null }, "on": true });
    laptop.window.invoke("set_clipboard_sender", opt_in).await?;
    let saved = guest.folder().join("saved");
    fs::create_dir(&saved)?;
    let mut tail = guest.start(&["tail", "--save-to", &saved.to_string_lossy()])?;

    // A screenshot leaves by the compositor's shortcut, with the window closed.
    let screenshot = laptop.home().join("screenshot.png");
    laptop.output_of("grim", &[&screenshot.to_string_lossy()])?;
    laptop.xdotool(&["key", "F10"])?;
    laptop.until("document.hidden").await?;
    let mut command = Command::new("wl-copy");
    command
        .args(["--foreground", "--type", "image/png"])
        .stdin(fs::File::open(&screenshot)?);
    let _clipboard = OwnedProcess::start("wl-copy", laptop.desktop.place(&mut command))?;
    wait_until("the clipboard", || {
        laptop.output_of("wl-paste", &["--type", "image/png"]).ok()
    })?;
    laptop.xdotool(&["key", "ctrl+alt+c"])?;
    let received = saved.join("Pasted image.png");
    until_saved(&received)?;
    assert!(image::open(received)?.into_rgb8() == image::open(screenshot)?.into_rgb8());

    // The answer lands on the clipboard.
    guest.run_well(&["send", "Größe: 42", "--wait", "60"])?;
    wait_until("the answer on the clipboard", || {
        let pasted = laptop.output_of("wl-paste", &["--no-newline"]).ok()?;
        (pasted == "Größe: 42".as_bytes()).then_some(())
    })?;

    // A path brings the window back with the keyboard in the preview.
    let file = laptop.home().join("ticket.pdf");
    write_random(&file, 10_000)?;
    laptop.output_of("sealpost-app", &[&file.to_string_lossy()])?;
    laptop.until_attached(1).await?;
    laptop.until("document.hasFocus()").await?;
    laptop.check_fit("preview").await?;
    laptop.keys("Return").await?;
    until_saved(&saved.join("ticket.pdf"))?;
    assert_eq!(digest(&saved.join("ticket.pdf"))?, digest(&file)?);
    tail.terminate()?;
    laptop.finish().await
}
