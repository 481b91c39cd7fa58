//! Compares the pinned local API with today's reference, which `make bindings` generates.

mod scenario;
mod shape;

use std::collections::BTreeMap;

use regex::Regex;
use sealpost_tests::fixtures::program::workspace_folder;

use self::shape::{Direction, Shape};
use super::{assert_no_breaks, lines};
use crate::source_files::files;

/// Descriptions by name, in the reference's notation.
#[derive(Default)]
struct Api {
    /// The parameters and the result.
    methods: BTreeMap<String, [String; 2]>,
    events: BTreeMap<String, String>,
    types: BTreeMap<String, String>,
}

impl Api {
    fn pinned() -> Self {
        Self::from_lines(&lines("api.txt"))
    }

    fn from_lines(lines: &[impl AsRef<str>]) -> Self {
        let mut api = Self::default();
        for line in lines {
            let (kind, rest) = line.as_ref().split_once(' ').unwrap();
            let (name, text) = rest.split_once(' ').unwrap();
            let name = name.to_owned();
            match (kind, text.split_once(" -> ")) {
                ("method", Some((parameters, result))) => {
                    api.methods.insert(name, [parameters.into(), result.into()]);
                }
                ("event", None) => drop(api.events.insert(name, text.into())),
                ("type", None) => drop(api.types.insert(name, text.into())),
                _ => panic!("unknown line: {kind} {rest}"),
            }
        }
        api
    }

    /// Reads `docs/api`, which has no events.
    fn of_reference() -> Self {
        let link = Regex::new(r"\[(\w+)\]\([^)]*\)").unwrap();
        let mut api = Self::default();
        for path in files(&workspace_folder().join("docs/api"), &["md"]) {
            let page = std::fs::read_to_string(&path).unwrap();
            let page = link.replace_all(&page, "$1");
            if path.to_string_lossy().ends_with("types.md") {
                let sections = page.split("\n## ").skip(1);
                sections.for_each(|section| api.add_type(&section.replace('`', "")));
            } else {
                let rows = page.lines().filter(|line| line.starts_with("| `"));
                rows.for_each(|row| api.add_method(&row.replace('`', "")));
            }
        }
        api
    }

    fn add_type(&mut self, section: &str) {
        let (name, body) = section.split_once('\n').unwrap();
        let text = match body.trim().strip_prefix("One of ") {
            Some(alternatives) => alternatives.to_owned(),
            None => format!("{{{}}}", body.replace("\n- ", ", ")),
        };
        self.types.insert(name.to_owned(), text);
    }

    fn add_method(&mut self, row: &str) {
        let cells = Vec::from_iter(row.split('|').map(str::trim));
        let [_, name, _, parameters, result, _] = cells[..] else {
            panic!("unknown row: {row}");
        };
        let parameters = match parameters.starts_with('{') || parameters.starts_with("those of ") {
            true => parameters.replace("<br>", " "),
            false => format!("{{{}}}", parameters.replace("<br>", ", ")),
        };
        let name = name.trim_end_matches(" †").to_owned();
        self.methods.insert(name, [parameters, result.to_owned()]);
    }

    fn parameters(&self, method: &str) -> Shape {
        let [text, _] = &self.methods[method];
        match text.strip_prefix("those of ") {
            Some(other) => self.parameters(other),
            None => Shape::parse(text, &self.types),
        }
    }

    fn result(&self, method: &str) -> Shape {
        Shape::parse(&self.methods[method][1], &self.types)
    }

    /// What a caller that was written for this API would miss in `new`. Types may be renamed.
    fn breaks_in(&self, new: &Self) -> Vec<String> {
        let mut breaks = Vec::new();
        for name in self.methods.keys() {
            if !new.methods.contains_key(name) {
                breaks.push(format!("{name} is gone"));
                continue;
            }
            let (old, today) = (self.parameters(name), new.parameters(name));
            breaks.extend(old.breaks_in(&today, Direction::Sent, &format!("{name}()")));
            let (old, today) = (self.result(name), new.result(name));
            breaks.extend(old.breaks_in(&today, Direction::Received, name));
        }
        breaks
    }
}

#[test]
fn reference_has_every_pinned_method_parameter_and_result() {
    assert_no_breaks(&Api::pinned().breaks_in(&Api::of_reference()));
}

#[test]
fn comparison_finds_breaks_and_allows_additions() {
    let old = r#"method m {a: string, b?: integer} -> {c: array of {d: "x" or "y"}, e?: string}"#;
    let breaks = |from, to| {
        let new = Api::from_lines(&[old.replacen(from, to, 1)]);
        Api::from_lines(&[old]).breaks_in(&new)
    };
    for (from, to) in [
        ("a: string", "a?: string, z?: string"),
        ("e?: string", "e: string, z: null"),
        (r#""y""#, r#""y" or "z""#),
    ] {
        assert_no_breaks(&breaks(from, to));
    }
    for (from, to, expected) in [
        (" m ", " n ", "m is gone"),
        ("a: string, ", "", "m().a is gone"),
        ("b?", "b", "m().b can't be absent"),
        ("a: string", "a: string, z: string", "m().z is required"),
        ("c:", "c?:", "m.c can be absent"),
        ("e?: string", "e?: string or null", "m.e can be null"),
        (r#""y""#, r#""z""#, r#"m.c.*.d can't be "y""#),
        (", e?: string", "", "m.e is gone"),
    ] {
        assert_eq!(breaks(from, to), [expected]);
    }
}
