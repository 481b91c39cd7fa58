//! The phone port is opened to show a code, and closed again if no phone uses that.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn unused_code_leaves_phones_switched_off_after_cancelling_or_quitting() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    app.start_group().await;
    app.phone_code().await;
    assert!(app.phones().await.on);
    app.controller.cancel_phone_pairing().await.unwrap();
    assert!(!app.phones().await.on);
    app.phone_code().await;
    let app = app.restart(data.path(), "laptop").await;
    assert!(!app.phones().await.on);
}
