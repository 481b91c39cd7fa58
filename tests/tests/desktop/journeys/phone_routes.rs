//! Phones that are paired with the computer's `.local` name or HTTPS address, or through a server.

use anyhow::{Context as _, Result, ensure};
use sealpost_testkit::wait::until_async;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::local_network::{COMPUTER, LocalNetwork, replace_file, shell};
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::reverse_proxy::{HttpsServer, SERVER_NAME, certificate_file};
use serde_json::json;

use super::computer::Computer;
use super::phone_files::{open_phone, pick, save_own_file, screenshot, until_shown};
use super::phone_interruptions::{HTTPS_PORT, start_tls_proxy};

/// Scans the code on the screen, confirms both sides, and returns the link.
async fn pair(computer: &mut Computer, phone: &Phone) -> Result<String> {
    let image = computer.desktop.folder().join("code.png");
    let link = computer.window.scan_code(&image).await?;
    phone.scan(&link).await?;
    phone.tap("same").await?;
    computer.click("phone-same").await?;
    phone.element("conversation").await?;
    Ok(link)
}

/// Makes [`SERVER_NAME`] lead to the computer's host, and starts an app that accepts its certificate.
async fn start_computer_that_trusts_the_server() -> Result<Computer> {
    replace_file(
        "/etc/hosts",
        &format!("127.0.0.1 localhost\n{COMPUTER} {SERVER_NAME}\n"),
    )?;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    desktop.set_variable(
        "SSL_CERT_FILE",
        &certificate_file("cert.pem").to_string_lossy(),
    );
    Computer::open(desktop, &[]).await
}

pub(super) async fn until_text(phone: &Phone, text: &str) -> Result<()> {
    let has_text = "return document.body.innerText.includes(arguments[0])";
    phone
        .run_until(text, has_text, vec![json!(text)])
        .await
        .map(drop)
}

in_each_browser!(
    #[ignore = "slow"]
    phone_paired_by_name_goes_on_when_the_address_changes
);
async fn phone_paired_by_name_goes_on_when_the_address_changes(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    let _resolver = network.resolve_local_names()?;
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.chat(0).await?;
    let mut phone = open_phone(browser, &network, &laptop).await?;
    laptop.click("pair-device").await?;
    laptop.click("tab-phone").await?;
    laptop.see("phone-network").await?;
    laptop.check_fit("address").await?;
    laptop.click("phone-route-name").await?;
    laptop
        .see_text("phone-network", "take the page’s key")
        .await?;
    laptop.check_fit("name").await?;
    let link = pair(&mut laptop, &phone).await?;
    ensure!(link.contains(".local:"), "{link}");
    laptop.write(&group, "Before").await?;
    until_text(&phone, "Before").await?;

    shell(&format!(
        "ip address del {COMPUTER}/24 dev lan0; ip address add 192.168.77.99/24 dev lan0"
    ))?;
    laptop.write(&group, "After").await?;
    if browser == Browser::WebKit {
        // WebKitGTK doesn't look the name up again while a page keeps using it.
        let (page, _) = link.split_once('#').context("no fragment")?;
        phone.client().clone().close().await?;
        drop(phone);
        phone = open_phone(browser, &network, &laptop).await?;
        until_async("the name's new address", async || {
            phone.visit(page).await.is_ok() && !phone.seen().await.contains("Error resolving")
        })
        .await;
        phone.element("conversation").await?;
    }
    // Chromium keeps the old address for up to a minute, which is as long as one wait.
    if until_text(&phone, "After").await.is_err() {
        until_text(&phone, "After").await?;
    }
    phone.client().refresh().await?;
    phone.type_into("composer", "Still here").await?;
    phone.tap("send").await?;
    laptop.see_text("message-text", "Still here").await?;
    let view = laptop.window.view().await?;
    assert!(view["phones"]["phones"][0]["addressGone"].is_null());
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    phone_paired_through_a_server_needs_no_route_to_its_computer
);
async fn phone_paired_through_a_server_needs_no_route_to_its_computer(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    let mut server = HttpsServer::start(|site| site)?;
    let mut laptop = start_computer_that_trusts_the_server().await?;
    let relay = json!({ "kind": "address", "address": server.address()? });
    let args = json!({ "deviceName": "Laptop", "relay": relay });
    let opened = laptop.window.invoke("start_group", args).await?;
    let group = opened["group"].as_str().context("no group")?.to_owned();
    let phone = open_phone(browser, &network, &laptop).await?;
    laptop.click("group").await?;
    laptop.click("pair-device").await?;
    laptop.click("tab-phone").await?;
    laptop.see_text("phone-network", "server you trust").await?;
    laptop.check_fit("code").await?;
    let link = pair(&mut laptop, &phone).await?;
    ensure!(
        link.starts_with(&format!("https://{SERVER_NAME}/p#")),
        "{link}"
    );
    let view = laptop.window.view().await?;
    assert_eq!(view["relay"]["state"], "off");
    assert_eq!(view["phones"]["phones"][0]["sharing"]["later"], false);

    let film = laptop.desktop.folder().join("film.bin");
    write_random(&film, 5_000_000)?;
    pick(&phone, "file", &film).await?;
    phone.tap("preview-send").await?;
    until_shown(&phone, "[data-state=ready]").await?;
    screenshot(&laptop, &phone, "uploaded").await?;

    // Both the link and the connection for chunks come back by themselves.
    server.relay.kill();
    server.relay.resume()?;
    laptop = laptop.restart(&[]).await?;
    laptop.write(&group, "Back again").await?;
    until_text(&phone, "Back again").await?;
    save_own_file(&phone).await?;
    let saved = phone.until_downloaded("film.bin")?;
    assert_eq!(digest(&saved)?, digest(&film)?);
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    https_address_is_checked_and_a_phone_pairs_through_it
);
async fn https_address_is_checked_and_a_phone_pairs_through_it(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    let mut laptop = start_computer_that_trusts_the_server().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let address = format!("https://{SERVER_NAME}:{HTTPS_PORT}");
    laptop.click("phones-open").await?;
    laptop.scroll_to("phones-https", [700, 300]).await?;
    laptop.fill("phones-https", &format!("{address}\n")).await?;
    let read_port = r"/to port \D?(\d+)/.exec(textOf(shown('phones-page')[0]))?.[1]";
    let port = laptop.until(read_port).await?;
    let port = port.as_str().context("no port")?;
    laptop.screenshot("address")?;

    // No front end runs yet.
    laptop.click("pair-phone").await?;
    laptop.see("edit-https").await?;
    assert_eq!(laptop.count("qr-code").await?, 0);
    laptop.check_fit("unreachable").await?;
    let _front_end = start_tls_proxy(&format!("127.0.0.1:{port}"))?;
    laptop.click("new-code").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    let link = pair(&mut laptop, &phone).await?;
    ensure!(link.starts_with(&format!("{address}/p#")), "{link}");

    laptop = laptop.restart(&[]).await?;
    laptop.write(&group, "Through the front end").await?;
    until_text(&phone, "Through the front end").await?;
    screenshot(&laptop, &phone, "paired").await?;
    laptop.finish().await
}
