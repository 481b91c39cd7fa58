//! The keychain against the Credential Manager of Windows. Each test uses the items of a new
//! random profile, and removes them.

use std::fs;
use std::sync::Arc;

use keyring_core::Entry;
use sealpost_engine::clock::Clock;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::{
    GroupKeys, KeyItem, KeyItemName, KeyStore, KeyStoreError, KeychainStore, MemoryStore,
};
use sealpost_engine::profile::{Profile, ProfileId, ProfileKeys, RootStore, database_path};
use sealpost_engine::system_rng;

fn new_item() -> (KeyItemName, KeyItem) {
    let profile = ProfileId::generate(&mut system_rng());
    let name = KeyItemName::group(&profile, &Namespace::parse("a").unwrap());
    (
        name,
        GroupKeys::generate(&mut system_rng()).encode(&profile),
    )
}

/// The credential with the library's defaults, as release 0.1 wrote it.
fn default_entry(name: &KeyItemName) -> Entry {
    keyring::Entry::new("sealpost", name.as_str())
        .unwrap()
        .inner
}

fn persistence(name: &KeyItemName) -> String {
    default_entry(name).get_attributes().unwrap()["persistence"].clone()
}

#[test]
fn saved_item_is_local_and_is_read_back_until_removed() {
    let (name, item) = new_item();
    let store = KeychainStore::new();
    assert_eq!(store.load(&name), Ok(None));
    store.save(&name, &item).unwrap();
    assert_eq!(KeychainStore::new().load(&name), Ok(Some(item)));
    assert_eq!(persistence(&name), "Local");
    store.remove(&name).unwrap();
    store.remove(&name).unwrap();
    assert_eq!(store.load(&name), Ok(None));
}

#[test]
fn roaming_item_opens_and_is_local_after_the_next_save() {
    let (name, item) = new_item();
    default_entry(&name).set_secret(item.as_bytes()).unwrap();
    assert_eq!(persistence(&name), "Enterprise");
    let store = KeychainStore::new();
    assert_eq!(store.load(&name), Ok(Some(item.clone())));
    store.save(&name, &item).unwrap();
    assert_eq!(store.load(&name), Ok(Some(item)));
    assert_eq!(persistence(&name), "Local");
    store.remove(&name).unwrap();
}

struct At(u64);

impl Clock for At {
    fn now_ms(&self) -> u64 {
        self.0
    }
}

#[test]
fn item_of_an_earlier_release_is_sealed_and_erased_a_minute_later() {
    let folder = tempfile::tempdir().unwrap();
    let profile = Profile::open(folder.path(), "default").unwrap();
    let namespace = Namespace::parse("a").unwrap();
    fs::write(database_path(profile.directory(), &namespace), "data").unwrap();
    let name = KeyItemName::group(&profile.id(), &namespace);
    let item = GroupKeys::generate(&mut system_rng()).encode(&profile.id());
    default_entry(&name).set_secret(item.as_bytes()).unwrap();
    let start = |now_ms| {
        let root = RootStore::Keychain(Arc::new(KeychainStore::new()));
        ProfileKeys::open(&profile, root, Arc::new(At(now_ms))).unwrap()
    };
    for (now_ms, is_pending) in [
        (1_000, true),
        (2_000, true),
        (61_000, false),
        (62_000, false),
    ] {
        assert_eq!(start(now_ms).load(&name), Ok(Some(item.clone())));
        let old = KeychainStore::new().load(&name).unwrap();
        let has_file = profile.directory().join("secret.pending").exists();
        assert_eq!((old.is_some(), has_file), (is_pending, is_pending));
    }
    // This removes the profile's secret.
    let root = RootStore::File(Arc::new(MemoryStore::new()));
    let commit = || Ok::<_, KeyStoreError>(());
    start(63_000).move_to(root, commit).unwrap();
}
