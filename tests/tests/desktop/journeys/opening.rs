//! Received files in the system's programs: documents open, and whatever could run does not.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::sync::mpsc;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::Browser;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::session_bus::NotificationServer;

use super::computer::{Computer, LOOPBACK};
use super::files::FileManager;
use super::phone_files::{open_phone, pair_phone};
use super::phone_to_folder::send_from_phone;

const PDF: &[u8] = b"%PDF-1.4\n1 0 obj <</Type /Catalog>> endobj\ntrailer <</Root 1 0 R>>\n%%EOF\n";

/// Stands in for `xdg-open`, through which every program and the browser get their files.
struct Opener {
    log: PathBuf,
}

impl Opener {
    fn install(desktop: &mut Desktop) -> anyhow::Result<Self> {
        let folder = desktop.folder().to_owned();
        let program = folder.join("xdg-open");
        fs::write(&program, "#!/bin/sh\necho \"$1\" >> \"$0.log\"\n")?;
        fs::set_permissions(&program, fs::Permissions::from_mode(0o700))?;
        desktop.prefer_programs_in(&folder);
        let log = program.with_extension("log");
        Ok(Self { log })
    }

    /// Waits until at least `count` files were opened, and returns all that were.
    fn until_opened(&self, count: usize) -> anyhow::Result<Vec<PathBuf>> {
        wait_until("an opened file", || {
            let log = fs::read_to_string(&self.log).ok()?;
            Some(Vec::from_iter(log.lines().map(PathBuf::from))).filter(|all| all.len() >= count)
        })
    }
}

in_each_browser!(
    #[ignore = "slow"]
    pdf_from_a_phone_opens_with_one_click
);
async fn pdf_from_a_phone_opens_with_one_click(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let opener = Opener::install(&mut desktop)?;
    let server = NotificationServer::start(&desktop)?;
    let (mut laptop, _tray) = Computer::open_with_tray(desktop, &[]).await?;
    laptop.host("Laptop").await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;
    laptop.click("group").await?;
    let names = ["Ticket ü.pdf", "Invoice.PDF"];
    let [ticket, invoice] = names.map(|name| laptop.desktop.folder().join(name));
    fs::write(&ticket, PDF)?;
    fs::write(&invoice, PDF)?;

    // In the conversation.
    send_from_phone(&phone, &[ticket]).await?;
    laptop.see("file-launch").await?;
    laptop.check_fit("received").await?;
    let clicks = laptop.clicks;
    laptop.click("file-launch").await?;
    opener.until_opened(1)?;
    assert_eq!(laptop.clicks - clicks, 1);

    // From the notification, while the window stays hidden.
    laptop.close_window()?;
    let earlier = server.notices().len();
    send_from_phone(&phone, &[invoice]).await?;
    let notice = server.until_after(earlier, "a button", |notice| notice.button.is_some())?;
    server.press(&notice, "Open")?;
    let opened = opener.until_opened(2)?;
    assert_eq!(
        opened,
        names.map(|name| laptop.home().join("Downloads").join(name))
    );
    for file in opened {
        assert_eq!(fs::read(file)?, PDF);
    }
    assert!(!laptop.has_visible_window());
    laptop.window.close()
}

#[tokio::test]
async fn files_that_could_run_are_only_shown_in_their_folder() -> anyhow::Result<()> {
    const ACTIVE: [(&str, &[u8]); 7] = [
        ("invoice.pdf.exe", b"MZ\x90\0"),
        (
            "invoice.desktop",
            b"[Desktop Entry]\nType=Application\nExec=true\n",
        ),
        ("invoice.lnk", b"L\0\0\0\x01\x14\x02\0"),
        ("invoice.html", b"<!doctype html><script>alert(1)</script>"),
        (
            "invoice.svg",
            b"<svg xmlns='http://www.w3.org/2000/svg' onload='alert(1)'/>",
        ),
        ("script.pdf", b"#!/bin/sh\n# %PDF-1.4\ntrue\n"),
        ("page.txt", b"<!doctype html><script>alert(1)</script>"),
    ];
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    let opener = Opener::install(&mut desktop)?;
    let (asked, shown) = mpsc::channel();
    let _file_manager = FileManager(asked).serve(&desktop)?;
    let mut laptop = Computer::open(desktop, LOOPBACK).await?;
    let (_, sender) = laptop.chat(0).await?;
    let downloads = laptop.home().join("Downloads");
    let send = |name: &str, bytes: &[u8]| {
        let file = sender.folder().join(name);
        fs::write(&file, bytes)?;
        fs::set_permissions(&file, fs::Permissions::from_mode(0o755))?;
        sender.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])
    };

    for (position, (name, bytes)) in (1..).zip(ACTIVE) {
        send(name, bytes)?;
        let button = |id: &str| format!("[data-position='{position}'] [data-testid={id}]");
        laptop.see(&button("file-save")).await?;
        // Only the name is known before the file is saved.
        let looks_passive = ["script.pdf", "page.txt"].contains(&name);
        assert_eq!(
            laptop.count(&button("file-launch")).await?,
            u64::from(looks_passive)
        );
        if looks_passive {
            laptop.click(&button("file-launch")).await?;
            laptop.see_text(&button("file-card"), "not opened").await?;
            laptop.check_fit("refused").await?;
        } else {
            laptop.click(&button("file-save")).await?;
            laptop.click(&button("file-show")).await?;
        }
        let saved = downloads.join(name);
        assert_eq!(
            shown.recv_timeout(TIMEOUT)?,
            [format!("file://{}", saved.display())]
        );
        assert_eq!(fs::metadata(saved)?.permissions().mode() & 0o111, 0);
    }

    // This proves that the opener would have seen the others.
    send("real.pdf", PDF)?;
    laptop
        .click("[data-position='8'] [data-testid=file-launch]")
        .await?;
    assert_eq!(opener.until_opened(1)?, [downloads.join("real.pdf")]);
    laptop.finish().await
}
