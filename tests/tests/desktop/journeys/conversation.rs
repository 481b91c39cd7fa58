//! A long conversation: scrolling, focus, context menus, pasting and searching.

use std::time::{Duration, Instant};

use sealpost_tests::fixtures::time_goal;
use serde_json::json;

use super::computer::{Computer, LOOPBACK};
use super::input::{RIGHT_BUTTON, WHEEL_DOWN, WHEEL_UP};

const LIST_IS_AT_END: &str = "shown('messages').some(isAtEnd)";
const FRAME_IS_ON_SCREEN: &str =
    "[...shown('connection'), ...shown('composer')].filter(isOnScreen).length === 2";

/// Waits until a message is the last one, and in sight.
async fn see_last(computer: &Computer, text: &str) -> anyhow::Result<()> {
    computer
        .see_text("[data-testid=message]:last-child", text)
        .await?;
    computer.until(LIST_IS_AT_END).await.map(drop)
}

#[tokio::test]
#[ignore = "slow"]
async fn paging_and_the_wheel_scroll_only_the_messages() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.chat(30).await?;
    see_last(&laptop, "Message 30").await?;
    laptop.keys("Next Next").await?;
    for _ in 0..5 {
        laptop.press("connection", WHEEL_DOWN).await?;
    }
    assert_eq!(laptop.eval(FRAME_IS_ON_SCREEN).await?, true);
    laptop.check_fit("end").await?;
    laptop.keys("Prior").await?;
    laptop.see("jump-to-end").await?;
    laptop.keys("Next Next").await?;
    laptop.until(LIST_IS_AT_END).await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn list_follows_new_messages_after_panels_and_a_long_draft() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (_, ben) = laptop.chat(30).await?;
    for panel in ["show-members", "show-relay"] {
        laptop.click(panel).await?;
        laptop.click("close-panel").await?;
        ben.run_well(&["send", panel])?;
        see_last(&laptop, panel).await?;
    }
    laptop.click("composer").await?;
    laptop
        .keys("a shift+Return b shift+Return c shift+Return d e")
        .await?;
    ben.run_well(&["send", "Under a draft"])?;
    see_last(&laptop, "Under a draft").await?;
    laptop.check_fit("draft").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn messages_below_the_view_are_counted_after_a_phone_has_read_them() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (group, ben) = laptop.chat(30).await?;
    see_last(&laptop, "Message 30").await?;
    for _ in 0..5 {
        laptop.press("messages", WHEEL_UP).await?;
    }
    laptop.see("jump-to-end").await?;
    ben.run_well(&["send", "Unseen here"])?;
    laptop.see_text("jump-to-end", "new message").await?;
    let position = laptop.in_group(&group, "/lastPosition").await?;
    laptop
        .window
        .invoke("mark_read", json!({ "group": group, "position": position }))
        .await?;
    laptop.until_gone("[data-testid=group] .unread").await?;
    laptop.see_text("jump-to-end", "new message").await?;
    laptop.click("jump-to-end").await?;
    see_last(&laptop, "Unseen here").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn typing_reaches_the_composer_after_a_panel_or_a_click_on_a_message() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.chat(3).await?;
    laptop.click("show-members").await?;
    laptop.click("close-panel").await?;
    laptop.type_text("one ").await?;
    laptop.click("message-text").await?;
    laptop.type_text("two").await?;
    laptop.see_text("composer", "one two").await?;
    laptop.click("settings").await?;
    laptop.keys("Escape").await?;
    laptop.see("composer").await?;
    laptop.keys("Return").await?;
    see_last(&laptop, "one two").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn huge_paste_is_refused_and_the_draft_survives_a_restart() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (group, _ben) = laptop.chat(1).await?;
    laptop.type_text("My draft").await?;
    let _clipboard = laptop.copy(
        "UTF8_STRING",
        "0123456789 abcdefgh\n".repeat(1_000_000).as_bytes(),
    )?;
    let pasted = Instant::now();
    laptop.keys("ctrl+v").await?;
    laptop.see("[data-code=input-refused]").await?;
    time_goal::report("a 20 MB paste", pasted.elapsed(), Duration::from_secs(1))?;
    laptop.check_fit("refused").await?;
    laptop.type_text(", continued").await?;
    let is_saved = |view: &serde_json::Value| view["groups"][0]["draft"] == "My draft, continued";
    laptop
        .window
        .until_view(&format!("the draft of {group}"), is_saved)
        .await?;
    let laptop = laptop.restart(LOOPBACK).await?;
    assert_eq!(laptop.see("composer").await?, "My draft, continued");
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn context_menus_copy_delete_rename_and_paste() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (_, ben) = laptop.chat(1).await?;
    ben.run_well(&["send", "From Ben"])?;
    see_last(&laptop, "From Ben").await?;
    laptop.press("message-text", RIGHT_BUTTON).await?;
    laptop.see("context-menu").await?;
    laptop.screenshot("message")?;
    laptop.click("menu-copy").await?;
    laptop.until_copied("From Ben")?;
    laptop.press("message-text", RIGHT_BUTTON).await?;
    laptop.keys("Up Return").await?;
    laptop.click("confirm-go").await?;
    see_last(&laptop, "Message 1").await?;

    // In an empty field, the system menu's first enabled item is Paste.
    laptop.press("composer", RIGHT_BUTTON).await?;
    laptop.xdotool(&["sleep", "1", "key", "Down", "Return"])?;
    laptop.see_text("composer", "From Ben").await?;

    laptop.press("group", RIGHT_BUTTON).await?;
    laptop.screenshot("group")?;
    laptop.click("menu-rename").await?;
    laptop.see("group-name").await?;
    laptop.type_text("Family\n").await?;
    laptop.see_text("group", "Family").await?;

    // Anywhere else there is no menu that could take the keys.
    laptop.press("groups", RIGHT_BUTTON).await?;
    laptop.keys("Escape").await?;
    laptop.see("composer").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn search_ignores_accents() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (group, _ben) = laptop.chat(1).await?;
    laptop.write(&group, "See you at the café").await?;
    laptop.keys("ctrl+f").await?;
    laptop.type_text("cafe").await?;
    laptop
        .see_text("[data-testid=search-hit] mark", "café")
        .await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn search_finds_a_sender() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    let (_, ben) = laptop.chat(1).await?;
    ben.run_well(&["send", "Lunch?"])?;
    see_last(&laptop, "Lunch?").await?;
    laptop.keys("ctrl+f").await?;
    laptop.type_text("ben").await?;
    laptop.see_text("search-hit", "Lunch?").await?;
    assert_eq!(laptop.count("search-hit").await?, 1);
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn dialog_stays_visible_when_a_panel_covers_the_conversation() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.chat(1).await?;
    laptop.resize([1280, 800]).await?;
    laptop.click("show-members").await?;
    laptop.click("delivery-state").await?;
    laptop.see("message-detail").await?;
    laptop.resize([640, 900]).await?;
    laptop.until_gone("composer").await?;
    laptop.click("close-dialog").await?;
    laptop.click("close-panel").await?;
    laptop.see("composer").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn keyboard_works_in_search_one_time_text_and_lock_screen() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.chat(2).await?;
    laptop.click("message-text").await?;
    laptop.keys("ctrl+a").await?;
    assert_eq!(laptop.eval("getSelection().toString()").await?, "");

    laptop.click("search").await?;
    laptop.type_text("message").await?;
    laptop.until("shown('search-hit').length === 2").await?;
    laptop.keys("Down").await?;
    let ring = "shown('[data-hit]:focus').map((hit) => getComputedStyle(hit).outlineStyle)";
    assert_eq!(laptop.eval(ring).await?, json!(["solid"]));
    laptop.keys("Up Return").await?;
    laptop
        .see_text("[data-testid=message].found", "Message 2")
        .await?;

    laptop.click("add-group").await?;
    laptop.click("texts-way").await?;
    laptop.type_text("secret").await?;
    laptop.see_text("text-to-send", "secret").await?;
    laptop.click("tab-receive-text").await?;
    laptop.type_text("7").await?;
    laptop.see_text("text-code-input", "7").await?;

    laptop.keys("ctrl+l").await?;
    laptop.see("locked").await?;
    laptop.keys("Return").await?;
    laptop.see("group").await?;
    laptop.finish().await
}
