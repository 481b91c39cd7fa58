//! The app as the holder of a profile that another program uses.

use zeroize::Zeroizing;

use super::*;
use crate::rpc::Connection;
use crate::view::event::Event;

const WORDS: &str = "four plain words";

pub(super) async fn connect(
    app: &App,
    passphrase: Option<&'static str>,
) -> Result<Connection, Error> {
    let setup = Setup {
        mode: Mode::Command,
        ..app.controller.context.setup.clone()
    };
    Connection::open(
        setup,
        Box::new(move || passphrase.map(|words| Zeroizing::new(words.to_owned()))),
    )
    .await
}

/// Waits until the holder has ended the connection.
async fn until_closed(api: &Connection) {
    within("the end of the connection", async {
        while !matches!(api.next_event().await, Event::Resync) {}
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_locked_app_refuses_old_and_new_callers() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let api = connect(&app, None).await.unwrap();
    assert_eq!(api.list_groups().await.unwrap(), [group]);
    app.controller.lock().await.unwrap();
    until_closed(&api).await;
    assert_eq!(api.list_groups().await.unwrap_err().code, ErrorCode::Locked);
    assert_eq!(
        connect(&app, None).await.err().unwrap().code,
        ErrorCode::Locked
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_passphrase_is_asked_of_a_subscriber_too() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let api = connect(&app, None).await.unwrap();
    let change = ChangePassphrase {
        current: String::new(),
        passphrase: WORDS.to_owned(),
    };
    app.controller.change_passphrase(change).await.unwrap();
    until_closed(&api).await;
    assert_eq!(
        api.list_groups().await.unwrap_err().code,
        ErrorCode::PassphraseNeeded
    );
    let api = connect(&app, Some(WORDS)).await.unwrap();
    assert_eq!(api.list_groups().await.unwrap().len(), 1);
}
