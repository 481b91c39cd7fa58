use super::*;

#[test]
fn ordinary_names_stay_as_they_are() {
    for name in [
        "report (final).tar.gz",
        ".gitignore",
        "Zoë's 台所.pdf",
        "דוח.pdf",
        "می\u{200c}خواهم.txt",
        "👩\u{200d}💻 ❤\u{fe0f}.png",
        "Screenshot at 9.41.00\u{202f}AM.png",
        "console.log",
        "COM10",
    ] {
        assert_eq!(safe_name(name), name);
    }
}

#[test]
fn dangerous_names_are_made_harmless() {
    for (raw, safe) in [
        ("..", "_"),
        ("../../.ssh/id", ".._.._.ssh_id"),
        ("/etc/passwd", "_etc_passwd"),
        ("C:\\Windows\\a.dll", "C__Windows_a.dll"),
        ("a.txt:stream", "a.txt_stream"),
        ("nul", "_nul"),
        ("Com¹ .txt", "_Com¹ .txt"),
        ("photo\u{202e}gpj.exe", "photogpj.exe"),
        ("a.pdf      \u{3164}   .exe", "a.pdf  .exe"),
        ("a.pdf  \u{2065}  \u{fff0}  \u{e0080}  .exe", "a.pdf  .exe"),
        ("a.exe. . ", "a.exe"),
        ("a.e\u{200d}xe", "a.exe"),
        ("\u{1b}[2J\0a\nb", "[2Ja b"),
        ("Zoe\u{308}", "Zoë"),
    ] {
        assert_eq!(safe_name(raw), safe);
    }
}

#[test]
fn a_long_name_keeps_its_extension() {
    let name = safe_name(&format!("{}.exe", "é".repeat(300)));
    assert_eq!(name, format!("{}.exe", "é".repeat(125)));
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn safe_name_returns_one_path_component_and_is_idempotent(
        raw in "(con|[ .a/\\\\:\u{200d}\u{200c}\u{202e}\u{301}\u{a0}é\n]|\\PC){0,12}(a{240})?[ .a\u{301}]{0,40}",
    ) {
        let name = safe_name(&raw);
        prop_assert!((1..=FILE_NAME_BYTES_MAX).contains(&name.len()));
        let forbidden = ['/', '\\', ':', '\n', '\u{202e}'];
        prop_assert!(!name.contains(forbidden) && !name.ends_with(['.', ' ']));
        prop_assert_eq!(safe_name(&name), name);
    }
}
