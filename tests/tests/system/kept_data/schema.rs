//! Compares the migrated databases of the kept data with new ones.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context as _, Result};
use rusqlite::Connection;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore as _};
use sealpost_engine::profile::{Profile, database_path};
use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::{GROUP, KeptData};
use sealpost_tests::fixtures::port::free_ports;
use sealpost_tests::fixtures::relay_process::RelayProcess;

/// The current formats, which `docs/stored-data.md` lists too.
const VERSIONS: [&str; 4] = [
    "group database: version 23",
    "relay store: version 7",
    "links.db: version 4",
    "wormholes.db: version 1",
];

/// Catches a skipped migration even if no other test uses the table or column that it adds.
#[test]
fn upgraded_stores_have_the_schema_of_new_ones() -> Result<()> {
    let fresh = new_schemas()?;
    for version in VERSIONS {
        assert!(fresh.contains(version), "expected {version}");
    }
    for kept in KeptData::all()? {
        let upgraded = schemas(&kept.device("laptop")?, kept.relay()?)?;
        assert!(
            upgraded == fresh,
            "{kept:?} lacks {:#?}\nand new stores lack {:#?}",
            Vec::from_iter(fresh.difference(&upgraded)),
            Vec::from_iter(upgraded.difference(&fresh)),
        );
    }
    Ok(())
}

fn new_schemas() -> Result<BTreeSet<String>> {
    let [port] = free_ports()?;
    let web = format!("127.0.0.1:{port}");
    let mut relay = RelayProcess::stopped(&[("TRUESEAL_RELAY_LISTEN_WEB", &web)])?;
    relay.resume()?;
    wait_for_readiness(&relay, true)?;
    let (device, url) = (Device::new("new", "Laptop")?, format!("http://{web}"));
    device.run_well(&["group", "new", GROUP, "--relay", &relay.address()?])?;
    // These databases are created on their first use.
    for (command, report) in [
        (&["link", "new"][..], "link_code"),
        (&["wormhole", "keep", "new"], "kept_code"),
    ] {
        let mut running = device.start(&[command, &["--relay", &url]].concat())?;
        running.wait_for(report)?;
        running.terminate()?;
    }
    schemas(&device, relay)
}

/// Lets the programs open each database, and then reads its schema.
fn schemas(device: &Device, mut relay: RelayProcess) -> Result<BTreeSet<String>> {
    relay.stop()?;
    device.run_well(&["messages", "--group", GROUP])?;
    device.run_well(&["link", "list"])?;
    device.run_well(&["wormhole", "keep", "list"])?;

    let profile = Profile::open(&device.data(), device.profile())?;
    let (id, folder) = (profile.id(), profile.directory());
    let namespace = profile.namespaces()?.remove(0);
    let keys = sealpost_testkit::keys::of(&profile)?;
    let item = |name| keys.load(&name)?.context("a key is missing");
    let group = GroupKeys::decode(&item(KeyItemName::group(&id, &namespace))?, &id)?;
    let links = item(KeyItemName::links(&id))?.links_key(&id)?;
    let wormholes = item(KeyItemName::wormholes(&id))?.wormholes_key(&id)?;

    let mut lines = schema("relay store", &relay.folder().join("inbox.db"), None)?;
    let path = database_path(folder, &namespace);
    lines.extend(schema("group database", &path, Some(group.database_key()))?);
    for (name, key) in [("links.db", links), ("wormholes.db", wormholes)] {
        lines.extend(schema(name, &folder.join(name), Some(&key))?);
    }
    Ok(lines)
}

/// One line for each table, column, index, trigger, view and version number of a database.
fn schema(name: &str, path: &Path, key: Option<&[u8; 32]>) -> Result<BTreeSet<String>> {
    let connection = Connection::open(path)?;
    let version = if let Some(key) = key {
        connection.pragma_update(None, "key", format!("x'{}'", hex::encode(key)))?;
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
    let mut statement = connection.prepare(&query)?;
    let lines = statement.query_map([], |row| row.get::<_, String>(0))?;
    lines.map(|line| Ok(format!("{name}: {}", line?))).collect()
}
