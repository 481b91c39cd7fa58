//! Discovers relays on the local network, and finds a relay again when it stops answering.
//!
//! [`Discovery`] is the mDNS browser, and [`Finder`] the search built on it. The rules are in
//! `core::discovery::neighbourhood` and `core::discovery::finding`. This module connects only to an
//! address that was announced or that the relay list allows, never sends anything to a relay that
//! hasn't proven its key, and never logs an address, a key or a name.
//!
//! A query reveals to the whole network that this device is looking for a relay. So queries are
//! sent only if the relay has a local address, the relay doesn't answer, or the user is viewing the
//! list of relays.

mod browser;
mod candidates;
mod finder;
pub(crate) mod locating;
mod per_relay;
mod stand_ins;
mod stated;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;

pub use self::finder::{Finder, FoundAgain};
pub use crate::core::discovery::finding::{Look, RelayPlaces};
use crate::core::discovery::neighbourhood::AnnouncedService;
pub use crate::core::discovery::neighbourhood::FoundRelay;
use crate::core::timing::QUIET_AFTER_MS;
use crate::os::mutex::lock;

/// The environment variable that switches everything here off with the value `off`: nothing is
/// sent to the network, and nothing is heard.
pub const SWITCH: &str = "SEALPOST_DISCOVERY";

/// Whether the environment switches discovery, and the announcing of relays, off.
#[must_use]
pub fn is_switched_off() -> bool {
    std::env::var_os(SWITCH).is_some_and(|value| value == "off")
}

/// What is heard of relays on the local network. Clones share one browser, which closes with the
/// last of them.
///
/// The browser does what is wished most: it asks at once whenever somebody begins to want an
/// answer, and now and then for as long as what is looked for isn't there; while somebody only
/// wants to hear, it asks at growing intervals, and relays that come or move say so by themselves;
/// otherwise it is closed.
#[derive(Clone)]
pub struct Discovery {
    heard: watch::Receiver<Heard>,
    wishes: Arc<Wishes>,
    _wish: Option<Arc<Wish>>,
    _browser: Option<Arc<AbortOnDropHandle<()>>>,
}

/// What was heard by now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Heard {
    found: Vec<FoundRelay>,
    /// Everything with the keys of relays that are looked for.
    wanted: BTreeMap<NoisePublic, Vec<AnnouncedService>>,
    /// Nothing announced itself for a while.
    is_quiet: bool,
    /// The system doesn't let anything be heard.
    is_blocked: bool,
}

/// What everybody together wants of the browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Most {
    look: Look,
    /// Incremented whenever a subscriber starts querying. A long-running query is repeated less and
    /// less often, so the browser restarts it to give the new subscriber prompt results.
    asked: u64,
}

impl Default for Most {
    fn default() -> Self {
        let look = Look::Away;
        Self { look, asked: 0 }
    }
}

/// What everybody wants of the browser.
#[derive(Default)]
struct Wishes {
    list: Mutex<Vec<Wished>>,
    most: watch::Sender<Most>,
    keys: watch::Sender<BTreeSet<NoisePublic>>,
}

/// What one of them wants.
struct Wished {
    number: u64,
    look: Look,
    /// The relay that is looked for, if it is a certain one.
    key: Option<NoisePublic>,
}

impl Wishes {
    fn change(&self, change: impl FnOnce(&mut Vec<Wished>)) {
        let mut list = lock(&self.list);
        let before = asking(&list);
        change(&mut list);
        let begins = !asking(&list).is_subset(&before);
        // First whose announcements count, then that they are asked for.
        let keys = list.iter().filter_map(|wished| wished.key).collect();
        replace(&self.keys, keys);
        let most = list.iter().map(|wished| wished.look).max();
        let look = most.unwrap_or(Look::Away);
        let asked = self.most.borrow().asked.wrapping_add(begins.into());
        replace(&self.most, Most { look, asked });
    }
}

/// The numbers of those that ask.
fn asking(list: &[Wished]) -> BTreeSet<u64> {
    let asking = list.iter().filter(|wished| wished.look == Look::Ask);
    asking.map(|wished| wished.number).collect()
}

fn replace<T: PartialEq>(sender: &watch::Sender<T>, value: T) {
    sender.send_if_modified(|now| std::mem::replace(now, value) != *now);
}

/// What one of those who use a [`Discovery`] wants of it, until this is dropped.
pub struct Wish {
    number: u64,
    wishes: Arc<Wishes>,
}

impl Wish {
    /// Wants something else from now on.
    pub fn set(&self, look: Look) {
        self.change(|wished| wished.look = look);
    }

    /// Marks `key` as wanted, so that other relays' announcements can't crowd out this relay's.
    fn look_for(&self, key: NoisePublic) {
        self.change(|wished| wished.key = Some(key));
    }

    fn change(&self, change: impl FnOnce(&mut Wished)) {
        self.wishes.change(|list| {
            let own = list.iter_mut().find(|wished| wished.number == self.number);
            own.map(change).unwrap_or_default();
        });
    }
}

impl Drop for Wish {
    fn drop(&mut self) {
        self.wishes
            .change(|list| list.retain(|wished| wished.number != self.number));
    }
}

redacted_debug!(Wish);

impl Discovery {
    /// Asks the local network for relays until the last clone is dropped. Has to be called
    /// inside a tokio runtime.
    ///
    /// Where [`SWITCH`] says so, nothing is asked and the network counts as quiet and blocked.
    #[must_use]
    pub fn begin() -> Self {
        let idle = Self::idle();
        Self {
            _wish: Some(Arc::new(idle.wish(Look::Ask))),
            ..idle
        }
    }

    /// Does nothing until somebody wishes for it. Has to be called inside a tokio runtime.
    #[must_use]
    pub fn idle() -> Self {
        if is_switched_off() {
            return Self::off();
        }
        let (heard, heard_of) = watch::channel(Heard::default());
        let idle = Self::without_browser(heard_of);
        let (looks, keys) = (idle.wishes.most.subscribe(), idle.wishes.keys.subscribe());
        let quiet = Duration::from_millis(QUIET_AFTER_MS);
        let wishes = browser::Wishes { looks, keys };
        let task = tokio::spawn(browser::listen(wishes, heard, quiet));
        Self {
            _browser: Some(Arc::new(AbortOnDropHandle::new(task))),
            ..idle
        }
    }

    /// One that hears nothing and says so.
    #[must_use]
    pub fn off() -> Self {
        let silence = Heard {
            is_quiet: true,
            is_blocked: true,
            ..Heard::default()
        };
        Self::without_browser(watch::channel(silence).1)
    }

    fn without_browser(heard: watch::Receiver<Heard>) -> Self {
        Self {
            heard,
            wishes: Arc::default(),
            _wish: None,
            _browser: None,
        }
    }

    /// Wants something of the browser, until the answer is dropped.
    #[must_use]
    pub fn wish(&self, look: Look) -> Wish {
        let mut number = 0;
        self.wishes.change(|list| {
            let last = list.iter().map(|wished| wished.number).max();
            number = last.map_or(0, |last| last.saturating_add(1));
            let key = None;
            list.push(Wished { number, look, key });
        });
        Wish {
            number,
            wishes: Arc::clone(&self.wishes),
        }
    }

    /// The relays that are announced now, each key once, in the order of their names.
    #[must_use]
    pub fn found(&self) -> Vec<FoundRelay> {
        self.heard.borrow().found.clone()
    }

    /// Returns the announcements of the wanted relay `key`.
    fn announced_with(&self, key: &NoisePublic) -> Vec<AnnouncedService> {
        let heard = self.heard.borrow();
        heard.wanted.get(key).cloned().unwrap_or_default()
    }

    /// Whether nothing has announced itself within some seconds of asking: the person is then
    /// offered the other ways.
    #[must_use]
    pub fn is_quiet(&self) -> bool {
        self.heard.borrow().is_quiet
    }

    /// Whether nothing can be heard at all: there is no network, the system forbids it, or it
    /// is switched off.
    #[must_use]
    pub fn is_blocked(&self) -> bool {
        self.heard.borrow().is_blocked
    }

    /// Waits until something that this tells has changed.
    pub async fn changed(&mut self) {
        if self.heard.changed().await.is_err() {
            // Nothing changes any more.
            std::future::pending::<()>().await;
        }
    }
}

redacted_debug!(Discovery);

#[cfg(test)]
mod tests;
