//! The second device, which writes the long history.
//!
//! Most messages bypass its engine and are pushed many at a time, without a wrapper, because they
//! only fill the history. The last 2,000 texts come from the engine, wrapped.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use sealpost_bench::system_rng;
use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::{Engine, OpenOptions};
use sealpost_engine::keys::{GroupKeys, KeyItemName, MemoryStore};
use sealpost_engine::profile::ProfileId;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::frame::Frame;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_testkit::devices::text_body;
use sealpost_tests::fixtures::relay_session::RelaySession;
use tempfile::TempDir;
use tokio::task::JoinSet;

use crate::content::{bodies, text};

/// How many sends go on at once, because each waits for the disk.
const WRITERS: u64 = 64;

/// Pushes of one session that wait for their answer.
const IN_FLIGHT: usize = 32;

/// Numbers that the engine of a device that is new has left behind it, and never uses.
const NUMBERS_PAST: u64 = 10_000_000;

/// The second device.
pub(crate) struct Guest {
    engine: Engine,
    author: DeviceSecrets,
    relay: RelayAddress,
    written: u64,
    /// The next sequence number for a push past the engine.
    sequence: u64,
    _folder: TempDir,
}

impl Guest {
    /// Opens it, and asks to be let into the group.
    pub(crate) async fn ask(invitation: Invitation) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir()?;
        let options = options(folder.path(), &invitation)?;
        let (keys, profile) = (Arc::clone(&options.key_store), options.profile_id);
        let item = KeyItemName::group(&profile, &options.namespace);
        let relay = options
            .relay
            .clone()
            .context("an invitation without a relay")?;
        let engine = Engine::builder(options).open().await?;
        engine.on_message(|_| Box::pin(async { Ok(()) }))?;
        let item = keys.load(&item)?.context("a device without keys")?;
        let keys = GroupKeys::decode(&item, &profile)?;
        let author = keys.identities().first().context("a device without keys")?;
        let author = author.secrets.clone();
        engine.join(invitation.token).await?;
        Ok(Self {
            engine,
            author,
            relay,
            written: 0,
            sequence: SystemClock.now_ms() - NUMBERS_PAST,
            _folder: folder,
        })
    }

    /// Whether it was let in.
    pub(crate) fn is_admitted(&self) -> bool {
        let join = self.engine.pairing().join;
        join.is_some_and(|join| join.words.is_some()) && self.engine.status() == Status::Member
    }

    /// Says that the words are the same.
    pub(crate) async fn confirm(&self) -> anyhow::Result<()> {
        Ok(self.engine.confirm_words().await?)
    }

    /// Writes messages as fast as the relay takes them.
    pub(crate) async fn pour(&mut self, messages: u64) -> anyhow::Result<()> {
        /// A session ends after a while, however much it has to say.
        const OF_ONE_SESSION: u64 = 800;
        let (author, end) = (self.author.keys().signing, self.written + messages);
        while self.written < end {
            let numbers = self.written..end.min(self.written + OF_ONE_SESSION);
            self.written = numbers.end;
            let batch: anyhow::Result<Vec<_>> = numbers.map(|one| bodies(one, author)).collect();
            self.push(&batch?.concat()).await?;
        }
        Ok(())
    }

    async fn push(&mut self, bodies: &[Vec<u8>]) -> anyhow::Result<()> {
        let members = self.engine.members();
        let recipient = members.first().context("nobody to write to")?.keys.noise;
        let key = *self.relay.public_key();
        let mut session = RelaySession::push(self.relay.push_port(), key).await?;
        for number in 0..bodies.len() + IN_FLIGHT {
            if number >= IN_FLIGHT {
                let answer = session.hear().await?;
                ensure!(
                    matches!(Frame::decode(&answer), Ok(Frame::Ack)),
                    "a refusal"
                );
            }
            if let Some(body) = bodies.get(number) {
                let envelope = &self.sealed(recipient, body)?;
                self.sequence += 1;
                session
                    .say(&Frame::Push {
                        recipient,
                        envelope,
                    })
                    .await?;
            }
        }
        Ok(())
    }

    fn sealed(&self, recipient: NoisePublic, body: &[u8]) -> anyhow::Result<Vec<u8>> {
        let sealing = Sealing {
            author: &self.author.signing,
            recipient: &recipient,
            sequence: self.sequence,
            timestamp_ms: SystemClock.now_ms(),
            tag: MessageTag::Sync,
            body,
        };
        Ok(seal(&sealing, &mut system_rng())?)
    }

    /// Writes messages as the app does, in the background.
    pub(crate) fn write(&mut self, messages: u64) -> JoinSet<anyhow::Result<()>> {
        let (begin, end) = (self.written, self.written + messages);
        self.written = end;
        let mut writing = JoinSet::new();
        for first in begin..begin + WRITERS {
            let engine = self.engine.clone();
            let numbers = (first..end).step_by(usize::try_from(WRITERS).unwrap_or(1));
            writing.spawn(async move {
                for number in numbers {
                    engine.send(text_body(&text(number))).await?;
                }
                Ok(())
            });
        }
        writing
    }

    /// Closes it.
    pub(crate) async fn close(self) {
        self.engine.close().await;
    }
}

fn options(folder: &Path, invitation: &Invitation) -> anyhow::Result<OpenOptions> {
    Ok(OpenOptions {
        directory: folder.to_owned(),
        namespace: Namespace::parse("guest")?,
        profile_id: ProfileId::generate(&mut system_rng()),
        relay: invitation.relay.clone(),
        device_name: "Ben".to_owned(),
        key_store: Arc::new(MemoryStore::new()),
        clock: Arc::new(SystemClock),
        max_payload_bytes: None,
    })
}
