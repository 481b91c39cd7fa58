//! A link leads to the person's browser, which a script plays.

use std::os::unix::fs::PermissionsExt as _;

use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::process::wait_until;
use serde_json::json;

use super::stage::Stage;

/// Leaves its address and its environment beside itself.
const BROWSER: &str =
    "#!/bin/sh\n{ echo \"$1\"; env; } > \"$0.part\" && mv \"$0.part\" \"$0.seen\"\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_browser_gets_the_link_and_what_the_person_set_but_nothing_that_the_app_set() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut stage = Stage::set(Keychain::Unlocked).unwrap();
    let folder = stage.desktop.folder().to_owned();
    let opener = folder.join("xdg-open");
    std::fs::write(&opener, BROWSER).unwrap();
    std::fs::set_permissions(&opener, std::fs::Permissions::from_mode(0o700)).unwrap();
    stage.desktop.prefer_programs_in(&folder);
    stage.desktop.leave_renderer_open();
    stage
        .desktop
        .set_variable("WEBKIT_SKIA_ENABLE_CPU_RENDERING", "1");

    let window = stage.open(&[]).await.unwrap();
    window.element("device-name").await.unwrap();
    let link = json!({ "url": "https://example.org/a" });
    window.invoke("open_link", link).await.unwrap();
    let read = || std::fs::read_to_string(opener.with_extension("seen")).ok();
    let seen = wait_until("the browser", read).unwrap();
    assert_eq!(seen.lines().next(), Some("https://example.org/a"));
    assert!(seen.contains("WEBKIT_SKIA_ENABLE_CPU_RENDERING=1"));
    let own = std::fs::read_to_string(format!("/proc/{}/environ", window.app_id())).unwrap();
    assert!(own.contains("WEBKIT_DISABLE_") && !seen.contains("WEBKIT_DISABLE_"));
    window.close().unwrap();
}
