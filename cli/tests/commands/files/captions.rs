//! A file's name never becomes a caption by accident.

use super::{Pair, stdout};

#[test]
fn only_a_caption_that_looks_like_a_second_match_is_refused() {
    let pair = Pair::new();
    for name in ["a.pdf", "b.pdf", "old/b.pdf"] {
        pair.file(name, name);
    }
    let send = |arguments: &[&str]| {
        let mut command = pair.command("host", &["send", "--wait", "120"]);
        command.args(arguments).output().unwrap()
    };
    assert_eq!(send(&["--file", "a.pdf", "b.pdf"]).status.code(), Some(2));
    stdout(send(&["--files", "a.pdf", "b.pdf", "--file", "old", "All"]));
    assert_eq!(pair.succeed("host", &["messages"]).len(), 1);
    let listed = pair.succeed("guest", &["files"]);
    assert_eq!(listed[0]["item_count"], 3);
    assert_eq!(listed[0]["caption"], "All");
}
