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

/// The client's modules, in the same way.
const CLIENT_LAYERS: [&[&str]; 8] = [
    &["window", "rpc"],
    &["api"],
    &["client"],
    &["phones", "codes", "backups", "network"],
    &["groups", "relay", "links", "wormholes"],
    &["context", "notification"],
    &["profile", "texts", "media"],
    &["view", "error", "runtime"],
];

#[test]
fn modules_have_no_import_cycle() {
    for (folder, user, used) in [
        ("relay/src", "relay", "store"),
        ("engine/src", "group", "db"),
        ("client/src", "groups", "context"),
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
fn modules_import_nothing_from_a_higher_layer() {
    for (folder, layers) in [
        ("engine/src", &ENGINE_LAYERS[..]),
        ("client/src", &CLIENT_LAYERS[..]),
    ] {
        // A re-export such as `crate::Error` would hide its module, so it is refused too.
        let layer = |name: &str| {
            let found = layers.iter().position(|layer| layer.contains(&name));
            found.unwrap_or_else(|| {
                panic!("`crate::{name}` is not a module in the layers of {folder}")
            })
        };
        for (module, used) in imports_in(folder) {
            let own_layer = layer(&module);
            for other in used {
                assert!(
                    layer(&other) >= own_layer,
                    "{folder}: {module} imports {other}"
                );
            }
        }
    }
}

#[test]
fn every_name_in_a_list_of_imports_is_seen() {
    let code = "use crate::{a::{x, y}, b,\n Error,\n}; fn f(_: crate::c::Z, _: u8) {}";
    assert_eq!(imported_modules(code), ["a", "b", "Error", "c"]);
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

/// The first name of every path that starts with `crate::`, also in a list such as `crate::{a, b}`.
fn imported_modules(code: &str) -> Vec<String> {
    let is_part = |c: &char| c.is_alphanumeric() || *c == '_';
    let paths = code.split("crate::").skip(1);
    paths
        .flat_map(|path| path.strip_prefix('{').map_or(vec![path], list_items))
        .map(|path| path.trim_start().chars().take_while(is_part).collect())
        .collect()
}

/// The items of a list, from after its opening brace. A nested list stays within its item.
fn list_items(list: &str) -> Vec<&str> {
    let mut depth = 1;
    let items = list.split(|c| {
        if depth > 0 {
            depth += i32::from(c == '{') - i32::from(c == '}');
        }
        depth == 0 || (depth == 1 && c == ',')
    });
    // Every character after the closing brace is a separator, and so yields only empty items.
    items.filter(|item| !item.trim().is_empty()).collect()
}
