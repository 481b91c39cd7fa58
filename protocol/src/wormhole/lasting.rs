//! The messages of a lasting wormhole, which is one that is kept for later messages.
//!
//! Each plaintext starts with a type byte. Unknown types are ignored, for forward compatibility.

use zeroize::Zeroizing;

const KIND_MESSAGE: u8 = 0;
const KIND_HELLO: u8 = 1;
const KIND_END: u8 = 2;

/// What one side of a lasting wormhole says to the other.
#[derive(Clone, PartialEq, Eq)]
pub enum Lasting {
    /// A message of the application.
    Message(Zeroizing<Vec<u8>>),
    /// This side is there, and is called this.
    Hello(String),
    /// This side ends the wormhole; nothing comes behind it.
    End,
    /// Nothing that this build knows.
    Other,
}

impl Lasting {
    /// The plaintext of a message of the application.
    #[must_use]
    pub fn message(body: &[u8]) -> Zeroizing<Vec<u8>> {
        // The exact capacity, so that growing never leaves a copy of the text behind.
        let mut bytes = Zeroizing::new(Vec::with_capacity(body.len().saturating_add(1)));
        bytes.push(KIND_MESSAGE);
        bytes.extend_from_slice(body);
        bytes
    }

    /// The plaintext of the first message, which says what this side is called.
    #[must_use]
    pub fn hello(name: &str) -> Zeroizing<Vec<u8>> {
        let mut bytes = vec![KIND_HELLO];
        bytes.extend_from_slice(name.as_bytes());
        Zeroizing::new(bytes)
    }

    /// The plaintext of the last message.
    #[must_use]
    pub fn end() -> Zeroizing<Vec<u8>> {
        Zeroizing::new(vec![KIND_END])
    }

    /// Reads a plaintext.
    #[must_use]
    pub fn decode(plaintext: &[u8]) -> Self {
        match plaintext.split_first() {
            Some((&KIND_MESSAGE, body)) => Self::Message(Zeroizing::new(body.to_vec())),
            Some((&KIND_HELLO, name)) => match core::str::from_utf8(name) {
                Ok(name) => Self::Hello(name.to_owned()),
                Err(_) => Self::Other,
            },
            Some((&KIND_END, [])) => Self::End,
            _ => Self::Other,
        }
    }
}

redacted_debug!(Lasting: Message, Hello, End, Other);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_said_is_read_back_and_what_is_not_known_is_passed_over() {
        let body = Zeroizing::new(b"secret".to_vec());
        for (said, meant) in [
            (Lasting::message(b"secret"), Lasting::Message(body)),
            (
                Lasting::message(b""),
                Lasting::Message(Zeroizing::default()),
            ),
            (Lasting::hello("Anna"), Lasting::Hello("Anna".to_owned())),
            (Lasting::end(), Lasting::End),
        ] {
            assert_eq!(Lasting::decode(&said), meant);
            assert!(!format!("{meant:?}").contains("secret"));
        }
        for other in [&b""[..], &[1, 0xff], &[2, 0], &[3], &[255, 1]] {
            assert_eq!(Lasting::decode(other), Lasting::Other);
        }
    }
}
