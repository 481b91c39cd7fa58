//! The version prefix that precedes every handshake, and a relay's "unsupported version" reply.
//!
//! See `docs/wire/transport.md`. The reply isn't authenticated and anyone on the network path can
//! forge it, so it may only affect the displayed status and how often the device retries.

use thiserror::Error;

use crate::address;
use crate::limit::TRANSPORT_VERSION;

/// Bytes of the prefix.
pub const PREFIX_BYTES: usize = 6;

/// What a device sends first, and the Noise prologue of both handshakes.
pub const PREFIX: [u8; PREFIX_BYTES] = {
    let [high, low] = TRANSPORT_VERSION.to_be_bytes();
    let [a, b, c, d] = MAGIC;
    [a, b, c, d, high, low]
};

/// The longest answer that a client reads.
pub(crate) const UNSUPPORTED_BYTES_MAX: usize = 64;

const MAGIC: [u8; 4] = *b"TSRL";
const UNSUPPORTED_WORD: &str = "unsupported ";

/// The byte with which a relay accepts a prefix that [is answered](Prefix::is_answered).
pub const PREFIX_ACCEPTED: u8 = 0x01;

/// A variant of the transport. It decides the prefix and four refusal codes, and nothing else.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dialect {
    /// Sealpost's own transport.
    #[default]
    Sealpost,
    /// The transport that TrueSeal has published.
    TrueSeal,
}

impl Dialect {
    /// The dialect to try when this one is refused.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Sealpost => Self::TrueSeal,
            Self::TrueSeal => Self::Sealpost,
        }
    }
}

/// The first bytes of a connection. They select the kind of session and are its Noise prologue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prefix {
    /// A Push Session or a Receive Session, depending on the port.
    Transport(Dialect),
    /// An [extension session](crate::extension), on the push port.
    Extension,
}

impl Prefix {
    /// The prefix of Sealpost's own dialect: [`PREFIX`].
    pub const SEALPOST: Self = Self::Transport(Dialect::Sealpost);

    /// Every prefix. None is the beginning of another.
    pub const ALL: [Self; 3] = [
        Self::SEALPOST,
        Self::Transport(Dialect::TrueSeal),
        Self::Extension,
    ];

    /// The bytes on the wire.
    #[must_use]
    pub const fn bytes(self) -> &'static [u8] {
        match self {
            Self::Transport(Dialect::Sealpost) => &PREFIX,
            Self::Transport(Dialect::TrueSeal) => b"TSP\x00\x01",
            Self::Extension => b"SPX\x00\x01",
        }
    }

    /// Whether the client waits for [`PREFIX_ACCEPTED`] before it starts the handshake.
    #[must_use]
    pub const fn is_answered(self) -> bool {
        !matches!(self, Self::SEALPOST)
    }

    /// Finds which of `served` a connection starts with. Returns `None` if more bytes are needed.
    ///
    /// # Errors
    ///
    /// The answer to send, as soon as the bytes can't become one of `served`.
    pub fn find(served: &[Self], bytes: &[u8]) -> Result<Option<Self>, Unsupported> {
        let mut prefixes = served.iter().copied();
        if let Some(prefix) = prefixes.clone().find(|one| bytes.starts_with(one.bytes())) {
            Ok(Some(prefix))
        } else if prefixes.any(|one| one.bytes().starts_with(bytes)) {
            Ok(None)
        } else {
            Err(Unsupported::HERE)
        }
    }
}

/// Checks the first bytes that a device sent.
///
/// # Errors
///
/// They aren't the prefix of the version spoken here. Either case is answered with
/// [`Unsupported::HERE`].
pub fn check_prefix(prefix: &[u8; PREFIX_BYTES]) -> Result<(), PrefixError> {
    let [a, b, c, d, high, low] = *prefix;
    let version = u16::from_be_bytes([high, low]);
    if [a, b, c, d] != MAGIC {
        Err(PrefixError::Foreign)
    } else if version != TRANSPORT_VERSION {
        Err(PrefixError::Unsupported { version })
    } else {
        Ok(())
    }
}

/// Why a connection isn't served.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum PrefixError {
    /// The first bytes are no prefix at all, as with clients from before there were versions.
    #[error("no version prefix")]
    Foreign,
    /// A Transport Version that isn't spoken here.
    #[error("transport version {version} isn't spoken here")]
    Unsupported {
        /// The version asked for.
        version: u16,
    },
}

/// A relay's answer to a version that it doesn't speak: the versions it does speak.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unsupported {
    /// The lowest Transport Version spoken.
    pub min: u16,
    /// The highest Transport Version spoken.
    pub max: u16,
}

impl Unsupported {
    /// The answer of this build.
    pub const HERE: Self = Self {
        min: TRANSPORT_VERSION,
        max: TRANSPORT_VERSION,
    };

    /// The answer as bytes, with the line feed that ends it.
    #[must_use]
    pub fn encode(self) -> Vec<u8> {
        format!("{UNSUPPORTED_WORD}{}..{}\n", self.min, self.max).into_bytes()
    }

    /// Reads an answer, with or without its line feed; any other text gives `None`.
    #[must_use]
    pub fn parse(bytes: &[u8]) -> Option<Self> {
        if bytes.len() > UNSUPPORTED_BYTES_MAX {
            return None;
        }
        let text = core::str::from_utf8(bytes.strip_suffix(b"\n").unwrap_or(bytes)).ok()?;
        let (min, max) = text.strip_prefix(UNSUPPORTED_WORD)?.split_once("..")?;
        // A version is written like a port: in plain decimal, without a sign or a leading zero.
        let (min, max) = (address::port(min)?, address::port(max)?);
        (min <= max).then_some(Self { min, max })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vectors;

    #[test]
    fn the_prefix_is_the_magic_and_the_version() {
        assert_eq!(PREFIX, vectors::array("/version/prefix"));
        assert_eq!(check_prefix(&PREFIX), Ok(()));
        assert_eq!(
            check_prefix(b"TSRL\0\x02"),
            Err(PrefixError::Unsupported { version: 2 })
        );
        assert_eq!(
            check_prefix(b"TSRL\0\0"),
            Err(PrefixError::Unsupported { version: 0 })
        );
        assert_eq!(check_prefix(b"\0\x20abcd"), Err(PrefixError::Foreign));
    }

    #[test]
    fn the_answer_has_one_form() {
        assert_eq!(
            Unsupported::HERE.encode(),
            vectors::bytes("/version/unsupported")
        );
        assert_eq!(
            Unsupported::parse(b"unsupported 1..1\n"),
            Some(Unsupported::HERE)
        );
        assert_eq!(
            Unsupported::parse(b"unsupported 2..65535"),
            Some(Unsupported {
                min: 2,
                max: 65_535
            })
        );
        for wrong in [
            "",
            "unsupported",
            "unsupported 0..1",
            "unsupported 2..1",
            "unsupported 01..1",
            "unsupported +1..1",
            "unsupported 1..65536",
            "unsupported 1..1\r\n",
            "unsupported 1..1\n\n",
            "unsupported 1..1 ",
            "unsupported  1..1",
            "unsupported 1...1",
            "Unsupported 1..1",
        ] {
            assert_eq!(Unsupported::parse(wrong.as_bytes()), None, "{wrong:?}");
        }
    }
}
