//! Keeps `docs/errors.md` in step with the table.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use super::ErrorCode;

const INTRODUCTION: &str = "\
<!-- Generated from client/src/error/table.rs by `make bindings`. Do not edit. -->

# Error codes

An error of [the local API](wire/local-api.md#errors) has a `code`, often a `reason`, and `args`.
The [command line](cli.md#json-output) reports it with a script code and an
[exit status](cli.md#exit-codes). All of these are stable, but a release can add codes and reasons.

- A row without a code belongs to the code above it. A code's first row also applies if the reason
  is absent or not listed.
- An error has only those of its code's arguments that apply. `kind` and `part` are fixed words that
  say why and where. `system` is a message of the operating system or a library, for people.
- The English sentences are `error-CODE` and `error-CODE-DETAIL` in [en.ftl](../locales/en.ftl),
  where `DETAIL` is the `part`, the `kind` or the reason. The command line's own advice, and the
  errors that only it has, are `error-SCRIPT-CODE` in [cli/en.ftl](../locales/cli/en.ftl).

| Code | Arguments | Reasons | Script code | Exit |
|---|---|---|---|--:|
";

fn reference() -> String {
    let list = |names: &[&str]| {
        let names = Vec::from_iter(names.iter().map(|name| format!("`{name}`")));
        names.join(", ")
    };
    let mut page = INTRODUCTION.to_owned();
    for (code, arguments) in ErrorCode::ALL {
        let mut start = format!("| `{code}` | {} |", list(arguments));
        for row in code.rows() {
            let (reasons, script_code, exit) = (list(row.reasons), row.script_code, row.exit as u8);
            page += &format!("{start} {reasons} | `{script_code}` | {exit} |\n");
            "| | |".clone_into(&mut start);
        }
    }
    page.replace("|  ", "| ")
}

/// `make bindings` selects this test by the word "bindings" in its name.
#[test]
fn reference_matches_what_make_bindings_writes() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/errors.md");
    if std::env::var_os("SEALPOST_WRITE_BINDINGS").is_some() {
        fs::write(&path, reference()).unwrap();
    }
    let is_current = fs::read_to_string(path).unwrap() == reference();
    assert!(is_current, "docs/errors.md is stale: run `make bindings`");
}

#[test]
fn each_row_can_be_reached() {
    for (code, _) in ErrorCode::ALL {
        let mut seen = BTreeSet::new();
        for (index, row) in code.rows().iter().enumerate() {
            assert!(index == 0 || !row.reasons.is_empty(), "{code}: {row:?}");
            for reason in row.reasons {
                assert!(seen.insert(reason), "{code} lists {reason} twice");
            }
        }
    }
}
