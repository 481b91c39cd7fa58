//! A computer of its own with the app on it, and what can be seen on its page.

use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::program::{Program, target_folder};
use sealpost_tests::fixtures::session_bus::TrayHost;
use sealpost_tests::fixtures::settle::{Holder, settle};
use serde_json::{Value, json};

/// Keeps the relay on the loopback interface.
pub(super) const LOOPBACK: &[&str] = &["--relay-host", "127.0.0.1"];

/// Collects the page's errors, and defines `shown(what)`: the drawn elements with a test id, or
/// with a selector if it starts with a bracket. While `aim` is set, a click that begins or ends
/// outside `shown(aim.what)` is recorded in `aim.missed` and kept from the page.
const INSTRUMENT: &str = r#"
    window.errors = [];
    const log = console.error;
    console.error = (...parts) => { errors.push(parts.join(" ")); log(...parts); };
    addEventListener("error", (event) => errors.push(event.message));
    addEventListener("unhandledrejection", (event) => errors.push(JSON.stringify(event.reason) + event.reason));
    window.shown = (what) => [...document.querySelectorAll(what.startsWith("[") ? what : `[data-testid="${what}"]`)]
        .filter((element) => element.getClientRects().length > 0);
    window.isOnScreen = (element) => {
        const box = element.getBoundingClientRect();
        return box.top > -1 && box.left > -1 && box.bottom < innerHeight + 1 && box.right < innerWidth + 1;
    };
    window.textOf = (element) => (element.matches("input, textarea") ? element.value : element.innerText)
        .replace(/[\u2068\u2069]/g, "");
    window.isAtEnd = (list) => list.scrollHeight - list.scrollTop - list.clientHeight < 3;
    window.aim = null;
    for (const type of ["mousedown", "mouseup", "click"]) addEventListener(type, (event) => {
        if (aim && type === "mousedown") aim.pressed = shown(aim.what).find((one) => one.contains(event.target));
        if (aim && type !== "click") aim.missed ||= !aim.pressed?.contains(event.target);
        if (aim?.missed) { event.preventDefault(); event.stopImmediatePropagation(); }
    }, true);
"#;

const POLL: Duration = Duration::from_millis(40);

pub(super) struct Computer {
    pub(super) window: AppWindow,
    pub(super) desktop: Desktop,
    /// The X id of the window.
    pub(super) window_id: String,
    pub(super) clicks: usize,
}

impl Holder for Computer {
    fn profile_folder(&self) -> PathBuf {
        self.window.profile_folder()
    }
}

impl Computer {
    /// Starts the app for the first time, without discovery.
    pub(super) async fn start() -> anyhow::Result<Self> {
        Self::open(Desktop::start(Keychain::Unlocked)?, LOOPBACK).await
    }

    /// Starts the app for the first time, in the network namespace that the test has entered.
    pub(super) async fn start_in_network() -> anyhow::Result<Self> {
        let mut desktop = Desktop::start(Keychain::Unlocked)?;
        desktop.join_network();
        Self::open(desktop, &[]).await
    }

    pub(super) async fn open(desktop: Desktop, arguments: &[&str]) -> anyhow::Result<Self> {
        let log = desktop.folder().join("app.log");
        let window = AppWindow::open(&desktop, &Program::App.built()?, arguments, &log).await?;
        let mut computer = Self::watch(window, desktop).await?;
        computer.window_id = computer.find_window("^Sealpost$")?;
        Ok(computer)
    }

    /// Like [`Self::open`], on a desktop with a tray that shows the app's icon.
    pub(super) async fn open_with_tray(
        desktop: Desktop,
        arguments: &[&str],
    ) -> anyhow::Result<(Self, TrayHost)> {
        let tray = TrayHost::start(&desktop)?;
        let computer = Self::open(desktop, arguments).await?;
        tray.until_icon()?;
        Ok((computer, tray))
    }

    /// Takes over an app that was just started. The caller sets the id of its window.
    pub(super) async fn watch(window: AppWindow, desktop: Desktop) -> anyhow::Result<Self> {
        window
            .until_view("a screen", |view| {
                view["screen"].as_str().is_some_and(|it| it != "starting")
            })
            .await?;
        window.run(INSTRUMENT, vec![]).await?;
        Ok(Self {
            window,
            desktop,
            window_id: String::new(),
            clicks: 0,
        })
    }

    pub(super) fn home(&self) -> PathBuf {
        self.desktop.folder().join("home")
    }

    /// Quits the app and starts it again.
    pub(super) async fn restart(self, arguments: &[&str]) -> anyhow::Result<Self> {
        self.check_errors().await?;
        self.window.close()?;
        Self::open(self.desktop, arguments).await
    }

    /// Quits the app, and fails if its page has logged an error.
    pub(super) async fn finish(self) -> anyhow::Result<()> {
        self.check_errors().await?;
        self.window.close()
    }

    async fn check_errors(&self) -> anyhow::Result<()> {
        let errors = self.eval("errors").await?;
        ensure!(errors == json!([]), "the page logged {errors}");
        Ok(())
    }

    pub(super) async fn eval(&self, expression: &str) -> anyhow::Result<Value> {
        self.window
            .run(&format!("return {expression}"), vec![])
            .await
    }

    /// Waits until an expression is neither null nor false, and returns its value.
    pub(super) async fn until(&self, expression: &str) -> anyhow::Result<Value> {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let value = self.eval(expression).await?;
            if !value.is_null() && value != json!(false) {
                return Ok(value);
            }
            if Instant::now() >= deadline {
                let image = self.screenshot("failure")?;
                bail!(
                    "timed out: {expression}; {}; see {}",
                    self.window.seen().await,
                    image.display()
                );
            }
            tokio::time::sleep(POLL).await;
        }
    }

    /// Waits until an element is drawn, and returns its text.
    pub(super) async fn see(&self, what: &str) -> anyhow::Result<String> {
        let text = self
            .until(&format!("shown({}).map(textOf).at(-1)", json!(what)))
            .await?;
        Ok(text.as_str().unwrap_or_default().to_owned())
    }

    /// Waits until an element's text contains `text`.
    pub(super) async fn see_text(&self, what: &str, text: &str) -> anyhow::Result<()> {
        let (what, text) = (json!(what), json!(text));
        self.until(&format!(
            "shown({what}).some((one) => textOf(one).includes({text}))"
        ))
        .await
        .map(drop)
    }

    pub(super) async fn count(&self, what: &str) -> anyhow::Result<u64> {
        let count = self.eval(&format!("shown({}).length", json!(what))).await?;
        count.as_u64().context("no count")
    }

    pub(super) async fn until_gone(&self, what: &str) -> anyhow::Result<()> {
        self.until(&format!("shown({}).length === 0", json!(what)))
            .await
            .map(drop)
    }

    /// Fails if the page is higher than the window, and keeps a screenshot.
    pub(super) async fn check_fit(&self, name: &str) -> anyhow::Result<()> {
        let overflow = "[...document.querySelectorAll('.place, .alone, main')]\
            .map((part) => part.scrollHeight - part.clientHeight).find((px) => px > 0) ?? 0";
        self.until_drawn().await?;
        let overflow = self.eval(overflow).await?;
        self.screenshot(name)?;
        ensure!(overflow == 0, "{name} overflows by {overflow} px");
        Ok(())
    }

    /// Saves what the X server shows of the window, under the running test's name.
    pub(super) fn screenshot(&self, name: &str) -> anyhow::Result<PathBuf> {
        let folder = target_folder()?.with_file_name("journeys");
        std::fs::create_dir_all(&folder)?;
        let thread = std::thread::current();
        let test = thread.name().and_then(|name| name.splitn(3, "::").last());
        let test = test.unwrap_or("journey").replace("::", "-");
        let path = folder.join(format!("{test}-{name}.png"));
        let mut command = Command::new("import");
        command
            .args(["-silent", "-window", &self.window_id])
            .arg(&path);
        ensure!(
            self.desktop.place(&mut command).status()?.success(),
            "no screenshot"
        );
        Ok(path)
    }

    /// Sets the scene: starts a group on this computer's relay. Returns its id and invitation.
    pub(super) async fn host(&self, name: &str) -> anyhow::Result<(String, String)> {
        let args = json!({ "deviceName": name, "relay": { "kind": "thisComputer" } });
        let opened = self.window.invoke("start_group", args).await?;
        let group = opened["group"].as_str().context("no group")?.to_owned();
        let link = self.invite(&group).await?;
        Ok((group, link))
    }

    /// Sets the scene: returns an open invitation to a group.
    pub(super) async fn invite(&self, group: &str) -> anyhow::Result<String> {
        self.window
            .invoke("start_pairing", json!({ "group": group }))
            .await?;
        let link = self.in_group(group, "/pairing/link").await?;
        Ok(link.as_str().context("no link")?.to_owned())
    }

    /// Sets the scene: accepts `joiner`, which has asked to join.
    pub(super) async fn accept(&self, group: &str, joiner: &dyn Holder) -> anyhow::Result<()> {
        settle(&[joiner, self])?;
        let request = self.in_group(group, "/pairing/requests/0/id").await?;
        let args = json!({ "group": group, "request": request });
        self.window.invoke("accept_request", args).await.map(drop)
    }

    /// Sets the scene: asks to join as Desktop, without standing in. Returns the opened group.
    pub(super) async fn ask_to_join(&self, link: &str) -> anyhow::Result<Value> {
        let args = json!({ "deviceName": "Desktop", "invitation": link });
        let joined = self.window.invoke("join_group", args).await?;
        let args = json!({ "group": joined["group"], "on": false });
        self.window.invoke("set_stand_in", args).await?;
        Ok(joined)
    }

    /// Sets the scene: starts a group that `guest` joins. Returns its id on both computers.
    pub(super) async fn host_for(&self, guest: &Self) -> anyhow::Result<(String, String)> {
        let (group, link) = self.host("Laptop").await?;
        let joined = guest.ask_to_join(&link).await?;
        let there = joined["group"].as_str().context("no group")?.to_owned();
        self.accept(&group, guest).await?;
        guest.in_group(&there, "/join/words/3").await?;
        guest.window.invoke("words_same", joined).await?;
        settle(&[self, guest])?;
        guest.in_group(&there, "/members/0").await?;
        Ok((group, there))
    }

    /// Sets the scene: starts a group that a command-line device joins.
    pub(super) async fn host_for_command_line(&self) -> anyhow::Result<(String, Device)> {
        let (group, _) = self.host("Laptop").await?;
        let guest = Device::new("guest", "Ben")?;
        self.admit(&group, &guest).await?;
        Ok((group, guest))
    }

    /// Sets the scene: lets a command-line device join a group.
    pub(super) async fn admit(&self, group: &str, guest: &Device) -> anyhow::Result<()> {
        let link = self.invite(group).await?;
        let mut joining = guest.start(&["join", &link, "--yes"])?;
        joining.wait_for("pending")?;
        self.accept(group, guest).await?;
        ensure!(joining.wait()?.success(), "the guest did not join");
        settle(&[self])
    }

    /// Sets the scene: opens a conversation with a command-line device and `count` messages.
    pub(super) async fn chat(&mut self, count: usize) -> anyhow::Result<(String, Device)> {
        let (group, guest) = self.host_for_command_line().await?;
        for number in 1..=count {
            self.write(&group, &format!("Message {number}")).await?;
        }
        self.click("group").await?;
        self.see("composer").await?;
        Ok((group, guest))
    }

    /// Adds a message without the composer, as a phone does.
    pub(super) async fn write(&self, group: &str, text: &str) -> anyhow::Result<()> {
        let args = json!({ "group": group, "text": text });
        self.window.invoke("send_message", args).await.map(drop)
    }

    /// Returns the value at a JSON pointer in the app's view of a group. It must be there.
    pub(super) async fn in_group(&self, group: &str, pointer: &str) -> anyhow::Result<Value> {
        let view = self.window.view().await?;
        let mut groups = view["groups"].as_array().into_iter().flatten();
        let group = groups.find(|one| one["id"] == group).context("no group")?;
        let value = group.pointer(pointer).filter(|value| !value.is_null());
        value
            .cloned()
            .with_context(|| format!("no {pointer} in {group}"))
    }
}
