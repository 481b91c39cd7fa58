//! A sealed chunk of a transfer, as a relay or another member may have changed it
//! (`docs/wire/files.md`).
//!
//! Random bytes never pass a signature, so the input describes a real chunk and its damage: the
//! sizes of listing and contents, which chunk, what happens to it, and the bytes to do it with.

use sealpost_protocol::transfer::{ChunkError, ChunkSealer, TransferSeed};

use crate::seeded::rng;

/// A chunk opens if and only if it is unchanged, in its place and its transfer's, and then it holds
/// exactly its part of the stream.
pub(crate) fn run(bytes: &[u8]) {
    let Some((&[l0, l1, c0, c1, scale, place, damage], data)) = bytes.split_first_chunk() else {
        return;
    };
    let listing = vec![0xab; usize::from(u16::from_be_bytes([l0, l1]))];
    // Mostly one small chunk, which is fast; otherwise up to four.
    let shift = if scale == u8::MAX { 6 } else { 0 };
    let content_bytes = u64::from(u16::from_be_bytes([c0, c1])) << shift;
    let sealer = |seed| {
        let seed = TransferSeed::from_bytes([seed; 32]);
        ChunkSealer::new(&seed, listing.clone(), content_bytes)
    };
    let (Some(own), Some(other)) = (sealer(1), sealer(2)) else {
        return;
    };
    let access = own.access();
    let index = u32::from(place) % access.layout().chunks();
    let sealed = seal(&own, index);
    let (mut chunk, mut claimed) = (sealed.clone(), index);
    match damage % 5 {
        0 => {
            for &[high, low, mask] in data.as_chunks().0 {
                let at = usize::from(u16::from_be_bytes([high, low])) * chunk.len() / 65_536;
                chunk[at] ^= mask;
            }
        }
        1 => chunk.extend(data),
        2 => chunk = data.to_vec(),
        3 => claimed = index ^ u32::from(data.first().copied().unwrap_or(0)),
        _ => chunk = seal(&other, index),
    }
    let is_intact = chunk == sealed && claimed == index;
    assert_eq!(access.verify(claimed, &chunk).is_ok(), is_intact);
    let opened = access.open(claimed, &mut chunk);
    assert_eq!(opened.is_ok(), is_intact);
    if let Ok((listed, content)) = opened {
        let parts = access.parts(index);
        assert_eq!(
            listed,
            &listing[parts.listing.start as usize..parts.listing.end as usize]
        );
        assert!(content.iter().copied().eq(parts.content.map(content_at)));
    }
}

fn content_at(offset: u64) -> u8 {
    (offset % 251) as u8
}

fn seal(sealer: &ChunkSealer, index: u32) -> Vec<u8> {
    let mut chunk = Vec::new();
    let sealed = sealer.seal(index, &mut chunk, &mut rng(1), |start, content| {
        for (offset, byte) in (start..).zip(content) {
            *byte = content_at(offset);
        }
        Ok::<(), ChunkError>(())
    });
    assert_eq!(sealed, Ok(()));
    chunk
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let small = |damage: &[u8]| [&[0, 30, 1, 0, 0, 0], damage].concat();
    let large = |damage: &[u8]| [&[0, 30, 0x90, 0, u8::MAX, 1], damage].concat();
    vec![
        small(&[0]),
        // The salt, the ciphertext and the signature.
        small(&[0, 0, 0, 1]),
        small(&[0, 0x80, 0, 1]),
        small(&[0, 0xff, 0xff, 1]),
        small(&[1, 0]),
        small(&[2]),
        small(&[4]),
        large(&[0]),
        large(&[3, 1]),
    ]
}
