//! The app's own settings in a profile.
//!
//! Owns how they are written: each under one key of `profile.json`, as JSON. What can't be
//! read counts as not there, because a setting is never worth a start that fails.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_engine::core::phone_feed::Sharing;
use sealpost_engine::namespace::Namespace;
use sealpost_engine::profile::{Profile, ProfileError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::view::{AutoLock, LanguageChoice, LostCode, NotificationPrivacy, StatusReason, Theme};
use crate::window::Closing;

/// The key of [`RelaySettings`].
const RELAY: &str = "relay";

/// How the relay on this computer is set up. There once it has run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RelaySettings {
    /// Whether it starts with the app.
    pub(crate) on: bool,
    /// The port of receive sessions. Invitations and groups name it, so it stays.
    pub(crate) receive_port: u16,
    /// The port of push sessions.
    pub(crate) push_port: u16,
}

/// The key of [`Preferences`].
const PREFERENCES: &str = "preferences";

/// After how many minutes without use the app locks, until the person chooses otherwise.
const AUTO_LOCK_MINUTES: u32 = 15;

/// What the person chose about the app itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Preferences {
    /// How much a notification says.
    pub(crate) notifications: NotificationPrivacy,
    /// Until when none is shown.
    pub(crate) muted_until_ms: Option<u64>,
    /// Whether the app starts when the person logs in.
    pub(crate) start_at_login: bool,
    /// Whether it then starts without showing its window.
    pub(crate) start_hidden: bool,
    /// The colours of the window.
    pub(crate) theme: Theme,
    /// How large the window draws everything, in percent.
    pub(crate) zoom_percent: u16,
    /// The language.
    pub(crate) language: LanguageChoice,
    /// Whether a relay that was on when the app ended starts with it.
    pub(crate) start_relay_with_app: bool,
    /// Whether the relay on this computer announces itself on the local network.
    pub(crate) announce_relay: bool,
    /// Whether relays on the local network are looked for.
    pub(crate) find_relays: bool,
    /// When the app locks by itself.
    pub(crate) auto_lock: AutoLock,
    /// After how many minutes without use.
    pub(crate) auto_lock_minutes: u32,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            notifications: NotificationPrivacy::default(),
            muted_until_ms: None,
            start_at_login: false,
            start_hidden: false,
            theme: Theme::default(),
            zoom_percent: 100,
            language: LanguageChoice::default(),
            start_relay_with_app: true,
            announce_relay: true,
            find_relays: true,
            auto_lock: AutoLock::default(),
            auto_lock_minutes: AUTO_LOCK_MINUTES,
        }
    }
}

/// The key of [`PhonesSettings`].
const PHONES: &str = "phones";

/// How phones come in, and what each of them sees. Their names and keys are elsewhere.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct PhonesSettings {
    /// Whether phones may connect while the relay runs.
    pub(crate) on: bool,
    /// The port of the page that they open; zero until one was chosen. Phones know it, so it
    /// stays.
    pub(crate) port: u16,
    /// The phones, by what their links are called on this computer.
    pub(crate) phones: BTreeMap<String, PhoneSettings>,
}

/// What is kept of one phone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct PhoneSettings {
    /// Which groups it sees.
    pub(crate) sharing: Sharing,
    /// The host and port of this computer in the code that it scanned.
    pub(crate) address: Option<String>,
}

/// The key of whether the person knows that closing the window only hides it.
const HIDING_TOLD: &str = "hidingTold";

/// The key of whether the person knows that closing the window ends the app without a tray.
const ENDING_TOLD: &str = "endingTold";

/// The key of what was being handed over by a code.
const CODE_BEGUN: &str = "codeBegun";

/// The key of what ended each group that this device is in no more.
const ENDED_GROUPS: &str = "endedGroups";

/// A list of namespaces in the settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NamespaceList(&'static str);

/// Groups whose join was cancelled. The next new group reuses the namespace of one.
pub(crate) const SPARE_GROUPS: NamespaceList = NamespaceList("spareGroups");

/// Damaged groups that were given up. Their keys are kept, like their files.
pub(crate) const RETIRED_GROUPS: NamespaceList = NamespaceList("retiredGroups");

/// Groups that were started on the embedded relay.
pub(crate) const GROUPS_ON_RELAY_HERE: NamespaceList = NamespaceList("groupsOnRelayHere");

/// Reads and writes the client's settings in a profile. A write fails if the profile can't be written.
pub(crate) trait Settings {
    /// The profile's groups, open or not, without the spare ones.
    fn groups(&self) -> Result<Vec<Namespace>, ProfileError>;

    /// What the person chose about the app itself.
    fn preferences(&self) -> Preferences;

    /// Keeps what the person chose about the app itself.
    fn set_preferences(&self, preferences: Preferences) -> Result<(), ProfileError>;

    /// How the relay on this computer is set up.
    fn relay(&self) -> Option<RelaySettings>;

    /// Keeps how the relay on this computer is set up.
    fn set_relay(&self, relay: RelaySettings) -> Result<(), ProfileError>;

    /// How phones come in, and what each of them sees.
    fn phones(&self) -> PhonesSettings;

    /// Keeps how phones come in, and what each of them sees.
    fn set_phones(&self, phones: &PhonesSettings) -> Result<(), ProfileError>;

    /// What was being handed over by a code when this was last kept.
    fn code_begun(&self) -> Option<LostCode>;

    /// Keeps what is being handed over by a code.
    fn set_code_begun(&self, begun: Option<LostCode>) -> Result<(), ProfileError>;

    /// Keeps that the person was told what closing the window did. Whether this is the first
    /// time; never when it can't be kept, because then it would be told for ever.
    fn closing_is_news(&self, what: Closing) -> bool;

    /// What ended a group for this device; nothing while it hasn't ended.
    fn group_end(&self, namespace: &str) -> Option<StatusReason>;

    /// Keeps what ended a group for this device.
    fn set_group_end(&self, namespace: &str, end: Option<StatusReason>)
    -> Result<(), ProfileError>;

    /// The namespaces in a list.
    fn listed(&self, list: NamespaceList) -> BTreeSet<String>;

    /// Puts a namespace into a list.
    fn list(&self, list: NamespaceList, namespace: &str) -> Result<(), ProfileError>;

    /// Takes a namespace out of a list.
    fn unlist(&self, list: NamespaceList, namespace: &str) -> Result<(), ProfileError>;
}

impl Settings for Profile {
    fn groups(&self) -> Result<Vec<Namespace>, ProfileError> {
        let spare = self.listed(SPARE_GROUPS);
        let mut groups = self.namespaces()?;
        groups.retain(|group| !spare.contains(group.as_str()));
        Ok(groups)
    }

    fn preferences(&self) -> Preferences {
        read(self, PREFERENCES).unwrap_or_default()
    }

    fn set_preferences(&self, preferences: Preferences) -> Result<(), ProfileError> {
        write(self, PREFERENCES, &preferences)
    }

    fn relay(&self) -> Option<RelaySettings> {
        read(self, RELAY)
    }

    fn set_relay(&self, relay: RelaySettings) -> Result<(), ProfileError> {
        write(self, RELAY, &relay)
    }

    fn phones(&self) -> PhonesSettings {
        read(self, PHONES).unwrap_or_default()
    }

    fn set_phones(&self, phones: &PhonesSettings) -> Result<(), ProfileError> {
        write(self, PHONES, phones)
    }

    fn code_begun(&self) -> Option<LostCode> {
        read(self, CODE_BEGUN).flatten()
    }

    fn set_code_begun(&self, begun: Option<LostCode>) -> Result<(), ProfileError> {
        write(self, CODE_BEGUN, &begun)
    }

    fn closing_is_news(&self, what: Closing) -> bool {
        let key = match what {
            Closing::Hidden => HIDING_TOLD,
            Closing::Ended => ENDING_TOLD,
        };
        let told: bool = read(self, key).unwrap_or_default();
        !told && write(self, key, &true).is_ok()
    }

    fn group_end(&self, namespace: &str) -> Option<StatusReason> {
        let ends: BTreeMap<String, StatusReason> = read(self, ENDED_GROUPS)?;
        ends.get(namespace).copied()
    }

    fn set_group_end(
        &self,
        namespace: &str,
        end: Option<StatusReason>,
    ) -> Result<(), ProfileError> {
        let mut ends: BTreeMap<String, StatusReason> = read(self, ENDED_GROUPS).unwrap_or_default();
        let before = match end {
            Some(end) => ends.insert(namespace.to_owned(), end),
            None => ends.remove(namespace),
        };
        if before == end {
            return Ok(());
        }
        write(self, ENDED_GROUPS, &ends)
    }

    fn listed(&self, list: NamespaceList) -> BTreeSet<String> {
        read(self, list.0).unwrap_or_default()
    }

    fn list(&self, list: NamespaceList, namespace: &str) -> Result<(), ProfileError> {
        let mut names = self.listed(list);
        names.insert(namespace.to_owned());
        write(self, list.0, &names)
    }

    fn unlist(&self, list: NamespaceList, namespace: &str) -> Result<(), ProfileError> {
        let mut names = self.listed(list);
        names.remove(namespace);
        write(self, list.0, &names)
    }
}

fn read<T: DeserializeOwned>(profile: &Profile, key: &str) -> Option<T> {
    serde_json::from_value(profile.setting(key)?).ok()
}

fn write<T: Serialize>(profile: &Profile, key: &str, value: &T) -> Result<(), ProfileError> {
    // Numbers, truths, texts and lists of them always have a form in JSON.
    profile.set_setting(key, serde_json::to_value(value).ok())
}
