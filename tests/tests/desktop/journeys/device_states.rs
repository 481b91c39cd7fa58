//! A computer that is off reads the same, whichever of the two runs the relay.

use super::computer::{Computer, LOOPBACK};

/// Quits `off`, writes a message on `on`, and returns what that window says and how. The name of
/// the absent computer is left out.
async fn write_while_off(
    on: &mut Computer,
    off: Computer,
    name: &str,
) -> anyhow::Result<(String, Computer)> {
    on.see_text("connection", &format!("{name} is reachable"))
        .await?;
    let Computer {
        window, desktop, ..
    } = off;
    window.close()?;
    on.see_text("connection", "isn’t reachable · last heard just now")
        .await?;
    on.fill("composer", &format!("For {name}\n")).await?;
    on.see_text("connection", "1 message waits on this computer")
        .await?;
    on.see_text("delivery-words", "Only on this computer")
        .await?;
    on.see_text("keep-running", name).await?;
    assert_eq!(on.count("[class~=caution]").await?, 0);
    on.check_fit(&format!("without-{name}")).await?;
    let conversation = on
        .eval(&looks("connection, delivery-words, keep-running"))
        .await?;
    let mark = on
        .eval("shown('delivery-state').at(-1).dataset.state")
        .await?;
    on.click("show-members").await?;
    on.see_text("device-state", "1 message waits for it on this computer")
        .await?;
    assert_eq!(on.count("protection").await?, 0);
    on.screenshot(&format!("members-without-{name}"))?;
    let members = on.eval(&looks("device-state")).await?;
    on.click("close-panel").await?;

    let off = Computer::open(desktop, LOOPBACK).await?;
    on.see("[data-testid=delivery-state][data-state=delivered]")
        .await?;
    on.until_gone("delivery-words").await?;
    on.until_gone("keep-running").await?;
    let said = format!("{conversation} {mark} {members}");
    Ok((said.replace(name, "NAME"), off))
}

/// An expression for the text and the colour of the elements with these test ids.
fn looks(ids: &str) -> String {
    format!(
        "'{ids}'.split(', ').flatMap((id) => shown(id))
            .map((one) => [textOf(one), getComputedStyle(one).color])"
    )
}

#[tokio::test]
#[ignore = "slow"]
async fn absent_computer_reads_alike_on_the_host_and_on_its_guest() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, desktop) = (Computer::start().await?, Computer::start().await?);
    laptop.host_for(&desktop).await?;
    laptop.click("group").await?;
    let (on_host, mut desktop) = write_while_off(&mut laptop, desktop, "Desktop").await?;
    desktop.click("group").await?;
    let (on_guest, laptop) = write_while_off(&mut desktop, laptop, "Laptop").await?;
    assert_eq!(on_host, on_guest);
    desktop.finish().await?;
    laptop.finish().await
}
