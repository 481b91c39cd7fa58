//! Keeps each phone one lasting record, with an id and a name of its own, however often it pairs.
//!
//! A pairing makes a new link. The record is saved before that link is admitted, and completed when
//! it works: it gets a free name, or takes over the name and ntfy topic of the phone's previous
//! link, which is then revoked. Each step can be repeated, so a crash only delays the rest. It can
//! lose the topic alone, if the page has already ended its previous link.

use std::collections::BTreeMap;

use sealpost_engine::link::{LinkEnd, LinkInfo, LinkName, LinkState, Links};
use sealpost_protocol::limit::NAME_BYTES_MAX;
use sealpost_protocol::name::DeviceName;
use sha2::{Digest as _, Sha256};
use tokio::sync::Mutex;

use super::notifications::is_linked;
use super::{Phones, end_link};
use crate::error::{Error, invalid};
use crate::groups::ListedPhone;
use crate::profile::settings::{PHONES, PhoneSettings, PhonesSettings};

/// For how many of its earlier pairings a phone still recognises its messages.
pub(super) const EARLIER_MAILBOXES_MAX: usize = 32;

#[derive(Default)]
pub(super) struct Records {
    /// The ntfy topics that new links will take over. A page that pairs again at the same address
    /// ends its previous link at once, which erases the topic. The lock also keeps names unique.
    topics: Mutex<BTreeMap<LinkName, String>>,
}

impl Records {
    /// Saves the record of a link that is about to be admitted. With `previous`, it continues that
    /// link's record.
    pub(super) async fn begin(
        &self,
        phones: &Phones,
        links: &Links,
        link: &LinkName,
        mut record: PhoneSettings,
        previous: Option<LinkName>,
    ) -> Result<(), Error> {
        let mut topics = self.topics.lock().await;
        topics.retain(|link, _| links.info(link).is_some());
        if let Some(previous) = previous.and_then(|link| links.info(&link)) {
            // An earlier attempt whose phone never connected would get the same id.
            let attempts = phones.state().settings.successors(&previous.name);
            for attempt in attempts.iter().filter(|attempt| *attempt != link) {
                end_link(links, attempt).await?;
            }
            let topic = phones.ntfy_topic(links, &previous).await?;
            topics.extend(topic.map(|topic| (link.clone(), topic)));
            let (name, old) = (
                previous.name.as_str(),
                phones.state().record(&previous.name),
            );
            let mut mailboxes = old.earlier_mailboxes;
            mailboxes.extend(links.mailbox(&previous.name).map(|one| one.to_hex()));
            let surplus = mailboxes.len().saturating_sub(EARLIER_MAILBOXES_MAX);
            record.earlier_mailboxes = mailboxes.split_off(surplus);
            record.id = Some(old.id.unwrap_or_else(|| name.to_owned()));
            record.named_until_ms = old.named_until_ms;
            record.replaces = Some(name.to_owned());
        }
        let link = link.as_str().to_owned();
        phones.change_phones(|settings| drop(settings.phones.insert(link, record)))
    }

    /// Completes the records whose links have been admitted, and those of earlier releases. After a
    /// failure, the feed's next pass tries again.
    pub(super) async fn complete(&self, phones: &Phones, links: &Links) {
        let mut topics = self.topics.lock().await;
        let _ = upgrade(phones, links).await;
        for phone in paired(phones, links) {
            let record = phones.state().record(&phone.name);
            if record.is_unnamed {
                let topic = topics.get(&phone.name).cloned();
                if complete_one(phones, links, &phone, record, topic).await == Ok(true) {
                    topics.remove(&phone.name);
                    phones.context.changed();
                }
            }
        }
    }

    /// Renames a link. A phone can't take a name that looks like another phone's.
    pub(super) async fn rename(
        &self,
        phones: &Phones,
        links: &Links,
        link: &LinkName,
        name: &str,
    ) -> Result<(), Error> {
        let _naming = self.topics.lock().await;
        // Read from the profile, because a command that holds it loads no phones.
        let known = phones.context.setting(PHONES).phones;
        let mut others = links.list();
        others.retain(|info| info.name != *link && known.contains_key(info.name.as_str()));
        let others = Vec::from_iter(others.into_iter().map(|info| info.peer_name));
        if known.contains_key(link.as_str()) && is_taken(name, &others) {
            return Err(invalid("phoneNameTaken"));
        }
        Ok(links.rename(link, name).await?)
    }
}

/// A phone as the members of its groups see it. They get a digest of its id, which is of no use in
/// commands.
pub(super) fn listed(settings: &PhonesSettings, phone: &LinkInfo) -> ListedPhone {
    ListedPhone {
        name: phone.peer_name.clone(),
        id: Some(listed_id(settings, &phone.name)),
    }
}

/// The id under which a phone is [`listed`], and under which messages are addressed to it.
pub(super) fn listed_id(settings: &PhonesSettings, phone: &LinkName) -> u64 {
    let digest = Sha256::digest(settings.id_of(phone.as_str()));
    u64::from_be_bytes(*digest.first_chunk().unwrap_or(&[0; 8]))
}

/// The links to phones, without the pairings that failed.
fn paired(phones: &Phones, links: &Links) -> Vec<LinkInfo> {
    let mut all = phones.served(links);
    all.retain(|phone| is_linked(phone) || phone.state == LinkState::Ended(LinkEnd::ByPeer));
    all
}

/// Gives ids to the phones that release 0.3 or an earlier one paired. Those that share a name, or
/// have none, are then named like new phones, so the first keeps it.
async fn upgrade(phones: &Phones, links: &Links) -> Result<(), Error> {
    let settings = {
        let settings = &phones.state().settings;
        if settings.phones.values().all(|record| record.id.is_some()) {
            return Ok(());
        }
        settings.clone()
    };
    let has_no_id = |phone: &LinkInfo| {
        let record = settings.phones.get(phone.name.as_str());
        record.is_some_and(|record| record.id.is_none())
    };
    let mut old = paired(phones, links);
    old.retain(has_no_id);
    if old.is_empty() {
        return Ok(());
    }
    let working = old.iter().filter(|phone| is_linked(phone));
    let working = Vec::from_iter(working.map(|phone| listed(&settings, phone)));
    for group in phones.groups.all() {
        group.clipboard.upgrade_own(&working, &working).await?;
    }
    let now_ms = phones.context.now_ms();
    phones.change_phones(|settings| {
        for phone in &old {
            let namesakes = working.iter().filter(|one| one.name == phone.peer_name);
            let is_shared = namesakes.count() > usize::from(is_linked(phone));
            if let Some(record) = settings.phones.get_mut(phone.name.as_str()) {
                record.id = Some(phone.name.as_str().to_owned());
                record.is_unnamed = is_shared || phone.peer_name.is_empty();
                record.named_until_ms = (!is_shared).then_some(now_ms);
            }
        }
    })
}

/// Asks again for the clipboard permissions that [`upgrade`] missed, because their group wasn't open.
pub(super) async fn check_clipboard(phones: &Phones, links: &Links) {
    let settings = phones.state().settings.clone();
    let all = paired(phones, links);
    let all = Vec::from_iter(all.iter().map(|phone| listed(&settings, phone)));
    for group in phones.groups.all() {
        // They stay off, and the next start tries again.
        let _ = group.clipboard.upgrade_own(&all, &[]).await;
    }
}

/// Completes one record, and returns whether that is done.
async fn complete_one(
    phones: &Phones,
    links: &Links,
    phone: &LinkInfo,
    record: PhoneSettings,
    topic: Option<String>,
) -> Result<bool, Error> {
    let previous = record.replaces.as_deref().and_then(LinkName::parse);
    let previous = previous.and_then(|link| links.info(&link));
    // After an interrupted pairing, a link whose phone never connects disappears again.
    let has_connected = phone.state == LinkState::Active || phone.last_contact_ms.is_some();
    if previous.is_some() && !has_connected {
        return Ok(false);
    }
    if let Some(previous) = &previous
        && !Box::pin(phones.drain(links, previous)).await
    {
        return Ok(false);
    }
    let is_other = |other: &LinkInfo| {
        record.replaces.as_deref() != Some(other.name.as_str())
            && !phones.state().record(&other.name).is_unnamed
    };
    let others = phones.served(links).into_iter().filter(is_other);
    let taken = Vec::from_iter(others.map(|other| other.peer_name));
    let name = free_name(&previous.as_ref().unwrap_or(phone).peer_name, &taken);
    if name != phone.peer_name {
        links.rename(&phone.name, &name).await?;
    }
    if let Some(previous) = &previous {
        let topic = topic.or(phones.ntfy_topic(links, previous).await?);
        if let Some(topic) = topic.filter(|_| is_linked(phone)) {
            phones.restore_ntfy_topic(links, phone, topic).await?;
        }
        end_link(links, &previous.name).await?;
    }
    phones.change_phones(|settings| {
        if let Some(previous) = &record.replaces {
            settings.phones.remove(previous);
        }
        if let Some(record) = settings.phones.get_mut(phone.name.as_str()) {
            (record.is_unnamed, record.replaces) = (false, None);
        }
    })?;
    Ok(true)
}

/// Whether a person could take `name` for one of `taken`.
fn is_taken(name: &str, taken: &[String]) -> bool {
    let mut taken = taken.iter().filter_map(|name| DeviceName::of_phone(name));
    DeviceName::of_phone(name).is_some_and(|name| taken.any(|other| name.looks_like(&other)))
}

/// `wanted`, with the lowest number after it that makes it differ from all of `taken`.
fn free_name(wanted: &str, taken: &[String]) -> String {
    let wanted = if wanted.is_empty() { "Phone" } else { wanted };
    let numbered = (2..=taken.len().saturating_add(2)).map(|number| {
        let suffix = format!(" {number}");
        let end = wanted.floor_char_boundary(NAME_BYTES_MAX - suffix.len());
        let (kept, _) = wanted.split_at(end);
        format!("{}{suffix}", kept.trim_end())
    });
    let mut names = std::iter::once(wanted.to_owned()).chain(numbered);
    let free = names.find(|name| !is_taken(name, taken));
    free.unwrap_or_else(|| wanted.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_that_looks_taken_gets_the_lowest_free_number() {
        for (wanted, taken, expected) in [
            ("iPhone", &["Pixel"][..], "iPhone"),
            ("iPhone", &["iPhone"], "iPhone 2"),
            ("iPhone", &["IPHONE", "iPhone 2", "iPhone 4"], "iPhone 3"),
            ("іPhone", &["iPhone"], "іPhone 2"),
            ("", &["Phone"], "Phone 2"),
        ] {
            let taken = Vec::from_iter(taken.iter().map(|&name| name.to_owned()));
            assert_eq!(free_name(wanted, &taken), expected);
        }
    }

    #[test]
    fn number_survives_in_a_name_of_the_greatest_length() {
        let long = format!("a{}", "小".repeat(21));
        let mut taken = Vec::new();
        for _ in 0..24 {
            let name = free_name(&long, &taken);
            assert_eq!(DeviceName::of_phone(&name).unwrap().as_str(), name);
            assert!(!is_taken(&name, &taken));
            taken.push(name);
        }
    }
}
