//! Parses an invitation from text that the user pasted.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sealpost_protocol::invitation::{Invitation, TEXT_BYTES_MAX, extract_link};
use sealpost_protocol::limit::KEY_BYTES;

use crate::error::{Error, ErrorCode};

/// The first byte of a pairing token of TrueSeal's own apps. Two keys, a secret and a name follow.
const UPSTREAM_VERSION: u8 = 2;

/// Reads an invitation or a pairing token, also from the text around it.
///
/// # Errors
///
/// `invitation-invalid`; its part is `upstream` for a token of TrueSeal's own apps.
pub fn parse_invitation(text: &str) -> Result<Invitation, Error> {
    Invitation::parse(extract_link(text)).map_err(|error| match has_upstream_token(text) {
        true => Error::new(ErrorCode::InvitationInvalid)
            .with_word("part", "upstream")
            .with_reason("upstream"),
        false => error.into(),
    })
}

fn has_upstream_token(text: &str) -> bool {
    let is_outside = |c: char| !(c.is_ascii_alphanumeric() || matches!(c, '-' | '_'));
    let is_token = |word: &str| {
        let bytes = URL_SAFE_NO_PAD.decode(word).unwrap_or_default();
        let name = bytes.get(1 + 3 * KEY_BYTES..);
        bytes.first() == Some(&UPSTREAM_VERSION)
            && name.is_some_and(|name| str::from_utf8(name).is_ok())
    };
    let unwrapped: String = text.lines().map(str::trim).collect();
    let mut words = text.split(is_outside).chain(unwrapped.split(is_outside));
    text.len() <= TEXT_BYTES_MAX && words.any(is_token)
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::address::RelayAddress;
    use sealpost_protocol::key::DeviceSecrets;
    use sealpost_protocol::token::{PairingSecret, PairingToken};

    use super::*;

    #[test]
    fn each_part_of_a_bad_invitation_has_its_own_word() {
        let keys = DeviceSecrets::generate(&mut sealpost_engine::system_rng()).keys();
        let invitation = Invitation {
            relay: Some(RelayAddress::new(keys.noise, "127.0.0.1", 40_000, 40_002).unwrap()),
            token: PairingToken::new(keys, PairingSecret::from_bytes([7; 32])),
        };
        let link = invitation.to_link().unwrap();
        assert!(parse_invitation(&link).is_ok());
        let (address, token) = link.split_once('#').unwrap();
        let changed = if token.ends_with('A') { "B" } else { "A" };
        for (text, part) in [
            (String::new(), "empty"),
            (link.replace("trueseal", "https"), "scheme"),
            (link.replace("trueseal://", "trueseal://0"), "key"),
            (link.replace("@127.0.0.1", "@"), "host"),
            (format!("{address}0000#{token}"), "port"),
            (link.replace("?push", "?fbid=1&push"), "query"),
            (address.to_owned(), "token"),
            (
                format!("{}{changed}", link.split_at(link.len() - 1).0),
                "token",
            ),
            (format!("{link}?utm_source=x"), "query"),
        ] {
            let expected = Error::new(ErrorCode::InvitationInvalid).with_word("part", part);
            let error = parse_invitation(&text).err().unwrap();
            assert_eq!(
                (error.code, error.args),
                (expected.code, expected.args),
                "{part}"
            );
        }
    }

    #[test]
    fn upstream_token_is_recognised_as_pasted_and_nothing_else_is() {
        let token = |first, bytes| {
            URL_SAFE_NO_PAD.encode([vec![first], vec![0xf7; bytes], b"79b5562e".into()].concat())
        };
        let reason = |text: &str| parse_invitation(text).err().unwrap().reason;
        let upstream = token(2, 96);
        let (front, back) = upstream.split_at(72);
        for pasted in [
            upstream.clone(),
            format!("Token: “{upstream}”\n"),
            format!("{front}\r\n{back}"),
            format!("trueseal://relay#{upstream}"),
        ] {
            assert_eq!(reason(&pasted), "upstream");
        }
        for other in [token(1, 96), token(2, 80), token(2, 99), "A".repeat(140)] {
            assert_ne!(reason(&other), "upstream");
        }
    }
}
