//! Reports which of this computer's phones have forward secrecy on their links.

use sealpost_engine::link::Links;

use super::{Phones, phones_in};
use crate::error::Error;
use crate::profile::settings::{PHONES, PhonesSettings};
use crate::view::DeviceProtection;

impl Phones {
    /// Returns the protection of the phones that [`Self::names_in`] lists, in the same order.
    pub(crate) fn protection(&self, group: &str) -> Vec<DeviceProtection> {
        let state = self.state();
        let of_links = |links| protection_in(group, links, &state.settings);
        state.links.as_ref().map(of_links).unwrap_or_default()
    }

    /// Like [`Self::protection`], but also works for a command, which loads no phones. It opens the
    /// links only if a phone sees the group.
    pub(crate) async fn load_protection(
        &self,
        group: &str,
    ) -> Result<Vec<DeviceProtection>, Error> {
        let (profile, _) = self.context.opened_data()?;
        let settings = PHONES.get(&profile);
        let is_shared = settings.phones.values().any(|one| one.sharing.shows(group));
        if !is_shared || !Links::exist(profile.directory()) {
            return Ok(Vec::new());
        }
        let links = self.store.open().await?;
        Ok(protection_in(group, &links, &settings))
    }
}

fn protection_in(group: &str, links: &Links, settings: &PhonesSettings) -> Vec<DeviceProtection> {
    phones_in(group, links, settings)
        .map(|info| DeviceProtection::of_phone(info.peer_name, links.protection(&info.name)))
        .collect()
}
