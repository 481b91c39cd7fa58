//! The embedded relay: the stand-alone relay's library, run in this process.
//!
//! Its ports are chosen once (the defaults, or free ones if those are taken) and then kept, because
//! groups and invitations contain them; `busy_ports` has the exception. If its key is missing,
//! starting fails instead of generating a new key. Callers of `start` and `stop` hold the lifecycle
//! lock.

mod access;
mod addresses;
mod busy_ports;
mod outside;
mod outside_address;
mod router;
mod statement;

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use sealpost_engine::keys::{KeyItem, KeyItemName, KeyStore as _, KeyStoreError};
use sealpost_engine::link::RelayUrl;
use sealpost_engine::net::authority;
use sealpost_engine::profile::{Profile, ProfileKeys};
use sealpost_engine::system_rng;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::transfer::TransferId;
use sealpost_relay::key_file::{self, KeyFileError};
use sealpost_relay::store::Capacity;
use sealpost_relay::{
    Config, FilesConfig, InboxUsage, MailboxLimits, Numbers, Options, OwnAddress, Relay,
    StartError, SystemClock, WebConfig, everywhere,
};

pub(crate) use self::busy_ports::IfBusy;
use self::outside::Mapping;
use crate::context::{Context, Unlocked};
use crate::error::{Error, ErrorCode};
use crate::groups::{Groups, Holdings};
use crate::profile::settings::{GROUPS_ON_RELAY_HERE, RELAY, RELAY_OUTSIDE, RelaySettings};
use crate::profile::stores::{self, RELAY_DATABASE};
use crate::runtime::{blocking, lock};
use crate::view::{RelayState, RelayView};

/// How long a relay that stops waits for writes in progress: quitting waits for it too.
const DRAIN: Duration = Duration::from_secs(2);

/// The file of the relay's store in its folder.
pub const STORE_FILE: &str = "inbox.db";

/// Where `sealpost relay run`, which uses the same store, keeps its key.
pub const KEY_FILE: &str = "keypair.hex";

pub(crate) struct EmbeddedRelay {
    context: Arc<Context>,
    this: Weak<Self>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    phase: Phase,
    /// The relay's key at its last start, even if that failed.
    last_key: Option<NoisePublic>,
    /// The addresses of this computer, best first.
    addresses: Vec<OwnAddress>,
    mapping: Option<Mapping>,
    stats: (Numbers, Capacity),
}

/// How far the relay is.
#[derive(Default)]
enum Phase {
    #[default]
    Off,
    Starting,
    On(Arc<Relay>),
    Failed(Error),
}

impl EmbeddedRelay {
    pub(crate) fn new(context: Arc<Context>) -> Arc<Self> {
        Arc::new_cyclic(|this| Self {
            context,
            this: this.clone(),
            state: Mutex::default(),
        })
    }

    /// Starts the relay unless it runs, and returns whether it was started.
    pub(crate) async fn start(&self, unlocked: &Unlocked, if_busy: IfBusy) -> Result<bool, Error> {
        if self.public_key().is_some() {
            return Ok(false);
        }
        self.set_phase(Phase::Starting);
        let relay = self.start_relay(unlocked, if_busy).await;
        let relay = relay.inspect_err(|error| self.set_phase(Phase::Failed(error.clone())))?;
        // The first code that is asked for tries again, and reports the error.
        let _ = self.open_code_port(&relay);
        self.set_phase(Phase::On(Arc::new(relay)));
        self.start_mapping(&unlocked.0);
        self.announce().await;
        Ok(true)
    }

    /// Loads the relay's key and prepares its store; creates both for a relay that has never run.
    /// Must precede storing its ports, which mark it as one that has run.
    pub(crate) async fn prepare(&self, (profile, keys): &Unlocked) -> Result<NoiseSecret, Error> {
        let key_file = ProfileKeys::file_name(&KeyItemName::relay(&profile.id()));
        let key = load_key(profile, keys, RELAY.get(profile).is_some()).await;
        let key = key.map_err(|error| error.in_file(&profile.directory().join(key_file)))?;
        self.prepare_access(&key).await?;
        Ok(key)
    }

    /// Returns the damage to its key or its store that keeps a relay from starting again.
    pub(crate) async fn find_damage(&self, unlocked: &Unlocked) -> Option<Error> {
        if RELAY.get(&unlocked.0).is_none() || self.public_key().is_some() {
            return None;
        }
        let found = self
            .prepare(unlocked)
            .await
            .err()
            .or_else(|| self.view().failure);
        found.filter(Error::is_damage)
    }

    /// Renames a damaged store. What waited in it is sent again by its authors.
    pub(crate) fn set_store_aside(&self, profile: &Profile) -> Result<(), Error> {
        stores::set_aside(profile, RELAY_DATABASE)?;
        self.set_phase(Phase::Off);
        Ok(())
    }

    /// Stops the relay. What it stores stays.
    pub(crate) async fn stop(&self) {
        self.stop_mapping().await;
        self.state().stats = Default::default();
        let phase = std::mem::take(&mut self.state().phase);
        if let Phase::On(relay) = phase
            && let Some(relay) = Arc::into_inner(relay)
        {
            relay.stop().await;
        }
        self.context.changed();
    }

    /// Announces the running relay under this device's name, or stops that, as the user chose.
    /// A relay that can't be announced still serves.
    pub(crate) async fn announce(&self) {
        let Some(relay) = self.running() else { return };
        let name = self
            .context
            .profile()
            .and_then(|profile| profile.device_name());
        if !(self.context.preferences().announce_relay && self.context.setup.announces) {
            relay.stop_announcing().await;
        } else if let Err(error) = relay.announce(name.as_deref()) {
            tracing::debug!(%error, "the relay is not announced");
        }
        self.context.changed();
    }

    pub(crate) fn refresh_stats(&self) {
        if let Some(stats) = self.with_running(|relay| (relay.numbers(), relay.capacity()))
            && std::mem::replace(&mut self.state().stats, stats) != stats
        {
            self.context.changed();
        }
    }

    pub(crate) fn running(&self) -> Option<Arc<Relay>> {
        self.with_running(Arc::clone)
    }

    /// The bytes of files that the relay has received and sent since its start.
    pub(crate) fn file_bytes_moved(&self) -> u64 {
        let stats = self.with_running(|relay| relay.file_stats());
        stats.map_or(0, |stats| stats.received_bytes + stats.sent_bytes)
    }

    /// The running relay's key.
    pub(crate) fn public_key(&self) -> Option<NoisePublic> {
        self.with_running(|relay| relay.public_key())
    }

    /// Whether the relay runs, or starts with the app. A restart on other ports doesn't change
    /// this.
    pub(crate) fn is_switched_on(&self) -> bool {
        let settings = self.context.setting(RELAY);
        settings.is_some_and(|settings| settings.on)
            && (self.context.preferences().start_relay_with_app || self.public_key().is_some())
    }

    pub(crate) fn is_private(&self) -> bool {
        self.context
            .profile()
            .as_deref()
            .is_none_or(access::is_private)
    }

    /// The groups whose home is this relay, whether or not it runs.
    pub(crate) fn users(&self, groups: &Groups) -> BTreeSet<String> {
        let listed = self.context.setting(GROUPS_ON_RELAY_HERE);
        let key = self.public_key().or_else(|| groups.access.own_relay_key());
        let mut engines = groups.engines();
        engines.retain(|(id, engine)| {
            listed.contains(id)
                || engine
                    .relay()
                    .is_some_and(|at| Some(*at.public_key()) == key)
        });
        engines.into_iter().map(|(id, _)| id).collect()
    }

    pub(crate) fn view(&self) -> RelayView {
        let settings = self.context.setting(RELAY);
        let is_private = self.is_private();
        let is_outside_on = self.context.setting(RELAY_OUTSIDE).on;
        let (addresses, interfaces) = (self.addresses(), self.interfaces());
        let interface = self.chosen_interface();
        let State {
            phase,
            addresses: _,
            mapping,
            stats: (stats, capacity),
            last_key: _,
        } = &*self.state();
        let (state, relay, failure) = match phase {
            Phase::Off => (RelayState::Off, None, None),
            Phase::Starting => (RelayState::Starting, None, None),
            Phase::On(relay) => (RelayState::On, Some(relay), None),
            Phase::Failed(error) => (RelayState::Failed, None, Some(error.clone())),
        };
        let chosen = self
            .context
            .setup
            .relay_host
            .as_ref()
            .map(std::slice::from_ref);
        let hosts = chosen.unwrap_or(&addresses).iter();
        RelayView {
            state,
            failure,
            addresses: hosts
                .filter_map(|host| Some(relay?.address(host).ok()?.to_text()))
                .collect(),
            receive_port: settings.map_or(0, |settings| settings.receive_port),
            push_port: settings.map_or(0, |settings| settings.push_port),
            waiting_blobs: stats.blobs,
            waiting_inboxes: stats.inboxes,
            stored_bytes: stats.bytes,
            devices: stats.receive_sessions,
            first_expiry_ms: stats.first_expiry_ms,
            is_announced: relay.is_some_and(|relay| relay.is_announced()),
            is_private,
            is_full: capacity.is_full,
            full_inboxes: capacity.full_inboxes,
            interfaces,
            interface,
            outside: Mapping::view(mapping.as_ref(), is_outside_on),
        }
    }

    /// Opens the port for short codes unless it is open, and returns its number.
    ///
    /// It is open whenever the relay runs, because other members get their codes there too. It is
    /// the standard web port if that is free, so that this computer's name is enough to reach it.
    /// Phones use another port, and can't reach their links through this one.
    pub(crate) fn open_code_port(&self, relay: &Relay) -> Result<u16, StartError> {
        if let Some(port) = relay.wormhole_port() {
            return Ok(port);
        }
        let open = |port| relay.open_wormhole_port(self.web_config(port));
        match open(self.context.setup.usual_web_port) {
            Err(StartError::PortInUse { .. } | StartError::PortForbidden { .. }) => open(0),
            opened => opened,
        }
    }

    /// The configuration of a web port, which also answers to the host name in invitations and to
    /// the running relay's `.local` name.
    pub(crate) fn web_config(&self, port: u16) -> WebConfig {
        let host = self.context.setup.relay_host.clone();
        let name = host.filter(|host| host.parse::<IpAddr>().is_err());
        let names = name
            .into_iter()
            .chain(self.with_running(|relay| relay.local_name()));
        let mut config = WebConfig::bundled(self.listen_address(port), names.collect());
        // The rates are counted in real time, while the tests skip through their phones' delays.
        if cfg!(test) {
            config.limits.request_rate.burst = 100_000;
            config.limits.put_rate.burst = 100_000;
        }
        config
    }

    /// Reads the running relay without a clone of it, which would keep `stop` from owning it.
    fn with_running<T>(&self, read: impl FnOnce(&Arc<Relay>) -> T) -> Option<T> {
        match &self.state().phase {
            Phase::On(relay) => Some(read(relay)),
            Phase::Off | Phase::Starting | Phase::Failed(_) => None,
        }
    }

    fn set_phase(&self, phase: Phase) {
        self.state().phase = phase;
        self.context.changed();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    async fn start_relay(&self, unlocked: &Unlocked, if_busy: IfBusy) -> Result<Relay, Error> {
        let profile = &unlocked.0;
        let settings = RELAY.get(profile);
        let key = self.prepare(unlocked).await?;
        self.state().last_key = Some(key.public());
        let serve = |ports| self.serve(profile, &key, ports);
        let stored = settings.map(|settings| (settings.receive_port, settings.push_port));
        let ports = stored.unwrap_or(self.context.setup.usual_ports);
        let relay = match serve(ports).await {
            Err(error)
                if error.code == ErrorCode::RelayPortInUse
                    && (stored.is_none()
                        || (if_busy == IfBusy::MayMove
                            && self.should_move(key.public(), ports).await)) =>
            {
                serve((0, 0)).await
            }
            started => started,
        }?;
        let ports = relay.ports();
        let settings = RelaySettings {
            on: true,
            receive_port: ports.receive,
            push_port: ports.push,
        };
        if let Err(error) = RELAY.set(profile, &Some(settings)) {
            relay.stop().await;
            return Err(error.into());
        }
        self.refresh_addresses().await;
        Ok(relay)
    }

    async fn serve(
        &self,
        profile: &Profile,
        key: &NoiseSecret,
        (receive_port, push_port): (u16, u16),
    ) -> Result<Relay, Error> {
        let config = Config {
            store_path: profile.relay_directory().join(STORE_FILE),
            listen_receive: self.listen_address(receive_port),
            listen_push: self.listen_address(push_port),
            listen_health: None,
            shutdown_drain: DRAIN,
            mailboxes: MailboxLimits::BUNDLED,
            ..Config::default()
        };
        let key = NoiseSecret::from_bytes(*key.as_bytes());
        let mut options = Options::default();
        options.files = FilesConfig::bundled();
        options.web_sessions = false;
        let started = Relay::start_with(config, options, key, Arc::new(SystemClock)).await;
        started
            .map_err(|error| Error::from(error).in_file(&profile.directory().join(RELAY_DATABASE)))
    }

    /// Every interface, unless invitations are to name this computer's own loopback address.
    pub(crate) fn listen_address(&self, port: u16) -> SocketAddr {
        let chosen = self.context.setup.relay_host.as_deref();
        match chosen.and_then(|host| host.parse::<IpAddr>().ok()) {
            Some(address) if address.is_loopback() => SocketAddr::new(address, port),
            _ => everywhere(port),
        }
    }
}

impl Holdings for EmbeddedRelay {
    fn inbox_usage(&self, device: NoisePublic) -> Option<InboxUsage> {
        self.with_running(|relay| relay.inbox_usage(device))?
    }

    fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> Option<bool> {
        self.with_running(|relay| relay.awaits_release(id, token))
    }
}

/// Loads the relay's key, or makes it for a relay that has never run. If `sealpost relay run` has
/// served this profile, its key is adopted, so that its groups keep working.
async fn load_key(
    profile: &Arc<Profile>,
    keys: &Arc<ProfileKeys>,
    has_run: bool,
) -> Result<NoiseSecret, Error> {
    let (id, keys) = (profile.id(), Arc::clone(keys));
    let path = profile.relay_directory().join(KEY_FILE);
    blocking(move || {
        let name = KeyItemName::relay(&id);
        match keys.load(&name)? {
            Some(item) => Ok(item.relay_key(&id)?),
            None if has_run => Err(KeyStoreError::Damaged.into()),
            None => {
                let key = match key_file::load(&path) {
                    Err(KeyFileError::Missing) => NoiseSecret::generate(&mut system_rng()),
                    loaded => loaded?,
                };
                keys.save(&name, &KeyItem::from_relay_key(&id, &key))?;
                Ok(key)
            }
        }
    })
    .await?
}

/// Overwrites the relay's key with a new one.
pub(crate) async fn replace_key((profile, keys): &Unlocked) -> Result<(), Error> {
    let (id, keys) = (profile.id(), Arc::clone(keys));
    let item = KeyItem::from_relay_key(&id, &NoiseSecret::generate(&mut system_rng()));
    Ok(blocking(move || keys.save(&KeyItemName::relay(&id), &item)).await??)
}

/// The URL of a web port at a host name or an IP address.
pub(crate) fn web_url(host: &str, port: u16) -> Result<RelayUrl, Error> {
    Ok(RelayUrl::parse(&format!(
        "http://{}",
        authority(host, port)
    ))?)
}
