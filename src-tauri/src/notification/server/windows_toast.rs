//! Toasts, as "Windows.UI.Notifications" describes them.
//!
//! A toast belongs to the shortcut in the start menu that carries this app's identifier, which
//! the installers write; without one nothing is shown. Its tag stays with its subject: a toast
//! with the same tag takes the place of the one before, on the screen and in the notification
//! centre, and by its tag it is taken away from there.

use windows::Data::Xml::Dom::XmlDocument;
use windows::Foundation::TypedEventHandler;
use windows::UI::Notifications::{
    ToastActivatedEventArgs, ToastDismissalReason, ToastDismissedEventArgs, ToastNotification,
    ToastNotificationManager,
};
use windows::core::{HSTRING, IInspectable, Interface as _, Ref};

use super::{BUTTON, Choice, Content, End, OnEnd};
use crate::notification::toast;
use crate::options::{DEFAULT_PROFILE, IDENTIFIER, Options};

/// All toasts of the app; a tag means something in its group only.
const GROUP: &str = "messages";

/// A toast that was shown.
pub(in crate::notification) struct Handle {
    tag: HSTRING,
    /// Its answers come for as long as it is held.
    _toast: ToastNotification,
}

pub(in crate::notification) struct Server {
    on_end: OnEnd,
    shown: u32,
    opens_link: bool,
}

impl Server {
    pub(in crate::notification) fn new(on_end: OnEnd, _open: String) -> Self {
        Self {
            on_end,
            shown: 0,
            opens_link: link_reaches_this_app(),
        }
    }

    /// Shows words, in the place of what was shown before.
    pub(in crate::notification) fn show(
        &mut self,
        content: &Content,
        old: Option<Handle>,
    ) -> Option<(u32, Handle)> {
        self.shown = self.shown.wrapping_add(1);
        let number = self.shown;
        let tag = old.map_or_else(|| HSTRING::from(number.to_string()), |old| old.tag);
        let shown = self.show_toast(content, number, &tag);
        let toast = shown
            .inspect_err(|error| tracing::debug!(code = error.code().0, "no toast is shown"))
            .ok()?;
        Some((number, Handle { tag, _toast: toast }))
    }

    fn show_toast(
        &self,
        content: &Content,
        number: u32,
        tag: &HSTRING,
    ) -> windows::core::Result<ToastNotification> {
        let document = XmlDocument::new()?;
        document.LoadXml(&HSTRING::from(toast::xml(content, self.opens_link)))?;
        let toast = ToastNotification::CreateToastNotification(&document)?;
        toast.SetTag(tag)?;
        toast.SetGroup(&HSTRING::from(GROUP))?;
        let on_end = self.on_end.clone();
        toast.Activated(&TypedEventHandler::new(
            move |_: Ref<'_, ToastNotification>, how: Ref<'_, IInspectable>| {
                let arguments = how
                    .ok()
                    .and_then(|how| how.cast::<ToastActivatedEventArgs>()?.Arguments());
                let choice = match arguments.is_ok_and(|arguments| arguments == BUTTON) {
                    true => Choice::Button,
                    false => Choice::Notification,
                };
                on_end(End::new(number, choice));
                Ok(())
            },
        ))?;
        let on_end = self.on_end.clone();
        toast.Dismissed(&TypedEventHandler::new(
            move |_: Ref<'_, ToastNotification>, gone: Ref<'_, ToastDismissedEventArgs>| {
                // What the person leaves alone goes on to the notification centre.
                if gone.ok()?.Reason()? == ToastDismissalReason::UserCanceled {
                    on_end(End::new(number, Choice::Nothing));
                }
                Ok(())
            },
        ))?;
        ToastNotificationManager::CreateToastNotifierWithId(&HSTRING::from(IDENTIFIER))?
            .Show(&toast)?;
        Ok(toast)
    }

    #[expect(clippy::unused_self, reason = "the servers of other systems need it")]
    pub(in crate::notification) fn close(&mut self, handle: Handle) {
        let (group, app) = (HSTRING::from(GROUP), HSTRING::from(IDENTIFIER));
        let removed = ToastNotificationManager::History()
            .and_then(|shown| shown.RemoveGroupedTagWithId(&handle.tag, &group, &app));
        if let Err(error) = removed {
            tracing::debug!(code = error.code().0, "a toast stays");
        }
    }
}

/// The link starts the installed app with its default profile.
fn link_reaches_this_app() -> bool {
    let is_default = Options::read(std::env::args_os())
        .is_ok_and(|options| options.profile == DEFAULT_PROFILE && options.data_dir.is_none());
    is_default
        && windows_registry::CLASSES_ROOT
            .open(toast::SHOW_SCHEME)
            .is_ok()
}
