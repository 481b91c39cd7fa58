//! Images in transfers: thumbnails, the viewer's copy, and removing location data.
//!
//! Everything here blocks. An image is recognised by its content, never by its name, and only JPEG,
//! PNG, GIF and WebP are decoded, under limits of size and memory.

pub(crate) mod location;
mod search;
#[cfg(test)]
pub(crate) mod tests;

use std::fs::{self, File};
use std::io::{self, Cursor, Read as _, Seek as _};
use std::path::Path;
use std::sync::Mutex;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use image::codecs::jpeg::JpegEncoder;
use image::{
    DynamicImage, ImageDecoder as _, ImageFormat, ImageReader, Limits, Rgb, RgbImage, RgbaImage,
    metadata,
};
use sealpost_protocol::limit;
use sealpost_protocol::transfer::Thumbnail;

use crate::runtime::lock;

pub(crate) use self::search::Locations;

/// The largest image file that is decoded.
pub(crate) const IMAGE_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// The longest side of an image that is decoded, in pixels.
const SIDE_MAX: u32 = 20_000;

/// The memory that the pixels of one image may take: 89 megapixels without transparency.
const PIXEL_BYTES_MAX: u64 = 256 * 1024 * 1024;

/// The longest side of a peer's thumbnail, in pixels.
const THUMBNAIL_SIDE_MAX: u32 = 1024;

/// The longest side and the JPEG quality of a thumbnail, tried in order until one is small enough.
const THUMBNAIL_STEPS: [(u32, u8); 5] = [(480, 75), (480, 50), (360, 50), (240, 50), (120, 40)];

/// The longest side of the viewer's copy, in pixels.
const VIEW_SIDE_MAX: u32 = 4096;

const VIEW_JPEG_QUALITY: u8 = 90;

/// A larger PNG for the viewer is a photo, which JPEG shows as well in far fewer bytes.
const VIEW_PNG_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The same two limits for an image in the list of messages.
const INLINE_SIDE_MAX: u32 = 1280;
const INLINE_PNG_BYTES_MAX: usize = 256 * 1024;

/// Enough of a file's start to recognise its format.
const SIGNATURE_BYTES: u64 = 32;

/// Held while a full-size image is in memory, so that the limits bound the whole process.
static DECODING: Mutex<()> = Mutex::new(());

/// An upright image that was encoded here.
pub(crate) struct Rendered {
    /// A PNG or JPEG file without metadata.
    pub(crate) bytes: Vec<u8>,
    pub(crate) width: u32,
    pub(crate) height: u32,
}

/// Whether bytes start like an image that can be decoded.
pub(crate) fn is_image(bytes: &[u8]) -> bool {
    format_of(bytes).is_some()
}

/// Whether a file starts like such an image, and isn't too large to be decoded.
pub(crate) fn is_image_file(path: &Path) -> bool {
    matches!(open_if(path, IMAGE_BYTES_MAX, is_image), Ok(Some(_)))
}

/// The thumbnail of an image file. `None` if it is no image, can't be read or exceeds the limits.
pub(crate) fn thumbnail_of_file(path: &Path) -> Option<Thumbnail> {
    thumbnail(&read_if(path, IMAGE_BYTES_MAX, is_image).ok()??)
}

/// An upright JPEG of at most [`limit::THUMBNAIL_BYTES_MAX`], with the image's upright size.
pub(crate) fn thumbnail(bytes: &[u8]) -> Option<Thumbnail> {
    let _decoding = lock(&DECODING);
    let (small, (width, height)) = decode(bytes, SIDE_MAX)?.upright(THUMBNAIL_STEPS[0].0);
    let jpeg = THUMBNAIL_STEPS
        .into_iter()
        .filter_map(|(side, quality)| encode_jpeg(&shrink(small.clone(), side), quality))
        .find(|jpeg| jpeg.len() <= limit::THUMBNAIL_BYTES_MAX)?;
    Some(Thumbnail {
        jpeg,
        width,
        height,
    })
}

/// Whether a peer's thumbnail is a small JPEG that decodes, and so may be shown.
pub(crate) fn is_valid_thumbnail(jpeg: &[u8]) -> bool {
    jpeg.len() <= limit::THUMBNAIL_BYTES_MAX
        && format_of(jpeg) == Some(ImageFormat::Jpeg)
        && decode(jpeg, THUMBNAIL_SIDE_MAX).is_some()
}

/// Decodes an image and encodes it again, so that the web view never parses a peer's file. Of an
/// animation, only the first frame is kept.
pub(crate) fn render(bytes: &[u8]) -> Option<Rendered> {
    render_within(bytes, VIEW_SIDE_MAX, VIEW_PNG_BYTES_MAX)
}

/// Like [`render`], for a small copy of at most `side` pixels in the list of messages.
pub(crate) fn render_inline(bytes: &[u8], side: u32) -> Option<Rendered> {
    render_within(bytes, side.clamp(1, INLINE_SIDE_MAX), INLINE_PNG_BYTES_MAX)
}

/// The upright pixels of an image, for the clipboard.
pub(crate) fn pixels(bytes: &[u8]) -> Option<RgbaImage> {
    let _decoding = lock(&DECODING);
    Some(decode(bytes, SIDE_MAX)?.upright(SIDE_MAX).0.into_rgba8())
}

fn render_within(bytes: &[u8], side: u32, png_bytes_max: usize) -> Option<Rendered> {
    let _decoding = lock(&DECODING);
    let (image, _) = decode(bytes, SIDE_MAX)?.upright(side);
    let lossless = match format_of(bytes)? {
        ImageFormat::Jpeg => None,
        _ => encode_png(&image).filter(|png| png.len() <= png_bytes_max),
    };
    Some(Rendered {
        bytes: lossless.or_else(|| encode_jpeg(&image, VIEW_JPEG_QUALITY))?,
        width: image.width(),
        height: image.height(),
    })
}

/// A `data:` URL of a PNG or JPEG file.
pub(crate) fn data_url(bytes: &[u8]) -> String {
    let subtype = match format_of(bytes) {
        Some(ImageFormat::Png) => "png",
        _ => "jpeg",
    };
    format!("data:image/{subtype};base64,{}", STANDARD.encode(bytes))
}

/// `None` for an image without pixels.
pub(crate) fn encode_png(image: &DynamicImage) -> Option<Vec<u8>> {
    let mut file = Cursor::new(Vec::new());
    image.write_to(&mut file, ImageFormat::Png).ok()?;
    Some(file.into_inner())
}

fn encode_jpeg(image: &DynamicImage, quality: u8) -> Option<Vec<u8>> {
    let mut file = Vec::new();
    let mut encoder = JpegEncoder::new_with_quality(&mut file, quality);
    match image.as_rgb8() {
        Some(opaque) => encoder.encode_image(opaque),
        None => encoder.encode_image(&on_white(image)),
    }
    .ok()?;
    Some(file)
}

/// JPEG has no transparency, and transparent pixels are usually black underneath.
fn on_white(image: &DynamicImage) -> RgbImage {
    let pixels = image.to_rgba8();
    RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| {
        let [red, green, blue, alpha] = pixels.get_pixel(x, y).0.map(u16::from);
        Rgb([red, green, blue].map(|value| {
            u8::try_from((value * alpha + 255 * (255 - alpha)) / 255).unwrap_or(u8::MAX)
        }))
    })
}

/// Other crates of a build may enable more decoders, so the formats are listed here.
fn format_of(bytes: &[u8]) -> Option<ImageFormat> {
    use ImageFormat::{Gif, Jpeg, Png, WebP};
    let format = image::guess_format(bytes).ok()?;
    matches!(format, Gif | Jpeg | Png | WebP).then_some(format)
}

/// Pixels as the file stores them.
struct Decoded {
    image: DynamicImage,
    orientation: metadata::Orientation,
}

impl Decoded {
    /// The image, at most `side` pixels long and turned upright, and its full upright size.
    fn upright(self, side: u32) -> (DynamicImage, (u32, u32)) {
        use metadata::Orientation::{Rotate90, Rotate90FlipH, Rotate270, Rotate270FlipH};
        let (width, height) = (self.image.width(), self.image.height());
        let size = match self.orientation {
            Rotate90 | Rotate270 | Rotate90FlipH | Rotate270FlipH => (height, width),
            _ => (width, height),
        };
        // Turning copies the pixels, so it comes second.
        let mut image = shrink(self.image, side);
        image.apply_orientation(self.orientation);
        (image, size)
    }
}

fn decode(bytes: &[u8], side_max: u32) -> Option<Decoded> {
    let mut limits = Limits::default();
    limits.max_image_width = Some(side_max);
    limits.max_image_height = Some(side_max);
    limits.max_alloc = Some(PIXEL_BYTES_MAX);
    let mut reader = ImageReader::with_format(Cursor::new(bytes), format_of(bytes)?);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().ok()?;
    // `max_alloc` covers only the decoder's own buffers.
    if !(1..=PIXEL_BYTES_MAX).contains(&decoder.total_bytes()) {
        return None;
    }
    let orientation = decoder.orientation();
    Some(Decoded {
        orientation: orientation.unwrap_or(metadata::Orientation::NoTransforms),
        image: DynamicImage::from_decoder(decoder).ok()?,
    })
}

fn shrink(image: DynamicImage, side: u32) -> DynamicImage {
    if image.width().max(image.height()) <= side {
        return image;
    }
    image.thumbnail(side, side)
}

/// Reads what `open_if` opens.
pub(crate) fn read_if(
    path: &Path,
    bytes_max: u64,
    is_wanted: fn(&[u8]) -> bool,
) -> io::Result<Option<Vec<u8>>> {
    let Some(file) = open_if(path, bytes_max, is_wanted)? else {
        return Ok(None);
    };
    let mut bytes = Vec::new();
    file.take(bytes_max).read_to_end(&mut bytes)?;
    Ok(Some(bytes))
}

/// Opens a regular file if `is_wanted` accepts its first bytes.
///
/// # Errors
///
/// Those of reading, and `FileTooLarge` for a wanted file of more than `bytes_max`.
fn open_if(path: &Path, bytes_max: u64, is_wanted: fn(&[u8]) -> bool) -> io::Result<Option<File>> {
    let metadata = fs::metadata(path)?;
    // Opening a pipe or a device might never return.
    if !metadata.is_file() {
        return Ok(None);
    }
    let (mut file, mut bytes) = (File::open(path)?, Vec::new());
    (&mut file).take(SIGNATURE_BYTES).read_to_end(&mut bytes)?;
    if !is_wanted(&bytes) {
        return Ok(None);
    }
    if metadata.len() > bytes_max {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    file.rewind()?;
    Ok(Some(file))
}
