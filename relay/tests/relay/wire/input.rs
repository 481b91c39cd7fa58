//! Files and values as editors save them and people type them.

use std::fs;
use std::path::Path;
use std::process::Output;

use super::program::{command, fail, succeed};

fn relay(folder: &Path, arguments: &[&str]) -> Output {
    command(folder).args(arguments).output().unwrap()
}

/// `text` with CRLF line ends, in each encoding that has a byte order mark.
fn encodings(text: &str) -> [Vec<u8>; 3] {
    let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [
        text.as_bytes().to_vec(),
        text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ]
}

#[test]
fn every_file_is_read_in_every_encoding() {
    let folder = tempfile::tempdir().unwrap();
    let config = "[relay]\nkeypair_path = 'key'\nlisten_push = ':9'\nlisten_web = ':0'\n\
                  [web]\ntls_cert = 'cert.pem'\ntls_key = 'key.pem'\n";
    let files = [
        ("relay.toml", config),
        ("key", &format!(" {}\n", "7".repeat(64))),
        ("cert.pem", include_str!("../../certificate/cert.pem")),
        ("key.pem", include_str!("../../certificate/key.pem")),
    ];
    let results = || {
        [
            &["check-config"][..],
            &["address", "--host", "relay.example"],
        ]
        .map(|arguments| succeed(relay(folder.path(), arguments)))
    };
    for (name, text) in files {
        fs::write(folder.path().join(name), text).unwrap();
    }
    let expected = results();
    for (name, text) in files {
        for bytes in encodings(text) {
            fs::write(folder.path().join(name), bytes).unwrap();
            assert_eq!(results(), expected, "{name}");
        }
    }
}

#[test]
fn an_unreadable_configuration_is_refused_with_the_cause() {
    let folder = tempfile::tempdir().unwrap();
    for (bytes, cause) in [
        (&b"[relay]\n# caf\xe9\n"[..], "not valid UTF-8 (line 2)"),
        (b"[\0r\0", "UTF-16 without a byte order mark"),
        (&vec![b'\n'; 2 << 20], "larger than 1 MiB"),
    ] {
        fs::write(folder.path().join("relay.toml"), bytes).unwrap();
        let error = fail(relay(folder.path(), &["check-config"]));
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn a_key_file_is_read_to_its_end() {
    let folder = tempfile::tempdir().unwrap();
    let pubkey = |text: String| {
        fs::write(folder.path().join("keypair.hex"), text).unwrap();
        relay(folder.path(), &["pubkey", "--data-dir", "."])
    };
    let (key, blanks) = ("7".repeat(64), " ".repeat(300));
    succeed(pubkey(format!("{blanks}{key}")));
    assert!(fail(pubkey(format!("{key}{blanks}{key}"))).contains("64 hex digits"));
}

#[test]
fn blanks_and_byte_order_marks_around_values_are_ignored() {
    let folder = tempfile::tempdir().unwrap();
    let address = |before: &str, after: &str| {
        let padded = |text: &str| format!("{before}{text}{after}");
        let mut address = command(folder.path());
        address.args(["address", "--host", &padded("relay.example")]);
        address.env(padded("TRUESEAL_RELAY_LISTEN_PUSH"), padded(":9"));
        address.env("TRUESEAL_RELAY_KEYPAIR_HEX", padded(&"7".repeat(64)));
        succeed(address.output().unwrap())
    };
    assert_eq!(address("\u{feff} ", " \r"), address("", ""));
}

#[test]
fn a_path_with_shell_or_editor_leftovers_is_not_created() {
    let folder = tempfile::tempdir().unwrap();
    for path in ["~/relay", "\"/data\"", "da\tta", "data\r", " data"] {
        for arguments in [&["pubkey", "--data-dir", path][..], &["backup", path]] {
            assert!(fail(relay(folder.path(), arguments)).contains("was not created"));
        }
    }
    for name in [
        "TRUESEAL_RELAY_KEYPAIR_PATH",
        "TRUESEAL_RELAY_STORE_SQLITE_PATH",
    ] {
        let output = command(folder.path())
            .arg("pubkey")
            .env(name, "~/file")
            .output();
        assert!(fail(output.unwrap()).contains("only a shell expands"));
    }
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
}
