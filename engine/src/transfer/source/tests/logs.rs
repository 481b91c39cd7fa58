//! Files that grow while they are sent.

use super::*;

const LINE: &[u8] = b"a line of a log\n";

/// A log of two and a half blocks, and its source as it is after a restart.
fn scanned_log(path: &Path) -> (Vec<u8>, Source) {
    let content = LINE.repeat(growth::BLOCK_BYTES as usize * 5 / 2 / LINE.len());
    fs::write(path, &content).unwrap();
    let (source, _) = Source::scan_for_sending(vec![item(path)], false).unwrap();
    (
        content,
        Source::decode(&source.encode().unwrap(), &MovedHome::default()).unwrap(),
    )
}

#[test]
fn grown_log_is_read_at_its_scanned_length() {
    let folder = tempdir().unwrap();
    let path = folder.path().join("messages");
    let (content, source) = scanned_log(&path);
    fs::write(&path, [&content[..], LINE].concat()).unwrap();
    for start in [0, 7, content.len() / 2, content.len() - 1] {
        assert!(read(&source, start as u64, content.len() - start).unwrap() == content[start..]);
    }
}

#[test]
fn rewritten_file_does_not_pass_as_a_grown_log() {
    let folder = tempdir().unwrap();
    let path = folder.path().canonicalize().unwrap().join("messages");
    let (content, source) = scanned_log(&path);
    let rewritten = [0, content.len() / 2, content.len() - 1].map(|offset| {
        let mut longer = [&content[..], LINE].concat();
        longer[offset] = b'!';
        longer
    });
    for other in rewritten.into_iter().chain([LINE.to_vec()]) {
        fs::write(&path, other).unwrap();
        let error = read(&source, 0, content.len()).err();
        assert_eq!(error, Some(SourceError::Changed(path.clone())));
    }
}
