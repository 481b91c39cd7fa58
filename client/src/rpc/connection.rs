//! A connection to a profile, which works the same whether this process or another has it open.
//!
//! If another program holds the profile, calls go to its socket. Otherwise this process opens the
//! profile, serves others, and calls itself over the same protocol. When a holder goes away, the
//! next call finds or becomes the new one.

use std::io;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use sealpost_engine::profile::{KeyStoreKind, Profile, ProfileError};
use sealpost_engine::tasks::Settled;
use serde_json::{Value, json};
use tokio::sync::broadcast;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use zeroize::Zeroizing;

use super::channel::{Channel, End};
use super::payload::WithPayload;
use super::server::Server;
use super::{EVENTS_MAX, SETTLE, VERSION, Version, socket, unavailable};
use crate::api::json::{decode, encode};
use crate::client::Client;
use crate::error::{Error, ErrorCode};
use crate::profile;
use crate::profile::keychain_wait::{KEYCHAIN_POLL_INTERVAL, KeychainWait};
use crate::profile::keys;
use crate::profile::setup::{Mode, Setup};
use crate::runtime::{blocking, lock};
use crate::view::event::Event;
use crate::view::*;

/// How long a holder may take to open its socket, or to answer on it.
const HOLDER_TIMEOUT: Duration = Duration::from_secs(10);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// How long a program that asked for the profile has to take it before others may.
const HANDOVER_TIME: Duration = Duration::from_millis(500);

/// How often a repeatable call is sent to holders that die before they answer.
const ATTEMPTS_MAX: u32 = 5;

/// Gets the profile's passphrase from the user. It is called at most once.
pub type PassphraseSource = Box<dyn Fn() -> Option<Zeroizing<String>> + Send + Sync>;

/// A connection to a profile. Its methods are the API, which `docs/api.md` explains.
pub struct Connection {
    setup: Setup,
    ask_passphrase: PassphraseSource,
    passphrase: OnceLock<Option<Zeroizing<String>>>,
    /// Why a daemon last waited for the keychain.
    keychain_trouble: Mutex<Option<Error>>,
    route: tokio::sync::Mutex<Option<Route>>,
    events: broadcast::Sender<Box<Event>>,
    incoming: tokio::sync::Mutex<broadcast::Receiver<Box<Event>>>,
}

struct Route {
    channel: Arc<Channel>,
    /// The server, if this process is the holder.
    own: Option<Arc<Server>>,
}

/// The profile's lock, or a channel to the program that keeps it and the error that names that program.
pub(super) enum Acquired {
    Profile(Box<Profile>),
    Held(Channel, Error),
}

crate::api::forward_commands!(Connection);

impl Connection {
    /// Connects to an existing profile, and subscribes to its events.
    ///
    /// # Errors
    ///
    /// `profile-missing`, `profile-in-use`, `locked`, `passphrase-needed`, `api-unavailable` (with
    /// the reason `outdatedDaemon` if the holder is older than this program), and what keeps the profile
    /// or its keys from being opened.
    pub async fn open(setup: Setup, ask_passphrase: PassphraseSource) -> Result<Self, Error> {
        profile::check_name(&setup.profile)?;
        if !profile::exists(&setup.directory()) {
            return Err(ErrorCode::ProfileMissing.into());
        }
        // The cipher takes 3 ms to initialise, which can pass while the profile is opened.
        tokio::task::spawn_blocking(sealpost_engine::settle_cipher);
        let (events, incoming) = broadcast::channel(EVENTS_MAX);
        let connection = Self {
            setup,
            ask_passphrase,
            passphrase: OnceLock::new(),
            keychain_trouble: Mutex::default(),
            route: tokio::sync::Mutex::default(),
            events,
            incoming: incoming.into(),
        };
        connection.channel().await?;
        Ok(connection)
    }

    /// The next event. After [`Event::Resync`], make a call: that reconnects. Cancel safe.
    pub async fn next_event(&self) -> Event {
        self.incoming
            .lock()
            .await
            .recv()
            .await
            .map_or(Event::Resync, |event| *event)
    }

    /// Waits until the profile has settled: its inboxes are read, its events are delivered, and it
    /// can do nothing more without a peer or the clock moving. For tests; see `docs/testing.md`.
    ///
    /// # Errors
    ///
    /// As [`Self::open`].
    #[doc(hidden)]
    pub async fn settle(&self) -> Result<Settled, Error> {
        decode(self.call(SETTLE, &Value::Null, true).await?)
    }

    /// Whether this process holds the profile.
    pub async fn is_holder(&self) -> bool {
        self.route
            .lock()
            .await
            .as_ref()
            .is_some_and(|route| route.own.is_some())
    }

    /// Disconnects, and closes the profile if this process holds it. An interactive command first
    /// waits for the others that run through it.
    pub async fn close(&self) {
        if let Some(Route {
            channel,
            own: Some(server),
        }) = self.route.lock().await.take()
        {
            if self.setup.mode == Mode::Interactive {
                // This ends an abandoned backup stream, which the others may be queued behind.
                drop(channel);
                server.until_no_dependents().await;
            }
            server.close().await;
        }
    }

    pub(crate) async fn call(
        &self,
        method: &str,
        params: &Value,
        is_repeatable: bool,
    ) -> Result<Value, Error> {
        // Boxed, because the future can open a whole profile, and every caller would embed it.
        let answer = Box::pin(self.exchange(method, params, &[], is_repeatable)).await?;
        Ok(answer.json)
    }

    /// Like [`Self::call`], with payloads.
    pub(super) async fn exchange(
        &self,
        method: &str,
        params: &Value,
        payload: &[u8],
        is_repeatable: bool,
    ) -> Result<WithPayload, Error> {
        // Without an id, the new holder couldn't recognise a message that it has already.
        let is_send = method.starts_with("send_");
        let is_repeatable = is_repeatable && (!is_send || params["id"].is_string());
        let mut attempts = 1;
        loop {
            let channel = self.channel().await?;
            match self
                .call_authenticated(&channel, method, params, payload)
                .await
            {
                Ok(outcome) => return outcome,
                Err(End::Closed | End::Released) => {}
                Err(End::Lost) if is_repeatable && attempts < ATTEMPTS_MAX => attempts += 1,
                Err(End::Lost) => return Err(unavailable("lost")),
            }
        }
    }

    async fn call_authenticated(
        &self,
        channel: &Channel,
        method: &str,
        params: &Value,
        payload: &[u8],
    ) -> Result<Result<WithPayload, Error>, End> {
        let outcome = channel.exchange(method, params, payload).await?;
        if let Err(Error {
            code: ErrorCode::PassphraseNeeded,
            ..
        }) = &outcome
            && let Some(passphrase) = self.passphrase()
        {
            // The method itself was not run, however the connection ends here.
            let given = json!({ "passphrase": passphrase });
            return match channel
                .call("authenticate", &given)
                .await
                .map_err(|_| End::Closed)?
            {
                Ok(_) => channel.exchange(method, params, payload).await,
                Err(refusal) => Ok(Err(refusal)),
            };
        }
        Ok(outcome)
    }

    /// The channel to the holder, which is found again if it has gone.
    async fn channel(&self) -> Result<Arc<Channel>, Error> {
        let mut route = self.route.lock().await;
        loop {
            let mut not_before = Instant::now();
            match route
                .as_ref()
                .map(|route| (&route.channel, route.channel.end()))
            {
                Some((channel, None)) => return Ok(Arc::clone(channel)),
                Some((_, Some(End::Released))) => not_before += HANDOVER_TIME,
                _ => {}
            }
            if let Some(Route {
                own: Some(server), ..
            }) = route.take()
            {
                server.close().await;
            }
            let Some(new) = self.connect(not_before).await? else {
                continue;
            };
            let channel = Arc::clone(&route.insert(new).channel);
            let params = json!({ "omitMessages": true });
            let answered =
                timeout(HOLDER_TIMEOUT, channel.exchange("subscribe", &params, &[])).await;
            let subscribed = match answered.map_err(|_| ErrorCode::ProfileInUse)? {
                Ok(Err(error)) if error.code == ErrorCode::PassphraseNeeded => {
                    self.call_authenticated(&channel, "subscribe", &params, &[])
                        .await
                }
                answer => answer,
            };
            if let Ok(Err(error)) = subscribed {
                *route = None;
                return Err(error);
            }
        }
    }

    /// `None` asks for another attempt.
    async fn connect(&self, not_before: Instant) -> Result<Option<Route>, Error> {
        let profile = match acquire(&self.setup, not_before, &self.events).await? {
            Acquired::Held(_, in_use) if self.setup.mode == Mode::Resident => return Err(in_use),
            Acquired::Held(channel, _) => {
                return Ok(Some(Route {
                    channel: channel.into(),
                    own: None,
                }));
            }
            Acquired::Profile(profile) => *profile,
        };
        match profile.key_store() {
            None => return Err(ErrorCode::ProfileMissing.into()),
            // Others shouldn't wait for the profile while the user types, here or at a keychain.
            Some(KeyStoreKind::PassphraseFile) if self.passphrase.get().is_none() => {
                drop(profile);
                self.passphrase();
                return Ok(None);
            }
            Some(KeyStoreKind::Keychain) if !self.is_keychain_ready().await? => {
                drop(profile);
                return self.wait_for_keychain().await.map(|()| None);
            }
            Some(_) => {}
        }
        let (setup, passphrase) = (self.setup.clone(), self.passphrase.get().cloned().flatten());
        let (keys, profile) = blocking(move || {
            let passphrase = passphrase.as_ref().map(|given| given.as_str());
            (keys::open(&profile, &setup, passphrase), profile)
        })
        .await?;
        let keys = match keys {
            // A keychain may go away again, or show that it is locked only when it is read.
            Err(error) if self.setup.mode == Mode::Resident && is_passing(&error) => {
                drop(profile);
                self.report_wait(error);
                sleep(KEYCHAIN_POLL_INTERVAL).await;
                return Ok(None);
            }
            keys => keys?,
        };
        let server = Server::new(Client::new(self.setup.clone()));
        if let Err(error) = server.start_unlocked(profile, keys).await {
            server.close().await;
            return Err(error);
        }
        let channel = Channel::new(server.connect(), self.events.clone()).into();
        Ok(Some(Route {
            channel,
            own: Some(server),
        }))
    }

    async fn is_keychain_ready(&self) -> Result<bool, Error> {
        let keychain = Arc::clone(&self.setup.keychain);
        Ok(blocking(move || keychain.probe()).await?.is_ok())
    }

    /// Lets a command's user unlock the keychain. A daemon waits for as long as that takes.
    async fn wait_for_keychain(&self) -> Result<(), Error> {
        let keychain = Arc::clone(&self.setup.keychain);
        if self.setup.mode != Mode::Resident {
            return Ok(blocking(move || keychain.check().and_then(|()| keychain.probe())).await??);
        }
        let mut wait = KeychainWait::default();
        while let Err(error) = wait.poll(&keychain).await {
            self.report_wait(error.into());
            sleep(KEYCHAIN_POLL_INTERVAL).await;
        }
        Ok(())
    }

    fn report_wait(&self, error: Error) {
        if lock(&self.keychain_trouble).replace(error.clone()).as_ref() != Some(&error) {
            (self.setup.on_keychain_wait)(error);
        }
    }

    fn passphrase(&self) -> Option<&str> {
        let given = self.passphrase.get_or_init(&self.ask_passphrase);
        given.as_ref().map(|given| given.as_str())
    }
}

/// Whether a keychain's error can end without the user answering a prompt of this program.
fn is_passing(error: &Error) -> bool {
    error.code == ErrorCode::KeychainUnusable && error.reason != "dismissed"
}

/// Takes a profile's lock, from a command if need be, or connects to the program that keeps it.
pub(super) async fn acquire(
    setup: &Setup,
    not_before: Instant,
    events: &broadcast::Sender<Box<Event>>,
) -> Result<Acquired, Error> {
    let path = socket::path(&setup.directory());
    let (mut holder, mut deadline) = (None, Instant::now() + HOLDER_TIMEOUT);
    loop {
        if Instant::now() >= not_before {
            let (data_dir, name) = (setup.data_dir.clone(), setup.profile.clone());
            match blocking(move || Profile::open(&data_dir, &name)).await? {
                Ok(profile) => return Ok(Acquired::Profile(profile.into())),
                Err(ProfileError::InUse { pid }) if pid != holder => {
                    (holder, deadline) = (pid, Instant::now() + HOLDER_TIMEOUT)
                }
                Err(ProfileError::InUse { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        let in_use = ProfileError::InUse { pid: holder }.into();
        match socket::connect(&path).await {
            Ok(stream) => {
                let channel = Channel::new(stream, events.clone());
                // A holder that was stopped, as by Ctrl+Z, accepts connections and never answers.
                match timeout_at(deadline, greet(&channel, setup.mode)).await {
                    Ok(Ok(Holder::Leaving) | Err(_)) | Err(_) => {}
                    // The app and the daemon never call another holder, whatever its version.
                    Ok(Ok(Holder::Outdated)) if setup.mode != Mode::Resident => {
                        return Err(unavailable("outdatedDaemon"));
                    }
                    Ok(Ok(_)) => return Ok(Acquired::Held(channel, in_use)),
                }
            }
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                return Err(unavailable("owner"));
            }
            // The holder is starting or closing.
            Err(_) => {}
        }
        if Instant::now() >= deadline {
            return Err(in_use);
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// What a holder is to a program that has connected to it.
enum Holder {
    /// It keeps the profile, and knows every call of this program.
    Current,
    /// It keeps the profile, and is older than this program.
    Outdated,
    /// It hands the profile over.
    Leaving,
}

/// Checks the holder's version, and asks for the profile unless this program is a command.
///
/// The version comes first, because an outdated holder may ignore a parameter that limits who gets
/// a message, or run a payload as requests. One that doesn't state its version is outdated too.
async fn greet(channel: &Channel, mode: Mode) -> Result<Holder, End> {
    let version = channel.call(VERSION, &Value::Null).await?;
    if mode != Mode::Command && channel.call("release", &Value::Null).await? == Ok(true.into()) {
        return Ok(Holder::Leaving);
    }
    Ok(match version.and_then(decode::<Version>) {
        Ok(version) if version >= Version::own() => Holder::Current,
        _ => Holder::Outdated,
    })
}
