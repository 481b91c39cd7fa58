//! Resolves the settings and paths from the command line, the file and the environment.

use std::fs::File;
use std::path::{Path, PathBuf};

use directories::ProjectDirs;
use sealpost_relay::{ClusterConfig, Config, Options, Settings, SuppliedKey, text_file};

use super::arguments::Place;
use super::explanation::Explanation;
use super::secrets::Secrets;
use super::sources::Sources;
use super::{report, shown};

/// The file that is read when none is named.
const CONFIG_FILE: &str = "relay.toml";

/// Everything a subcommand needs to know.
#[derive(Debug)]
pub(super) struct Setup {
    pub(super) config: Config,
    pub(super) options: Options,
    pub(super) cluster: Option<ClusterConfig>,
    pub(super) config_path: Option<PathBuf>,
    pub(super) key_path: PathBuf,
    /// Whether neither `--data-dir` nor the configuration says where the key is.
    pub(super) key_path_is_default: bool,
    pub(super) supplied_key: Option<SuppliedKey>,
    pub(super) sources: Sources,
}

impl Setup {
    /// Reads the file, the environment and the secrets; `options` are applied last.
    pub(super) fn load(
        place: &Place,
        options: &[(&'static str, &str, Option<&str>)],
    ) -> Result<Self, Explanation> {
        // The secrets may be what makes the relay private, or its database connection verified.
        Self::read(place, options, |secrets| {
            Err(Explanation::new(
                format!("The secrets file {} can't be used.", secrets.display()),
                "this user can't read it.",
                "run this as root. A service needs the packaged unit, or read access to the file.",
            ))
        })
    }

    /// The same for a command that changes nothing, which may run without access to the secrets.
    pub(super) fn load_for_any_user(place: &Place) -> Result<Self, Explanation> {
        Self::read(place, &[], |secrets| {
            report(format!(
                "Warning: this user can't read {}, so its variables are ignored.",
                shown(secrets)
            ));
            Ok(())
        })
    }

    fn read(
        place: &Place,
        options: &[(&'static str, &str, Option<&str>)],
        on_denied_secrets: fn(&Path) -> Result<(), Explanation>,
    ) -> Result<Self, Explanation> {
        let (mut settings, mut secrets) = (Settings::default(), Secrets::default());
        let config_path = config_path(place);
        if let Some(path) = &config_path {
            let text = File::open(path)
                .and_then(text_file::read)
                .map_err(|error| Explanation::config_file(path, &error))?;
            settings.read_file(&text)?;
            secrets = Secrets::beside(path)?;
            if secrets.is_denied {
                on_denied_secrets(&secrets.path)?;
            }
        }
        settings.read_environment(secrets.environment())?;
        for (option, key, value) in options {
            if let Some(value) = value {
                settings.read_option(option, key, value)?;
            }
        }
        let store_path = settings
            .store_path_is_set
            .then_some(&settings.config.store_path);
        let paths = [
            place.data_dir.as_ref(),
            settings.key_path.as_ref(),
            store_path,
        ];
        paths
            .into_iter()
            .flatten()
            .try_for_each(|path| check_path(path))?;
        Self::place_files(place, settings, config_path, &secrets)
    }

    fn place_files(
        place: &Place,
        settings: Settings,
        config_path: Option<PathBuf>,
        secrets: &Secrets,
    ) -> Result<Self, Explanation> {
        let mut cluster = settings.cluster()?;
        if let Some(bucket) = cluster.as_mut().and_then(|one| one.bucket.as_mut()) {
            for (name, value) in &secrets.variables {
                bucket.set_variable(name, value);
            }
        }
        let mut sources = Sources::new(&settings, config_path.as_deref(), secrets);
        sources.add_cluster(cluster.as_ref(), secrets);
        if place.data_dir.is_some() {
            sources.add_data_folder();
        }
        let Settings {
            mut config,
            options,
            store_path_is_set,
            key_path,
            supplied_key,
            ..
        } = settings;
        let key_path_is_default = key_path.is_none() && place.data_dir.is_none();
        let key_path = match key_path {
            // Whoever names a folder to get away from a damaged store must not get that store.
            Some(_) if store_path_is_set && place.data_dir.is_some() => {
                return Err(Explanation::data_folder_is_of_no_use());
            }
            Some(key_path) if store_path_is_set => key_path,
            key_path => {
                let folder = data_folder(place)?;
                if !store_path_is_set {
                    config.store_path = folder.join("inbox.db");
                }
                key_path.unwrap_or_else(|| folder.join("keypair.hex"))
            }
        };
        Ok(Self {
            config,
            options,
            cluster,
            config_path,
            key_path,
            key_path_is_default,
            supplied_key,
            sources,
        })
    }
}

/// Refuses to create a path with leftovers of a shell or an editor in it. One that exists is valid.
pub(super) fn check_path(path: &Path) -> Result<(), Explanation> {
    let text = path.to_string_lossy();
    let cause = if path.exists() {
        return Ok(());
    } else if path.starts_with("~") {
        "it starts with '~', which only a shell expands."
    } else if text.starts_with(['"', '\'']) {
        "it starts with a quote."
    } else if text_file::trim(&text) != text || text.contains(char::is_control) {
        "it has a control character, or white space at one end."
    } else {
        return Ok(());
    };
    Err(Explanation::new(
        format!("The path '{text}' was not created."),
        cause,
        "write the plain, full path. In TOML, put a path with backslashes in single quotes.",
    ))
}

fn config_path(place: &Place) -> Option<PathBuf> {
    if place.no_config {
        return None;
    }
    // A dangling link is reported, not silently replaced by the defaults.
    let default =
        || Some(PathBuf::from(CONFIG_FILE)).filter(|path| path.symlink_metadata().is_ok());
    place.config.clone().or_else(default)
}

/// An absolute path, so that what is printed can be found again.
fn data_folder(place: &Place) -> Result<PathBuf, Explanation> {
    match &place.data_dir {
        Some(folder) => {
            std::path::absolute(folder).map_err(|error| Explanation::no_working_directory(&error))
        }
        None => ProjectDirs::from("", "", "sealpost-relay")
            .map(|folders| folders.data_dir().to_owned())
            .ok_or_else(Explanation::no_data_folder),
    }
}
