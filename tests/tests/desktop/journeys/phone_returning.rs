//! Phones after their first day: a second one of the same kind, a closed tab, a new address.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::local_network::{COMPUTER, LocalNetwork, shell};
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::process::wait_until;
use serde_json::{Value, json};

use super::computer::Computer;
use super::phone_files::{open_phone, pair_phone, pairing_link, screenshot};
use super::phone_routes::until_text;

const NEW_ADDRESS: &str = "192.168.77.99";

/// The name that a browser gives its phone.
const fn kind(browser: Browser) -> &'static str {
    match browser {
        Browser::Chromium => "Android phone",
        Browser::WebKit => "iPhone",
    }
}

fn change_address() -> Result<String> {
    shell(&format!(
        "ip address del {COMPUTER}/24 dev lan0; ip address add {NEW_ADDRESS}/24 dev lan0"
    ))
}

pub(super) async fn write(phone: &Phone, text: &str) -> Result<()> {
    phone.type_into("composer", text).await?;
    phone.tap("send").await
}

/// The texts that a phone shows as its own.
pub(super) async fn own_texts(phone: &Phone) -> Result<Value> {
    let read = "return [...document.querySelectorAll('li.own [data-testid=message-text]')]\
        .map((text) => text.innerText.trim())";
    phone.run(read, vec![]).await
}

async fn phones(computer: &Computer) -> Result<Value> {
    let mut view = computer.window.view().await?;
    Ok(view["phones"]["phones"].take())
}

async fn scan_screen(computer: &Computer) -> Result<String> {
    let image = computer.desktop.folder().join("code.png");
    computer.window.scan_code(&image).await
}

in_each_browser!(
    #[ignore = "slow"]
    two_phones_of_one_kind_are_told_apart
);
async fn two_phones_of_one_kind_are_told_apart(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    laptop.chat(0).await?;
    let anna = open_phone(browser, &network, &laptop).await?;
    let ben = Phone::open_in(browser, &network, &laptop.desktop.folder().join("ben")).await?;
    pair_phone(&laptop, &anna).await?;
    write(&anna, "From Anna").await?;
    laptop.see_text("message-text", "From Anna").await?;

    laptop.click("pair-device").await?;
    laptop.click("tab-phone").await?;
    ben.visit(&scan_screen(&laptop).await?).await?;
    if browser == Browser::WebKit {
        ben.element("where-icon").await?;
        screenshot(&laptop, &ben, "where").await?;
    }
    ben.choose_browser().await?;
    laptop.see_text("phone-is-known", kind(browser)).await?;
    ben.element("same").await?;
    screenshot(&laptop, &ben, "digits").await?;
    ben.tap("same").await?;
    laptop.click("phone-same").await?;
    write(&ben, "From Ben").await?;

    for (phone, own) in [(&anna, "From Anna"), (&ben, "From Ben")] {
        until_text(phone, "From Anna").await?;
        until_text(phone, "From Ben").await?;
        assert_eq!(own_texts(phone).await?, json!([own]));
    }
    let second = format!("{} 2", kind(browser));
    until_text(&anna, &second).await?;
    laptop.see_text("author", &second).await?;
    screenshot(&laptop, &anna, "both").await?;
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    closed_tab_has_a_way_back
);
async fn closed_tab_has_a_way_back(browser: Browser, network: LocalNetwork) -> Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let (mut laptop, tray) = Computer::open_with_tray(desktop, &[]).await?;
    let (group, _) = laptop.chat(0).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    phone.tap("keep-how").await?;
    let advice = match browser {
        Browser::Chromium => "Add to Home screen",
        Browser::WebKit => "turn off “Open as Web App”",
    };
    ensure!(phone.text("keep-steps").await?.contains(advice));
    let page = phone.text("page-address").await?;
    screenshot(&laptop, &phone, "keep").await?;
    phone.tap("way-back-close").await?;

    tray.choose("Open on a phone")?;
    laptop.see("phone-pages").await?;
    let scanned = scan_screen(&laptop).await?;
    assert_eq!(scanned, page);
    laptop.screenshot("code")?;
    let typed = page.strip_suffix("/p").context("no page")?;
    for (day, address) in [&scanned, typed, &format!("{page}/")].iter().enumerate() {
        phone.visit("about:blank").await?;
        let text = format!("Day {day}");
        laptop.write(&group, &text).await?;
        phone.visit(address).await?;
        until_text(&phone, &text).await?;
        ensure!(!phone.is_shown("keep-page").await, "the advice was read");
    }

    // A pairing code leads back too, without a second record.
    phone.visit(&pairing_link(&laptop).await?).await?;
    phone.element("replace").await?;
    screenshot(&laptop, &phone, "already-paired").await?;
    phone.tap("keep").await?;
    write(&phone, "Found it").await?;
    let has_it = |view: &Value| view["groups"][0]["unreadFromPhones"] == 1;
    laptop.window.until_view("the message", has_it).await?;
    assert_eq!(phones(&laptop).await?.as_array().map(Vec::len), Some(1));
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    new_address_takes_one_scan_in_the_window
);
async fn new_address_takes_one_scan_in_the_window(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    // Without a default route, WebKit reports that the phone is offline.
    shell("ip -netns phone route add default via 192.168.77.1")?;
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.chat(0).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    let id = phones(&laptop).await?[0]["id"].take();
    let view = laptop.window.view().await?;
    let sender = json!({ "member": view["groups"][0]["me"]["id"], "phone": "Anna" });
    let sharing = json!({ "groups": [group], "later": false });
    let topic = "http://127.0.0.1:9/topic";
    for (command, args) in [
        ("rename_phone", json!({ "phone": id, "name": "Anna" })),
        ("set_phone_ntfy", json!({ "phone": id, "url": topic })),
        (
            "set_phone_sharing",
            json!({ "phone": id, "sharing": sharing }),
        ),
        (
            "set_clipboard_sender",
            json!({ "group": group, "sender": sender, "on": true }),
        ),
    ] {
        laptop.window.invoke(command, args).await?;
    }
    write(&phone, "Before").await?;
    laptop.until_copied("Before")?;

    change_address()?;
    write(&phone, "Stranded").await?;
    phone.type_into("composer", "Half a thought").await?;
    phone.tap("unreachable-help").await?;
    let help = phone.text("unreachable").await?;
    for words in ["Pair again", "Stranded", "Half a thought"] {
        ensure!(help.contains(words), "{help}");
    }
    phone.tap("copy-unsent").await?;
    until_text(&phone, "Copied").await?;
    laptop.click("phones-open").await?;
    laptop.see_text("phone", "no longer this computer").await?;
    screenshot(&laptop, &phone, "cut-off").await?;

    laptop.click("pair-phone-again").await?;
    let link = scan_screen(&laptop).await?;
    ensure!(link.contains(NEW_ADDRESS), "{link}");
    phone.scan(&link).await?;
    phone.tap("same").await?;
    laptop.see_text("phone-which", "Anna").await?;
    laptop.check_fit("digits").await?;
    laptop.click("phone-same").await?;
    until_text(&phone, "Before").await?;
    write(&phone, "After").await?;
    laptop.until_copied("After")?;
    assert_eq!(own_texts(&phone).await?, json!(["Before", "After"]));
    let view = laptop.window.view().await?;
    let [record] = view["phones"]["phones"]
        .as_array()
        .context("no list")?
        .as_slice()
    else {
        anyhow::bail!("not one record: {view}");
    };
    assert_eq!((&record["id"], &record["name"]), (&id, &json!("Anna")));
    assert_eq!(record["sharing"], sharing);
    assert_eq!(view["phoneSettings"]["notifications"][0]["ntfy"], topic);
    screenshot(&laptop, &phone, "again").await?;
    laptop.finish().await
}

/// Runs `phone pair` with `options`, and answers on both sides.
async fn pair_in_shell(server: &Device, phone: &Phone, options: &[&str]) -> Result<Value> {
    let mut command = server.start(&[&["phone", "pair"], options].concat())?;
    let code = command.wait_for("phone_code")?;
    phone.scan(code["url"].as_str().context("no URL")?).await?;
    phone.tap("same").await?;
    command.wait_for("question")?;
    command.type_line("yes")?;
    command.wait_for("phone_paired")
}

/// Sends a test notification, and returns the address that a tap on it opens.
fn notified_address(server: &Device, ntfy: &TcpListener) -> Result<String> {
    let mut test = server.start(&["phone", "notify", "Anna", "--test"])?;
    let (mut stream, _) = ntfy.accept()?;
    let head = BufReader::new(&stream).lines().map_while(Result::ok);
    let head = Vec::from_iter(head.take_while(|line| !line.is_empty()));
    stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n")?;
    test.wait_for("phone_notified")?;
    let click = head.iter().find_map(|line| line.strip_prefix("click: "));
    click.map(str::to_owned).context("no address")
}

in_each_browser!(
    #[ignore = "slow"]
    new_address_takes_one_scan_in_a_shell
);
async fn new_address_takes_one_scan_in_a_shell(
    browser: Browser,
    network: LocalNetwork,
) -> Result<()> {
    let daemon = Daemon::found_group(Device::new("server", "Server")?, "Server")?;
    let (server, folder) = (&daemon.device, tempfile::tempdir()?);
    let phone = Phone::open_in(browser, &network, folder.path()).await?;
    pair_in_shell(server, &phone, &[]).await?;
    let ntfy = TcpListener::bind("127.0.0.1:0")?;
    let topic = format!("http://{}/topic", ntfy.local_addr()?);
    server.run_well(&["phone", "rename", kind(browser), "Anna"])?;
    server.run_well(&["phone", "share", "Anna", "--group", "1"])?;
    let before = server.run_well(&["phone", "notify", "Anna", "--ntfy", &topic])?;
    ensure!(notified_address(server, &ntfy)?.contains(COMPUTER));
    phone.visit("about:blank").await?;

    change_address()?;
    wait_until("the new address to be noticed", || {
        let listed = server.run_well(&["phone", "list"]).ok()?;
        listed[0]["address_gone"].is_string().then_some(())
    })?;
    wait_until("the daemon's warning", || {
        let log = daemon.process.logged().ok()?;
        log.contains("sealpost phone list").then_some(())
    })?;
    phone.visit(&notified_address(server, &ntfy)?).await?;
    until_text(&phone, "Pair again").await?;

    let after = pair_in_shell(server, &phone, &["--again", "Anna"]).await?;
    for field in ["phone", "name", "groups", "later_groups", "ntfy"] {
        assert_eq!(after[field], before[0][field], "{field}");
    }
    assert_eq!(server.run_well(&["phone", "list"])?.len(), 1);
    phone.visit("about:blank").await?;
    server.run_well(&["send", "Welcome back"])?;
    let page = server.run_well(&["phone", "open"])?[0]["url"].take();
    assert_eq!(notified_address(server, &ntfy)?, page);
    phone.visit(page.as_str().context("no URL")?).await?;
    until_text(&phone, "Welcome back").await
}
