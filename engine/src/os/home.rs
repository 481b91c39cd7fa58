//! Follows a home folder that was renamed, or copied to a computer on which it has another path.

use std::path::{Path, PathBuf};

/// Rewrites the stored paths that lie in a former home folder.
#[derive(Clone, Default)]
pub struct MovedHome {
    former: Vec<PathBuf>,
    current: PathBuf,
}

redacted_debug!(MovedHome(..));

impl MovedHome {
    /// Only those of the `known` homes count that are gone. Paths in the others still work.
    #[must_use]
    pub fn new(mut known: Vec<PathBuf>, current: PathBuf) -> Self {
        known.retain(|home| *home != current && home.try_exists().is_ok_and(|is_there| !is_there));
        Self {
            former: known,
            current,
        }
    }

    /// Rewrites `path` if it lies in a former home, and returns whether it did.
    pub fn follow(&self, path: &mut PathBuf) -> bool {
        let inner = |home: &PathBuf| path.strip_prefix(home).ok().map(Path::to_owned);
        let inner = self.former.iter().find_map(inner);
        inner
            .map(|inner| *path = self.current.join(inner))
            .is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_paths_in_a_home_that_is_gone_are_rewritten() {
        let homes = tempfile::tempdir().unwrap();
        let at = |path: &str| homes.path().join(path);
        std::fs::create_dir(at("other")).unwrap();
        let moved = MovedHome::new(vec![at("ann"), at("other"), at("anna")], at("anna"));
        for (stored, expected) in [
            ("ann/Pictures/a.jpg", "anna/Pictures/a.jpg"),
            ("anna/a.jpg", "anna/a.jpg"),
            ("annex/a.jpg", "annex/a.jpg"),
            ("other/a.jpg", "other/a.jpg"),
        ] {
            let mut path = at(stored);
            assert_eq!(moved.follow(&mut path), stored != expected);
            assert_eq!(path, at(expected));
        }
    }
}
