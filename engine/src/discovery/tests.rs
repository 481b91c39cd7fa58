//! Tests of the search with a real group and real relays, but simulated announcements.

use std::sync::Mutex;

use futures_util::FutureExt as _;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_testkit::wait::{until, until_async, within};
use sealpost_testkit::{TestClock, TestRelay};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};

use super::*;
use crate::core::group::relays::relay_list::Hosting;
use crate::core::namespace::Namespace;
use crate::core::profile_id::ProfileId;
use crate::core::status::Connection;
use crate::group::{Engine, OpenOptions};
use crate::keys::MemoryStore;
use crate::os::clock::{Clock, SystemClock};
use crate::os::system_rng;

// The testkit implements the trait of the library build, which is not this build's.
impl Clock for TestClock {
    fn now_ms(&self) -> u64 {
        Self::now_ms(self)
    }
}

async fn relay(key: u8) -> (TestRelay, RelayAddress) {
    let key = NoiseSecret::from_bytes([key; 32]);
    let relay = TestRelay::builder().key(key).start().await;
    let address = relay.address();
    (relay, address)
}

/// A TCP forwarder in front of a relay's port that counts connections.
struct Gate {
    port: u16,
    is_open: watch::Sender<bool>,
    counts: watch::Receiver<Counts>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Counts {
    came: usize,
    left: usize,
}

impl Gate {
    /// Lets nobody further than itself until it is opened.
    async fn before(relay_port: u16) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let (is_open, opened) = watch::channel(false);
        let (count, counts) = watch::channel(Counts::default());
        let count = Arc::new(count);
        tokio::spawn(async move {
            while let Ok((mut outside, _)) = listener.accept().await {
                count.send_modify(|counts| counts.came += 1);
                let (count, mut opened) = (Arc::clone(&count), opened.clone());
                tokio::spawn(async move {
                    if opened.wait_for(|opened| *opened).await.is_ok()
                        && let Ok(mut inside) = TcpStream::connect(("127.0.0.1", relay_port)).await
                    {
                        drop(copy_bidirectional(&mut outside, &mut inside).await);
                    }
                    count.send_modify(|counts| counts.left += 1);
                });
            }
        });
        Self {
            port,
            is_open,
            counts,
        }
    }

    fn open(&self) {
        self.is_open.send_replace(true);
    }

    fn came(&self) -> usize {
        self.counts.borrow().came
    }

    async fn until(&self, what: &str, holds: impl FnMut(&Counts) -> bool) {
        let mut counts = self.counts.clone();
        drop(within(what, counts.wait_for(holds)).await.expect(what));
    }
}

/// What a trial leads to has happened by then.
async fn settled() {
    tokio::time::sleep(Duration::from_millis(300)).await;
}

/// A group whose relay is watched over.
struct Stage {
    engine: Engine,
    clock: Arc<TestClock>,
    heard: watch::Sender<Heard>,
    told: Arc<Mutex<Vec<FoundAgain>>>,
    finder: Finder,
    _folder: tempfile::TempDir,
}

impl Stage {
    async fn set(given: RelayAddress) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let engine = Engine::builder(OpenOptions {
            directory: folder.path().to_owned(),
            namespace: Namespace::parse("g1").unwrap(),
            profile_id: ProfileId::generate(&mut system_rng()),
            relay: Some(given),
            device_name: "Laptop".to_owned(),
            key_store: Arc::new(MemoryStore::new()),
            clock: Arc::new(SystemClock),
            max_payload_bytes: None,
        });
        let engine = engine.open().await.unwrap();
        let handled = engine.on_message(|_| Box::pin(async { Ok(()) }));
        handled.map(drop).unwrap();
        let (heard, heard_of) = watch::channel(Heard::default());
        let discovery = Discovery::without_browser(heard_of);
        let (clock, told) = (TestClock::running(), Arc::<Mutex<Vec<_>>>::default());
        let telling = Arc::clone(&told);
        let searching: Arc<dyn Clock> = Arc::<TestClock>::clone(&clock);
        let finder = Finder::begin(engine.clone(), discovery, searching, move |again| {
            telling.lock().unwrap().push(again);
        });
        Self {
            engine,
            clock,
            heard,
            told,
            finder,
            _folder: folder,
        }
    }

    async fn until(&self, what: &str, mut holds: impl FnMut(&Self) -> bool) {
        until(what, || holds(self)).await;
    }

    async fn until_connected(&self) {
        let is_up = |stage: &Self| stage.engine.connection() == Connection::Connected;
        self.until("connected", is_up).await;
    }

    async fn until_silent(&self) {
        let is_silent =
            |stage: &Self| matches!(stage.engine.connection(), Connection::Disconnected(_));
        self.until("silent", is_silent).await;
        // The silence was seen; now it lasts.
        tokio::time::sleep(Duration::from_millis(50)).await;
        self.clock.advance(60_000);
    }

    /// Lets the network announce a relay at these addresses.
    fn announce(&self, name: &str, addresses: &[&RelayAddress]) {
        let service = AnnouncedService {
            name: name.to_owned(),
            addresses: addresses.iter().map(|one| (*one).clone()).collect(),
        };
        let wanted = (*addresses[0].public_key(), vec![service]);
        self.heard
            .send_modify(|heard| heard.wanted = BTreeMap::from([wanted]));
    }

    /// Lets time pass, also for the search.
    async fn pass(&self, time_ms: u64) {
        self.clock.advance(time_ms);
        self.heard.send_modify(|_| ());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    async fn close(self) {
        drop(self.finder);
        self.engine.close().await;
    }
}

#[tokio::test]
async fn a_relay_that_moved_is_used_remembered_and_told() {
    let (mut here, given) = relay(7).await;
    let (mut there, later) = relay(7).await;
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    // While it answers it is left where it is, whatever is announced.
    stage.announce("Attic", &[&later]);
    tokio::time::sleep(Duration::from_millis(100)).await;
    assert!(stage.engine.relay().unwrap() == given);
    here.stop().await;
    stage.until_silent().await;
    stage.announce("Attic again", &[&later]);
    stage.until_connected().await;
    assert!(stage.engine.relay().unwrap() == later);
    stage
        .until("told", |stage| !stage.told.lock().unwrap().is_empty())
        .await;
    assert_eq!(stage.told.lock().unwrap().len(), 1);
    stage.close().await;
    there.stop().await;
}

#[tokio::test]
async fn an_impostor_with_the_right_announcement_is_never_used() {
    let (mut here, given) = relay(7).await;
    let (mut impostor, its) = relay(8).await;
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    here.stop().await;
    stage.until_silent().await;
    let gate = Gate::before(its.receive_port()).await;
    gate.open();
    let at_gate = |key: &NoisePublic| {
        RelayAddress::new(*key, "127.0.0.1", gate.port, its.push_port()).unwrap()
    };
    // Another key isn't even asked, though it is the one that stands there.
    stage.announce("Other", &[&at_gate(its.public_key())]);
    settled().await;
    assert_eq!(gate.came(), 0);
    stage.announce("Attic", &[&at_gate(given.public_key())]);
    gate.until("asked", |counts| counts.left == 1).await;
    settled().await;
    assert!(stage.engine.relay().unwrap() == given);
    assert_eq!(impostor.stats().receive_sessions, 0);
    assert!(stage.told.lock().unwrap().is_empty());
    stage.close().await;
    impostor.stop().await;
}

#[tokio::test]
async fn a_relay_that_somebody_chose_during_a_trial_is_kept() {
    let (mut here, given) = relay(7).await;
    let (mut there, later) = relay(7).await;
    let (mut other, chosen) = relay(9).await;
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    here.stop().await;
    stage.until_silent().await;
    let gate = Gate::before(later.receive_port()).await;
    let (key, push) = (*given.public_key(), later.push_port());
    stage.announce(
        "Attic",
        &[&RelayAddress::new(key, "127.0.0.1", gate.port, push).unwrap()],
    );
    gate.until("asked", |counts| counts.came == 1).await;
    stage.engine.set_relay(chosen.clone()).await.unwrap();
    gate.open();
    gate.until("proven", |counts| counts.left == 1).await;
    settled().await;
    assert!(stage.engine.relay().unwrap() == chosen);
    stage.until_connected().await;
    assert!(stage.told.lock().unwrap().is_empty());
    let places = |given: &RelayAddress| RelayPlaces {
        given: given.clone(),
        found: None,
    };
    // Nothing but what was looked for is replaced.
    let actor = stage.engine.actor();
    let late = actor.set_relay(Some(places(&given)), places(&later));
    assert_eq!(late.await, Ok(false));
    assert!(stage.engine.relay().unwrap() == chosen);
    let due = actor.set_relay(Some(places(&chosen)), places(&later));
    assert_eq!(due.await, Ok(true));
    assert!(stage.engine.relay().unwrap() == later);
    stage.close().await;
    there.stop().await;
    other.stop().await;
}

/// A port at which nothing listens.
async fn closed_port() -> u16 {
    let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    listener.local_addr().unwrap().port()
}

#[tokio::test]
async fn an_announcement_with_one_wrong_port_is_never_remembered() {
    let (mut here, given) = relay(7).await;
    let (mut there, later) = relay(7).await;
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    here.stop().await;
    stage.until_silent().await;
    let (receive, push) = (later.receive_port(), later.push_port());
    let at =
        |receive, push| RelayAddress::new(*given.public_key(), "127.0.0.1", receive, push).unwrap();
    let gates = [Gate::before(receive).await, Gate::before(push).await];
    for gate in &gates {
        gate.open();
    }
    let closed = closed_port().await;
    // Another port of the same relay is as wrong as one where nothing is.
    for wrong in [closed, receive] {
        let came = gates[0].came();
        stage.announce("Attic", &[&at(gates[0].port, wrong)]);
        let asked = |counts: &Counts| counts.came > came && counts.left == counts.came;
        gates[0].until("asked", asked).await;
        settled().await;
        assert!(stage.engine.relay_places().unwrap().found.is_none());
        assert!(stage.engine.relay().unwrap() == given);
    }
    stage.announce("Attic", &[&at(closed, gates[1].port)]);
    settled().await;
    assert!(stage.engine.relay().unwrap() == given);
    assert!(stage.told.lock().unwrap().is_empty());
    stage.announce("Attic", &[&later]);
    stage.until_connected().await;
    assert!(stage.engine.relay().unwrap() == later);
    stage.close().await;
    there.stop().await;
}

#[tokio::test]
async fn a_port_for_pushing_that_moved_is_noticed_while_messages_still_come_in() {
    let (mut there, now) = relay(7).await;
    let (receive, closed) = (now.receive_port(), closed_port().await);
    let before = RelayAddress::new(*now.public_key(), "127.0.0.1", receive, closed).unwrap();
    let stage = Stage::set(before).await;
    stage.until_connected().await;
    stage.announce("Attic", &[&now]);
    let wait = async {
        while stage.engine.relay().unwrap() != now {
            stage.pass(500).await;
        }
    };
    within("the new address is used", wait).await;
    stage.close().await;
    there.stop().await;
}

#[tokio::test]
async fn a_relay_that_is_full_is_not_left_for_one_that_passes_everything_on() {
    let (mut relay, now) = relay(7).await;
    // Its port for pushing takes connections and closes each without a byte.
    let full = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    let push = full.local_addr().unwrap().port();
    let (closed, mut closes) = watch::channel(0);
    tokio::spawn(async move {
        while let Ok((stream, _)) = full.accept().await {
            drop(stream);
            closed.send_modify(|count| *count += 1);
        }
    });
    let key = *now.public_key();
    let given = RelayAddress::new(key, "127.0.0.1", now.receive_port(), push).unwrap();
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    let forwarder = Gate::before(now.receive_port()).await;
    forwarder.open();
    let forwards = RelayAddress::new(key, "127.0.0.1", forwarder.port, now.push_port()).unwrap();
    for elsewhere in [&now, &forwards] {
        let before = *closes.borrow_and_update();
        stage.announce("Attic", &[elsewhere]);
        let asked = async {
            while *closes.borrow_and_update() == before {
                stage.pass(5_000).await;
            }
        };
        within("the push port is probed", asked).await;
        for _ in 0..20 {
            stage.pass(5_000).await;
        }
    }
    assert!(stage.engine.relay_places().unwrap().found.is_none());
    assert_eq!(forwarder.came(), 0);
    assert_eq!(stage.engine.connection(), Connection::Connected);
    stage.close().await;
    relay.stop().await;
}

#[tokio::test]
async fn browser_tracks_a_key_while_a_subscriber_wants_it() {
    let (_heard, heard_of) = watch::channel(Heard::default());
    let discovery = Discovery::without_browser(heard_of);
    let keys = discovery.wishes.keys.subscribe();
    let keys_of = |numbers: &[u8]| -> BTreeSet<NoisePublic> {
        let key = |number: &u8| NoisePublic::from_bytes([*number; 32]);
        numbers.iter().map(key).collect()
    };
    let (first, second) = (discovery.wish(Look::Listen), discovery.wish(Look::Ask));
    assert!(keys.borrow().is_empty());
    for (wish, number) in [(&first, 7), (&second, 8), (&first, 9)] {
        wish.look_for(NoisePublic::from_bytes([number; 32]));
    }
    assert_eq!(*keys.borrow(), keys_of(&[8, 9]));
    drop(first);
    assert_eq!(*keys.borrow(), keys_of(&[8]));
    drop(second);
    assert!(keys.borrow().is_empty());
}

#[tokio::test]
async fn the_best_address_is_tried_first() {
    let (mut here, given) = relay(7).await;
    let mut gates = [Gate::before(1).await, Gate::before(1).await];
    // The order of the list is another than that of the texts.
    gates.sort_by_key(|gate| std::cmp::Reverse(gate.port));
    let [first, second] = gates;
    let at = |port| RelayAddress::new(*given.public_key(), "127.0.0.1", port, port).unwrap();
    assert!(at(second.port) < at(first.port));
    let stage = Stage::set(given.clone()).await;
    stage.until_connected().await;
    here.stop().await;
    stage.until_silent().await;
    stage.announce("Attic", &[&at(first.port), &at(second.port)]);
    first.until("asked", |counts| counts.came == 1).await;
    assert_eq!(second.came(), 0);
    first.open();
    second.until("asked", |counts| counts.came == 1).await;
    stage.close().await;
}

#[tokio::test]
async fn browser_uses_the_most_active_mode_and_stops_with_the_last_subscriber() {
    let (_heard, heard_of) = watch::channel(Heard::default());
    let discovery = Discovery::without_browser(heard_of);
    let looks = discovery.wishes.most.subscribe();
    let looks = || looks.borrow().look;
    let (first, second) = (discovery.wish(Look::Listen), discovery.wish(Look::Away));
    assert_eq!(looks(), Look::Listen);
    second.set(Look::Ask);
    assert_eq!(looks(), Look::Ask);
    let third = discovery.wish(Look::Listen);
    drop(second);
    assert_eq!(looks(), Look::Listen);
    drop(first);
    assert_eq!(looks(), Look::Listen);
    drop(third);
    assert_eq!(looks(), Look::Away);
    assert!(Discovery::off().is_quiet() && Discovery::off().is_blocked());
}

#[tokio::test]
async fn new_query_wakes_the_browser_even_while_others_are_querying() {
    let (_heard, heard_of) = watch::channel(Heard::default());
    let discovery = Discovery::without_browser(heard_of);
    let mut woken = discovery.wishes.most.subscribe();
    let mut is_woken = || {
        let is_woken = woken.has_changed().unwrap();
        woken.mark_unchanged();
        is_woken
    };
    let first = discovery.wish(Look::Ask);
    assert!(is_woken());
    first.set(Look::Ask);
    assert!(!is_woken(), "it goes on asking");
    let second = discovery.wish(Look::Ask);
    assert!(is_woken());
    drop(second);
    assert!(!is_woken(), "the first one still asks");
    let third = discovery.wish(Look::Listen);
    assert!(!is_woken());
    third.set(Look::Ask);
    assert!(is_woken());
}

#[tokio::test]
async fn stand_in_is_used_where_it_is_announced_and_proves_its_key() {
    let ((_home, given), (_stand_in, hosted), (_other, other)) =
        (relay(7).await, relay(9).await, relay(11).await);
    let start = || Stage::set(given.clone());
    let (stage, host) = (start().await, start().await);
    host.engine
        .join(stage.engine.start_pairing().await.unwrap())
        .await
        .unwrap();
    let request = || stage.engine.pairing().window?.requests.first().cloned();
    until("a request arrives", || request().is_some()).await;
    stage.engine.admit(request().unwrap().id).await.unwrap();
    until("the host has joined", || host.engine.members().len() == 1).await;
    let words = || host.engine.pairing().join?.words;
    until("the host shows its words", || words().is_some()).await;
    host.engine.confirm_words().await.unwrap();
    assert_eq!(stage.finder.wait_for_stand_in().now_or_never(), Some(false));

    let hosting = Hosting::new(NoiseSecret::from_bytes([9; 32]), hosted.clone(), None);
    host.engine.set_hosting(Some(hosting)).await.unwrap();
    let wrong = RelayAddress::new(
        *hosted.public_key(),
        other.host(),
        other.receive_port(),
        other.push_port(),
    )
    .unwrap();
    stage.announce("Desktop", &[&wrong, &hosted]);
    until_async("the stand-in is connected", async || {
        stage.finder.wait_for_stand_in().await
    })
    .await;
    let dialled = stage.engine.dial_address(*hosted.public_key());
    assert_eq!(dialled, Some(hosted));
    stage.close().await;
    host.close().await;
}
