//! The metadata of a photo whose location is removed before it is sent.

use sealpost_client::fuzzing::location_patches;

/// The patches are ordered, apart and within the file, and each starts and ends with a change. A
/// PNG keeps its structure, and every chunk that isn't metadata.
pub(crate) fn run(photo: &[u8]) {
    let (mut edited, mut end) = (photo.to_vec(), 0);
    for patch in location_patches(photo) {
        let start = patch.offset as usize;
        assert!(start >= end && !patch.bytes.is_empty());
        end = start + patch.bytes.len();
        edited[start..end].copy_from_slice(&patch.bytes);
        assert!(edited[start] != photo[start] && edited[end - 1] != photo[end - 1]);
    }
    assert_eq!(edited.get(..4), photo.get(..4), "the signature stays");
    if photo.starts_with(b"\x89PNG") {
        compare_chunks(photo, &edited);
    }
}

fn compare_chunks(photo: &[u8], edited: &[u8]) {
    let mut at = 8;
    while let Some(&[a, b, c, d, ref kind @ ..]) = photo.get(at..at + 8) {
        let end = (at + 12 + u32::from_be_bytes([a, b, c, d]) as usize).min(photo.len());
        let kept = match kind {
            b"eXIf" | b"tEXt" | b"zTXt" | b"iTXt" => at..at + 4,
            _ => at..end,
        };
        assert_eq!(edited[kept.clone()], photo[kept]);
        at = end;
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    // A directory that points to a GPS directory with one rational.
    let exif: &[u8] = b"MM\0*\0\0\0\x08\0\x01\x88\x25\0\x04\0\0\0\x01\0\0\0\x1a\0\0\0\0\
        \0\x01\0\x02\0\x05\0\0\0\x01\0\0\0\x2c\0\0\0\0\0\0\0\x30\0\0\0\x01";
    let jpeg: &[u8] = b"\xff\xd8\xff\xe1\0\x3c";
    let extension = b"\xff\xe1\0\x60http://ns.adobe.com/xmp/extension/\0";
    let xmp = b"<rdf:RDF e:GPSLatitude='48'><p:State/><p:Ci";
    let seeds = vec![
        exif.to_vec(),
        [jpeg, b"Exif\0\0", exif].concat(),
        [b"RIFF\0\0\0\0WEBPEXIF\x34\0\0\0", exif].concat(),
        [b"\0\0\0\x0cftypheic\0\0\0\x06Exif\0\0", exif].concat(),
        [
            jpeg,
            xmp,
            extension,
            &[0; 40],
            b"ty>Paris</p:City></rdf:RDF>",
        ]
        .concat(),
        [jpeg, b"8BIM\x04\x04\0\0\0\0\0\x0a\x1c\x02\x5a\0\x05Paris"].concat(),
        [jpeg, b"\xa9xyz\0\x12\x15\xc7+48.8582-002.2945/"].concat(),
        include_bytes!("../../client/src/media/photo/samples/compressed.png").to_vec(),
        include_bytes!("../../client/src/media/photo/samples/converted.png").to_vec(),
    ];
    assert!(seeds.iter().all(|seed| !location_patches(seed).is_empty()));
    seeds
}
