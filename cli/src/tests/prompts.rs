//! Questions and passphrases.

use zeroize::Zeroizing;

use crate::passphrase::{BACKUP, LongLine, choose, first_line};
use crate::question::Question;

#[test]
fn an_answer_is_a_word_or_its_first_letter() {
    let question = Question {
        answers: ["same", "different"],
        ..Question::new("words")
    };
    assert_eq!(question.understand("Same\n"), Some(true));
    assert_eq!(question.understand(" d "), Some(false));
    // Enter alone must never be a yes.
    assert_eq!(question.understand(""), None);
    assert_eq!(question.understand("sa"), None);
    assert!(question.prompt().ends_with("? [same/different]"));
}

#[test]
fn a_new_passphrase_is_typed_twice() {
    let chosen = |given: Option<&str>, typed: &[&str]| {
        let mut typed = typed.iter();
        let ask = |_: &str| Ok(Zeroizing::new((*typed.next().unwrap()).to_owned()));
        let given = given.map(|given| Zeroizing::new(given.to_owned()));
        choose(given, ask).map_or_else(|failure| failure.code, |chosen| chosen.to_string())
    };
    assert_eq!(chosen(None, &["long enough", "long enough"]), "long enough");
    assert_eq!(
        chosen(None, &["long enough", "long enoguh"]),
        "passphrase-differs"
    );
    assert_eq!(chosen(None, &["short"]), "passphrase-short");
    assert_eq!(chosen(Some("from outside"), &[]), "from outside");
}

#[test]
fn the_first_line_of_a_file_is_the_passphrase() {
    let read = |bytes: &[u8]| first_line(bytes, LongLine::Cut).unwrap().to_string();
    assert_eq!(
        read(b"four plain words\nand a note in Latin-1: \xe9\n"),
        "four plain words"
    );
    assert_eq!(read(b"dos\r\n"), "dos");
    assert_eq!(read(b" blanks stay "), " blanks stay ");
    // U+010A holds the byte of a line feed.
    let utf16 = "\u{feff}a\u{10a}b\r\nnote"
        .encode_utf16()
        .flat_map(u16::to_le_bytes);
    assert_eq!(read(&utf16.collect::<Vec<_>>()), "a\u{10a}b");
    assert!(
        first_line(&b"caf\xe9\n"[..], LongLine::Cut)
            .unwrap_err()
            .cause()
            .contains("UTF-8")
    );
}

#[test]
fn a_short_one_is_refused_before_anything_is_written() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("passphrase");
    assert_eq!(
        BACKUP.choose(Some(&file)).unwrap_err().code,
        "passphrase-file"
    );
    std::fs::write(&file, "short\n").unwrap();
    assert_eq!(
        BACKUP.choose(Some(&file)).unwrap_err().code,
        "passphrase-short"
    );
    std::fs::write(&file, "x".repeat(5_000)).unwrap();
    assert!(
        BACKUP
            .choose(Some(&file))
            .unwrap_err()
            .cause()
            .contains("longer than")
    );
    assert_eq!(
        BACKUP.existing(Some(&file)).unwrap().len(),
        4_096,
        "as release 0.1 read it"
    );
}
