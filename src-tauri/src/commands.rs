//! Forwards the window's commands to the client.
//!
//! A command takes one object, `args`. `permissions/window.toml` lists those that the page may
//! call, and Tauri refuses all others before they get here.

use std::sync::Arc;

use sealpost_client::window::{WindowSession, read_parameters};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tauri::Manager as _;
use tauri::ipc::{Invoke, InvokeBody};

use crate::desktop::Desktop;
use crate::web_view;

/// The two commands that aren't the client's; see [`crate::event_queue`] and [`web_view::announce`].
const NEXT_EVENTS: &str = "next_events";
const ANNOUNCE: &str = "announce";

/// What the page sends with every command.
#[derive(Serialize, Deserialize)]
struct Request {
    #[serde(default)]
    args: Value,
}

#[derive(Serialize, Deserialize)]
struct NextEvents {
    from: Option<u64>,
}

#[derive(Serialize, Deserialize)]
struct Announce {
    text: String,
}

/// Runs a command and answers the page.
pub fn handle(invoke: Invoke) -> bool {
    let Invoke {
        message, resolver, ..
    } = invoke;
    let webview = message.webview();
    let (Some(session), Some(desktop), InvokeBody::Json(payload)) = (
        webview.try_state::<Arc<WindowSession>>(),
        webview.try_state::<Arc<Desktop>>(),
        message.payload(),
    ) else {
        return false;
    };
    let args = read_parameters(payload.clone()).map(|Request { args }| args);
    match message.command() {
        NEXT_EVENTS => {
            let desktop = Arc::clone(&desktop);
            resolver.respond_async(async move {
                let NextEvents { from } = read_parameters(args?)?;
                Ok(desktop.events().next(from).await)
            });
        }
        ANNOUNCE => {
            let announce = |Announce { text }| web_view::announce(&webview, &text);
            resolver.respond(
                args.and_then(read_parameters)
                    .map(announce)
                    .map_err(Into::into),
            );
        }
        method => {
            let (session, method) = (Arc::clone(&session), method.to_owned());
            resolver.respond_async(async move { Ok(session.call(&method, args?).await?) });
        }
    }
    true
}
