//! Floods of a relay in this process, which listens on loopback.
//!
//! [`scenarios`] has what the system tests check and `make bench-flood` measures.

pub mod scenarios;

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::JoinHandle;

use anyhow::{Context as _, bail};
use rand_core::{OsRng, RngCore as _};
use sealpost_protocol::access::DeliveryToken;
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::frame::Frame;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::version::Prefix;
use sealpost_testkit::TestRelay;
use tokio::sync::oneshot;

use crate::relay_session::RelaySession;

/// Pushes that a session sends before it reads their answers.
const BATCH: u64 = 32;

/// The push port and key of a relay that this process runs.
#[derive(Clone, Copy)]
struct Target {
    port: u16,
    key: NoisePublic,
}

impl Target {
    fn of(relay: &TestRelay) -> Self {
        Self {
            port: relay.ports().push,
            key: *relay.address().public_key(),
        }
    }
}

/// What each push of a session is.
#[derive(Clone)]
enum Junk {
    /// One byte for a key that nobody has.
    ToMadeUpKeys,
    /// An envelope for one inbox, in an extension session if there is a token.
    ToInbox(NoisePublic, Vec<u8>, Option<DeliveryToken>),
}

impl Junk {
    const fn prefix(&self) -> Prefix {
        match self {
            Self::ToInbox(_, _, Some(_)) => Prefix::Extension,
            _ => Prefix::SEALPOST,
        }
    }

    fn encode(&self) -> Vec<u8> {
        let frame = |recipient, envelope| {
            Frame::Push {
                recipient,
                envelope,
            }
            .encode()
        };
        match self {
            Self::ToMadeUpKeys => {
                let mut key = [0; 32];
                OsRng.fill_bytes(&mut key);
                frame(NoisePublic::from_bytes(key), &[0])
            }
            Self::ToInbox(recipient, envelope, None) => frame(*recipient, envelope),
            Self::ToInbox(recipient, envelope, token) => Request::Push {
                recipient: *recipient,
                envelope: envelope.clone(),
                delivery_token: token.clone(),
                member_token: None,
            }
            .encode(),
        }
    }

    fn is_stored(&self, answer: &[u8]) -> bool {
        match self.prefix() {
            Prefix::Extension => Response::decode(answer) == Some(Response::Done),
            _ => Frame::decode(answer) == Ok(Frame::Ack),
        }
    }
}

#[derive(Default)]
struct Counts {
    stored: AtomicU64,
    refused: AtomicU64,
}

/// Sessions that push as fast as the relay answers, on a thread of their own, until dropped.
pub struct Flood {
    counts: Arc<Counts>,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

impl Flood {
    /// Pushes one byte each to keys that nobody has.
    ///
    /// # Errors
    ///
    /// When there is no thread for it.
    pub fn of_made_up_keys(relay: &TestRelay) -> io::Result<Self> {
        Self::start(Target::of(relay), [Junk::ToMadeUpKeys, Junk::ToMadeUpKeys])
    }

    /// Pushes `envelope` to `victim`, both anonymously and with the delivery token of `sender`.
    ///
    /// # Errors
    ///
    /// When there is no thread for it.
    pub fn of_inbox(
        relay: &TestRelay,
        sender: &NoiseSecret,
        victim: NoisePublic,
        envelope: &[u8],
    ) -> io::Result<Self> {
        let target = Target::of(relay);
        let token = DeliveryToken::to_recipient(sender, &victim, &target.key);
        let junk = |token| Junk::ToInbox(victim, envelope.to_vec(), token);
        Self::start(target, [junk(None), junk(token)])
    }

    /// How many pushes the relay has stored.
    #[must_use]
    pub fn stored(&self) -> u64 {
        self.counts.stored.load(Ordering::Relaxed)
    }

    /// How many pushes the relay has refused.
    #[must_use]
    pub fn refused(&self) -> u64 {
        self.counts.refused.load(Ordering::Relaxed)
    }

    fn start(target: Target, sessions: [Junk; 2]) -> io::Result<Self> {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_all().build()?;
        let counts = Arc::new(Counts::default());
        for junk in sessions {
            let counts = Arc::clone(&counts);
            runtime.spawn(async move {
                loop {
                    // The relay ends every session after a while.
                    let _ = push_until_closed(target, &junk, &counts).await;
                }
            });
        }
        let (stop, stopped) = oneshot::channel();
        let thread = std::thread::Builder::new().spawn(move || drop(runtime.block_on(stopped)))?;
        Ok(Self {
            counts,
            running: Some((stop, thread)),
        })
    }
}

impl Drop for Flood {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            drop(stop);
            drop(thread.join());
        }
    }
}

async fn push_until_closed(target: Target, junk: &Junk, counts: &Counts) -> io::Result<()> {
    let mut session = RelaySession::push_with(junk.prefix(), target.port, target.key).await?;
    loop {
        for _ in 0..BATCH {
            session.send_bytes(&junk.encode()).await?;
        }
        for _ in 0..BATCH {
            let count = match junk.is_stored(&session.hear().await?) {
                true => &counts.stored,
                false => &counts.refused,
            };
            count.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// Opens `count` sessions of strangers on each port, and leaves them idle. The relay may close
/// any of them.
///
/// # Errors
///
/// When a session can't be opened, or the process may not have that many open files.
pub async fn idle_sessions(relay: &TestRelay, count: usize) -> anyhow::Result<Vec<RelaySession>> {
    raise_open_files_limit(4 * count as u64 + 256)?;
    let (ports, key) = (relay.ports(), *relay.address().public_key());
    let mut sessions = Vec::new();
    for _ in 0..count {
        let stranger = NoiseSecret::generate(&mut OsRng);
        sessions.push(RelaySession::receive(ports.receive, key, &stranger).await?);
        sessions.push(RelaySession::push(ports.push, key).await?);
    }
    Ok(sessions)
}

fn raise_open_files_limit(needed: u64) -> anyhow::Result<()> {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    if limit.maximum.is_some_and(|maximum| maximum < needed) {
        bail!("this needs {needed} open files; raise `ulimit -Hn`");
    }
    limit.current = limit.current.map(|current| current.max(needed));
    setrlimit(Resource::Nofile, limit).context("the limit on open files can't be raised")
}
