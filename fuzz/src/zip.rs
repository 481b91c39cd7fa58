//! The zip archive of a folder that arrives through a wormhole (`docs/wire/wormhole-files.md`).

use sealpost_engine::transfer::unpack_in_memory;

const OFFERED_FILES: u64 = 8;
const OFFERED_BYTES: u64 = 4_096;

/// An archive unpacks to one folder, with no more files and bytes than were offered.
pub(crate) fn run(bytes: &[u8]) {
    let Ok((listing, content)) = unpack_in_memory(bytes, OFFERED_FILES, OFFERED_BYTES) else {
        return;
    };
    assert_eq!(content.len() as u64, listing.content_bytes());
    assert!(listing.content_bytes() <= OFFERED_BYTES);
    let entries = || listing.entries().iter();
    assert!(entries().filter(|entry| entry.size.is_some()).count() as u64 <= OFFERED_FILES);
    assert_eq!(entries().filter(|entry| entry.parent.is_none()).count(), 1);
    assert!(entries().all(|entry| entry.name != ".." && !entry.name.contains('/')));
}

/// An empty archive. The corpus has archives that Python's `zipfile` wrote.
pub(crate) fn seeds() -> Vec<Vec<u8>> {
    vec![[&b"PK\x05\x06"[..], &[0; 18]].concat()]
}
