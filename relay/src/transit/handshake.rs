//! The first line of a transit connection: `please relay TOKEN[ for side SIDE]\n`.

const GREETING: &[u8] = b"please relay ";
const SIDE_PREFIX: &[u8] = b" for side ";
const TOKEN_BYTES: usize = 64;
const SIDE_BYTES: usize = 16;

pub(super) type Token = [u8; TOKEN_BYTES];
pub(super) type Side = [u8; SIDE_BYTES];

/// A client's request for a partner.
#[derive(Clone, Eq, PartialEq)]
pub struct Handshake {
    pub(super) token: Token,
    /// Old clients send none.
    pub(super) side: Option<Side>,
}

redacted_debug!(Handshake(..));

/// Why a connection is refused.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum HandshakeError {
    /// The first line is not a handshake.
    #[error("the first line is not a transit handshake")]
    Malformed,
    /// Bytes follow the handshake although the relay hasn't answered.
    #[error("data was sent before the relay's answer")]
    Impatient,
}

impl Handshake {
    /// The length of the longest handshake, with its line feed.
    pub const BYTES_MAX: usize = GREETING.len() + TOKEN_BYTES + SIDE_PREFIX.len() + SIDE_BYTES + 1;

    /// Whether a connection that starts with `byte` is meant for a transit relay. An HTTP request
    /// starts with a capital letter.
    pub(crate) fn can_start_with(byte: u8) -> bool {
        GREETING.starts_with(&[byte])
    }

    /// Parses everything that a client has sent so far. `None` means that the line is incomplete,
    /// which only happens below [`Self::BYTES_MAX`] bytes.
    ///
    /// # Errors
    ///
    /// The line is malformed or too long, or something follows it.
    pub fn parse(received: &[u8]) -> Result<Option<Self>, HandshakeError> {
        let Some(end) = received.iter().position(|byte| *byte == b'\n') else {
            let may_continue = received.len() < Self::BYTES_MAX;
            return may_continue
                .then_some(None)
                .ok_or(HandshakeError::Malformed);
        };
        let (line, rest) = received.split_at(end);
        let handshake = Self::parse_line(line).ok_or(HandshakeError::Malformed)?;
        if rest == b"\n" {
            Ok(Some(handshake))
        } else {
            Err(HandshakeError::Impatient)
        }
    }

    fn parse_line(line: &[u8]) -> Option<Self> {
        let (token, rest) = line.strip_prefix(GREETING)?.split_at_checked(TOKEN_BYTES)?;
        let side = match rest {
            [] => None,
            rest => Some(word(rest.strip_prefix(SIDE_PREFIX)?)?),
        };
        let token = word(token)?;
        Some(Self { token, side })
    }
}

/// Clients send hex digits; the reference server accepts all of `\w`.
fn word<const BYTES: usize>(bytes: &[u8]) -> Option<[u8; BYTES]> {
    let is_word = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
    bytes.iter().all(is_word).then(|| bytes.try_into().ok())?
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Option<Handshake>, HandshakeError> {
        let text = text.replace('T', &"a".repeat(64));
        Handshake::parse(text.replace('S', &"0".repeat(16)).as_bytes())
    }

    #[test]
    fn both_forms_parse() {
        let expected = |side| {
            let token = [b'a'; 64];
            Ok(Some(Handshake { token, side }))
        };
        assert_eq!(parse("please relay T\n"), expected(None));
        let sided = parse("please relay T for side S\n");
        assert_eq!(sided, expected(Some([b'0'; 16])));
    }

    #[test]
    fn every_prefix_of_a_handshake_is_incomplete() {
        let line = format!("please relay {:064} for side {:016}\n", 1, 2);
        assert_eq!(line.len(), Handshake::BYTES_MAX);
        for end in 0..line.len() {
            assert_eq!(Handshake::parse(&line.as_bytes()[..end]), Ok(None));
        }
    }

    #[test]
    fn other_lines_are_malformed() {
        for text in [
            "\n",
            "please relay \n",
            "please DELAY T\n",
            "please relay Ta\n",
            "please relay T\r\n",
            "please relay T for side \n",
            "please relay T for side S0\n",
            "please relay T for side 0123456789abcde-\n",
            "please relay T for side S0",
            "GET / HTTP/1.1\r\nHost: relay\r\n",
        ] {
            assert_eq!(parse(text), Err(HandshakeError::Malformed), "{text:?}");
        }
    }

    #[test]
    fn data_after_the_handshake_is_impatient() {
        for text in ["please relay T\nx", "please relay T for side S\n\n"] {
            assert_eq!(parse(text), Err(HandshakeError::Impatient), "{text:?}");
        }
    }
}
