//! Decides who gets what concerns an *addressed* message: one for some of the group's devices.
//!
//! Its *participants* are the device that it was written on and its addressees. Replies, actions
//! and file notices stay among them. The rules are in `docs/wire/addressing.md`.

use sealpost_protocol::addressing::{Addressee, Addressing, Endpoint};
use sealpost_protocol::key::SigningPublic;

/// The participants of an addressed message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Addressed {
    /// The device that it was written on.
    pub author: Addressee,
    /// Its addressees.
    pub addressing: Addressing,
}

impl Addressed {
    /// Whether a member is a participant, or the computer of one.
    #[must_use]
    pub fn includes(&self, member: &SigningPublic) -> bool {
        self.author.endpoint.member == *member || self.addressing.reaches(member)
    }

    /// Whether no other member gets a copy, so that no relay has the message or its files.
    pub(crate) fn is_local(&self) -> bool {
        self.addressing.stays_with(&self.author.endpoint.member)
    }

    /// Returns the addressees of a reply from `writer`: the other participants that are still in the
    /// group. If there are none, the reply can't be sent.
    #[must_use]
    pub fn reply(
        &self,
        writer: Endpoint,
        is_member: impl Fn(&SigningPublic) -> bool,
    ) -> Addressing {
        let mut to = Vec::<Addressee>::new();
        for one in std::iter::once(&self.author).chain(&self.addressing.to) {
            let endpoint = one.endpoint;
            let is_present = endpoint.member == writer.member || is_member(&endpoint.member);
            let is_listed = to.iter().any(|listed| listed.endpoint == endpoint);
            if endpoint != writer && is_present && !is_listed {
                to.push(one.clone());
            }
        }
        let from_phone = writer.phone;
        Addressing { to, from_phone }
    }
}

/// Whether a body may be sent to `member`, as far as its addressees are concerned.
pub(in crate::core) fn may_reach(body: &[u8], member: &SigningPublic) -> bool {
    Addressing::of_body(body).is_none_or(|addressing| addressing.reaches(member))
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::name::DeviceName;

    use super::*;

    fn device(key: u8, phone: Option<u64>) -> Addressee {
        let member = SigningPublic::from_bytes([key; 32]);
        Addressee {
            endpoint: Endpoint { member, phone },
            name: DeviceName::derived(&member),
        }
    }

    fn message(author: Addressee, to: &[Addressee]) -> Addressed {
        let (to, from_phone) = (to.to_vec(), author.endpoint.phone);
        let addressing = Addressing { to, from_phone };
        Addressed { author, addressing }
    }

    #[test]
    fn reply_goes_to_the_other_participants() {
        let (phone, desk, laptop) = (device(1, Some(5)), device(2, None), device(3, None));
        let original = message(phone.clone(), &[desk.clone(), laptop.clone()]);
        let reply = original.reply(desk.endpoint, |_| true);
        assert_eq!(reply.to, [phone.clone(), laptop.clone()]);
        let reply = original.reply(phone.endpoint, |_| true);
        assert_eq!((reply.to, reply.from_phone), (vec![desk, laptop], Some(5)));
    }

    #[test]
    fn reply_leaves_out_former_members_but_not_the_writers_own_phone() {
        let (gone, computer, phone) = (device(1, None), device(2, None), device(2, Some(5)));
        let original = message(gone, &[computer.clone(), phone.clone()]);
        assert_eq!(original.reply(computer.endpoint, |_| false).to, [phone]);
    }
}
