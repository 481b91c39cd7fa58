//! The app's own settings in a profile.
//!
//! Each setting is stored as JSON under one key of `profile.json`. An unreadable value is treated
//! as absent, so that a bad setting never prevents start-up.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::SystemTime;

use sealpost_engine::drive::MountPoint;
use sealpost_engine::link::LinkName;
use sealpost_engine::link::phone_feed::Sharing;
use sealpost_engine::profile::{Profile, ProfileError, stored_setting};
use sealpost_engine::transfer::CopyCursor;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::web_push::PushHosts;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::runtime::lock;
use crate::view::{
    AutoLock, LanguageChoice, LostCode, NotificationPrivacy, ReceiptChoice, StatusReason, Theme,
};

/// A key of `profile.json`, and the type of its value.
pub(crate) struct Key<T>(&'static str, PhantomData<T>);

pub(crate) const PREFERENCES: Key<Preferences> = Key::new("preferences");
pub(crate) const RELAY: Key<Option<RelaySettings>> = Key::new("relay");
pub(crate) const PHONES: Key<PhonesSettings> = Key::new("phones");

/// Whether the embedded relay is private. Absent until its store is first opened.
pub(crate) const RELAY_PRIVATE: Key<Option<bool>> = Key::new("relayPrivate");

/// The interface whose address invitations and phone codes name, if the user chose one.
pub(crate) const RELAY_INTERFACE: Key<Option<String>> = Key::new("relayInterface");

pub(crate) const RELAY_OUTSIDE: Key<OutsideSettings> = Key::new("relayOutside");

/// The name or address at which the user has made the embedded relay reachable from outside.
pub(crate) const RELAY_OUTSIDE_ADDRESS: Key<Option<String>> = Key::new("relayOutsideAddress");

/// The URL of the proxy, with its credentials.
pub(crate) const PROXY: Key<Option<String>> = Key::new("proxy");

/// Whether the user knows that closing the window leaves the app in the tray.
pub(crate) const HIDING_REPORTED: Key<bool> = Key::new("hidingTold");

/// Whether the user knows that the app keeps running without a tray, too.
pub(crate) const BACKGROUND_REPORTED: Key<bool> = Key::new("backgroundTold");

/// Whether the user knows that closing the window ends the app where nothing could reopen it.
pub(crate) const ENDING_REPORTED: Key<bool> = Key::new("endingTold");

/// What was being handed over by a code.
pub(crate) const CODE_BEGUN: Key<Option<LostCode>> = Key::new("codeBegun");

/// What ended each group that this device is in no more.
pub(crate) const ENDED_GROUPS: Key<BTreeMap<String, StatusReason>> = Key::new("endedGroups");

/// Half-made groups and those whose join was cancelled. The next new group reuses one of them.
pub(crate) const SPARE_GROUPS: Key<BTreeSet<String>> = Key::new("spareGroups");

/// Groups whose history the user has deleted, so that no backup is kept for their sake.
pub(crate) const DELETED_GROUPS: Key<BTreeSet<String>> = Key::new("deletedGroups");

/// The databases that the profile has, as paths within its folder. See [`super::stores`].
pub(crate) const STORES: Key<BTreeSet<String>> = Key::new("stores");

/// The home folders in which the profile has been used, oldest first.
pub(crate) const HOMES: Key<Vec<PathBuf>> = Key::new("homes");

/// By link, when the `links.db` was created that its phone last showed to be an older copy, and
/// when it showed that.
pub(crate) const LINK_RESTORES: Key<BTreeMap<String, (SystemTime, u64)>> = Key::new("linkRestores");

/// Groups that were started on the embedded relay.
pub(crate) const GROUPS_ON_RELAY_HERE: Key<BTreeSet<String>> = Key::new("groupsOnRelayHere");

/// Whether the embedded relay serves a group, for the groups in which the user has chosen that.
pub(crate) const STAND_IN_GROUPS: Key<BTreeMap<String, bool>> = Key::new("standInGroups");

/// Whether the user has answered the question whether this computer should stand in for others.
pub(crate) const STAND_IN_ASKED: Key<bool> = Key::new("standInAsked");

/// Groups whose files are fetched whatever their size.
pub(crate) const FETCH_ALL_GROUPS: Key<BTreeSet<String>> = Key::new("fetchAllGroups");

/// Groups whose messages raise no notification.
pub(crate) const MUTED_GROUPS: Key<BTreeSet<String>> = Key::new("mutedGroups");

/// Groups in which photos are sent with their location.
pub(crate) const KEEP_LOCATION_GROUPS: Key<BTreeSet<String>> = Key::new("keepLocationGroups");

/// By group, the ids of the devices that the window's next message is addressed to.
///
/// The window may append a mark that is no id: `reply:POSITION` while the draft answers an
/// addressed message, or `undecided` once that reply has ended and the draft has no recipients.
pub(crate) const SEND_TO: Key<BTreeMap<String, Vec<String>>> = Key::new("sendTo");

/// Groups for which the user has turned automatic saving off, or declined the offer of it.
pub(crate) const AUTO_SAVE_DECLINED_GROUPS: Key<BTreeSet<String>> = Key::new("autoSaveDeclined");

/// The groups whose files are saved automatically.
pub(crate) const AUTO_SAVE: Key<BTreeMap<String, AutoSave>> = Key::new("autoSave");

/// Whether copies that duplicate ordinary files are dropped. Absent until the user has chosen.
pub(crate) const KEEP_ONCE: Key<Option<bool>> = Key::new("keepOnce");

/// By group, how far the passes over its copies have come.
pub(crate) const COPY_PROGRESS: Key<BTreeMap<String, CopyProgress>> = Key::new("copyProgress");

/// By group, the devices whose messages land on the clipboard. Digests, because this file isn't
/// encrypted.
pub(crate) const CLIPBOARD_SENDERS: Key<BTreeMap<String, BTreeSet<String>>> =
    Key::new("clipboardSenders");

/// Groups in which a clipboard permission was dropped because it fitted two phones, until the user
/// has chosen again.
pub(crate) const CLIPBOARD_ASKING_GROUPS: Key<BTreeSet<String>> = Key::new("clipboardAskingGroups");

/// The group to which the clipboard is sent, if the user chose one.
pub(crate) const CLIPBOARD_GROUP: Key<Option<String>> = Key::new("clipboardGroup");

/// The ids of the devices to which the clipboard is sent; none for the whole group. They stay when
/// their group is deleted, so that the clipboard doesn't go to all of another one instead.
pub(crate) const CLIPBOARD_TO: Key<Vec<String>> = Key::new("clipboardTo");

/// The global shortcut that sends the clipboard.
pub(crate) const CLIPBOARD_SHORTCUT: Key<Option<String>> = Key::new("clipboardShortcut");

/// Held during [`Key::update`], so that two groups that share a key lose no change.
static UPDATING: Mutex<()> = Mutex::new(());

/// Where a group's files are saved, and how far that has come.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AutoSave {
    /// Absolute, and valid Unicode.
    pub(crate) folder: PathBuf,
    /// Where the folder's drive is mounted. Release 0.3 didn't record that.
    #[serde(default)]
    pub(crate) mount_point: Option<MountPoint>,
    /// The position up to which messages were looked at.
    pub(crate) seen_to: u64,
    /// The positions of the messages whose save is still to be requested.
    pub(crate) waiting: BTreeSet<u64>,
    /// Those whose save was requested and hasn't ended.
    pub(crate) running: BTreeSet<u64>,
}

/// How far the passes over a group's copies have come.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct CopyProgress {
    pub(crate) cursor: CopyCursor,
    /// Whether they dropped the duplicates, or only counted them.
    pub(crate) is_dropping: bool,
    /// The size of the duplicates that they counted.
    pub(crate) freeable_bytes: u64,
}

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

/// Whether the embedded relay is to be reachable from outside its network.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct OutsideSettings {
    pub(crate) on: bool,
    /// The latest mapping.
    pub(crate) last: Option<PublicAddress>,
}

/// Where a router forwards to the embedded relay.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PublicAddress {
    pub(crate) ip: IpAddr,
    pub(crate) receive_port: u16,
    pub(crate) push_port: u16,
}

impl PublicAddress {
    pub(crate) const fn new(ip: IpAddr, [receive_port, push_port]: [u16; 2]) -> Self {
        Self {
            ip,
            receive_port,
            push_port,
        }
    }

    pub(crate) fn of_relay(self, key: NoisePublic) -> Option<RelayAddress> {
        RelayAddress::new(key, &self.ip.to_string(), self.receive_port, self.push_port).ok()
    }
}

/// After how many minutes without use the app locks, until the person chooses otherwise.
const AUTO_LOCK_MINUTES: u32 = 15;

/// The largest transfer that is fetched automatically, until the user chooses otherwise.
const AUTO_FETCH_BYTES: u64 = 25 << 20;

/// The zooms that can be chosen, in percent. WCAG 2.2, 1.4.4 asks for 200.
pub(crate) const ZOOM_STEPS: [u16; 8] = [80, 90, 100, 110, 125, 150, 175, 200];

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
    /// The largest transfer that is fetched without being requested.
    pub(crate) auto_fetch_bytes: u64,
    /// Which receipts this device sends.
    pub(crate) receipts: ReceiptChoice,
}

impl Preferences {
    /// The step nearest to what is stored, so that no file can make the window unreadable.
    pub(crate) fn zoom_step(&self) -> u16 {
        let steps = ZOOM_STEPS.into_iter();
        let nearest = steps.min_by_key(|step| step.abs_diff(self.zoom_percent));
        nearest.unwrap_or(self.zoom_percent)
    }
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
            auto_fetch_bytes: AUTO_FETCH_BYTES,
            receipts: ReceiptChoice::default(),
        }
    }
}

/// How phones come in, and what each of them sees. Their names and keys are elsewhere.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct PhonesSettings {
    /// Whether phones may connect while the relay runs.
    pub(crate) on: bool,
    /// The port of the page that they open; zero until one was chosen. Phones know it, so it
    /// stays.
    pub(crate) port: u16,
    /// The URL under which a front end serves that port over HTTPS.
    pub(crate) https_address: Option<String>,
    /// The push services that notifications may be posted to; none for the default list.
    pub(crate) push_hosts: Option<Vec<String>>,
    /// The phones, by what their links are called on this computer.
    pub(crate) phones: BTreeMap<String, PhoneSettings>,
}

impl PhonesSettings {
    /// The push services that this computer posts to.
    pub(crate) fn allowed_push_hosts(&self) -> Vec<String> {
        let chosen = self.push_hosts.clone();
        chosen.unwrap_or_else(|| PushHosts::default().entries())
    }

    /// The lasting id of the phone that uses a link.
    pub(crate) fn id_of<'a>(&'a self, link: &'a str) -> &'a str {
        let id = self.phones.get(link).and_then(|phone| phone.id.as_deref());
        id.unwrap_or(link)
    }

    /// The link that the phone with a lasting id uses now. Any other id is returned as it is.
    pub(crate) fn link_of<'a>(&'a self, id: &'a str) -> &'a str {
        let mut phones = self.phones.iter();
        let found =
            phones.find(|(_, phone)| phone.id.as_deref() == Some(id) && phone.replaces.is_none());
        found.map_or(id, |(link, _)| link)
    }

    /// The links that are about to take the place of `link`.
    pub(crate) fn successors(&self, link: &LinkName) -> Vec<LinkName> {
        let phones = self.phones.iter();
        let found = phones.filter(|(_, phone)| phone.replaces.as_deref() == Some(link.as_str()));
        found
            .filter_map(|(link, _)| LinkName::parse(link))
            .collect()
    }
}

/// What is kept of one phone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct PhoneSettings {
    /// Which groups it sees.
    pub(crate) sharing: Sharing,
    /// The host and port of this computer in the code that it scanned; none if it was paired
    /// through a server or a front end.
    pub(crate) address: Option<String>,
    /// The front end's URL, if it was paired through that.
    pub(crate) https_address: Option<String>,
    /// Whether it was paired through a server.
    pub(crate) is_remote: bool,
    /// Its lasting id, which is the name of its first link. Release 0.3 and earlier stored none.
    pub(crate) id: Option<String>,
    /// Whether its link still has the name that the phone claimed.
    pub(crate) is_unnamed: bool,
    /// The phone's previous link, until this one has taken its place.
    pub(crate) replaces: Option<String>,
    /// The mailboxes of its earlier links, in hex, oldest first. They are erased on their relays,
    /// but its earlier messages are marked with them.
    pub(crate) earlier_mailboxes: Vec<String>,
    /// When it got its id, if it had been paired without one and had its name to itself.
    pub(crate) named_until_ms: Option<u64>,
}

impl<T: Default + PartialEq + Serialize + DeserializeOwned> Key<T> {
    const fn new(name: &'static str) -> Self {
        Self(name, PhantomData)
    }

    pub(crate) fn get(&self, profile: &Profile) -> T {
        let stored = profile.setting(self.0).map(serde_json::from_value);
        stored.and_then(Result::ok).unwrap_or_default()
    }

    /// Reads the value of a profile that another program may hold.
    pub(crate) fn peek(&self, directory: &Path) -> T {
        let stored = stored_setting(directory, self.0).map(serde_json::from_value);
        stored.and_then(Result::ok).unwrap_or_default()
    }

    pub(crate) fn set(&self, profile: &Profile, value: &T) -> Result<(), ProfileError> {
        // Numbers, booleans, strings and collections of them always have a form in JSON.
        profile.set_setting(self.0, serde_json::to_value(value).ok())
    }

    /// Changes the value, and writes it if that made a difference.
    pub(crate) fn update<R>(
        &self,
        profile: &Profile,
        change: impl FnOnce(&mut T) -> R,
    ) -> Result<R, ProfileError> {
        let _updating = lock(&UPDATING);
        let mut value = self.get(profile);
        let result = change(&mut value);
        if value != self.get(profile) {
            self.set(profile, &value)?;
        }
        Ok(result)
    }
}
