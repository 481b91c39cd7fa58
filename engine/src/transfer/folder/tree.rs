//! Finds the entries of a listing in a partial folder.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use sealpost_protocol::transfer::safe_item_name;

use super::{Destination, Dir, open_partial, partial_name};
use crate::transfer::file_name::UniqueNames;

/// An open partial folder, with the names of the entries to be written into it.
pub(super) struct Tree {
    pub(super) root: Dir,
    pub(super) path: PathBuf,
    pub(super) names: Arc<UniqueNames>,
    /// See [`Destination::name`].
    item_name: Option<String>,
}

impl Tree {
    pub(super) fn open(
        destination: &Destination,
        label: &str,
        names: Arc<UniqueNames>,
    ) -> io::Result<Arc<Self>> {
        let name = partial_name(label);
        Ok(Arc::new(Self {
            root: open_partial(&destination.open()?, &name)?,
            path: destination.folder.join(name),
            names,
            item_name: destination.name.clone(),
        }))
    }

    pub(super) fn parent_of(&self, index: usize) -> Option<usize> {
        self.names.entries()[index].parent.map(|at| at as usize)
    }

    /// The full path of an entry, for the system calls that take no handle.
    pub(super) fn path_of(&self, index: usize) -> PathBuf {
        let mut path = self.path.clone();
        path.extend(self.chain(Some(index)).iter().map(|at| self.names.get(*at)));
        path
    }

    /// The path that an entry will have in the destination, unless its item's name is taken.
    pub(super) fn published_path_of(&self, index: usize) -> PathBuf {
        let name_of = |at: usize| match (self.parent_of(at), &self.item_name) {
            (Some(_), _) => self.names.get(at),
            (None, Some(name)) => name.clone(),
            (None, None) => safe_item_name(&self.names.entries()[at].name),
        };
        self.chain(Some(index)).into_iter().map(name_of).collect()
    }

    /// Returns the indices of the ancestors of `last`, outermost first, followed by `last`.
    fn chain(&self, last: Option<usize>) -> Vec<usize> {
        let mut chain: Vec<_> = std::iter::successors(last, |at| self.parent_of(*at)).collect();
        chain.reverse();
        chain
    }
}

/// Keeps the ancestor folders of the most recently used entry open. Neighbouring entries then need
/// no path lookup, and the limit on path length doesn't apply.
pub(super) struct Cursor {
    tree: Arc<Tree>,
    open: Vec<(usize, Dir)>,
}

impl Cursor {
    pub(super) fn new(tree: Arc<Tree>) -> Self {
        Self {
            tree,
            open: Vec::new(),
        }
    }

    /// The folder that contains an entry, and the entry's name in it.
    pub(super) fn locate(&mut self, index: usize) -> io::Result<(&Dir, String)> {
        let (parent, name) = (self.tree.parent_of(index), self.tree.names.get(index));
        Ok((self.folder(parent)?, name))
    }

    /// The folder at `index`, or the partial folder itself for `None`.
    pub(super) fn folder(&mut self, index: Option<usize>) -> io::Result<&Dir> {
        if self.open.last().map(|(at, _)| *at) != index {
            let chain = self.tree.chain(index);
            let pairs = self.open.iter().zip(&chain);
            let shared = pairs.take_while(|((at, _), wanted)| at == *wanted).count();
            self.open.truncate(shared);
            for at in chain.into_iter().skip(shared) {
                let folder = self.innermost().open_dir(self.tree.names.get(at))?;
                self.open.push((at, folder));
            }
        }
        Ok(self.innermost())
    }

    pub(super) fn close(&mut self) {
        self.open.clear();
    }

    fn innermost(&self) -> &Dir {
        self.open.last().map_or(&self.tree.root, |(_, open)| open)
    }
}
