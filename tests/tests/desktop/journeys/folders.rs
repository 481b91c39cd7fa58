//! A folder keeps its permissions and links, and both windows name what was left out.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;

use super::computer::Computer;
use super::files::{in_conversation, until_saved};

#[tokio::test]
#[ignore = "slow"]
async fn project_folder_arrives_as_it_was_except_for_a_named_link() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (laptop, mut desktop) =
        in_conversation(Computer::start().await?, Computer::start().await?).await?;
    let project = laptop.home().join("project");
    fs::create_dir(&project)?;
    for (name, mode) in [("build.sh", 0o755), (".env", 0o600)] {
        fs::write(project.join(name), name)?;
        fs::set_permissions(project.join(name), Permissions::from_mode(mode))?;
    }
    symlink("build.sh", project.join("make"))?;
    symlink("/usr/bin/python3", project.join("python"))?;
    laptop.drop_file(&project, "composer").await?;
    laptop.find_window("^Sealpost$")?;
    laptop.until_attached(1).await?;
    laptop.see_text("file-changes", "1 item").await?;
    laptop.check_fit("preview").await?;
    laptop.send_preview("").await?;

    desktop.click("file-save").await?;
    let saved = desktop.home().join("Downloads/project");
    until_saved(&saved)?;
    desktop.click("file-changes").await?;
    desktop.see_text("file-changes", "project/python").await?;
    desktop.check_fit("saved").await?;
    let mode_of = |name| fs::metadata(saved.join(name)).map(|file| file.permissions().mode());
    assert_eq!(mode_of("build.sh")? & 0o700, 0o700);
    assert_eq!(mode_of(".env")? & 0o777, 0o600);
    assert_eq!(fs::read_link(saved.join("make"))?, Path::new("build.sh"));
    assert!(!saved.join("python").is_symlink());
    desktop.finish().await?;
    laptop.finish().await
}
