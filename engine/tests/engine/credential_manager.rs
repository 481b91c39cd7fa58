//! The keychain against the Credential Manager of Windows. Each test uses the items of a new
//! random profile, and removes them.

use keyring_core::Entry;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::{GroupKeys, KeyItem, KeyItemName, KeyStore, KeychainStore};
use sealpost_engine::profile::ProfileId;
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
