//! Data written by the old programs, opened and used by the new ones.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use rusqlite::Connection;
use sealpost_engine::keys::{GroupKeys, KeyFileStore, KeyItemName, KeyStore as _};
use sealpost_engine::profile::{Profile, database_path};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::kept_data::{
    GROUP, NOTES, PASSPHRASE, UnderWay, back_up, contains, keep_wormhole, link, receive, texts,
};
use sealpost_tests::fixtures::program::Program;
use serde_json::Value;

use crate::mixed::{exchange, exchange_by_link_and_wormhole};
use crate::version::Version::{self, New, Old};
use crate::version::{PROFILE, Relay};

/// Commands that print what a device has stored and need no relay.
const LISTINGS: [&[&str]; 8] = [
    &["group", "list"],
    &["messages", "--group", GROUP],
    &["members", "--group", GROUP],
    &["members", "--history", "--group", GROUP],
    &["compare", "--group", GROUP],
    &["export"],
    &["link", "outbox"],
    &["wormhole", "keep", "list"],
];

/// The current formats. Before raising one, keep a fixture of the last release that wrote it.
const VERSIONS: [&str; 4] = [
    "group 1: version 22",
    "relay store: version 6",
    "links.db: version 4",
    "wormholes.db: version 1",
];

/// Two devices with a group, a link and a wormhole, each with a text under way, and their relay.
struct Installation {
    relay: Relay,
    laptop: Device,
    phone: Device,
    under_way: UnderWay,
}

impl Installation {
    /// Leaves the relay stopped.
    fn written_by(version: Version) -> Self {
        let mut relay = version.relay();
        let (laptop, phone) = (version.device("Laptop"), version.device("Phone"));
        pair(&laptop, &phone, GROUP, &relay.address).unwrap();
        exchange(&[&laptop, &phone], "before the upgrade");
        let new_group = ["group", "new", NOTES, "--relay", &relay.address];
        laptop.run_well(&new_group).unwrap();
        let note = ["send", "A note", "--group", NOTES];
        laptop.run_well(&note).unwrap();
        link(&laptop, &phone, &relay.web_url).unwrap();
        keep_wormhole(&laptop, &phone, &relay.web_url).unwrap();
        let under_way = UnderWay::write(&laptop, &mut [&mut relay.process]).unwrap();
        Self {
            relay,
            laptop,
            phone,
            under_way,
        }
    }

    fn upgrade(&mut self) {
        self.relay.process.use_program(&New.program(Program::Relay));
        self.laptop.use_program(&New.program(Program::Client));
        self.phone.use_program(&New.program(Program::Client));
    }

    fn listings(&self) -> Vec<Value> {
        let list = |device: &Device| LISTINGS.map(|command| device.run_well(command).unwrap());
        let mut objects = [list(&self.laptop), list(&self.phone)].concat().concat();
        // Whether the connection to the stopped relay has failed yet is a race.
        for object in &mut objects {
            object.as_object_mut().unwrap().remove("trouble");
            if let Some(state) = object.pointer_mut("/deliveries/0/state")
                && state == "sending"
            {
                *state = "waiting".into();
            }
        }
        objects
    }

    /// Opens every store with the current programs, then reads its schema.
    fn schemas(&mut self) -> BTreeSet<String> {
        self.listings();
        self.relay.process.resume().unwrap();
        // The ports are bound before the store is opened, but only answered after that.
        let health = self.relay.process.command(&["health"]).output().unwrap();
        assert!(health.status.success(), "{health:?}");
        self.relay.process.stop().unwrap();
        let relay_store = self.relay.process.folder().join("inbox.db");
        let mut lines = schema("relay store", &relay_store, None);
        for (name, path, key) in encrypted_stores(&self.laptop) {
            lines.extend(schema(&name, &path, Some(key)));
        }
        lines
    }
}

#[test]
fn old_data_is_listed_unchanged_and_stays_usable() {
    let mut data = Installation::written_by(Old);
    let before = data.listings();
    data.upgrade();
    let after = data.listings();
    assert_eq!(before.len(), after.len(), "{before:#?}\nbecame {after:#?}");
    for (old, new) in before.iter().zip(&after) {
        assert!(contains(new, old), "{old}\nbecame {new}");
    }

    // While the relay is off: a device with an announcement to send fetches during any command.
    let stored = texts(&data.phone, GROUP).unwrap().len();
    data.relay.process.resume().unwrap();
    assert_eq!(data.relay.process.address().unwrap(), data.relay.address);
    let (laptop, phone, under_way) = (&data.laptop, &data.phone, &data.under_way);
    let mut sending = laptop.start(&["tail", "--group", GROUP]).unwrap();
    receive(phone, GROUP, stored + 2).unwrap();
    sending.terminate().unwrap();
    assert_eq!(
        texts(phone, GROUP).unwrap()[stored..],
        [under_way.on_relay.as_str(), under_way.in_outbox.as_str()]
    );
    for (command, kind, text) in [
        (&["link", "tail"][..], "link_message", &under_way.in_link),
        (
            &["wormhole", "keep", "tail"],
            "kept_message",
            &under_way.in_wormhole,
        ),
    ] {
        let mut tail = phone.start(command).unwrap();
        assert_eq!(tail.wait_for(kind).unwrap()["text"], text.as_str());
        tail.terminate().unwrap();
    }

    exchange(&[laptop, phone], "after the upgrade");
    exchange_by_link_and_wormhole(laptop, phone);
    for device in [laptop, phone] {
        let issues = device.run_well(&["issues", "--group", GROUP]).unwrap();
        assert_eq!(issues, [] as [Value; 0]);
    }
}

/// Catches a skipped migration even if no other test uses the table or column that it adds.
#[test]
fn upgraded_stores_have_the_schema_of_new_ones() {
    let mut upgraded = Installation::written_by(Old);
    upgraded.upgrade();
    let upgraded = upgraded.schemas();
    let fresh = Installation::written_by(New).schemas();
    for version in VERSIONS {
        assert!(fresh.contains(version), "expected {version}");
    }
    assert!(
        upgraded == fresh,
        "a migration is missing or was skipped\nonly in new stores: {:#?}\nonly in upgraded stores: {:#?}",
        fresh.difference(&upgraded).collect::<Vec<_>>(),
        upgraded.difference(&fresh).collect::<Vec<_>>(),
    );
}

#[test]
fn old_backup_is_restored_whole() {
    let data = Installation::written_by(Old);
    let backup = back_up(&data.laptop).unwrap();
    let device = New.device("Laptop");
    let mut restore = device.command(&["restore", backup.to_str().unwrap()]);
    let restored = restore.env("SEALPOST_BACKUP_PASSPHRASE", PASSPHRASE);
    let restored = restored.output().unwrap();
    assert!(restored.status.success(), "{restored:?}");
    for group in [GROUP, NOTES] {
        let expected = texts(&data.laptop, group).unwrap();
        assert_eq!(texts(&device, group).unwrap(), expected);
    }
}

#[test]
fn old_key_file_opens_with_its_passphrase() {
    let relay = Old.relay();
    let run = |device: &Device, arguments: &[&str]| {
        let mut command = device.command(arguments);
        let output = command.env("SEALPOST_PASSPHRASE", PASSPHRASE).output();
        let output = output.unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let mut device = Old.bare_device();
    run(
        &device,
        &["init", "--name", "A", "--key-store", "passphrase"],
    );
    run(&device, &["group", "new", NOTES, "--relay", &relay.address]);
    run(&device, &["send", "A secret note"]);
    device.use_program(&New.program(Program::Client));
    assert!(run(&device, &["messages"]).contains("A secret note"));
}

/// The name, path and key of each of a device's databases.
fn encrypted_stores(device: &Device) -> Vec<(String, PathBuf, [u8; 32])> {
    let profile = Profile::open(&device.data(), PROFILE).unwrap();
    let (id, directory) = (profile.id(), profile.directory());
    let keys = KeyFileStore::open(&profile.key_file_path()).unwrap();
    let item = |name| keys.load(&name).unwrap().unwrap();
    let links = item(KeyItemName::links(&id)).links_key(&id);
    let wormholes = item(KeyItemName::wormholes(&id)).wormholes_key(&id);
    let mut stores = Vec::new();
    for (name, key) in [("links.db", links), ("wormholes.db", wormholes)] {
        stores.push((name.to_owned(), directory.join(name), *key.unwrap()));
    }
    for (number, namespace) in (1..).zip(profile.namespaces().unwrap()) {
        let keys = GroupKeys::decode(&item(KeyItemName::group(&id, &namespace)), &id).unwrap();
        let path = database_path(directory, &namespace);
        stores.push((format!("group {number}"), path, *keys.database_key()));
    }
    stores
}

/// One line for each table, column, index, trigger, view and version number of a database.
fn schema(name: &str, path: &Path, key: Option<[u8; 32]>) -> BTreeSet<String> {
    let connection = Connection::open(path).unwrap();
    let version = if let Some(key) = key {
        let hex = key.map(|byte| format!("{byte:02x}")).concat();
        let key = format!("x'{hex}'");
        connection.pragma_update(None, "key", key).unwrap();
        "SELECT 'version ' || version FROM store_version"
    } else {
        "SELECT 'version ' || user_version FROM pragma_user_version"
    };
    let query = format!(
        "{version}
         UNION SELECT format('%s %s of %s', type, name, tbl_name) FROM sqlite_master
         UNION SELECT format('column %s.%s %s, not null %d, default %s, primary key %d',
                             m.name, c.name, c.type, c.\"notnull\", c.dflt_value, c.pk)
               FROM sqlite_master m, pragma_table_xinfo(m.name) c
         UNION SELECT format('index %s, column %d: %s', m.name, c.seqno, c.name)
               FROM sqlite_master m, pragma_index_info(m.name) c"
    );
    let mut statement = connection.prepare(&query).unwrap();
    let lines = statement.query_map([], |row| row.get::<_, String>(0));
    let lines = lines.unwrap().map(Result::unwrap);
    lines.map(|line| format!("{name}: {line}")).collect()
}
