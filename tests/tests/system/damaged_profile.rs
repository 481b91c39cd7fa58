//! Every file of a profile, crossed with what happens to files. `sealpost link join` plays the phone.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::{copy, texts};

const ON_LOOPBACK: &[&str] = &["--relay-host", "127.0.0.1"];
const GROUPS: [&str; 2] = ["Home", "Work"];
const BACKUP: &str = "nightly.sealpost-backup";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Damage {
    Missing,
    Empty,
    CutShort,
    Zeroed,
    Duplicated,
}

impl Damage {
    fn apply(self, file: &Path) -> Result<()> {
        // A copied scene lacks the empty lock files.
        fs::File::options().create(true).append(true).open(file)?;
        let bytes = fs::read(file)?;
        let stem = file.file_stem().context("no name")?.display();
        let conflict = file.with_file_name(format!("{stem}-LAPTOP"));
        Ok(match self {
            Self::Missing => fs::remove_file(file),
            Self::Empty => fs::write(file, []),
            Self::CutShort => fs::write(file, &bytes[..bytes.len() / 2]),
            Self::Zeroed => fs::write(file, vec![0; bytes.len()]),
            Self::Duplicated => fs::write(
                conflict.with_added_extension(file.extension().unwrap_or_default()),
                bytes,
            ),
        }?)
    }
}

/// What depends on a file.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Part {
    Group(&'static str),
    Links,
    Relay,
    /// The profile's copy of the file that was sent to Home.
    Copy,
    /// Nothing, because the file has a second copy.
    Twin,
    Nothing,
}

impl Part {
    fn of(file: &str) -> Self {
        match file.trim_end_matches(".copy").rsplit('.').next() {
            _ if file == "links.db" => Self::Links,
            _ if file == "relay/inbox.db" => Self::Relay,
            Some("db") if file.starts_with("trueseal_000001") => Self::Group(GROUPS[0]),
            Some("db") => Self::Group(GROUPS[1]),
            Some("chunks") => Self::Copy,
            Some("keys" | "json") => Self::Twin,
            _ => Self::Nothing,
        }
    }
}

/// A computer with two groups, a phone, a saved file and last night's backup.
struct Scene {
    laptop: Device,
    phone: Device,
    photo: PathBuf,
}

fn folder(device: &Device) -> PathBuf {
    device.data().join(device.profile())
}

fn run(device: &Device, command: &str) -> Result<Vec<serde_json::Value>> {
    device.run_well(&Vec::from_iter(command.split(' ')))
}

pub(crate) fn pair_phone(laptop: &Device, options: &[&str]) -> Result<Device> {
    let phone = Device::new("phone", "Pixel")?;
    let mut pairing = laptop.start(&[&["phone", "pair", "--yes"], options].concat())?;
    let code = pairing.wait_for("phone_code")?;
    phone.run_well(&[
        "link",
        "join",
        "--yes",
        code["url"].as_str().context("no URL")?,
    ])?;
    ensure!(pairing.wait_for("phone_paired")?["name"] == "Pixel");
    Ok(phone)
}

fn list_files(root: &Path, folder: &Path, files: &mut Vec<String>) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        match path.is_dir() {
            true => list_files(root, &path, files)?,
            false => files.push(path.strip_prefix(root)?.display().to_string()),
        }
    }
    Ok(())
}

impl Scene {
    fn set() -> Result<Self> {
        let mut laptop = Device::new("laptop", "Laptop")?;
        laptop.set_variable("SEALPOST_BACKUP_PASSPHRASE", "four plain words");
        let daemon = Daemon::start(laptop, ON_LOOPBACK)?;
        let (laptop, photo) = (&daemon.device, daemon.device.folder().join("photo"));
        for group in GROUPS {
            run(laptop, &format!("group new {group}"))?;
            run(laptop, &format!("send in-{group} --group {group}"))?;
        }
        fs::write(
            &photo,
            Vec::from_iter((0..50_000_u32).flat_map(u32::to_le_bytes)),
        )?;
        run(
            laptop,
            &format!("send --group Home --file {}", photo.display()),
        )?;
        let phone = pair_phone(laptop, &[])?;
        run(laptop, "phone share Pixel --group Home")?;
        run(&phone, "link send {} --wait 30")?;
        let scene = Self {
            laptop: daemon.stop()?,
            phone,
            photo,
        };
        scene.save("Home", "saved")?;
        fs::create_dir(scene.backups())?;
        run(
            &scene.laptop,
            &format!("backup {}", scene.backups().join(BACKUP).display()),
        )?;
        Ok(scene)
    }

    fn backups(&self) -> PathBuf {
        self.laptop.folder().join("backups")
    }

    fn save(&self, group: &str, to: &str) -> Result<()> {
        let to = self.laptop.folder().join(to);
        drop(fs::remove_dir_all(&to));
        fs::create_dir(&to)?;
        run(
            &self.laptop,
            &format!("save 2 --group {group} --to {}", to.display()),
        )?;
        ensure!(fs::read(to.join("photo"))? == fs::read(&self.photo)?);
        Ok(())
    }

    /// Runs the nightly backup, and returns the one that has everything afterwards.
    fn back_up(&self) -> Result<PathBuf> {
        let path = self.backups().join(BACKUP);
        let before = fs::read(&path)?;
        let said = self
            .laptop
            .run(&["backup", &path.display().to_string()])?
            .said;
        let report = |kind: &str| said.iter().find(|report| report["type"] == kind);
        if let Some(kept) = report("backup_kept") {
            let kept = PathBuf::from(kept["file"].as_str().context("no path")?);
            ensure!(fs::read(&kept)? == before);
            return Ok(kept);
        }
        let (backup, files) = (
            report("backup").context("no backup")?,
            report("backup_files"),
        );
        ensure!(
            backup["messages"] == 3 && files.is_some_and(|files| files["messages"] == 1),
            "{said:?}"
        );
        Ok(path)
    }

    fn check_cell(mut self, file: &str, damage: Damage) -> Result<Self> {
        damage.apply(&folder(&self.laptop).join(file))?;
        let part = match (damage, Part::of(file)) {
            (Damage::Duplicated, _) => Part::Nothing,
            // A second copy is simply written again.
            (Damage::Missing, Part::Twin) if file.ends_with("copy") => Part::Nothing,
            (_, part) => part,
        };
        let backup = self.back_up()?;
        let checked = self.laptop.run(&["check"])?;
        let names_it = |found: &serde_json::Value| {
            found["path"]
                .as_str()
                .is_some_and(|path| path.contains(file))
        };
        ensure!(
            checked.said.iter().any(names_it) == (part != Part::Nothing),
            "{checked:?}"
        );
        if let Some(error) = &checked.error {
            ensure!(!matches!(part, Part::Twin | Part::Nothing), "{checked:?}");
            ensure!(
                error["action"]
                    .to_string()
                    .contains("sealpost check --set-aside")
            );
        }

        let daemon = Daemon::start(self.laptop, ON_LOOPBACK)?;
        let Daemon {
            device,
            mut process,
            ..
        } = daemon;
        self.laptop = device;
        self.check_undamaged(part)?;
        if checked.error.is_some() || matches!(part, Part::Group(_)) {
            self.remedy(part, &backup)?;
        }
        ensure!(process.terminate()?.success());
        Ok(self)
    }

    fn check_undamaged(&self, part: Part) -> Result<()> {
        for group in GROUPS
            .into_iter()
            .filter(|group| part != Part::Group(group))
        {
            ensure!(texts(&self.laptop, group)?[0] == format!("in-{group}"));
            run(&self.laptop, &format!("send later --group {group}"))?;
        }
        if !matches!(part, Part::Group("Home") | Part::Copy) {
            self.save("Home", "again")?;
        }
        if !matches!(part, Part::Links | Part::Relay) {
            run(&self.phone, "link send {} --wait 30")?;
        }
        Ok(())
    }

    /// Follows the advice of `check`, beside the running daemon.
    fn remedy(&self, part: Part, backup: &Path) -> Result<()> {
        run(&self.laptop, "check --set-aside")?;
        run(&self.laptop, &format!("restore {}", backup.display()))?;
        run(&self.laptop, "check")?;
        ensure!(texts(&self.laptop, "4")? == ["in-Work"]);
        self.save("3", "restored")?;
        let again = (part == Part::Links).then(|| pair_phone(&self.laptop, &["--again", "Pixel"]));
        let again = again.transpose()?;
        // The phone sees Home, whether that has stayed or has come back, and never Work.
        let (seen, live) = (
            run(&self.laptop, "phone list")?,
            if part == Part::Group("Home") {
                "000003"
            } else {
                "000001"
            },
        );
        let seen = seen[0]["groups"].to_string();
        ensure!(seen.contains(live) && !seen.contains("Work"), "{seen}");
        run(
            again.as_ref().unwrap_or(&self.phone),
            "link send {} --wait 30",
        )
        .map(drop)
    }
}

/// Runs the cells of the files that `is_chosen`, each on the same undamaged scene.
fn check_table(damage: Damage, is_chosen: impl Fn(&str) -> bool) -> Result<()> {
    let (mut scene, kept, mut files) = (Scene::set()?, tempfile::tempdir()?, Vec::new());
    let folders = [folder(&scene.laptop), folder(&scene.phone), scene.backups()];
    let [profile, ..] = &folders;
    list_files(profile, profile, &mut files)?;
    let parts = Vec::from_iter(files.iter().map(|file| Part::of(file)));
    for part in [
        Part::Group("Home"),
        Part::Group("Work"),
        Part::Links,
        Part::Relay,
        Part::Copy,
        Part::Twin,
    ] {
        assert!(parts.contains(&part), "{part:?} in {files:?}");
    }
    let copies = ["profile", "phone", "backups"].map(|name| kept.path().join(name));
    folders
        .iter()
        .zip(&copies)
        .try_for_each(|(folder, to)| copy(folder, to))?;
    for file in files.iter().filter(|file| is_chosen(file)) {
        scene = scene
            .check_cell(file, damage)
            .with_context(|| format!("{file}: {damage:?}"))?;
        for (folder, from) in folders.iter().zip(&copies) {
            fs::remove_dir_all(folder)?;
            copy(from, folder)?;
        }
    }
    Ok(())
}

#[test]
fn empty_databases_and_an_empty_profile_file_stop_nothing_else() -> Result<()> {
    check_table(Damage::Empty, |file| {
        matches!(Part::of(file), Part::Group("Home") | Part::Links) || file == "profile.json"
    })
}

macro_rules! whole_table {
    ($($name:ident: $damage:ident,)*) => {$(
        #[test]
        #[ignore = "slow"]
        fn $name() -> Result<()> {
            check_table(Damage::$damage, |_| true)
        }
    )*};
}

whole_table! {
    each_file_may_be_missing: Missing,
    each_file_may_be_empty: Empty,
    each_file_may_be_cut_short: CutShort,
    each_file_may_be_zeroed: Zeroed,
    each_file_may_be_duplicated: Duplicated,
}
