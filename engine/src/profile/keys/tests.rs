use std::fs;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use super::*;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::core::namespace::Namespace;
use crate::keys::KeyFileStore;
use crate::profile::database_path;

type Items = BTreeMap<KeyItemName, KeyItem>;

/// A keychain that answers from memory, and can end after a number of calls.
#[derive(Default)]
struct Wallet {
    memory: Mutex<Items>,
    disk: Mutex<Items>,
    /// One more than the number of calls that still succeed, or 0 for all.
    fuse: AtomicUsize,
}

impl Wallet {
    fn call<T>(&self, call: impl FnOnce(&mut Items) -> T) -> Result<T, KeyStoreError> {
        match self.fuse.load(Ordering::SeqCst) {
            0 => {}
            1 => return Err(KeyStoreError::Missing),
            calls => self.fuse.store(calls - 1, Ordering::SeqCst),
        }
        Ok(call(&mut lock(&self.memory)))
    }

    fn flush(&self) {
        lock(&self.disk).clone_from(&lock(&self.memory));
    }

    fn restart(&self) {
        self.fuse.store(0, Ordering::SeqCst);
        lock(&self.memory).clone_from(&lock(&self.disk));
    }

    fn subjects(&self) -> Vec<String> {
        let items = lock(&self.memory);
        let kinds = items
            .keys()
            .filter_map(|name| name.subject().split('/').next());
        kinds.map(str::to_owned).collect()
    }
}

impl KeyStore for Wallet {
    fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
        self.call(|items| items.get(name).cloned())
    }

    fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
        self.call(|items| drop(items.insert(name.clone(), item.clone())))
    }

    fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        self.call(|items| drop(items.remove(name)))
    }

    fn probe(&self) -> Result<(), KeyStoreError> {
        self.call(|_| ())
    }
}

struct Time(AtomicU64);

impl Clock for Time {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::SeqCst)
    }
}

struct Computer {
    _folder: tempfile::TempDir,
    profile: Profile,
    wallet: Arc<Wallet>,
    time: Arc<Time>,
}

impl Computer {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        Self {
            profile: Profile::open(folder.path(), "p").unwrap(),
            _folder: folder,
            wallet: Arc::default(),
            time: Arc::new(Time(1_000_000.into())),
        }
    }

    fn start(&self) -> Result<ProfileKeys, KeyStoreError> {
        ProfileKeys::open(
            &self.profile,
            RootStore::Keychain(self.wallet.clone()),
            self.time.clone(),
        )
    }

    fn pass(&self, ms: i64) {
        self.time.0.store(
            self.time.now_ms().saturating_add_signed(ms),
            Ordering::SeqCst,
        );
    }

    /// Returns the name and the item of a new group.
    fn group(&self, namespace: &str) -> (KeyItemName, KeyItem) {
        let (id, namespace) = (self.profile.id(), Namespace::parse(namespace).unwrap());
        fs::write(database_path(self.profile.directory(), &namespace), "data").unwrap();
        let keys = GroupKeys::generate(&mut system_rng());
        (KeyItemName::group(&id, &namespace), keys.encode(&id))
    }

    fn is_pending(&self) -> bool {
        self.profile.directory().join("secret.pending").exists()
    }

    fn has(&self, (name, item): &(KeyItemName, KeyItem)) -> bool {
        self.start().unwrap().load(name).unwrap().as_ref() == Some(item)
    }
}

#[test]
fn new_secret_stays_in_its_file_until_the_keychain_has_kept_it_for_a_minute() {
    let computer = Computer::new();
    let group = computer.group("a");
    computer.start().unwrap().save(&group.0, &group.1).unwrap();
    // A loss, however late it is noticed, and a clock that goes back each restart the minute.
    computer.wallet.restart();
    for ms in [3_600_000, 59_999, -100_000, 59_999] {
        computer.pass(ms);
        assert!(computer.has(&group) && computer.is_pending(), "{ms}");
        computer.wallet.flush();
    }
    let running = computer.start().unwrap();
    assert!(!running.needs_review());
    computer.pass(1);
    assert!(running.needs_review() && !running.review() && !computer.is_pending());
    computer.wallet.restart();
    assert!(computer.has(&group));
    assert_eq!(computer.wallet.subjects(), ["secret"]);
}

#[test]
fn old_items_survive_a_keychain_that_ends_at_any_call_of_their_migration() {
    for (calls, is_flushed) in (1..).flat_map(|calls| [(calls, false), (calls, true)]) {
        let computer = Computer::new();
        let groups = ["a", "b", "unopened"].map(|namespace| computer.group(namespace));
        lock(&computer.wallet.memory).extend(groups.clone());
        computer.wallet.flush();
        computer.wallet.fuse.store(calls, Ordering::SeqCst);
        for _ in 0..2 {
            if let Ok(keys) = computer.start() {
                groups[..2]
                    .iter()
                    .for_each(|(name, _)| drop(keys.load(name)));
            }
            // A keychain that lasts for the minute has written its file.
            if is_flushed || (computer.is_pending() && computer.wallet.probe().is_ok()) {
                computer.wallet.flush();
            }
            computer.pass(60_000);
        }
        let was_cut = computer.wallet.fuse.load(Ordering::SeqCst) == 1;
        computer.wallet.restart();
        assert!(groups.iter().all(|group| computer.has(group)), "{calls}");
        computer.pass(60_000);
        assert!(groups.iter().all(|group| computer.has(group)) && !computer.is_pending());
        if !was_cut && is_flushed {
            return assert_eq!(computer.wallet.subjects(), ["secret"]);
        }
    }
}

#[test]
fn old_items_leave_a_key_file_at_once_and_no_secret_lies_beside_it() {
    let computer = Computer::new();
    let (name, item) = computer.group("a");
    let file = Arc::new(KeyFileStore::create(&computer.profile.key_file_path()).unwrap());
    file.save(&name, &item).unwrap();
    let keys = ProfileKeys::open(
        &computer.profile,
        RootStore::File(file.clone()),
        computer.time.clone(),
    );
    assert_eq!(keys.unwrap().load(&name), Ok(Some(item)));
    assert_eq!(file.load(&name), Ok(None));
    assert!(!computer.is_pending());
}

#[test]
fn run_marker_is_kept_outside_the_folder_and_a_lost_one_leaves_the_earlier() {
    let computer = Computer::new();
    let (id, (name, item)) = (computer.profile.id(), computer.group("a"));
    let file = computer
        .profile
        .directory()
        .join(ProfileKeys::file_name(&name));
    let run = |byte| {
        let mut keys = GroupKeys::decode(&item, &id).unwrap();
        keys.set_last_run(RunMarker::from_bytes([byte; 16]));
        computer
            .start()
            .unwrap()
            .save(&name, &keys.encode(&id))
            .unwrap();
        ((name.clone(), keys.encode(&id)), fs::read(&file).unwrap())
    };
    run(9);
    assert_eq!(computer.wallet.subjects(), ["secret"]);
    computer.pass(60_000);
    let (first, sealed) = run(1);
    computer.wallet.flush();
    let (second, sealed_later) = run(2);
    assert!(computer.has(&second) && sealed == sealed_later);
    computer.wallet.restart();
    assert!(computer.has(&first));
}

#[test]
fn reset_keychain_gets_a_new_secret_and_the_old_one_still_opens_its_groups() {
    let computer = Computer::new();
    let make = |namespace| {
        let group = computer.group(namespace);
        computer.start().unwrap().save(&group.0, &group.1).unwrap();
        computer.pass(60_000);
        assert!(computer.has(&group) && !computer.is_pending());
        group
    };
    let old = make("old");
    let old_items = std::mem::take(&mut *lock(&computer.wallet.memory));
    assert!(!computer.has(&old) && computer.wallet.subjects().is_empty());
    let new = make("new");
    let running = computer.start().unwrap();
    assert!(running.needs_review() && !running.review());
    lock(&computer.wallet.memory).extend(old_items);
    assert!(running.review() && !running.needs_review());
    assert!(computer.has(&old) && computer.has(&new));
}

#[test]
fn replaced_or_removed_keys_leave_no_old_item_behind() {
    let computer = Computer::new();
    let (replaced, removed) = (computer.group("a"), computer.group("b"));
    lock(&computer.wallet.memory).extend([replaced.clone(), removed.clone()]);
    assert!(computer.has(&replaced) && computer.has(&removed));
    assert_eq!(computer.wallet.subjects(), ["group", "group", "secret"]);
    let keys = computer.start().unwrap();
    keys.save(&replaced.0, &computer.group("a").1).unwrap();
    keys.remove(&removed.0).unwrap();
    assert_eq!(computer.wallet.subjects(), ["secret"]);
    assert_eq!(keys.load(&removed.0), Ok(None));
}

#[test]
fn copy_with_a_renewed_secret_takes_nothing_from_a_shared_keychain() {
    let computer = Computer::new();
    let group = computer.group("a");
    computer.start().unwrap().save(&group.0, &group.1).unwrap();
    let shared = lock(&computer.wallet.memory).clone();
    computer.start().unwrap().renew_secret().unwrap();
    let file = KeyFileStore::create(&computer.profile.key_file_path()).unwrap();
    let file = RootStore::File(Arc::new(file));
    let moved = computer
        .start()
        .unwrap()
        .move_to(file, || Ok::<_, KeyStoreError>(()));
    let moved = moved.unwrap();
    assert!(*lock(&computer.wallet.memory) == shared && !computer.is_pending());
    assert_eq!(moved.load(&group.0), Ok(Some(group.1)));

    // A way back that fails leaves no secret outside the key file.
    let keychain = RootStore::Keychain(computer.wallet.clone());
    assert!(
        moved
            .move_to(keychain, || Err(KeyStoreError::Failed))
            .is_err()
    );
    assert!(!computer.is_pending());
}
