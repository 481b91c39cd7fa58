//! Reports about files.

use bytesize::ByteSize;
use sealpost_client::view::{
    DeliveryState, FileItem, FilesView, MessageView, TransferState, TransferView, TransferWait,
};
use serde::Serialize;
use serde_json::{Value, json};

use crate::failure::Failure;

/// What a message offers.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct FilesReport {
    items: Vec<FileItem>,
    item_count: u64,
    file_count: u64,
    bytes: u64,
    caption: String,
    expires_at_ms: u64,
}

impl From<&FilesView> for FilesReport {
    fn from(files: &FilesView) -> Self {
        Self {
            items: files.items.clone(),
            item_count: files.item_count,
            file_count: files.file_count,
            bytes: files.bytes,
            caption: files.caption.clone(),
            expires_at_ms: files.expires_at_ms,
        }
    }
}

/// A file message and how far its transfer is.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct TransferReport {
    position: u64,
    message_id: String,
    own: bool,
    author: String,
    author_name: String,
    sent_at_ms: u64,
    #[serde(flatten)]
    files: FilesReport,
    state: TransferState,
    wait: Option<TransferWait>,
    /// The error's code.
    failure: Option<String>,
    done_bytes: u64,
    is_kept: bool,
    saved: Vec<String>,
    saving_to: Option<String>,
    /// The name of the member that was asked to upload the files again.
    waiting_for: Option<String>,
    /// The names of the members for which a full relay holds files, separated by commas.
    #[serde(skip_serializing_if = "Option::is_none")]
    room_held_for: Option<String>,
    /// The ids of the recipients that have downloaded this device's files.
    downloaded_by: Vec<String>,
    #[serde(skip)]
    text_fields: Value,
}

impl TransferReport {
    /// `is_served` says whether a program will go on running transfers after this command.
    pub(crate) fn new(message: &MessageView, files: &FilesView, is_served: bool) -> Self {
        let downloaded_by = Vec::from_iter(message.downloads.iter().map(|one| one.member.clone()));
        let recipients = message.delivery.iter().flat_map(|all| &all.recipients);
        let names = recipients.filter(|to| downloaded_by.contains(&to.member));
        let names = Vec::from_iter(names.map(|to| to.name.as_str()));
        let transfer = files.transfer.clone();
        let failure = transfer.failure.clone().filter(|_| transfer.wait.is_none());
        let failure = failure.map(Failure::from);
        let text_fields = json!({
            "text": files.text,
            "standing": standing(message, &transfer, is_served),
            "progress": progress_text(&transfer),
            "cause": failure.as_ref().map(Failure::what),
            "wait": wait_cause(&transfer),
            "downloaders": (!names.is_empty()).then(|| names.join(", ")),
            "place": place(&transfer.saved),
        });
        Self {
            position: message.position,
            message_id: message.id.clone(),
            own: message.own,
            author: message.author_id.clone(),
            author_name: message.author_name.clone(),
            sent_at_ms: message.sent_at_ms,
            files: files.into(),
            state: transfer.state,
            waiting_for: awaited_member(&transfer),
            room_held_for: room_held_for(&transfer),
            downloaded_by,
            wait: transfer.wait,
            failure: failure.map(|failure| failure.code),
            done_bytes: transfer.done_bytes,
            is_kept: transfer.is_kept,
            saved: transfer.saved,
            saving_to: transfer.saving_to,
            text_fields,
        }
    }

    pub(super) fn text_fields(&self) -> Value {
        self.text_fields.clone()
    }
}

/// Selects the sentence for what a transfer waits for.
pub(crate) fn wait_cause(transfer: &TransferView) -> Option<Value> {
    transfer.wait.map(|wait| match &transfer.failure {
        Some(error) if error.reason == "storage" => json!("relayStorage"),
        _ => json!(wait),
    })
}

/// The name of the member that was asked to upload the files again, while it is waited for.
pub(crate) fn awaited_member(transfer: &TransferView) -> Option<String> {
    cause_argument(transfer, "awaitedMember", "name")
}

/// The names of the members for which a full relay holds files, while an upload waits for room.
pub(crate) fn room_held_for(transfer: &TransferView) -> Option<String> {
    cause_argument(transfer, "heldForOthers", "names")
}

fn cause_argument(transfer: &TransferView, reason: &str, name: &str) -> Option<String> {
    let cause = transfer.failure.as_ref().filter(|it| it.reason == reason)?;
    json!(cause.args)[name].as_str().map(str::to_owned)
}

/// Selects the sentence for a transfer's state.
fn standing(message: &MessageView, transfer: &TransferView, is_served: bool) -> &'static str {
    let delivery = message.delivery.as_ref().map(|delivery| delivery.state);
    match transfer.state {
        TransferState::Paused => "paused",
        TransferState::Failed => "failed",
        TransferState::Done | TransferState::Offered if !transfer.saved.is_empty() => "saved",
        TransferState::Done if delivery == Some(DeliveryState::Kept) => "alone",
        TransferState::Done if message.own => "sent",
        TransferState::Done if transfer.is_kept => "kept",
        TransferState::Done | TransferState::Offered => "offered",
        // Only an automatic download, which listing has started.
        _ if !is_served && !message.own && transfer.saving_to.is_none() => "offered",
        _ if !is_served => "unfinished",
        TransferState::Waiting => "waiting",
        TransferState::Uploading => "uploading",
        TransferState::Downloading => "downloading",
        TransferState::Saving => "saving",
    }
}

/// The path of a single item, or the folder of several.
fn place(saved: &[String]) -> Option<&str> {
    match saved {
        [] => None,
        [only] => Some(only),
        [first, ..] => std::path::Path::new(first).parent()?.to_str(),
    }
}

/// Such as "1.5 MiB of 2.0 GiB".
pub(crate) fn progress_text(transfer: &TransferView) -> String {
    let [done, total] = [transfer.done_bytes, transfer.total_bytes].map(size_text);
    crate::texts::text("transfer-part", &json!({ "done": done, "total": total }))
}

/// With one decimal, like the sizes in a message's text.
pub(crate) fn size_text(bytes: u64) -> String {
    ByteSize(bytes).to_string()
}
