//! The Noise handshakes of push and receive sessions, with one type for each state.

use rand_core::CryptoRng;
use snow::HandshakeState;
use subtle::ConstantTimeEq as _;
use thiserror::Error;

use super::noise::{self, PUSH_PATTERN, RECEIVE_PATTERN};
use super::transport::Channel;
use crate::key::{NoisePublic, NoiseSecret};
use crate::limit::{KEY_BYTES, NOISE_MESSAGE_BYTES_MAX};
use crate::version::Prefix;

/// The size of the first handshake message of a Push Session, sent by the device.
pub const PUSH_HELLO_BYTES: usize = 48;
/// The size of the second handshake message of a Push Session, sent by the relay.
pub const PUSH_REPLY_BYTES: usize = 48;
/// The size of the first handshake message of a Receive Session, sent by the device.
pub const RECEIVE_HELLO_BYTES: usize = 32;
/// The size of the second handshake message of a Receive Session, sent by the relay.
pub const RECEIVE_REPLY_BYTES: usize = 96;
/// The size of the third handshake message of a Receive Session, sent by the device.
pub const RECEIVE_FINISH_BYTES: usize = 64;

const HANDSHAKE_BYTES_MAX: usize = RECEIVE_REPLY_BYTES;
const LENGTH_BYTES: usize = 2;

/// Why a handshake failed. The connection is closed in every case.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum HandshakeError {
    /// The peer's static key differs from the key in the relay's address.
    #[error("the relay has another key")]
    WrongRelayKey,
    /// A handshake message doesn't have the fixed length that this step requires.
    #[error("a handshake message has {bytes} bytes, not {expected}")]
    Length {
        /// The actual length in bytes.
        bytes: usize,
        /// The expected length in bytes.
        expected: usize,
    },
    /// A message failed to decrypt, so the peer uses a different key, version or protocol.
    #[error("a handshake message can't be decrypted")]
    Decryption,
    /// A public key is a low-order point, so anyone could compute the shared secret.
    #[error("a handshake uses an unusable key")]
    WeakKey,
    /// The Noise library returned an unexpected error, which indicates a bug.
    #[error("the handshake state is wrong")]
    State,
}

impl From<snow::Error> for HandshakeError {
    fn from(error: snow::Error) -> Self {
        if error == snow::Error::Decrypt {
            Self::Decryption
        } else if error == snow::Error::Dh {
            Self::WeakKey
        } else {
            Self::State
        }
    }
}

/// Starts a push or extension session. The caller writes `prefix`, then the returned bytes.
///
/// # Errors
///
/// Fails if the relay's key is a low-order point.
pub fn push_start(
    prefix: Prefix,
    relay: &NoisePublic,
    rng: &mut impl CryptoRng,
) -> Result<(ExpectPushReply, Vec<u8>), HandshakeError> {
    check_key(relay)?;
    let mut state = noise::builder(PUSH_PATTERN, prefix, rng)?
        .remote_public_key(relay.as_bytes())?
        .build_initiator()?;
    let bytes = write(&mut state)?;
    Ok((ExpectPushReply { state, prefix }, bytes))
}

/// A device in a Push Session, waiting for the relay's answer.
pub struct ExpectPushReply {
    state: HandshakeState,
    prefix: Prefix,
}

impl ExpectPushReply {
    /// Processes the relay's reply and completes the handshake.
    ///
    /// # Errors
    ///
    /// Fails if the reply is malformed or doesn't come from the expected relay.
    pub fn handle_reply(mut self, message: &[u8]) -> Result<Channel, HandshakeError> {
        read(&mut self.state, message, PUSH_REPLY_BYTES)?;
        Channel::new(self.state, self.prefix)
    }
}

/// Starts a Receive Session. The caller writes `prefix`, then the returned handshake message.
///
/// # Errors
///
/// Fails if the relay's key is a low-order point.
pub fn receive_start(
    prefix: Prefix,
    device: &NoiseSecret,
    relay: &NoisePublic,
    rng: &mut impl CryptoRng,
) -> Result<(ExpectReceiveReply, Vec<u8>), HandshakeError> {
    check_key(relay)?;
    let mut state = noise::builder(RECEIVE_PATTERN, prefix, rng)?
        .local_private_key(device.as_bytes())?
        .build_initiator()?;
    let bytes = write(&mut state)?;
    Ok((
        ExpectReceiveReply {
            state,
            prefix,
            relay: *relay,
        },
        bytes,
    ))
}

/// A device in a Receive Session, waiting for the relay's answer.
pub struct ExpectReceiveReply {
    state: HandshakeState,
    prefix: Prefix,
    relay: NoisePublic,
}

impl ExpectReceiveReply {
    /// Verifies the relay's key, then returns the channel and the final handshake message. That
    /// message reveals the device's key, so it is never produced for the wrong relay.
    ///
    /// # Errors
    ///
    /// Fails if the reply is malformed or doesn't come from the expected relay.
    pub fn handle_reply(mut self, message: &[u8]) -> Result<(Channel, Vec<u8>), HandshakeError> {
        read(&mut self.state, message, RECEIVE_REPLY_BYTES)?;
        let theirs = remote_key(&self.state)?;
        if !bool::from(theirs.as_bytes().ct_eq(self.relay.as_bytes())) {
            return Err(HandshakeError::WrongRelayKey);
        }
        let bytes = write(&mut self.state)?;
        Ok((Channel::new(self.state, self.prefix)?, bytes))
    }
}

/// A relay in a Push Session, waiting for the first message.
pub struct ExpectPushHello {
    state: HandshakeState,
    prefix: Prefix,
}

impl ExpectPushHello {
    /// Creates the relay's handshake state for a device that has sent the version prefix `prefix`.
    ///
    /// # Errors
    ///
    /// Fails only if the Noise library rejects its fixed parameters, which would be a bug.
    pub fn with_prefix(
        prefix: Prefix,
        relay: &NoiseSecret,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, HandshakeError> {
        let state = noise::builder(PUSH_PATTERN, prefix, rng)?
            .local_private_key(relay.as_bytes())?
            .build_responder()?;
        Ok(Self { state, prefix })
    }

    /// Processes the device's first message. Returns the established channel and the reply to send.
    ///
    /// # Errors
    ///
    /// Fails if the message is malformed or was encrypted for a different relay key.
    pub fn handle_hello(mut self, message: &[u8]) -> Result<(Channel, Vec<u8>), HandshakeError> {
        read(&mut self.state, message, PUSH_HELLO_BYTES)?;
        let bytes = write(&mut self.state)?;
        Ok((Channel::new(self.state, self.prefix)?, bytes))
    }
}

/// A relay in a Receive Session, waiting for the first message.
pub struct ExpectReceiveHello {
    state: HandshakeState,
    prefix: Prefix,
}

impl ExpectReceiveHello {
    /// Creates the relay's handshake state for a device that has sent the version prefix `prefix`.
    ///
    /// # Errors
    ///
    /// Fails only if the Noise library rejects its fixed parameters, which would be a bug.
    pub fn with_prefix(
        prefix: Prefix,
        relay: &NoiseSecret,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, HandshakeError> {
        let state = noise::builder(RECEIVE_PATTERN, prefix, rng)?
            .local_private_key(relay.as_bytes())?
            .build_responder()?;
        Ok(Self { state, prefix })
    }

    /// Processes the device's first message. Returns the next state and the reply to send.
    ///
    /// # Errors
    ///
    /// Fails if the message has the wrong length or contains a low-order key.
    pub fn handle_hello(
        mut self,
        message: &[u8],
    ) -> Result<(ExpectReceiveFinish, Vec<u8>), HandshakeError> {
        read(&mut self.state, message, RECEIVE_HELLO_BYTES)?;
        let bytes = write(&mut self.state)?;
        let Self { state, prefix } = self;
        Ok((ExpectReceiveFinish { state, prefix }, bytes))
    }
}

/// A relay in a Receive Session, waiting for the final message, which identifies the device.
pub struct ExpectReceiveFinish {
    state: HandshakeState,
    prefix: Prefix,
}

impl ExpectReceiveFinish {
    /// Completes the handshake. Returns the channel and the device's key, which names its inbox.
    ///
    /// # Errors
    ///
    /// Fails if the device can't prove possession of its key, or the key is a low-order point.
    pub fn handle_finish(
        mut self,
        message: &[u8],
    ) -> Result<(Channel, NoisePublic), HandshakeError> {
        read(&mut self.state, message, RECEIVE_FINISH_BYTES)?;
        let device = remote_key(&self.state)?;
        check_key(&device)?;
        Ok((Channel::new(self.state, self.prefix)?, device))
    }
}

redacted_debug!(ExpectPushHello);
redacted_debug!(ExpectPushReply);
redacted_debug!(ExpectReceiveFinish);
redacted_debug!(ExpectReceiveHello);
redacted_debug!(ExpectReceiveReply);

fn check_key(key: &NoisePublic) -> Result<(), HandshakeError> {
    if key.is_low_order() {
        Err(HandshakeError::WeakKey)
    } else {
        Ok(())
    }
}

/// Processes a handshake message of exactly `expected` bytes, which leaves no room for a payload.
fn read(state: &mut HandshakeState, message: &[u8], expected: usize) -> Result<(), HandshakeError> {
    if message.len() != expected {
        return Err(HandshakeError::Length {
            bytes: message.len(),
            expected,
        });
    }
    let mut payload = [0; HANDSHAKE_BYTES_MAX];
    state.read_message(message, &mut payload)?;
    Ok(())
}

/// Returns the next handshake message, with its length prefix.
fn write(state: &mut HandshakeState) -> Result<Vec<u8>, HandshakeError> {
    let mut message = [0; HANDSHAKE_BYTES_MAX];
    let bytes = state.write_message(&[], &mut message)?;
    let message = message.get(..bytes).ok_or(HandshakeError::State)?;
    let length = length_prefix(bytes).ok_or(HandshakeError::State)?;
    Ok([&length, message].concat())
}

pub(super) fn length_prefix(bytes: usize) -> Option<[u8; LENGTH_BYTES]> {
    debug_assert!(
        bytes <= NOISE_MESSAGE_BYTES_MAX,
        "longer than any Noise message"
    );
    u16::try_from(bytes).ok().map(u16::to_be_bytes)
}

fn remote_key(state: &HandshakeState) -> Result<NoisePublic, HandshakeError> {
    let key: [u8; KEY_BYTES] = state
        .get_remote_static()
        .and_then(|key| key.try_into().ok())
        .ok_or(HandshakeError::State)?;
    Ok(NoisePublic::from_bytes(key))
}
