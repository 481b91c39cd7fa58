//! A real client's profile, which runs as a daemon, as a single command, or not at all.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use sealpost_client::rpc::Connection;
use sealpost_client::view::{
    Freshness, GroupRelayView, GroupView, HistoryKind, InGroup, IssueView, KeyStoreChoice,
    MessageIn, MessageView, MessagesAfter, ReadHistory, ReadIssues, ReadOutbox, RelayIn,
};
use sealpost_client::{Error, Mode, Setup, profile};
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::discovery::Discovery;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore as _};
use sealpost_engine::profile::{Profile, database_path};
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets};
use sealpost_testkit::TestClock;
use sealpost_testkit::wait::until_async;
use serde_json::json;
use tempfile::TempDir;

use crate::prekeys::RecordedPrekeys;

pub(crate) struct Device {
    pub(crate) group: String,
    /// Its keys in the group. The test keeps them after a removal, as a dishonest member would.
    secrets: Option<DeviceSecrets>,
    keys: Option<DeviceKeys>,
    pub(crate) prekeys: Option<RecordedPrekeys>,
    connection: Option<Connection>,
    setup: Setup,
    folder: TempDir,
}

impl Device {
    /// A new profile, with a command running on it.
    pub(crate) async fn new(clock: &Arc<TestClock>) -> Self {
        Self::in_folder(clock, tempfile::tempdir().unwrap()).await
    }

    pub(crate) async fn in_folder(clock: &Arc<TestClock>, folder: TempDir) -> Self {
        let setup = Setup {
            clock: Arc::<TestClock>::clone(clock),
            discovery: Discovery::off(),
            announces: false,
            // Only phones use the embedded relay.
            relay_host: Some("127.0.0.1".to_owned()),
            usual_ports: (0, 0),
            usual_web_port: 0,
            ..Setup::new(folder.path().to_owned(), "device".to_owned(), Mode::Command)
        };
        profile::create::<Error>(&setup, Some(KeyStoreChoice::File), || unreachable!()).unwrap();
        let mut device = Self {
            group: String::new(),
            secrets: None,
            keys: None,
            prekeys: None,
            connection: None,
            setup,
            folder,
        };
        device.start(Mode::Command).await;
        device
    }

    /// Notes the group that was just created or joined. Reading its keys stops the device.
    pub(crate) async fn enter(&mut self, group: String) {
        self.stop().await;
        let profile = Profile::open(&self.setup.data_dir, &self.setup.profile).unwrap();
        let namespace = Namespace::parse(&group).unwrap();
        let name = KeyItemName::group(&profile.id(), &namespace);
        let item = sealpost_testkit::keys::of(&profile).unwrap().load(&name);
        let keys = GroupKeys::decode(&item.unwrap().unwrap(), &profile.id()).unwrap();
        let database = database_path(profile.directory(), &namespace);
        self.prekeys = Some(RecordedPrekeys::start(database, *keys.database_key()));
        (self.group, self.secrets) = (group, Some(keys.identities()[0].secrets.clone()));
        self.keys = Some(self.secrets().keys());
    }

    /// Opens the profile, unless it is open.
    pub(crate) async fn start(&mut self, mode: Mode) {
        if self.connection.is_none() {
            self.setup.mode = mode;
            let opened = Connection::open(self.setup.clone(), Box::new(|| None)).await;
            self.connection = Some(opened.unwrap());
        }
    }

    pub(crate) async fn stop(&mut self) {
        if let Some(connection) = self.connection.take() {
            connection.close().await;
        }
    }

    /// How it runs, if it does.
    pub(crate) fn mode(&self) -> Option<Mode> {
        self.connection.as_ref().map(|_| self.setup.mode)
    }

    pub(crate) const fn api(&self) -> &Connection {
        self.connection.as_ref().unwrap()
    }

    pub(crate) async fn issues(&self) -> Vec<IssueView> {
        let (group, before, limit) = (None, None, 100);
        let page = self.api().delivery_issues(ReadIssues {
            group,
            before,
            limit,
        });
        page.await.unwrap().issues
    }

    /// Whether its user is asked if `member` had joined when some messages were written.
    pub(crate) async fn is_asked_about(&self, member: &str) -> bool {
        let mut issues = self.issues().await.into_iter();
        issues.any(|it| it.code == "memberJoined" && json!(it.args)["member"] == member)
    }

    pub(crate) const fn secrets(&self) -> &DeviceSecrets {
        self.secrets.as_ref().unwrap()
    }

    pub(crate) const fn keys(&self) -> DeviceKeys {
        self.keys.unwrap()
    }

    pub(crate) fn member_id(&self) -> String {
        self.keys().signing.member_id().as_str().to_owned()
    }

    pub(crate) fn args(&self) -> InGroup {
        let group = self.group.clone();
        InGroup { group }
    }

    pub(crate) fn at(&self, position: u64) -> MessageIn {
        let group = self.group.clone();
        MessageIn { group, position }
    }

    /// The folder that holds the profile.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// A path outside the profile.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) async fn view(&self) -> GroupView {
        self.api().group(self.args()).await.unwrap()
    }

    pub(crate) async fn relays(&self) -> Vec<GroupRelayView> {
        self.api().group_relays(self.args()).await.unwrap().relays
    }

    /// The user approves the relays, because their addresses aren't public.
    pub(crate) async fn approve_relays(&self) {
        for relay in self.relays().await {
            if relay.needs_approval {
                // The group or the relay may have ended meanwhile.
                let (group, relay) = (self.group.clone(), relay.key);
                let _ = self.api().approve_relay(RelayIn { group, relay }).await;
            }
        }
    }

    pub(crate) async fn messages(&self) -> Vec<MessageView> {
        let mut all: Vec<MessageView> = Vec::new();
        loop {
            let page = self.api().messages_after(MessagesAfter {
                group: self.group.clone(),
                after: all.last().map_or(0, |last| last.position),
                limit: 100,
            });
            match page.await.unwrap() {
                page if page.is_empty() => return all,
                page => all.extend(page),
            }
        }
    }

    pub(crate) async fn has_received_history(&self) -> bool {
        let page = self.api().membership_history(ReadHistory {
            group: self.group.clone(),
            before: None,
            limit: 100,
        });
        let mut entries = page.await.unwrap().entries.into_iter();
        entries.any(|entry| entry.kind == HistoryKind::HistoryReceived)
    }

    pub(crate) async fn fetch(&self) {
        until_async("the inbox is read", async || {
            self.api().prepare_to_write(self.args()).await.unwrap() == Freshness::Current
        })
        .await;
    }

    pub(crate) async fn waiting_copies(&self) -> u64 {
        let (group, message) = (self.group.clone(), None);
        let outbox = self.api().outbox(ReadOutbox { group, message }).await;
        outbox.unwrap().copies
    }

    pub(crate) async fn flush(&self) {
        until_async("the outbox is empty", async || {
            self.waiting_copies().await == 0
        })
        .await;
    }
}
