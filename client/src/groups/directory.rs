//! Lists the computers and phones of a group, and finds those that a user addresses a message to.
//!
//! A device that can't be found or can't get the message is an error. Nothing here falls back to
//! the whole group.

use sealpost_engine::core::event::Member;
use sealpost_engine::group::Addressed;
use sealpost_protocol::addressing::{ADDRESSEES_MAX, Addressee, Addressing, Endpoint};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::name::{DeviceName, clean};
use sha2::{Digest as _, Sha256};

use super::{Group, ListedPhone};
use crate::error::{Error, ErrorCode, addressee_gone, invalid};
use crate::view::AddresseeView;

/// The length of a device's id, before it is written in hex.
const ID_BYTES: usize = 8;

/// The devices of one group at one moment, including this computer.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Directory(Vec<Entry>);

#[derive(Clone, PartialEq, Eq)]
struct Entry {
    /// `None` for a phone whose computer lists no id for it.
    endpoint: Option<Endpoint>,
    view: AddresseeView,
}

impl Directory {
    /// Adds a computer and its phones.
    pub(super) fn add(&mut self, member: &Member, phones: Vec<ListedPhone>, is_outdated: bool) {
        let (key, id, name) = (
            member.keys.signing,
            member.id.as_str(),
            member.name.as_str(),
        );
        let computer = AddresseeView {
            id: digest(id, ""),
            name: name.to_owned(),
            member: id.to_owned(),
            computer: None,
            is_outdated,
        };
        self.0.push(Entry {
            endpoint: Some(Endpoint::computer(key)),
            view: computer.clone(),
        });
        self.0.extend(phones.into_iter().map(|phone| Entry {
            endpoint: phone.id.map(|id| Endpoint {
                member: key,
                phone: Some(id),
            }),
            view: AddresseeView {
                // No name has a line break, so an id can't be taken for one.
                id: digest(
                    id,
                    &phone.id.map_or(phone.name.clone(), |id| format!("\n{id}")),
                ),
                name: phone.name,
                computer: Some(name.to_owned()),
                is_outdated: is_outdated || phone.id.is_none(),
                ..computer.clone()
            },
        }));
    }

    /// Returns the devices that `writer` can choose from.
    pub(crate) fn views(&self, writer: Endpoint) -> Vec<AddresseeView> {
        let others = self.0.iter().filter(|one| one.endpoint != Some(writer));
        others.map(|one| one.view.clone()).collect()
    }

    /// Finds the devices that `writer` has named. Fails unless each of them can get a message.
    pub(crate) fn resolve(&self, names: &[String], writer: Endpoint) -> Result<Addressing, Error> {
        if names.is_empty() || names.len() >= ADDRESSEES_MAX {
            return Err(invalid("toCount").with_number("max", ADDRESSEES_MAX - 1));
        }
        let mut to = Vec::new();
        for name in names {
            let addressee = self.find(name.trim(), writer)?.addressee()?;
            if !to.contains(&addressee) {
                to.push(addressee);
            }
        }
        let from_phone = writer.phone;
        Ok(Addressing { to, from_phone })
    }

    /// Returns the names of the devices that get `writer`'s reply to an addressed message.
    pub(crate) fn reply_names(&self, original: &Addressed, writer: Endpoint) -> Vec<String> {
        let others = self.other_participants(original, writer);
        others.map(|one| one.view.name.clone()).collect()
    }

    /// Addresses a reply to the other participants. Fails if none of them is left.
    fn reply(&self, original: &Addressed, writer: Endpoint) -> Result<Addressing, Error> {
        let others = self.other_participants(original, writer);
        let to: Vec<Addressee> = others.map(Entry::addressee).collect::<Result<_, _>>()?;
        if to.is_empty() {
            return Err(addressee_gone());
        }
        let from_phone = writer.phone;
        Ok(Addressing { to, from_phone })
    }

    /// Unlike the engine, this also leaves out the phones that were unpaired.
    fn other_participants(
        &self,
        original: &Addressed,
        writer: Endpoint,
    ) -> impl Iterator<Item = &Entry> {
        let others = original.reply(writer, |_| true).to.into_iter();
        others.filter_map(|to| self.0.iter().find(|one| one.endpoint == Some(to.endpoint)))
    }

    fn find(&self, wanted: &str, writer: Endpoint) -> Result<&Entry, Error> {
        // A member chooses its own name, so no name may stand in for an id, not even a former one.
        let is_id = is_device_id(wanted) || MemberId::parse(wanted).is_some();
        let is_wanted = |one: &&Entry| match is_id {
            true => one.has_id(wanted),
            false => one.has_name(wanted),
        };
        let found = self.0.iter().filter(is_wanted);
        let (own, others): (Vec<_>, Vec<_>) = found.partition(|one| one.endpoint == Some(writer));
        let error = match others.as_slice() {
            [only] => return Ok(only),
            [] if !own.is_empty() => invalid("toItself"),
            [] if is_id => return Err(addressee_gone()),
            [] => Error::new(ErrorCode::MemberUnknown).with_reason("toUnknown"),
            _ => invalid("toAmbiguous"),
        };
        Err(error.with_word("name", clean(wanted).unwrap_or_default()))
    }
}

impl Entry {
    fn addressee(&self) -> Result<Addressee, Error> {
        let AddresseeView { name, computer, .. } = &self.view;
        let Some(endpoint) = self.endpoint.filter(|_| !self.view.is_outdated) else {
            let error = Error::new(ErrorCode::NotAvailable).with_reason("toOutdated");
            return Err(error.with_word("name", computer.as_ref().unwrap_or(name)));
        };
        let name = DeviceName::clean(name, &endpoint.member);
        Ok(Addressee { endpoint, name })
    }

    fn has_id(&self, id: &str) -> bool {
        self.view.id == id || (self.view.computer.is_none() && self.view.member == id)
    }

    /// Whether `wanted` is its name or `COMPUTER/PHONE`, in any case and Unicode normal form.
    fn has_name(&self, wanted: &str) -> bool {
        let is_same = |wanted: &str, name: &str| {
            clean(wanted).is_some_and(|wanted| wanted.to_lowercase() == name.to_lowercase())
        };
        let AddresseeView { name, computer, .. } = &self.view;
        let is_path = |(slash, _): (usize, &str)| {
            let (first, second) = (wanted.get(..slash)?, wanted.get(slash + 1..)?);
            Some(is_same(first, computer.as_ref()?) && is_same(second, name))
        };
        is_same(wanted, name) || wanted.match_indices('/').filter_map(is_path).any(|is| is)
    }
}

impl Group {
    /// Lists the group's devices, also for a command that has loaded no view.
    pub(crate) async fn load_directory(&self, own_phones: Vec<ListedPhone>) -> Directory {
        self.load_details().await;
        self.devices.read_capabilities().await;
        self.devices.directory(own_phones)
    }

    /// Returns the addressees of a new message: those named in `to`, or else the other participants
    /// of an addressed message at `reply_to`. There are none if it is for the whole group.
    pub(crate) async fn address(
        &self,
        writer: Endpoint,
        to: Option<&[String]>,
        reply_to: Option<u64>,
        own_phones: impl Future<Output = Result<Vec<ListedPhone>, Error>>,
    ) -> Result<Addressing, Error> {
        if let Some(to) = to {
            return self
                .load_directory(own_phones.await?)
                .await
                .resolve(to, writer);
        }
        if let Some(position) = reply_to
            && let found = self.scope.engine.participants(vec![position]).await?
            && let Some(original) = found.get(&position)
        {
            return self
                .load_directory(own_phones.await?)
                .await
                .reply(original, writer);
        }
        Ok(Addressing::default())
    }
}

/// An id is a digest, because it is stored in the settings file, which isn't encrypted.
fn digest(member: &str, phone: &str) -> String {
    let digest = Sha256::digest(format!("{member}\n{phone}"));
    hex::encode(digest.first_chunk::<ID_BYTES>().unwrap_or(&[0; ID_BYTES]))
}

fn is_device_id(text: &str) -> bool {
    text.len() == 2 * ID_BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

#[cfg(test)]
mod tests {
    use sealpost_engine::system_rng;
    use sealpost_protocol::key::DeviceSecrets;

    use super::*;

    struct Household {
        directory: Directory,
        laptop: Endpoint,
    }

    impl Household {
        /// Laptop and Büro each have an iPhone. Attic needs an update.
        fn new() -> Self {
            let mut directory = Directory::default();
            let mut add = |name: &str, phones: &[(&str, Option<u64>)], is_outdated| {
                let keys = DeviceSecrets::generate(&mut system_rng()).keys();
                let member = Member {
                    id: keys.signing.member_id(),
                    name: DeviceName::clean(name, &keys.signing),
                    keys,
                };
                let phones = phones.iter().map(|(name, id)| ListedPhone {
                    name: (*name).to_owned(),
                    id: *id,
                });
                directory.add(&member, phones.collect(), is_outdated);
                Endpoint::computer(keys.signing)
            };
            let laptop = add("Laptop", &[("iPhone", Some(1))], false);
            add("Büro", &[("iPhone", Some(2)), ("A/B", Some(3))], false);
            add("Attic", &[("Moto", None)], true);
            Self { directory, laptop }
        }

        fn resolve(&self, names: &[&str]) -> Result<Vec<(String, Option<u64>)>, String> {
            let names = Vec::from_iter(names.iter().map(|name| (*name).to_owned()));
            let found = self.directory.resolve(&names, self.laptop);
            let to = found.map_err(|error| error.reason)?.to.into_iter();
            Ok(to
                .map(|to| (to.name.as_str().to_owned(), to.endpoint.phone))
                .collect())
        }
    }

    #[test]
    fn device_is_found_however_its_name_is_typed() {
        let home = Household::new();
        let office = &home.directory.views(home.laptop)[1];
        for name in ["Büro", " büro ", "BU\u{308}RO", &office.id, &office.member] {
            assert_eq!(home.resolve(&[name]), Ok(vec![("Büro".into(), None)]));
        }
        assert_eq!(home.resolve(&["Büro", "büro"]).unwrap().len(), 1);
        for (name, phone) in [("büro/iphone", 2), ("a/b", 3), ("Büro/A/B", 3)] {
            assert_eq!(home.resolve(&[name]).unwrap()[0].1, Some(phone), "{name}");
        }
    }

    #[test]
    fn reply_to_an_unpaired_phone_fails() {
        let home = Household::new();
        let from_phone = |id| {
            let to = ["Büro/iPhone".to_owned()];
            let mut author = home
                .directory
                .resolve(&to, home.laptop)
                .unwrap()
                .to
                .remove(0);
            author.endpoint.phone = Some(id);
            let addressing = Addressing::default();
            home.directory
                .reply(&Addressed { author, addressing }, home.laptop)
        };
        assert_eq!(from_phone(2).unwrap().to[0].name.as_str(), "iPhone");
        assert_eq!(from_phone(9).unwrap_err().reason, "toGone");
    }

    #[test]
    fn one_unusable_name_fails_the_whole_choice() {
        let home = Household::new();
        for (name, reason) in [
            ("Desk", "toUnknown"),
            ("", "toUnknown"),
            ("iPhone", "toAmbiguous"),
            ("laptop", "toItself"),
            ("Attic", "toOutdated"),
            ("Moto", "toOutdated"),
            ("0123456789abcdef", "toGone"),
        ] {
            assert_eq!(home.resolve(&["Büro", name]), Err(reason.into()), "{name}");
        }
        assert_eq!(home.resolve(&[]), Err("toCount".into()));
    }
}
