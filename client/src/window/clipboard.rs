//! The clipboard without the composer: copying a message, sending the clipboard, and putting new
//! messages on it.
//!
//! Nothing watches the clipboard. It is read only when the user asks to send it, and written only
//! when the user copies something or has opted in for the sending device.

use std::path::Path;
use std::time::Duration;

use sealpost_engine::group::StoredMessage;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::transfer::FileOffer;
use tokio::time::timeout;

use super::received::{image_bytes, single_file};
use super::session::WindowSession;
use super::view::{ClipboardSettings, SendAttachments};
use crate::error::{Error, ErrorCode};
use crate::media::photo;
use crate::notification::words::turns_direction;
use crate::profile::settings::{CLIPBOARD_GROUP, CLIPBOARD_SHORTCUT, CLIPBOARD_TO};
use crate::runtime::blocking;
use crate::view::timeline::sender_name;
use crate::view::{ClipboardSender, CopyText, MessageIn, Place, SendMessage};

/// How long after it was written a message may still land on the clipboard. The clocks of the two
/// devices may differ by as much.
const FRESH_MS: u64 = 60_000;

impl WindowSession {
    /// Sends the clipboard to the chosen group, or to the only one, and says so in a notification.
    /// If there is no such group, or the app is locked, it shows the window instead.
    pub async fn send_clipboard(&self) {
        let groups = self
            .view()
            .await
            .groups
            .into_iter()
            .filter(|group| group.admits());
        let mut groups = Vec::from_iter(groups.map(|group| group.id));
        if let Some(chosen) = self.clipboard_settings_now().group {
            groups.retain(|group| *group == chosen);
        }
        let [group] = groups.as_slice() else {
            return self.lead_to_sending(Place::SendClipboard).await;
        };
        self.note_use();
        let chosen = self.clipboard_settings_now().to;
        let to = Some(chosen.as_slice()).filter(|to| !to.is_empty());
        match self.send_clipboard_to(group, to).await {
            Ok(()) => {
                let devices = self.client.known_addressees(group).into_iter();
                let names = devices.filter(|one| chosen.contains(&one.id));
                self.announce_clipboard_queued(group, &Vec::from_iter(names.map(|one| one.name)));
            }
            Err(error) => self.announce_error(None, &error),
        }
    }

    async fn send_clipboard_to(&self, group: &str, to: Option<&[String]>) -> Result<(), Error> {
        let mut attached = self.take_clipboard().await?;
        // An app that was started for this doesn't know of a removal or a timer yet.
        if let Ok(engine) = self.client.groups.engine(group) {
            engine.wait_for_inbox().await;
        }
        if let Some(text) = attached.text {
            let message = SendMessage::plain(group, text.clone());
            match self.client.send_message(message, to).await {
                Err(error) if error.code == ErrorCode::MessageTooLarge => {
                    attached = self.take_text(text).await?
                }
                sent => return sent.map(drop),
            }
        }
        let ids = Vec::from_iter(attached.attachments.iter().map(|one| one.id));
        let args = SendAttachments {
            group: group.to_owned(),
            ids: ids.clone(),
            caption: String::new(),
            keep_location: self
                .client
                .groups
                .get(group)
                .is_ok_and(|group| group.preferences.keeps_location()),
            reply_to: None,
            to: to.map(<[String]>::to_vec),
        };
        let sent = self.send_held(args).await;
        self.state().attachments.remove(&ids);
        sent?.error.map_or(Ok(()), Err)
    }

    pub(super) fn clipboard_settings_now(&self) -> ClipboardSettings {
        ClipboardSettings {
            group: self.context.setting(CLIPBOARD_GROUP),
            shortcut: self.context.setting(CLIPBOARD_SHORTCUT),
            to: self.context.setting(CLIPBOARD_TO),
        }
    }

    /// A shortcut that the system refuses isn't stored.
    pub(super) async fn change_clipboard_settings(
        &self,
        wanted: ClipboardSettings,
    ) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let profile = self.context.opened()?.0;
        self.on_desktop(move |window| {
            if wanted.shortcut != CLIPBOARD_SHORTCUT.get(&profile) {
                window.set_clipboard_shortcut(wanted.shortcut.as_deref())?;
                CLIPBOARD_SHORTCUT.set(&profile, &wanted.shortcut)?;
            }
            // Whichever write fails, the clipboard goes to no more devices than one of the choices.
            if !wanted.to.is_empty() {
                CLIPBOARD_TO.set(&profile, &wanted.to)?;
            }
            CLIPBOARD_GROUP.set(&profile, &wanted.group)?;
            Ok(CLIPBOARD_TO.set(&profile, &wanted.to)?)
        })
        .await?
    }

    /// Registers the stored shortcut at the start.
    pub(super) async fn restore_shortcut(&self) {
        let Some(shortcut) = self.clipboard_settings_now().shortcut else {
            return;
        };
        let set = self.on_desktop(move |window| window.set_clipboard_shortcut(Some(&shortcut)));
        if let Err(error) = set.await.flatten() {
            self.announce_error(None, &error);
        }
    }

    pub(super) async fn copy_message_text(&self, args: MessageIn) -> Result<(), Error> {
        let text = self.message_text(args).await?.text;
        self.copy_text(CopyText { text }).await
    }

    /// Copies a message's image as pixels, and any other files as saved files. Returns whether it
    /// did, which it hasn't if the user stopped the download.
    pub(super) async fn copy_files_of(&self, args: &MessageIn) -> Result<bool, Error> {
        if self.offer(args).await?.thumbnail.is_some() {
            match self.fetch_pixels(args).await {
                Ok(Some(image)) => {
                    return self
                        .on_desktop(move |window| window.copy_image(image))
                        .await?
                        .map(|()| true);
                }
                Ok(None) => return Ok(false),
                // The image may be saved, although the profile and the relay no longer have it.
                Err(_) => {}
            }
        }
        let saved = self.ensure_saved(args).await?;
        if saved.is_empty() {
            return Ok(false);
        }
        self.on_desktop(move |window| window.copy_files(&saved))
            .await?
            .map(|()| true)
    }

    /// Downloads an image if need be, and decodes it. `None` if the user stops the download.
    async fn fetch_pixels(&self, args: &MessageIn) -> Result<Option<image::RgbaImage>, Error> {
        // This check comes first, so that an unsuitable file isn't downloaded.
        image_bytes(&self.offer(args).await?)?;
        let status = self.file_status(args.clone()).await?;
        if !status.is_readable && !status.saved.is_empty() {
            return Err(ErrorCode::ImageNotViewable.into());
        }
        self.fetch_file(args.clone()).await?;
        if self
            .until_transfer(args, |status| status.is_readable)
            .await?
            .is_none()
        {
            return Ok(None);
        }
        let file = self.read_image(args).await?;
        let pixels = blocking(move || photo::pixels(&file)).await?;
        Ok(Some(pixels.ok_or(ErrorCode::ImageNotViewable)?))
    }

    /// Starts to put the newest of some new messages on the clipboard, if the user has opted in for
    /// its sender, and returns its position.
    pub(super) async fn take_for_clipboard(
        &self,
        group: &str,
        rows: &[StoredMessage],
    ) -> Option<u64> {
        let row = rows
            .iter()
            .rfind(|row| self.is_fresh_from_chosen_sender(group, row))?;
        let (engine, position) = (self.client.groups.engine(group).ok()?, row.position);
        let details = engine
            .details(vec![position])
            .await
            .ok()?
            .remove(&position)?;
        let is_backlog = !row.own && self.client.groups.is_backlog(group, row.stored_at_ms);
        // Clipboard managers would keep what is meant to disappear.
        if is_backlog || details.expires_at_ms.is_some() || details.passed_on_by.is_some() {
            return None;
        }
        let text = match engine
            .file_offers(vec![position])
            .await
            .ok()?
            .remove(&position)
        {
            Some(offer) => offer.thumbnail.map(|_| None)?,
            None => Some(clipboard_text(row.content.text()?)?),
        };
        let message = MessageIn {
            group: group.to_owned(),
            position,
        };
        if text.is_none() && self.is_one_of_several_photos(&message).await {
            return None;
        }
        // A message that is stored while the ones before it are read is read twice.
        if self.state().clipboard_message.replace(row.id) == Some(row.id) {
            return Some(position);
        }
        let (this, group, row) = (self.this.upgrade()?, group.to_owned(), row.clone());
        self.context.tasks.spawn(async move {
            match this.land(&message, text, row.id).await {
                Some(()) => this.announce_copied(&group, sender_name(&row)),
                None => this.notify_of(&group, &engine, vec![row]).await,
            }
        });
        Some(position)
    }

    /// Puts `text`, or else the message's image, on the clipboard.
    async fn land(&self, message: &MessageIn, text: Option<String>, id: MessageId) -> Option<()> {
        let is_due = || self.context.is_unlocked() && self.state().clipboard_message == Some(id);
        if let Some(text) = text {
            is_due().then_some(())?;
            return self.copy_text(CopyText { text }).await.ok();
        }
        let fetching = timeout(Duration::from_millis(FRESH_MS), self.fetch_pixels(message));
        let image = fetching.await.ok()?.ok()??;
        if self.is_one_of_several_photos(message).await || !is_due() {
            return None;
        }
        self.on_desktop(move |window| window.copy_image(image))
            .await
            .ok()?
            .ok()
    }

    fn is_fresh_from_chosen_sender(&self, group: &str, row: &StoredMessage) -> bool {
        let sender = ClipboardSender {
            member: row.author.as_str().to_owned(),
            phone: row.via.clone(),
        };
        let (groups, unlocked_at_ms) = (&self.client.groups, self.state().unlocked_at_ms);
        let is_fresh = |written_ms| is_fresh(written_ms, unlocked_at_ms, self.context.now_ms());
        groups.written_at_ms(row).is_some_and(is_fresh)
            && self.client.is_clipboard_sender(group, &sender)
    }

    /// Whether an image is known to be one of several photos. A PNG file counts as a screenshot
    /// instead, of which the user expects the newest on the clipboard.
    async fn is_one_of_several_photos(&self, message: &MessageIn) -> bool {
        let is_png = |offer: FileOffer| {
            let extension = single_file(&offer).and_then(|file| Path::new(&file.name).extension());
            extension.is_some_and(|extension| extension.eq_ignore_ascii_case("png"))
        };
        let album = self.client.groups.album(&message.group, message.position);
        !self.offer(message).await.is_ok_and(is_png)
            && album.await.is_ok_and(|album| album.len() > 1)
    }
}

/// Whether a message was written a moment ago, and after this device began to listen.
const fn is_fresh(written_ms: u64, unlocked_at_ms: u64, now_ms: u64) -> bool {
    written_ms >= unlocked_at_ms && written_ms.abs_diff(now_ms) <= FRESH_MS
}

/// A text as it may land on the clipboard: without the final line break, at which a terminal would
/// run it. `None` if it has a control character other than a line break or a tab, or one that changes
/// the direction of writing, because what is pasted would then differ from what was shown.
fn clipboard_text(text: &str) -> Option<String> {
    let text = text.replace("\r\n", "\n");
    let is_hidden = |c: char| (c.is_control() && !matches!(c, '\n' | '\t')) || turns_direction(c);
    (!text.contains(is_hidden)).then(|| text.trim_end().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_with_control_characters_is_refused() {
        assert_eq!(clipboard_text("a\tb\r\nc\n").as_deref(), Some("a\tb\nc"));
        for text in [
            "ls\x1b[201~; rm",
            "safe\rrm",
            "a\0",
            "a\u{9b}2J",
            "a\u{202e}b",
            "a\x7f",
        ] {
            assert_eq!(clipboard_text(text), None, "{text:?}");
        }
    }

    #[test]
    fn only_what_was_just_written_is_fresh() {
        const NOW: u64 = 1_000_000;
        assert!(is_fresh(NOW - FRESH_MS, 0, NOW) && is_fresh(NOW + FRESH_MS, 0, NOW));
        assert!(!is_fresh(NOW - FRESH_MS - 1, 0, NOW) && !is_fresh(NOW + FRESH_MS + 1, 0, NOW));
        assert!(
            !is_fresh(NOW - 2, NOW - 1, NOW),
            "it was written while the app was locked"
        );
    }
}
