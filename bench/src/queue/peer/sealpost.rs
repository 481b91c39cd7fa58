//! The relay program, over real Noise sessions.
//!
//! Durability settings are the defaults. Quotas, rates and the push session length are raised,
//! because one sender stands for hundreds. A publisher either reuses a push session or connects
//! and handshakes for each push. A consumer is a receive session that acknowledges each blob.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, bail};
use rand_core::Rng as _;
use sealpost_protocol::channel::{self, Channel, Opener, RecordBuffer, Sealer};
use sealpost_protocol::frame::Frame;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::version::Prefix;

use super::super::line::Line;
use super::super::load::Load;
use super::super::process::{self, Server, Start};
use super::{Consumer, InOrder, Mark, Peer, Publisher};
use crate::system_rng;

/// The relay's own key: any will do.
const RELAY_KEY: [u8; 32] = [0x42; 32];

/// Raised limits, so that the defaults don't throttle the load.
const RAISED: [(&str, &str); 9] = [
    ("MAX_INBOXES", "1000000000"),
    ("PUSH_RATE", "1000000000"),
    ("PUSH_BURST", "1000000000"),
    ("INBOX_MAX_BLOBS", "1000000000"),
    ("INBOX_MAX_BYTES", "1000000000000"),
    ("STORE_MAX_BYTES", "1000000000000"),
    ("STORE_MIN_FREE_BYTES", "0"),
    ("PUSH_SESSION_TIMEOUT", "10m"),
    ("RECEIVE_IDLE_TIMEOUT", "10m"),
];

/// Our relay.
#[derive(Clone, Copy, Debug)]
pub(in super::super) struct Sealpost {
    receive: u16,
    push: u16,
    key: NoisePublic,
    mode: Mode,
}

/// How a publisher pushes.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Mode {
    Reused,
    /// Each push has a connection of its own.
    Fresh,
    /// The same connections without their push.
    Handshake,
    /// Each push goes to one of so many inboxes, at random.
    Spread(u64),
}

impl Mode {
    const fn reconnects(self) -> bool {
        matches!(self, Self::Fresh | Self::Handshake)
    }
}

impl Sealpost {
    pub(in super::super) fn start(
        start: &Start<'_>,
        program: &Path,
        dsn: Option<&str>,
    ) -> anyhow::Result<(Server, Self)> {
        let (receive, push) = (process::free_port()?, process::free_port()?);
        let mut command = Command::new(program);
        command.args(["run", "--no-config", "--listen-health", "off"]);
        command.args(["--log", "error"]);
        command
            .arg("--listen-receive")
            .arg(format!("127.0.0.1:{receive}"));
        command
            .arg("--listen-push")
            .arg(format!("127.0.0.1:{push}"));
        command
            .arg("--data-dir")
            .arg(start.folder.join(format!("sealpost-{}", start.name)));
        for (name, value) in RAISED {
            command.env(format!("TRUESEAL_RELAY_{name}"), value);
        }
        if let Some(dsn) = dsn {
            command.env("TRUESEAL_RELAY_STORE_TYPE", "postgres");
            command.env("TRUESEAL_RELAY_STORE_POSTGRES_DSN", dsn);
        }
        let hex: String = RELAY_KEY.iter().map(|byte| format!("{byte:02x}")).collect();
        command.env("TRUESEAL_RELAY_KEYPAIR_HEX", hex);
        let mut server = Server::start(&command, start)?;
        server.wait_for(push)?;
        let key = NoiseSecret::from_bytes(RELAY_KEY).public();
        Ok((
            server,
            Self {
                receive,
                push,
                key,
                mode: Mode::Reused,
            },
        ))
    }

    /// The same relay with a connection and handshake per push.
    pub(in super::super) fn fresh(self) -> Self {
        Self {
            mode: Mode::Fresh,
            ..self
        }
    }

    /// The same without the pushes.
    pub(in super::super) fn handshakes(self) -> Self {
        let mode = Mode::Handshake;
        Self { mode, ..self }
    }

    /// The same relay with pushes to so many inboxes.
    pub(in super::super) fn spread_over(self, inboxes: u64) -> Self {
        let mode = Mode::Spread(inboxes);
        Self { mode, ..self }
    }

    /// The same relay for publishers, and `other` for consumers.
    pub(in super::super) fn delivering_by(self, other: Self) -> Self {
        let receive = other.receive;
        Self { receive, ..self }
    }

    /// Puts one message into each inbox of [`Self::spread_over`].
    pub(in super::super) async fn fill(self, bytes: usize) -> anyhow::Result<()> {
        let Mode::Spread(inboxes) = self.mode else {
            return Ok(());
        };
        let (mut push, envelope) = (self.publisher(0).await?, &vec![0x5a; bytes]);
        let mut confirmed = Vec::new();
        for first in (0..inboxes).step_by(FILLED_AT_ONCE) {
            let session = push.session.as_mut().context("no session")?;
            let end = inboxes.min(first + FILLED_AT_ONCE as u64);
            for recipient in (first..end).map(scattered_key) {
                session.add(&Frame::Push {
                    recipient,
                    envelope,
                })?;
            }
            push.flush().await?;
            while (confirmed.len() as u64) < end {
                push.confirmed(&mut confirmed).await?;
            }
        }
        Ok(())
    }
}

const FILLED_AT_ONCE: usize = 64;

/// The key of an inbox that nobody opens. Like real keys, these are in no order.
fn scattered_key(number: u64) -> NoisePublic {
    let scattered = number.wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes();
    NoisePublic::from_bytes(std::array::from_fn(|index| scattered[index % 8]))
}

/// The device of an inbox.
fn device(number: u64) -> NoiseSecret {
    let mut bytes = [0x17; 32];
    if let Some(start) = bytes.first_chunk_mut() {
        *start = number.to_be_bytes();
    }
    NoiseSecret::from_bytes(bytes)
}

impl Peer for Sealpost {
    type Publisher = Push;
    type Consumer = Receive;

    fn publishers_per_inbox(&self, load: Load) -> usize {
        if self.mode.reconnects() {
            load.window()
        } else {
            1
        }
    }

    async fn make(&self, _number: u64) -> anyhow::Result<()> {
        Ok(())
    }

    async fn clear(&self, _number: u64) -> anyhow::Result<()> {
        Ok(())
    }

    async fn publisher(&self, number: u64) -> anyhow::Result<Push> {
        let session = if self.mode.reconnects() {
            None
        } else {
            Some(Session::push(*self).await?)
        };
        Ok(Push {
            relay: *self,
            session,
            recipient: device(number).public(),
            order: InOrder::default(),
        })
    }

    async fn consumer(&self, number: u64) -> anyhow::Result<Receive> {
        Ok(Receive {
            session: Session::receive(*self, &device(number)).await?,
            blobs: Vec::new(),
        })
    }
}

/// A push session, or many of one push each.
pub(in super::super) struct Push {
    relay: Sealpost,
    session: Option<Session>,
    recipient: NoisePublic,
    order: InOrder,
}

impl Publisher for Push {
    async fn publish(&mut self, body: &[u8]) -> anyhow::Result<()> {
        if self.session.is_none() {
            self.session = Some(Session::push(self.relay).await?);
        }
        let session = self.session.as_mut().context("no session")?;
        let recipient = match self.relay.mode {
            Mode::Handshake => return Ok(()),
            Mode::Spread(inboxes) => scattered_key(system_rng().next_u64() % inboxes),
            Mode::Reused | Mode::Fresh => self.recipient,
        };
        session.add(&Frame::Push {
            recipient,
            envelope: body,
        })
    }

    async fn flush(&mut self) -> anyhow::Result<()> {
        match &mut self.session {
            Some(session) => Ok(session.line.flush().await?),
            None => Ok(()),
        }
    }

    async fn confirmed(&mut self, into: &mut Vec<u64>) -> anyhow::Result<()> {
        if self.relay.mode == Mode::Handshake {
            self.session = None;
            self.order.next(into);
            return Ok(());
        }
        let session = self.session.as_mut().context("no session")?;
        let order = &mut self.order;
        session
            .read(|frame| match frame {
                Frame::Ack => {
                    order.next(into);
                    Ok(())
                }
                other => bail!("the relay says {other:?}"),
            })
            .await?;
        if self.relay.mode.reconnects() {
            self.session = None;
        }
        Ok(())
    }
}

/// A device's receive session.
pub(in super::super) struct Receive {
    session: Session,
    blobs: Vec<u64>,
}

impl Consumer for Receive {
    async fn receive(&mut self, into: &mut Vec<Mark>) -> anyhow::Result<()> {
        let blobs = &mut self.blobs;
        self.session
            .read(|frame| match frame {
                Frame::Deliver { blob_id, envelope } => {
                    blobs.push(blob_id);
                    into.push(Mark::read(envelope)?);
                    Ok(())
                }
                other => bail!("the relay says {other:?}"),
            })
            .await
    }

    async fn acknowledge(&mut self) -> anyhow::Result<()> {
        for blob_id in self.blobs.drain(..) {
            self.session.add(&Frame::DeliverAck { blob_id })?;
        }
        Ok(self.session.line.flush().await?)
    }
}

/// A device's end of a session.
struct Session {
    line: Line,
    sealer: Sealer,
    opener: Opener,
    records: RecordBuffer,
}

impl Session {
    async fn push(relay: Sealpost) -> anyhow::Result<Self> {
        let mut line = Line::connect(relay.push).await?;
        let mut records = RecordBuffer::new();
        let (state, hello) = channel::push_start(Prefix::SEALPOST, &relay.key, &mut system_rng())?;
        let hello = [Prefix::SEALPOST.bytes(), &hello].concat();
        line.out.extend_from_slice(&hello);
        line.flush().await?;
        let reply = next_record(&mut line, &mut records).await?;
        Ok(Self::new(line, records, state.handle_reply(&reply)?))
    }

    async fn receive(relay: Sealpost, device: &NoiseSecret) -> anyhow::Result<Self> {
        let mut line = Line::connect(relay.receive).await?;
        let mut records = RecordBuffer::new();
        let (state, hello) =
            channel::receive_start(Prefix::SEALPOST, device, &relay.key, &mut system_rng())?;
        let hello = [Prefix::SEALPOST.bytes(), &hello].concat();
        line.out.extend_from_slice(&hello);
        line.flush().await?;
        let reply = next_record(&mut line, &mut records).await?;
        let (channel, finish) = state.handle_reply(&reply)?;
        line.out.extend_from_slice(&finish);
        line.flush().await?;
        Ok(Self::new(line, records, channel))
    }

    fn new(line: Line, records: RecordBuffer, channel: Channel) -> Self {
        let (sealer, opener) = channel.split();
        Self {
            line,
            sealer,
            opener,
            records,
        }
    }

    fn add(&mut self, frame: &Frame<'_>) -> anyhow::Result<()> {
        let record = self.sealer.seal(frame)?;
        self.line.out.extend_from_slice(&record);
        Ok(())
    }

    /// Waits for a frame, and gives it and all that came with it to `each`.
    async fn read(
        &mut self,
        mut each: impl FnMut(Frame<'_>) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let mut next = Some(next_record(&mut self.line, &mut self.records).await?);
        while let Some(record) = next {
            let frame = self.opener.open(&record)?;
            each(Frame::decode(&frame)?)?;
            next = self.records.next_record()?;
        }
        Ok(())
    }
}

async fn next_record(line: &mut Line, records: &mut RecordBuffer) -> anyhow::Result<Vec<u8>> {
    loop {
        if let Some(record) = records.next_record()? {
            return Ok(record);
        }
        line.fill().await?;
        records.push(line.arrived());
        line.take(line.arrived().len());
    }
}
