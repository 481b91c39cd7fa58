//! Reading saved files back.

use super::*;
use crate::os::home::MovedHome;

fn saved_sample(destination: &Destination) -> SavedFiles {
    let items = save_from(destination, &sample(), 0);
    let saved = SavedFiles::new(destination.folder.clone(), items, portable(sample()));
    SavedFiles::decode(&saved.encode(), &MovedHome::default()).unwrap()
}

#[test]
fn saved_files_are_read_under_the_names_that_they_got() {
    let (_root, destination) = destination();
    fs::write(destination.folder.join("single"), "xx").unwrap();
    let saved = saved_sample(&destination);
    assert_eq!(saved.listing(), &sample());
    for start in 0..CONTENT.len() {
        for end in start..=CONTENT.len() {
            let mut buffer = vec![0; end - start];
            saved.read_at(start as u64, &mut buffer).unwrap();
            assert_eq!(buffer, CONTENT[start..end]);
        }
    }
    saved.read_at(9, &mut [0; 2]).unwrap_err();
}

#[test]
fn saved_file_that_was_removed_resized_or_replaced_is_not_read() {
    type Replace = fn(&Path) -> io::Result<()>;
    let replacements: &[Replace] = &[
        |_| Ok(()),
        |path| fs::write(path, "56789"),
        #[cfg(unix)]
        |path| std::os::unix::fs::symlink("moved", path),
        #[cfg(target_os = "linux")]
        |path| {
            Ok(rustix::fs::mkfifoat(
                rustix::fs::CWD,
                path,
                rustix::fs::Mode::RWXU,
            )?)
        },
    ];
    for replace in replacements {
        for path in ["top", "top/sub", "top/sub/x"] {
            let (_root, destination) = destination();
            let (saved, path) = (saved_sample(&destination), destination.folder.join(path));
            fs::rename(&path, path.with_file_name("moved")).unwrap();
            replace(&path).unwrap();
            saved.read_at(5, &mut [0; 4]).unwrap_err();
        }
    }
}
