//! The profile's paired phones, which access some of its groups through a web page.
//!
//! This module manages the phones' links, setting and port, the pairing in progress, and which
//! groups each phone sees. The rules of links and pairing are in [`sealpost_engine::link`], and
//! [`sealpost_engine::link::phone_feed`] decides what a phone is sent. Phones use the relay on this
//! computer, or a [server](routes).
//!
//! Invariants:
//! - the port opens only after every known link has claimed its mailbox, and closes with the relay;
//! - which groups a phone sees is saved before the phone is admitted;
//! - a phone is served only once it has a [name of its own](records);
//! - the links open and close together with the groups.

mod addressing;
mod annotations;
mod conversation;
mod erasure;
mod feed;
mod files;
mod forwarding;
mod front_end;
mod notifications;
mod pairing;
mod port;
mod records;
mod restores;
mod routes;
mod transport;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use pairing::{Pairing, SwitchedOn};
use sealpost_engine::link::phone_feed::Sharing;
use sealpost_engine::link::{LinkInfo, LinkName, LinkState, Links};
use sealpost_engine::profile::Profile;
use sealpost_protocol::message_id::MessageId;
use tokio::sync::Notify;
use tokio_util::task::AbortOnDropHandle;
use transport::InProcessTransport;

use self::notifications::Notifiers;
pub(crate) use self::pairing::PairingRequest;
use self::port::Port;
use self::records::Records;
pub(crate) use self::routes::Servers;
use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::groups::{Groups, ListedPhone};
use crate::links::LinkStore;
use crate::profile::settings::{PHONES, PhoneSettings, PhonesSettings};
use crate::relay::EmbeddedRelay;
use crate::runtime::lock;
use crate::view::event::{Event, Listener};
use crate::view::{OfPhone, PhonePairingClosed, PhoneSharingView, RenamePhone, SetPhoneSharing};

/// Of how many messages of a group it is remembered that they changed, until the phones are
/// told. Beyond that the phones check what they have.
const CHANGED_IDS_MAX: usize = 256;

pub(crate) struct Phones {
    context: Arc<Context>,
    groups: Arc<Groups>,
    relay: Arc<EmbeddedRelay>,
    store: Arc<LinkStore>,
    this: Weak<Self>,
    state: Mutex<State>,
    records: Records,
    /// Wakes the task that sends the phones what they see.
    feed_due: Arc<Notify>,
}

#[derive(Default)]
struct State {
    links: Option<Links>,
    /// The task that serves the phones while the links are open.
    feed: Option<AbortOnDropHandle<()>>,
    /// The way to the relay, while it runs.
    transport: Option<Arc<InProcessTransport>>,
    settings: PhonesSettings,
    port: Port,
    /// Why the links can't be used.
    failure: Option<Error>,
    pairing: Option<Pairing>,
    closed: Option<PhonePairingClosed>,
    switched_on: SwitchedOn,
    /// Counts the requests to start or cancel a pairing. Only the latest is tried again.
    turn: u64,
    waits_for_certificate: bool,
    /// The messages that the phones haven't been told of, by group.
    changes: BTreeMap<String, BTreeSet<Row>>,
    /// The groups that need a new revision: a phone's messages may be out of date.
    revised: BTreeSet<String>,
    transfers: files::SeenStates,
    /// The tasks that answer the chunk requests of phones that are paired through a server.
    forwarding: BTreeMap<LinkName, AbortOnDropHandle<()>>,
    notifiers: Notifiers,
    /// How many phones were last found to be paired at an address that is gone.
    cut_off: usize,
    /// When each phone has last shown that this profile is an older copy.
    restored: BTreeMap<LinkName, u64>,
}

/// A message, as an event names it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Row {
    Id(MessageId),
    Position(u64),
}

impl State {
    /// Takes note that a group has new rows, or that a row changed.
    fn note_rows(&mut self, group: &str, changed: Option<Row>) {
        if self.links.is_none() {
            return;
        }
        let ids = self.changes.entry(group.to_owned()).or_default();
        if ids.len() < CHANGED_IDS_MAX {
            ids.extend(changed);
        } else {
            self.note_revised(group);
        }
    }

    fn note_revised(&mut self, group: &str) {
        if self.links.is_some() {
            self.revised.insert(group.to_owned());
        }
    }

    /// What is kept of a phone; the defaults if it isn't known.
    fn record(&self, phone: &LinkName) -> PhoneSettings {
        let known = self.settings.phones.get(phone.as_str());
        known.cloned().unwrap_or_default()
    }

    /// What a phone sees; nothing if that isn't known.
    fn sharing(&self, phone: &LinkName) -> Sharing {
        self.record(phone).sharing
    }
}

/// Returns the paired phones that see a group.
fn phones_in(
    group: &str,
    links: &Links,
    settings: &PhonesSettings,
) -> impl Iterator<Item = LinkInfo> {
    links.list().into_iter().filter(move |info| {
        let phone = settings.phones.get(info.name.as_str());
        let sees = |phone: &PhoneSettings| !phone.is_unnamed && phone.sharing.shows(group);
        notifications::is_linked(info) && phone.is_some_and(sees)
    })
}

fn listed_in(group: &str, links: &Links, settings: &PhonesSettings) -> Vec<ListedPhone> {
    let phones = phones_in(group, links, settings);
    phones
        .map(|info| records::listed(settings, &info))
        .collect()
}

impl Listener for Phones {
    fn handle(&self, event: &Event) {
        match event {
            Event::Message { group, position } => {
                // A notification waits a while, and the mute may have ended by then.
                let is_muted = self.is_muted(group);
                let mut state = self.state();
                state.note_rows(group, None);
                if !is_muted {
                    state.notifiers.handle_stored(group, *position);
                }
            }
            Event::GroupDeleted { group } => self.state().notifiers.handle_deleted(group),
            Event::MessageChanged { group, id } => {
                let row = MessageId::parse(id).map(Row::Id);
                self.state().note_rows(group, row);
            }
            Event::MessageDeleted { group, .. }
            | Event::MessageEdited { group, .. }
            | Event::HistoryAdded { group, .. }
            | Event::Status { group, .. } => self.state().note_revised(group),
            Event::Transfer(changed) => {
                let mut state = self.state();
                if state.transfers.is_new(changed) {
                    state.note_rows(&changed.group, Some(Row::Position(changed.position)));
                    self.wake_feed();
                }
            }
            _ => {}
        }
    }
}

impl Phones {
    pub(crate) fn new(
        context: &Arc<Context>,
        groups: Arc<Groups>,
        relay: Arc<EmbeddedRelay>,
        store: Arc<LinkStore>,
    ) -> Arc<Self> {
        let phones = Arc::new_cyclic(|this| Self {
            context: Arc::clone(context),
            groups,
            relay,
            store,
            this: this.clone(),
            state: Mutex::default(),
            records: Records::default(),
            feed_due: Arc::default(),
        });
        context.listen(phones.this.clone());
        phones
    }

    /// Has the phones brought up to date.
    pub(crate) fn wake_feed(&self) {
        self.feed_due.notify_one();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// The phones that see a group; `None` while the links aren't open.
    pub(crate) fn listed_in(&self, group: &str) -> Option<Vec<ListedPhone>> {
        let state = self.state();
        let Some(links) = &state.links else {
            return state.settings.phones.is_empty().then(Vec::new);
        };
        Some(listed_in(group, links, &state.settings))
    }

    /// Like [`Self::listed_in`], but also works for a command, which loads no phones, and for a
    /// call that comes between the opening of the groups and that of the links.
    pub(crate) async fn load_listed_in(&self, group: &str) -> Result<Vec<ListedPhone>, Error> {
        let has_tried = |state: &State| state.links.is_some() || state.failure.is_some();
        if has_tried(&self.state()) {
            return Ok(self.listed_in(group).unwrap_or_default());
        }
        self.load(group, listed_in).await
    }

    /// Renames a phone, or the other device of any link.
    pub(crate) async fn rename_phone(&self, args: RenamePhone) -> Result<(), Error> {
        let (links, link) = self.store.find(&args.phone).await?;
        self.records.rename(self, &links, &link, &args.name).await
    }

    /// Chooses which groups a phone sees.
    ///
    /// # Errors
    ///
    /// `phone-unknown`, `phone-pairing-over`, what keeps the profile from being written.
    pub(crate) async fn set_phone_sharing(&self, args: SetPhoneSharing) -> Result<(), Error> {
        let Some(phone) = args.phone else {
            return self.share_with_newcomer(args.sharing);
        };
        let (_, phone) = self.phone(&phone)?;
        let _lifecycle = self.context.lifecycle.lock().await;
        let sharing = self.sharing_of(&args.sharing);
        self.change_phones(|settings| {
            for link in settings.successors(&phone).iter().chain([&phone]) {
                let known = settings.phones.entry(link.as_str().to_owned());
                known.or_default().sharing = sharing.clone();
            }
        })?;
        self.context.changed();
        Ok(())
    }

    /// Ends the link to a phone; what it shows is gone there as soon as it looks.
    ///
    /// # Errors
    ///
    /// `phone-unknown`, `phones-unusable`, what keeps the profile from being written.
    pub(crate) async fn unpair_phone(&self, args: OfPhone) -> Result<(), Error> {
        let (links, phone) = self.store.find(&args.phone).await?;
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        for link in PHONES.get(&profile).successors(&phone) {
            end_link(&links, &link).await?;
        }
        end_link(&links, &phone).await?;
        if PHONES.get(&profile).phones.contains_key(phone.as_str()) {
            self.change_phones(|settings| drop(settings.phones.remove(phone.as_str())))?;
        }
        self.context.changed();
        Ok(())
    }

    /// Gives up all phones where their data is lost, so that they can be paired again. Data that
    /// has come back meanwhile is used as it is.
    ///
    /// # Errors
    ///
    /// `phones-unusable`, `phone-port-in-use`, what keeps the keychain from being used.
    pub(crate) async fn start_phones_anew(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        let mut opened = self.make_links(&profile).await;
        if matches!(&opened, Err(error) if error.code == ErrorCode::PhonesLost) {
            self.store.set_aside().await?;
            opened = self.make_links(&profile).await;
        }
        self.context.changed();
        opened?;
        self.let_phones_in().await;
        self.port_result()
    }

    /// Gives up a store of links that doesn't open, and with it all phones. The caller holds the
    /// lifecycle lock.
    pub(crate) async fn set_links_aside(&self) -> Result<(), Error> {
        self.store.set_aside().await?;
        self.change_phones(|settings| settings.phones.clear())?;
        self.state().failure = None;
        self.context.changed();
        Ok(())
    }

    /// Opens the links of the profile, if it has ever had one, and lets its phones in.
    pub(crate) async fn open(&self, profile: &Arc<Profile>) {
        self.state().settings = PHONES.get(profile);
        if self.store.exists() {
            // What went wrong is shown where the phones are, and keeps nobody from the rest.
            let _ = self.make_links(profile).await;
        }
        self.let_phones_in().await;
    }

    /// The links of the profile, which are opened if they aren't yet.
    async fn make_links(&self, profile: &Profile) -> Result<Links, Error> {
        if let Some(links) = self.state().links.clone() {
            return Ok(links);
        }
        if !self.context.is_resident() {
            // The feed would tell the phones that the groups that aren't open are gone.
            return Err(ErrorCode::PhonesNeedRelay.into());
        }
        let links = self.take_links(self.store.open().await)?;
        self.end_left_pairings(&links).await;
        self.forget_unknown_phones(profile, &links);
        self.records.complete(self, &links).await;
        records::check_clipboard(self, &links).await;
        self.update_forwarding(&links);
        let bell = Arc::clone(&self.feed_due);
        let events = links.subscribe();
        let tasks = &self.context.tasks;
        tasks.spawn(pairing::follow(self.this.clone(), links.clone(), events));
        let feed = tasks.spawn(feed::run(self.this.clone(), links.clone(), bell));
        self.state().feed = Some(AbortOnDropHandle::new(feed));
        Ok(links)
    }

    /// Forgets what was to be shown to phones that never came: the program stopped while they
    /// were being paired.
    fn forget_unknown_phones(&self, profile: &Profile, links: &Links) {
        let known: BTreeSet<LinkName> = links.list().into_iter().map(|info| info.name).collect();
        let is_known =
            |name: &String| LinkName::parse(name).is_some_and(|name| known.contains(&name));
        let mut settings = PHONES.get(profile);
        let before = settings.phones.len();
        settings.phones.retain(|name, _| is_known(name));
        if settings.phones.len() != before && PHONES.set(profile, &settings).is_ok() {
            self.state().settings = settings;
        }
    }

    fn take_links(&self, opened: Result<Links, Error>) -> Result<Links, Error> {
        let mut state = self.state();
        state.failure = opened.as_ref().err().cloned();
        let links = opened?;
        state.links = Some(links.clone());
        if let Some(transport) = state.transport.clone() {
            links.set_here(Some(transport));
        }
        Ok(links)
    }

    /// Lets go of the links, which their store then closes.
    pub(crate) async fn detach(&self) {
        // The feed must have ended before the erasure, or it could queue the messages again.
        let feed = self.state().feed.take();
        if let Some(feed) = feed {
            feed.abort();
            let _ = feed.await;
        }
        let links = {
            let mut state = self.state();
            state.pairing = None;
            state.forwarding.clear();
            state.notifiers = Notifiers::default();
            state.changes.clear();
            state.revised.clear();
            state.links.take()
        };
        if let Some(links) = links {
            // If it fails, the next start does it.
            let _ = erasure::erase_all(&links, &self.served(&links)).await;
        }
    }

    /// The links, and what the link to a phone is called.
    fn phone(&self, id: &str) -> Result<(Links, LinkName), Error> {
        let state = self.state();
        let links = state.links.clone().ok_or(ErrorCode::PhoneUnknown)?;
        let phone = LinkName::parse(state.settings.link_of(id));
        let phone = phone.filter(|name| links.info(name).is_some());
        Ok((links, phone.ok_or(ErrorCode::PhoneUnknown)?))
    }

    /// Changes what is kept of the phones; on disk first.
    fn change_phones(&self, change: impl FnOnce(&mut PhonesSettings)) -> Result<(), Error> {
        let (profile, _) = self.context.opened()?;
        PHONES.update(&profile, change)?;
        // Read under the lock, so that the later of two concurrent changes is kept.
        let mut state = self.state();
        state.settings = PHONES.get(&profile);
        self.feed_due.notify_one();
        Ok(())
    }

    /// What the window means by a choice of groups.
    fn sharing_of(&self, chosen: &PhoneSharingView) -> Sharing {
        let shown = chosen.groups.iter().cloned().collect();
        Sharing::new(
            chosen.later,
            &shown,
            self.groups.ids().iter().map(String::as_str),
        )
    }
}

/// Revokes a link, and takes it off the list.
async fn end_link(links: &Links, link: &LinkName) -> Result<(), Error> {
    match links.info(link).map(|info| info.state) {
        Some(LinkState::Ended(_)) => links.dismiss(link).await?,
        Some(_) => links.unpair(link).await?,
        None => {}
    }
    Ok(())
}

/// The choice of groups as the window shows it.
fn sharing_view(groups: &BTreeSet<String>, sharing: &Sharing) -> PhoneSharingView {
    PhoneSharingView {
        groups: groups
            .iter()
            .filter(|group| sharing.shows(group))
            .cloned()
            .collect(),
        later: sharing.later,
    }
}
