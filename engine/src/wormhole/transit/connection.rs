//! Moves a transfer's bytes over the chosen connection, and confirms them with their digest.

use std::io;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use sealpost_protocol::wormhole::files::StreamDigest;
use sealpost_protocol::wormhole::transit::{RecordCipher, RecordError};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

use super::{Candidate, TransitError};
use crate::net::Stream;
use crate::net::timing::{
    TRANSIT_ACK_TIMEOUT, TRANSIT_EMPTY_DELAY, TRANSIT_IDLE_TIMEOUT, TRANSIT_LINGER,
};

/// The plaintext of an outgoing record. It is large enough to make system calls rare, and stays in
/// the processor's cache while it is hashed, sealed and written.
const RECORD_BYTES: usize = 128 * 1_024;

impl From<RecordError> for TransitError {
    fn from(_: RecordError) -> Self {
        Self::Damaged
    }
}

/// An encrypted connection to the other side. It can't be used after an error.
pub(crate) struct Connection {
    stream: Box<dyn Stream>,
    is_relayed: bool,
    cipher: RecordCipher,
    digest: StreamDigest,
    /// The last record that was written; its memory is reused.
    outgoing: Vec<u8>,
    incoming: BytesMut,
}

impl Connection {
    pub(super) fn new(Candidate { stream, is_relayed }: Candidate, cipher: RecordCipher) -> Self {
        Self {
            stream,
            is_relayed,
            cipher,
            digest: StreamDigest::default(),
            outgoing: Vec::new(),
            incoming: BytesMut::new(),
        }
    }

    pub(crate) const fn is_relayed(&self) -> bool {
        self.is_relayed
    }

    /// Sends the next bytes of the transfer. Not cancel safe.
    pub(crate) async fn send(&mut self, bytes: &[u8]) -> Result<(), TransitError> {
        for plaintext in bytes.chunks(RECORD_BYTES) {
            self.digest.update(plaintext);
            self.write_record(plaintext).await?;
        }
        Ok(())
    }

    /// Waits until the recipient acknowledges all that was sent.
    pub(crate) async fn finish(mut self) -> Result<(), TransitError> {
        if self.outgoing.is_empty() {
            // wormhole-william waits for a record even if the file is empty. Other clients must
            // get none: they would leave it unread, and reset the connection.
            let answering = self.stream.read_buf(&mut self.incoming);
            if timeout(TRANSIT_EMPTY_DELAY, answering).await.is_err() {
                self.write_record(&[]).await?;
            }
        }
        let record = self.read_record(TRANSIT_ACK_TIMEOUT).await?;
        match self.digest.matches(&record) {
            Some(true) => Ok(()),
            Some(false) => Err(TransitError::WrongDigest),
            None => Err(TransitError::Damaged),
        }
    }

    /// Returns the next bytes of the transfer, at least one. Cancel safe.
    pub(crate) async fn receive(&mut self) -> Result<Bytes, TransitError> {
        let plaintext = self.read_record(TRANSIT_IDLE_TIMEOUT).await?;
        self.digest.update(&plaintext);
        Ok(plaintext.into())
    }

    /// Acknowledges all that was received, and closes the connection.
    pub(crate) async fn acknowledge(mut self) -> Result<(), TransitError> {
        let record = self.digest.acknowledgement();
        self.write_record(&record).await?;
        // Closing a socket with unread data resets it, which can discard the acknowledgement.
        let draining = async {
            self.stream.shutdown().await?;
            tokio::io::copy(&mut self.stream, &mut tokio::io::sink()).await
        };
        let _ = within(TRANSIT_LINGER, draining).await;
        Ok(())
    }

    async fn write_record(&mut self, plaintext: &[u8]) -> Result<(), TransitError> {
        self.cipher.seal(plaintext, &mut self.outgoing)?;
        write(&mut self.stream, &self.outgoing).await
    }

    /// Reads the next record that isn't empty. Single bytes and empty records don't extend `limit`.
    async fn read_record(&mut self, limit: Duration) -> Result<Vec<u8>, TransitError> {
        let reading = async {
            loop {
                while let Some(plaintext) = self.cipher.open(&mut self.incoming)? {
                    if !plaintext.is_empty() {
                        return Ok(plaintext);
                    }
                }
                self.incoming.reserve(2 * RECORD_BYTES);
                if !matches!(self.stream.read_buf(&mut self.incoming).await, Ok(1..)) {
                    return Err(TransitError::Broken);
                }
            }
        };
        timeout(limit, reading)
            .await
            .unwrap_or(Err(TransitError::Broken))
    }
}

/// Writes and flushes `bytes`; a tunnel through an HTTPS proxy would hold them back otherwise.
pub(super) async fn write(stream: &mut Box<dyn Stream>, bytes: &[u8]) -> Result<(), TransitError> {
    let writing = async {
        stream.write_all(bytes).await?;
        stream.flush().await
    };
    within(TRANSIT_IDLE_TIMEOUT, writing).await
}

async fn within<T>(
    limit: Duration,
    work: impl Future<Output = io::Result<T>>,
) -> Result<T, TransitError> {
    match timeout(limit, work).await {
        Ok(Ok(result)) => Ok(result),
        _ => Err(TransitError::Broken),
    }
}
