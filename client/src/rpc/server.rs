//! The API server, which accepts connections, checks access, runs requests and forwards events.
//!
//! Invariants:
//! - a locked client runs nothing, and locking ends every connection;
//! - a profile with a passphrase runs nothing before `authenticate`;
//! - `closing` is sent only when every request that was read has been answered, so the caller can
//!   send the others again.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use sealpost_engine::profile::{KeyStoreKind, Profile, ProfileKeys};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::io::{
    AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader, DuplexStream,
};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{Semaphore, broadcast, mpsc};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::task_tracker::{TaskTracker, TaskTrackerToken};
use zeroize::Zeroizing;

use super::connection::{Acquired, acquire};
use super::payload::{self, READ_BACKUP, READ_BYTES, SPOOL_BYTES, WRITE_RESTORE, WithPayload};
use super::socket::{self, Socket};
use super::{
    CLOSING, EVENTS_MAX, SETTLE, Stream, VERSION, Version, caller_files, frame, unavailable,
};
use crate::api::json::{NoParameters, encode, read_parameters};
use crate::api::session::Session;
use crate::client::Client;
use crate::context::Stage;
use crate::error::{Error, ErrorCode, invalid};
use crate::profile::keys;
use crate::profile::setup::Mode;
use crate::runtime::blocking;
use crate::view::event::{Event, Listener};
use crate::view::{MessagesAfter, Passphrase};

/// The longest request: the longest text of a lasting wormhole with every byte escaped.
const REQUEST_BYTES_MAX: usize = 16 * 1024 * 1024;

/// How many requests of one connection run at once.
const REQUESTS_MAX: u32 = 32;

/// How long shutting down waits for running requests, and again for a caller to read the answers.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// The pause after `accept` fails, as it does without free file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

/// The shortest time between two `changed` events.
const CHANGED_INTERVAL: Duration = Duration::from_millis(20);

/// A client and the socket that serves it, which open and close together.
pub(crate) struct Server {
    client: Arc<Client>,
    shutdown: CancellationToken,
    tasks: TaskTracker,
    /// The connections of programs whose work lives in this holder's memory.
    dependents: TaskTracker,
    /// Whether the shutdown hands the profile to a program that asked for it.
    is_released: AtomicBool,
    /// Held while a passphrase is checked, which takes 64 MiB.
    authenticating: tokio::sync::Mutex<()>,
}

/// One connection.
struct Peer {
    server: Arc<Server>,
    session: Session,
    /// Whether the caller has given the passphrase, or is this process.
    is_trusted: AtomicBool,
    is_subscribed: AtomicBool,
    /// Whether `message` events carry only the position.
    omits_messages: AtomicBool,
    events: broadcast::Sender<Box<Event>>,
    locked: CancellationToken,
    /// Set when the caller asked for the profile and didn't get it.
    dependent: OnceLock<TaskTrackerToken>,
}

/// The parameters of `subscribe`.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Subscribe {
    omit_messages: bool,
}

impl Server {
    pub(crate) fn new(client: Arc<Client>) -> Arc<Self> {
        Arc::new(Self {
            client,
            shutdown: CancellationToken::new(),
            tasks: TaskTracker::new(),
            dependents: TaskTracker::new(),
            is_released: AtomicBool::new(false),
            authenticating: tokio::sync::Mutex::default(),
        })
    }

    /// Acquires the profile's lock and opens it. A failure is reported through the [`Stage`].
    pub(crate) async fn start(self: &Arc<Self>) {
        let _lifecycle = self.client.context.lifecycle.lock().await;
        let setup = &self.client.context.setup;
        let profile = match acquire(setup, Instant::now(), &broadcast::Sender::new(1)).await {
            Ok(Acquired::Profile(profile)) => self.client.hold(*profile),
            Ok(Acquired::Held(_, error)) | Err(error) => {
                return self.client.context.set_stage(Stage::Failed(error));
            }
        };
        if self.listen(profile.directory()).is_err() {
            tracing::warn!("the local API is not available");
        }
        self.client.open_key_store(profile).await;
    }

    /// Opens a profile for which the caller already holds the file lock and the key store.
    pub(super) async fn start_unlocked(
        self: &Arc<Self>,
        profile: Profile,
        keys: Arc<ProfileKeys>,
    ) -> Result<(), Error> {
        let _lifecycle = self.client.context.lifecycle.lock().await;
        let profile = self.client.hold(profile);
        // A short-lived command can run without the API socket. Other processes then wait for the
        // profile's lock, so this error is only returned to the app and the daemon.
        let listening = self.listen(profile.directory());
        self.client.open((profile, keys)).await;
        match self.client.context.stage() {
            Stage::Keychain(trouble) => Err(trouble.into()),
            Stage::Failed(error) => Err(error),
            _ if self.client.context.is_resident() => listening,
            _ => Ok(()),
        }
    }

    /// Removes the socket, answers the running requests and closes every connection. Then closes
    /// the client.
    pub(crate) async fn close(&self) {
        self.client.backups.cancel();
        self.shutdown.cancel();
        self.tasks.close();
        self.tasks.wait().await;
        self.client.close().await;
    }

    /// Serves the socket in the folder of the profile that this process holds.
    fn listen(self: &Arc<Self>, directory: &Path) -> Result<(), Error> {
        let socket = Socket::bind(socket::path(directory));
        let socket =
            socket.map_err(|error| unavailable("listen").with_word("system", error.kind()))?;
        let (this, shutdown) = (Arc::downgrade(self), self.shutdown.clone());
        self.tasks.spawn(async move {
            while let Some(accepted) = shutdown.run_until_cancelled(socket.accept()).await {
                match (accepted, this.upgrade()) {
                    (_, None) => return,
                    (Ok(stream), Some(this)) => this.serve(stream, false),
                    (Err(_), _) => sleep(ACCEPT_BACKOFF).await,
                }
            }
        });
        Ok(())
    }

    /// A connection for the holder's own process.
    pub(super) fn connect(self: &Arc<Self>) -> DuplexStream {
        let (ours, theirs) = tokio::io::duplex(64 * 1024);
        self.serve(ours, true);
        theirs
    }

    /// Waits until no other program's pairing or backup runs in this process.
    pub(super) async fn until_no_dependents(&self) {
        self.dependents.close();
        self.dependents.wait().await;
    }

    fn serve(self: &Arc<Self>, stream: impl Stream, is_trusted: bool) {
        let peer = Arc::new_cyclic(|this: &Weak<Peer>| Peer {
            server: Arc::clone(self),
            session: Session::new(Arc::clone(&self.client), this.clone()),
            is_trusted: is_trusted.into(),
            is_subscribed: false.into(),
            omits_messages: false.into(),
            events: broadcast::Sender::new(EVENTS_MAX),
            locked: CancellationToken::new(),
            dependent: OnceLock::new(),
        });
        self.tasks.spawn(peer.run(stream));
    }
}

impl Peer {
    async fn run(self: Arc<Self>, stream: impl Stream) {
        let server = &self.server;
        let (input, mut output) = tokio::io::split(stream);
        let (sender, mut outgoing) = mpsc::channel::<WithPayload>(REQUESTS_MAX as usize);
        let mut writer = tokio::spawn(async move {
            while let Some(message) = outgoing.recv().await {
                output.write_all(&frame(message.json)).await?;
                output.write_all(&message.payload).await?;
            }
            output.shutdown().await
        });
        let running = Arc::new(Semaphore::new(REQUESTS_MAX as usize));
        let all_answered = async || drop(running.acquire_many(REQUESTS_MAX).await);
        let events = self.events.subscribe();
        tokio::select! {
            biased;
            () = server.shutdown.cancelled() => {}
            () = self.locked.cancelled() => {}
            () = self.forward(events, &sender) => {}
            // A caller that has closed its side for writing still gets its answers.
            () = async { self.read(input, &sender, &running).await; all_answered().await } => {}
        }
        if timeout(DRAIN_TIMEOUT, all_answered()).await.is_ok() {
            let params = json!({ "released": server.is_released.load(Ordering::SeqCst) });
            let _ = sender.try_send(json!({ "method": CLOSING, "params": params }).into());
        }
        self.session.close_export();
        drop(sender);
        let _ = timeout(DRAIN_TIMEOUT, &mut writer).await;
        writer.abort();
    }

    async fn read(
        self: &Arc<Self>,
        input: impl tokio::io::AsyncRead + Unpin,
        sender: &mpsc::Sender<WithPayload>,
        running: &Arc<Semaphore>,
    ) {
        let mut input = BufReader::new(input);
        while let Ok(permit) = Arc::clone(running).acquire_owned().await {
            let mut line = Zeroizing::new(Vec::new());
            match (&mut input)
                .take(REQUEST_BYTES_MAX as u64)
                .read_until(b'\n', &mut line)
                .await
            {
                Ok(0) | Err(_) => return,
                Ok(REQUEST_BYTES_MAX) if !line.ends_with(b"\n") => {
                    let error = invalid("size").with_number("max", REQUEST_BYTES_MAX);
                    return drop(sender.send(response(Value::Null, Err(error)).into()).await);
                }
                Ok(_) if line.trim_ascii().is_empty() => continue,
                Ok(_) => {}
            }
            let (id, method, json) = match parse_request(&line) {
                Ok(request) => request,
                Err(refusal) => {
                    let _ = sender.send(refusal.into()).await;
                    // A payload of unknown length may follow, which must not be run.
                    if String::from_utf8_lossy(&line).contains(payload::LENGTH) {
                        return;
                    }
                    continue;
                }
            };
            let Some(payload) = payload::read(&mut input, &json).await else {
                let refusal = response(id.unwrap_or_default(), Err(payload::invalid_size()));
                return drop(sender.send(refusal.into()).await);
            };
            let params = WithPayload { json, payload };
            let (this, sender) = (Arc::clone(self), sender.clone());
            // A task of its own, so that the end of the connection interrupts no command.
            tokio::spawn(async move {
                if let Some(answer) = this.answer(id, &method, params).await {
                    let _ = sender.send(answer).await;
                }
                drop(permit);
            });
        }
    }

    /// Runs a request, and returns its response; none for a notification.
    async fn answer(
        &self,
        id: Option<Value>,
        method: &str,
        params: WithPayload,
    ) -> Option<WithPayload> {
        let (outcome, payload) = match self.call(method, params).await {
            Ok(result) => (Ok(result.json), result.payload),
            Err(error) => (Err(error), Vec::new()),
        };
        let json = response(id?, outcome);
        Some(WithPayload { json, payload })
    }

    async fn call(&self, method: &str, params: WithPayload) -> Result<WithPayload, Error> {
        if method == VERSION {
            let NoParameters {} = read_parameters(params.json)?;
            return Ok(encode(Version::own())?.into());
        }
        if method == "release" {
            let NoParameters {} = read_parameters(params.json)?;
            return Ok(Value::Bool(self.release()).into());
        }
        let profile = self.unlocked_profile().await?;
        let has_passphrase = profile.key_store() == Some(KeyStoreKind::PassphraseFile);
        if method == "authenticate" {
            let given: Passphrase = read_parameters(params.json)?;
            if has_passphrase {
                let _one_at_a_time = self.server.authenticating.lock().await;
                blocking(move || keys::open_passphrase_file(&profile, &given.passphrase)).await??;
                self.is_trusted.store(true, Ordering::SeqCst);
            }
            return Ok(Value::Null.into());
        }
        drop(profile);
        if !self.is_authorized() {
            return Err(ErrorCode::PassphraseNeeded.into());
        }
        if method == "subscribe" {
            let Subscribe { omit_messages } = read_parameters(params.json)?;
            self.omits_messages.store(omit_messages, Ordering::SeqCst);
            self.is_subscribed.store(true, Ordering::SeqCst);
            return Ok(Value::Null.into());
        }
        match method {
            SETTLE => {
                let NoParameters {} = read_parameters(params.json)?;
                Ok(encode(self.session.client.settle().await)?.into())
            }
            SPOOL_BYTES => payload::serve_spool(&self.session, params).await,
            READ_BYTES => payload::serve_read(&self.session, params.json).await,
            READ_BACKUP => payload::serve_backup(&self.session, params.json).await,
            WRITE_RESTORE => payload::serve_restore(&self.session, params).await,
            _ => Ok(match caller_files::holder::command(method) {
                Some(command) => command(&self.session, params.json)?.await?.into(),
                None => self
                    .session
                    .call_caught_up(method, params.json)
                    .await?
                    .into(),
            }),
        }
    }

    fn is_authorized(&self) -> bool {
        let kind = self
            .session
            .client
            .context
            .profile()
            .and_then(|profile| profile.key_store());
        self.is_trusted.load(Ordering::SeqCst) || kind != Some(KeyStoreKind::PassphraseFile)
    }

    /// Waits while the client starts or moves its keys.
    async fn unlocked_profile(&self) -> Result<Arc<Profile>, Error> {
        let context = &self.session.client.context;
        let is_ready = || {
            let access = context.access();
            !matches!(access.stage, Stage::Starting) && access.frozen_view.is_none()
        };
        let mut changes = context.watch();
        while !is_ready() && changes.changed().await.is_ok() {}
        Ok(context.opened().map_err(|_| ErrorCode::Locked)?.0)
    }

    /// Closes the client if it only holds the profile for a command.
    fn release(&self) -> bool {
        let server = Arc::clone(&self.server);
        let yields = server.client.context.setup.mode == Mode::Command;
        if !yields {
            self.dependent.get_or_init(|| server.dependents.token());
        } else if !server.is_released.swap(true, Ordering::SeqCst) {
            tokio::spawn(async move { server.close().await });
        }
        yields
    }

    /// Sends events, and never returns.
    async fn forward(
        &self,
        mut events: broadcast::Receiver<Box<Event>>,
        sender: &mpsc::Sender<WithPayload>,
    ) {
        let mut changes = self.session.client.context.watch();
        let mut quiet_until = Instant::now();
        loop {
            let event = tokio::select! {
                biased;
                event = events.recv() => match event {
                    Ok(event) => *event,
                    Err(RecvError::Lagged(_) | RecvError::Closed) => Event::Resync,
                },
                _ = async { sleep_until(quiet_until).await; changes.changed().await } => {
                    quiet_until = Instant::now() + CHANGED_INTERVAL;
                    Event::Changed
                }
            };
            if !self.is_subscribed.load(Ordering::SeqCst) {
                continue;
            }
            if !self.is_authorized() {
                // The profile got a passphrase after the caller had subscribed.
                self.locked.cancel();
            } else if sender
                .send(self.notification(&event).await.into())
                .await
                .is_err()
            {
                // The requests that it sent before it left are still run.
                self.is_subscribed.store(false, Ordering::SeqCst);
            }
        }
    }

    async fn notification(&self, event: &Event) -> Value {
        let mut notification = json!(event);
        if let Event::Message { group, position }
        | Event::MessageEdited { group, position }
        | Event::MessageReacted { group, position } = event
            && !self.omits_messages.load(Ordering::SeqCst)
        {
            let next = MessagesAfter {
                group: group.clone(),
                after: position.saturating_sub(1),
                limit: 1,
            };
            let mut page = self.session.messages_after(next).await.unwrap_or_default();
            page.retain(|message| message.position == *position);
            notification["params"]["message"] = json!(page.first());
        }
        notification
    }
}

impl Listener for Peer {
    fn handle(&self, event: &Event) {
        match event {
            Event::Locked => self.locked.cancel(),
            _ if self.is_subscribed.load(Ordering::SeqCst) => {
                drop(self.events.send(event.clone().into()))
            }
            _ => {}
        }
    }
}

/// The id, the method and the parameters in a line, or the response that refuses it.
pub(super) fn parse_request(line: &[u8]) -> Result<(Option<Value>, String, Value), Value> {
    let Ok(mut request) = serde_json::from_slice::<Value>(line) else {
        return Err(response(Value::Null, Err(invalid("parse"))));
    };
    match ["id", "method", "params"].map(|key| request.get_mut(key).map(Value::take)) {
        [id, Some(Value::String(method)), params] => Ok((id, method, params.unwrap_or_default())),
        [id, ..] => Err(response(id.unwrap_or_default(), Err(invalid("request")))),
    }
}

pub(super) fn response(id: Value, outcome: Result<Value, Error>) -> Value {
    let error = match outcome {
        Ok(result) => return json!({ "id": id, "result": result }),
        Err(error) => error,
    };
    // JSON-RPC 2.0, section 5.1.
    let number = match (error.code, error.reason.as_str()) {
        (ErrorCode::InvalidRequest, "parse") => -32700,
        (ErrorCode::InvalidRequest, "request" | "size") => -32600,
        (ErrorCode::InvalidRequest, "method") => -32601,
        (ErrorCode::InvalidRequest, _) => -32602,
        _ => 1,
    };
    json!({ "id": id, "error": { "code": number, "message": error.code, "data": error } })
}
