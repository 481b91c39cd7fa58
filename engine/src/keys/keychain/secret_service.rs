//! The Secret Service.
//!
//! `keyring` handles an item that exists at most once, with a default collection for it. It refuses
//! the other cases, so there the service is called directly.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, Once};

use keyring_core::api::CredentialStoreApi;
use keyring_core::{Entry, Error};
use secret_service::EncryptionType;
use secret_service::blocking::{Collection, Item, SecretService};
use zbus::blocking::fdo::DBusProxy;
use zbus::names::{BusName, WellKnownName};
use zbus_secret_service_keyring_store::Store;

use super::{KeyItem, KeyItemName, KeyStoreError, SERVICE, timed};
use crate::os::mutex::lock;

/// The label that a keychain program shows.
const LABEL: &str = "Sealpost keys";

const CONTENT_TYPE: &str = "application/octet-stream";

/// The name of the Secret Service on the bus.
const SECRETS: &str = "org.freedesktop.secrets";

/// KWallet's own names, newest first. Only these start it.
const WALLETS: [&str; 3] = [
    "org.kde.secretservicecompat",
    "org.kde.kwalletd6",
    "org.kde.kwalletd5",
];

type Result<T> = std::result::Result<T, KeyStoreError>;

/// The connections to the Secret Service, once they are made.
#[derive(Default)]
pub(super) struct Platform {
    service: Mutex<Option<Arc<SecretService<'static>>>>,
    store: Mutex<Option<Arc<Store>>>,
}

impl Platform {
    /// Runs `call`, and once more on new connections if the service may have restarted.
    pub(super) fn run<T>(&self, call: impl Fn(&Self) -> Result<T>) -> Result<T> {
        let was_connected = lock(&self.service).is_some();
        match call(self) {
            Err(error @ (KeyStoreError::Missing | KeyStoreError::Failed)) => {
                tracing::debug!(code = error.code(), "the keychain refused");
                self.forget();
                if was_connected {
                    self.run(call)
                } else {
                    Err(error)
                }
            }
            outcome => outcome,
        }
    }

    pub(super) fn probe(&self) -> Result<()> {
        let service = self.service()?;
        let ours = service
            .search_items([("service", SERVICE)].into())
            .sorted()?;
        let is_open = match (ours.unlocked.is_empty(), ours.locked.is_empty()) {
            (true, true) => match collection(&service)? {
                Some(collection) => !collection.is_locked().sorted()?,
                None => false,
            },
            (lacks_unlocked, _) => !lacks_unlocked,
        };
        is_open.ok_or(KeyStoreError::Locked)
    }

    pub(super) fn unlock(&self) -> Result<()> {
        let service = self.service()?;
        if unlocked(&service, [("service", SERVICE)].into())?
            .0
            .is_empty()
        {
            writable_collection(&service)?;
        }
        Ok(())
    }

    pub(super) fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>> {
        let service = self.service()?;
        let (items, is_doubled) = unlocked(&service, attributes(name))?;
        let Some(newest) = items.iter().max_by_key(|item| item.get_modified().ok()) else {
            // A locked collection may hide its items.
            return self.probe().map(|()| None);
        };
        let secret = match is_doubled {
            true => newest.get_secret().sorted()?,
            false => self.entry(name)?.get_secret().map_err(sort_keyring)?,
        };
        Ok(Some(KeyItem::from_bytes(secret)))
    }

    pub(super) fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<()> {
        let (service, secret) = (self.service()?, item.as_bytes());
        let (items, is_doubled) = unlocked(&service, attributes(name))?;
        if is_doubled {
            let mut items = items.iter();
            return items.try_for_each(|item| item.set_secret(secret, CONTENT_TYPE).sorted());
        }
        if items.is_empty() {
            let collection = writable_collection(&service)?;
            let default = service.get_default_collection();
            if !default.is_ok_and(|default| default.collection_path == collection.collection_path) {
                let made =
                    collection.create_item(LABEL, attributes(name), secret, true, CONTENT_TYPE);
                return made.sorted().map(drop);
            }
        }
        self.entry(name)?.set_secret(secret).map_err(sort_keyring)
    }

    pub(super) fn remove(&self, name: &KeyItemName) -> Result<()> {
        let service = self.service()?;
        let (items, _) = unlocked(&service, attributes(name))?;
        items.iter().try_for_each(|item| item.delete().sorted())
    }

    pub(super) fn forget(&self) {
        (*lock(&self.service), *lock(&self.store)) = (None, None);
    }

    /// Who holds the name of the Secret Service on the session bus.
    pub(super) fn holder() -> Option<String> {
        let owner = bus()?.get_name_owner(BusName::try_from(SECRETS).ok()?);
        owner.ok().map(|owner| owner.to_string())
    }

    fn entry(&self, name: &KeyItemName) -> Result<Entry> {
        let known = lock(&self.store).clone();
        let store = known.map_or_else(Store::new, Ok).map_err(sort_keyring)?;
        *lock(&self.store) = Some(Arc::clone(&store));
        let label = HashMap::from([("label", LABEL)]);
        let built = store.build(SERVICE, name.as_str(), Some(&label));
        built.map_err(sort_keyring)
    }

    fn service(&self) -> Result<Arc<SecretService<'static>>> {
        static WALLET_STARTED: Once = Once::new();
        if let Some(service) = &*lock(&self.service) {
            return Ok(Arc::clone(service));
        }
        let connect = || SecretService::connect(EncryptionType::Dh).sorted();
        let service = Arc::new(match connect() {
            Err(KeyStoreError::Missing) if !WALLET_STARTED.is_completed() => {
                WALLET_STARTED.call_once(start_wallet);
                connect()?
            }
            connected => connected?,
        });
        *lock(&self.service) = Some(Arc::clone(&service));
        Ok(service)
    }
}

fn bus() -> Option<DBusProxy<'static>> {
    DBusProxy::new(&zbus::blocking::Connection::session().ok()?).ok()
}

/// Starts KWallet if it is installed. It claims the Secret Service's name only once it runs.
fn start_wallet() {
    let Some(bus) = bus() else { return };
    for name in WALLETS.map(WellKnownName::from_static_str_unchecked) {
        if bus.start_service_by_name(name.clone(), 0).is_ok() {
            // It answers when it has finished starting.
            let peer = Some("org.freedesktop.DBus.Introspectable");
            let connection = bus.inner().connection();
            return drop(connection.call_method(Some(name), "/", peer, "Introspect", &()));
        }
    }
}

/// The attributes by which `keyring` knows an item.
fn attributes(name: &KeyItemName) -> HashMap<&str, &str> {
    [("service", SERVICE), ("username", name.as_str())].into()
}

/// Returns the matching items that can be read, and whether more than one matches. It asks to
/// unlock them only if all are locked.
fn unlocked<'a>(
    service: &'a SecretService<'a>,
    attributes: HashMap<&str, &str>,
) -> Result<(Vec<Item<'a>>, bool)> {
    let found = service.search_items(attributes).sorted()?;
    let is_doubled = found.unlocked.len() + found.locked.len() > 1;
    if !found.unlocked.is_empty() || found.locked.is_empty() {
        return Ok((found.unlocked, is_doubled));
    }
    timed(|| service.unlock_all(&Vec::from_iter(&found.locked)).sorted())?;
    Ok((found.locked, is_doubled))
}

fn is_persistent(collection: &Collection<'_>) -> bool {
    !collection.collection_path.ends_with("/session")
}

/// The collection for new items: the default one, or else another that outlasts the session.
fn collection<'a>(service: &'a SecretService<'a>) -> Result<Option<Collection<'a>>> {
    match service.get_default_collection() {
        Ok(default) if is_persistent(&default) => return Ok(Some(default)),
        Ok(_) | Err(secret_service::Error::NoResult) => {}
        Err(error) => return Err(sort(&error)),
    }
    let all = service.get_all_collections().sorted()?.into_iter();
    let persistent = all.filter(is_persistent);
    Ok(persistent.min_by_key(|one| one.is_locked().unwrap_or(true)))
}

/// Like [`collection`], but asks the user to create or unlock it.
fn writable_collection<'a>(service: &'a SecretService<'a>) -> Result<Collection<'a>> {
    let collection = match collection(service)? {
        Some(collection) => collection,
        None => timed(|| service.create_collection("Default", "default").sorted())?,
    };
    is_persistent(&collection).ok_or(KeyStoreError::Failed)?;
    if collection.is_locked().sorted()? {
        timed(|| collection.unlock().sorted())?;
    }
    Ok(collection)
}

trait Sorted<T> {
    fn sorted(self) -> Result<T>;
}

impl<T> Sorted<T> for std::result::Result<T, secret_service::Error> {
    fn sorted(self) -> Result<T> {
        self.map_err(|error| sort(&error))
    }
}

fn sort_keyring(error: Error) -> KeyStoreError {
    match error {
        Error::NoStorageAccess(cause) | Error::PlatformFailure(cause) => {
            cause.downcast_ref().map_or(KeyStoreError::Failed, sort)
        }
        _ => KeyStoreError::Failed,
    }
}

/// Sorts a failure of the Secret Service.
fn sort(error: &secret_service::Error) -> KeyStoreError {
    use secret_service::Error as E;
    match error {
        E::Unavailable | E::NoResult => KeyStoreError::Missing,
        E::Locked | E::PromptDisconnected => KeyStoreError::Locked,
        E::Prompt => KeyStoreError::Dismissed,
        E::Zbus(error) => sort_bus(error),
        E::ZbusFdo(error) => sort_fdo(error),
        _ => KeyStoreError::Failed,
    }
}

fn sort_bus(error: &zbus::Error) -> KeyStoreError {
    use zbus::Error as E;
    match error {
        E::MethodError(name, ..) => sort_name(name.as_str()),
        E::FDO(error) => sort_fdo(error),
        E::Address(_)
        | E::Connection(..)
        | E::Handshake(_)
        | E::InputOutput(_)
        | E::InterfaceNotFound => KeyStoreError::Missing,
        _ => KeyStoreError::Failed,
    }
}

fn sort_fdo(error: &zbus::fdo::Error) -> KeyStoreError {
    use zbus::DBusError;
    match error {
        zbus::fdo::Error::ZBus(error) => sort_bus(error),
        error => sort_name(error.name().as_str()),
    }
}

/// Sorts an error reply by its name. A sandbox that keeps the Secret Service away answers
/// that access is denied: for this program there is none.
fn sort_name(name: &str) -> KeyStoreError {
    match name {
        "org.freedesktop.Secret.Error.IsLocked" => KeyStoreError::Locked,
        "org.freedesktop.DBus.Error.AccessDenied"
        | "org.freedesktop.DBus.Error.Disconnected"
        | "org.freedesktop.DBus.Error.NameHasNoOwner"
        | "org.freedesktop.DBus.Error.NoServer"
        | "org.freedesktop.DBus.Error.ServiceUnknown"
        | "org.freedesktop.DBus.Error.UnknownInterface"
        | "org.freedesktop.DBus.Error.UnknownMethod"
        | "org.freedesktop.DBus.Error.UnknownObject" => KeyStoreError::Missing,
        name if name.starts_with("org.freedesktop.DBus.Error.Spawn.") => KeyStoreError::Missing,
        _ => KeyStoreError::Failed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_absent_and_a_blocked_service_count_as_missing() {
        for name in ["ServiceUnknown", "AccessDenied", "Spawn.ExecFailed"] {
            let name = format!("org.freedesktop.DBus.Error.{name}");
            assert_eq!(sort_name(&name), KeyStoreError::Missing, "{name}");
        }
        assert_eq!(
            sort_name("org.freedesktop.Secret.Error.IsLocked"),
            KeyStoreError::Locked
        );
        assert_eq!(sort_name("org.example.Anything"), KeyStoreError::Failed);
    }

    #[test]
    fn a_dismissed_prompt_is_not_a_locked_keychain() {
        assert_eq!(
            sort(&secret_service::Error::Prompt),
            KeyStoreError::Dismissed
        );
        assert_eq!(sort(&secret_service::Error::Locked), KeyStoreError::Locked);
        assert_eq!(
            sort(&secret_service::Error::Unavailable),
            KeyStoreError::Missing
        );
    }
}
