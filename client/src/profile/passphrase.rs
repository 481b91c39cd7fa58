//! Normalises passphrases that are typed or read from a file.
//!
//! The same visible text can be different bytes: `é` composed or decomposed, with or without the
//! byte order mark of a file. New secrets use one form. Release 0.1 used the bytes as given, so
//! opening tries those too.

use sealpost_relay::command_line::without_bom;
use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use crate::error::{Error, ErrorCode};

/// The fewest characters of a new passphrase.
const CHARACTERS_MIN: usize = 8;

/// The form that a new passphrase is used in: NFC, without a byte order mark.
///
/// # Errors
///
/// `passphrase-too-short`.
pub fn prepare(passphrase: &str) -> Result<Zeroizing<String>, Error> {
    let normal = normalize(passphrase);
    if normal.chars().count() < CHARACTERS_MIN {
        return Err(Error::new(ErrorCode::PassphraseTooShort).with_number("min", CHARACTERS_MIN));
    }
    Ok(normal)
}

/// Calls `open` with each distinct form of a passphrase until it returns something but `wrong`.
pub(crate) fn try_forms<T, E: PartialEq>(
    passphrase: &str,
    wrong: E,
    mut open: impl FnMut(&str) -> Result<T, E>,
) -> Result<T, E> {
    let visible = without_bom(passphrase);
    let (composed, decomposed) = (
        normalize(visible),
        Zeroizing::new(visible.nfd().collect::<String>()),
    );
    let forms = [composed.as_str(), passphrase, visible, decomposed.as_str()];
    for (index, form) in forms.iter().enumerate() {
        if !forms[..index].contains(form) {
            match open(form) {
                Err(error) if error == wrong => {}
                outcome => return outcome,
            }
        }
    }
    Err(wrong)
}

fn normalize(passphrase: &str) -> Zeroizing<String> {
    Zeroizing::new(without_bom(passphrase).nfc().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const COMPOSED: &str = "caf\u{e9} au lait";
    const DECOMPOSED: &str = "cafe\u{301} au lait";
    const WITH_BOM: &str = "\u{feff}cafe\u{301} au lait";

    fn opens(given: &str, secret: &str) -> bool {
        try_forms(given, (), |form| (form == secret).then_some(()).ok_or(())).is_ok()
    }

    #[test]
    fn new_secret_opens_with_any_form_of_the_visible_text() {
        for saved in [COMPOSED, DECOMPOSED, WITH_BOM] {
            let secret = prepare(saved).unwrap();
            assert!(
                [COMPOSED, DECOMPOSED, WITH_BOM]
                    .iter()
                    .all(|given| opens(given, &secret))
            );
            assert!(!opens("cafe au lait", &secret));
        }
    }

    #[test]
    fn old_secret_opens_with_its_raw_bytes() {
        assert!(opens(WITH_BOM, WITH_BOM));
        assert!(opens(COMPOSED, DECOMPOSED));
    }

    #[test]
    fn plain_passphrase_is_tried_once() {
        let mut tries = 0;
        let outcome = try_forms("plain words", (), |_| {
            tries += 1;
            Err::<(), ()>(())
        });
        assert_eq!((outcome, tries), (Err(()), 1));
    }

    #[test]
    fn length_counts_visible_characters() {
        assert!(prepare("\u{feff}1234567").is_err());
        assert!(prepare("123456e\u{301}").is_err());
    }
}
