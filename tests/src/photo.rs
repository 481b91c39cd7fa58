//! Drawn landscapes that stand in for photos.

use std::path::{Path, PathBuf};

use image::{Rgb, RgbImage};

/// The colours of the sky at the top and at the horizon, and of the nearest hill.
const PALETTES: [[[f32; 3]; 3]; 5] = [
    [[70., 140., 220.], [205., 230., 245.], [45., 110., 60.]],
    [[70., 60., 130.], [255., 170., 110.], [50., 35., 70.]],
    [[120., 180., 215.], [250., 235., 200.], [165., 105., 50.]],
    [[25., 95., 165.], [175., 220., 235.], [20., 75., 105.]],
    [[225., 130., 140.], [255., 225., 180.], [85., 80., 55.]],
];

/// Writes `count` different JPEG files into `folder`, and returns their paths in the order of their
/// names. Their sizes differ, so that parallel uploads end out of order.
///
/// # Errors
///
/// When one can't be written.
pub fn write_photos(folder: &Path, count: u16, width: u16) -> anyhow::Result<Vec<PathBuf>> {
    std::fs::create_dir_all(folder)?;
    let write = |number: u16| {
        let path = folder.join(format!("IMG_{number:04}.jpg"));
        let width = if number.is_multiple_of(4) {
            width / 2
        } else {
            width
        };
        landscape(number, width).save(&path)?;
        Ok(path)
    };
    (1..=count).map(write).collect()
}

fn landscape(number: u16, width: u16) -> RgbImage {
    let mut palettes = PALETTES.into_iter().cycle();
    let [top, horizon, hill] = palettes.nth(number.into()).unwrap_or_default();
    let seed = f32::from(number);
    let sun = (0.5 + 0.35 * (seed * 2.4).sin(), 0.2);
    let mut image = RgbImage::new(width.into(), u32::from(width) * 3 / 4);
    let share = |pixels: u32| f32::from(u16::try_from(pixels).unwrap_or(width)) / f32::from(width);
    for column in 0..image.width() {
        let x = share(column);
        let ridges = [3.0_f32, 2.0, 1.0].map(|near| {
            let wave =
                (x * (9.0 - 2.0 * near) + seed * near).sin() + (x * 19.0 + seed).sin() / near / 4.0;
            (0.25 + 0.11 * near + 0.05 * wave, near / 3.0)
        });
        for row in 0..image.height() {
            let y = share(row);
            let colour = match ridges.iter().find(|(ridge, _)| y > *ridge) {
                Some((_, nearness)) => mix(horizon, hill, *nearness),
                None if (x - sun.0).hypot(y - sun.1) < 0.05 => Rgb([255, 250, 225]),
                None => mix(top, horizon, (y * 2.4).min(1.0)),
            };
            image.put_pixel(column, row, colour);
        }
    }
    image
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a mix of two colours is between 0 and 255"
)]
fn mix([r, g, b]: [f32; 3], [to_r, to_g, to_b]: [f32; 3], share: f32) -> Rgb<u8> {
    Rgb([(r, to_r), (g, to_g), (b, to_b)].map(|(from, to)| (from + (to - from) * share) as u8))
}
