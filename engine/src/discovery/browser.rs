//! The mDNS browser: an `mdns-sd` thread, and a task that turns its events into a list of relays.
//!
//! It selects network interfaces by the same rule as a relay that announces itself.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

use futures_util::future::OptionFuture;
use mdns_sd::{
    IfKind, IfPredicate, Receiver, ResolvedService, ScopedIp, ServiceDaemon, ServiceEvent,
    VERIFY_TIMEOUT_DEFAULT,
};
use sealpost_protocol::announcement::{Announcement, SERVICE};
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::task::AbortHandle;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until};

use super::{Heard, Look, Most};
use crate::core::discovery::neighbourhood::{AnnouncedAddress, Neighbourhood};
use crate::core::timing::ANNOUNCED_RELAYS_MAX;
use crate::net::monitor::{self, fact};

/// The interval, in seconds, at which `mdns-sd` checks the interfaces just after a network change.
/// At other times its check is off, because the network monitor already polls them.
const INTERFACES_SOON_S: u32 = 1;
const INTERFACES_NEVER_S: u32 = 0;
const INTERFACES_SCAN_TIME: Duration = Duration::from_secs(2);

/// How often to recheck for a usable network while a query has found nothing.
const RECHECK_INTERVAL: Duration = Duration::from_secs(5);

/// After how long everybody is asked anew while somebody asks for what isn't there: the thread
/// itself asks at intervals that grow to an hour.
const ASK_AGAIN: Duration = Duration::from_secs(60);

/// Whoever begins to ask so soon after another one is answered together with it.
const ASKED_TOGETHER: Duration = Duration::from_secs(1);

/// After how long a browser that broke off is opened again.
const AGAIN: Duration = Duration::from_secs(10);

/// What is wished of a browser.
pub(super) struct Wishes {
    /// What is wished most.
    pub(super) looks: watch::Receiver<Most>,
    /// The keys of the relays that are looked for.
    pub(super) keys: watch::Receiver<BTreeSet<NoisePublic>>,
}

/// Hears until nobody wants to know any more.
pub(super) async fn listen(mut wishes: Wishes, heard: watch::Sender<Heard>, quiet_after: Duration) {
    loop {
        let look = wishes.looks.borrow_and_update().look;
        if look == Look::Away {
            heard.send_modify(|heard| *heard = Heard::default());
            if wishes.looks.changed().await.is_err() {
                return;
            }
            continue;
        }
        match Browser::open() {
            Some(browser) => {
                if hear(browser, &mut wishes, &heard, quiet_after)
                    .await
                    .is_err()
                {
                    return;
                }
            }
            None => heard.send_modify(|heard| (heard.is_quiet, heard.is_blocked) = (true, true)),
        }
        if wishes.looks.borrow().look != Look::Away {
            sleep(AGAIN).await;
        }
    }
}

/// Nobody wants to know any more.
#[derive(Debug)]
struct Gone;

/// Where what is heard comes from: the network, or what a test plays.
trait Source {
    /// The next thing that is heard; `None` once nothing more can be.
    async fn next(&mut self) -> Option<ServiceEvent>;

    /// Asks now instead of at its next time, and returns what was heard before and not taken
    /// yet; `None` where that is refused.
    fn ask(&mut self) -> Option<Vec<ServiceEvent>>;

    /// Whether this computer is on any network that can be heard.
    fn has_network(&self) -> bool;
}

/// The thread, which ends with this value.
struct Browser {
    daemon: ServiceDaemon,
    service: String,
    events: Receiver<ServiceEvent>,
    following: AbortHandle,
    /// The services that [`Self::complete`] has queried since everybody was last asked.
    completed: BTreeSet<String>,
}

impl Drop for Browser {
    fn drop(&mut self) {
        self.following.abort();
        // A thread that is gone already is what is wanted.
        drop(self.daemon.shutdown());
    }
}

impl Browser {
    fn open() -> Option<Self> {
        let daemon = ServiceDaemon::new().ok()?;
        let service = format!("{SERVICE}.local.");
        let opened = Self::set_up(&daemon).and_then(|()| daemon.browse(&service));
        let Ok(events) = opened else {
            drop(daemon.shutdown());
            return None;
        };
        let following = tokio::spawn(follow(daemon.clone())).abort_handle();
        Some(Self {
            daemon,
            service,
            events,
            following,
            completed: BTreeSet::new(),
        })
    }

    /// Asks for all addresses of a service that has only link-local IPv6 ones so far, which no URL
    /// or invitation can name.
    ///
    /// A relay answers separately over IPv4 and IPv6, each with that family's addresses. The IPv4
    /// answer may be lost or held back by its rate limit, and later queries list the relay as known.
    fn complete(&mut self, service: &ResolvedService) {
        let is_link_local = |address: &ScopedIp| match address.to_ip_addr() {
            IpAddr::V6(address) => address.is_unicast_link_local(),
            IpAddr::V4(_) => false,
        };
        let name = service.get_fullname();
        if service.get_addresses().iter().all(is_link_local)
            && self.completed.len() < ANNOUNCED_RELAYS_MAX
            && self.completed.insert(name.to_owned())
        {
            // If the thread has exited, its event stream ends too.
            drop(self.daemon.verify(name.to_owned(), VERIFY_TIMEOUT_DEFAULT));
        }
    }

    fn set_up(daemon: &ServiceDaemon) -> mdns_sd::Result<()> {
        daemon.disable_interface(IfKind::Predicate(IfPredicate::new(|one| {
            !fact(one).is_of_network()
        })))?;
        daemon.set_ip_check_interval(INTERFACES_NEVER_S)
    }
}

/// Makes `mdns-sd` rescan the interfaces whenever the network monitor reports a change.
async fn follow(daemon: ServiceDaemon) {
    let mut route_changes = monitor::route_changes();
    while route_changes.changed().await.is_ok() {
        // An error can be ignored: if the `mdns-sd` thread has exited, its event stream ends too.
        drop(daemon.set_ip_check_interval(INTERFACES_SOON_S));
        sleep(INTERFACES_SCAN_TIME).await;
        drop(daemon.set_ip_check_interval(INTERFACES_NEVER_S));
    }
}

impl Source for Browser {
    async fn next(&mut self) -> Option<ServiceEvent> {
        let event = self.events.recv_async().await.ok()?;
        if let ServiceEvent::ServiceResolved(service) = &event {
            self.complete(service);
        }
        Some(event)
    }

    fn ask(&mut self) -> Option<Vec<ServiceEvent>> {
        // The thread forgets whom it has heard, so that everybody answers anew.
        drop(self.daemon.stop_browse(&self.service));
        let events = self.daemon.browse(&self.service).ok()?;
        let before = std::mem::replace(&mut self.events, events);
        self.completed.clear();
        Some(before.drain().collect())
    }

    fn has_network(&self) -> bool {
        let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
        interfaces.iter().any(|one| fact(one).is_of_network())
    }
}

/// What is heard, and when it was asked for.
struct Hearing<S> {
    source: S,
    list: Neighbourhood,
    look: Look,
    /// When everybody was asked last, if somebody wanted that.
    asked: Option<Instant>,
    /// When whoever is there has answered.
    quiet_at: Option<Instant>,
    quiet_after: Duration,
}

/// Hears until the source breaks off or nothing is to be heard any more.
async fn hear(
    source: impl Source,
    Wishes { looks, keys }: &mut Wishes,
    heard: &watch::Sender<Heard>,
    quiet_after: Duration,
) -> Result<(), Gone> {
    let mut hearing = Hearing::new(source, looks.borrow().look, quiet_after);
    let wanted = keys.borrow_and_update().clone();
    hearing.list.handle_wanted(wanted);
    let is_blocked = !hearing.source.has_network();
    heard.send_modify(|heard| (heard.is_quiet, heard.is_blocked) = (false, is_blocked));
    let mut recheck = interval(RECHECK_INTERVAL);
    recheck.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let found_nothing = hearing.look == Look::Ask && heard.borrow().found.is_empty();
        let quiet = OptionFuture::from(hearing.quiet_at.map(sleep_until));
        let ask_again = hearing.ask_again(&heard.borrow(), &keys.borrow());
        tokio::select! {
            event = hearing.source.next() => {
                let Some(event) = event else { return Ok(()) };
                take(&mut hearing.list, event);
                publish(heard, &hearing.list);
            }
            Some(()) = quiet => hearing.handle_quiet(heard),
            Some(()) = OptionFuture::from(ask_again.map(sleep_until)) => {
                // What was said of the silence stays said.
                let Some(()) = hearing.ask() else { return Ok(()) };
                publish(heard, &hearing.list);
            }
            _ = recheck.tick(), if found_nothing => hearing.handle_recheck(heard),
            Ok(()) = keys.changed() => {
                let wanted = keys.borrow_and_update().clone();
                if hearing.list.handle_wanted(wanted) {
                    let Some(()) = hearing.ask() else { return Ok(()) };
                }
                publish(heard, &hearing.list);
            }
            changed = looks.changed() => {
                changed.map_err(|_| Gone)?;
                hearing.look = looks.borrow_and_update().look;
                if hearing.look == Look::Away {
                    return Ok(());
                }
                if hearing.look == Look::Ask && !hearing.has_just_asked() {
                    let Some(()) = hearing.ask() else { return Ok(()) };
                    publish(heard, &hearing.list);
                }
                hearing.begin_anew(heard);
            }
        }
    }
}

impl<S: Source> Hearing<S> {
    /// Begins with a source that has asked already.
    fn new(source: S, look: Look, quiet_after: Duration) -> Self {
        let now = Instant::now();
        Self {
            source,
            list: Neighbourhood::default(),
            look,
            asked: (look == Look::Ask).then_some(now),
            quiet_at: Some(now + quiet_after),
            quiet_after,
        }
    }

    /// Asks everybody anew; `None` where that is refused.
    fn ask(&mut self) -> Option<()> {
        let before = self.source.ask()?;
        before
            .into_iter()
            .for_each(|event| take(&mut self.list, event));
        self.list.handle_asked();
        let now = Instant::now();
        self.asked = Some(now);
        self.quiet_at = Some(now + self.quiet_after);
        Some(())
    }

    fn handle_quiet(&mut self, heard: &watch::Sender<Heard>) {
        self.quiet_at = None;
        self.list.forget_unheard();
        publish(heard, &self.list);
        if self.look == Look::Ask {
            let is_blocked = !self.source.has_network();
            heard.send_if_modified(|heard| set_flags(heard, true, is_blocked));
        }
    }

    /// Rechecks whether there is a network on which announcements can be received.
    fn handle_recheck(&self, heard: &watch::Sender<Heard>) {
        let (is_over, is_blocked) = (self.quiet_at.is_none(), !self.source.has_network());
        heard.send_if_modified(|heard| match is_over {
            true => set_flags(heard, true, is_blocked),
            false => std::mem::replace(&mut heard.is_blocked, is_blocked) != is_blocked,
        });
    }

    fn begin_anew(&mut self, heard: &watch::Sender<Heard>) {
        self.quiet_at = Some(Instant::now() + self.quiet_after);
        let is_blocked = !self.source.has_network();
        heard.send_if_modified(|heard| set_flags(heard, false, is_blocked));
    }

    /// When everybody is to be asked anew, if somebody asks and what is looked for isn't there.
    fn ask_again(&self, heard: &Heard, keys: &BTreeSet<NoisePublic>) -> Option<Instant> {
        let is_missing = if keys.is_empty() {
            heard.found.is_empty()
        } else {
            keys.iter().any(|key| !heard.wanted.contains_key(key))
        };
        let asked = self.asked.filter(|_| self.look == Look::Ask && is_missing);
        asked.map(|asked| asked + ASK_AGAIN)
    }

    fn has_just_asked(&self) -> bool {
        self.asked
            .is_some_and(|asked| asked.elapsed() < ASKED_TOGETHER)
    }
}

fn publish(heard: &watch::Sender<Heard>, list: &Neighbourhood) {
    let (found, wanted) = (list.found(), list.wanted());
    heard.send_if_modified(|heard| {
        let is_other = heard.wanted != wanted;
        heard.wanted = wanted;
        update(heard, found) || is_other
    });
}

/// Updates the flags that explain an empty list, and returns whether they changed. `is_over` means
/// that the time in which a relay would have answered has passed.
fn set_flags(heard: &mut Heard, is_over: bool, is_blocked: bool) -> bool {
    let is_empty = heard.found.is_empty();
    let was = (heard.is_quiet, heard.is_blocked);
    (heard.is_quiet, heard.is_blocked) = (is_empty && is_over, is_empty && is_blocked);
    was != (heard.is_quiet, heard.is_blocked)
}

/// Takes the list over; says whether anything in it is new.
fn update(heard: &mut Heard, found: Vec<super::FoundRelay>) -> bool {
    if heard.found == found {
        return false;
    }
    if !found.is_empty() {
        (heard.is_quiet, heard.is_blocked) = (false, false);
    }
    heard.found = found;
    true
}

fn take(list: &mut Neighbourhood, event: ServiceEvent) {
    match event {
        ServiceEvent::ServiceResolved(service) => take_service(list, &service),
        ServiceEvent::ServiceRemoved(_, service) => list.handle_removed(&service),
        _ => {}
    }
}

fn take_service(list: &mut Neighbourhood, service: &ResolvedService) {
    let properties = service.get_properties().iter();
    let pairs = properties.map(|one| (one.key(), one.val()));
    match Announcement::from_properties(service.get_port(), pairs) {
        Ok(announcement) => {
            let addresses = service.get_addresses().iter().map(announced);
            list.handle_announced(service.get_fullname(), announcement, addresses);
        }
        Err(error) => {
            tracing::debug!(%error, "an announcement can't be used");
            list.handle_removed(service.get_fullname());
        }
    }
}

fn announced(address: &ScopedIp) -> AnnouncedAddress {
    let zone = match address {
        ScopedIp::V6(scoped) if scoped.scope_id().index != 0 => {
            let id = scoped.scope_id();
            Some(if cfg!(windows) {
                id.index.to_string()
            } else {
                id.name.clone()
            })
        }
        _ => None,
    };
    AnnouncedAddress {
        address: address.to_ip_addr(),
        zone,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::sync::{Arc, Mutex};

    use mdns_sd::ServiceInfo;
    use sealpost_protocol::announcement::AnnouncedPorts;
    use sealpost_testkit::wait::within;
    use tokio::sync::mpsc;
    use tokio::time::timeout;

    use super::*;
    use crate::core::timing::ANNOUNCED_RELAYS_MAX;

    const QUIET_AFTER: Duration = Duration::from_secs(8);

    struct Played {
        events: mpsc::UnboundedReceiver<ServiceEvent>,
        asked: mpsc::UnboundedSender<()>,
        left: Arc<Mutex<Vec<ServiceEvent>>>,
        has_network: Arc<AtomicBool>,
    }

    impl Source for Played {
        async fn next(&mut self) -> Option<ServiceEvent> {
            self.events.recv().await
        }

        fn ask(&mut self) -> Option<Vec<ServiceEvent>> {
            self.asked.send(()).ok()?;
            Some(std::mem::take(&mut *self.left.lock().unwrap()))
        }

        fn has_network(&self) -> bool {
            self.has_network.load(Ordering::SeqCst)
        }
    }

    struct Stage {
        events: mpsc::UnboundedSender<ServiceEvent>,
        asked: mpsc::UnboundedReceiver<()>,
        /// What isn't taken when it is asked anew.
        left: Arc<Mutex<Vec<ServiceEvent>>>,
        looks: watch::Sender<Most>,
        keys: watch::Sender<BTreeSet<NoisePublic>>,
        heard: watch::Receiver<Heard>,
        has_network: Arc<AtomicBool>,
    }

    impl Stage {
        /// Somebody begins to ask, or nobody wants more than this any more.
        fn wish(&self, look: Look) {
            self.looks.send_modify(|most| {
                most.asked += u64::from(look == Look::Ask);
                most.look = look;
            });
        }

        /// Waits until something of what was heard is so; fails where it never will be.
        async fn until(&mut self, is_so: impl FnMut(&Heard) -> bool) -> Heard {
            let heard = within("the expected mDNS state", self.heard.wait_for(is_so));
            heard.await.unwrap().clone()
        }
    }

    fn play(look: Look, has_network: bool) -> Stage {
        let (events, events_of) = mpsc::unbounded_channel();
        let (asked, asked_of) = mpsc::unbounded_channel();
        let (looks, looks_of) = watch::channel(Most { look, asked: 0 });
        let (keys, keys_of) = watch::channel(BTreeSet::new());
        let mut wishes = Wishes {
            looks: looks_of,
            keys: keys_of,
        };
        let (heard, heard_of) = watch::channel(Heard::default());
        let has_network = Arc::new(AtomicBool::new(has_network));
        let left = Arc::<Mutex<Vec<_>>>::default();
        let source = Played {
            events: events_of,
            asked,
            left: Arc::clone(&left),
            has_network: Arc::clone(&has_network),
        };
        tokio::spawn(async move { hear(source, &mut wishes, &heard, QUIET_AFTER).await });
        Stage {
            events,
            asked: asked_of,
            left,
            looks,
            keys,
            heard: heard_of,
            has_network,
        }
    }

    fn resolved(key: u8, address: &str, properties: &[(&str, &str)]) -> ServiceEvent {
        let ports = AnnouncedPorts {
            receive: 7_700,
            push: 7_701,
            web: None,
        };
        let key = NoisePublic::from_bytes([key; 32]);
        let announcement = Announcement::new(key, ports, Some("Attic")).unwrap();
        let mut all: Vec<(String, String)> = announcement
            .properties()
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value))
            .collect();
        for (name, value) in properties {
            all.retain(|(known, _)| known != name);
            all.push(((*name).to_owned(), (*value).to_owned()));
        }
        let instance = announcement.instance();
        let host = format!("{instance}.local.");
        let domain = format!("{SERVICE}.local.");
        let info = ServiceInfo::new(&domain, &instance, &host, address, 7_700, all.as_slice());
        ServiceEvent::ServiceResolved(Box::new(info.unwrap().as_resolved_service()))
    }

    fn goodbye(key: u8) -> ServiceEvent {
        let ServiceEvent::ServiceResolved(service) = resolved(key, "10.0.0.1", &[]) else {
            panic!("another event");
        };
        ServiceEvent::ServiceRemoved(String::new(), service.fullname.clone())
    }

    #[tokio::test(start_paused = true)]
    async fn a_network_on_which_nothing_announces_itself_is_told_within_ten_seconds() {
        let begun = Instant::now();
        let mut stage = play(Look::Ask, true);
        stage.heard.wait_for(|heard| heard.is_quiet).await.unwrap();
        assert_eq!(begun.elapsed().as_secs(), QUIET_AFTER.as_secs());
        assert!(begun.elapsed() < Duration::from_secs(10));
        assert!(
            !stage.heard.borrow().is_blocked,
            "it can be heard, and is silent"
        );
        // One that comes later is heard all the same.
        stage.events.send(resolved(7, "192.168.1.7", &[])).unwrap();
        let heard = stage.heard.wait_for(|heard| !heard.found.is_empty()).await;
        let heard = heard.unwrap();
        assert_eq!((heard.is_quiet, heard.is_blocked), (false, false));
        assert_eq!(heard.found[0].relay.host(), "192.168.1.7");
    }

    #[tokio::test(start_paused = true)]
    async fn without_a_network_nothing_can_be_heard() {
        let mut stage = play(Look::Ask, false);
        let heard = stage.heard.wait_for(|heard| heard.is_quiet).await;
        assert!(heard.unwrap().is_blocked);
    }

    #[tokio::test(start_paused = true)]
    async fn a_network_that_comes_or_goes_is_noticed_while_somebody_asks() {
        let mut stage = play(Look::Ask, false);
        stage.until(|heard| heard.is_quiet).await;
        for has_network in [true, false, true] {
            stage.has_network.store(has_network, Ordering::SeqCst);
            let begun = Instant::now();
            let told = stage.until(|heard| heard.is_blocked != has_network).await;
            assert!(told.is_quiet);
            assert!(begun.elapsed() <= RECHECK_INTERVAL);
        }
        // Before the time is over, too.
        stage.wish(Look::Listen);
        stage.wish(Look::Ask);
        let anew = stage.until(|heard| !heard.is_quiet).await;
        assert!(!anew.is_blocked);
        stage.has_network.store(false, Ordering::SeqCst);
        let told = stage.until(|heard| heard.is_blocked).await;
        assert!(!told.is_quiet);
    }

    #[tokio::test(start_paused = true)]
    async fn whoever_begins_to_ask_is_answered_anew_though_others_ask() {
        let mut stage = play(Look::Ask, true);
        stage.until(|heard| heard.is_quiet).await;
        assert!(stage.asked.try_recv().is_err());
        let begun = Instant::now();
        stage.wish(Look::Ask);
        stage.until(|heard| !heard.is_quiet).await;
        assert!(stage.asked.try_recv().is_ok());
        // Those that begin together are asked for together.
        for _ in 0..10 {
            stage.wish(Look::Ask);
            sleep(Duration::from_millis(10)).await;
        }
        assert!(stage.asked.try_recv().is_err());
        stage.until(|heard| heard.is_quiet).await;
        let waited = begun.elapsed();
        assert!(waited >= QUIET_AFTER && waited < QUIET_AFTER + ASKED_TOGETHER);
    }

    #[tokio::test(start_paused = true)]
    async fn unanswered_query_is_repeated_once_a_minute() {
        let wanted = NoisePublic::from_bytes([7; 32]);
        for (look, keys, heard, times) in [
            (Look::Ask, vec![], vec![], 10),
            (Look::Ask, vec![wanted], vec![], 10),
            // Another one is no answer.
            (Look::Ask, vec![wanted], vec![8], 10),
            (Look::Ask, vec![wanted], vec![7], 0),
            (Look::Ask, vec![], vec![8], 0),
            (Look::Listen, vec![wanted], vec![], 0),
        ] {
            let mut stage = play(look, true);
            stage.keys.send_replace(keys.into_iter().collect());
            for key in heard {
                stage.events.send(resolved(key, "10.0.0.1", &[])).unwrap();
            }
            let mut asked = 0;
            let minutes = sleep(10 * ASK_AGAIN + RECHECK_INTERVAL);
            tokio::pin!(minutes);
            loop {
                tokio::select! {
                    _ = stage.asked.recv() => asked += 1,
                    () = &mut minutes => break,
                }
                // It isn't taken back that nobody was there in time.
                let heard = stage.heard.borrow();
                assert!(heard.is_quiet || !heard.found.is_empty());
            }
            assert_eq!(asked, times, "{look:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn to_ask_anew_looks_at_the_network_anew() {
        let mut stage = play(Look::Listen, false);
        stage.until(|heard| heard.is_blocked).await;
        stage.has_network.store(true, Ordering::SeqCst);
        let begun = Instant::now();
        stage.wish(Look::Ask);
        stage.until(|heard| !heard.is_blocked).await;
        assert_eq!(begun.elapsed(), Duration::ZERO);
    }

    #[tokio::test(start_paused = true)]
    async fn what_was_heard_before_it_was_asked_anew_counts() {
        let mut stage = play(Look::Listen, true);
        stage.events.send(resolved(7, "10.0.0.1", &[])).unwrap();
        stage.events.send(resolved(8, "10.0.0.2", &[])).unwrap();
        stage.until(|heard| heard.found.len() == 2).await;
        let left = [goodbye(7), resolved(9, "10.0.0.3", &[])];
        *stage.left.lock().unwrap() = left.into();
        let begun = Instant::now();
        stage.wish(Look::Ask);
        let is_so = |heard: &Heard| {
            let hosts = heard.found.iter().map(|one| one.relay.host());
            hosts.collect::<BTreeSet<_>>() == BTreeSet::from(["10.0.0.2", "10.0.0.3"])
        };
        stage.until(is_so).await;
        assert_eq!(begun.elapsed(), Duration::ZERO);
    }

    #[tokio::test(start_paused = true)]
    async fn a_relay_that_is_looked_for_is_heard_however_many_others_there_are() {
        let mut stage = play(Look::Listen, true);
        let strangers = || (100..200).map(|key| resolved(key, "10.0.0.1", &[]));
        strangers().for_each(|event| stage.events.send(event).unwrap());
        stage.events.send(resolved(7, "10.0.0.7", &[])).unwrap();
        let is_full = |heard: &Heard| heard.found.len() == ANNOUNCED_RELAYS_MAX;
        stage.until(is_full).await;
        let wanted = NoisePublic::from_bytes([7; 32]);
        stage.keys.send_replace(BTreeSet::from([wanted]));
        // It was heard and not kept: everybody is asked anew.
        stage.asked.recv().await.unwrap();
        strangers().for_each(|event| stage.events.send(event).unwrap());
        stage.events.send(resolved(7, "10.0.0.7", &[])).unwrap();
        let heard = stage
            .until(|heard| heard.wanted.contains_key(&wanted))
            .await;
        assert_eq!(heard.wanted.len(), 1);
        assert_eq!(heard.wanted[&wanted][0].addresses[0].host(), "10.0.0.7");
        assert_eq!(heard.found.len(), ANNOUNCED_RELAYS_MAX + 1);
    }

    #[tokio::test(start_paused = true)]
    async fn an_announcement_that_is_too_long_is_not_taken() {
        let mut stage = play(Look::Ask, true);
        let long: Vec<(String, String)> = (0..5)
            .map(|number| (format!("k{number}"), "v".repeat(200)))
            .collect();
        let long: Vec<(&str, &str)> = long.iter().map(|(k, v)| (&**k, &**v)).collect();
        stage.events.send(resolved(8, "10.0.0.8", &long)).unwrap();
        stage.events.send(resolved(7, "10.0.0.7", &[])).unwrap();
        let heard = stage.until(|heard| !heard.found.is_empty()).await;
        assert_eq!(heard.found.len(), 1);
        assert_eq!(heard.found[0].relay.host(), "10.0.0.7");
    }

    #[tokio::test(start_paused = true)]
    async fn one_that_does_not_answer_when_it_is_asked_anew_is_listed_no_more() {
        let mut stage = play(Look::Listen, true);
        stage.events.send(resolved(7, "10.0.0.1", &[])).unwrap();
        stage.events.send(resolved(8, "10.0.0.2", &[])).unwrap();
        stage.until(|heard| heard.found.len() == 2).await;
        stage.wish(Look::Ask);
        stage.asked.recv().await.unwrap();
        let begun = Instant::now();
        stage.events.send(resolved(8, "10.0.0.2", &[])).unwrap();
        let one = stage.until(|heard| heard.found.len() == 1).await;
        assert_eq!(one.found[0].relay.host(), "10.0.0.2");
        assert_eq!(begun.elapsed().as_secs(), QUIET_AFTER.as_secs());
        assert!(!stage.heard.borrow().is_quiet);
        // For as long as it doesn't say goodbye.
        sleep(Duration::from_secs(3_600)).await;
        assert_eq!(stage.heard.borrow().found.len(), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn who_only_listens_is_never_told_that_nothing_is_there() {
        let mut stage = play(Look::Listen, true);
        let told = stage.heard.wait_for(|heard| heard.is_quiet);
        let waited = timeout(Duration::from_secs(3_600), told);
        assert!(waited.await.is_err());
        // To ask begins the time anew.
        stage.wish(Look::Ask);
        assert_eq!(stage.asked.recv().await, Some(()));
        stage.heard.wait_for(|heard| heard.is_quiet).await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn one_that_says_nonsense_or_goodbye_is_listed_no_more() {
        let mut stage = play(Look::Ask, true);
        stage.events.send(resolved(7, "10.0.0.1", &[])).unwrap();
        stage.events.send(resolved(8, "10.0.0.2", &[])).unwrap();
        let both = stage.heard.wait_for(|heard| heard.found.len() == 2);
        both.await.unwrap();
        let nonsense = resolved(8, "10.0.0.2", &[("push", "0")]);
        stage.events.send(nonsense).unwrap();
        let one = stage.heard.wait_for(|heard| heard.found.len() == 1);
        assert_eq!(one.await.unwrap().found[0].relay.host(), "10.0.0.1");
        stage.events.send(goodbye(7)).unwrap();
        let none = stage.heard.wait_for(|heard| heard.found.is_empty());
        none.await.unwrap();
    }
}
