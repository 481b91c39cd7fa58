//! Renders a QR code for a terminal, with two modules per character. It sets explicit colours,
//! including for the quiet zone, because scanners may not read light modules on a dark theme.

use qrcode::QrCode;
use qrcode::render::unicode::Dense1x2;

/// Black on bright white.
const COLOURS_ON: &str = "\u{1b}[30;107m";
/// The terminal's own colours again.
const COLOURS_OFF: &str = "\u{1b}[0m";

/// Draws `text`, or nothing when it is too long for any code.
pub(crate) fn draw(text: &str) -> Option<String> {
    let drawing = QrCode::new(text).ok()?.render::<Dense1x2>().build();
    let coloured = |row| format!("{COLOURS_ON}{row}{COLOURS_OFF}\n");
    Some(drawing.lines().map(coloured).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads the drawing back with another decoder, as a camera would.
    fn read(drawing: &str) -> String {
        let rows: Vec<Vec<char>> = drawing
            .lines()
            .map(|line| {
                let line = line.strip_prefix(COLOURS_ON).unwrap();
                line.strip_suffix(COLOURS_OFF).unwrap().chars().collect()
            })
            .collect();
        const SCALE: usize = 4;
        let (width, height) = (rows[0].len() * SCALE, rows.len() * 2 * SCALE);
        let mut image = rqrr::PreparedImage::prepare_from_greyscale(width, height, |x, y| {
            let character = rows[y / SCALE / 2][x / SCALE];
            let is_upper = (y / SCALE).is_multiple_of(2);
            let dark = matches!((character, is_upper), ('█', _) | ('▀', true) | ('▄', false));
            if dark { 0 } else { 255 }
        });
        let grids = image.detect_grids();
        assert_eq!(grids.len(), 1);
        grids[0].decode().unwrap().1
    }

    #[test]
    fn the_drawing_of_an_invitation_is_read_back() {
        let link = format!(
            "trueseal://{}@a-relay.example.org:7700?push=7701#tsp1_{}",
            "38ab664bd86f77d7".repeat(4),
            "e06Qm75__kTEZaIg".repeat(8),
        );
        let drawing = draw(&link).unwrap();
        assert_eq!(read(&drawing), link);
        // It must fit beside nothing in the narrowest usual terminal.
        assert!(drawing.lines().all(|line| line.chars().count() <= 80 + 12));
    }

    #[test]
    fn what_fits_no_code_is_not_drawn() {
        assert_eq!(draw(&"x".repeat(5000)), None);
    }
}
