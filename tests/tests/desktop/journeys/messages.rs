//! What happens to messages after they are written: receipts, replies, reactions, edits, deletions
//! and timers.

use anyhow::Context as _;
use serde_json::json;

use super::computer::Computer;
use super::input::RIGHT_BUTTON;

const OWN_TEXT: &str = "[data-own=true] [data-testid=message-text]";
const OTHER_TEXT: &str = "[data-own=false] [data-testid=message-text]";

impl Computer {
    /// Keeps a screenshot in each theme.
    pub(super) async fn screenshots(&self, name: &str) -> anyhow::Result<()> {
        for theme in ["dark", "light"] {
            let args = json!({ "theme": theme });
            self.window.invoke("set_settings", args).await?;
            self.until(&format!(
                "document.documentElement.dataset.theme === '{theme}'"
            ))
            .await?;
            self.until("document.getAnimations().length === 0").await?;
            self.check_fit(&format!("{name}-{theme}")).await?;
        }
        Ok(())
    }

    /// Waits until a text is nowhere in the page, whether drawn or not.
    async fn until_nowhere(&self, text: &str) -> anyhow::Result<()> {
        let is_gone = format!("!document.body.innerHTML.includes({})", json!(text));
        self.until(&is_gone).await.map(drop)
    }

    /// Waits until the words of a mark are drawn.
    pub(super) async fn see_tip(&self, text: &str) -> anyhow::Result<()> {
        let tips = "shown('tip').filter((tip) => tip.offsetWidth > 1 && isOnScreen(tip))";
        self.until(&format!("{tips}.map(textOf).join() === {}", json!(text)))
            .await
            .map(drop)
    }

    async fn choose(&mut self, what: &str, item: &str) -> anyhow::Result<()> {
        self.press(what, RIGHT_BUTTON).await?;
        self.click(item).await
    }
}

#[tokio::test]
async fn reply_follows_the_edit_and_deletion_of_its_original() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (_, ben) = laptop.chat(0).await?;
    ben.run_well(&["send", "The code is `hunter2`, see www.example.org"])?;
    laptop
        .see_text("[data-testid=message] code", "hunter2")
        .await?;
    laptop.see("[href^='https://www.example.org']").await?;
    let id = laptop.eval("shown('message')[0].dataset.messageId").await?;
    let id = id.as_str().context("no id")?;
    laptop.hover(OTHER_TEXT).await?;
    laptop.click("copy-text").await?;
    laptop.until_copied("The code is `hunter2`, see www.example.org")?;
    laptop.click("reply").await?;
    laptop.see_text("replying", "hunter2").await?;
    laptop.type_text("Thanks\n").await?;
    laptop.click("quote").await?;
    laptop.see("[data-own=false].found").await?;

    laptop.choose(OTHER_TEXT, "menu-reply").await?;
    ben.run_well(&["edit", id, "The code is swordfish"])?;
    for part in ["quote", "replying", OTHER_TEXT] {
        laptop.see_text(part, "swordfish").await?;
    }
    laptop.see("edited").await?;
    laptop.until_nowhere("hunter2").await?;
    laptop.screenshots("reply").await?;

    laptop.keys("ctrl+f").await?;
    laptop.type_text("sword").await?;
    laptop.see("search-hit").await?;
    ben.run_well(&["delete", id])?;
    laptop.see("search-nothing").await?;
    laptop.click("group").await?;
    laptop.see_text("quote", "not available").await?;
    laptop.see_text("last-message", "Thanks").await?;
    laptop.until_nowhere("swordfish").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn two_windows_confirm_react_edit_and_delete() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    laptop.host_for(&desktop).await?;
    laptop.click("group").await?;
    desktop.click("settings").await?;
    desktop.click("[data-testid=settings-device] label").await?;
    desktop.keys("Down").await?;
    desktop
        .see_text("settings-device", "when you’ve read")
        .await?;
    desktop.screenshot("settings")?;

    laptop.fill("composer", "Lunch at one?\n").await?;
    laptop.see("[data-state=delivered]").await?;
    laptop.see_tip("").await?;
    laptop.hover("delivery-state").await?;
    laptop.see_tip("Delivered").await?;
    desktop.click("group").await?;
    laptop.see_tip("Read").await?;
    laptop.click("delivery-state").await?;
    laptop.see_text("recipients", "Read").await?;
    laptop.screenshots("details").await?;
    laptop.keys("Escape").await?;

    react(&mut desktop, &mut laptop).await?;

    laptop.click("composer").await?;
    laptop.keys("Up BackSpace").await?;
    laptop.see("editing").await?;
    laptop.type_text(" or two?\n").await?;
    desktop.see_text(OTHER_TEXT, "Lunch at one or two?").await?;
    laptop.type_text("A draft").await?;
    laptop.choose(OWN_TEXT, "menu-edit").await?;
    laptop.screenshots("editing").await?;
    laptop.keys("Escape").await?;
    assert_eq!(laptop.see("composer").await?, "A draft");

    laptop.choose(OWN_TEXT, "menu-delete-everywhere").await?;
    laptop.screenshots("delete").await?;
    laptop.click("confirm-go").await?;
    for computer in [&laptop, &desktop] {
        computer.until_nowhere("Lunch").await?;
    }
    desktop.finish().await?;
    laptop.finish().await
}

/// Reacts by mouse and by keyboard, and leaves one reaction of each.
async fn react(reader: &mut Computer, author: &mut Computer) -> anyhow::Result<()> {
    reader.hover(OTHER_TEXT).await?;
    reader.click("react").await?;
    reader.screenshots("quick-reactions").await?;
    reader.click("[data-emoji='👍']").await?;
    author.click("reaction").await?;
    reader.see_text("reaction-count", "2").await?;
    reader.hover("reaction").await?;
    reader.see_tip("Desktop and Laptop").await?;
    let ring = "getComputedStyle(shown('[data-testid=message] article')[0]).outlineStyle";
    assert_eq!(reader.eval(ring).await?, "none");
    reader.screenshots("reactions").await?;
    author.click("reaction").await?;
    reader.until_gone("reaction-count").await?;

    // The menu begins with Copy, Reply and React; the last button of the row opens all emoji.
    author.keys("ctrl+Up Return Down Down Down Return").await?;
    author
        .keys("Right Right Right Right Right Right Return")
        .await?;
    author.see("emoji").await?;
    author.screenshots("emoji").await?;
    author.type_text("pizza\n").await?;
    reader.see("[data-emoji='🍕']").await.map(drop)
}

#[tokio::test]
#[ignore = "slow"]
async fn timer_mute_and_clear_apply_to_a_group() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (_, ben) = laptop.chat(2).await?;
    laptop.see_text("event", "This device added Ben").await?;
    laptop.choose("group", "menu-mute").await?;
    laptop.see("group-muted").await?;
    laptop.choose("group", "menu-timer").await?;
    laptop.click("timer-3600").await?;
    laptop.screenshots("timer").await?;
    laptop.click("save-timer").await?;
    laptop.see_text("timer", "1 hour").await?;
    laptop.see_text("event", "messages to 1 hour").await?;
    laptop.click("insert-emoji").await?;
    laptop.see("emoji").await?;
    laptop.type_text("tomato\n").await?;
    laptop.type_text(" soup\n").await?;
    laptop.see_text(OWN_TEXT, "🍅 soup").await?;
    laptop.see("disappears").await?;
    laptop.screenshots("disappearing").await?;

    ben.run_well(&["group", "timer", "5s"])?;
    laptop.see_text("event", "Ben set disappearing").await?;
    laptop.see_text("timer", "5 seconds").await?;
    laptop.fill("composer", "Short-lived\n").await?;
    laptop.see_text("last-message", "Short-lived").await?;
    laptop.until_nowhere("Short-lived").await?;
    assert_eq!(laptop.count("message").await?, 3);

    laptop.choose(OWN_TEXT, "menu-delete").await?;
    laptop.click("confirm-go").await?;
    laptop.until_nowhere("soup").await?;
    laptop.choose("group", "menu-clear").await?;
    laptop.click("confirm-go").await?;
    laptop.see("empty-group").await?;
    laptop.until_gone("event").await?;
    laptop.until_nowhere("Message 2").await?;
    laptop.finish().await
}
