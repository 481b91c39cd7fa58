//! Reads JSON declarations and codes from a version's source, for what no scenario can produce.
//!
//! This is text matching on formatted code, not a Rust parser. `json` checks that it finds
//! everything that the scenarios do produce.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use sealpost_tests::fixtures::program::Program;

use crate::version::Version;

/// The workspace's Rust code in a version's programs, without comments and test modules.
pub(crate) struct Source {
    /// The code of the command line's own package.
    cli: String,
    /// All of it, wherever a refactoring has moved things.
    all: String,
}

impl Source {
    /// Takes the list of files from the dep-info files that cargo writes beside the programs.
    pub(crate) fn of(version: Version) -> Self {
        let mut paths = BTreeSet::new();
        for program in [Program::Client, Program::Relay] {
            let dep_info = fs::read_to_string(version.program(program).with_extension("d"));
            let dep_info = dep_info.unwrap().replace("\\ ", "\0");
            let listed = dep_info.split_whitespace().filter(|it| it.ends_with(".rs"));
            // This generated file has no codes, and is gone once the build directory is cleaned.
            let listed = listed.filter(|it| !it.ends_with("page_files.rs"));
            paths.extend(listed.map(|path| path.replace('\0', " ")));
        }
        let (mut cli, mut all) = (String::new(), String::new());
        for path in paths {
            let text = fs::read_to_string(&path).unwrap();
            let text = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
            let lines = text.split_inclusive('\n');
            let code: String = lines.filter(|it| !it.trim().starts_with("//")).collect();
            all.push_str(&code);
            if path.contains("/cli/src/") {
                cli.push_str(&code);
            }
        }
        Self { cli, all }
    }

    /// The JSON types and fields that the command line declares, as `type` and `type.field`.
    pub(crate) fn cli_paths(&self) -> BTreeSet<String> {
        json_paths(&self.cli, declarations(&self.all).0)
    }

    /// The same for all code in the programs.
    pub(crate) fn all_paths(&self) -> BTreeSet<String> {
        &json_paths(&self.all, Structs::new()) | &self.cli_paths()
    }

    /// Error, note and question codes, the results of `code` methods, and environment variables.
    pub(crate) fn codes(&self) -> BTreeSet<&str> {
        let in_cli = literals(&self.cli).filter(|(before, word, after)| {
            let is_kebab_case = word.split('-').count() > 1 && !word.split('-').any(str::is_empty);
            is_kebab_case || before.ends_with("code: ") || exit_name(after).is_some()
        });
        let methods = self.all.split(" fn code(").skip(1);
        let methods = methods.flat_map(|rest| literals(rest.split("\n    }").next().unwrap()));
        let variables = literals(&self.all)
            .filter(|(_, word, _)| word.starts_with("SEALPOST_") || word.starts_with("TRUESEAL_"));
        let all = in_cli.chain(methods).chain(variables);
        all.map(|(_, word, _)| word).collect()
    }

    pub(crate) fn has_literal(&self, word: &str) -> bool {
        self.all.contains(&format!("\"{word}\""))
    }

    /// The numbers of the variants of `Exit`.
    pub(crate) fn exit_codes(&self) -> BTreeMap<&str, i32> {
        let body = self.all.split(" enum Exit {").nth(1).unwrap_or_default();
        let variants = body.split('}').next().unwrap().split(',');
        let variants = variants.filter_map(|variant| variant.trim().split_once(" = "));
        let numbers = variants.map(|(name, number)| (name, number.parse().unwrap()));
        numbers.collect()
    }

    /// The exit codes of the error codes that are written as `"code", Exit::Name`.
    pub(crate) fn exit_codes_of_errors(&self) -> BTreeMap<&str, BTreeSet<i32>> {
        let numbers = self.exit_codes();
        let mut errors = BTreeMap::<_, BTreeSet<_>>::new();
        for (_, code, after) in literals(&self.all) {
            if let Some(number) = exit_name(after).and_then(|name| numbers.get(name)) {
                errors.entry(code).or_default().insert(*number);
            }
        }
        errors
    }
}

/// The string literals that are one identifier-like word, with the text before and after each.
fn literals(code: &str) -> impl Iterator<Item = (&str, &str, &str)> {
    let parts: Vec<_> = code.split('"').collect();
    let is_word = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_alphabetic())
            && text.chars().all(|c| is_identifier(c) || "-.".contains(c))
    };
    let found = parts.windows(3).filter(|parts| is_word(parts[1]));
    let found: Vec<_> = found.map(|parts| (parts[0], parts[1], parts[2])).collect();
    found.into_iter()
}

fn exit_name(after_literal: &str) -> Option<&str> {
    let rest = after_literal.strip_prefix(',')?.trim_start();
    identifiers(rest.strip_prefix("Exit::")?).next()
}

const fn is_identifier(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

fn identifiers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_identifier(c))
        .filter(|it| !it.is_empty())
}

/// A field or a variant.
struct Member<'a> {
    attributes: &'a str,
    name: &'a str,
    /// A field's type, or a variant's fields.
    rest: &'a str,
}

impl Member<'_> {
    fn json_name(&self) -> String {
        let renamed = self.attributes.split("rename = \"").nth(1);
        let renamed = renamed.and_then(|rest| rest.split('"').next());
        renamed.map_or_else(|| snake_case(self.name), str::to_owned)
    }
}

fn snake_case(name: &str) -> String {
    let mut result = String::new();
    for c in name.chars() {
        if c.is_ascii_uppercase() && !result.is_empty() {
            result.push('_');
        }
        result.push(c.to_ascii_lowercase());
    }
    result
}

/// Splits the text between an item's braces at the commas that are outside all brackets.
fn members(body: &str) -> Vec<Member<'_>> {
    let mut depth = 0;
    let parts = body.split(|c| {
        depth += i32::from("([{<".contains(c)) - i32::from(")]}>".contains(c));
        c == ',' && depth == 0
    });
    parts.filter_map(member).collect()
}

fn member(text: &str) -> Option<Member<'_>> {
    let mut rest = text.trim();
    while rest.starts_with("#[") {
        rest = rest.split_once(']')?.1.trim_start();
    }
    let attributes = text.trim().strip_suffix(rest)?;
    for prefix in ["pub(crate) ", "pub(super) ", "pub ", "r#"] {
        rest = rest.strip_prefix(prefix).unwrap_or(rest);
    }
    let name = identifiers(rest).next()?;
    Some(Member {
        attributes,
        name,
        rest: rest.strip_prefix(name)?.trim_start(),
    })
}

/// The bodies of the structs that derive `Serialize`, by name.
type Structs<'a> = BTreeMap<&'a str, &'a str>;

/// The structs in `code`, and the JSON types that it declares, each with its fields or its struct.
fn declarations(code: &str) -> (Structs<'_>, Vec<(String, &str)>) {
    let (mut structs, mut types) = (Structs::new(), Vec::new());
    for item in code.split("\n#[derive(").skip(1) {
        let Some((head, rest)) = item.split_once(" {\n") else {
            continue;
        };
        if !identifiers(head).any(|word| word == "Serialize") {
            continue;
        }
        let body = rest.split("\n}").next().unwrap();
        let is_tagged = head.contains("tag = \"type\"");
        if let Some(name) = identifiers(head).skip_while(|it| *it != "struct").nth(1) {
            structs.insert(name, body);
            if is_tagged {
                let item = Member {
                    attributes: head,
                    name,
                    rest: body,
                };
                types.push((item.json_name(), name));
            } else if body.contains("r#type:") {
                // It sets its own `type`: `NoteObject` is `note`.
                let kind = snake_case(name.trim_end_matches("Object"));
                types.push((kind.replace("failure", "error"), name));
            }
        } else if is_tagged {
            let variants = members(body).into_iter();
            let variants = variants.filter(|variant| !variant.attributes.contains("untagged"));
            types.extend(variants.map(|variant| (variant.json_name(), variant.rest)));
        }
    }
    (structs, types)
}

/// The types that `code` declares and their fields, which may use the `structs` of other code.
fn json_paths<'a>(code: &'a str, mut structs: Structs<'a>) -> BTreeSet<String> {
    let (own, types) = declarations(code);
    structs.extend(own);
    let mut paths = BTreeSet::new();
    for (kind, rest) in types {
        let inline = rest
            .strip_prefix('{')
            .and_then(|rest| rest.strip_suffix('}'));
        let body = inline.unwrap_or_else(|| nested(rest, &structs));
        add_fields(&kind, body, &structs, &mut paths);
    }
    paths
}

/// The body of the struct that a type mentions; empty if there is none.
fn nested<'a>(type_text: &str, structs: &Structs<'a>) -> &'a str {
    let found = identifiers(type_text).find_map(|name| structs.get(name));
    found.copied().unwrap_or_default()
}

fn add_fields(path: &str, body: &str, structs: &Structs<'_>, paths: &mut BTreeSet<String>) {
    paths.insert(path.to_owned());
    for field in members(body) {
        let body = nested(field.rest, structs);
        if field.attributes.contains("flatten") {
            add_fields(path, body, structs, paths);
        } else if !field.attributes.contains("serde(skip)") && field.name != "type" {
            add_fields(
                &format!("{path}.{}", field.json_name()),
                body,
                structs,
                paths,
            );
        }
    }
}
