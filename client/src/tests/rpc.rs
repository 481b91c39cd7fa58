//! The app as the holder of a profile that another program uses.

#[cfg(unix)]
use serde_json::{Value, json};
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

/// Connects to a holder that gives every request the same `answer`, but keeps the profile. Returns
/// the outcome, and the methods that the holder was sent.
#[cfg(unix)]
async fn connect_to_holder(answer: Value, mode: Mode) -> (Result<(), Error>, Vec<String>) {
    use sealpost_engine::profile::Profile;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};

    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let setup = Setup {
        mode,
        ..app.controller.context.setup.clone()
    };
    app.controller.close().await;
    let _held = Profile::open(data.path(), "default").unwrap();
    let socket = data.path().join("s");
    let listener = tokio::net::UnixListener::bind(&socket).unwrap();
    std::os::unix::fs::symlink(socket, crate::rpc::socket_path(&setup.directory())).unwrap();
    let serve = async {
        let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
        let mut methods = Vec::new();
        while let Some(line) = lines.next_line().await.unwrap() {
            let request: Value = serde_json::from_str(&line).unwrap();
            let mut response = match request["method"] == "release" {
                true => json!({ "result": false }),
                false => answer.clone(),
            };
            response["id"] = request["id"].clone();
            let line = format!("{response}\n");
            lines.get_mut().write_all(line.as_bytes()).await.unwrap();
            methods.push(request["method"].as_str().unwrap().to_owned());
        }
        methods
    };
    let open = async { Connection::open(setup, Box::new(|| None)).await.map(drop) };
    tokio::join!(open, serve)
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn an_outdated_holder_gets_no_command() {
    let refusal = |error: Error| json!({ "error": { "data": error } });
    let outdated = Error::new(ErrorCode::ApiUnavailable).with_reason("outdatedDaemon");
    for answer in [
        // A holder without the method refuses it in one of three ways.
        refusal(crate::error::invalid("method")),
        refusal(ErrorCode::PassphraseNeeded.into()),
        refusal(ErrorCode::Locked.into()),
        json!({ "result": { "major": 0, "minor": 0, "patch": 99 } }),
    ] {
        let (outcome, methods) = connect_to_holder(answer.clone(), Mode::Command).await;
        assert_eq!(outcome, Err(outdated.clone()));
        assert_eq!(methods, ["version"]);
        let (outcome, methods) = connect_to_holder(answer, Mode::Interactive).await;
        assert_eq!(outcome, Err(outdated.clone()));
        assert_eq!(methods, ["version", "release"]);
    }
}

#[cfg(unix)]
#[tokio::test(flavor = "multi_thread")]
async fn a_newer_holder_is_called() {
    let newer = json!({ "result": { "major": 99, "minor": 0, "patch": 0 } });
    let (outcome, methods) = connect_to_holder(newer, Mode::Command).await;
    assert_eq!(outcome, Ok(()));
    assert_eq!(methods, ["version", "subscribe"]);
}
