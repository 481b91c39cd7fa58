//! Entry points for the targets in `fuzz/` whose parsers are private. Not part of the API.
//!
//! Each works in an empty folder, and panics if an invariant is broken.

use std::fs;
use std::path::Path;
use std::sync::OnceLock;

use sealpost_protocol::conversation::{Attributes, hidden_body, is_emoji};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::name::{self, DeviceName};

use crate::backup::{BackupError, restore_plaintext};
use crate::core::group::conversation::HiddenMessage;
use crate::core::group::event::Member;
use crate::core::group::history::{Details, PAGE_ROWS_MAX, StoredMessage};
use crate::core::group::step::Change;
use crate::group::store::{Store, TIME_MS_MAX};
use crate::keys::{GroupKeys, IdentityId, KeyItemName, KeyStore as _, MemoryStore};
use crate::profile::{Profile, database_path};
use crate::transfer::history::records;

const NOW_MS: u64 = 5_000;

/// How many messages the offer of the history announces.
const OFFERED: u32 = 4;

/// Imports a history file on the device whose signing key is `[1; 32]`. Returns how many messages
/// it added.
pub fn import_history(folder: &Path, file: &[u8]) -> usize {
    let (parts, length) = records(file);
    assert!(records(&file[..length]).0 == parts);
    if parts.is_empty() {
        return 0;
    }
    let (store, me) = (store_with_offer(&folder.join("group.db")), member(1).id);
    let offer = store.history_offers().expect("the offer").remove(0);
    let import = || {
        // A storage error would be retried forever.
        let imported = store.import(&offer, 0, &parts, &me, NOW_MS);
        assert!(matches!(imported, Ok(Some(_))));
        checked_messages(&store)
    };
    let messages = import();
    assert!(import() == messages, "a second import changes nothing");
    assert!(messages.len() <= OFFERED as usize);
    assert_eq!(store.unread(), Ok(0));
    for (message, details) in &messages {
        assert!(!message.own && message.author != me && details.passed_on_by.is_some());
        assert!(message.position < offer.position && message.stored_at_ms <= NOW_MS);
        assert!(details.expires_at_ms.is_none_or(|at_ms| at_ms > NOW_MS));
    }
    messages.len()
}

/// Restores a backup from its decrypted records. Returns how many messages it added.
pub fn restore_backup(folder: &Path, plaintext: &[u8]) -> usize {
    let profile = Profile::open(folder, "default").expect("a profile");
    let key_store = MemoryStore::new();
    let restored = restore_plaintext(&profile, &key_store, plaintext);
    let groups = restored.map(|all| all.groups).unwrap_or_else(|error| {
        assert_eq!(error, BackupError::Damaged);
        Vec::new()
    });
    // All or nothing.
    assert_eq!(key_store.len(), groups.len());
    assert_eq!(profile.namespaces().map(|all| all.len()), Ok(groups.len()));
    let messages_of = |group| {
        let item = key_store.load(&KeyItemName::group(&profile.id(), group));
        let keys = GroupKeys::decode(&item.ok().flatten().expect("an item"), &profile.id());
        let path = database_path(profile.directory(), group);
        let store = open(&path, keys.expect("the keys").database_key());
        assert_eq!(store.outbox_copies(), Ok(0));
        assert!(store.issues(None, PAGE_ROWS_MAX).is_ok());
        assert!(store.membership_history(None, PAGE_ROWS_MAX).is_ok());
        checked_messages(&store).len()
    };
    groups.iter().map(messages_of).sum()
}

/// Reads the messages in every way, and checks that they are safe to show.
fn checked_messages(store: &Store) -> Vec<(StoredMessage, Details)> {
    assert!(store.backup_messages(0, u64::MAX).is_ok());
    assert!(store.offers_before(None, PAGE_ROWS_MAX).is_ok());
    assert!(store.index_step().is_ok());
    let messages = store.messages_after(0, PAGE_ROWS_MAX).expect("messages");
    let details = store.details(messages.iter().map(|message| message.position));
    let details = details.expect("details").into_values();
    let messages = Vec::from_iter(messages.into_iter().zip(details));
    let is_clean = |name: &str| name::clean(name).as_deref() == Some(name);
    for (message, details) in &messages {
        assert!(is_clean(&message.author_name));
        assert!(message.sent_at_ms.max(message.stored_at_ms) <= TIME_MS_MAX);
        assert!(store.offer(message.position).is_ok());
        for reaction in &details.reactions {
            assert!(is_clean(&reaction.name) && is_emoji(&reaction.emoji));
        }
    }
    messages
}

/// Copies a template, because creating the tables takes longer than an import.
fn store_with_offer(path: &Path) -> Store {
    static TEMPLATE: OnceLock<Vec<u8>> = OnceLock::new();
    let template = TEMPLATE.get_or_init(|| {
        let mut attributes = Attributes::default();
        attributes.history_messages = Some(OFFERED);
        let offered = Change::HistoryOffered(Box::new(HiddenMessage {
            member: member(3),
            is_own: false,
            body: attributes.add_to(&hidden_body([9; 16], &[])),
            stored_at_ms: NOW_MS,
        }));
        assert!(open(path, &[7; 32]).apply(&[offered], None).is_ok());
        fs::read(path).expect("a readable folder")
    });
    fs::write(path, template).expect("a writable folder");
    open(path, &[7; 32])
}

fn open(path: &Path, key: &[u8; 32]) -> Store {
    Store::open(path, key, &IdentityId::from_bytes([1; 16])).expect("the store opens")
}

fn member(byte: u8) -> Member {
    let signing = SigningPublic::from_bytes([byte; 32]);
    let noise = NoisePublic::from_bytes([byte; 32]);
    Member {
        id: signing.member_id(),
        name: DeviceName::derived(&signing),
        keys: DeviceKeys { signing, noise },
    }
}
