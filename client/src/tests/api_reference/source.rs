//! Reads the API's methods and the JSON shapes of their types from the client's source files.
//!
//! The `ts-rs` definitions can't serve here, because they omit the types and fields that only the
//! socket uses. The parser relies on rustfmt's layout and rejects serde options that it doesn't know.

use std::collections::BTreeMap;
use std::fs;
use std::mem::take;
use std::path::Path;

const KNOWN_OPTIONS: &[&str] = &[
    "default",
    "flatten",
    "rename",
    "rename_all",
    "rename_all_fields",
    "skip_serializing_if",
    "tag",
    "untagged",
];

/// A row of the table in `api.rs`. The types are Rust source text.
pub(in crate::tests) struct Method {
    pub(in crate::tests) name: String,
    pub(in crate::tests) description: String,
    pub(in crate::tests) parameters: Option<String>,
    pub(in crate::tests) result: String,
    pub(in crate::tests) is_repeatable: bool,
}

/// A struct, an enum, a variant or a field.
#[derive(Default)]
pub(in crate::tests) struct Item {
    /// The Rust name of a type, or the JSON name of a variant or field.
    pub(in crate::tests) name: String,
    /// The Rust type of a field or of a newtype variant.
    pub(in crate::tests) rust_type: Option<String>,
    pub(in crate::tests) is_enum: bool,
    /// The fields or variants.
    pub(in crate::tests) children: Vec<Self>,
    /// The file that declares a type, relative to `client/src`.
    pub(in crate::tests) file: String,
    options: BTreeMap<String, String>,
}

impl Item {
    /// The value of a `#[serde(…)]` option, which is empty for a flag.
    pub(in crate::tests) fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    fn rename_children(&mut self, inherited_rule: Option<&str>) {
        let rule = |name: &str| self.options.get(name).map(String::as_str);
        for child in &mut self.children {
            child.name = match child.option("rename") {
                Some(name) => name.to_owned(),
                None => rename(&child.name, rule("rename_all").or(inherited_rule)),
            };
            child.rename_children(rule("rename_all_fields"));
        }
    }
}

/// The types by their Rust names.
pub(in crate::tests) type Types = BTreeMap<String, Item>;

pub(in crate::tests) fn methods() -> Vec<Method> {
    let (_, table) = include_str!("../../api.rs").split_once("\napi! {").unwrap();
    let (mut methods, mut comment, mut is_repeatable) = (Vec::new(), Vec::new(), true);
    for line in table.lines().map(str::trim) {
        if let Some(block) = line.strip_suffix(" => {") {
            is_repeatable = block == "true";
        } else if let Some(text) = line.strip_prefix("/// ") {
            comment.push(text);
        } else if !comment.is_empty() && line != "///" {
            let line = line.trim_start_matches("[wait_for_inbox] ");
            let (name, rest) = line.split_once('(').unwrap();
            let (parameters, rest) = rest.split_once(") -> ").unwrap();
            methods.push(Method {
                name: name.to_owned(),
                description: take(&mut comment).join(" "),
                parameters: parameters.split_once(": ").map(|(_, name)| name.to_owned()),
                result: rest.split_once(" = ").unwrap().0.to_owned(),
                is_repeatable,
            });
        }
    }
    methods
}

pub(in crate::tests) fn types() -> Types {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let views = fs::read_dir(folder.join("view")).unwrap();
    let views = views.map(|entry| format!("view/{}", entry.unwrap().file_name().display()));
    let others = ["error.rs", "view.rs", "window/view.rs"].map(str::to_owned);
    // A macro declares this type, so its source can't be parsed.
    let codes = crate::ErrorCode::ALL.iter().map(|(code, _)| Item {
        name: code.to_string(),
        ..Item::default()
    });
    let error_code = Item {
        name: "ErrorCode".into(),
        is_enum: true,
        children: codes.collect(),
        file: "error/table.rs".into(),
        ..Item::default()
    };
    let mut types = Types::from([(error_code.name.clone(), error_code)]);
    // Events have their own page, which isn't generated.
    let has_types = |file: &String| file.ends_with(".rs") && file != "view/event.rs";
    for file in views.chain(others).filter(has_types) {
        let text = fs::read_to_string(folder.join(&file)).unwrap();
        for declaration in text.split("\n#[derive(").skip(1) {
            let (derives, rest) = declaration.split_once(")]\n").unwrap();
            if derives.contains("Serialize") {
                let mut item = parse_item(&mut rest.lines().map(str::trim)).unwrap();
                item.rename_children(None);
                item.file.clone_from(&file);
                types.insert(item.name.clone(), item);
            }
        }
    }
    types
}

/// Parses the next item with its attributes and children. Returns `None` at a closing brace.
fn parse_item<'a>(lines: &mut impl Iterator<Item = &'a str>) -> Option<Item> {
    let mut item = Item::default();
    let line = loop {
        let line = lines.next().filter(|line| !line.starts_with('}'))?;
        if line.starts_with("#[") {
            let mut attribute = line.to_owned();
            while !attribute.ends_with(']') {
                attribute.push_str(lines.next()?);
            }
            item.options.extend(serde_options(&attribute));
        } else if !line.is_empty() && !line.starts_with("//") {
            break line.trim_end_matches(',');
        }
    };
    let newtype = || line.strip_suffix(')')?.split_once('(');
    let head = if let Some(head) = line.strip_suffix(" {") {
        item.is_enum = head.contains("enum ");
        item.children = std::iter::from_fn(|| parse_item(lines)).collect();
        head
    } else if let Some((head, rust_type)) = line.split_once(": ").or_else(newtype) {
        item.rust_type = Some(rust_type.to_owned());
        head
    } else {
        line
    };
    item.name = head.rsplit(' ').next()?.to_owned();
    Some(item)
}

fn serde_options(attribute: &str) -> Vec<(String, String)> {
    let Some(options) = attribute.strip_prefix("#[serde(") else {
        return Vec::new();
    };
    let options = options.trim_end_matches(")]").split(',').map(str::trim);
    let options = options.map(|option| {
        let (name, value) = option.split_once(" = ").unwrap_or((option, ""));
        assert!(KNOWN_OPTIONS.contains(&name), "unsupported: {attribute}");
        (name.to_owned(), value.trim_matches('"').to_owned())
    });
    options.collect()
}

/// Applies a serde renaming rule to the name of a field or variant.
fn rename(name: &str, rule: Option<&str>) -> String {
    let Some(rule) = rule else {
        return name.to_owned();
    };
    let (mut renamed, mut follows_underscore) = (String::new(), false);
    for letter in name.chars() {
        let starts_word = !renamed.is_empty() && (follows_underscore || letter.is_uppercase());
        follows_underscore = letter == '_';
        match rule {
            _ if letter == '_' => {}
            "camelCase" if starts_word => renamed.push(letter.to_ascii_uppercase()),
            "kebab-case" if starts_word => renamed.extend(['-', letter.to_ascii_lowercase()]),
            "camelCase" | "kebab-case" => renamed.push(letter.to_ascii_lowercase()),
            _ => panic!("unsupported renaming rule: {rule}"),
        }
    }
    renamed
}
