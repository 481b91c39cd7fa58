//! The samples are 48 by 32 pixels, red on the left and blue on the right. ExifTool gave them the
//! orientation "turn clockwise", the camera make "Samplecam", and a position and the city
//! "Secretville" in EXIF, XMP and IPTC. `attributes.jpg` has its XMP as attributes, `compressed.png`
//! compressed, and `converted.png` is the JPEG after conversion by ImageMagick.
//!
//! The other samples are derived from those, and named after where their metadata is. The ones in
//! `kept` are formats that keep their location; FFmpeg made the videos. The phone page's tests read
//! the same two folders, so that both implementations handle every file that is added.

use image::{GenericImageView as _, Rgba, RgbaImage};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use sealpost_engine::system_rng;

use super::location::patches;
use super::*;

pub(crate) const LOCATED_JPEG: &[u8] = include_bytes!("samples/located.jpg");

pub(crate) const VIDEO: &[u8] = b"\0\0\0\x18ftypmp42";

const SAMPLES: &[(&str, &[u8])] = &[
    ("jpeg", LOCATED_JPEG),
    ("attributes", include_bytes!("samples/attributes.jpg")),
    ("png", include_bytes!("samples/located.png")),
    ("compressed", include_bytes!("samples/compressed.png")),
    ("converted", include_bytes!("samples/converted.png")),
    ("webp", include_bytes!("samples/located.webp")),
    ("heic", include_bytes!("samples/located.heic")),
    ("tiff", include_bytes!("samples/located.tiff")),
];

/// How the samples spell their location: the city, the latitude in XMP, and its 48° 51' in EXIF in
/// both byte orders.
const LOCATION_TRACES: [&[u8]; 4] = [
    b"Secretville",
    b"48,51.49",
    b"\0\0\0\x30\0\0\0\x01\0\0\0\x33",
    b"\x30\0\0\0\x01\0\0\0\x33\0\0\0",
];

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

pub(crate) fn reveals_location(bytes: &[u8]) -> bool {
    LOCATION_TRACES.iter().any(|trace| contains(bytes, trace))
}

fn without_location(photo: &[u8]) -> Vec<u8> {
    let (mut edited, mut end) = (photo.to_vec(), 0);
    for patch in patches(photo) {
        let start = usize::try_from(patch.offset).unwrap();
        assert!(start >= end, "patches overlap");
        end = start + patch.bytes.len();
        edited[start..end].copy_from_slice(&patch.bytes);
    }
    edited
}

fn noise(width: u32, height: u32) -> DynamicImage {
    let mut image = RgbImage::new(width, height);
    system_rng().fill_bytes(&mut image);
    image.into()
}

#[test]
fn location_is_removed_from_every_format_and_the_rest_stays() {
    for (name, photo) in SAMPLES {
        let edited = without_location(photo);
        assert!(reveals_location(photo), "{name}");
        assert!(!reveals_location(&edited), "{name}");
        assert!(contains(&edited, b"Samplecam"), "{name}");
        assert!(patches(&edited).is_empty(), "{name}");
        if is_image(photo) {
            let [before, after] = [*photo, &edited].map(|file| render(file).expect(name).bytes);
            assert!(before == after, "{name} looks different");
        }
    }
    assert!(contains(&without_location(LOCATED_JPEG), b">Keepsake<"));
}

fn sample_files(folder: &str) -> Vec<(String, Vec<u8>)> {
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/media/photo/samples");
    let entries = fs::read_dir(samples.join(folder)).unwrap();
    let paths = entries.map(|entry| entry.unwrap().path());
    let files = paths.filter(|path| path.is_file());
    let files = files.map(|path| (path.display().to_string(), fs::read(path).unwrap()));
    let files = Vec::from_iter(files);
    assert!(!files.is_empty());
    files
}

#[test]
fn samples_shared_with_the_phone_page_lose_their_location_or_are_reported() {
    for (name, photo) in sample_files("") {
        let (found, edited) = (Locations::search_bytes(&photo), without_location(&photo));
        assert!(found.removable() == 1 && !found.may_remain(), "{name}");
        assert!(reveals_location(&photo), "{name}");
        assert!(!reveals_location(&edited), "{name}");
        assert!(contains(&edited, b"Samplecam"), "{name}");
    }
    for (name, file) in sample_files("kept") {
        let found = Locations::search_bytes(&file);
        assert!(found.removable() == 0 && found.may_remain(), "{name}");
    }
}

#[test]
fn png_text_with_a_location_is_dropped_even_if_compressed_and_checksums_hold() {
    let pngs = SAMPLES.iter().filter(|(_, it)| it.starts_with(b"\x89PNG"));
    for (name, photo) in pngs {
        let edited = without_location(photo);
        for keyword in ["XML:com.adobe.xmp", "Raw profile type xmp", "GPSLatitude"] {
            assert!(!contains(&edited, keyword.as_bytes()), "{name}: {keyword}");
        }
        let mut rest = &edited[8..];
        while let Some((length, after)) = rest.split_first_chunk() {
            let (chunk, after) = after.split_at(u32::from_be_bytes(*length) as usize + 4);
            assert_eq!(after[..4], crc32fast::hash(chunk).to_be_bytes(), "{name}");
            rest = &after[4..];
        }
    }
}

#[test]
fn location_is_removed_from_appended_images_and_videos() {
    let video = b"\xa9xyz\0\x12\x15\xc7+48.8582-002.2945/";
    let edited = without_location(&[LOCATED_JPEG, LOCATED_JPEG, video].concat());
    assert!(!reveals_location(&edited));
    assert!(edited.ends_with(b"\xa9xyz\0\x12\x15\xc7+00.0000+000.0000/"));
}

#[test]
fn xmp_property_is_removed_across_jpeg_segments() {
    let signature = b"\xff\xe1\0\x60http://ns.adobe.com/xmp/extension/\0";
    let header = [signature.as_slice(), &[b'A'; 32], &[0; 8]].concat();
    let file = |first: &[u8], second: &[u8]| {
        let (start, end) = (b"<rdf:RDF a:b='c'>", b"</rdf:RDF>");
        [
            b"\xff\xd8".as_slice(),
            &header,
            start,
            first,
            &header,
            second,
            end,
        ]
        .concat()
    };
    let photo = file(b"<p:Ci", b"ty>Secretville</p:City>");
    assert_eq!(without_location(&photo), file(&[b' '; 5], &[b' '; 23]));
}

#[test]
fn files_without_a_location_get_no_patches() {
    let image = noise(64, 64);
    let document = [b"%PDF-1.7 ....", LOCATED_JPEG].concat();
    let files = [encode_png(&image), encode_jpeg(&image, 90), Some(document)];
    for file in files {
        assert!(patches(&file.unwrap()).is_empty());
    }
}

#[test]
fn folder_is_searched_at_any_depth_unless_it_is_too_large() {
    let folder = tempfile::tempdir().unwrap();
    let search = |bytes_max| {
        let found = Locations::search(folder.path(), bytes_max, false).unwrap();
        (found.removable(), found.may_remain())
    };
    let inner = folder.path().join("a/b");
    fs::create_dir_all(&inner).unwrap();
    fs::write(inner.join("notes.txt"), "text").unwrap();
    assert_eq!(search(1), (0, false));
    fs::write(inner.join("plain.jpg"), without_location(LOCATED_JPEG)).unwrap();
    assert_eq!(search(u64::MAX), (0, false));
    fs::write(inner.join("no extension"), LOCATED_JPEG).unwrap();
    assert_eq!(search(u64::MAX), (1, false));
    assert_eq!(search(1), (0, true));
}

#[test]
fn videos_and_raw_formats_may_keep_a_location() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for (start, may_remain) in [
        (VIDEO, true),
        (b"\0\0\0\x14ftypqt  ", true),
        (b"RIFF\0\0\0\0AVI LIST", true),
        (b"FUJIFILMCCD-RAW ", true),
        (b"\0\0\0\x20ftypM4A ", false),
        (include_bytes!("samples/located.heic"), false),
        (b"", false),
    ] {
        fs::write(&file, start).unwrap();
        let found = Locations::search(file.path(), 0, false).unwrap();
        assert_eq!(found.may_remain(), may_remain, "{start:?}");
    }
}

#[test]
fn thumbnail_and_viewer_are_upright_and_have_no_metadata() {
    let (small, large) = (thumbnail(LOCATED_JPEG), render(LOCATED_JPEG));
    let (small, large) = (small.unwrap(), large.unwrap());
    assert_eq!((small.width, small.height), (32, 48));
    assert_eq!((large.width, large.height), (32, 48));
    for file in [small.jpeg, large.bytes] {
        assert!(!contains(&file, b"Exif"));
        let image = image::load_from_memory(&file).unwrap();
        let (top, bottom) = (image.get_pixel(16, 4), image.get_pixel(16, 44));
        assert!(top[0] > 200 && bottom[2] > 200, "{top:?} {bottom:?}");
    }
}

#[test]
fn thumbnail_fits_its_limit_for_noise_and_for_extreme_shapes() {
    for (width, height) in [(480, 480), (1, 1), (5_000, 1), (2, 5_000)] {
        let small = thumbnail(&encode_png(&noise(width, height)).unwrap()).unwrap();
        assert_eq!((small.width, small.height), (width, height));
        assert!(is_valid_thumbnail(&small.jpeg));
    }
}

#[test]
fn transparency_is_white_in_a_thumbnail_and_kept_in_the_viewer() {
    let file = encode_png(&RgbaImage::new(8, 8).into()).unwrap();
    let pixel = |file: &[u8]| image::load_from_memory(file).unwrap().get_pixel(4, 4);
    assert_eq!(pixel(&thumbnail(&file).unwrap().jpeg), Rgba([255; 4]));
    let shown = render(&file).unwrap().bytes;
    assert_eq!(pixel(&shown), Rgba([0; 4]));
    assert!(data_url(&shown).starts_with("data:image/png;base64,iVBOR"));
}

#[test]
fn peer_thumbnail_must_be_a_small_jpeg() {
    let jpeg = |width, height| encode_jpeg(&noise(width, height), 90).unwrap();
    assert!(is_valid_thumbnail(&jpeg(32, 32)));
    let too_wide = encode_jpeg(&RgbImage::new(THUMBNAIL_SIDE_MAX + 1, 1).into(), 10).unwrap();
    assert!(too_wide.len() < limit::THUMBNAIL_BYTES_MAX);
    let (png, cut) = (encode_png(&noise(8, 8)).unwrap(), jpeg(8, 8)[..40].to_vec());
    for refused in [too_wide, jpeg(200, 200), png, cut, Vec::new()] {
        assert!(!is_valid_thumbnail(&refused));
    }
}

#[test]
fn markup_and_oversized_images_are_not_rendered() {
    let mut huge = encode_jpeg(&noise(8, 8), 90).unwrap();
    let frame = huge.windows(2).position(|marker| marker == [0xff, 0xc0]);
    // 16,384 pixels each way: within the limit for a side, beyond that for memory.
    huge[frame.unwrap() + 5..][..4].copy_from_slice(&[0x40, 0, 0x40, 0]);
    let svg = b"<svg xmlns='http://www.w3.org/2000/svg' width='8' height='8'/>";
    for refused in [huge.as_slice(), svg, b"<!doctype html>", b""] {
        assert!(render(refused).is_none() && thumbnail(refused).is_none());
    }
}

/// A sample with some bytes overwritten, and perhaps cut short.
fn damaged_sample() -> impl Strategy<Value = Vec<u8>> {
    let byte = prop_oneof![any::<u8>(), select(b"\0\x01\xff<>/\"".as_slice())];
    let changes = prop::collection::vec((any::<Index>(), byte), 0..40);
    (select(SAMPLES), changes, any::<Option<Index>>()).prop_map(|((_, photo), changes, cut)| {
        let mut photo = photo.to_vec();
        for (at, byte) in changes {
            *at.get_mut(&mut photo) = byte;
        }
        photo.truncate(cut.map_or(photo.len(), |at| at.index(photo.len())));
        photo
    })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn patches_of_a_damaged_photo_are_ordered_and_within_the_file(photo in damaged_sample()) {
        without_location(&photo);
    }

    #[test]
    fn damaged_image_gives_a_valid_thumbnail_or_none(photo in damaged_sample()) {
        // A damaged header may claim a size that is legal but slow to decode.
        if decode(&photo, 256).is_some() {
            prop_assert!(is_valid_thumbnail(&thumbnail(&photo).unwrap().jpeg));
        }
    }
}
