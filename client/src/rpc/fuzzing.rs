//! Both ends of the local API without a socket or a profile, for `crate::fuzzing`.

use std::io::Cursor;

use serde_json::Value;
use tokio::sync::broadcast;

use super::channel::Channel;
use super::frame;
use super::server::{parse_request, response};
use crate::api::echo_params;

/// The holder's response to a line, if every command returned its decoded parameters.
pub fn answer_without_running(line: &[u8]) -> Option<Vec<u8>> {
    Some(frame(match parse_request(line) {
        Ok((id, method, params)) => response(id?, echo_params(&method, params)),
        Err(refusal) => refusal,
    }))
}

/// The result of the first call to a holder that writes `lines` and disconnects.
pub async fn call_answered_by(lines: &[u8]) -> Option<Value> {
    let stream = tokio::io::join(Cursor::new(lines.to_vec()), tokio::io::sink());
    let channel = Channel::new(stream, broadcast::Sender::new(1));
    channel.call("state", &Value::Null).await.ok()?.ok()
}
