//! The settings of the dmg, which only a Mac can build.

use sealpost_tests::fixtures::program::workspace_folder;

fn read(path: &str) -> String {
    std::fs::read_to_string(workspace_folder().join(path)).expect("a file of the repository")
}

fn major_version_after(text: &str, prefix: &str) -> u32 {
    let (_, rest) = text.split_once(prefix).expect("the setting is there");
    let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
    digits.parse().expect("a version")
}

#[test]
fn oldest_macos_ships_the_safari_that_the_page_is_built_for() {
    let safari = major_version_after(&read("ui/vite.config.ts"), "\"safari");
    let macos = major_version_after(&read("tauri.conf.json"), "\"minimumSystemVersion\": \"");
    // macOS 11 to 15 came with Safari 14 to 18. From 26 on, both have the same number.
    let shipped = if macos < 26 { macos + 3 } else { macos };
    assert!(shipped >= safari, "macOS {macos} lacks Safari {safari}");
}

#[test]
fn dmg_is_built_and_uploaded_for_both_processors() {
    let workflow = read(".github/workflows/package.yml");
    let lines: Vec<&str> = workflow
        .lines()
        .filter(|line| line.contains("dmg"))
        .collect();
    assert!(!lines.is_empty());
    for line in lines {
        assert!(line.contains("universal-apple-darwin"), "{line}");
    }
}
