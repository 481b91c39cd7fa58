//! A file name from a peer (`docs/wire/files.md`).

use std::path::{Component, Path};

use sealpost_protocol::limit::FILE_NAME_BYTES_MAX;
use sealpost_protocol::transfer::safe_name;

const BIDI_CONTROLS: &str = "\u{61c}\u{200e}\u{200f}\u{202a}\u{202b}\u{202c}\u{202d}\u{202e}\
    \u{2066}\u{2067}\u{2068}\u{2069}";

/// Every name becomes a safe one, which stays as it is. An offer's names pass the rule twice and
/// its listing's once, and the two have to agree.
pub(crate) fn run(bytes: &[u8]) {
    let name = safe_name(&String::from_utf8_lossy(bytes));
    assert_safe(&name);
    assert_eq!(safe_name(&name), name);
}

pub(crate) fn assert_safe(name: &str) {
    let components: Vec<_> = Path::new(name).components().collect();
    assert_eq!(components, [Component::Normal(name.as_ref())]);
    assert!(name.len() <= FILE_NAME_BYTES_MAX);
    assert!(!name.ends_with(['.', ' ']), "{name:?}");
    let is_forbidden = |c: char| {
        c.is_control() || "/\\<>:\"|?*\u{2028}\u{2029}".contains(c) || BIDI_CONTROLS.contains(c)
    };
    assert!(!name.contains(is_forbidden), "{name:?}");
    let stem = name.split('.').next().unwrap_or_default();
    for device in ["con", "prn", "aux", "nul", "com1", "com¹", "lpt9", "conin$"] {
        assert!(!stem.trim_end().eq_ignore_ascii_case(device), "{name:?}");
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let long = format!("{}.tar.gz", "é".repeat(130));
    let names = [
        "report.pdf",
        "..",
        "/etc/passwd",
        "C:\\a\\..\\b",
        "NUL .txt",
        "com¹",
        "photo\u{202e}gpj.exe",
        "a.pdf \u{a0}\u{2003}   .exe. ",
        "e\u{301}\u{200b}\u{323}\0\n",
        "👩\u{200d}💻\u{fe0f} می\u{200c}خواهم",
        &long,
    ];
    names.map(|name| name.as_bytes().to_vec()).into()
}
