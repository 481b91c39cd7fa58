//! Files through the API, between two apps on a real relay.

mod addressing;
mod auto_save;
mod backups;
mod by_code;
mod clipboard;
mod deletion;
mod device_states;
mod forwarding;
mod gate;
mod index;
mod interruptions;
mod keep_awake;
mod keeping;
mod keeping_once;
mod opening;
mod receiving;
mod removal;
mod sending;

use std::fs;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rand_core::{OsRng, RngCore as _};
use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until, until_async, until_some};
use serde_json::{Value, json};

use self::gate::Gate;
use super::*;
use crate::media::photo::tests::LOCATED_JPEG;
use crate::rpc::Connection;
use crate::view::event::Event;
use crate::view::timeline::Content;

const MIB: usize = 1 << 20;

/// More than is fetched automatically, and more than is copied into the sender's profile.
const LARGE: usize = 26 * MIB;

/// Where a gate stops a large transfer.
const MIDDLE: u64 = 16 << 20;

/// Two apps in a group whose relay they reach through a gate.
struct Scene {
    sender: Device,
    recipient: Device,
    relay: TestRelay,
    gate: Gate,
    data: tempfile::TempDir,
}

/// An app and its id of the group.
struct Device {
    app: App,
    group: String,
}

impl Scene {
    /// Starts two apps that are already paired, from a template where possible.
    async fn new() -> Self {
        let Some(ports) = claim_relay_ports() else {
            return Self::on(TestRelay::start().await).await;
        };
        let template = Template::lock("apps-and-relay");
        let mut data = tempfile::tempdir().unwrap();
        let is_copied = template.copy_to(data.path());
        let relay = TestRelay::builder()
            .key(NoiseSecret::from_bytes([7; 32]))
            .config(|config| config.store_path = data.path().join("relay/inbox.db"));
        let mut relay = relay.start().await;
        let gate = Gate::open(&relay, ports).await;
        if !is_copied {
            data = paired::close(Self::pair(&gate, data).await).await;
            relay.stop().await;
            template.store(data.path());
            relay.resume().await;
        }
        drop(template);
        Self::of(paired::open(data).await, relay, gate)
    }

    async fn on(relay: TestRelay) -> Self {
        let gate = Gate::open(&relay, [0, 0]).await;
        let pair = Self::pair(&gate, tempfile::tempdir().unwrap()).await;
        Self::of(pair, relay, gate)
    }

    async fn pair(gate: &Gate, data: tempfile::TempDir) -> Pair {
        let laptop = App::fresh(data.path(), "laptop").await;
        let start = StartGroup {
            device_name: "Laptop".to_owned(),
            relay: RelayChoice::Address {
                address: gate.address.to_text(),
                access_token: None,
            },
        };
        let group = laptop.controller.start_group(start).await.unwrap().group;
        Pair::of(laptop, group, data).await
    }

    fn of(pair: Pair, relay: TestRelay, gate: Gate) -> Self {
        let (sender, recipient, data) = Device::both(pair);
        Self {
            sender,
            recipient,
            relay,
            gate,
            data,
        }
    }

    /// Writes a file of random bytes.
    fn file(&self, name: &str, size: usize) -> (PathBuf, Vec<u8>) {
        let path = self.data.path().join("sources").join(name);
        let mut bytes = vec![0; size];
        OsRng.fill_bytes(&mut bytes);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, &bytes).unwrap();
        (path, bytes)
    }

    /// Sends a path, and returns its message's position at the sender and at the recipient.
    async fn offer(&self, path: &Path) -> (u64, u64) {
        let sent = self.sender.send(path).await;
        (sent.position, self.recipient.arrival(&sent.id).await)
    }

    /// Sends a file with these contents, and returns its message's position at the recipient.
    async fn offer_bytes(&self, name: &str, bytes: &[u8]) -> u64 {
        let path = self.file(name, 0).0;
        fs::write(&path, bytes).unwrap();
        self.offer(&path).await.1
    }

    /// Sends a text, and returns its message's position at the recipient.
    async fn say(&self, text: &str) -> u64 {
        let sent = self
            .sender
            .json("send_message", json!({ "text": text }))
            .await;
        self.recipient.arrival(sent["id"].as_str().unwrap()).await
    }

    async fn set_timer(&self, seconds: Option<u64>) {
        self.sender
            .json("set_timer", json!({ "seconds": seconds }))
            .await;
    }

    fn downloads(&self) -> PathBuf {
        let folder = self.data.path().join("downloads");
        fs::create_dir_all(&folder).unwrap();
        folder
    }

    async fn until_relay_holds(&self, transfers: u64) {
        let holds = || self.relay.running().file_stats().transfers == transfers;
        until("the relay's transfers", holds).await;
    }
}

impl Device {
    fn both(pair: Pair) -> (Self, Self, tempfile::TempDir) {
        let device = |app, group| Self { app, group };
        (
            device(pair.laptop, pair.laptop_group),
            device(pair.phone, pair.phone_group),
            pair._data,
        )
    }

    fn api(&self) -> &WindowSession {
        &self.app.controller
    }

    /// Runs a command of the window for this device's group.
    async fn call(&self, method: &str, mut args: Value) -> Result<Value, Error> {
        args["group"] = json!(self.group);
        self.api().call(method, args).await
    }

    async fn json(&self, method: &str, args: Value) -> Value {
        self.call(method, args).await.unwrap()
    }

    /// Answers the file dialogs with `path`, which is also the downloads folder.
    fn choose(&self, path: &Path) {
        *self.app.window.file.lock().unwrap() = Some(path.to_owned());
    }

    fn at(&self, position: u64) -> MessageIn {
        let group = self.group.clone();
        MessageIn { group, position }
    }

    fn sending(&self, paths: &[&Path]) -> SendFiles {
        let source = |path: &&Path| FileSource::Path {
            path: path.to_path_buf().into(),
        };
        SendFiles {
            group: self.group.clone(),
            items: paths.iter().map(source).collect(),
            caption: String::new(),
            remove_location: false,
            id: None,
        }
    }

    async fn send(&self, path: &Path) -> SentFiles {
        self.api().send_files(self.sending(&[path])).await.unwrap()
    }

    /// Waits for a message, and returns its position.
    async fn arrival(&self, id: &str) -> u64 {
        let has_it = |rows: &[MessageView]| rows.iter().any(|row| row.id == id);
        let rows = self
            .app
            .until_messages(&self.group, "the offer", has_it)
            .await;
        rows.iter().find(|row| row.id == id).unwrap().position
    }

    async fn message(&self, position: u64) -> MessageView {
        let mut rows = self.app.messages(&self.group).await.into_iter();
        rows.find(|row| row.position == position).unwrap()
    }

    async fn delivery(&self, position: u64) -> DeliveryView {
        self.message(position).await.delivery.unwrap()
    }

    async fn status(&self, position: u64) -> TransferView {
        self.api().file_status(self.at(position)).await.unwrap()
    }

    async fn until(&self, position: u64, is_so: impl Fn(&TransferView) -> bool) -> TransferView {
        let probe = async || Some(self.status(position).await).filter(&is_so);
        until_some("the transfer's status", probe).await
    }

    async fn until_state(&self, position: u64, state: TransferState) -> TransferView {
        self.until(position, |status| status.state == state).await
    }

    /// Waits for a transfer to fail, and returns the code and the reason.
    async fn failure(&self, position: u64) -> (ErrorCode, String) {
        let status = self.until_state(position, TransferState::Failed).await;
        cause(status.failure.unwrap())
    }

    /// Waits for the copy in the profile, and reads all of it.
    async fn kept_bytes(&self, position: u64) -> Vec<u8> {
        self.until(position, |status| status.is_kept).await;
        let mut bytes = Vec::new();
        loop {
            let piece = self
                .read(position, bytes.len() as u64, u64::MAX)
                .await
                .unwrap();
            if piece.is_empty() {
                return bytes;
            }
            bytes.extend(piece);
        }
    }

    async fn read(&self, position: u64, offset: u64, length: u64) -> Result<Vec<u8>, Error> {
        let args = ReadFile {
            group: self.group.clone(),
            position,
            offset,
            length,
        };
        let piece = self.api().read_file(args).await?;
        Ok(STANDARD.decode(piece.bytes_base64).unwrap())
    }

    async fn save(&self, position: u64, folder: &Path) -> Result<(), Error> {
        let args = SaveFile {
            group: self.group.clone(),
            position,
            folder: folder.to_owned().into(),
            name: None,
            replace: false,
        };
        self.api().save_file(args).await
    }

    async fn until_saved(&self, position: u64) -> Vec<String> {
        let is_saved =
            |status: &TransferView| !status.saved.is_empty() && status.saving_to.is_none();
        self.until(position, is_saved).await.saved
    }

    async fn set_auto_fetch(&self, bytes: u64) {
        let args = SetAutoFetch { bytes };
        self.api().set_auto_fetch(args).await.unwrap();
    }

    async fn used_bytes(&self) -> u64 {
        self.api().file_space().await.unwrap().used_bytes
    }

    fn setup(&self) -> &Setup {
        &self.app.controller.context.setup
    }

    /// Connects as a short-lived command, which holds the profile if the app has quit.
    async fn command(&self) -> Connection {
        let setup = Setup {
            mode: Mode::Command,
            ..self.setup().clone()
        };
        Connection::open(setup, Box::new(|| None)).await.unwrap()
    }

    async fn quit(&self) {
        self.app.controller.close().await;
    }

    /// Starts the app again after [`Self::quit`].
    async fn start(&mut self) {
        let setup = self.setup();
        self.app = App::start(&setup.data_dir, &setup.profile, &self.app.keychain).await;
    }
}

fn files_of(message: &MessageView) -> &FilesView {
    match &message.content {
        Content::Files(files) => files,
        Content::Text { .. } | Content::Unknown => panic!("the message has no files"),
    }
}

fn cause(error: Error) -> (ErrorCode, String) {
    (error.code, error.reason)
}

fn because(code: ErrorCode, reason: &str) -> (ErrorCode, String) {
    (code, reason.to_owned())
}

fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let name =
        |entry: std::io::Result<fs::DirEntry>| entry.unwrap().file_name().into_string().unwrap();
    let mut names = Vec::from_iter(entries.map(name));
    names.sort();
    names
}
