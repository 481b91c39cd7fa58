//! Decides which symlinks stay inside their top-level folder. Senders and recipients both check.
//!
//! A target may use `..` only while every component before it is a real folder, and never in the
//! top-level folder. The rest of the target can only descend or pass through other such symlinks.
//! So no chain leads outside, even on a file system that treats different names as equal.

use std::collections::HashMap;

use sealpost_protocol::transfer::{Entry, Symlink, safe_inner_name};

/// How many symlinks one path may pass through, as on Linux. This also ends a cycle.
const HOPS_MAX: u32 = 40;

#[derive(Clone, Copy)]
enum Child<'a> {
    Entry(u32),
    Symlink(&'a Symlink),
}

struct Resolver<'a> {
    entries: &'a [Entry],
    /// The contents of all folders, by the folder's index and the sender's name.
    children: HashMap<(u32, &'a str), Child<'a>>,
    saved_name: &'a dyn Fn(usize) -> String,
}

/// Returns each symlink's target, spelled with the `saved_name` of each entry that it names, or
/// `None` if it is unsafe. A target needn't exist, but must not pass through an unsafe symlink.
pub(super) fn safe_targets(
    entries: &[Entry],
    symlinks: &[Symlink],
    saved_name: &dyn Fn(usize) -> String,
) -> Vec<Option<String>> {
    if symlinks.is_empty() {
        return Vec::new();
    }
    let mut children = HashMap::new();
    for link in symlinks {
        children.insert((link.parent, link.name.as_str()), Child::Symlink(link));
    }
    for (index, entry) in (0..).zip(entries) {
        if let Some(parent) = entry.parent {
            children.insert((parent, entry.name.as_str()), Child::Entry(index));
        }
    }
    let resolver = Resolver {
        entries,
        children,
        saved_name,
    };
    let resolved = symlinks.iter().map(|link| resolver.resolve(link, &mut 0));
    resolved
        .map(|found| found.map(|(target, _)| target))
        .collect()
}

/// Whether a symlink has a safe name and lies in a folder of the listing.
pub(super) fn has_safe_place(entries: &[Entry], link: &Symlink) -> bool {
    let parent = entries.get(link.parent as usize);
    parent.is_some_and(|parent| parent.size.is_none()) && safe_inner_name(&link.name) == link.name
}

impl<'a> Resolver<'a> {
    /// Returns the target to write and, if it is a folder of the listing, that folder's index.
    fn resolve(&self, link: &'a Symlink, hops: &mut u32) -> Option<(String, Option<u32>)> {
        *hops += 1;
        let is_relative = !link.target.is_empty() && !link.target.starts_with('/');
        if *hops > HOPS_MAX || !is_relative || !has_safe_place(self.entries, link) {
            return None;
        }
        // Linux's NTFS driver reads a backslash in a target as a separator, and so does Windows.
        if link.target.contains('\\') {
            return None;
        }
        let (mut folder, mut may_ascend, mut names) = (Some(link.parent), true, Vec::new());
        for component in link.target.split('/') {
            let child = folder.and_then(|folder| self.children.get(&(folder, component)).copied());
            let mut name = component.to_owned();
            match (component, child) {
                ("" | ".", _) => {}
                ("..", _) if may_ascend => folder = Some(self.entries[folder? as usize].parent?),
                ("..", _) => return None,
                (_, Some(Child::Entry(index))) => {
                    name = (self.saved_name)(index as usize);
                    folder = self.entries[index as usize].size.is_none().then_some(index);
                }
                (_, Some(Child::Symlink(next))) => {
                    (folder, may_ascend) = (self.resolve(next, hops)?.1, false);
                }
                (_, None) if safe_inner_name(component) == component => folder = None,
                (_, None) => return None,
            }
            names.push(name);
        }
        Some((names.join("/"), folder))
    }
}
