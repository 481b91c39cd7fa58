//! The commands that only a window has. The socket doesn't serve them.

use futures_util::FutureExt as _;
use serde_json::Value;

use super::Pick;
use super::session::WindowSession;
use super::view::*;
use crate::api::json::NoParameters;
use crate::api::{methods, prepare};
use crate::error::Error;
use crate::media::qr_code;
use crate::view::*;

/// The commands that count as using the app, for the automatic lock. What the window
/// does by itself when a message arrives doesn't count.
const USES: [&str; 15] = [
    "accept_to_downloads",
    "accept_to_folder",
    "attach_dropped",
    "delete_message",
    "forward_messages",
    "open_file",
    "receive_by_code",
    "retry_message",
    "save_draft",
    "search",
    "send_attachments",
    "send_attachments_by_code",
    "send_message",
    "send_message_to",
    "view_image",
];

impl WindowSession {
    /// Runs a command of the window or of the API.
    ///
    /// # Errors
    ///
    /// The command's own, or `invalid-request`.
    pub async fn call(&self, method: &str, params: Value) -> Result<Value, Error> {
        let call = match (method, Self::command(method)) {
            ("view", _) => prepare(params, |NoParameters {}| self.view().map(Ok)),
            ("quit", _) => prepare(params, |NoParameters {}| self.quit().map(Ok)),
            ("mark_read", _) => prepare(params, |args| self.mark_read_in_window(args)),
            (_, Some(command)) => command(self, params),
            (_, None) => self.prepare_call(method, params),
        }?;
        if USES.contains(&method) {
            self.note_use();
        }
        call.await
    }

    async fn mark_read_in_window(&self, args: MarkRead) -> Result<(), Error> {
        let MarkRead { group, position } = args.clone();
        self.mark_read(args).await?;
        self.client.phones.handle_read_in_window(&group, position);
        Ok(())
    }
}

methods! {
    WindowSession as this;
    /// The window has drawn its first frame.
    ready() -> () = Ok(this.state().is_alive = true);
    /// The user has used the window without a command, such as by scrolling.
    used() -> () = Ok(this.note_use());
    /// Which group's newest messages the window shows, or the delivery issues.
    showing(args: Showing) -> () = Ok(this.note_shown(args));
    /// The id of the device to send to at a destination, until the window has gone there.
    destination_addressee(args: Arrived) -> Option<String> = Ok(this.state().destinations.addressee(args.id));
    /// The window has gone to a destination.
    arrived(args: Arrived) -> () = Ok(this.note_arrival(args.id));
    /// Frees the page of a hidden window, and keeps its state for the next one.
    suspend(args: PageState) -> () = Ok(this.suspend_page(args));
    /// The state that the last page left, once.
    resume() -> Option<PageState> = Ok(this.take_page_state());
    /// Changes some settings; the others stay.
    set_settings(args: SetSettings) -> () = this.change_settings(args).await;
    /// Shows no notifications until a time, or shows them again.
    mute(args: Mute) -> () = this.mute_until(args.until_ms).await;
    /// Shows no notifications for one group's messages, or shows them again.
    mute_group(args: MuteGroup) -> () = this.set_group_muted(args).await;

    /// Asks the keychain once more.
    try_keychain_again() -> () = this.client.try_keychain_again().await;
    /// Uses a key file under a passphrase, for a profile that has no keys yet.
    choose_passphrase(args: Passphrase) -> () = this.client.choose_passphrase(args).await;
    /// Opens the key file.
    unlock(args: Passphrase) -> () = this.client.unlock(args).await;
    /// Closes the groups and forgets their keys.
    lock() -> () = this.client.lock().await;
    /// Protects the keys with another passphrase.
    change_passphrase(args: ChangePassphrase) -> () = this.client.change_passphrase(args, this.snapshot().await).await;
    /// Moves the keys back into the keychain.
    remove_passphrase(args: Passphrase) -> () = this.client.remove_passphrase(args, this.snapshot().await).await;

    /// Puts a text on the clipboard.
    copy_text(args: CopyText) -> () = this.on_desktop(move |window| window.copy_text(&args.text)).await?;
    /// Puts a message's image or files on the clipboard, and returns whether it did.
    copy_file(args: MessageIn) -> bool = this.copy_files_of(&args).await;
    /// How the clipboard is sent without the window.
    clipboard_settings() -> ClipboardSettings = Ok(this.clipboard_settings_now());
    /// Changes that.
    set_clipboard_settings(args: ClipboardSettings) -> () = this.change_clipboard_settings(args).await;
    /// Sets whether a device's new texts and images land on the clipboard.
    set_clipboard_sender(args: SetClipboardSender) -> () = this.client.set_clipboard_sender(&args.group, &args.sender, args.on).await;
    /// Stops asking the user to choose a group's clipboard senders again.
    dismiss_clipboard_question(args: InGroup) -> () = this.client.groups.get(&args.group)?.clipboard.stop_asking().await;
    /// Opens an http or https URL in the browser.
    open_link(args: OpenLink) -> () = this.open_in_browser(args).await;
    /// Reads the QR code in an image that the user opened.
    read_invitation_image(args: ReadInvitationImage) -> InvitationText =
        this.on_desktop(move |_| qr_code::read_base64(&args.bytes_base64)).await?.map(|text| InvitationText { text });
    /// Reads the first QR code in the files that were dropped last.
    read_dropped_invitation() -> InvitationText = this.read_dropped().await;
    /// Reads the QR code in the clipboard's image.
    read_pasted_invitation() -> InvitationText = this.read_pasted().await;

    /// Attaches the files and folders that were dropped last.
    attach_dropped() -> Attached = this.take_dropped().await;
    /// Attaches files that the user picks.
    attach_files() -> Attached = this.take_picked(Pick::Files).await;
    /// Attaches folders that the user picks.
    attach_folder() -> Attached = this.take_picked(Pick::Folders).await;
    /// Attaches the clipboard's files or image, or returns its text.
    attach_clipboard() -> Attached = this.take_clipboard().await;
    /// Attaches a text as a file.
    attach_text(args: AttachText) -> Attached = this.take_text(args.text).await;
    /// An attachment's size, thumbnail and location data.
    preview_attachment(args: AttachmentId) -> AttachmentPreview = this.preview(args.id).await;
    /// Names what sending an attachment would change or leave out.
    attachment_changes(args: AttachmentId) -> FileChanges = this.preview_changes(args.id).await;
    /// Leaves out the files of an attached folder that can't be read or have no Unicode name.
    skip_unreadable(args: AttachmentId) -> () = this.state().attachments.skip_unreadable(args.id);
    /// Forgets attachments.
    remove_attachments(args: AttachmentIds) -> () = Ok(this.state().attachments.remove(&args.ids));
    /// Sends attachments to a group, or to some of its devices.
    send_attachments(args: SendAttachments) -> SentAttachments = this.send_held(args).await;
    /// Stores the ids of the devices that the composer has chosen, or none for the whole group.
    set_send_to(args: DevicesIn) -> () = this.client.groups.get(&args.group)?.preferences.set_send_to(args.to).await;
    /// Sets whether the preview proposes to send a group's photos with their location.
    set_keeps_location(args: SetKeepsLocation) -> () = this.client.groups.get(&args.group)?.preferences.set_keeps_location(args.on).await;
    /// Sends messages again, to any group.
    forward_messages(args: ForwardMessages) -> () = this.client.groups.get(&args.messages.group)?.conversation.forward(args.messages.positions, &this.client.groups.get(&args.to)?.conversation).await;
    /// A message's image, for the viewer.
    view_image(args: MessageIn) -> ImageView = this.render_image(&args, None).await;
    /// A message's image, for the list of messages.
    inline_image(args: InlineImage) -> ImageView = this.render_image(&args.message, Some(args.side)).await;
    /// The positions of a group's images, from a position on.
    image_positions(args: MessageIn) -> Vec<u64> = this.client.groups.image_positions(&args.group, args.position).await;
    /// The positions of the photos that were sent together with one.
    album_positions(args: MessageIn) -> Vec<u64> = this.client.groups.album(&args.group, args.position).await;
    /// A page of the index of a group's files.
    file_index(args: ReadMessages) -> IndexPage = this.client.groups.get(&args.group)?.conversation.file_index(args).await;
    /// A page of the index of a group's messages that may hold a URL.
    url_index(args: ReadMessages) -> IndexPage = this.client.groups.get(&args.group)?.conversation.url_index(args).await;
    /// The messages at some positions, without those that are gone.
    messages_at(args: MessagesIn) -> Vec<MessageView> = this.client.messages_at(&args.group, args.positions).await;
    /// Saves a message's file, and opens it if it is of a passive type.
    open_file(args: MessageIn) -> OpenedFile = this.open_saved(&args).await;
    /// Starts to save the files of several messages in a folder that the user chooses.
    save_many(args: MessagesIn) -> SavedFile = this.save_all(args).await;
    /// Saves a group's files automatically, in a folder that the user chooses.
    choose_auto_save(args: ChooseAutoSave) -> () = this.choose_auto_save_folder(args).await;
    /// Turns that off, or declines the offer of it.
    stop_auto_save(args: InGroup) -> () = this.client.groups.get(&args.group)?.auto_save.set(None, None).await;
    /// Starts to save a message's files where the user chooses.
    save_as(args: MessageIn) -> SavedFile = this.save_where_chosen(&args).await;
    /// Starts to save a message's files in the downloads folder, under free names.
    save_to_downloads(args: MessageIn) -> () = this.save_in_downloads(&args).await;
    /// Shows a message's saved files in the file manager.
    show_in_folder(args: MessageIn) -> () = this.show_saved(&args).await;

    /// Offers attachments under a short code. They stay attached, for another attempt.
    send_attachments_by_code(args: SendAttachmentsByCode) -> () = this.send_held_by_code(args).await;
    /// Accepts the offer of `receive_by_code` into the downloads folder.
    accept_to_downloads() -> () = this.accept_in_downloads().await;
    /// Accepts it into a folder that the user chooses.
    accept_to_folder() -> SavedFile = this.accept_where_chosen().await;
    /// Opens the accepted file if it is of a passive type.
    open_accepted() -> OpenedFile = this.open_accepted_file().await;
    /// Shows the accepted file or folder in the file manager.
    show_accepted() -> () = this.show_accepted_file().await;

    /// Writes a backup where the user chooses.
    back_up(args: StartBackup) -> BackupSummary = this.save_backup(&args.passphrase.passphrase, args.with_files).await;
    /// Asks the user for a backup to restore.
    choose_backup() -> ChosenFile = this.pick_backup().await;
    /// Restores the backup that was chosen.
    restore_backup(args: Passphrase) -> RestoredBackup = this.restore_picked(&args.passphrase).await;
    /// Writes what can be read of all groups as text, where the user chooses.
    export_messages() -> Exported = this.save_export().await;
    /// Saves a group's open invitation as an image.
    save_qr_image(args: InGroup) -> SavedFile = this.save_invitation(&args.group).await;
    /// The support bundle as it would be saved.
    support_bundle() -> SupportBundle = { let has_tray = this.state().has_tray; Ok(this.bundle(has_tray).await) };
    /// Saves the support bundle where the user chooses.
    save_support_bundle() -> SavedFile = this.save_bundle().await;
}
