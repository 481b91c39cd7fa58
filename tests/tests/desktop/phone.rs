//! A phone and the app, driven from outside on both sides, on a network of their own.
//!
//! The phone is a browser on another host than the app: it reaches the relay inside the app over
//! plain HTTP at an address of a network and not of the loopback, as a phone at home does. The
//! code is read off a screenshot of the window by a decoder that is not the encoder's.
//!
//! Pictures are kept in `target/phone/`.

use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use sealpost_testkit::tier::is_full_tier;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::local_network::{COMPUTER, LocalNetwork};
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::program::{Program, target_folder};
use serde_json::{Value, json};

/// Every text of the list, in order.
const READ_TEXTS: &str = "return [...document.querySelectorAll('[data-testid=\"message-text\"]')]\
    .map((text) => text.textContent.trim())";

/// Whether a text is shown.
const SHOWS_TEXT: &str = "return [...document.querySelectorAll('[data-testid=\"message-text\"]')]\
    .some((text) => text.textContent.trim() === arguments[0])";

/// Whether the phone says how a text of its own stands, other than that it waits.
const HAS_ARRIVED: &str = "const row = [...document.querySelectorAll('[data-testid=\"message\"]')]\
    .find((row) => row.querySelector('[data-testid=\"message-text\"]')?.textContent.trim() === arguments[0]); \
    return row?.querySelector('[data-testid=\"state\"]')?.textContent ?? null";

/// Whether a text stands there with these words for its state.
const HAS_ARRIVED_AS: &str = "const row = [...document.querySelectorAll('[data-testid=\"message\"]')]\
    .find((row) => row.querySelector('[data-testid=\"message-text\"]')?.textContent.trim() === arguments[0]); \
    return row?.querySelector('[data-testid=\"state\"]')?.textContent.replace(/[\\u2068\\u2069]/g, '') === arguments[1]";

/// How much of the link, of its keys and of its messages the phone keeps.
const COUNT_KEPT: &str = r#"
    const done = arguments[0];
    const ask = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    (async () => {
        let kept = 0;
        for (const { name } of await indexedDB.databases()) {
            const database = await ask(indexedDB.open(name));
            for (const store of ["outbox", "accepted", "messages"]) {
                kept += await ask(database.transaction(store).objectStore(store).count());
            }
            const link = await ask(database.transaction("single").objectStore("single").get("link"));
            kept += link === undefined ? 0 : 1;
            database.close();
        }
        return kept;
    })().then(done, (error) => done(String(error)));
"#;

struct Stage {
    network: LocalNetwork,
    desktop: Desktop,
    window: AppWindow,
    pictures: PathBuf,
}

in_each_browser!(a_phone_scans_pairs_talks_and_is_unpaired, webkit: #[ignore = "slow"]);
async fn a_phone_scans_pairs_talks_and_is_unpaired(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let stage = Stage::set(browser, network).await?;
    let folder = stage.desktop.folder().join("phone");
    let phone = Phone::open_in(browser, &stage.network, &folder).await?;
    if let Err(error) = stage.live_with(&phone).await {
        stage.picture(&phone, "failed").await?;
        let (there, here) = (phone.seen().await, stage.window.seen().await);
        return Err(error.context(format!("phone: {there}\nwindow: {here}")));
    }
    stage.window.close()
}

impl Stage {
    /// Opens the app and starts a group on the relay inside it.
    async fn set(browser: Browser, network: LocalNetwork) -> anyhow::Result<Self> {
        let desktop = Desktop::start(Keychain::Unlocked)?;
        let pictures = target_folder()?
            .parent()
            .context("no folder")?
            .join(format!("phone/{browser:?}").to_lowercase());
        let log = desktop.folder().join("app.log");
        let data = desktop.folder().join("profiles");
        let data = data.to_string_lossy().into_owned();
        let app = Program::App.built()?;
        let window = AppWindow::open(&desktop, &app, &["--data-dir", &data], &log).await?;
        window.type_into("device-name", "Anna").await?;
        window.click("start-group").await?;
        window.element("qr-code").await?;
        Ok(Self {
            network,
            desktop,
            window,
            pictures,
        })
    }

    /// From the first scan to the end, one after the other.
    async fn live_with(&self, phone: &Phone) -> anyhow::Result<()> {
        self.pair(phone).await?;
        self.talk_alone(phone).await?;
        let guest = Device::new("guest", "Ben")?;
        self.admit(&guest).await?;
        self.talk(phone).await?;
        sees_no_more_than(&guest, "From the computer")?;
        self.reload(phone).await?;
        self.open_second_tab(phone).await?;
        // The page takes more than half a minute to notice an outage.
        if is_full_tier() {
            self.lose_the_network(phone).await?;
        }
        self.unpair(phone).await
    }

    async fn picture(&self, phone: &Phone, name: &str) -> anyhow::Result<()> {
        phone
            .screenshot(&self.pictures.join(format!("{name}-phone.png")))
            .await?;
        self.window
            .screenshot(&self.pictures.join(format!("{name}-window.png")))
            .await?;
        Ok(())
    }

    /// Scans the code off the screen, compares the digits on both and confirms on both.
    async fn pair(&self, phone: &Phone) -> anyhow::Result<()> {
        let url = self
            .window
            .scan_code(&self.pictures.join("code.png"))
            .await?;
        ensure!(
            url.starts_with(&format!("http://{COMPUTER}:")),
            "the code leads elsewhere"
        );
        phone.scan(&url).await?;
        let digits = phone.text("digits").await?;
        self.picture(phone, "digits").await?;
        let shown = phone.client().current_url().await?;
        ensure!(shown.fragment().is_none(), "the key stays in the address");
        let of_window = self.window.text("phone-digits").await?;
        let only_digits = |text: &str| {
            text.chars()
                .filter(char::is_ascii_digit)
                .collect::<String>()
        };
        ensure!(
            only_digits(&digits).ends_with(&only_digits(&of_window)),
            "the two show other digits"
        );
        phone.tap("same").await?;
        self.window.click("phone-same").await?;
        phone.element("conversation").await?;
        self.window.element("paired").await?;
        self.picture(phone, "paired").await
    }

    /// One computer and its phone write to each other before any other device is there.
    async fn talk_alone(&self, phone: &Phone) -> anyhow::Result<()> {
        self.window.click("group").await?;
        self.window.element("empty-group").await?;
        self.write_in_window("A note at the computer").await?;
        shows(phone, "A note at the computer").await?;
        self.write_on_phone(phone, "A note on the phone").await?;
        let sides = "return [...document.querySelectorAll('[data-testid=message]')]\
            .map((row) => `${row.dataset.own} ${row.querySelector('[data-state=kept]') !== null}`)\
            .join() === 'true true,false false'";
        self.window
            .run_until("a kept note and an incoming one", sides, vec![])
            .await?;
        for text in ["A note at the computer", "A note on the phone"] {
            phone
                .run_until(
                    "that it is kept there",
                    HAS_ARRIVED_AS,
                    vec![json!(text), json!("Saved on Anna")],
                )
                .await?;
        }
        self.picture(phone, "alone").await
    }

    /// Lets a device of the command line into the group.
    async fn admit(&self, guest: &Device) -> anyhow::Result<()> {
        let window = &self.window;
        window.click("pair-device").await?;
        let link = window.invitation_link().await?;
        let mut joining = guest.start(&["join", &link])?;
        joining.wait_for("question")?;
        joining.type_line("yes")?;
        joining.wait_for("words")?;
        window.click("accept").await?;
        joining.type_line("same")?;
        joining.wait_for("joined")?;
        ensure!(joining.wait()?.success(), "the guest did not join");
        Ok(())
    }

    async fn talk(&self, phone: &Phone) -> anyhow::Result<()> {
        self.window.click("group").await?;
        self.write_in_window("From the computer").await?;
        shows(phone, "From the computer").await?;
        self.write_on_phone(phone, "From the phone").await?;
        self.window
            .run_until(
                "the phone's text",
                SHOWS_TEXT,
                vec![json!("From the phone")],
            )
            .await?;
        let via = "return /phone/i.test([...document.querySelectorAll('[data-testid=author]')].at(-1).innerText)";
        self.window
            .run_until("the phone's name", via, vec![])
            .await?;
        self.picture(phone, "talk").await
    }

    async fn write_in_window(&self, text: &str) -> anyhow::Result<()> {
        self.window.type_into("composer", text).await?;
        self.window.click("send").await
    }

    async fn write_on_phone(&self, phone: &Phone, text: &str) -> anyhow::Result<()> {
        phone.type_into("composer", text).await?;
        phone.tap("send").await?;
        shows(phone, text).await
    }

    async fn reload(&self, phone: &Phone) -> anyhow::Result<()> {
        phone.client().refresh().await?;
        for text in ["From the computer", "From the phone"] {
            shows(phone, text).await?;
        }
        self.write_in_window("After the reload").await?;
        shows(phone, "After the reload").await
    }

    /// A second tab shows the same and writes too; each text is there once.
    async fn open_second_tab(&self, phone: &Phone) -> anyhow::Result<()> {
        let client = phone.client();
        let first = client.window().await?;
        let address = client.current_url().await?;
        let second = client.new_window(true).await?;
        client.switch_to_window(second.handle).await?;
        phone.visit(address.as_str()).await?;
        shows(phone, "After the reload").await?;
        self.write_on_phone(phone, "From the second tab").await?;
        self.window
            .run_until("its text", SHOWS_TEXT, vec![json!("From the second tab")])
            .await?;
        client.close_window().await?;
        client.switch_to_window(first).await?;
        shows(phone, "From the second tab").await
    }

    /// What is written while the wire is out waits on both sides, says so, and arrives.
    async fn lose_the_network(&self, phone: &Phone) -> anyhow::Result<()> {
        self.network.cut()?;
        self.write_on_phone(phone, "Written without a network")
            .await?;
        self.write_in_window("Meanwhile at the computer").await?;
        phone.element("link-line").await?;
        self.picture(phone, "offline").await?;
        self.network.mend()?;
        self.window
            .run_until(
                "what waited on the phone",
                SHOWS_TEXT,
                vec![json!("Written without a network")],
            )
            .await?;
        shows(phone, "Meanwhile at the computer").await?;
        let texts = phone.run(READ_TEXTS, vec![]).await?;
        let texts: Vec<&str> = texts
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .collect();
        let mut once = texts.clone();
        once.sort_unstable();
        once.dedup();
        ensure!(
            once.len() == texts.len() && texts.len() == 8,
            "not each text once: {}",
            texts.len()
        );
        phone
            .run_until(
                "its state",
                HAS_ARRIVED,
                vec![json!("Written without a network")],
            )
            .await?;
        Ok(())
    }

    async fn unpair(&self, phone: &Phone) -> anyhow::Result<()> {
        // The phone hears of its end by its watch alone, which opens anew after an outage. With
        // nothing else under way, it hears of a text by it, too; the first one may still have
        // come along with something else.
        for text in ["One more from the computer", "And the last one"] {
            self.write_in_window(text).await?;
            shows(phone, text).await?;
        }
        self.window.click("phones-open").await?;
        self.window.click("unpair-phone").await?;
        self.window.click("confirm-go").await?;
        phone.element("dead-end").await?;
        self.window.element("no-phones").await?;
        self.picture(phone, "unpaired").await?;
        let kept = phone.run_async(COUNT_KEPT).await?;
        ensure!(
            kept == json!(0),
            "something of the link is left on the phone: {kept}"
        );
        Ok(())
    }
}

/// A device that came later gets what was written from then on, and nothing of before.
fn sees_no_more_than(guest: &Device, first: &str) -> anyhow::Result<()> {
    let mut reading = guest.start(&["tail"])?;
    let text = reading.wait_for("message")?;
    ensure!(text["text"] == first, "another text came first: {text}");
    Ok(())
}

/// Waits until the phone shows a text.
async fn shows(phone: &Phone, text: &str) -> anyhow::Result<()> {
    phone
        .run_until(text, SHOWS_TEXT, vec![json!(text)])
        .await
        .map(drop)
}
