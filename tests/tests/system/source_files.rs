//! Lists files for the tests that check the repository itself.

use std::path::{Path, PathBuf};

/// The files with one of the extensions below `folder`, without hidden files and build output.
pub(crate) fn files(folder: &Path, extensions: &[&str]) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_string_lossy();
        if name.starts_with('.') || ["target", "node_modules", "dist", "gen"].contains(&&*name) {
            continue;
        }
        let extension = path.extension().unwrap_or_default();
        if path.is_dir() {
            found.extend(files(&path, extensions));
        } else if extensions.iter().any(|wanted| extension == *wanted) {
            found.push(path);
        }
    }
    found
}
