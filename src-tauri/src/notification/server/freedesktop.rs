//! The notification server of a Linux desktop, as the Desktop Notifications Specification
//! describes it.
//!
//! GNOME and dunst report a click only to the connection that showed the notification; other
//! servers broadcast it. So one connection shows all notifications and subscribes before the first,
//! and no click is missed. It may also receive the ids of other programs' notifications.
//!
//! GNOME also removes an app's notifications as soon as that connection closes. `notify-rust` opens
//! one per notification, so it is used only by an app that can't start.

use std::collections::HashMap;
use std::sync::Arc;
use std::thread::JoinHandle;

use notify_rust::Notification;
use zbus::blocking::{Connection, MessageIterator};
use zbus::zvariant::{DynamicType, Value};

use super::{BUTTON, Choice, Content, End, OnEnd};
use crate::options::{DESKTOP_ENTRY, ICON_NAME, PRODUCT_NAME};
use sealpost_client::notification::words::Words;

/// The name of the server and of its interface.
const NAME: &str = "org.freedesktop.Notifications";
const PATH: &str = "/org/freedesktop/Notifications";

/// A click anywhere on a notification is the action of this name.
const DEFAULT_ACTION: &str = "default";

/// The number that replaces no notification.
const NEW: u32 = 0;

/// The server decides how long a notification stays.
const USUAL_TIME: i32 = -1;

/// The number that the server gave.
pub(in crate::notification) type Handle = u32;

pub(in crate::notification) struct Server {
    on_end: OnEnd,
    /// What a server calls the click where it shows it as a button.
    open: String,
    line: Option<(Connection, JoinHandle<()>)>,
}

impl Server {
    pub(in crate::notification) fn new(on_end: OnEnd, open: String) -> Self {
        Self {
            on_end,
            open,
            line: None,
        }
    }

    /// Shows words, in the place of what was shown before.
    pub(in crate::notification) fn show(
        &mut self,
        content: &Content,
        old: Option<Handle>,
    ) -> Option<(u32, Handle)> {
        let (body, open) = (self.body(&content.words.body), self.open.clone());
        let mut hints = HashMap::from([("desktop-entry", Value::from(DESKTOP_ENTRY))]);
        if content.is_message {
            hints.insert("category", Value::from("im.received"));
        }
        let mut actions = vec![DEFAULT_ACTION, &open];
        actions.extend(content.button.iter().flat_map(|label| [BUTTON, label]));
        let arguments = (
            PRODUCT_NAME,
            old.unwrap_or(NEW),
            ICON_NAME,
            &content.words.title,
            body,
            actions,
            hints,
            USUAL_TIME,
        );
        // A server that was started anew gives it another number.
        let number = self.call("Notify", &arguments)?.body().deserialize().ok()?;
        Some((number, number))
    }

    pub(in crate::notification) fn close(&mut self, handle: Handle) {
        self.call("CloseNotification", &handle);
    }

    /// A server that reads markup gets none from us: names and texts are other people's.
    fn body(&mut self, text: &str) -> String {
        let answer = self.call("GetCapabilities", &());
        let capabilities: Option<Vec<String>> =
            answer.and_then(|answer| answer.body().deserialize().ok());
        match capabilities {
            Some(all) if !all.iter().any(|one| one == "body-markup") => text.to_owned(),
            _ => escaped(text),
        }
    }

    /// Asks the server on the connection that listens; nothing where there is no bus or server.
    fn call(
        &mut self,
        method: &str,
        arguments: &(impl serde::Serialize + DynamicType),
    ) -> Option<zbus::Message> {
        self.line.take_if(|(_, listener)| listener.is_finished());
        if self.line.is_none() {
            self.line = connect(Arc::clone(&self.on_end)).ok();
        }
        let (bus, _) = self.line.as_ref()?;
        bus.call_method(Some(NAME), PATH, Some(NAME), method, arguments)
            .ok()
    }
}

/// Shows a notification that outlives this process. It doesn't name the app's menu entry, which
/// would make GNOME remove it.
pub fn show_without_app(words: &Words) {
    // Where nothing shows notifications, there is no other place to say it.
    let _ = Notification::new()
        .icon(ICON_NAME)
        .summary(&words.title)
        .body(&escaped(&words.body))
        .show();
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

/// A connection that listens on return. Its listener ends with the session bus.
fn connect(on_end: OnEnd) -> zbus::Result<(Connection, JoinHandle<()>)> {
    let bus = Connection::session()?;
    // Before the rule, so that nothing comes between the two.
    let signals = MessageIterator::from(&bus);
    let rule = format!("type='signal',sender='{NAME}',interface='{NAME}',path='{PATH}'");
    zbus::blocking::fdo::DBusProxy::new(&bus)?.add_match_rule(rule.as_str().try_into()?)?;
    let thread = std::thread::Builder::new().name("notification-answers".to_owned());
    let listener = thread.spawn(move || {
        let mut token = None;
        for signal in signals {
            let Ok(signal) = signal else { return };
            if let Some(end) = end_of(&signal, &mut token) {
                on_end(end);
            }
        }
    })?;
    Ok((bus, listener))
}

/// Reads a signal of the server. `token` keeps an activation token, with its notification's number,
/// for the click that follows it.
fn end_of(signal: &zbus::Message, token: &mut Option<(u32, String)>) -> Option<End> {
    let header = signal.header();
    if header.message_type() != zbus::message::Type::Signal {
        return None;
    }
    let (number, choice) = match header.member()?.as_str() {
        "ActivationToken" => {
            *token = signal.body().deserialize().ok();
            return None;
        }
        "ActionInvoked" => {
            let (number, action): (u32, String) = signal.body().deserialize().ok()?;
            let choice = match action.as_str() {
                DEFAULT_ACTION => Choice::Notification,
                BUTTON => Choice::Button,
                _ => Choice::Nothing,
            };
            (number, choice)
        }
        "NotificationClosed" => {
            let (number, _reason): (u32, u32) = signal.body().deserialize().ok()?;
            (number, Choice::Nothing)
        }
        _ => return None,
    };
    let token = token.take_if(|(of, _)| *of == number);
    Some(End {
        activation_token: token.map(|(_, token)| token),
        ..End::new(number, choice)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn signal(
        member: &str,
        body: &(impl serde::Serialize + zbus::zvariant::Type),
    ) -> zbus::Message {
        let message = zbus::Message::signal(PATH, NAME, member).expect("names");
        message.build(body).expect("a body")
    }

    #[test]
    fn a_click_and_an_end_are_told_apart() {
        let end = |number, choice| Some(End::new(number, choice));
        let end_of = |signal: &zbus::Message| end_of(signal, &mut None);
        assert_eq!(
            end_of(&signal("ActionInvoked", &(7_u32, "default"))),
            end(7, Choice::Notification)
        );
        assert_eq!(
            end_of(&signal("ActionInvoked", &(7_u32, "reply"))),
            end(7, Choice::Nothing)
        );
        assert_eq!(
            end_of(&signal("NotificationClosed", &(9_u32, 2_u32))),
            end(9, Choice::Nothing)
        );
        assert_eq!(end_of(&signal("ActivationToken", &(9_u32, "token"))), None);
        assert_eq!(end_of(&signal("ActionInvoked", &"nonsense")), None);
    }

    #[test]
    fn activation_token_goes_to_the_next_click_on_its_notification() {
        let mut kept = None;
        end_of(&signal("ActivationToken", &(7_u32, "token")), &mut kept);
        let mut click = |number: u32| {
            let end = end_of(&signal("ActionInvoked", &(number, "default")), &mut kept);
            end.expect("a click").activation_token
        };
        assert_eq!(click(8), None);
        assert_eq!(click(7).as_deref(), Some("token"));
        assert_eq!(click(7), None);
    }

    #[test]
    fn markup_in_a_text_stays_text() {
        assert_eq!(
            escaped("<b>&amp;</b><img src=x>"),
            "&lt;b&gt;&amp;amp;&lt;/b&gt;&lt;img src=x&gt;"
        );
    }
}
