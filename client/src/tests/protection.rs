//! Which devices the API and the window show as having forward secrecy.

use sealpost_engine::Protection;
use serde_json::{Value, json};

use super::*;
use crate::rpc::Connection;

#[tokio::test(flavor = "multi_thread")]
async fn new_members_become_protected_without_a_setting_or_a_message() {
    let pair = Pair::by_pairing().await;
    for (app, group) in [
        (&pair.laptop, &pair.laptop_group),
        (&pair.phone, &pair.phone_group),
    ] {
        let other = app.group(group).await.members.remove(0).id;
        let expected =
            json!([{ "member": other, "phone": null, "state": "protected", "sinceMs": null }]);
        assert_eq!(app.group_json(group).await["protection"], expected);
        let listed = app.json("protection", json!({ "group": group })).await;
        assert_eq!(listed, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_with_a_fixed_key_is_listed_as_unprotected_while_it_sees_the_group() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    let _phone = app.pair_phone("Pixel").await;
    let listed = app.json("protection", json!({ "group": group })).await;
    assert_eq!(listed[0]["phone"], "Pixel");
    assert_eq!(listed[0]["state"], "tooOld");
    assert_eq!(
        app.group_json(&group).await["protection"][0]["phone"],
        "Pixel"
    );

    let phone = app.controller.client.phones.view().phones.remove(0).id;
    let nothing = json!({ "phone": phone, "sharing": { "groups": [], "later": false } });
    app.json("set_phone_sharing", nothing).await;
    let listed = app.json("protection", json!({ "group": group })).await;
    assert_eq!(listed, json!([]));
    assert_eq!(app.group_json(&group).await["protection"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn command_lists_the_phones_while_the_app_is_closed() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    let _phone = app.pair_phone("Pixel").await;
    let setup = Setup {
        mode: Mode::Command,
        ..app.controller.context.setup.clone()
    };
    drop(app);

    let api = Connection::open(setup, Box::new(|| None)).await.unwrap();
    let listed = api.protection(in_group(&group)).await.unwrap();
    api.close().await;
    assert_eq!(listed[0].phone.as_deref(), Some("Pixel"));
}

#[test]
fn each_reason_of_the_engine_has_its_own_state() {
    for (protection, state, since_ms) in [
        (Protection::Waiting, "waiting", None),
        (Protection::TooOld, "tooOld", None),
        (
            Protection::Unconfirmed { since_ms: 7 },
            "unconfirmed",
            Some(7),
        ),
    ] {
        let view = DeviceProtection::of_member("id".to_owned(), protection);
        assert_eq!((json!(view.state), view.since_ms), (json!(state), since_ms));
    }
}
