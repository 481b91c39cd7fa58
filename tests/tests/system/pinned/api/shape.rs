//! The JSON values that a description in the API's reference allows.

use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

/// Stands for every element of an array or a map.
const ELEMENT: &str = "*";

/// The allowed alternatives, each with its fields.
///
/// An alternative is `absent`, `null`, `boolean`, `integer`, `string`, a string in quotes, `array`,
/// `map`, `object`, or `kind "…"` for an object with that tag.
#[derive(Clone, Default)]
pub(super) struct Shape(BTreeMap<String, Fields>);

type Fields = BTreeMap<String, Shape>;

/// Which way a value travels, as the caller sees it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Sent,
    Received,
}

impl Shape {
    /// Parses a description, and looks up the names in it in `types`.
    pub(super) fn parse(text: &str, types: &BTreeMap<String, String>) -> Self {
        static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
            let phrases = "array of|object with values of|the fields of|UTF-16 units";
            Regex::new(&format!(r#"{phrases}|"[^"]*"|\w+|[{{}}:,?]"#)).unwrap()
        });
        let tokens = TOKEN.find_iter(text).map(|token| token.as_str()).collect();
        let mut parser = Parser { tokens, types };
        let shape = parser.alternatives(&["or", ","]);
        assert!(parser.tokens.is_empty(), "unknown notation: {text}");
        shape
    }

    fn of(alternative: &str, fields: impl Into<Fields>) -> Self {
        Self([(alternative.to_owned(), fields.into())].into())
    }

    /// Adds alternatives. Two objects without a tag become one, with optional fields.
    fn add(&mut self, other: Self) {
        for (alternative, mut fields) in other.0 {
            if let Some(known) = self.0.remove(&alternative) {
                fields.extend(known);
                let absent = |field: &mut Self| field.add(Self::of("absent", []));
                fields.values_mut().for_each(absent);
            }
            self.0.insert(alternative, fields);
        }
    }

    /// How `new` fails a caller that relies on this shape. A caller ignores fields and values that
    /// it doesn't know.
    pub(super) fn breaks_in(&self, new: &Self, direction: Direction, path: &str) -> Vec<String> {
        let is_received = direction == Direction::Received;
        let mut breaks = Vec::new();
        for (alternative, fields) in &self.0 {
            let Some(new_fields) = new.0.get(alternative) else {
                let is_covered = match alternative.as_str() {
                    "absent" | "null" => is_received,
                    "string" => is_received && new.0.keys().any(|one| one.starts_with('"')),
                    other => other.starts_with('"') && new.0.contains_key("string"),
                };
                breaks.extend((!is_covered).then(|| format!("{path} can't be {alternative}")));
                continue;
            };
            for (name, field) in fields {
                let path = format!("{path}.{name}");
                match new_fields.get(name) {
                    Some(new) => breaks.extend(field.breaks_in(new, direction, &path)),
                    None => breaks.push(format!("{path} is gone")),
                }
            }
            for (name, field) in new_fields {
                if !is_received && !fields.contains_key(name) && !field.0.contains_key("absent") {
                    breaks.push(format!("{path}.{name} is required"));
                }
            }
        }
        let has_strings = self.0.keys().any(|one| one.starts_with('"'));
        for added in new.0.keys().filter(|one| !self.0.contains_key(*one)) {
            let is_value = added.ends_with('"') || (added == "string" && has_strings);
            if is_received && !is_value {
                breaks.push(format!("{path} can be {added}"));
            }
        }
        breaks
    }

    /// Where `value` doesn't have this shape. It may have further fields.
    pub(super) fn mismatches(&self, value: Option<&Value>, path: &str) -> Vec<String> {
        let names = match value {
            None => vec!["absent".to_owned()],
            Some(Value::Null) => vec!["null".to_owned()],
            Some(Value::Bool(_)) => vec!["boolean".to_owned()],
            Some(Value::Number(number)) if number.is_f64() => vec![],
            Some(Value::Number(_)) => vec!["integer".to_owned()],
            Some(text @ Value::String(_)) => vec![text.to_string(), "string".to_owned()],
            Some(Value::Array(_)) => vec!["array".to_owned()],
            Some(object) => [&format!("kind {}", object["kind"]), "object", "map"]
                .map(str::to_owned)
                .into(),
        };
        let Some(fields) = names.iter().find_map(|name| self.0.get(name)) else {
            let value = value.map_or_else(|| "absent".to_owned(), Value::to_string);
            return vec![format!("{path} is {value}")];
        };
        let mut mismatches = Vec::new();
        for (name, field) in fields {
            let values = match value {
                Some(Value::Array(all)) => Vec::from_iter(all.iter().map(Some)),
                Some(Value::Object(all)) if name == ELEMENT => all.values().map(Some).collect(),
                _ => vec![value.and_then(|object| object.get(name))],
            };
            for value in values {
                mismatches.extend(field.mismatches(value, &format!("{path}.{name}")));
            }
        }
        mismatches
    }
}

struct Parser<'a> {
    tokens: VecDeque<&'a str>,
    types: &'a BTreeMap<String, String>,
}

impl Parser<'_> {
    fn skip(&mut self, wanted: &str) -> bool {
        let skipped = self.tokens.pop_front_if(|token| *token == wanted);
        skipped.is_some()
    }

    fn alternatives(&mut self, separators: &[&str]) -> Shape {
        let mut shape = self.alternative();
        while separators.iter().any(|separator| self.skip(separator)) {
            shape.add(self.alternative());
        }
        shape
    }

    fn alternative(&mut self) -> Shape {
        match self.tokens.pop_front().unwrap() {
            "{" => self.object(),
            "array of" => Shape::of("array", [(ELEMENT.to_owned(), self.alternative())]),
            "object with values of" => Shape::of("map", [(ELEMENT.to_owned(), self.alternative())]),
            "bytes" | "UTF-16 units" => Shape::of("integer", []),
            name if name.starts_with(char::is_uppercase) => {
                Shape::parse(&self.types[name], self.types)
            }
            scalar => Shape::of(scalar, []),
        }
    }

    fn object(&mut self) -> Shape {
        let (mut fields, mut included) = (Fields::new(), Shape::of("object", []));
        while !self.skip("}") {
            if self.skip("the fields of") {
                let (before, more) = (std::mem::take(&mut included), self.alternative());
                for (before, more) in (before.0.values())
                    .flat_map(|before| more.0.values().map(move |more| (before, more)))
                {
                    included.add(tagged(before.iter().chain(more)));
                }
            } else if !self.skip(",") {
                let (name, is_optional) = (self.tokens.pop_front().unwrap(), self.skip("?"));
                assert!(self.skip(":"), "{name} has no type");
                let mut field = self.alternatives(&["or"]);
                if is_optional {
                    field.add(Shape::of("absent", []));
                }
                fields.insert(name.to_owned(), field);
            }
        }
        let mut shape = Shape::default();
        for variant in included.0.values() {
            shape.add(tagged(fields.iter().chain(variant)));
        }
        shape
    }
}

/// The shape of an object with these fields. A `kind` with a single value is its tag.
fn tagged<'a>(fields: impl Iterator<Item = (&'a String, &'a Shape)>) -> Shape {
    let fields = Fields::from_iter(fields.map(|(name, field)| (name.clone(), field.clone())));
    let kinds = Vec::from_iter(fields.get("kind").iter().flat_map(|kind| kind.0.keys()));
    let alternative = match kinds[..] {
        [tag] if tag.starts_with('"') => format!("kind {tag}"),
        _ => "object".to_owned(),
    };
    Shape::of(&alternative, fields)
}
