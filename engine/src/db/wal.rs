//! Reads which pages a WAL holds. See <https://www.sqlite.org/fileformat2.html#the_write_ahead_log>.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::Path;

const HEADER_BYTES: u64 = 32;
const FRAME_HEADER_BYTES: usize = 24;

/// Returns the page numbers of all frames in the file. That includes frames that were rolled back or
/// are left from before a checkpoint, so a number may be beyond the end of the database.
pub(super) fn page_numbers(wal: &Path, page_bytes: usize) -> io::Result<BTreeSet<u32>> {
    let mut file = File::open(wal)?;
    let last_start = file.metadata()?.len().saturating_sub(page_bytes as u64);
    let starts = (HEADER_BYTES..last_start).step_by(FRAME_HEADER_BYTES + page_bytes);
    starts
        .map(|start| {
            let mut number = [0; 4];
            file.seek(SeekFrom::Start(start))?;
            file.read_exact(&mut number)?;
            Ok(u32::from_be_bytes(number))
        })
        .collect()
}
