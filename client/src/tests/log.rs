use sealpost_testkit::CapturedLog;

use super::*;

/// Pairs a phone and lets it write. Returns what the link to it is called, and the key in a
/// code that was taken back.
async fn write_from_phone(pair: &Pair, text: &str) -> (String, String) {
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let code = app.phone_code().await;
    let (_, secret) = code.split_once("&k=").unwrap();
    let secret = secret.get(..43).unwrap().to_owned();
    app.controller.cancel_phone_pairing().await.unwrap();
    settle().await;
    assert!(app.phones().await.pairing.is_none());
    let phone = app.pair_phone("canary-moto").await;
    phone.write(group, text).await;
    settle().await;
    assert_eq!(app.messages(group).await.len(), 2);
    (app.phones().await.phones[0].id.clone(), secret)
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_that_identifies_anybody_is_logged_at_the_most_verbose_level() {
    let filter = crate::runtime::log::filter(crate::runtime::log::LogLevel::Trace);
    let Some(log) = CapturedLog::in_subprocess_with(filter) else {
        return;
    };
    let pair = Pair::by_pairing().await;
    let canary = "canary-7c1f";
    pair.laptop.send(&pair.laptop_group, canary).await;
    settle().await;
    assert_eq!(pair.phone.messages(&pair.phone_group).await.len(), 1);
    pair.laptop
        .controller
        .start_pairing(in_group(&pair.laptop_group))
        .await
        .unwrap();
    let link = pair.laptop.link(&pair.laptop_group).await;
    let (phone_id, secret) = write_from_phone(&pair, canary).await;
    let (address, token) = link.split_once('#').unwrap();
    let key = address
        .split('@')
        .next()
        .unwrap()
        .trim_start_matches("trueseal://");
    let me = pair.laptop.group(&pair.laptop_group).await.me;
    let folder = pair._data.path().to_string_lossy().into_owned();
    let port = pair
        .laptop
        .controller
        .view()
        .await
        .relay
        .receive_port
        .to_string();
    pair.laptop.controller.quit().await;
    pair.phone.controller.quit().await;

    let logged = log.text();
    assert!(
        logged.contains("sealpost_"),
        "something is logged: {logged}"
    );
    let forbidden = [
        canary,
        "canary-moto",
        &phone_id,
        &secret,
        token,
        key,
        &me.id,
        &me.name,
        "Phone",
        "127.0.0",
        &folder,
        &pair.laptop_group,
    ];
    for text in forbidden {
        assert!(!logged.contains(text), "{text} was logged");
    }
    let with_port = [format!(":{port}"), format!("={port}")];
    assert!(
        !with_port.iter().any(|text| logged.contains(text)),
        "the port was logged"
    );
}
