//! The phones in a backup, and what a phone reveals about a restored or copied profile.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_engine::backup::PhonePart;
use sealpost_engine::link::LinkName;
use sealpost_engine::link::phone_feed::Sharing;
use sealpost_engine::profile::LINKS_DATABASE;
use sealpost_protocol::link::key::MailboxId;

use super::Phones;
use super::records::EARLIER_MAILBOXES_MAX;
use crate::error::Error;
use crate::profile::settings::{LINK_RESTORES, PHONES, PhoneSettings};

/// For how long one restore can show itself again, while the phone catches up.
const SAME_RESTORE_MS: u64 = 10 * 60 * 1_000;

/// The longest time between two turns of one copy. A later repeat is taken for another rollback.
const TURN_MS_MAX: u64 = 14 * 24 * 60 * 60 * 1_000;

impl Phones {
    /// Describes the paired phones for a backup. Also works in a command, which loads none.
    pub(crate) async fn for_backup(&self) -> Result<Vec<PhonePart>, Error> {
        let settings = PHONES.get(&self.context.opened()?.0);
        if settings.phones.is_empty() {
            return Ok(Vec::new());
        }
        let (links, groups) = (self.store.open().await?, self.groups.ids());
        let parts = links.list().into_iter().filter_map(|info| {
            let record = settings.phones.get(info.name.as_str());
            let record = record.filter(|record| !record.is_unnamed && record.replaces.is_none())?;
            let mut mailboxes = record.earlier_mailboxes.clone();
            mailboxes.extend(links.mailbox(&info.name).map(|mailbox| mailbox.to_hex()));
            Some(PhonePart {
                id: settings.id_of(info.name.as_str()).to_owned(),
                name: info.peer_name,
                groups: groups
                    .iter()
                    .filter(|id| record.sharing.shows(id))
                    .cloned()
                    .collect(),
                sees_later_groups: record.sharing.later,
                mailboxes,
            })
        });
        Ok(parts.collect())
    }

    /// Shows each restored group to the phones that saw the group from which it comes. `ids` pairs
    /// the old ids with the new ones.
    pub(crate) fn inherit_sharing(&self, ids: &[(&str, &str)]) -> Result<(), Error> {
        self.change_phones(|settings| {
            for phone in settings.phones.values_mut() {
                ids.iter()
                    .for_each(|(old, new)| phone.sharing.inherit(old, new));
            }
        })
    }

    /// Lists a backup's phones as ones to pair again, and returns the names of those that are new
    /// here. `groups` maps the backup's ids to the groups that go on here. The caller holds the lifecycle
    /// lock.
    pub(crate) async fn restore(
        &self,
        parts: Vec<PhonePart>,
        groups: &BTreeMap<String, String>,
    ) -> Result<Vec<String>, Error> {
        if self
            .store
            .open()
            .await
            .is_err_and(|error| error.is_damage())
        {
            self.set_links_aside().await?;
        }
        let (profile, links) = (self.context.opened()?.0, self.store.open().await?);
        let (all, mut names) = (self.groups.ids(), Vec::new());
        for part in parts {
            let known = PHONES.get(&profile);
            let link = LinkName::parse(known.link_of(&part.id));
            let Some(link) = link.filter(|link| links.info(link).is_none()) else {
                continue;
            };
            let shown =
                BTreeSet::from_iter(part.groups.iter().filter_map(|id| groups.get(id).cloned()));
            let mailboxes = part
                .mailboxes
                .iter()
                .rev()
                .take(EARLIER_MAILBOXES_MAX)
                .rev();
            let mailboxes = mailboxes.filter(|text| MailboxId::parse(text).is_some());
            let record = PhoneSettings {
                sharing: Sharing::new(
                    part.sees_later_groups,
                    &shown,
                    all.iter().map(String::as_str),
                ),
                id: Some(part.id),
                earlier_mailboxes: mailboxes.cloned().collect(),
                ..PhoneSettings::default()
            };
            let id = link.as_str().to_owned();
            self.change_phones(|settings| drop(settings.phones.insert(id, record)))?;
            links.add_ended(link.clone(), part.name).await?;
            names.extend(links.info(&link).map(|info| info.peer_name));
        }
        if self.context.is_resident() {
            self.make_links(&profile).await?;
        }
        Ok(names)
    }

    /// A phone has shown that this profile lacks what it once sent. After a restore that happens
    /// once, and the database is a new file. If it soon happens again to the same file, another copy
    /// has run in between.
    pub(super) async fn handle_restored(&self, link: LinkName) {
        self.groups.report_restore().await;
        let (id, now_ms) = (link.as_str().to_owned(), self.context.now_ms());
        let last_ms = self.state().restored.insert(link, now_ms);
        let Ok((profile, _)) = self.context.opened() else {
            return;
        };
        let metadata = profile.directory().join(LINKS_DATABASE).metadata();
        if last_ms.is_none_or(|last_ms| now_ms.abs_diff(last_ms) > SAME_RESTORE_MS)
            && let Ok(created) = metadata.and_then(|metadata| metadata.created())
            && let Ok(Some((known, at_ms))) =
                LINK_RESTORES.update(&profile, |all| all.insert(id, (created, now_ms)))
            && known == created
            && now_ms.abs_diff(at_ms) < TURN_MS_MAX
        {
            self.groups.report_copy().await;
        }
    }
}
