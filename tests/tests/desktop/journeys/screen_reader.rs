//! Pairing, sending and saving by keyboard alone, while Orca reads the window aloud.

use std::fs;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::file_tree::digest;
use sealpost_tests::fixtures::gnome::skip_without_gnome;
use serde_json::{Value, json};

use super::computer::{Computer, LOOPBACK};
use super::files::until_saved;
use super::orca::Orca;

const TAB_STOPS_MAX: usize = 40;

/// How long the user listens before a key. Orca drops events that follow each other within 100 ms.
const LISTENING: Duration = Duration::from_millis(800);

/// The first line of the focused control's label.
const FOCUSED_LABEL: &str = r#"((control) => {
    const id = control.getAttribute("aria-labelledby")?.split(" ")[0];
    const label = document.getElementById(id) ?? control.labels?.[0] ?? control;
    const text = control.getAttribute("aria-label") ?? (label.textContent.trim() ? label.innerText : control.title);
    const lines = text.replace(/[\u2068\u2069]/g, "").split("\n").map((line) => line.trim());
    return lines.find((line) => line.length > 2) ?? "";
})(document.activeElement)"#;

/// A computer whose user listens to Orca and has no mouse.
struct Listener {
    computer: Computer,
    orca: Orca,
}

impl Listener {
    async fn start() -> anyhow::Result<Self> {
        let mut desktop = Desktop::start(Keychain::Unlocked)?;
        let orca = Orca::start(&mut desktop)?;
        let computer = Computer::open(desktop, LOOPBACK).await?;
        computer.see("device-name").await?;
        Ok(Self { computer, orca })
    }

    /// Lets Orca catch up. It handles a change of focus before older movements of the caret, and
    /// those would then silently take its own focus back.
    async fn listen(&self) -> anyhow::Result<()> {
        tokio::time::sleep(LISTENING).await;
        self.orca.until_idle()
    }

    /// Presses a key that moves the focus. Orca must name the control that gets it.
    async fn move_focus(&self, key: &str) -> anyhow::Result<()> {
        self.listen().await?;
        let (computer, said) = (&self.computer, self.orca.speech().len());
        computer
            .eval("void (window.left = document.activeElement)")
            .await?;
        computer.keys(key).await?;
        let moved = computer.until("document.activeElement !== left").await;
        moved.with_context(|| format!("{key} did nothing after {:?}", self.orca.speech()))?;
        let label = computer.eval(FOCUSED_LABEL).await?;
        let label = label.as_str().filter(|label| !label.is_empty());
        let control = computer.eval("document.activeElement.outerHTML").await?;
        let label = label.with_context(|| format!("{control} has no label"))?;
        self.orca.until_said(said, label)
    }

    /// Presses `key` until an element has the focus.
    async fn reach(&self, what: &str, key: &str) -> anyhow::Result<()> {
        self.computer.see(what).await?;
        let has_focus = format!("shown({}).includes(document.activeElement)", json!(what));
        for _ in 0..TAB_STOPS_MAX {
            if self.computer.eval(&has_focus).await? == true {
                return Ok(());
            }
            self.move_focus(key).await?;
        }
        bail!("{key} doesn't lead to {what}")
    }

    async fn activate(&self, what: &str, key: &str) -> anyhow::Result<()> {
        self.reach(what, key).await?;
        self.listen().await?;
        self.computer.keys("Return").await
    }

    /// Goes to the message field and sends `text`. Orca can miss the focus that the field takes
    /// while it appears, so this enters the field from its neighbour.
    async fn write(&self, text: &str) -> anyhow::Result<()> {
        // This announcement follows the events of the field's appearance.
        self.orca.until_said(0, "Say hello!")?;
        self.reach("insert-emoji", "Tab").await?;
        self.reach("composer", "shift+Tab").await?;
        self.orca.until_focus_mode()?;
        self.computer.type_text(&format!("{text}\n")).await?;
        self.computer.see_text("message-text", text).await
    }

    /// Goes to `button`, and presses it once Orca has read the four words that are on the screen.
    async fn confirm_words(&self, button: &str) -> anyhow::Result<()> {
        self.reach(button, "Tab").await?;
        let words = "shown('words')[0] && \
            [...shown('words')[0].querySelectorAll('.word')].map(textOf).join(', ')";
        let words = self.computer.until(words).await?;
        let words = words.as_str().context("no words")?;
        self.orca.until_said(0, words)?;
        self.activate(button, "Tab").await
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn inviting_sending_and_saving_take_only_the_keyboard() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let user = Listener::start().await?;
    let laptop = &user.computer;
    user.activate("start-group", "Tab").await?;
    user.reach("tab-phone", "Tab").await?;
    user.orca.until_focus_mode()?;
    user.reach("tab-computer", "Right").await?;
    let code = laptop
        .until("shown('spoken-code')[0]?.dataset.code")
        .await?;
    let last_word = code.as_str().and_then(|code| code.rsplit('-').next());
    user.orca.until_said(0, last_word.context("no code")?)?;

    let link_in = |view: &Value| Some(view["groups"][0]["pairing"]["link"].as_str()?.to_owned());
    let has_link = |view: &Value| link_in(view).is_some();
    let view = laptop.window.until_view("a link", has_link).await?;
    let guest = Device::new("guest", "Ben")?;
    let mut joining = guest.start(&["join", &link_in(&view).context("no link")?, "--yes"])?;
    user.confirm_words("accept").await?;
    ensure!(joining.wait()?.success(), "the guest did not join");

    let _daemon = guest.start_daemon()?;
    user.write("Hello").await?;
    guest.wait_until_listed("Hello")?;
    let said = user.orca.speech().len();
    guest.run_well(&["send", "Dinner is ready"])?;
    user.orca.until_said(said, "Ben: Dinner is ready")?;

    let report = laptop.home().join("report.bin");
    fs::write(&report, [7; 50_000])?;
    user.activate("attach", "Tab").await?;
    laptop.see("context-menu").await?;
    user.orca.until_focus_mode()?;
    user.activate("menu-attach-files", "Down").await?;
    laptop.choose_file(&report)?;
    laptop.until_attached(1).await?;
    laptop.send_preview("").await?;
    guest.assert_saves(&report)?;

    let answer = laptop.home().join("answer.bin");
    fs::write(&answer, [8; 50_000])?;
    guest.run_well(&["send", "--file", &answer.to_string_lossy()])?;
    user.orca.until_said(said, "answer.bin")?;
    user.activate("file-save", "shift+Tab").await?;
    let saved = laptop.home().join("Downloads/answer.bin");
    until_saved(&saved)?;
    assert_eq!(digest(&saved)?, digest(&answer)?);
    user.computer.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn joining_takes_only_the_keyboard() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    if skip_without_gnome() {
        return Ok(());
    }
    let (user, laptop) = (Listener::start().await?, Computer::start().await?);
    let (group, link) = laptop.host("Laptop").await?;
    user.activate("join-with-code", "Tab").await?;
    user.computer.see("invitation-input").await?;
    let _clipboard = user.computer.paste(&link).await?;
    user.computer.see("invitation-preview").await?;
    user.activate("connect", "Tab").await?;
    user.confirm_words("words-same").await?;
    laptop.accept(&group, &user.computer).await?;
    user.write("Hello").await?;
    laptop.write(&group, "Dinner is ready").await?;
    user.orca.until_said(0, "Laptop: Dinner is ready")?;
    user.computer.finish().await
}
