//! Normalises passphrases that are typed or read from a file.
//!
//! The same visible text can be different bytes: `é` composed or decomposed, with or without the
//! byte order mark of a file. New secrets use one form. Release 0.1 used the bytes as given, so
//! opening tries those too.

use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use crate::error::{Error, ErrorCode};

const BYTE_ORDER_MARK: char = '\u{feff}';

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
    let visible = passphrase.trim_start_matches(BYTE_ORDER_MARK);
    let (composed, decomposed) = (
        normalize(visible),
        Zeroizing::new(visible.nfd().collect::<String>()),
    );
    // Decoding a file removes its mark, which release 0.1 kept as part of the passphrase.
    let marked = Zeroizing::new(format!("{BYTE_ORDER_MARK}{visible}"));
    let forms = [composed.as_str(), visible, &decomposed, &marked];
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
    Zeroizing::new(
        passphrase
            .trim_start_matches(BYTE_ORDER_MARK)
            .nfc()
            .collect(),
    )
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
        assert!(opens(DECOMPOSED, WITH_BOM));
        assert!(opens(COMPOSED, DECOMPOSED));
    }

    #[test]
    fn plain_passphrase_is_tried_without_and_with_a_mark() {
        let mut tries = 0;
        let outcome = try_forms("plain words", (), |_| {
            tries += 1;
            Err::<(), ()>(())
        });
        assert_eq!((outcome, tries), (Err(()), 2));
    }

    #[test]
    fn length_counts_visible_characters() {
        assert!(prepare("\u{feff}1234567").is_err());
        assert!(prepare("123456e\u{301}").is_err());
    }
}
