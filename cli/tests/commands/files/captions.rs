//! A file's name never becomes a caption by accident.

use super::{Pair, stdout};

#[test]
fn only_a_caption_that_looks_like_a_second_match_is_refused() {
    let pair = Pair::new();
    for name in ["a.pdf", "b.pdf", "b.txt", "old/b.pdf"] {
        pair.file(name, name);
    }
    let send = |arguments: &[&str]| {
        let mut command = pair.command("host", &["send", "--wait", "120"]);
        command.args(arguments).output().unwrap()
    };
    let refused: [&[&str]; 5] = [
        &["--file", "a.pdf", "b.pdf"],
        &["--file", &pair.text("a.pdf"), &pair.text("b.pdf")],
        &["--file", "a.pdf", "one", "--caption", "two"],
        &["--files", "-", "--name", "a", "--caption", "-"],
        &["--caption", "without files"],
    ];
    for arguments in refused {
        assert_eq!(send(arguments).status.code(), Some(2), "{arguments:?}");
    }
    assert!(pair.succeed("host", &["messages"]).is_empty());

    let accepted: [(&[&str], u64); 7] = [
        (&["--file", "a.pdf", "a.pdf"], 1),
        (&["--file", "a.pdf", "missing.pdf"], 1),
        (&["--file", "a.pdf", "b.txt"], 1),
        (&["--file", "a.pdf", "old/b.pdf"], 1),
        (&["--file", "a.pdf", "--caption", "b.pdf"], 1),
        (&["--files", "a.pdf", "b.pdf", "--caption", "Both"], 2),
        (&["--files", "a.pdf", "b.pdf", "--file", "old", "All"], 3),
    ];
    for (arguments, items) in accepted {
        stdout(send(arguments));
        let newest = pair.succeed("guest", &["files"]).pop().unwrap();
        assert_eq!(newest["item_count"], items, "{arguments:?}");
        assert_eq!(newest["caption"], *arguments.last().unwrap());
    }
}
