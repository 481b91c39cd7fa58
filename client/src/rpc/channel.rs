//! The caller's side of one connection: matches responses to requests and passes events on.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::sync::{broadcast, oneshot};

use super::payload::{self, WithPayload};
use super::{CLOSING, Stream, frame};
use crate::api::json::decode;
use crate::error::Error;
use crate::runtime::lock;
use crate::view::event::Event;

pub(crate) struct Channel {
    output: tokio::sync::Mutex<Box<dyn tokio::io::AsyncWrite + Send + Unpin>>,
    state: Arc<Mutex<State>>,
    reader: tokio::task::AbortHandle,
}

#[derive(Default)]
struct State {
    last_id: u64,
    waiting: BTreeMap<u64, oneshot::Sender<Result<WithPayload, Error>>>,
    end: Option<End>,
}

/// How a connection ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    /// The holder closed it. A request without an answer was not run.
    Closed,
    /// As `Closed`, and another program is about to take the profile.
    Released,
    /// It broke. A request without an answer may have been run.
    Lost,
}

impl Channel {
    /// Starts reading. Events go to `events`, and the connection's end as [`Event::Resync`].
    pub(super) fn new(stream: impl Stream, events: broadcast::Sender<Box<Event>>) -> Self {
        let (input, output) = tokio::io::split(stream);
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let reader = tokio::spawn(async move {
            let (mut lines, mut end) = (BufReader::new(input).lines(), End::Lost);
            while let Ok(Some(line)) = lines.next_line().await {
                let Ok(mut message) = serde_json::from_str::<Value>(&line) else {
                    break;
                };
                if message["method"] == CLOSING {
                    end = if message["params"]["released"] == true {
                        End::Released
                    } else {
                        End::Closed
                    };
                    break;
                } else if let Some(id) = message["id"].as_u64() {
                    let outcome = match message.get_mut("error") {
                        Some(error) => {
                            let data = error.get_mut("data").map(Value::take);
                            Err(decode(data.unwrap_or_default()).unwrap_or_else(|error| error))
                        }
                        None => {
                            let json = message["result"].take();
                            let Some(payload) = payload::read(lines.get_mut(), &json).await else {
                                break;
                            };
                            Ok(WithPayload { json, payload })
                        }
                    };
                    let _ = lock(&shared)
                        .waiting
                        .remove(&id)
                        .map(|caller| caller.send(outcome));
                } else if let Ok(event) = serde_json::from_value(message) {
                    let _ = events.send(event);
                }
            }
            *lock(&shared) = State {
                end: Some(end),
                ..State::default()
            };
            let _ = events.send(Event::Resync.into());
        });
        Self {
            output: tokio::sync::Mutex::new(Box::new(output)),
            state,
            reader: reader.abort_handle(),
        }
    }

    /// The holder's answer, or how the connection ended before it.
    pub(super) async fn call(
        &self,
        method: &str,
        params: &Value,
    ) -> Result<Result<Value, Error>, End> {
        let outcome = self.exchange(method, params, &[]).await?;
        Ok(outcome.map(|answer| answer.json))
    }

    /// Like [`Self::call`], with payloads.
    pub(super) async fn exchange(
        &self,
        method: &str,
        params: &Value,
        payload: &[u8],
    ) -> Result<Result<WithPayload, Error>, End> {
        let (sender, answer) = oneshot::channel();
        let id = {
            let mut state = lock(&self.state);
            if let Some(end) = state.end {
                return Err(if end == End::Lost { End::Closed } else { end });
            }
            state.last_id += 1;
            let id = state.last_id;
            state.waiting.insert(id, sender);
            id
        };
        let mut request = json!({ "id": id, "method": method });
        if !params.is_null() {
            request["params"] = params.clone();
        }
        if !payload.is_empty() {
            request["params"][payload::LENGTH] = payload.len().into();
        }
        let written = async {
            let mut output = self.output.lock().await;
            output.write_all(&frame(request)).await?;
            output.write_all(payload).await
        };
        // If this fails, the reader learns how the connection ended.
        let _ = written.await;
        answer.await.map_err(|_| self.end().unwrap_or(End::Lost))
    }

    pub(super) fn end(&self) -> Option<End> {
        lock(&self.state).end
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        self.reader.abort();
    }
}
