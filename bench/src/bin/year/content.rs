//! The texts and photos that are sent. Each follows from its number.

use std::ops::Range;
use std::path::{Path, PathBuf};

use anyhow::Result;
use image::ColorType;
use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};

/// A photo of this width has about 11 KiB, and so has its thumbnail, like that of a real photo.
pub(crate) const SMALL_WIDTH: u32 = 104;

/// A photo of this width has about 3 MB, like one from a phone.
pub(crate) const FULL_WIDTH: u32 = 1_920;

const SYLLABLES: [&str; 16] = [
    "an", "be", "co", "de", "el", "fi", "go", "ha", "in", "lu", "ma", "no", "or", "re", "st", "ti",
];

/// A text of 3 to 22 words. Short words are frequent and long ones rare, which gives the search
/// index a realistic shape.
pub(crate) fn text(number: u32) -> String {
    let mut rng = ChaCha8Rng::seed_from_u64(number.into());
    let mut below = |limit: usize| rng.next_u32() as usize % limit;
    let mut text = number.to_string();
    for _ in 0..3 + below(20) {
        text.push(' ');
        for _ in 0..=below(4) {
            text.push_str(SYLLABLES[below(SYLLABLES.len())]);
        }
    }
    text
}

pub(crate) fn photo_name(number: u32) -> String {
    format!("IMG_{number:05}.jpg")
}

/// Writes JPEG files of noise, which needs the fewest pixels for its size, and returns their paths.
pub(crate) fn write_photos(folder: &Path, numbers: Range<u32>, width: u32) -> Result<Vec<PathBuf>> {
    std::fs::create_dir_all(folder)?;
    let height = width * 3 / 4;
    let mut pixels = vec![0; (width * height * 3) as usize];
    let write = |number: u32| {
        let path = folder.join(photo_name(number));
        ChaCha8Rng::seed_from_u64(number.into()).fill_bytes(&mut pixels);
        image::save_buffer(&path, &pixels, width, height, ColorType::Rgb8)?;
        Ok(path)
    };
    numbers.map(write).collect()
}
