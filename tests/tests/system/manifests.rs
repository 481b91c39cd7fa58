//! Rules for the Cargo manifests, which would break without any other symptom.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::program::workspace_folder;
use serde_json::Value;

#[test]
fn every_package_has_the_lints_of_the_workspace() -> Result<()> {
    for package in workspace_packages()? {
        let path = package["manifest_path"].as_str().context("no manifest")?;
        let has_lints = fs::read_to_string(path)?.contains("[lints]\nworkspace = true\n");
        assert!(has_lints, "{path} lacks `workspace = true` under `[lints]`");
    }
    Ok(())
}

#[test]
fn tests_add_no_feature_to_a_dependency_of_the_programs() -> Result<()> {
    let (plain, tested) = (features("no-dev")?, features("normal,build,dev")?);
    let changed: Vec<_> = tested
        .difference(&plain)
        .filter(|(package, _)| plain.iter().any(|(other, _)| other == package))
        .collect();
    assert!(
        changed.is_empty(),
        "everything that depends on {changed:?} is compiled twice; see testkit/Cargo.toml"
    );
    Ok(())
}

/// Returns the workspace's packages, as `cargo metadata` describes them.
pub(crate) fn workspace_packages() -> Result<Vec<Value>> {
    let metadata = cargo(&["metadata", "--no-deps", "--format-version=1"])?;
    let mut metadata: Value = serde_json::from_str(&metadata)?;
    Ok(serde_json::from_value(metadata["packages"].take())?)
}

/// Returns each package with its features, following the given kinds of dependency.
fn features(edges: &str) -> Result<BTreeSet<(String, String)>> {
    let tree = cargo(&[
        "tree",
        "--prefix=none",
        "--format={p}|{f}",
        "--edges",
        edges,
    ])?;
    let packages: BTreeSet<_> = tree
        .lines()
        .filter_map(|line| line.trim_end_matches(" (*)").split_once('|'))
        .map(|(package, features)| (package.to_owned(), features.to_owned()))
        .collect();
    ensure!(!packages.is_empty(), "cargo listed no package: {tree}");
    Ok(packages)
}

fn cargo(arguments: &[&str]) -> Result<String> {
    let output = Command::new(env!("CARGO"))
        .args(arguments)
        .args(["--offline", "--color=never"])
        .current_dir(workspace_folder())
        .output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{errors}");
    Ok(String::from_utf8(output.stdout)?)
}
