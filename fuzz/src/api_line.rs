//! A line of the local API, as the profile's holder and as a caller read it (`docs/api.md`).
//!
//! No command runs, because commands write files and open connections. Each returns its decoded
//! parameters instead.

use std::time::Duration;

use sealpost_client::fuzzing::{answer_without_running, call_answered_by};
use serde_json::{Value, json};
use tokio::runtime::Builder;
use tokio::time::timeout;

/// Only a notification goes unanswered. A response is one line with the request's id and either a
/// result or an error of JSON-RPC. Decoded parameters survive being sent again. No line leaves a
/// caller waiting.
pub(crate) fn run(line: &[u8]) {
    call(line);
    let request: Value = serde_json::from_slice(line).unwrap_or_default();
    let is_notification = request["method"].is_string() && request.get("id").is_none();
    let answer = answer_without_running(line);
    assert_eq!(answer.is_none(), is_notification);
    let Some(answer) = answer else { return };
    let line_end = answer.iter().position(|byte| *byte == b'\n');
    assert_eq!(line_end, Some(answer.len() - 1));
    let response: Value = serde_json::from_slice(&answer).expect("the response is JSON");
    assert_eq!(response["jsonrpc"], "2.0");
    // Fractions are rounded when they are parsed.
    if request["id"].is_string() || request["id"].is_i64() || request["id"].is_null() {
        assert_eq!(response["id"], request["id"]);
    }
    match (response.get("result"), response["error"]["code"].as_i64()) {
        (Some(params), None) => {
            let again = json!({ "id": 1, "method": request["method"], "params": params });
            let answer = answer_without_running(again.to_string().as_bytes());
            assert_eq!(answer.and_then(|line| call(&line)).as_ref(), Some(params));
        }
        (None, Some(-32700 | -32602..=-32600)) => {}
        _ => panic!("neither a result nor an error"),
    }
}

fn call(lines: &[u8]) -> Option<Value> {
    let runtime = Builder::new_current_thread().enable_time().build();
    let calling = async { timeout(Duration::from_secs(15), call_answered_by(lines)).await };
    let outcome = runtime.expect("a runtime").block_on(calling);
    outcome.expect("the call ends with its connection")
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let lines = [
        r#"{"jsonrpc":"2.0","id":1,"method":"state"}"#,
        r#"{"id":"a","method":"rename_group","params":{"group":"g","name":"Gr\u00fc\n"}}"#,
        r#"{"id":2,"method":"messages_after","params":{"group":"g","after":0,"limit":10}}"#,
        r#"{"id":null,"method":"find_group","params":["home"]}"#,
        r#"[{"method":"receive"}]"#,
        r#"{"id":1,"result":{"a":[1.5,true]}}"#,
        r#"{"id":1,"error":{"code":1,"data":{"code":"locked","reason":"x"}}}"#,
        r#"{"id":1,"error":null}"#,
        r#"{"method":"message","params":{"group":"g","position":7}}"#,
        r#"{"method":"closing","params":{"released":true}}"#,
    ];
    lines.map(Vec::from).into()
}
