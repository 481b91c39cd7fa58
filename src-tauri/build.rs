//! Build script of the app.

mod build_ui;

fn main() -> anyhow::Result<()> {
    build_ui::update()?;
    println!("cargo:rerun-if-changed=src-tauri/permissions");
    // With a manifest of its own the app refuses every command that no capability names.
    let manifest =
        tauri_build::AppManifest::new().permissions_path_pattern("./src-tauri/permissions/**/*");
    let attributes = tauri_build::Attributes::new()
        .app_manifest(manifest)
        .capabilities_path_pattern("./src-tauri/capabilities/**/*");
    tauri_build::try_build(attributes)
        .map_err(|error| error.context("the app's configuration is not usable"))
}
