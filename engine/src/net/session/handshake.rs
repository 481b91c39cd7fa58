//! Opens an encrypted channel: sends the version prefix, runs Noise, and classifies failures.

use sealpost_protocol::channel::{
    self, Channel, ExpectReceiveReply, HandshakeError, Opener, PUSH_REPLY_BYTES,
    RECEIVE_REPLY_BYTES, RecordBuffer, Reply, ReplyError, Sealer, reply,
};
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::limit::HASH_BYTES;
use sealpost_protocol::version::{Dialect, PREFIX_ACCEPTED, Prefix};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use super::SessionFault;
use super::record::RecordReader;
use crate::core::status::ConnectFailure;
use crate::net::dial::{IpRoute, RawConnection, Reader, Writer};
use crate::net::timing::Timing;
use crate::os::system_rng;

/// A connection whose handshake is complete, with the cipher state for each direction.
pub(crate) struct Open {
    pub(crate) records: RecordReader<Reader>,
    pub(crate) writer: Writer,
    pub(crate) ip_route: Option<IpRoute>,
    pub(crate) sealer: Sealer,
    pub(crate) opener: Opener,
    pub(crate) handshake_hash: [u8; HASH_BYTES],
}

/// The relay that a handshake is meant for, and the prefix that starts it.
#[derive(Clone, Copy)]
pub(crate) struct Peer {
    key: NoisePublic,
    prefix: Prefix,
}

impl Peer {
    pub(crate) const fn new(key: NoisePublic, dialect: Dialect) -> Self {
        let prefix = Prefix::Transport(dialect);
        Self { key, prefix }
    }

    pub(crate) const fn extension(key: NoisePublic) -> Self {
        let prefix = Prefix::Extension;
        Self { key, prefix }
    }
}

/// Why a handshake failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HandshakeFault {
    /// The server closed the connection without sending anything. It may be a full relay, a relay
    /// with a different key (which can't answer a Push Session's hello), or not a relay at all.
    Silent,
    /// A failure with a known cause.
    Known(SessionFault),
}

impl From<ConnectFailure> for HandshakeFault {
    fn from(failure: ConnectFailure) -> Self {
        Self::Known(failure.into())
    }
}

impl From<HandshakeError> for HandshakeFault {
    fn from(error: HandshakeError) -> Self {
        match error {
            HandshakeError::WrongRelayKey => ConnectFailure::WrongKey.into(),
            _ => ConnectFailure::SomethingElse.into(),
        }
    }
}

impl HandshakeFault {
    /// Converts this to a [`SessionFault`], treating a silent close as an unavailable relay.
    pub(crate) fn fault(self) -> SessionFault {
        self.or_silence(ConnectFailure::Unavailable)
    }

    /// Converts this to a [`SessionFault`], treating a silent close as `silence`.
    pub(crate) fn or_silence(self, silence: ConnectFailure) -> SessionFault {
        match self {
            Self::Silent => silence.into(),
            Self::Known(fault) => fault,
        }
    }
}

/// Opens a Push Session or an extension session.
pub(crate) async fn open_push(
    timing: &Timing,
    relay: Peer,
    mut raw: RawConnection,
) -> Result<Open, HandshakeFault> {
    with_timeout(timing, async {
        let (expect, hello) = channel::push_start(relay.prefix, &relay.key, &mut system_rng())?;
        let (message, rest) = raw
            .round_trip(relay.prefix, &hello, PUSH_REPLY_BYTES)
            .await?;
        let channel = expect.handle_reply(&message).map_err(|error| match error {
            // Only a relay with the expected key can produce a reply that decrypts.
            HandshakeError::Decryption => ConnectFailure::WrongKey.into(),
            error => HandshakeFault::from(error),
        })?;
        Ok(raw.finish(channel, rest))
    })
    .await
}

/// Opens a Receive Session.
pub(crate) async fn open_receive(
    timing: &Timing,
    device: &NoiseSecret,
    relay: Peer,
    raw: RawConnection,
) -> Result<Open, HandshakeFault> {
    with_timeout(timing, async {
        let greeted = greet(device, relay, raw).await?;
        greeted.prove().await
    })
    .await
}

/// Runs the first round trip of a Receive Session handshake, which shows that the server supports
/// this version. The caller must apply a timeout.
pub(crate) async fn greet(
    device: &NoiseSecret,
    relay: Peer,
    mut raw: RawConnection,
) -> Result<Greeted, HandshakeFault> {
    let (expect, hello) =
        channel::receive_start(relay.prefix, device, &relay.key, &mut system_rng())?;
    let (message, rest) = raw
        .round_trip(relay.prefix, &hello, RECEIVE_REPLY_BYTES)
        .await?;
    Ok(Greeted {
        raw,
        expect,
        message,
        rest,
    })
}

/// A half-finished Receive Session handshake: the relay has replied, but its key is unverified.
pub(crate) struct Greeted {
    raw: RawConnection,
    expect: ExpectReceiveReply,
    message: Vec<u8>,
    rest: RecordBuffer,
}

impl Greeted {
    /// Verifies the relay's key, and only then sends the device's key to finish the handshake.
    pub(crate) async fn prove(mut self) -> Result<Open, HandshakeFault> {
        let (channel, finish) = self.expect.handle_reply(&self.message)?;
        self.raw.write(&finish).await?;
        Ok(self.raw.finish(channel, self.rest))
    }
}

/// Verifies the relay's key at its receive port without identifying this device, by running only
/// the first round trip of a handshake, with a throwaway key.
pub(crate) async fn probe(
    timing: &Timing,
    relay: Peer,
    raw: RawConnection,
) -> Result<(), HandshakeFault> {
    with_timeout(timing, async {
        let throwaway = NoiseSecret::generate(&mut system_rng());
        let greeted = greet(&throwaway, relay, raw).await?;
        greeted.expect.handle_reply(&greeted.message)?;
        Ok(())
    })
    .await
}

async fn with_timeout<T>(
    timing: &Timing,
    handshake: impl Future<Output = Result<T, HandshakeFault>>,
) -> Result<T, HandshakeFault> {
    timeout(timing.handshake, handshake)
        .await
        .unwrap_or_else(|_| Err(ConnectFailure::NoAnswer.into()))
}

impl RawConnection {
    /// Sends the prefix and the first handshake message. Returns the reply, which must be
    /// `expected` bytes long, and any bytes that were read beyond it.
    async fn round_trip(
        &mut self,
        prefix: Prefix,
        hello: &[u8],
        expected: usize,
    ) -> Result<(Vec<u8>, RecordBuffer), HandshakeFault> {
        if prefix.is_answered() {
            self.write(prefix.bytes()).await?;
            self.read_acceptance().await?;
            self.write(hello).await?;
        } else {
            self.write(&[prefix.bytes(), hello].concat()).await?;
        }
        let mut records = RecordBuffer::new();
        let first = self.read_reply(Vec::new()).await?;
        records.push(&first);
        loop {
            let record = records.next_record_of(expected);
            if let Some(record) = record.map_err(|_| ConnectFailure::SomethingElse)? {
                return Ok((record, records));
            }
            let mut chunk = [0; 256];
            records.push(
                self.read(&mut chunk)
                    .await?
                    .ok_or(ConnectFailure::SomethingElse)?,
            );
        }
    }

    async fn read_acceptance(&mut self) -> Result<(), HandshakeFault> {
        match self.read(&mut [0]).await? {
            Some([PREFIX_ACCEPTED]) => Ok(()),
            Some(first) => {
                self.read_reply(first.to_vec()).await?;
                Err(ConnectFailure::SomethingElse.into())
            }
            None => Err(HandshakeFault::Silent),
        }
    }

    /// Appends input to `bytes` until they are recognisable as a handshake reply, and returns them.
    async fn read_reply(&mut self, mut bytes: Vec<u8>) -> Result<Vec<u8>, HandshakeFault> {
        let mut ended = false;
        loop {
            match reply::parse(&bytes, ended) {
                Ok(Reply::Handshake) => return Ok(bytes),
                Ok(Reply::Unsupported(range)) => {
                    let (min, max) = (range.min, range.max);
                    return Err(HandshakeFault::Known(SessionFault::Unsupported {
                        min,
                        max,
                    }));
                }
                Ok(Reply::Incomplete) => {}
                Err(ReplyError::Closed) => return Err(HandshakeFault::Silent),
                Err(ReplyError::Foreign) => return Err(ConnectFailure::SomethingElse.into()),
            }
            let mut chunk = [0; 256];
            match self.read(&mut chunk).await? {
                Some(read) => bytes.extend_from_slice(read),
                None => ended = true,
            }
        }
    }

    /// Reads the available bytes into `chunk`. Returns `None` at the end of the stream.
    async fn read<'a>(&mut self, chunk: &'a mut [u8]) -> Result<Option<&'a [u8]>, HandshakeFault> {
        // Treat a read error, such as a connection reset, like a normal close.
        let count = self.reader.read(chunk).await.unwrap_or(0);
        Ok(chunk.get(..count).filter(|read| !read.is_empty()))
    }

    async fn write(&mut self, bytes: &[u8]) -> Result<(), HandshakeFault> {
        self.writer
            .write_all(bytes)
            .await
            .map_err(|_| HandshakeFault::Silent)
    }

    fn finish(self, channel: Channel, rest: RecordBuffer) -> Open {
        let handshake_hash = *channel.handshake_hash();
        let (sealer, opener) = channel.split();
        let records = RecordReader::new(self.reader, rest);
        Open {
            records,
            writer: self.writer,
            ip_route: self.ip_route,
            sealer,
            opener,
            handshake_hash,
        }
    }
}
