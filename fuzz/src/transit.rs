//! The first line of a connection to the transit relay (`docs/wire/wormhole.md`).

use sealpost_relay::transit::Handshake;

/// The relay buffers a bounded amount, and a handshake is accepted however TCP splits it.
pub(crate) fn run(bytes: &[u8]) {
    match Handshake::parse(bytes) {
        Ok(None) => assert!(bytes.len() < Handshake::BYTES_MAX && !bytes.contains(&b'\n')),
        Ok(Some(_)) => {
            let text = String::from_utf8_lossy(bytes);
            let words = text.split_inclusive(' ').map(str::len);
            let lengths: Vec<_> = words.collect();
            assert!(lengths == [7, 6, 65] || lengths == [7, 6, 65, 4, 5, 17]);
            assert!(text.is_ascii() && text.ends_with('\n'));
            for end in 0..bytes.len() {
                assert_eq!(Handshake::parse(&bytes[..end]), Ok(None));
            }
        }
        Err(_) => assert!(Handshake::parse(&[bytes, b"\n"].concat()).is_err()),
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let old = format!("please relay {:064x}", u128::MAX);
    let sided = format!("{old} for side {:016x}", 7);
    let lines = [
        format!("{old}\n"),
        format!("{sided}\n"),
        format!("{sided}\ngo\n"),
        sided,
    ];
    lines.map(String::into_bytes).into()
}
