//! Renders the reference as Markdown.

use std::collections::{BTreeMap, BTreeSet};

use super::source::{Item, Method, Types};

const NOTICE: &str = "<!-- Generated from client/src by `make bindings`. Do not edit. -->\n\n";

/// The methods in this table are served by `rpc/server.rs`, and aren't rows of `api.rs`.
const METHODS_INTRODUCTION: &str = "\
# Local API: methods

These are the methods of [the local API](../api.md). See also their [types](types.md), and
[errors and events](../wire/local-api.md). The methods for relays, networks and links have [their own page](relay-methods.md).

- `?` marks a parameter that can be left out.
- `group` is a group's id, from `list_groups` or `find_group`. `position` is a message's place in
  that group on this device. Paths must be absolute.
- To read the next page of a result that has `next`, pass that value as `before` or `from`.
- † marks a method that is not safe to [repeat](../api.md#handover) if its response was lost.

## Connection

| Method | Description | Parameters | Result |
|---|---|---|---|
| `version` | Returns [the holder's version](../api.md#versions). It needs no passphrase. | | {`major`: integer, `minor`: integer, `patch`: integer} |
| `authenticate` | Authorises this connection if the keys have a passphrase, or fails with `passphrase-wrong`. | `passphrase`: string | null |
| `subscribe` | Starts sending [events](../wire/local-api.md#events) on this connection. | `omitMessages?`: boolean | null |
| `release` | Asks the holder to [hand the profile over](../api.md#handover), and returns whether it will. It needs no passphrase. | | boolean |
| `spool_bytes` | Does the same as `spool`, with [raw bytes](../api.md#raw-bytes) after the request. | `spool`: string<br>`offset`: integer<br>`payloadBytes?`: integer | null |
| `read_bytes` | Does the same as `read_file`, with up to 1 MiB of [raw bytes](../api.md#raw-bytes) after the response. | those of `read_file` | {`payloadBytes`: integer} |
| `read_backup_stream` † | Returns the next raw bytes after `start_backup_stream`. The backup is whole once a `summary` with a `file` arrives. | | {`payloadBytes`: integer, `summary`: [BackupSummary](types.md#backupsummary) or null} |
| `write_restore_stream` † | Passes the next raw bytes after `start_restore_stream`. Returns null while more are expected. Wait for each answer. | `isLast`: boolean<br>`payloadBytes?`: integer | [RestoredBackup](types.md#restoredbackup) or null |
";

const RELAY_METHODS_INTRODUCTION: &str = "\
# Local API: methods for relays, networks and links

This page continues [the methods](methods.md), in the same notation.
";

const TABLE_HEADER: &str = "| Method | Description | Parameters | Result |\n|---|---|---|---|\n";

const TYPES_INTRODUCTION: &str = "\
# Local API: types

These are the JSON shapes that [the methods](methods.md) take and return. `?` marks a field that may
be absent. Ignore fields and values that you don't know. Each heading links to the Rust type, whose
comments explain the fields. The types of relays, networks and links have [their own page](relay-types.md).
";

const RELAY_TYPES_INTRODUCTION: &str = "\
# Local API: types of relays, networks and links

This page continues [the types](types.md) of [the methods](methods.md), in the same notation.
";

const METHODS_PAGE: &str = "methods.md";
const RELAY_METHODS_PAGE: &str = "relay-methods.md";
const TYPES_PAGE: &str = "types.md";
const RELAY_TYPES_PAGE: &str = "relay-types.md";

/// The files whose types are on [`RELAY_TYPES_PAGE`].
const RELAY_FILES: &[&str] = &[
    "view/access.rs",
    "view/device_states.rs",
    "view/diagnosis.rs",
    "view/links.rs",
    "view/network.rs",
    "view/reach.rs",
    "view/relay_test.rs",
    "view/relays.rs",
    "view/wormholes.rs",
];

/// The sections that are on [`RELAY_METHODS_PAGE`].
const RELAY_SECTIONS: &[&str] = &[
    "A group's relays",
    "Relays and proxies",
    "Links",
    "Lasting wormholes",
];

/// Each section's title, and the methods in `api.rs` at which a run of its methods begins.
const SECTIONS: &[(&str, &[&str])] = &[
    ("Profile", &["state"]),
    ("Groups", &["list_groups", "create_group", "leave_group"]),
    ("A group's relays", &["group_relays"]),
    (
        "Messages",
        &["send_message", "delete_for_everyone", "retry_message"],
    ),
    ("Files", &["check_files"]),
    (
        "Members and pairing",
        &["membership_history", "join_group", "accept_request"],
    ),
    ("Short codes", &["read_code", "start_code"]),
    ("Relays and proxies", &["relay_code", "allow_group"]),
    ("Backups and exports", &["data_progress", "create_backup"]),
    ("Phones", &["rename_phone", "start_phone_pairing"]),
    ("Links", &["links", "start_link"]),
    ("Lasting wormholes", &["wormholes", "open_wormhole"]),
];

/// Returns the file name and the text of each page.
pub(super) fn render(methods: &[Method], types: &Types) -> [(&'static str, String); 4] {
    let mut renderer = Renderer {
        types,
        linked: BTreeSet::new(),
        page: METHODS_PAGE,
    };
    let methods = renderer.methods(methods);
    let methods_page = |page, introduction| {
        let own = SECTIONS.iter().zip(&methods).filter(|((title, _), _)| {
            RELAY_SECTIONS.contains(title) == (page == RELAY_METHODS_PAGE)
        });
        let text: String = own.map(|(_, section)| section.as_str()).collect();
        (page, format!("{NOTICE}{introduction}{text}"))
    };
    let sections = renderer.linked_types();
    let types_page = |page, introduction| {
        let own = sections
            .iter()
            .filter(|(name, _)| renderer.page_of(name) == page);
        let text: String = own.map(|(_, section)| section.as_str()).collect();
        (page, format!("{NOTICE}{introduction}{text}"))
    };
    [
        methods_page(METHODS_PAGE, METHODS_INTRODUCTION),
        methods_page(RELAY_METHODS_PAGE, RELAY_METHODS_INTRODUCTION),
        types_page(TYPES_PAGE, TYPES_INTRODUCTION),
        types_page(RELAY_TYPES_PAGE, RELAY_TYPES_INTRODUCTION),
    ]
}

/// Whether a caller can leave this parameter out.
pub(super) fn is_optional(field: &Item) -> bool {
    field.option("default").is_some() || field.rust_type.as_ref().unwrap().starts_with("Option<")
}

/// Returns `T` if `rust_type` is `container<T>`.
pub(super) fn inner<'a>(rust_type: &'a str, container: &str) -> Option<&'a str> {
    rust_type
        .strip_prefix(container)?
        .strip_prefix('<')?
        .strip_suffix('>')
}

struct Renderer<'a> {
    types: &'a Types,
    /// The types that have been linked to, and so need a section.
    linked: BTreeSet<String>,
    /// The page that is being written.
    page: &'static str,
}

impl Renderer<'_> {
    /// Returns the text of each of [`SECTIONS`].
    fn methods(&mut self, methods: &[Method]) -> Vec<String> {
        let sections = SECTIONS
            .iter()
            .map(|(title, _)| format!("\n## {title}\n\n{TABLE_HEADER}"));
        let (mut sections, mut current) = (Vec::from_iter(sections), 0);
        for method in methods {
            let started = SECTIONS
                .iter()
                .position(|(_, first)| first.contains(&method.name.as_str()));
            current = started.unwrap_or(current);
            sections[current] += &self.row(method);
        }
        sections
    }

    fn row(&mut self, method: &Method) -> String {
        let Method {
            name, description, ..
        } = method;
        let mark = if method.is_repeatable { "" } else { " †" };
        let parameters = match method.parameters.as_ref().map(|name| &self.types[name]) {
            Some(item) if item.is_enum => self.variants(item).join(" or<br>"),
            Some(item) => self.fields(item).join("<br>"),
            None => String::new(),
        };
        let result = self.json_type(&method.result);
        format!("| `{name}`{mark} | {description} | {parameters} | {result} |\n")
    }

    fn page_of(&self, name: &str) -> &'static str {
        match self.types.get(name) {
            Some(item) if RELAY_FILES.contains(&item.file.as_str()) => RELAY_TYPES_PAGE,
            _ => TYPES_PAGE,
        }
    }

    /// Returns the section of each linked type, by the type's name.
    fn linked_types(&mut self) -> BTreeMap<String, String> {
        let mut sections = BTreeMap::new();
        while let Some(name) = self.linked.pop_first() {
            sections
                .entry(name)
                .or_insert_with_key(|name| self.type_section(name));
        }
        sections
    }

    fn type_section(&mut self, name: &str) -> String {
        self.page = self.page_of(name);
        let item = self
            .types
            .get(name)
            .unwrap_or_else(|| panic!("unknown type: {name}"));
        let body = if item.is_enum {
            format!("One of {}.", self.variants(item).join(", "))
        } else {
            format!("- {}", self.fields(item).join("\n- "))
        };
        format!("\n## [{name}](../../client/src/{})\n\n{body}\n", item.file)
    }

    fn fields(&mut self, item: &Item) -> Vec<String> {
        let mut fields = Vec::new();
        for field in &item.children {
            let (name, rust_type) = (&field.name, field.rust_type.as_ref().unwrap());
            let may_be_absent = match self.page == METHODS_PAGE {
                true => is_optional(field),
                false => field.option("skip_serializing_if").is_some(),
            };
            match field.option("flatten").map(|_| &self.types[rust_type]) {
                Some(flattened) if flattened.is_enum => {
                    fields.push(format!("the fields of {}", self.json_type(rust_type)));
                }
                Some(flattened) => fields.extend(self.fields(flattened)),
                None if may_be_absent => {
                    let rust_type = inner(rust_type, "Option").unwrap_or(rust_type);
                    fields.push(format!("`{name}?`: {}", self.json_type(rust_type)));
                }
                None => fields.push(format!("`{name}`: {}", self.json_type(rust_type))),
            }
        }
        fields
    }

    fn variants(&mut self, item: &Item) -> Vec<String> {
        let variants = item.children.iter().map(|variant| {
            let name = format!("`\"{}\"`", variant.name);
            let content = variant.rust_type.as_ref().map(|name| self.json_type(name));
            let mut fields = self.fields(variant);
            if let Some(tag) = item.option("tag") {
                fields.insert(0, format!("`{tag}`: {name}"));
                fields.extend(content.map(|content| format!("the fields of {content}")));
            } else if item.option("untagged").is_none() {
                assert!(content.is_none() && fields.is_empty(), "{name} needs a tag");
                return name;
            } else if let Some(content) = content {
                return content;
            }
            format!("{{{}}}", fields.join(", "))
        });
        variants.collect()
    }

    fn json_type(&mut self, rust_type: &str) -> String {
        let rust_type = inner(rust_type, "Box").unwrap_or(rust_type);
        if let Some(value) = inner(rust_type, "Option") {
            return format!("{} or null", self.json_type(value));
        }
        let array = || Some(rust_type.strip_prefix('[')?.split_once(';')?.0);
        if let Some(element) = inner(rust_type, "Vec").or_else(array) {
            return format!("array of {}", self.json_type(element));
        }
        if let Some((_, value)) =
            inner(rust_type, "BTreeMap").and_then(|pair| pair.split_once(", "))
        {
            return format!("object with values of {}", self.json_type(value));
        }
        match rust_type.rsplit("::").next().unwrap() {
            "()" => "null".into(),
            "bool" => "boolean".into(),
            "String" => "string".into(),
            "u8" | "u16" | "u32" | "u64" | "usize" | "i32" | "i64" => "integer".into(),
            "OsString" => "{`Unix`: array of bytes}, {`Windows`: array of UTF-16 units}".into(),
            name => {
                self.linked.insert(name.to_owned());
                let page = self.page_of(name);
                let page = if page == self.page { "" } else { page };
                format!("[{name}]({page}#{})", name.to_lowercase())
            }
        }
    }
}
