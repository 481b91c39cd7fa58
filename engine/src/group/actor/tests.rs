mod commits;
mod full_outbox;
mod history;
mod members;
mod pairing;
mod storage;

use std::path::PathBuf;
use std::sync::mpsc;

use sealpost_testkit::wait::{TIMEOUT, until};

use self::members::{RELAY, SESSION, connect, connected_actor, manual_member, manual_member_of};
use super::*;
use crate::actor::handle::INPUT_TIMEOUT_MAX;
use crate::actor::subscription::Subscription;
use crate::core::group::issue::Unreadable;
use crate::core::namespace::Namespace;
use crate::core::profile_id::ProfileId;
use crate::core::status::{Connection, Status};
use crate::group::store::Store;
use crate::group::{OpenError, OpenOptions};
use crate::keys::{GroupKeys, KeyItem, KeyItemName, KeyStore, KeyStoreError, MemoryStore};
use crate::net::session::Report;
use crate::os::clock::SteppedClock;
use crate::profile::database_path;

const NOW_MS: u64 = 1_790_812_800_000;

/// The directory, key store and clock of a group, which outlive its actor.
struct Home {
    directory: tempfile::TempDir,
    profile: ProfileId,
    keys: Arc<MemoryStore>,
    clock: Arc<SteppedClock>,
}

impl Home {
    fn new() -> Self {
        Self {
            directory: tempfile::tempdir().unwrap(),
            profile: ProfileId::generate(&mut system_rng()),
            keys: Arc::new(MemoryStore::new()),
            clock: Arc::new(SteppedClock::new(NOW_MS)),
        }
    }

    fn namespace() -> Namespace {
        Namespace::parse("group").unwrap()
    }

    fn database(&self) -> PathBuf {
        database_path(self.directory.path(), &Self::namespace())
    }

    async fn open(&self) -> Result<ActorHandle, OpenError> {
        start(options(self), Choices::default(), drop).await
    }

    fn item(&self) -> KeyItemName {
        KeyItemName::group(&self.profile, &Self::namespace())
    }

    fn group_keys(&self) -> GroupKeys {
        let item = self.keys.load(&self.item()).unwrap().unwrap();
        GroupKeys::decode(&item, &self.profile).unwrap()
    }

    fn save_keys(&self, keys: &GroupKeys) {
        self.keys
            .save(&self.item(), &keys.encode(&self.profile))
            .unwrap();
    }
}

async fn rename(actor: &ActorHandle, name: String) -> Result<(), EngineError> {
    actor
        .call(move |device, now_ms, _| device.handle_rename_group(&name, now_ms))
        .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_subscription_that_held_the_last_handle_ends_without_a_deadlock() {
    let ways: [fn(&ActorHandle, Arc<ActorHandle>) -> Subscription; 3] = [
        |actor, held| actor.events().listen(move |_| held.wake()),
        |actor, held| actor.events().listen_to_issues(move |_| held.wake()),
        |actor, held| {
            let set = actor.set_handler(Arc::new(move |_| {
                held.wake();
                Box::pin(async { Ok(()) })
            }));
            set.unwrap()
        },
    ];
    for subscribe in ways {
        let home = Home::new();
        let actor = Arc::new(home.open().await.unwrap());
        let subscription = subscribe(&actor, Arc::clone(&actor));
        drop(actor);
        subscription.cancel();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_call_of_a_burst_is_answered() {
    let home = Home::new();
    let actor = Arc::new(home.open().await.unwrap());
    // Block the actor, so that the calls queue up.
    let (release, released) = mpsc::channel::<()>();
    let holder = Arc::clone(&actor);
    let held = tokio::spawn(async move {
        holder
            .query(move |_, _| Ok(released.recv_timeout(TIMEOUT).is_ok()))
            .await
    });
    let calls: Vec<_> = (0..3 * INPUTS_AT_ONCE_MAX)
        .map(|number| {
            let actor = Arc::clone(&actor);
            tokio::spawn(async move { rename(&actor, number.to_string()).await })
        })
        .collect();
    tokio::task::yield_now().await;
    release.send(()).unwrap();
    assert_eq!(held.await.unwrap(), Ok(true));
    for call in calls {
        assert_eq!(call.await.unwrap(), Ok(()));
    }
}

async fn fill_disk(actor: &ActorHandle, is_full: bool) {
    let filled = actor.query(move |store, _| {
        store.fill_disk(is_full);
        Ok(())
    });
    filled.await.unwrap();
}

#[tokio::test]
async fn call_fails_on_a_full_disk_and_succeeds_once_there_is_space() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    rename(&actor, "before".to_owned()).await.unwrap();
    fill_disk(&actor, true).await;
    let (answered, answer) = mpsc::channel();
    actor.shared_input(Input::Call(Box::new(move |device, now_ms, _| {
        // Enough rows to need another page.
        (0..200).for_each(|_| device.handle_bad_frame(now_ms));
        Box::new(move |committed| answered.send(committed).unwrap())
    })));
    let refused = Err(EngineError::Storage(StorageFault::Full));
    assert_eq!(answer.recv_timeout(TIMEOUT).unwrap(), refused);
    assert_eq!(
        actor.query(|store, _| store.issues(None, 9)).await.unwrap(),
        Vec::new()
    );
    assert_eq!(actor.view().group_name.as_deref(), Some("before"));
    fill_disk(&actor, false).await;
    rename(&actor, "after".to_owned()).await.unwrap();
    assert_eq!(actor.view().group_name.as_deref(), Some("after"));
}

#[tokio::test]
async fn identity_changes_only_after_the_key_store_saves_the_new_keys() {
    let home = Home::new();
    let mut group = Group::open(&options(&home), NOW_MS).unwrap();
    let before = group.device.keys();
    let fresh = sealpost_protocol::key::DeviceSecrets::generate(&mut system_rng());
    let step = || Step {
        changes: vec![Change::GroupWiped, Change::IdentityReplaced(fresh.clone())],
        ..Step::default()
    };
    // If the key store refuses the new identity, nothing changes.
    home.keys.fail_with(Some(KeyStoreError::Locked));
    assert_eq!(group.commit(&step()).err(), Some(StorageFault::Unavailable));
    home.keys.fail_with(None);
    group.restore(NOW_MS).unwrap();
    assert_eq!(group.device.keys(), before);
    assert_eq!(home.group_keys().identities().len(), 1);

    group.commit(&step()).unwrap();
    group.restore(NOW_MS).unwrap();
    assert_eq!(group.device.keys(), fresh.keys());
    assert_eq!(home.group_keys().identities().len(), 1);
    drop(group);
    let group = Group::open(&options(&home), NOW_MS).unwrap();
    assert_eq!(group.device.keys(), fresh.keys());
}

fn options(home: &Home) -> OpenOptions {
    let key_store: Arc<dyn KeyStore> = Arc::<MemoryStore>::clone(&home.keys);
    OpenOptions {
        directory: home.directory.path().to_owned(),
        namespace: Home::namespace(),
        profile_id: home.profile,
        relay: None,
        device_name: "Laptop".to_owned(),
        key_store,
        clock: Arc::<SteppedClock>::clone(&home.clock),
        max_payload_bytes: None,
    }
}

#[tokio::test]
async fn interrupted_identity_change_keeps_the_identity_that_the_store_names() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    let me = actor.view().me.keys;
    actor.close().await;
    // Simulate a crash after the new keys were saved, but before the database commit.
    let mut keys = home.group_keys();
    let first = keys.identities()[0].id;
    let secrets = sealpost_protocol::key::DeviceSecrets::generate(&mut system_rng());
    let second = keys.add_identity(&first, secrets.clone(), &mut system_rng());
    home.save_keys(&keys);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, me);
    assert!(home.group_keys().identity(&second).is_none());
    actor.close().await;
    // Simulate a crash after the database commit, but before the old keys were removed.
    home.save_keys(&keys);
    let mut store = Store::open(&home.database(), keys.database_key(), &first).unwrap();
    let changes = [Change::IdentityReplaced(secrets.clone())];
    store.apply(&changes, Some(&second)).unwrap();
    drop(store);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, secrets.keys());
    assert!(home.group_keys().identity(&first).is_none());
}

#[tokio::test]
async fn keys_that_were_saved_before_a_store_was_made_are_used_for_it() {
    let home = Home::new();
    let keys = GroupKeys::generate(&mut system_rng());
    home.save_keys(&keys);
    let actor = home.open().await.unwrap();
    assert_eq!(actor.view().me.keys, keys.identities()[0].secrets.keys());
    assert_eq!(home.group_keys().database_key(), keys.database_key());
}

#[tokio::test]
async fn open_fails_if_the_stored_identity_is_missing_from_the_key_store() {
    let home = Home::new();
    home.open().await.unwrap().close().await;
    let old = home.group_keys();
    let mut keys = home.group_keys();
    let first = keys.identities()[0].id;
    let secrets = sealpost_protocol::key::DeviceSecrets::generate(&mut system_rng());
    let second = keys.add_identity(&first, secrets, &mut system_rng());
    keys.keep_only(&second);
    home.save_keys(&keys);
    let refused = home.open().await.err();
    assert_eq!(refused, Some(OpenError::KeyStore(KeyStoreError::Damaged)));
    home.save_keys(&old);
    home.open().await.unwrap();
}

#[tokio::test]
async fn damaged_key_item_fails_every_open_and_is_never_replaced() {
    for has_store in [false, true] {
        let home = Home::new();
        if has_store {
            home.open().await.unwrap().close().await;
        }
        let damaged = KeyItem::from_bytes(b"SPK?".to_vec());
        home.keys.save(&home.item(), &damaged).unwrap();
        for _ in 0..3 {
            let refused = home.open().await.err();
            assert_eq!(refused, Some(OpenError::KeyStore(KeyStoreError::Damaged)));
        }
        assert_eq!(home.keys.load(&home.item()), Ok(Some(damaged)));
        assert_eq!(home.database().exists(), has_store);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unreported_issues_reach_the_first_listener_after_a_restart() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    let bad_frame = || Input::Session {
        generation: 0,
        relay: RELAY,
        report: Report::BadFrame,
    };
    actor.shared_input(bad_frame());
    actor.close().await;
    let actor = home.open().await.unwrap();
    let (told, tells) = mpsc::channel();
    let _subscription = actor.listen_to_issues(move |issue| told.send(issue).unwrap());
    let malformed = DeliveryIssue::Unreadable(Unreadable::Malformed);
    assert_eq!(tells.recv_timeout(TIMEOUT).unwrap(), malformed);
    actor.shared_input(bad_frame());
    assert_eq!(tells.recv_timeout(TIMEOUT).unwrap(), malformed);
    let untold = actor
        .query(|store, _| store.unreported_issues())
        .await
        .unwrap();
    assert!(untold.is_empty());
    assert_eq!(
        actor
            .query(|store, _| store.issues(None, 9))
            .await
            .unwrap()
            .len(),
        2
    );
}

#[tokio::test]
async fn session_reports_of_another_generation_are_ignored() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    actor.shared_input(Input::Session {
        generation: 9,
        relay: RELAY,
        report: Report::BadFrame,
    });
    assert!(
        actor
            .query(|store, _| store.issues(None, 9))
            .await
            .unwrap()
            .is_empty()
    );
}

#[test]
fn each_clock_jump_is_detected_once() {
    let began = Instant::now();
    let mut jumps = ClockJumps::new(began, NOW_MS);
    let mut look = |awake_s, clock_s: u64| {
        jumps.has_jumped(
            began + Duration::from_secs(awake_s),
            NOW_MS + clock_s * 1_000,
        )
    };
    assert!(!look(10, 10));
    assert!(!look(3_600, 3_605), "clocks drift");
    assert!(look(3_610, 7_300));
    assert!(!look(3_620, 7_310), "once");
    assert!(look(3_630, 100), "a clock set back");
    assert!(!look(3_640, 110), "once");
}

#[tokio::test]
async fn group_without_a_relay_reports_no_relay() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    let expected = Connection::Disconnected(Some(crate::core::status::ConnectFailure::NoRelay));
    until("the missing relay is reported", || {
        actor.view().connection == expected
    })
    .await;
    assert_eq!(actor.view().status, Status::NotJoined);
}

#[tokio::test]
async fn wake_runs_the_timers_that_are_due() {
    let home = Home::new();
    let actor = home.open().await.unwrap();
    let kept = |until| Change::MessageHandled {
        id: MessageId::from_bytes([1; 32]),
        keep_until_ms: until,
    };
    actor.close().await;
    let keys = home.group_keys();
    let first = keys.identities()[0].id;
    let mut store = Store::open(&home.database(), keys.database_key(), &first).unwrap();
    store.apply(&[kept(NOW_MS + 1_000)], None).unwrap();
    drop(store);
    let actor = home.open().await.unwrap();
    let is_handled = |store: &Store| {
        use crate::core::group::step::Lookup;
        let id = MessageId::from_bytes([1; 32]);
        store.is_handled(&id).map_err(|_| StorageFault::Unavailable)
    };
    assert_eq!(
        actor.query(move |store, _| is_handled(store)).await,
        Ok(true)
    );
    home.clock.advance(61 * 24 * 3_600_000);
    actor.wake();
    // Timers run at the end of a batch, so wait for one to finish.
    rename(&actor, "x".to_owned()).await.unwrap();
    assert_eq!(
        actor.query(move |store, _| is_handled(store)).await,
        Ok(false)
    );
}

/// Builds an actor without a thread. The test drives it by calling `turn`.
fn manual_actor(home: &Home) -> Actor {
    let (inputs, inputs_rx) = mpsc::channel();
    let mut actor =
        Actor::build(options(home), Handle::current(), inputs, inputs_rx, &|_| {}).unwrap();
    actor.commit(Vec::new());
    // Disable idle maintenance, which these tests don't cover.
    actor.tidy_at = None;
    actor
}

fn naming_call(name: &'static str) -> (Input, Receiver<Result<(), EngineError>>) {
    let (answered, answer) = mpsc::channel();
    let call = Input::Call(Box::new(move |device, now_ms, _| {
        device.handle_rename_group(name, now_ms).unwrap();
        Box::new(move |committed| answered.send(committed).unwrap())
    }));
    (call, answer)
}

#[tokio::test]
async fn unreadable_store_is_retried_with_backoff_and_on_every_call() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    actor.group.store.hide_tables(true);
    actor.rebuild(StorageFault::Unavailable);
    for pause_s in [1, 2, 4, 8] {
        let backoff = actor.backoff;
        let pause = Duration::from_secs(pause_s);
        assert_eq!(actor.input_timeout(), pause.min(INPUT_TIMEOUT_MAX));
        for _ in 0..3 {
            assert!(actor.turn(None).is_none());
        }
        assert!(actor.stale.is_some());
        assert_eq!(actor.backoff, backoff, "nothing is tried meanwhile");
        home.clock.advance(pause_s * 1_000);
        actor.turn(None);
        assert_ne!(actor.backoff, backoff);
    }
    let (call, answer) = naming_call("refused");
    actor.turn(Some(call));
    let refused = answer.recv_timeout(TIMEOUT).unwrap();
    assert!(matches!(refused, Err(EngineError::Storage(_))));
    actor.group.store.hide_tables(false);
    let (call, answer) = naming_call("taken");
    actor.turn(Some(call));
    assert_eq!(answer.recv_timeout(TIMEOUT).unwrap(), Ok(()));
    assert_eq!((actor.backoff, actor.stale), (Backoff::default(), None));
}

#[tokio::test]
async fn only_a_successful_write_resets_the_backoff() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    for failures in 1..4 {
        actor.rebuild(StorageFault::Full);
        assert_eq!(actor.backoff.failures, failures);
        home.clock.advance(STORE_BACKOFF_MAX_MS);
        // Neither a purge that deletes no rows nor an empty step counts as a write.
        for _ in 0..2 {
            actor.turn(None);
        }
        assert!(actor.stale.is_none());
        assert!(!actor.is_backing_off());
        assert_eq!(actor.backoff.failures, failures);
        assert!(
            actor.input_timeout() > Duration::from_secs(1),
            "no spinning"
        );
    }
    let (call, answer) = naming_call("written");
    actor.turn(Some(call));
    assert_eq!(answer.recv_timeout(TIMEOUT).unwrap(), Ok(()));
    assert_eq!(actor.backoff, Backoff::default());
}

#[tokio::test]
async fn rebuild_keeps_the_pairing_window_and_emits_state_events() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    let now_ms = home.clock.now_ms();
    let window = |actor: &Actor| {
        let window = actor.group.device.pairing().window?;
        Some(window.token.to_text())
    };
    actor
        .group
        .device
        .handle_start_pairing(now_ms, &mut system_rng())
        .unwrap();
    connect(&mut actor);
    actor.commit(Vec::new());
    let before = window(&actor);
    assert!(before.is_some());
    let (told, tells) = mpsc::channel();
    let listener = move |event| drop(told.send(event));
    let _subscription = actor.shared.notices.listen(listener);
    actor.rebuild(StorageFault::Full);
    assert_eq!(window(&actor), before);
    let is_told = |wanted: fn(&Event) -> bool| {
        std::iter::from_fn(|| tells.recv_timeout(TIMEOUT).ok()).any(|event| wanted(&event))
    };
    assert!(is_told(|event| matches!(
        event,
        Event::ConnectionChanged(Connection::Disconnected(None))
    )));
    assert!(is_told(|event| matches!(event, Event::PairingChanged)));
}

#[tokio::test]
async fn session_reports_of_a_replaced_identity_are_ignored() {
    let home = Home::new();
    let mut actor = manual_member(&home);
    let (before, old) = (actor.group.device.keys(), actor.generation);
    actor.group.device.handle_destroy(NOW_MS).unwrap();
    actor.group.device.handle_forget().unwrap();
    actor.commit(Vec::new());
    assert_ne!(actor.group.device.keys(), before);
    actor.turn(Some(Input::Session {
        generation: old,
        relay: RELAY,
        report: Report::BadFrame,
    }));
    assert_eq!(actor.group.store.issues(None, 9).unwrap(), Vec::new());
    assert!(actor.generation > old);
}

#[tokio::test(flavor = "multi_thread")]
async fn words_are_computed_one_at_a_time_and_again_after_a_failure() {
    use std::sync::atomic::{AtomicUsize, Ordering};

    static RUNNING: AtomicUsize = AtomicUsize::new(0);
    static BEGUN: AtomicUsize = AtomicUsize::new(0);

    fn compute(_: &WordsRequest) -> Option<[String; 4]> {
        assert_eq!(RUNNING.fetch_add(1, Ordering::SeqCst), 0, "one at a time");
        let begun = BEGUN.fetch_add(1, Ordering::SeqCst);
        std::thread::yield_now();
        RUNNING.fetch_sub(1, Ordering::SeqCst);
        (begun > 2).then(|| ["a", "b", "c", "d"].map(str::to_owned))
    }

    let home = Home::new();
    let mut actor = manual_actor(&home);
    actor.compute = compute;
    let other = sealpost_protocol::key::DeviceSecrets::generate(&mut system_rng()).keys();
    let secret = sealpost_protocol::token::PairingSecret::generate(&mut system_rng());
    let token = sealpost_protocol::token::PairingToken::new(other, secret.clone());
    let device = &mut actor.group.device;
    device.handle_join(&token, NOW_MS).unwrap();
    actor.commit(Vec::new());
    // These requests belong to no current join, so they must never be computed.
    let effects = (7..12).map(|number| {
        Effect::ComputeWords(WordsRequest {
            target: crate::core::group::step::WordsTarget::Join(number),
            admitter: other,
            joiner: other,
            secret: secret.clone(),
        })
    });
    let step = Step {
        effects: effects.collect(),
        ..Step::default()
    };
    actor.run_effects(step, &Applied::default());
    let has_words = |actor: &Actor| {
        let join = actor.group.device.pairing().join;
        join.is_some_and(|join| join.words.is_some())
    };
    while !has_words(&actor) || actor.is_computing {
        let input = actor.inputs.recv_timeout(TIMEOUT).unwrap();
        actor.turn(Some(input));
    }
    assert_eq!(
        BEGUN.load(Ordering::SeqCst),
        4,
        "three failed ones, one done"
    );
}

/// A thread-local whose destructor blocks the thread's exit until the test releases it.
struct ExitBlocker(std::cell::OnceCell<(mpsc::Sender<()>, Receiver<()>)>);

impl Drop for ExitBlocker {
    fn drop(&mut self) {
        if let Some((begun, released)) = self.0.get() {
            let _ = begun.send(());
            let _ = released.recv_timeout(TIMEOUT);
        }
    }
}

/// Otherwise, a program that exits right after `close` would free SQLCipher's state while the
/// actor's thread is still freeing it too.
#[tokio::test]
async fn close_waits_for_the_thread_local_destructors() {
    thread_local! {
        static OWN: ExitBlocker = const { ExitBlocker(std::cell::OnceCell::new()) };
    }
    let home = Home::new();
    let actor = home.open().await.unwrap();
    let (begins, begun) = mpsc::channel();
    let (release, released) = mpsc::channel();
    let keeps = actor.query(move |_, _| Ok(OWN.with(|own| own.0.set((begins, released)).is_ok())));
    assert!(keeps.await.unwrap());
    let mut closing = std::pin::pin!(actor.close());
    let mut is_closed = async || {
        std::future::poll_fn(|context| {
            std::task::Poll::Ready(closing.as_mut().poll(context).is_ready())
        })
        .await
    };
    assert!(!is_closed().await);
    // The actor has closed its store by now, but its thread is still running destructors.
    begun.recv_timeout(TIMEOUT).unwrap();
    assert!(!is_closed().await);
    release.send(()).unwrap();
    closing.await;
}

fn sending_call(text: &'static [u8]) -> (Input, Receiver<Result<(), EngineError>>) {
    let (answered, answer) = mpsc::channel();
    let call = Input::Call(Box::new(move |device, now_ms, _| {
        device.handle_send(text.to_vec(), now_ms).unwrap();
        Box::new(move |committed| answered.send(committed).unwrap_or_default())
    }));
    (call, answer)
}

#[tokio::test]
async fn send_emits_its_position_and_is_pushed_in_the_same_turn() {
    let home = Home::new();
    let mut actor = manual_member(&home);
    let (told, tells) = mpsc::channel();
    let listener = move |event| drop(told.send(event));
    let _subscription = actor.shared.notices.listen(listener);
    let (call, answer) = sending_call(b"one");
    actor.turn(Some(call));
    assert_eq!(answer.recv_timeout(TIMEOUT).unwrap(), Ok(()));
    let is_told = |wanted: fn(&Event) -> bool| {
        std::iter::from_fn(|| tells.recv_timeout(TIMEOUT).ok()).any(|event| wanted(&event))
    };
    assert!(is_told(|event| matches!(
        event,
        Event::MessageStored { position: 1 }
    )));
    assert!(is_told(|event| matches!(
        event,
        Event::MessageChanged { .. }
    )));
    let row = actor.group.store.messages_after(0, 9).unwrap().remove(0);
    let delivery = &row.deliveries[0];
    assert!(actor.group.device.is_sending(&row.id, &delivery.member));
    assert_eq!(actor.group.store.outbox_copies(), Ok(1));
}

#[tokio::test]
async fn delayed_send_is_stored_and_announced_once_there_is_room() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    let (told, tells) = mpsc::channel();
    let _subscription = actor
        .shared
        .notices
        .listen(move |event| drop(told.send(event)));
    // The first sweep would share the send's commit.
    actor.turn(None);
    actor.group.store.hide_tables(true);
    // Without recipients, no push causes another write.
    actor.turn(Some(Input::Call(Box::new(|device, now_ms, _| {
        device.handle_write(b"one".to_vec(), now_ms).unwrap();
        Box::new(|committed| committed.unwrap())
    }))));
    actor.group.store.hide_tables(false);
    home.clock.advance(STORE_BACKOFF_MAX_MS);
    actor.turn(None);
    assert_eq!(actor.group.store.message_count(), Ok(1));
    let mut events = std::iter::from_fn(|| tells.recv_timeout(TIMEOUT).ok());
    assert!(events.any(|event| matches!(event, Event::MessageStored { position: 1 })));
}

#[tokio::test]
async fn confirmed_send_survives_a_failure_to_write_its_remaining_rows() {
    let home = Home::new();
    let mut actor = manual_member(&home);
    // The fast path's row in `sent` can be written, but finishing the send fails.
    actor.group.store.hide_tables(true);
    let (call, answer) = sending_call(b"one");
    actor.turn(Some(call));
    assert_eq!(answer.recv_timeout(TIMEOUT).unwrap(), Ok(()));
    assert!(actor.stale.is_some());
    actor.group.store.hide_tables(false);
    home.clock.advance(STORE_BACKOFF_MAX_MS);
    actor.turn(None);
    assert_eq!(actor.stale, None);
    let rows = actor.group.store.messages_after(0, 9).unwrap();
    assert_eq!(rows.len(), 1);
    assert_eq!(actor.group.store.outbox_copies(), Ok(1));
}

#[tokio::test]
async fn idle_group_indexes_its_texts_and_truncates_the_wal() {
    let home = Home::new();
    let mut actor = manual_member(&home);
    let (call, _answer) = sending_call(b"one");
    actor.turn(Some(call));
    assert!(actor.tidy_at.is_some());
    for _ in 0..3 {
        actor.tidy_at = Some(Instant::now());
        actor.turn(None);
    }
    assert_eq!(actor.tidy_at, None);
    assert_eq!(actor.group.store.index_step(), Ok(true));
    let mut log = home.database().into_os_string();
    log.push("-wal");
    assert_eq!(std::fs::metadata(&log).unwrap().len(), 0);
    // A query that writes, such as marking messages as read, schedules the maintenance too.
    let (done, is_done) = mpsc::channel();
    let query = move |store: &Store, _: &crate::core::group::device::Device| {
        done.send(store.mark_read(1)).unwrap();
        None
    };
    actor.turn(Some(Input::Query(Box::new(query))));
    assert_eq!(is_done.recv_timeout(TIMEOUT).unwrap(), Ok(()));
    assert!(actor.tidy_at.is_some());
    actor.tidy_at = Some(Instant::now());
    actor.turn(None);
    assert_eq!(std::fs::metadata(&log).unwrap().len(), 0);
}
