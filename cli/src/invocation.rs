//! One run of the program: its profile, its output, and its connection to the profile's holder.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use sealpost_client::profile::{self, APP_PROFILE};
use sealpost_client::rpc::Connection;
use sealpost_client::{Error, Mode, Setup, view};
use sealpost_protocol::name;
use serde_json::{Value, json};
use tokio::sync::OnceCell;
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use crate::arguments::{Command, Global};
use crate::failure::{Exit, Failure};
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::{passphrase, progress};

/// How long the keychain may take if nobody can answer its prompt, and if somebody can.
const KEYCHAIN_TIMEOUT: Duration = Duration::from_secs(3);
const KEYCHAIN_PROMPT_TIMEOUT: Duration = Duration::from_secs(120);

/// How often state that no event reports is read again.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(crate) struct Invocation {
    pub(crate) output: Output,
    pub(crate) profile: String,
    data_dir: Option<PathBuf>,
    mode: Mode,
    api: OnceCell<Connection>,
    /// The id of the group that the command works on, once that is known.
    group: OnceLock<String>,
    /// Why the groups that [`Self::groups`] has left out don't open.
    skipped: Mutex<Vec<Error>>,
}

impl Invocation {
    pub(crate) fn new(global: Global, command: &Command, output: Output) -> Self {
        let data_dir = global.data_dir.or_else(profile::default_data_dir);
        let profile = global.profile.unwrap_or_else(|| {
            let of_commands = |folder: &Path| profile::of_commands(folder, command.runs_relay());
            data_dir
                .as_deref()
                .map_or(APP_PROFILE, of_commands)
                .to_owned()
        });
        // Short codes and the doctor connect without the profile's holder.
        if let Some(folder) = data_dir
            .as_ref()
            .filter(|_| profile::check_name(&profile).is_ok())
        {
            sealpost_client::proxy::apply_stored(&folder.join(&profile));
        }
        Self {
            output,
            profile,
            data_dir,
            mode: command.mode(),
            api: OnceCell::new(),
            group: OnceLock::new(),
            skipped: Mutex::default(),
        }
    }

    pub(crate) fn setup(&self) -> Result<Setup, Failure> {
        let data_dir = self
            .data_dir
            .clone()
            .ok_or_else(|| Failure::new("data-dir-unknown", Exit::Data))?;
        profile::check_name(&self.profile)?;
        let mut setup = Setup::new(data_dir, self.profile.clone(), self.mode);
        if self.mode != Mode::Resident {
            let (output, is_terminal) = (self.output, std::io::stderr().is_terminal());
            let timeout = match is_terminal && can_see_prompts() {
                true => KEYCHAIN_PROMPT_TIMEOUT,
                false => KEYCHAIN_TIMEOUT,
            };
            setup.limit_keychain(timeout, move || {
                if is_terminal {
                    output.note("keychain-awaited", &Value::Null);
                }
            });
        }
        Ok(setup)
    }

    /// The connection to the profile. It is made at the first call, so that a command checks its
    /// arguments and reads its input before it holds anything.
    pub(crate) async fn api(&self) -> Result<&Connection, Failure> {
        match self.api.get() {
            Some(api) => Ok(api),
            None => self.connect(self.setup()?, None).await,
        }
    }

    /// Connects with a setup of the caller's, and with a passphrase if that is known.
    pub(crate) async fn connect(
        &self,
        setup: Setup,
        known: Option<Zeroizing<String>>,
    ) -> Result<&Connection, Failure> {
        let known = known.map_or_else(
            || passphrase::from_variable(passphrase::KEY_FILE.variable),
            |known| Ok(Some(known)),
        )?;
        let ask = move || {
            known
                .clone()
                .or_else(|| passphrase::KEY_FILE.prompt("current").ok())
        };
        let on_upgrade = progress::upgrade_bar(self.output);
        let open = || {
            Connection::open(
                Setup {
                    on_upgrade,
                    ..setup
                },
                Box::new(ask),
            )
        };
        Ok(self.api.get_or_try_init(open).await?)
    }

    /// The group that the user named, or the only one.
    pub(crate) async fn group(&self, name: Option<&String>) -> Result<OpenGroup<'_>, Failure> {
        let (api, output, name) = (self.api().await?, self.output, name.cloned());
        let id = api.find_group(view::FindGroup { name }).await?;
        self.group.get_or_init(|| id.clone());
        Ok(OpenGroup { api, output, id })
    }

    /// The group that the user named, or all that aren't damaged. [`Self::finish`] reports the others.
    pub(crate) async fn groups(
        &self,
        name: Option<&String>,
    ) -> Result<Vec<OpenGroup<'_>>, Failure> {
        let (groups, skipped) = self.undamaged_groups(name).await?;
        *self.skipped.lock().unwrap_or_else(PoisonError::into_inner) = skipped;
        Ok(groups)
    }

    /// Like [`Self::groups`], but returns the errors of the others.
    pub(crate) async fn undamaged_groups(
        &self,
        name: Option<&String>,
    ) -> Result<(Vec<OpenGroup<'_>>, Vec<Error>), Failure> {
        if name.is_some() {
            return Ok((vec![self.group(name).await?], Vec::new()));
        }
        let (mut groups, mut skipped) = (Vec::new(), Vec::new());
        for group in self.stored_groups().await? {
            match group.view().await {
                Err(error) if error.is_damage() => skipped.push(error),
                _ => groups.push(group),
            }
        }
        Ok((groups, skipped))
    }

    /// Reports the damaged groups that the command has left out. The last one is its failure.
    pub(crate) fn finish(&self) -> Result<(), Failure> {
        let skipped = self.skipped.lock().unwrap_or_else(PoisonError::into_inner);
        let mut failures = Vec::from_iter(skipped.iter().cloned().map(Failure::from));
        let last = failures.pop();
        failures
            .iter()
            .for_each(|failure| self.output.fail(failure));
        last.map_or(Ok(()), Err)
    }

    /// All groups, whether or not they open.
    pub(crate) async fn stored_groups(&self) -> Result<Vec<OpenGroup<'_>>, Failure> {
        let (api, output) = (self.api().await?, self.output);
        Ok(api
            .list_groups()
            .await?
            .into_iter()
            .map(|id| OpenGroup { api, output, id })
            .collect())
    }

    /// Adds how the membership ended, if the command failed because this device is no member. The
    /// client's error can't say that: the command may have read the removal only a moment ago.
    pub(crate) async fn add_end_reason(&self, failure: Failure) -> Failure {
        if failure.code == "not-a-member"
            && let (Some(api), Some(id)) = (self.api.get(), self.group.get().cloned())
        {
            let output = self.output;
            if let Some(reason) = (OpenGroup { api, output, id }).end_reason().await {
                return failure.with("reason", json!(reason)).with("ended", true);
            }
        }
        failure
    }

    pub(crate) async fn close(&self) {
        if let Some(api) = self.api.get() {
            api.close().await;
        }
    }
}

/// Whether the keychain's prompt would appear on the screen in front of this terminal's user.
fn can_see_prompts() -> bool {
    let is_set = |variable| std::env::var_os(variable).is_some_and(|value| !value.is_empty());
    let has_screen = cfg!(target_os = "macos") || is_set("DISPLAY") || is_set("WAYLAND_DISPLAY");
    has_screen && !is_set("SSH_CONNECTION")
}

/// Waits for any event, and no longer than [`POLL_INTERVAL`].
pub(crate) async fn pause(api: &Connection) {
    let _ = timeout(POLL_INTERVAL, api.next_event()).await;
}

/// Reads a state until it is reached or the deadline has passed, and returns the last one.
pub(crate) async fn poll_until<T>(
    api: &Connection,
    deadline: Instant,
    read: impl AsyncFn() -> Result<T, Error>,
    is_reached: impl Fn(&T) -> bool,
) -> Result<T, Error> {
    loop {
        let state = read().await?;
        if is_reached(&state) || Instant::now() >= deadline {
            return Ok(state);
        }
        pause(api).await;
    }
}

/// The item whose id is `wanted`, or else the only one with that name; without `wanted`, the only
/// item. `describe` gives an item's id and name. The error is the number of candidates.
pub(crate) fn pick<T>(
    mut items: Vec<T>,
    wanted: Option<&str>,
    describe: fn(&T) -> (&str, &str),
) -> Result<T, usize> {
    if let Some(wanted) = wanted {
        let name = name::clean(wanted);
        match items.iter().any(|item| describe(item).0 == wanted) {
            true => items.retain(|item| describe(item).0 == wanted),
            false => items.retain(|item| name.as_deref() == Some(describe(item).1)),
        }
    }
    <[T; 1]>::try_from(items)
        .map(|[only]| only)
        .map_err(|items| items.len())
}
