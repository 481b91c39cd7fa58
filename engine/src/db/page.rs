//! Zeroes the unused space of a b-tree page.
//!
//! The layout is that of <https://www.sqlite.org/fileformat2.html#b_tree_pages>. No other page needs
//! this: `secure_delete` zeroes a page when it is freed, and so before it becomes an overflow page.

use std::ops::Range;

/// The most pages that a database may have, which is 128 GiB. Overflow and freelist pages begin with
/// a page number, whose first byte is then 0 or 1 and can't be mistaken for a b-tree page's type.
pub(super) const COUNT_MAX: u32 = (1 << 25) - 1;

/// The first page begins with the file's header.
const FILE_HEADER_BYTES: usize = 100;

/// Where the file's header says how many bytes at the end of each page belong to the cipher.
const RESERVED_BYTES_AT: usize = 20;

/// The size of a page number in a cell, of a freeblock's header, and of the smallest cell.
const WORD_BYTES: usize = 4;

/// Reads from the first page how many bytes of each page SQLite uses.
pub(super) fn usable_bytes(first_page: &[u8]) -> Option<usize> {
    let reserved = *first_page.get(RESERVED_BYTES_AT)?;
    first_page.len().checked_sub(reserved.into())
}

/// Zeroes the gap, freeblocks and fragments in the `usable` part of the page `number`, and returns
/// whether that changed it. Anything but a consistent b-tree page is left as it is.
pub(super) fn scrub(number: u32, usable: &mut [u8]) -> bool {
    let unused = Page::parse(number, usable).and_then(|page| page.unused());
    let mut has_changed = false;
    for range in unused.unwrap_or_default() {
        if let Some(bytes) = usable.get_mut(range) {
            has_changed |= bytes.iter().any(|byte| *byte != 0);
            bytes.fill(0);
        }
    }
    has_changed
}

/// A cell or a freeblock.
struct Block {
    range: Range<usize>,
    /// How many bytes at its start are in use.
    used: usize,
}

struct Page<'a> {
    bytes: &'a [u8],
    /// The offset of the b-tree header.
    header: usize,
    is_table: bool,
    is_leaf: bool,
}

impl<'a> Page<'a> {
    fn parse(number: u32, bytes: &'a [u8]) -> Option<Self> {
        let header = if number == 1 { FILE_HEADER_BYTES } else { 0 };
        let (is_table, is_leaf) = match bytes.get(header)? {
            2 => (false, false),
            5 => (true, false),
            10 => (false, true),
            13 => (true, true),
            _ => return None,
        };
        Some(Self {
            bytes,
            header,
            is_table,
            is_leaf,
        })
    }

    /// Returns the unused ranges, or `None` unless every byte of the page is accounted for once.
    fn unused(&self) -> Option<Vec<Range<usize>>> {
        let first_pointer = self.header + if self.is_leaf { 8 } else { 12 };
        let pointers = first_pointer..first_pointer + 2 * self.u16_at(self.header + 3)?;
        let content = self.u16_at(self.header + 5)?;
        if content < pointers.end {
            return None;
        }
        let mut blocks = self.freeblocks()?;
        for pointer in pointers.clone().step_by(2) {
            blocks.push(self.cell(self.u16_at(pointer)?)?);
        }
        blocks.sort_unstable_by_key(|block| block.range.start);

        let (mut unused, mut unused_from) = (Vec::new(), pointers.end);
        let (mut fragmented, mut end) = (0, content);
        for Block { range, used } in blocks {
            fragmented += range.start.checked_sub(end)?;
            if unused_from < range.start {
                unused.push(unused_from..range.start);
            }
            (unused_from, end) = (range.start + used, range.end);
        }
        fragmented += self.bytes.len().checked_sub(end)?;
        unused.push(unused_from..self.bytes.len());
        (fragmented == usize::from(*self.bytes.get(self.header + 7)?)).then_some(unused)
    }

    fn freeblocks(&self) -> Option<Vec<Block>> {
        let mut blocks = Vec::new();
        let mut start = self.u16_at(self.header + 1)?;
        while start != 0 {
            let (next, size) = (self.u16_at(start)?, self.u16_at(start + 2)?);
            // The list ascends, so this also rules out a cycle.
            if size < WORD_BYTES || (next != 0 && next < start + size) {
                return None;
            }
            blocks.push(Block {
                range: start..start + size,
                used: WORD_BYTES,
            });
            start = next;
        }
        Some(blocks)
    }

    fn cell(&self, start: usize) -> Option<Block> {
        // An interior cell begins with its child's page number, and in a table it has no payload.
        let mut end = start + if self.is_leaf { 0 } else { WORD_BYTES };
        let mut payload = 0;
        if self.is_leaf || !self.is_table {
            (payload, end) = self.varint_at(end)?;
        }
        if self.is_table {
            (_, end) = self.varint_at(end)?;
        }
        let used = (end - start + self.stored_bytes(payload.try_into().ok()?)?).max(WORD_BYTES);
        let range = start..start + used;
        Some(Block { range, used })
    }

    /// How many bytes a payload takes on this page, including the number of its overflow page.
    fn stored_bytes(&self, payload: usize) -> Option<usize> {
        let usable = self.bytes.len();
        let share = |part: usize| (usable.checked_sub(12)? * part / 255).checked_sub(23);
        let least = share(32)?;
        let most = if self.is_table {
            usable - 35
        } else {
            share(64)?
        };
        if payload <= most {
            return Some(payload);
        }
        let rest = least + (payload - least) % (usable - WORD_BYTES);
        Some(WORD_BYTES + if rest <= most { rest } else { least })
    }

    fn u16_at(&self, offset: usize) -> Option<usize> {
        let bytes = self.bytes.get(offset..)?.first_chunk()?;
        Some(u16::from_be_bytes(*bytes).into())
    }

    /// Returns the variable-length integer at `offset`, and the offset after it.
    fn varint_at(&self, offset: usize) -> Option<(u64, usize)> {
        let mut value = 0;
        for at in offset..offset + 8 {
            let byte = *self.bytes.get(at)?;
            value = value << 7 | u64::from(byte & 0x7f);
            if byte < 0x80 {
                return Some((value, at + 1));
            }
        }
        let last = *self.bytes.get(offset + 8)?;
        Some((value << 8 | u64::from(last), offset + 9))
    }
}

#[cfg(test)]
mod tests;
