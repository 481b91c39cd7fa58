//! `make-private` and `make-open`, and what the other access commands share with them.

use getrandom::SysRng;
use rand_core::UnwrapErr;
use sealpost_protocol::access::AccessToken;
use sealpost_protocol::key::NoisePublic;
use sealpost_relay::store::{AccessError, Operator, Quota};
use sealpost_relay::{AccessMode, Clock as _, StoreOpenError, SystemClock};

use super::arguments::{MakePrivateOptions, Place};
use super::cluster::explain_database;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{count, key, print, report, shown, store_choice};

/// How to get a token, for a private relay that has none.
pub(super) const NEW_TOKEN: &str = "sealpost-relay token new NAME";

const UNUSABLE: &str = "The database can't be used.";

/// The access tables of the relay that the options select.
pub(super) struct Tables {
    pub(super) operator: Operator,
    setup: Setup,
}

impl Tables {
    /// Opens an existing store.
    pub(super) fn open(place: &Place) -> Result<Self, Explanation> {
        let setup = Setup::load(place, &[])?;
        store_choice::check_not_moved(&setup)?;
        if is_missing(&setup) {
            return Err(Explanation::new(
                format!(
                    "There is no store in {}.",
                    setup.config.store_path.display()
                ),
                "no relay has run with it.",
                "pass the --config or --data-dir that the relay uses, or start the relay once.",
            ));
        }
        Self::connect(setup)
    }

    /// Opens the store, and creates it unless the operator seems to mean another relay.
    pub(super) fn open_or_create(setup: Setup) -> Result<Self, Explanation> {
        store_choice::check_not_moved(&setup)?;
        if !is_missing(&setup) {
            return Self::connect(setup);
        }
        if let Some((cause, advice)) = key::objection_to_new_store(&setup) {
            let path = setup.config.store_path.display();
            let what = format!("There is no store in {path}, and none was created.");
            return Err(Explanation::new(what, cause, advice));
        }
        let tables = Self::connect(setup)?;
        let path = shown(&tables.setup.config.store_path);
        report(format!("Created a new store in {path}."));
        Ok(tables)
    }

    fn connect(setup: Setup) -> Result<Self, Explanation> {
        if let Some(cause) = key::service_elsewhere(&setup).filter(|_| setup.cluster.is_none()) {
            let path = shown(&setup.config.store_path);
            report(format!("Warning: this uses {path}, but {cause}"));
        }
        let operator = open_operator(&setup).map_err(|error| explain(&setup, error))?;
        store_choice::check_migrated(&setup, UNUSABLE)?;
        Ok(Self { operator, setup })
    }

    /// Explains a failed call of the operator.
    pub(super) fn check<T>(&self, result: Result<T, AccessError>) -> Result<T, Explanation> {
        result.map_err(|error| explain(&self.setup, error))
    }

    /// Warns that tokens and registrations have no effect yet, if that is so.
    pub(super) fn warn_if_open(&self) -> Result<(), Explanation> {
        let remedy = match self.setup.options.access {
            Some(AccessMode::Open) => "Its configuration sets relay.access = \"open\".",
            None if !self.check(self.operator.is_private())? => {
                "Close it with `sealpost-relay make-private`."
            }
            _ => return Ok(()),
        };
        report(format!(
            "The relay is open, so anyone can use it without a token. {remedy}"
        ));
        Ok(())
    }

    /// Creates a token, and returns it with its cleaned name.
    pub(super) fn new_token(
        &self,
        name: &str,
        quota: Quota,
    ) -> Result<(AccessToken, String), AccessError> {
        let token = AccessToken::generate(&mut UnwrapErr(SysRng));
        let now_ms = SystemClock.now_ms();
        let name = self.operator.add_token(name, &token, quota, now_ms)?;
        Ok((token, name))
    }

    /// Registers `keys` under a new token whose quota doesn't restrict them, and returns its name.
    fn keep(&self, keys: &[NoisePublic]) -> Result<String, AccessError> {
        let mut quota = Quota::default();
        quota.devices = quota.devices.max(keys.len().try_into().unwrap_or(u32::MAX));
        quota.bytes = self.setup.config.store.total_bytes_max;
        let mut number = 1_u64;
        let name = loop {
            match self.new_token(&format!("kept-{number}"), quota) {
                Err(AccessError::NameTaken) => number += 1,
                created => break created?.1,
            }
        };
        self.operator.register(&name, keys)?;
        Ok(name)
    }
}

/// Closes the relay. Devices in use are cut off only if the operator asks for that.
pub(crate) fn make_private(options: &MakePrivateOptions) -> Result<(), Explanation> {
    let setup = Setup::load(&options.place, &[])?;
    if setup.options.access == Some(AccessMode::Open) {
        return Err(overridden("open"));
    }
    let tables = Tables::open_or_create(setup)?;
    let operator = &tables.operator;
    let was_private = tables.check(operator.is_private())?;
    let keys = tables.check(operator.unregistered_keys(SystemClock.now_ms()))?;
    let devices = count(keys.len() as u64, "device", "devices");
    let outcome = if keys.is_empty() {
        "No unregistered device has connected in the last 30 days.".to_owned()
    } else if options.keep_devices {
        let name = tables.check(tables.keep(&keys))?;
        format!("Kept {devices} that connected in the last 30 days, under the token '{name}'.")
    } else if options.drop_devices || was_private || tables.setup.options.access.is_some() {
        format!(
            "No new messages reach {devices} that connected in the last 30 days without being \
             registered. To undo that, run this again with --keep-devices."
        )
    } else {
        return Err(Explanation::new(
            "The relay is still open.",
            format!(
                "{devices} connected in the last 30 days without being registered, and would get \
                 no new messages."
            ),
            "add --keep-devices to register every such device, including strangers', or \
             --drop-devices to cut them off until their groups have a token.",
        ));
    };
    tables.check(operator.set_private(true))?;
    print(format!(
        "The relay is private: it stores messages only for registered devices.\n{outcome}\n\
         A store that was just upgraded may not know all of its devices yet.\n\
         Next, create a token for each group with `{NEW_TOKEN}`. A group needs one to register \
         its devices, now and when new ones join."
    ))
}

/// Lets anyone use the relay again. Tokens and registrations stay.
pub(crate) fn make_open(place: &Place) -> Result<(), Explanation> {
    let tables = Tables::open(place)?;
    if tables.setup.options.access == Some(AccessMode::Private) {
        return Err(overridden("private"));
    }
    tables.check(tables.operator.set_private(false))?;
    print(
        "The relay is open: anyone who can reach it can use it, and fill it.\n\
         Tokens and registered devices are kept for `sealpost-relay make-private`.",
    )
}

pub(super) fn open_operator(setup: &Setup) -> Result<Operator, AccessError> {
    match &store_choice::cluster(setup) {
        Some(config) => sealpost_relay::cluster::open_operator(config),
        None => Operator::open(&setup.config.store_path),
    }
}

fn is_missing(setup: &Setup) -> bool {
    setup.cluster.is_none() && matches!(setup.config.store_path.try_exists(), Ok(false))
}

fn overridden(mode: &str) -> Explanation {
    Explanation::new(
        format!("The relay is still {mode}."),
        format!("its configuration sets relay.access = \"{mode}\", which overrides this command."),
        "remove relay.access from the configuration file and TRUESEAL_RELAY_ACCESS from the \
         environment, restart the relay, and run this again.",
    )
}

fn explain(setup: &Setup, error: AccessError) -> Explanation {
    let advice = match error {
        AccessError::Store(error) => return explain_store(setup, error),
        AccessError::Database(error) => {
            return explain_database(setup, UNUSABLE, error);
        }
        AccessError::NameInvalid => "choose a short name, such as the group's.",
        AccessError::NameTaken => "choose another name, or revoke that token first.",
        AccessError::DeviceQuota => "remove devices, or create a token with a higher --devices.",
        _ => "see the names with `sealpost-relay token list`.",
    };
    Explanation::new("Nothing was changed.", format!("{error}."), advice)
}

fn explain_store(setup: &Setup, error: StoreOpenError) -> Explanation {
    let path = setup.config.store_path.display();
    let advice = match error {
        StoreOpenError::NotWritable(_) => {
            "run this as root or as the relay's user, and check the free disk space."
        }
        StoreOpenError::InUse => {
            "if the running relay is an earlier release, restart it. Then try again."
        }
        StoreOpenError::Newer { .. } => "use the same release as the relay.",
        StoreOpenError::Foreign => "pass the --config or --data-dir that the relay uses.",
        _ => "restart the relay: it reports whether it can still use its store.",
    };
    let what = format!("The store in {path} can't be used.");
    Explanation::new(what, format!("{error}."), advice)
}
