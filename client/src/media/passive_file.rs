//! Decides which received files are safe to open in another program.
//!
//! A passive type is one that its usual programs display or play, and never run. Macro formats
//! (which include the OpenDocument and the old Office ones), playlists, archives and everything that
//! a browser treats as a page are not on the list.
//!
//! Windows and macOS choose a program by the final extension, and some Linux desktops by the
//! contents. So both have to name the same passive type.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;

/// How much of a file is looked at. `file`, which `xdg-open` may use, finds HTML in the first 4 KiB.
const HEAD_BYTES: u64 = 8 * 1024;

/// Tells whether a file's first bytes are those of a type.
type Signature = fn(&[u8]) -> bool;

const TYPES: &[(&[&str], Signature)] = &[
    (&["pdf"], |head| head.starts_with(b"%PDF-")),
    (&["txt"], is_plain_text),
    (&["docx", "xlsx", "pptx"], is_office_document),
    (&["jpg", "jpeg"], |head| head.starts_with(b"\xff\xd8\xff")),
    (&["png"], |head| head.starts_with(b"\x89PNG\r\n\x1a\n")),
    (&["gif"], |head| {
        head.starts_with(b"GIF87a") || head.starts_with(b"GIF89a")
    }),
    (&["webp"], |head| is_riff(head, b"WEBP")),
    (&["tif", "tiff"], |head| {
        head.starts_with(b"II*\0") || head.starts_with(b"MM\0*")
    }),
    (
        &["heic", "heif", "avif", "mp4", "m4a", "m4v", "mov", "3gp"],
        is_iso_media,
    ),
    (&["mp3"], |head| {
        matches!(
            head,
            [b'I', b'D', b'3', 2..=4, ..] | [0xff, 0xe2..=0xfb, ..]
        )
    }),
    (&["wav"], |head| is_riff(head, b"WAVE")),
    (&["avi"], |head| is_riff(head, b"AVI ")),
    (&["flac"], |head| head.starts_with(b"fLaC")),
    (&["ogg", "oga", "ogv", "opus"], |head| {
        head.starts_with(b"OggS\0")
    }),
    (&["mkv", "webm"], |head| {
        head.starts_with(b"\x1a\x45\xdf\xa3")
    }),
];

/// Whether a name ends in the extension of a passive type.
pub(crate) fn has_passive_name(name: &str) -> bool {
    signature_for(Path::new(name)).is_some()
}

/// Whether `path` is a regular file whose name and first bytes are those of one passive type. Blocks.
pub(crate) fn is_passive(path: &Path) -> bool {
    let is_regular = fs::symlink_metadata(path).is_ok_and(|metadata| metadata.is_file());
    let Some(signature) = signature_for(path).filter(|_| is_regular) else {
        return false;
    };
    let mut head = Vec::new();
    let read = File::open(path).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut head));
    read.is_ok() && signature(&head)
}

fn signature_for(path: &Path) -> Option<Signature> {
    let extension = path.extension()?.to_str()?.to_ascii_lowercase();
    let found = TYPES
        .iter()
        .find(|(extensions, _)| extensions.contains(&extension.as_str()));
    found.map(|(_, signature)| *signature)
}

fn is_riff(head: &[u8], form: &[u8]) -> bool {
    head.starts_with(b"RIFF") && head.get(8..12) == Some(form)
}

/// The size of the first box is small, which leaves no room for `#!` or `MZ` before its type.
fn is_iso_media(head: &[u8]) -> bool {
    head.starts_with(&[0, 0]) && head.get(4..8) == Some(b"ftyp")
}

/// A ZIP file that begins with a part of an Office document, without the field that marks a JAR.
fn is_office_document(head: &[u8]) -> bool {
    const PARTS: [&[u8]; 6] = [
        b"[Content_Types].xml",
        b"_rels/",
        b"docProps/",
        b"word/",
        b"xl/",
        b"ppt/",
    ];
    let Some([b'P', b'K', 3, 4, .., low, high, _, _]) = head.get(..30) else {
        return false;
    };
    let name_bytes = usize::from(u16::from_le_bytes([*low, *high]));
    let Some((name, extra)) = head[30..].split_at_checked(name_bytes) else {
        return false;
    };
    PARTS.iter().any(|part| name.starts_with(part)) && !extra.starts_with(b"\xfe\xca")
}

/// Text has no signature, so this excludes what would be taken for a script, a launcher, a playlist
/// or a page.
fn is_plain_text(head: &[u8]) -> bool {
    let text = head
        .strip_prefix("\u{feff}".as_bytes())
        .unwrap_or(head)
        .trim_ascii_start();
    let is_tag = |pair: &[u8]| matches!(pair, [b'<', b'!' | b'?' | b'a'..=b'z' | b'A'..=b'Z']);
    let is_control = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    let starts = [&b"#!"[..], b"#EXT", b"[", b"{\\", b"%", b"MZ", b"@"];
    !starts.iter().any(|start| text.starts_with(start))
        && !text.windows(2).any(is_tag)
        && !text.windows(14).any(|part| part == b"[Desktop Entry")
        && !text.iter().any(is_control)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PDF: &[u8] = b"%PDF-1.7\n";
    const SCRIPT: &[u8] = b"#!/bin/sh\nid\n";
    const PAGE: &[u8] = b"Dear customer,\n<html><script>alert(1)</script>";

    fn zip(first_name: &str, extra: &[u8]) -> Vec<u8> {
        let lengths = [first_name.len() as u8, 0, extra.len() as u8, 0];
        [
            b"PK\x03\x04",
            &[0; 22][..],
            &lengths,
            first_name.as_bytes(),
            extra,
        ]
        .concat()
    }

    fn opens(name: &str, bytes: &[u8]) -> bool {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(name);
        fs::write(&path, bytes).unwrap();
        is_passive(&path)
    }

    #[test]
    fn documents_images_audio_and_video_are_passive() {
        for (name, bytes) in [
            ("Ticket.PDF", PDF),
            ("setup.exe.pdf", PDF),
            ("notes.txt", "\u{feff}Größe: 1 < 2\r\n\tok".as_bytes()),
            ("letter.docx", &zip("[Content_Types].xml", b"")),
            ("sums.xlsx", &zip("_rels/.rels", b"")),
            ("tower.jpg", include_bytes!("photo/samples/located.jpg")),
            ("tower.png", include_bytes!("photo/samples/located.png")),
            ("tower.webp", include_bytes!("photo/samples/located.webp")),
            ("tower.heic", include_bytes!("photo/samples/located.heic")),
            ("tower.tiff", include_bytes!("photo/samples/located.tiff")),
            ("song.mp3", b"ID3\x04\0"),
            ("clip.mov", b"\0\0\0\x14ftypqt  "),
        ] {
            assert!(has_passive_name(name) && opens(name, bytes), "{name}");
        }
    }

    #[test]
    fn other_names_are_not_passive_whatever_the_contents() {
        let extensions =
            "exe desktop lnk html svg xml sh js jar docm xlsm doc odt rtf csv m3u pls zip";
        let names = extensions
            .split(' ')
            .map(|extension| format!("invoice.pdf.{extension}"));
        for name in names.chain(["pdf", ".pdf", "invoice.pdf "].map(str::to_owned)) {
            assert!(!has_passive_name(&name), "{name}");
        }
        assert!(!opens("invoice.pdf.exe", PDF));
    }

    #[test]
    fn no_passive_name_lets_active_contents_through() {
        let active = [
            SCRIPT,
            PAGE,
            b"<svg xmlns='http://www.w3.org/2000/svg'/>",
            b"# Hello\n[Desktop Entry]\nExec=id",
            b"#EXTM3U\nhttp://example.org/a",
            b"MZ\x90\0",
            b"\x7fELF\x02",
            b"#!/bftyp",
            &zip("META-INF/MANIFEST.MF", b""),
            &zip("word/a", b"\xfe\xca\0\0"),
        ];
        for extension in TYPES.iter().flat_map(|(extensions, _)| *extensions) {
            for bytes in active {
                assert!(
                    !opens(&format!("a.{extension}"), bytes),
                    "{extension} {bytes:?}"
                );
            }
        }
    }

    #[cfg(unix)]
    #[test]
    fn links_and_folders_are_not_passive() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        fs::write(path("program"), PDF).unwrap();
        std::os::unix::fs::symlink(path("program"), path("link.pdf")).unwrap();
        fs::create_dir(path("folder.pdf")).unwrap();
        assert!(!is_passive(&path("link.pdf")) && !is_passive(&path("folder.pdf")));
    }
}
