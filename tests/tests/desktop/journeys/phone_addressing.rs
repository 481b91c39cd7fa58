//! Messages for one device, between a computer, its two phones and another member.

use std::process::Command;

use anyhow::{Result, ensure};
use fantoccini::Locator;
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::program::Program;
use serde_json::json;

use super::computer::Computer;
use super::phone_conversation::{act, see, write};
use super::phone_files::{open_phone, pair_phone, screenshot};

const LINK: &str = "https://example.org/trains";
const REPLY: &str = "The 8:14 suits me";
const FOR_BEN: &str = "The code is 4711";

/// Resolves to everything that the page shows and stores.
const READ_ALL: &str = r#"
    const done = arguments[0];
    const ask = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    ask(indexedDB.open("sealpost-phone")).then(async (database) => {
        const read = (name) => ask(database.transaction(name).objectStore(name).getAll());
        const stored = await Promise.all([...database.objectStoreNames].map(read));
        done(JSON.stringify(stored) + document.documentElement.outerHTML);
    });
"#;

/// Ticks a device in the phone's chooser.
async fn choose(phone: &Phone, name: &str) -> Result<()> {
    phone.tap("to").await?;
    see(phone, "option", name).await?;
    let option = format!("//*[@data-testid='option'][.//bdi[.='{name}']]");
    let option = phone.client().find(Locator::XPath(&option)).await?;
    option.click().await?;
    phone.tap("devices-done").await
}

in_each_browser!(
    #[ignore = "slow"]
    link_goes_to_one_of_two_phones
);
async fn link_goes_to_one_of_two_phones(browser: Browser, network: LocalNetwork) -> Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, ben) = laptop.chat(0).await?;
    let _receiving = ben.start(&["tail"])?;
    let other = open_phone(browser, &network, &laptop).await?;
    let phone = Phone::open_in(browser, &network, &laptop.desktop.folder().join("second")).await?;
    pair_phone(&laptop, &other).await?;
    pair_phone(&laptop, &phone).await?;
    let name = match browser {
        Browser::Chromium => "Android phone 2",
        Browser::WebKit => "iPhone 2",
    };

    let mut send = Command::new(Program::Client.built()?);
    send.args(["--profile", "default", "send", "--to", name, LINK]);
    ensure!(laptop.desktop.place(&mut send).status()?.success());
    see(&phone, "message-text", LINK).await?;
    see(&phone, "addressees", &format!("To {name}")).await?;

    act(&phone, LINK, &["reply"]).await?;
    see(&phone, "to", "To Laptop").await?;
    write(&phone, REPLY).await?;
    laptop.see_text("message-text", REPLY).await?;
    see(&phone, "state", "Laptop has it").await?;

    see(&phone, "to", "To everyone").await?;
    choose(&phone, "Ben").await?;
    write(&phone, FOR_BEN).await?;
    ben.wait_until_listed(FOR_BEN)?;
    see(&phone, "addressees", "To Ben").await?;
    see(&phone, "to", "To Ben").await?;
    screenshot(&laptop, &phone, "chosen").await?;

    // Messages arrive in order, so the others would have the earlier ones by now.
    laptop.write(&group, "For all").await?;
    see(&other, "message-text", "For all").await?;
    ben.wait_until_listed("For all")?;
    screenshot(&laptop, &other, "other").await?;
    let on_other = other.run_async(READ_ALL).await?.to_string();
    ensure!(on_other.contains("For all"));
    for text in [LINK, REPLY, FOR_BEN] {
        ensure!(!on_other.contains(text), "the other phone has {text}");
    }
    let on_ben = json!(ben.run_well(&["messages"])?).to_string();
    ensure!(on_ben.contains(FOR_BEN) && !on_ben.contains(LINK) && !on_ben.contains(REPLY));
    laptop.finish().await
}
