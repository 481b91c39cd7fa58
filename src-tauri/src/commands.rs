//! Forwards the window's commands to the client.
//!
//! A command takes one object, `args`. `permissions/window.toml` lists those that the page may
//! call, and Tauri refuses all others before they get here.

use std::sync::Arc;

use sealpost_client::window::WindowSession;
use tauri::Manager as _;
use tauri::ipc::{Invoke, InvokeBody};

use crate::desktop::Desktop;
use crate::web_view;

/// The two commands that aren't the client's; see [`crate::event_queue`] and [`web_view::announce`].
const NEXT_EVENTS: &str = "next_events";
const ANNOUNCE: &str = "announce";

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
    if message.command() == NEXT_EVENTS {
        let (desktop, from) = (Arc::clone(&desktop), payload["args"]["from"].as_u64());
        resolver.respond_async(async move { Ok(desktop.events().next(from).await) });
        return true;
    }
    if message.command() == ANNOUNCE {
        let text = payload["args"]["text"].as_str().unwrap_or_default();
        web_view::announce(&webview, text);
        resolver.resolve(());
        return true;
    }
    let (session, method, args) = (
        Arc::clone(&session),
        message.command().to_owned(),
        payload["args"].clone(),
    );
    resolver.respond_async(async move { Ok(session.call(&method, args).await?) });
    true
}
