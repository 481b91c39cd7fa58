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
mod last_copy;
mod opening;
mod receiving;
mod removal;
mod routes;
mod sending;

use std::fs;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rand_core::Rng as _;
use sealpost_engine::system_rng;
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

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

/// More than is fetched automatically, and more than is copied into the sender's profile.
const LARGE: usize = 26 * MIB;

/// The size of a download that [`Scene::offer_stalling`] holds up. Two connections can't finish it.
const STALLING: usize = 6 * MIB;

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
        let mut bytes = vec![0; size];
        system_rng().fill_bytes(&mut bytes);
        (self.file_with(name, &bytes), bytes)
    }

    fn file_with(&self, name: &str, bytes: &[u8]) -> PathBuf {
        let path = self.data.path().join("sources").join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, bytes).unwrap();
        path
    }

    /// Sends a path and settles. Returns its message's position at the sender and at the recipient.
    async fn offer(&self, path: &Path) -> (u64, u64) {
        let sent = self.sender.send(path).await;
        settle().await;
        (sent.position, self.recipient.position(&sent.id).await)
    }

    /// Sends each path in its own message and settles. Returns their positions at the recipient.
    async fn offer_each<const N: usize>(&self, paths: [PathBuf; N]) -> [u64; N] {
        let mut ids = Vec::new();
        for path in &paths {
            ids.push(self.sender.send(path).await.id);
        }
        settle().await;
        let mut positions = [0; N];
        for (position, id) in positions.iter_mut().zip(&ids) {
            *position = self.recipient.position(id).await;
        }
        positions
    }

    /// Sends a file with these contents and settles. Returns its position at the recipient.
    async fn offer_bytes(&self, name: &str, bytes: &[u8]) -> u64 {
        self.offer(&self.file_with(name, bytes)).await.1
    }

    /// Sends a file whose download will stall at the gate. Returns its position at the recipient,
    /// and its contents.
    async fn offer_stalling(&self, name: &str) -> (u64, Vec<u8>) {
        // Each connection delivers two chunks and half of the third.
        self.gate.downloads.stop_at(5 << 19);
        let (path, bytes) = self.file(name, STALLING);
        let sent = self.sender.send(&path).await;
        (self.recipient.until_offered(&sent.id).await, bytes)
    }

    /// Sends a text and settles. Returns its position at the recipient.
    async fn say(&self, text: &str) -> u64 {
        let id = self.sender.write(text).await;
        settle().await;
        self.recipient.position(&id).await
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

    /// Unlike the downloads folder, this is a safe place for the only copy of a file.
    fn pictures(&self) -> PathBuf {
        self.data.path().join("pictures")
    }

    fn pass_days(&self, days: u64) {
        for device in [&self.sender, &self.recipient] {
            device.app.clock.advance(days * DAY_MS);
        }
    }

    async fn let_days_pass(&self, days: u64) {
        self.pass_days(days);
        settle().await;
    }

    fn transfers_on_relay(&self) -> u64 {
        self.relay.running().file_stats().transfers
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
        add_if_known(method, &mut args, "group", &self.group);
        self.api().call(method, args).await
    }

    async fn json(&self, method: &str, args: Value) -> Value {
        self.call(method, args).await.unwrap()
    }

    /// The id of the other computer.
    async fn addressee(&self) -> Value {
        let listed = &self.app.group_json(&self.group).await["addressees"][0];
        assert_eq!(listed["isOutdated"], false);
        listed["id"].clone()
    }

    async fn remove_other_computer(&self) {
        let member = self.app.group(&self.group).await.members.remove(0).id;
        self.json("remove_member_with", json!({ "member": member }))
            .await;
    }

    /// Answers the file dialogs with `path`, which is also the downloads folder.
    fn choose(&self, path: &Path) {
        *self.app.window.file.lock().unwrap() = Some(path.to_owned());
    }

    fn at(&self, position: u64) -> MessageIn {
        let group = self.group.clone();
        MessageIn { group, position }
    }

    fn sending(&self, paths: &[&Path]) -> SendTransfer {
        let source = |path: &&Path| FileSource::Path {
            path: path.to_path_buf().into(),
        };
        SendTransfer {
            group: self.group.clone(),
            items: paths.iter().map(source).collect(),
            ..SendTransfer::default()
        }
    }

    async fn send(&self, path: &Path) -> SentFiles {
        self.api()
            .send_transfer(self.sending(&[path]))
            .await
            .unwrap()
    }

    /// Sends a text, and returns its id.
    async fn write(&self, text: &str) -> String {
        let sent = self.json("send_message", json!({ "text": text })).await;
        sent["id"].as_str().unwrap().to_owned()
    }

    async fn find(&self, id: &str) -> Option<u64> {
        let mut rows = self.app.messages(&self.group).await.into_iter();
        rows.find(|row| row.id == id).map(|row| row.position)
    }

    async fn position(&self, id: &str) -> u64 {
        self.find(id).await.expect("the message has arrived")
    }

    /// Waits for the offer of a transfer that stalls, which [`settle`] would wait for forever.
    async fn until_offered(&self, id: &str) -> u64 {
        until_some("the offer", async || self.find(id).await).await
    }

    /// Waits until a transfer that stalls has moved `bytes`.
    async fn until_progress(&self, position: u64, bytes: u64) {
        let is_there = async || self.status(position).await.done_bytes >= bytes;
        until_async("the transfer's progress", is_there).await;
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

    async fn state(&self, position: u64) -> TransferState {
        self.status(position).await.state
    }

    async fn is_kept(&self, position: u64) -> bool {
        self.status(position).await.is_kept
    }

    /// The code and the reason of a transfer that has failed.
    async fn failure(&self, position: u64) -> (ErrorCode, String) {
        let status = self.status(position).await;
        assert_eq!(status.state, TransferState::Failed);
        cause(status.failure.unwrap())
    }

    /// Reads all of the copy in the profile.
    async fn kept_bytes(&self, position: u64) -> Vec<u8> {
        assert!(self.is_kept(position).await, "there is no copy");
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

    /// The paths of a save that has finished.
    async fn saved(&self, position: u64) -> Vec<String> {
        let status = self.status(position).await;
        assert!(!status.saved.is_empty() && status.saving_to.is_none());
        status.saved
    }

    /// Saves a message's files and settles. Returns their paths.
    async fn save_in(&self, position: u64, folder: &Path) -> Vec<String> {
        self.save(position, folder).await.unwrap();
        settle().await;
        let saved = self.saved(position).await;
        assert!(saved.iter().all(|path| Path::new(path).starts_with(folder)));
        saved
    }

    async fn fetch(&self, position: u64) {
        self.api().fetch_file(self.at(position)).await.unwrap();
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

    /// Like [`Self::command`], for one that [`settle`] waits for. Drop it after closing it, or
    /// settling opens the profile again.
    async fn settling_command(&self) -> Arc<Connection> {
        let command = Arc::new(self.command().await);
        settle::join(&command, async |command| command.settle().await.unwrap());
        command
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
