//! A page stays where it was scrolled to. Only the real web view can tell: Chromium, in which
//! the interface is tested, holds on to the place by itself.

use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::device_process::Device;
use serde_json::json;

use super::stage::Stage;

const ACCEPT_IS_IN_SIGHT: &str = "return document.querySelector('[data-testid=accept]')\
     .getBoundingClientRect().bottom <= innerHeight";
const IS_RENAMED: &str =
    "return document.querySelector('[data-testid=group]').innerText.includes('Renamed')";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_request_to_join_stays_in_sight_when_something_else_changes() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    stage.store_frame((760, 480), false)?;
    let window = stage.open(&[]).await?;
    window.click("start-group").await?;
    let link = window.invitation_link().await?;
    let guest = Device::new("guest", "Guest")?;
    let _joining = guest.start(&["join", &link, "--yes"])?;
    window.element("accept").await?;
    window
        .run_until("the request in sight", ACCEPT_IS_IN_SIGHT, vec![])
        .await?;
    let view = window
        .until_view("the group", |view| view["groups"][0].is_object())
        .await?;
    let renamed = json!({ "group": view["groups"][0]["id"], "name": "Renamed" });
    window.invoke("rename_group", renamed).await?;
    window.run_until("the new name", IS_RENAMED, vec![]).await?;
    assert_eq!(window.run(ACCEPT_IS_IN_SIGHT, vec![]).await?, true);
    window.close()
}
