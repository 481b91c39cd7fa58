//! A relay and paired devices in one process, over real sockets.

use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::clock::Clock;
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::link::{
    ACK_DELAY_MS, Answer, HttpTransport, LinkAddress, LinkContent, LinkInfo, LinkName, LinkPlace,
    LinkRequest, LinkState, LinkTransport as _, Links, LinksOptions, PairingOptions, PairingPhase,
};
use sealpost_engine::profile::ProfileId;
use sealpost_engine::system_rng;
use sealpost_protocol::link::payload::PayloadId;
use sealpost_relay::{Claims, WebLimits};
use sealpost_testkit::wait::{until, until_async};
use sealpost_testkit::{TestClock, TestRelay, settle, without_rates};

/// Starts a relay with a web port on which anyone may create mailboxes.
pub(crate) async fn start_relay() -> TestRelay {
    start_relay_with(Claims::Open).await
}

/// Starts a relay with a web port whose rate limits no test reaches.
pub(crate) async fn start_relay_with(claims: Claims) -> TestRelay {
    let relay = TestRelay::builder().web(|web| {
        web.claims = claims;
        web.limits = without_rates(WebLimits::default());
    });
    relay.start().await
}

/// Sends one request to the relay, as any client that has the token could.
pub(crate) async fn ask(relay: &TestRelay, address: &LinkAddress, request: LinkRequest) -> Answer {
    let transport = HttpTransport::new(relay.url());
    transport.perform(address.clone(), request).await.unwrap()
}

/// What of a device survives its process.
pub(crate) struct Home {
    pub(crate) directory: tempfile::TempDir,
    pub(crate) profile_id: ProfileId,
    pub(crate) keys: Arc<MemoryStore>,
    pub(crate) clock: Arc<dyn Clock>,
}

impl Home {
    pub(crate) fn new() -> Self {
        Self::with_clock(settle::clock())
    }

    pub(crate) fn with_clock(clock: Arc<dyn Clock>) -> Self {
        Self {
            directory: tempfile::tempdir().unwrap(),
            profile_id: ProfileId::generate(&mut system_rng()),
            keys: Arc::new(MemoryStore::new()),
            clock,
        }
    }

    pub(crate) fn options(&self) -> LinksOptions {
        LinksOptions {
            directory: self.directory.path().to_owned(),
            profile_id: self.profile_id,
            key_store: Arc::clone(&self.keys) as _,
            clock: Arc::clone(&self.clock),
        }
    }

    /// Opens its links. Those on "the relay in this program" go to that relay.
    pub(crate) async fn open(&self, relay: &TestRelay) -> Links {
        let links = Links::open(self.options()).await.unwrap();
        links.set_here(Some(Arc::new(HttpTransport::new(relay.url()))));
        links
    }
}

/// Two paired devices. A's mailbox is on "the relay in its program", so that the test knows it.
pub(crate) struct Pair {
    pub(crate) homes: (Home, Home),
    pub(crate) a: Links,
    pub(crate) b: Links,
    pub(crate) on_a: LinkName,
    pub(crate) on_b: LinkName,
}

/// Begins a pairing: both screens show the digits.
pub(crate) async fn begin(relay: &TestRelay, a: &Links, b: &Links) -> (LinkName, LinkName) {
    let started = a.start_pairing(options(relay)).await.unwrap();
    let on_a = started.name;
    until("the code is shown", || url(a, &on_a).is_some()).await;
    let on_b = b.join(&url(a, &on_a).unwrap(), "Phone").await.unwrap();
    until("digits on both", || {
        digits(a, &on_a).is_some() && digits(b, &on_b).is_some()
    })
    .await;
    (on_a, on_b)
}

pub(crate) fn options(relay: &TestRelay) -> PairingOptions {
    PairingOptions {
        place: LinkPlace::Here,
        shown_url: relay.url(),
        my_name: "Desk".to_owned(),
    }
}

impl Pair {
    pub(crate) async fn make(relay: &TestRelay) -> Self {
        Self::make_of(relay, (Home::new(), Home::new())).await
    }

    pub(crate) async fn make_of(relay: &TestRelay, homes: (Home, Home)) -> Self {
        let (a, b) = (homes.0.open(relay).await, homes.1.open(relay).await);
        let (on_a, on_b) = begin(relay, &a, &b).await;
        assert_eq!(digits(&a, &on_a), digits(&b, &on_b));
        b.confirm_digits(&on_b).await.unwrap();
        a.confirm_digits(&on_a).await.unwrap();
        until("A has the link", || state(&a, &on_a) == "active").await;
        // B hears of A by its acknowledgement. Any request makes the actor read the clock.
        settle::pass(Duration::from_millis(ACK_DELAY_MS)).await;
        a.outbox(&on_a).await.unwrap();
        until("B heard of A", || state(&b, &on_b) == "active").await;
        Self {
            homes,
            a,
            b,
            on_a,
            on_b,
        }
    }

    /// Pairs two devices that share `clock`.
    pub(crate) async fn make_with_clock(relay: &TestRelay, clock: &Arc<TestClock>) -> Self {
        let home = || Home::with_clock(Arc::clone(clock) as _);
        Self::make_of(relay, (home(), home())).await
    }

    /// Makes delayed acknowledgements due now. `clock` must be the one that both devices use.
    pub(crate) async fn skip_ack_delay(&self, clock: &TestClock) {
        clock.advance(ACK_DELAY_MS);
        // Any request wakes the actor, which then reads the clock.
        self.a.outbox(&self.on_a).await.unwrap();
        self.b.outbox(&self.on_b).await.unwrap();
    }

    /// A's mailbox.
    pub(crate) fn mailbox(&self) -> LinkAddress {
        self.a.known_mailboxes().remove(0)
    }

    pub(crate) async fn close(&self) {
        self.a.close().await;
        self.b.close().await;
    }

    /// Both start again.
    pub(crate) async fn reopen(&mut self, relay: &TestRelay) {
        self.close().await;
        self.a = self.homes.0.open(relay).await;
        self.b = self.homes.1.open(relay).await;
    }

    /// What B gets from here on, until it has as many.
    pub(crate) async fn received_by_b(&self, count: usize) -> Vec<String> {
        received(&self.b, &self.on_b, count).await
    }

    pub(crate) async fn received_by_a(&self, count: usize) -> Vec<String> {
        received(&self.a, &self.on_a, count).await
    }
}

pub(crate) fn info(links: &Links, name: &LinkName) -> LinkInfo {
    links.info(name).expect("the link is there")
}

pub(crate) fn state(links: &Links, name: &LinkName) -> &'static str {
    links.info(name).map_or("gone", |link| link.state.code())
}

pub(crate) fn trouble(links: &Links, name: &LinkName) -> &'static str {
    let link = links.info(name);
    link.and_then(|link| link.trouble)
        .map_or("", |trouble| trouble.code())
}

pub(crate) fn url(links: &Links, name: &LinkName) -> Option<String> {
    match links.info(name)?.state {
        LinkState::Pairing(pairing) => Some(pairing.url?.as_str().to_owned()),
        _ => None,
    }
}

pub(crate) fn digits(links: &Links, name: &LinkName) -> Option<String> {
    match links.info(name)?.state {
        LinkState::Pairing(pairing) if pairing.phase == PairingPhase::Comparing => pairing.digits,
        _ => None,
    }
}

pub(crate) async fn send(links: &Links, name: &LinkName, text: &str) -> PayloadId {
    let body = text.as_bytes().to_vec();
    let sent = links.send(name, LinkContent::Message, body, None).await;
    sent.unwrap()
}

pub(crate) async fn send_all(links: &Links, name: &LinkName, prefix: &str, count: usize) {
    for text in numbered(prefix, count) {
        send(links, name, &text).await;
    }
}

pub(crate) fn numbered(prefix: &str, count: usize) -> Vec<String> {
    (0..count).map(|n| format!("{prefix} {n}")).collect()
}

/// Takes what arrives, marking it as handled, until there are `count` texts.
pub(crate) async fn received(links: &Links, name: &LinkName, count: usize) -> Vec<String> {
    let mut texts = Vec::new();
    until_async(&format!("{count} texts have arrived"), async || {
        for arrived in links.arrived(name, 0, 100).await.unwrap() {
            texts.push(String::from_utf8(arrived.body).unwrap());
            links.handled(name, arrived.id).await.unwrap();
        }
        texts.len() >= count
    })
    .await;
    texts
}

/// Nothing more arrives that wasn't handled.
pub(crate) async fn nothing_left(links: &Links, name: &LinkName) -> bool {
    links.arrived(name, 0, 1).await.unwrap().is_empty()
}
