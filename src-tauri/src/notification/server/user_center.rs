//! The notification centre of macOS, as "UNUserNotificationCenter" describes it.
//!
//! It serves an app in a bundle only, and asks the person once whether it may. An identifier
//! stays with its subject: what is sent with the same one takes the place of what was there.
//! The button is there because without one the centre never tells that something was dismissed.

use std::thread;

use mac_usernotifications::{Action, Notification, block_on};

use super::permission::Permission;
use super::{BUTTON, Choice, Content, End, OnEnd};

/// The button that means the same as a click on the rest of it.
const OPEN: &str = "open";

/// A notification that was sent.
pub(in crate::notification) struct Handle {
    identifier: String,
}

pub(in crate::notification) struct Server {
    on_end: OnEnd,
    open: String,
    shown: u32,
    permission: Permission,
    /// Whoever waits for the answer to one that was taken away is let go by the next one with
    /// its identifier, so these are used again.
    unused: Vec<String>,
}

impl Server {
    pub(in crate::notification) fn new(on_end: OnEnd, open: String) -> Self {
        Self {
            on_end,
            open,
            shown: 0,
            permission: Permission::default(),
            unused: Vec::new(),
        }
    }

    /// Shows words, in the place of what was shown before.
    pub(in crate::notification) fn show(
        &mut self,
        content: &Content,
        old: Option<Handle>,
    ) -> Option<(u32, Handle)> {
        if !self.permission.is_granted(may_show) {
            return None;
        }
        self.shown = self.shown.wrapping_add(1);
        let number = self.shown;
        let used = old.map(|old| old.identifier).or_else(|| self.unused.pop());
        let identifier = used.unwrap_or_else(|| number.to_string());
        let button = match &content.button {
            Some(name) => Action::button(BUTTON, name.as_str()),
            None => Action::button(OPEN, &self.open),
        };
        let mut notification = Notification::new()
            .title(&content.words.title)
            .message(&content.words.body)
            .id(&identifier)
            .action(button);
        if content.is_message {
            notification = notification.default_sound();
        }
        let Ok(sent) = block_on(notification.send()) else {
            self.unused.push(identifier);
            return None;
        };
        let on_end = self.on_end.clone();
        let thread = thread::Builder::new().name("notification-answer".to_owned());
        // Without the thread the person clicks in vain, and opens the window by hand.
        let _ = thread.spawn(move || {
            if let Ok(response) = block_on(sent.response()) {
                let choice = if response.is_dismiss_action() {
                    Choice::Nothing
                } else if response.action_identifier == BUTTON {
                    Choice::Button
                } else {
                    Choice::Notification
                };
                on_end(End::new(number, choice));
            }
        });
        Some((number, Handle { identifier }))
    }

    pub(in crate::notification) fn close(&mut self, handle: Handle) {
        block_on(mac_usernotifications::close_delivered(&handle.identifier));
        self.unused.push(handle.identifier);
    }
}

/// Asks the person, the first time; later the system answers for them.
fn may_show() -> bool {
    // A program outside of a bundle is ended for asking.
    mac_usernotifications::check_bundle().is_ok()
        && block_on(mac_usernotifications::request_auth()).unwrap_or(false)
}
