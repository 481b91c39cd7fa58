//! The imports between the top-level modules of a crate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use sealpost_tests::fixtures::program::workspace_folder;

use super::{code_of, files_below, names, shown, test_modules_of};

/// For each module, the first names of its paths that start with `crate::`.
type Imports = BTreeMap<String, BTreeSet<String>>;

/// The engine's modules, from the top layer down, as in `ARCHITECTURE.md`.
const ENGINE_LAYERS: [&[&str]; 7] = [
    &["fuzzing"],
    &["transfer", "backup", "export", "discovery", "doctor"],
    &["group", "link", "wormhole"],
    &["profile"],
    &["actor", "db", "net", "keys"],
    &["os"],
    &["core", "macros"],
];

#[test]
fn relay_and_engine_modules_have_no_import_cycle() {
    for (folder, user, used) in [
        ("relay/src", "relay", "store"),
        ("engine/src", "group", "db"),
    ] {
        let imports = imports_in(folder);
        assert!(imports[user].contains(used));
        let cyclic = in_or_above_a_cycle(imports);
        assert!(
            cyclic.is_empty(),
            "move what both sides of the cycle need into the lower module: {cyclic:#?}"
        );
    }
}

#[test]
fn engine_modules_import_nothing_from_a_higher_layer() {
    // A re-export such as `crate::Engine` would hide its module, so it is refused too.
    let layer = |name: &str| {
        let found = ENGINE_LAYERS.iter().position(|layer| layer.contains(&name));
        found.unwrap_or_else(|| panic!("`crate::{name}` is not a module in ENGINE_LAYERS"))
    };
    for (module, used) in imports_in("engine/src") {
        let own_layer = layer(&module);
        for other in used {
            assert!(layer(&other) >= own_layer, "{module} imports {other}");
        }
    }
}

#[test]
fn engine_and_client_decode_bodies_in_one_way() {
    let partial_decoders = [
        "Action::of_body",
        "AppMessage::decode",
        "Attributes::of_body",
        "ControlMessage::decode",
        "FileOffer::of_body",
        "HistoryNotice::of_body",
        "ReceiptMessage::of_body",
    ];
    for file in ["engine/src", "client/src"]
        .into_iter()
        .flat_map(product_files)
    {
        let code = code_of(&file);
        let found = partial_decoders.iter().find(|name| names(&code, name));
        assert_eq!(found, None, "use Body::decode in {}", shown(&file));
    }
}

/// What is left after repeatedly removing a module that imports none of the others.
fn in_or_above_a_cycle(mut imports: Imports) -> Imports {
    while let Some(leaf) = imports.iter().find_map(|(module, used)| {
        let is_leaf = used
            .iter()
            .all(|one| one == module || !imports.contains_key(one));
        is_leaf.then(|| module.clone())
    }) {
        imports.remove(&leaf);
    }
    imports
}

fn imports_in(folder: &str) -> Imports {
    let root = workspace_folder().join(folder);
    let mut imports = Imports::new();
    for file in product_files(folder) {
        let stem = file.with_extension("");
        if let Some(module) = stem.iter().nth(root.iter().count())
            && module != "lib"
        {
            let used = imports.entry(module.display().to_string()).or_default();
            used.extend(imported_modules(&code_of(&file)));
        }
    }
    imports
}

fn product_files(folder: &str) -> Vec<PathBuf> {
    let mut files = files_below(folder, &["rs"]);
    let tests: Vec<_> = files
        .iter()
        .flat_map(|file| test_modules_of(file))
        .collect();
    files.retain(|file| {
        let stem = file.with_extension("");
        !tests.iter().any(|module| stem.starts_with(module))
    });
    files
}

/// The first name of every path that starts with `crate::`.
fn imported_modules(code: &str) -> impl Iterator<Item = String> {
    let is_part = |c: &char| c.is_alphanumeric() || *c == '_';
    let paths = code.split("crate::").skip(1);
    paths.map(move |path| path.chars().take_while(is_part).collect())
}
