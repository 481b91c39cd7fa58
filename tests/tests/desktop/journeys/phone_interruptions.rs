//! A phone's page that loses its storage, or is opened without a network.

use std::process::Command;

use anyhow::Context as _;
use sealpost_tests::fixtures::local_network::{COMPUTER, LocalNetwork};
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::workspace_folder;
use serde_json::json;

use super::computer::Computer;
use super::phone_conversation::{see, write};
use super::phone_files::{open_phone, pair_phone, pair_with_link, pairing_link, screenshot};

pub(super) const HTTPS_PORT: u16 = 8443;

/// Writes a text once the browser has closed the page's database, and another once `arguments[0]` is
/// shown. WebKit ends the WebDriver session together with the storage process, so the page acts alone.
const WRITE_AFTER_CLOSE: &str = r#"
    const [awaited, done] = arguments;
    const write = (text) => {
        const composer = document.querySelector("[data-testid=composer]");
        composer.value = text;
        composer.dispatchEvent(new Event("input"));
        document.querySelector("[data-testid=send]").click();
    };
    const answer = () => (document.body.innerText.includes(awaited) ? write("Seen") : setTimeout(answer, 100));
    indexedDB.open("sealpost-phone").onsuccess = ({ target }) => {
        window.database = target.result;
        database.onclose = () => {
            write("After the loss");
            answer();
        };
        done(true);
    };
"#;

#[tokio::test]
#[ignore = "slow"]
async fn phone_goes_on_after_webkit_has_closed_its_database() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::phone_interruptions::phone_goes_on_after_webkit_has_closed_its_database";
    let Some(network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(Browser::WebKit, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    laptop.click("group").await?;
    write(&phone, "Before").await?;
    see(&phone, "state", "Saved on Laptop").await?;

    let awaited = vec![json!("From the computer")];
    let client = phone.client();
    client.execute_async(WRITE_AFTER_CLOSE, awaited).await?;
    phone.kill_storage_process()?;
    laptop.see_text("message-text", "After the loss").await?;
    laptop.write(&group, "From the computer").await?;
    laptop.see_text("message-text", "Seen").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn page_in_webkits_back_forward_cache_blocks_no_other_and_resumes() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::phone_interruptions::page_in_webkits_back_forward_cache_blocks_no_other_and_resumes";
    let Some(network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    let mut laptop = Computer::start_in_network().await?;
    laptop.host("Laptop").await?;
    let phone = open_phone(Browser::WebKit, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    laptop.click("group").await?;
    let page = phone.client().current_url().await?;
    let mark = "window.isFirst = true; return history.length";
    let entries = phone.run(mark, vec![]).await?;

    phone.visit("about:blank").await?;
    phone.visit(page.as_str()).await?;
    write(&phone, "From the second page").await?;
    laptop.see_text("message-text", "From the second").await?;
    let go_back = "history.go(arguments[0] - history.length)";
    phone.run(go_back, vec![entries]).await?;
    let is_first = "return window.isFirst";
    phone.run_until("the cached page", is_first, vec![]).await?;
    see(&phone, "message-text", "From the second page").await?;
    write(&phone, "From the first page").await?;
    laptop.see_text("message-text", "From the first").await?;
    laptop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    page_over_https_opens_without_a_network
);
async fn page_over_https_opens_without_a_network(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    let link = pairing_link(&laptop).await?;
    let (origin, fragment) = link.split_once("/p#").context("no fragment")?;
    let address = origin.trim_start_matches("http://");
    let page = format!("https://{COMPUTER}:{HTTPS_PORT}/p");
    let proxy = start_tls_proxy(address)?;
    pair_with_link(&laptop, &phone, &format!("{page}#{fragment}")).await?;
    laptop.click("group").await?;
    laptop.write(&group, "Before the tunnel").await?;
    see(&phone, "message-text", "Before the tunnel").await?;
    until_installed(&phone).await?;

    phone.visit("about:blank").await?;
    drop(proxy);
    network.cut()?;
    phone.visit(&page).await?;
    see(&phone, "message-text", "Before the tunnel").await?;
    write(&phone, "From the tunnel").await?;
    see(&phone, "state", "Waiting on this phone").await?;
    phone.client().refresh().await?;
    see(&phone, "state", "Waiting on this phone").await?;
    screenshot(&laptop, &phone, "offline").await?;

    network.mend()?;
    let _proxy = start_tls_proxy(address)?;
    laptop.see_text("message-text", "From the tunnel").await?;
    phone.tap("back").await?;
    phone.tap("this-phone").await?;
    see(&phone, "phone", "Over HTTPS").await?;
    screenshot(&laptop, &phone, "this-phone").await?;
    laptop.finish().await
}

async fn until_installed(phone: &Phone) -> anyhow::Result<()> {
    let ready = "navigator.serviceWorker.ready.then(() => arguments[0](true))";
    phone.run_async(ready).await.map(drop)
}

/// Serves `address` over TLS at [`HTTPS_PORT`], with the relay's test certificate.
pub(super) fn start_tls_proxy(address: &str) -> anyhow::Result<OwnedProcess> {
    let options = "reuseaddr,fork,verify=0,cert=cert.pem,key=key.pem";
    let mut command = Command::new("socat");
    command
        .args(["-lf", "/dev/null"])
        .arg(format!("OPENSSL-LISTEN:{HTTPS_PORT},{options}"))
        .arg(format!("TCP:{address}"))
        .current_dir(workspace_folder().join("relay/tests/certificate"));
    let proxy = OwnedProcess::start("socat", &mut command)?;
    wait_until("the proxy", || {
        std::net::TcpStream::connect((COMPUTER, HTTPS_PORT)).ok()
    })?;
    Ok(proxy)
}
