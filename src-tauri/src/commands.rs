//! Forwards the window's commands to the client.
//!
//! A command takes one object, `args`. `permissions/window.toml` lists those that the page may
//! call, and Tauri refuses all others before they get here.

use std::sync::Arc;

use sealpost_client::window::WindowSession;
use tauri::Manager as _;
use tauri::ipc::{Invoke, InvokeBody};

/// Runs a command and answers the page.
pub fn handle(invoke: Invoke) -> bool {
    let Invoke {
        message, resolver, ..
    } = invoke;
    let webview = message.webview();
    let (Some(session), InvokeBody::Json(payload)) =
        (webview.try_state::<Arc<WindowSession>>(), message.payload())
    else {
        return false;
    };
    let (session, method, args) = (
        Arc::clone(&session),
        message.command().to_owned(),
        payload["args"].clone(),
    );
    resolver.respond_async(async move { Ok(session.call(&method, args).await?) });
    true
}
