//! A seeded random walk of clicks, keys, wheel turns, resizes and incoming messages.
//!
//! `SEALPOST_WALK_SEED` and `SEALPOST_WALK_STEPS` choose another walk.

use anyhow::{Context as _, ensure};
use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_testkit::tier::{by_tier, number_from};
use serde_json::json;

use super::computer::Computer;
use super::input::{LEFT_BUTTON, Point, RIGHT_BUTTON, WHEEL_DOWN, WHEEL_UP};

/// Defines `targets()`, the places that may be clicked, and `fault()`, a broken rule or null.
///
/// The walk stays away from what ends the app or its conversation for good, from what opens
/// another program's window, and from Magic Wormhole's public servers.
const RULES: &str = r#"
    const avoided = ["quit", "lock-now", "confirm-go", "start-group", "passphrase-submit", "open-image", "save-code",
        "choose-backup", "export-choose-place", "bundle-save", "code-pick-files", "code-pick-folder",
        "code-relay-public", "link-public"].map((id) => `[data-testid="${id}"]`).join() + ", select, a";
    window.targets = () => shown("[data-testid=message-text], [data-testid=connection], button, input, textarea, summary")
        .filter((one) => !one.disabled && !one.matches(avoided) && isOnScreen(one)).flatMap((one) => {
            const box = one.getBoundingClientRect();
            const [x, y] = [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
            const name = one.dataset.testid ?? one.tagName;
            return one.contains(document.elementFromPoint(x, y)) ? [[name, [x, y], one.matches("input, textarea")]] : [];
        });
    window.mayPressEnter = () => document.activeElement.dataset.testid === "composer";
    window.isInSelect = () => document.activeElement.matches("select");
    window.isInConversation = () => shown("composer").length > 0 && shown("[role=menu], dialog[open], aside").length === 0;
    // A list is pinned from when it is seen at its end until a step may have scrolled it up.
    window.unpin = () => document.querySelectorAll("[data-testid=messages]").forEach((list) => delete list.isPinned);
    window.fault = () => {
        if (errors.length > 0) return `the page logged: ${errors}`;
        const [list] = shown("messages");
        if (list === undefined) return null;
        // While messages are selected, a bar takes the place of the composer.
        const frame = [...shown("connection"), ...shown("composer"), ...shown("selection-bar")];
        if (frame.filter(isOnScreen).length !== 2) return "the header or the composer is off the screen";
        if (list.isPinned && !isAtEnd(list)) return "the list has left its end";
        return null;
    };
    window.pin = () => shown("messages").forEach((list) => (list.isPinned ||= isAtEnd(list)));
"#;

/// Keys, and whether each may scroll the messages up.
const KEYS: &[(&str, bool)] = &[
    ("a b space c", false),
    ("shift+Return x", false),
    ("BackSpace", false),
    ("Return", false),
    ("Escape", false),
    ("Next", false),
    ("End", false),
    ("Down", false),
    ("ctrl+m", false),
    ("ctrl+r", false),
    ("ctrl+f", false),
    ("Prior", true),
    ("Home", true),
    ("Up", true),
    ("Tab", true),
    ("shift+Tab", true),
];

const SIZES: &[Point] = &[
    [960, 680],
    [360, 480],
    [640, 900],
    [1280, 800],
    [800, 500],
    [1400, 1000],
];

/// How many levels Escape may have to close: a menu, a dialog, a field, the list, a panel, a page.
const ESCAPES_MAX: usize = 6;

struct Walk {
    computer: Computer,
    group: String,
    rng: ChaCha8Rng,
    /// The steps so far, for the report of a failure.
    steps: Vec<String>,
}

#[tokio::test]
async fn window_stays_usable() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let seed = number_from("SEALPOST_WALK_SEED").unwrap_or(1);
    let steps = number_from("SEALPOST_WALK_STEPS").unwrap_or_else(|| by_tier(40, 2_000));
    let mut computer = Computer::start().await?;
    let (group, _ben) = computer.chat(40).await?;
    computer.window.run(RULES, vec![]).await?;
    let mut walk = Walk {
        computer,
        group,
        rng: ChaCha8Rng::seed_from_u64(seed),
        steps: Vec::new(),
    };
    for number in 1..=steps {
        if let Err(error) = walk.step_and_check(number).await {
            let image = walk.computer.screenshot("failure")?;
            let last = &walk.steps[walk.steps.len().saturating_sub(12)..];
            return Err(error.context(format!(
                "seed {seed}, step {number}, after {last:#?}; see {}",
                image.display()
            )));
        }
    }
    walk.computer.finish().await
}

impl Walk {
    async fn step_and_check(&mut self, number: u64) -> anyhow::Result<()> {
        let may_scroll_up = self.step().await?;
        if may_scroll_up {
            self.until_list_rests().await?;
        }
        self.check().await?;
        if number.is_multiple_of(10) {
            self.escape().await?;
            self.check().await?;
        }
        Ok(())
    }

    /// Takes one step, and returns whether it may have scrolled the messages up.
    async fn step(&mut self) -> anyhow::Result<bool> {
        match self.rng.next_u32() % 20 {
            0..=6 => self.click(LEFT_BUTTON).await,
            7 => self.click(RIGHT_BUTTON).await,
            8..=13 => self.key().await,
            14..=16 => self.wheel().await,
            17 => {
                let size = *pick(&mut self.rng, SIZES);
                self.steps.push(format!("resize to {size:?}"));
                self.computer.resize(size).await.map(|()| false)
            }
            _ => {
                let text =
                    "A line of a new message.\n".repeat(*pick(&mut self.rng, &[1, 1, 3, 12]));
                self.steps.push("new message".to_owned());
                self.computer.write(&self.group, &text).await?;
                self.computer.until_drawn().await.map(|()| false)
            }
        }
    }

    async fn target(&mut self) -> anyhow::Result<(String, Point, bool)> {
        let targets = self
            .computer
            .until("targets().length > 0 && targets()")
            .await?;
        let targets: Vec<(String, Point, bool)> = serde_json::from_value(targets)?;
        Ok(pick(&mut self.rng, &targets).clone())
    }

    async fn click(&mut self, button: &str) -> anyhow::Result<bool> {
        let (name, point, is_field) = self.target().await?;
        // A field's menu is the system's, and would take the keys of the following steps.
        let button = if is_field { LEFT_BUTTON } else { button };
        self.steps.push(format!("button {button} on {name}"));
        self.computer.press_at(point, button).await?;
        // A quote leads to the message that it quotes.
        Ok(button == LEFT_BUTTON && name == "quote")
    }

    async fn wheel(&mut self) -> anyhow::Result<bool> {
        let (name, point, _) = self.target().await?;
        let direction = *pick(&mut self.rng, &[WHEEL_UP, WHEEL_DOWN, WHEEL_DOWN]);
        self.steps.push(format!("button {direction} on {name}"));
        self.computer.press_at(point, direction).await?;
        Ok(direction == WHEEL_UP)
    }

    async fn key(&mut self) -> anyhow::Result<bool> {
        let (mut keys, may_scroll_up) = *pick(&mut self.rng, KEYS);
        let activates = keys.contains("Return") || keys.contains("space");
        let check = if activates {
            "mayPressEnter()"
        } else {
            "!isInSelect()"
        };
        if self.computer.eval(check).await? == false {
            keys = "Escape";
        }
        self.steps.push(format!("keys {keys}"));
        self.computer.keys(keys).await?;
        Ok(may_scroll_up)
    }

    async fn escape(&mut self) -> anyhow::Result<()> {
        self.steps.push("Escape until the conversation".to_owned());
        for _ in 0..ESCAPES_MAX {
            if self.computer.eval("isInConversation()").await? == true {
                return Ok(());
            }
            self.computer.keys("Escape").await?;
        }
        self.computer
            .until("isInConversation()")
            .await
            .map(drop)
            .context("Escape doesn't lead back")
    }

    /// Waits for smooth scrolling to end, after which the list is wherever the person put it.
    async fn until_list_rests(&self) -> anyhow::Result<()> {
        let mut before = json!("unknown");
        loop {
            let now = self
                .computer
                .eval("(unpin(), shown('messages')[0]?.scrollTop)")
                .await?;
            if now == before {
                return Ok(());
            }
            before = now;
            self.computer.until_drawn().await?;
        }
    }

    /// The page may need some frames to follow a step, but no further input.
    async fn check(&self) -> anyhow::Result<()> {
        let mut fault = json!(null);
        for _ in 0..20 {
            fault = self.computer.eval("fault() ?? pin()").await?;
            if fault.is_null() {
                break;
            }
            self.computer.until_drawn().await?;
        }
        ensure!(fault.is_null(), "{fault}");
        Ok(())
    }
}

fn pick<'a, T>(rng: &mut ChaCha8Rng, choices: &'a [T]) -> &'a T {
    &choices[rng.next_u32() as usize % choices.len()]
}
