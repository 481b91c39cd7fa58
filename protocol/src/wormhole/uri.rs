//! `wormhole-transfer:` links, which carry a code and optionally its mailbox server.

use thiserror::Error;
use zeroize::Zeroizing;

use super::code::{CodeError, WormholeCode};
use crate::link::code::{percent_decoded, percent_encoded};

const SCHEME: &str = "wormhole-transfer";

/// A link with which to receive a text or files.
#[derive(Clone, PartialEq, Eq)]
pub struct TransferUri {
    /// The code.
    pub code: WormholeCode,
    /// The mailbox server's URL, which is not validated. `None` means the public server.
    pub rendezvous: Option<String>,
}

redacted_debug!(TransferUri);

/// Why a link can't be used.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum UriError {
    /// Its code is malformed.
    #[error(transparent)]
    Code(#[from] CodeError),
    /// It asks its reader to send files, not to receive them.
    #[error("the link asks for files")]
    AsksForFiles,
    /// Its scheme, its version or one of its parameters is unknown.
    #[error("the link is of an unsupported kind")]
    Unsupported,
}

impl TransferUri {
    /// The link for `code` at the mailbox server `rendezvous`.
    #[must_use]
    pub const fn new(code: WormholeCode, rendezvous: Option<String>) -> Self {
        Self { code, rendezvous }
    }

    /// Whether `text` starts with the scheme of these links.
    #[must_use]
    pub fn is_meant(text: &str) -> bool {
        strip_scheme(text).is_some()
    }

    /// Parses a link. Its code is taken literally, without correcting typos.
    ///
    /// # Errors
    ///
    /// See [`UriError`]. The specification requires that unknown parameters are refused.
    pub fn parse(text: &str) -> Result<Self, UriError> {
        let rest = strip_scheme(text).ok_or(UriError::Unsupported)?;
        let (code, query) = rest.split_once('?').unwrap_or((rest, ""));
        let mut rendezvous = None;
        for parameter in query.split_terminator('&') {
            let (key, value) = parameter.split_once('=').ok_or(UriError::Unsupported)?;
            match (key, percent_decoded(value).as_str()) {
                ("version", "0") | ("role", "follower") => {}
                ("role", "leader") => return Err(UriError::AsksForFiles),
                ("rendezvous", url) if rendezvous.is_none() => rendezvous = Some(url.to_owned()),
                _ => return Err(UriError::Unsupported),
            }
        }
        let code = WormholeCode::parse(&Zeroizing::new(percent_decoded(code)))?;
        Ok(Self { code, rendezvous })
    }

    /// The link as text.
    #[must_use]
    pub fn to_text(&self) -> Zeroizing<String> {
        let code = Zeroizing::new(percent_encoded(&self.code.to_text()));
        Zeroizing::new(match &self.rendezvous {
            Some(url) => format!("{SCHEME}:{}?rendezvous={}", *code, percent_encoded(url)),
            None => format!("{SCHEME}:{}", *code),
        })
    }
}

fn strip_scheme(text: &str) -> Option<&str> {
    let (scheme, rest) = text.trim().split_once(':')?;
    scheme.eq_ignore_ascii_case(SCHEME).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn link_gives_its_code_and_server() {
        let text = "wormhole-transfer:4-gr%C3%BCn?rendezvous=ws%3A%2F%2Fa.example%3A4000";
        let uri = TransferUri::parse(&format!("{text}&version=0&role=follower")).unwrap();
        assert_eq!(*uri.code.to_text(), "4-grün");
        assert_eq!(uri.rendezvous.as_deref(), Some("ws://a.example:4000"));
        assert_eq!(*uri.to_text(), text);

        let bare = TransferUri::parse(" Wormhole-Transfer:4-hurricane-equipment\n").unwrap();
        assert_eq!(bare.rendezvous, None);
        assert_eq!(
            Ok(bare.code),
            WormholeCode::read_any("4-hurricane-equipment").map(|typed| typed.code)
        );
        assert!(TransferUri::is_meant(text) && !TransferUri::is_meant("4-a:b"));
    }

    #[test]
    fn unusable_link_names_its_fault() {
        for (rest, error) in [
            ("", UriError::Code(CodeError::Empty)),
            ("//4-a", UriError::Code(CodeError::Nameplate)),
            ("4-a?role=leader", UriError::AsksForFiles),
            ("4-a?version=1", UriError::Unsupported),
            ("4-a?other=1", UriError::Unsupported),
            ("4-a?rendezvous=a&rendezvous=b", UriError::Unsupported),
        ] {
            assert_eq!(
                TransferUri::parse(&format!("{SCHEME}:{rest}")),
                Err(error),
                "{rest}"
            );
        }
    }
}
