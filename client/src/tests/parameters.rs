//! A call with a parameter that its command doesn't know fails, and does nothing.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::{Value, json};
use ts_rs::{Config, TS};

use super::api_reference::sample;
use super::api_reference::source::{self, Types};
use super::bindings::visit_commands;
use super::*;
use crate::api::Visitor;
use crate::api::json::read_parameters;
use crate::error::invalid;

/// Each command's name, and the name of its parameters' type.
#[derive(Default)]
struct Commands(Vec<(&'static str, String)>);

impl Visitor for Commands {
    fn visit<A: TS + 'static, R>(&mut self, name: &'static str, _doc: &str) {
        self.0.push((name, A::name(&Config::new())));
    }
}

fn commands() -> Vec<(&'static str, String)> {
    let mut commands = Commands::default();
    visit_commands(&mut commands);
    commands.0
}

/// Valid parameters for each command, with every field set.
static SAMPLES: LazyLock<BTreeMap<&str, Value>> = LazyLock::new(|| {
    let types = source::types();
    let valid = |rust_type: &str| match rust_type {
        "NoParameters" => json!({}),
        name => sample(&types, name),
    };
    let commands = commands().into_iter();
    commands
        .map(|(method, rust_type)| (method, valid(&rust_type)))
        .collect()
});

/// Sets a fixture's usual value of a parameter, if `method` has that parameter.
pub(super) fn add_if_known(method: &str, params: &mut Value, name: &str, value: &str) {
    if SAMPLES[method].get(name).is_some() {
        params[name] = json!(value);
    }
}

/// Returns those of `params` that `method` has.
pub(super) fn only_known(method: &str, params: &Value) -> Value {
    let mut params = params.as_object().unwrap().clone();
    params.retain(|name, _| SAMPLES[method].get(name).is_some());
    params.into()
}

fn unknown(name: &str) -> Error {
    invalid("unknownParameter").with_word("name", name)
}

/// Returns `value` with the field `extra` in each of its objects in turn, and that field's path.
fn with_extra(value: &Value, path: &str) -> Vec<(Value, String)> {
    let mut all = Vec::new();
    if let Some(fields) = value.as_object() {
        let mut changed = value.clone();
        changed["extra"] = Value::Null;
        all.push((changed, format!("{path}.extra")));
        for (name, field) in fields {
            for (field, path) in with_extra(field, &format!("{path}.{name}")) {
                let mut changed = value.clone();
                changed[name] = field;
                all.push((changed, path));
            }
        }
    } else if let Some(element) = value.get(0) {
        let changed = with_extra(element, &format!("{path}[0]")).into_iter();
        all.extend(changed.map(|(element, path)| (json!([element]), path)));
    }
    all
}

#[tokio::test(flavor = "multi_thread")]
async fn every_command_refuses_an_unknown_parameter_at_any_depth() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let (api, mut nested) = (rpc::connect(&app, None).await.unwrap(), 0);
    let served = Vec::from_iter(source::methods().into_iter().map(|method| method.name));
    for (&method, valid) in &*SAMPLES {
        for (params, path) in with_extra(valid, "") {
            let name = path.strip_prefix('.').unwrap();
            nested += usize::from(name != "extra");
            if served.iter().any(|known| known == method) {
                let answer = api.call(method, &params, false).await;
                assert_eq!(answer, Err(unknown(name)), "{method}");
            }
            let answer = app.controller.call(method, params).await;
            assert_eq!(answer, Err(unknown(name)), "{method}");
        }
    }
    assert!(nested >= 5, "{nested}");
    assert_eq!(app.controller.view().await.screen, Screen::FirstStart);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sockets_own_methods_refuse_an_unknown_parameter() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let api = rpc::connect(&app, None).await.unwrap();
    let read = json!({ "group": "", "position": 1, "offset": 0, "length": 1 });
    for (method, mut params) in [
        ("version", json!({})),
        ("release", json!({})),
        ("authenticate", json!({ "passphrase": "" })),
        ("subscribe", json!({})),
        ("settle", json!({})),
        ("spool_bytes", json!({ "spool": "", "offset": 0 })),
        ("read_bytes", read),
        ("read_backup_stream", json!({})),
        ("write_restore_stream", json!({ "isLast": true })),
        ("inspect_paths", json!({ "paths": [], "access": "read" })),
        ("read_saves", json!({ "group": "", "position": 1 })),
    ] {
        params["extra"] = json!(1);
        let answer = api.call(method, &params, false).await;
        assert_eq!(answer, Err(unknown("extra")), "{method}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_send_to_the_whole_group_refuses_addressees() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let api = rpc::connect(app, None).await.unwrap();
    let path = pair._data.path().join("secret.txt");
    std::fs::write(&path, "secret").unwrap();
    for (method, mut params) in [
        ("send_message", json!({ "text": "secret" })),
        ("send_transfer", json!({ "items": [{ "path": path }] })),
        (
            "queue_messages",
            json!({ "messages": [{ "text": "secret", "id": new_client_id() }] }),
        ),
    ] {
        (params["group"], params["to"]) = (json!(group), json!(["Phone"]));
        assert_eq!(api.call(method, &params, false).await, Err(unknown("to")));
        assert_eq!(
            app.controller.call(method, params).await,
            Err(unknown("to"))
        );
    }
    settle().await;
    assert!(app.messages(group).await.is_empty());
    assert!(pair.phone.messages(&pair.phone_group).await.is_empty());
}

#[test]
fn a_field_of_another_variant_is_unknown() {
    let mixed = json!({ "group": "", "items": [{ "path": "/a", "name": "b" }] });
    let error = read_parameters::<SendTransfer>(mixed).err();
    assert_eq!(error, Some(unknown("items[0].name")));
    let relay = json!({ "group": "", "relay": { "kind": "thisComputer", "address": "a" } });
    let error = read_parameters::<SetGroupRelay>(relay).err();
    assert_eq!(error, Some(unknown("relay.address")));
}

/// Such a field would count as unknown whenever a caller passes its empty value.
#[test]
fn no_parameter_is_skipped_when_it_is_serialised() {
    fn check(types: &Types, item: &source::Item) {
        assert_eq!(item.option("skip_serializing_if"), None, "{}", item.name);
        let words = item
            .rust_type
            .iter()
            .flat_map(|name| name.split(['<', '>']));
        for part in words
            .filter_map(|name| types.get(name))
            .chain(&item.children)
        {
            check(types, part);
        }
    }
    let types = source::types();
    for (_, rust_type) in commands() {
        if rust_type != "NoParameters" {
            check(&types, &types[&rust_type]);
        }
    }
}
