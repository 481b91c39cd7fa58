//! Keeps the reference in `docs/api/` in step with `api.rs` and its types.
//!
//! With `SEALPOST_WRITE_BINDINGS=1` (`make bindings`), the pages are rewritten before the comparison.

mod pages;
pub(super) mod source;

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use self::pages::{inner, is_optional};
use self::source::{Item, Types};
use crate::api::echo_params;
use crate::api::session::Session;

/// `make bindings` selects this test by the word "bindings" in its name.
#[test]
fn pages_match_what_make_bindings_writes() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/api");
    for (name, text) in pages::render(&source::methods(), &source::types()) {
        let path = folder.join(name);
        if std::env::var_os("SEALPOST_WRITE_BINDINGS").is_some() {
            fs::write(&path, &text).unwrap();
        }
        let is_current = fs::read_to_string(path).unwrap() == text;
        assert!(is_current, "docs/api/{name} is stale: run `make bindings`");
    }
}

#[test]
fn every_method_is_listed() {
    let names = source::methods().into_iter().map(|method| method.name);
    let mut declared = Vec::new();
    Session::visit_commands(&mut declared);
    assert_eq!(Vec::from_iter(names), declared);
}

/// Checks the parser against serde: the names, the types, and which parameters are optional.
#[test]
fn documented_parameters_are_those_that_serde_accepts() {
    let types = source::types();
    for method in source::methods() {
        let (name, Some(rust_type)) = (&method.name, &method.parameters) else {
            continue;
        };
        let all = sample(&types, rust_type);
        assert_eq!(echo_params(name, all.clone()).unwrap(), all, "{name}");
        for field in &types[rust_type].children {
            let mut others = all.as_object().unwrap().clone();
            if field.rust_type.is_some() && others.remove(&field.name).is_some() {
                let is_accepted = echo_params(name, others.into()).is_ok();
                assert_eq!(is_accepted, is_optional(field), "{name}: {}", field.name);
            }
        }
    }
}

/// A JSON value of this type, with every field set and the first variant of each enum.
pub(super) fn sample(types: &Types, rust_type: &str) -> Value {
    if let Some(element) = inner(rust_type, "Vec") {
        return json!([sample(types, element)]);
    }
    if let Some(value) = inner(rust_type, "Option") {
        return sample(types, value);
    }
    let item = match (rust_type, types.get(rust_type)) {
        (_, Some(item)) if item.is_enum => item,
        (_, Some(item)) => return sample_fields(types, item),
        ("bool", _) => return json!(true),
        ("String", _) => return json!("text"),
        _ => return json!(1),
    };
    let variant = &item.children[0];
    let mut value = match &variant.rust_type {
        Some(content) => sample(types, content),
        None => sample_fields(types, variant),
    };
    match item.option("tag") {
        Some(tag) => value[tag] = json!(variant.name),
        None if item.option("untagged").is_none() => value = json!(variant.name),
        None => {}
    }
    value
}

fn sample_fields(types: &Types, item: &Item) -> Value {
    let mut object = serde_json::Map::new();
    for field in &item.children {
        match sample(types, field.rust_type.as_ref().unwrap()) {
            Value::Object(fields) if field.option("flatten").is_some() => object.extend(fields),
            value => drop(object.insert(field.name.clone(), value)),
        }
    }
    object.into()
}
