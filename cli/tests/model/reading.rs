//! Every way in which a user gets a text out of a profile. Each is checked against the model.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use sealpost_client::timeline::Content;
use sealpost_client::view::{
    BackupFile, CreateBackup, MessageView, OpenExport, Passphrase, ReadExport, ReadFile,
    ReadMessages, Search, TransferState,
};
use serde::Serialize;
use serde_json::json;

use crate::device::Device;
use crate::model::Marker;
use crate::world::World;

/// More than a history has messages.
const LIMIT: u32 = 100;

/// The marker of a message itself, without the one that it quotes.
pub(crate) fn marker_of(message: &MessageView) -> Marker {
    Marker::all_in(&json!(message.content).to_string())[0]
}

impl World {
    /// Lists a device's messages with their quotes, as `tail` does.
    pub(crate) async fn list(&mut self, actor: usize) -> Vec<MessageView> {
        self.model.allow_timers(actor, self.clock.now_ms());
        let messages = self.devices[actor].messages().await;
        self.check_shown(actor, "the message list", &messages);
        for message in &messages {
            let is_whole = match &message.content {
                Content::Files(files) => files.transfer.state == TransferState::Done,
                Content::Text { .. } | Content::Unknown => true,
            };
            if is_whole {
                let number = marker_of(message).message;
                self.model.require_timer(actor, number, self.clock.now_ms());
            }
        }
        messages
    }

    /// Exports first, because a command does that without opening the group.
    pub(crate) async fn read_everything(&mut self, actor: usize) {
        let device = &self.devices[actor];
        let (api, group) = (device.api(), || device.group.clone());
        api.open_export(OpenExport { id: group() }).await.unwrap();
        let exported = api.read_export(ReadExport { after: 0 }).await.unwrap();
        self.check_shown(actor, "the export", &exported);
        let (text, before, limit) = (Marker::PREFIX.to_owned(), None, LIMIT);
        let hits = api
            .search(Search {
                text,
                before,
                limit,
            })
            .await
            .unwrap();
        self.check_shown(actor, "the search", &hits);
        self.check_shown(actor, "the group list", &api.state().await.unwrap());
        let files = api.files(ReadMessages {
            group: group(),
            before,
            limit,
        });
        let files = files.await.unwrap();
        self.check_shown(actor, "the file list", &files);
        for message in &files.messages {
            check_contents(device, message).await;
        }
        self.list(actor).await;
    }

    /// Writes a backup, and restores it into a new profile.
    pub(crate) async fn read_backup(&self, actor: usize) {
        let path = self.devices[actor].path("backup");
        let file = || BackupFile {
            path: path.clone().into(),
            passphrase: Passphrase {
                passphrase: "a passphrase for the model".to_owned(),
            },
        };
        self.devices[actor]
            .api()
            .create_backup(CreateBackup {
                file: file(),
                with_files: false,
            })
            .await
            .unwrap();
        let mut restored = Device::new(&self.clock).await;
        restored.group = restored
            .api()
            .read_backup(file())
            .await
            .unwrap()
            .ids
            .remove(0);
        self.check_shown(actor, "the backup", &restored.messages().await);
        restored.stop().await;
        std::fs::remove_file(path).unwrap();
    }

    fn check_shown(&self, device: usize, place: &str, shown: &impl Serialize) {
        for marker in Marker::all_in(&json!(shown).to_string()) {
            if let Some(fault) = self
                .model
                .fault_in_showing(marker, device, self.clock.now_ms())
            {
                panic!("device {device} shows {marker} in {place}, but {fault}");
            }
        }
    }
}

/// A file holds the marker of its message.
async fn check_contents(device: &Device, message: &MessageView) {
    if matches!(&message.content, Content::Files(files) if files.transfer.is_readable) {
        // A command that has copies to send also fetches, and may get the deletion meanwhile.
        if let Some(contents) = contents_of(device, message).await {
            assert_eq!(contents, marker_of(message).to_string());
        }
    }
}

/// Returns `None` if the message's file can't be read on the device.
pub(crate) async fn contents_of(device: &Device, message: &MessageView) -> Option<String> {
    let piece = device.api().read_file(ReadFile {
        group: device.group.clone(),
        position: message.position,
        offset: 0,
        length: 1_024,
    });
    let contents = BASE64_STANDARD.decode(piece.await.ok()?.bytes_base64);
    Some(String::from_utf8(contents.unwrap()).unwrap())
}
