//! Real input to a [`Computer`]: pointer, keyboard, clipboard and drag and drop.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use serde_json::json;

use super::computer::Computer;

pub(super) const LEFT_BUTTON: &str = "1";
pub(super) const RIGHT_BUTTON: &str = "3";
pub(super) const WHEEL_UP: &str = "4";
pub(super) const WHEEL_DOWN: &str = "5";

/// A point at which the wheel scrolls the open panel.
pub(super) const IN_PANEL: Point = [940, 340];

/// A point of the settings page at which the wheel scrolls it.
pub(super) const IN_SETTINGS: Point = [620, 300];

const CLICK_ATTEMPTS: usize = 3;
const WHEEL_TURNS_MAX: usize = 100;

/// The centre of the last matching element that is enabled, on the screen and uncovered.
const CENTRE: &str = "(what) => shown(what).filter((one) => !one.disabled && isOnScreen(one)).flatMap((one) => {
    const box = one.getBoundingClientRect();
    const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
    return one.contains(document.elementFromPoint(x, y)) ? [[x, y].map((at) => Math.round(at * devicePixelRatio))] : [];
}).at(-1)";

/// Returns after the page has handled the input so far and drawn the result.
const TWO_FRAMES: &str = "const done = arguments[0]; \
    setTimeout(() => requestAnimationFrame(() => requestAnimationFrame(() => done(true))), 30)";

/// A position in the window, in pixels.
pub(super) type Point = [u32; 2];

impl Computer {
    /// Turns the wheel at `point` until an element is on the screen.
    pub(super) async fn scroll_to(&self, what: &str, point: Point) -> anyhow::Result<()> {
        let look = format!("({CENTRE})({}) ?? null", json!(what));
        for _ in 0..WHEEL_TURNS_MAX {
            if !self.eval(&look).await?.is_null() {
                return Ok(());
            }
            self.press_at(point, WHEEL_DOWN).await?;
        }
        bail!("scrolling doesn't show {what}")
    }

    /// Clicks an element once. Content that arrives may move it at any moment, so a click that
    /// begins or ends beside it is discarded and aimed again.
    pub(super) async fn click(&mut self, what: &str) -> anyhow::Result<()> {
        self.clicks += 1;
        for _ in 0..CLICK_ATTEMPTS {
            self.eval(&format!("aim = {}", json!({ "what": what })))
                .await?;
            self.press(what, LEFT_BUTTON).await?;
            if self.eval("[aim?.missed, aim = null][0]").await? != true {
                return Ok(());
            }
        }
        bail!("{what} keeps moving away from the pointer")
    }

    /// Presses a mouse button, or turns the wheel, over an element.
    pub(super) async fn press(&self, what: &str, button: &str) -> anyhow::Result<()> {
        let point = self.centre(what).await?;
        self.press_at(point, button).await
    }

    pub(super) async fn hover(&self, what: &str) -> anyhow::Result<()> {
        self.move_to(self.centre(what).await?)?;
        self.until_drawn().await
    }

    pub(super) async fn press_at(&self, point: Point, button: &str) -> anyhow::Result<()> {
        self.move_to(point)?;
        self.xdotool(&["click", button])?;
        self.until_drawn().await
    }

    /// Presses keys one after the other, such as `ctrl+a Return`.
    pub(super) async fn keys(&self, keys: &str) -> anyhow::Result<()> {
        let arguments: Vec<&str> = std::iter::once("key").chain(keys.split(' ')).collect();
        self.xdotool(&arguments)?;
        self.until_drawn().await
    }

    /// Types a text. A line break is the Enter key.
    pub(super) async fn type_text(&self, text: &str) -> anyhow::Result<()> {
        self.xdotool(&["type", "--", &text.replace('\n', "\r")])?;
        self.until_drawn().await
    }

    /// Replaces the text of a field.
    pub(super) async fn fill(&mut self, field: &str, text: &str) -> anyhow::Result<()> {
        self.click(field).await?;
        let has_focus = format!("shown({}).includes(document.activeElement)", json!(field));
        self.until(&has_focus).await?;
        self.keys("ctrl+a").await?;
        let (typed, rest) = text.split_at(text.find('\n').unwrap_or(text.len()));
        self.type_text(typed).await?;
        // WebKit queues keys and clicks separately, so a click could overtake the last keys.
        let has_text = format!("document.activeElement.value === {}", json!(typed));
        self.until(&has_text).await?;
        match rest.is_empty() {
            true => Ok(()),
            false => self.type_text(rest).await,
        }
    }

    pub(super) async fn resize(&self, [width, height]: Point) -> anyhow::Result<()> {
        let (width, height) = (width.to_string(), height.to_string());
        self.xdotool(&["windowsize", &self.window_id, &width, &height])?;
        self.xdotool(&["windowmove", &self.window_id, "150", "50"])?;
        self.until_drawn().await
    }

    /// Puts `bytes` on the clipboard as `mime_type`, for as long as the returned process lives.
    pub(super) fn copy(&self, mime_type: &str, bytes: &[u8]) -> anyhow::Result<OwnedProcess> {
        let file = self.desktop.folder().join("clipboard");
        std::fs::write(&file, bytes)?;
        let mut command = self.xclip(mime_type);
        command
            .arg("-quiet")
            .arg(file)
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        let owner = OwnedProcess::start("xclip", &mut command)?;
        wait_until("the clipboard", || {
            (self.clipboard(mime_type) == bytes).then_some(())
        })?;
        Ok(owner)
    }

    pub(super) async fn paste(&self, text: &str) -> anyhow::Result<OwnedProcess> {
        let owner = self.copy("UTF8_STRING", text.as_bytes())?;
        self.keys("ctrl+v").await?;
        Ok(owner)
    }

    pub(super) fn until_copied(&self, text: &str) -> anyhow::Result<()> {
        wait_until("the copied text", || {
            (self.clipboard("UTF8_STRING") == text.as_bytes()).then_some(())
        })
    }

    pub(super) fn clipboard(&self, mime_type: &str) -> Vec<u8> {
        let output = self.xclip(mime_type).arg("-out").output();
        output.map(|output| output.stdout).unwrap_or_default()
    }

    fn xclip(&self, mime_type: &str) -> Command {
        let mut command = Command::new("xclip");
        self.desktop
            .place(&mut command)
            .args(["-selection", "clipboard", "-target", mime_type]);
        command
    }

    /// Drags a file from another program's window and drops it on an element.
    pub(super) async fn drop_file(&self, file: &Path, what: &str) -> anyhow::Result<()> {
        self.drop_item(file.as_os_str(), what).await
    }

    /// The same for an absolute path or a link.
    pub(super) async fn drop_item(&self, item: &OsStr, what: &str) -> anyhow::Result<()> {
        let source = self.drag_item(item, what).await?;
        self.release_drag(source)
    }

    /// Drags an item over an element and holds it there. Returns the program that it comes from.
    pub(super) async fn drag_item(&self, item: &OsStr, what: &str) -> anyhow::Result<OwnedProcess> {
        let [x, y] = self.centre(what).await?;
        let mut command = Command::new("/usr/bin/python3");
        command
            .args(["-c", include_str!("drag_source.py")])
            .arg(item);
        let source = OwnedProcess::start("the drag source", self.desktop.place(&mut command))?;
        let source_id = self.find_window("^Drag source$")?;
        self.xdotool(&[
            "mousemove",
            "--window",
            &source_id,
            "50",
            "50",
            "mousedown",
            LEFT_BUTTON,
        ])?;
        // Both sides of a drag learn about each other from its movement.
        for remaining in (0..10).rev() {
            self.move_to([x - remaining, y])?;
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        self.until_drawn().await?;
        Ok(source)
    }

    /// Drops what is being dragged from `source`.
    pub(super) fn release_drag(&self, mut source: OwnedProcess) -> anyhow::Result<()> {
        self.xdotool(&["mouseup", LEFT_BUTTON])?;
        source.wait(TIMEOUT).map(drop)
    }

    /// Pastes a path into the system's file dialog, once that is open. On a loaded machine, GTK's
    /// dialog loses letters that are typed while it completes the path.
    pub(super) fn choose_file(&self, path: &Path) -> anyhow::Result<()> {
        let is_dialog_active = || Some(self.xdotool(&["getactivewindow"]).ok()? != self.window_id);
        wait_until("the file dialog", || is_dialog_active()?.then_some(()))?;
        let _clipboard = self.copy("UTF8_STRING", path.to_string_lossy().as_bytes())?;
        self.xdotool(&["key", "ctrl+l", "ctrl+a", "ctrl+v"])?;
        // The dialog ignores Enter while it is still completing the path.
        wait_until("the dialog to close", || {
            self.xdotool(&["key", "Return", "sleep", "1"]).ok()?;
            (!is_dialog_active()?).then_some(())
        })
    }

    /// Closes the app's window, which leaves the app in the tray.
    pub(super) fn close_window(&self) -> anyhow::Result<()> {
        self.find_window("^Sealpost$")?;
        // WebKit can lose the next key if its window hides before the page has handled Alt.
        self.xdotool(&[
            "keydown", "alt", "sleep", "0.5", "key", "F4", "sleep", "0.5", "keyup", "alt",
        ])?;
        wait_until("the window to hide", || {
            (!self.has_visible_window()).then_some(())
        })
    }

    pub(super) fn has_visible_window(&self) -> bool {
        let search = ["search", "--onlyvisible", "--name", "^Sealpost$"];
        self.xdotool(&search).is_ok()
    }

    /// Waits for a visible window whose title matches, gives it the keyboard and returns its id.
    pub(super) fn find_window(&self, title: &str) -> anyhow::Result<String> {
        let search = ["search", "--onlyvisible", "--name", title];
        let id = wait_until(title, || self.xdotool(&search).ok())?;
        self.xdotool(&["windowactivate", "--sync", &id])?;
        Ok(id)
    }

    /// Waits until the page has drawn two more frames.
    pub(super) async fn until_drawn(&self) -> anyhow::Result<()> {
        self.window.run_async(TWO_FRAMES).await.map(drop)
    }

    /// Waits until an element can be clicked and has stopped moving.
    async fn centre(&self, what: &str) -> anyhow::Result<Point> {
        let look = format!("({CENTRE})({})", json!(what));
        loop {
            let point = self.until(&look).await?;
            self.until_drawn().await?;
            if self.eval(&look).await? == point {
                return Ok(serde_json::from_value(point)?);
            }
        }
    }

    fn move_to(&self, [x, y]: Point) -> anyhow::Result<()> {
        let (x, y) = (x.to_string(), y.to_string());
        self.xdotool(&["mousemove", "--window", &self.window_id, &x, &y])
            .map(drop)
    }

    pub(super) fn xdotool(&self, arguments: &[&str]) -> anyhow::Result<String> {
        let mut command = Command::new("xdotool");
        let output = self.desktop.place(&mut command).args(arguments).output();
        let output = output.context("xdotool isn't installed")?;
        ensure!(output.status.success(), "xdotool {arguments:?} failed");
        Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn click_reaches_a_moved_element_once_and_nothing_else() -> anyhow::Result<()> {
    const SCENE: &str = r#"
        window.clicked = [];
        addEventListener("click", (event) => clicked.push(event.target.dataset.testid), true);
        document.body.insertAdjacentHTML("beforeend", `<button data-testid="moving">Moving</button>`);
        const [button] = shown("moving");
        button.style.cssText = "position: fixed; z-index: 99; top: 20px; left: 20px";
        button.onmousemove = () => { button.style.top = "200px"; };
    "#;
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.window.run(SCENE, vec![]).await?;
    laptop.click("moving").await?;
    assert_eq!(laptop.eval("shown('moving')[0].offsetTop").await?, 200);
    assert_eq!(laptop.eval("clicked").await?, json!(["moving"]));

    // It moves between the press and the release.
    let script = "const [button] = shown('moving'); button.onmousemove = null; \
        button.onmousedown = () => { button.style.top = '400px'; };";
    laptop.window.run(script, vec![]).await?;
    laptop.click("moving").await?;
    assert_eq!(laptop.eval("clicked").await?, json!(["moving", "moving"]));
    laptop.finish().await
}
