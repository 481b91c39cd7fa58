//! A phone whose browser is killed while the user writes, and while it uploads.

use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::photo::write_photos;
use sealpost_tests::fixtures::process::wait_until;
use serde_json::json;

use super::computer::Computer;
use super::phone_camera_roll::pick_all;
use super::phone_conversation::{act, see, until_trace};
use super::phone_files::{
    HOLD_CHUNKS, UNTIL_COPIED, open_phone, pair_phone, screenshot, until_held, until_shown,
};

const FILM_BYTES: u64 = 5_000_000;

/// Kills the browser, and opens the page in a new one that has the same data.
async fn kill_and_reopen(
    phone: Phone,
    browser: Browser,
    network: &LocalNetwork,
    computer: &Computer,
) -> anyhow::Result<Phone> {
    let page = phone.client().current_url().await?;
    phone.kill();
    let phone = open_phone(browser, network, computer).await?;
    phone.visit(page.as_str()).await?;
    phone.element("message").await?;
    Ok(phone)
}

async fn see_draft(phone: &Phone, text: &str) -> anyhow::Result<()> {
    let field = phone.element("composer").await?;
    assert_eq!(field.prop("value").await?.as_deref(), Some(text));
    Ok(())
}

in_each_browser!(
    #[ignore = "slow"]
    reply_caption_and_upload_survive_a_killed_browser
);
async fn reply_caption_and_upload_survive_a_killed_browser(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    laptop.click("group").await?;
    laptop.write(&group, "Which train?").await?;
    act(&phone, "Which train?", &["reply"]).await?;
    phone.type_into("composer", "The one at 8:14").await?;
    until_trace(&phone, "The one at 8:14", true).await?;
    let phone = kill_and_reopen(phone, browser, &network, &laptop).await?;
    see(&phone, "target", "Which train?").await?;
    see_draft(&phone, "The one at 8:14").await?;
    screenshot(&laptop, &phone, "reply").await?;
    phone.tap("send").await?;
    laptop.see_text("quote", "Which train?").await?;

    let camera = laptop.desktop.folder().join("camera");
    let mut roll = write_photos(&camera, 1, 800)?;
    let film = camera.join("Lake.mov");
    write_random(&film, FILM_BYTES)?;
    roll.push(film.clone());
    pick_all(&phone, &roll).await?;
    phone.type_into("caption", "At the lake").await?;
    until_trace(&phone, "At the lake", true).await?;
    let phone = kill_and_reopen(phone, browser, &network, &laptop).await?;
    see_draft(&phone, "At the lake").await?;

    phone.run(HOLD_CHUNKS, vec![json!(2)]).await?;
    pick_all(&phone, &roll).await?;
    phone.tap("preview-send").await?;
    until_held(&phone).await?;
    // The photo has arrived by now, unless it waits behind the film's held chunk.
    phone.client().execute_async(UNTIL_COPIED, vec![]).await?;
    screenshot(&laptop, &phone, "uploading").await?;
    let phone = kill_and_reopen(phone, browser, &network, &laptop).await?;
    see_draft(&phone, "").await?;
    until_shown(&phone, "[data-count='2'] [data-state=ready]").await?;
    let message = json!({ "group": group, "position": 4 });
    laptop.window.invoke("save_to_downloads", message).await?;
    let saved = laptop.home().join("Downloads/Lake.mov");
    wait_until("the saved film", || saved.exists().then_some(()))?;
    assert_eq!(digest(&saved)?, digest(&film)?);
    let texts = "shown('message-text').map((text) => textOf(text).trim())";
    assert_eq!(
        laptop.eval(texts).await?,
        json!(["Which train?", "The one at 8:14", "At the lake"])
    );
    assert_eq!(laptop.count("album-photo").await?, 2);
    screenshot(&laptop, &phone, "uploaded").await?;
    laptop.finish().await
}
