//! The connections that wait for a partner.
//!
//! Two connections match if their tokens are equal and their sides are not. A connection without a
//! side matches any other with its token. Two guests never match. Invariant: no two waiting
//! connections match.

use std::collections::BTreeMap;

use super::handshake::{Handshake, Side, Token};

/// The waiting connections, each represented by a `T`.
pub(crate) struct Pairing<T> {
    /// By token, then by arrival.
    waiting: BTreeMap<Token, BTreeMap<u64, (Client, T)>>,
    arrivals: u64,
}

/// With whom a connection may be paired.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    /// With anybody.
    Full,
    /// Only with a connection that has full access.
    Guest,
}

#[derive(Clone, Copy)]
struct Client {
    side: Option<Side>,
    access: Access,
}

impl Client {
    fn matches(self, other: Self) -> bool {
        (self.side.is_none() || self.side != other.side)
            && [self.access, other.access].contains(&Access::Full)
    }
}

/// Identifies a waiting connection.
pub(crate) struct Ticket(Token, u64);

impl<T> Pairing<T> {
    pub(crate) const fn new() -> Self {
        Self {
            waiting: BTreeMap::new(),
            arrivals: 0,
        }
    }

    /// Returns the oldest matching connection and drops the others with its token, which are spare
    /// connections of the same client. If none matches, `own` waits and the error is its ticket.
    pub(crate) fn arrive(
        &mut self,
        handshake: &Handshake,
        access: Access,
        own: T,
    ) -> Result<T, Ticket> {
        let Handshake { token, side } = *handshake;
        let client = Client { side, access };
        let candidates = self.waiting.entry(token).or_default();
        let oldest = candidates
            .extract_if(.., |_, (other, _)| client.matches(*other))
            .next();
        if let Some((_, (_, partner))) = oldest {
            self.waiting.remove(&token);
            return Ok(partner);
        }
        self.arrivals += 1;
        candidates.insert(self.arrivals, (client, own));
        Err(Ticket(token, self.arrivals))
    }

    /// Forgets a connection, if it is still waiting.
    pub(crate) fn leave(&mut self, Ticket(token, arrival): &Ticket) {
        if let Some(candidates) = self.waiting.get_mut(token) {
            candidates.remove(arrival);
            if candidates.is_empty() {
                self.waiting.remove(token);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Access::{Full, Guest};
    use super::*;

    fn handshake(token: u8, side: Option<u8>) -> Handshake {
        let (token, side) = ([token; 64], side.map(|side| [side; 16]));
        Handshake { token, side }
    }

    #[test]
    fn equal_tokens_match_unless_the_sides_are_equal() {
        for (first, second, is_match) in [
            ((1, Some(1)), (1, Some(2)), true),
            ((1, None), (1, Some(2)), true),
            ((1, Some(1)), (1, None), true),
            ((1, None), (1, None), true),
            ((1, Some(1)), (1, Some(1)), false),
            ((1, Some(1)), (2, Some(2)), false),
            ((1, None), (2, None), false),
        ] {
            let mut pairing = Pairing::new();
            assert!(
                pairing
                    .arrive(&handshake(first.0, first.1), Full, 'a')
                    .is_err()
            );
            let partner = pairing
                .arrive(&handshake(second.0, second.1), Full, 'b')
                .ok();
            assert_eq!(partner, is_match.then_some('a'), "{first:?} {second:?}");
        }
    }

    #[test]
    fn a_match_takes_the_oldest_and_drops_the_spares() {
        let mut pairing = Pairing::new();
        for name in ['a', 'b'] {
            assert!(pairing.arrive(&handshake(1, Some(1)), Full, name).is_err());
        }
        assert_eq!(
            pairing.arrive(&handshake(1, Some(2)), Full, 'c').ok(),
            Some('a')
        );
        assert!(pairing.waiting.is_empty());
    }

    #[test]
    fn guests_match_only_a_connection_with_full_access() {
        let mut pairing = Pairing::new();
        assert!(pairing.arrive(&handshake(1, Some(1)), Guest, 'a').is_err());
        assert!(pairing.arrive(&handshake(1, Some(2)), Guest, 'b').is_err());
        let partner = pairing.arrive(&handshake(1, Some(1)), Full, 'c');
        assert_eq!(partner.ok(), Some('b'));
        assert!(pairing.arrive(&handshake(2, None), Full, 'd').is_err());
        let partner = pairing.arrive(&handshake(2, None), Guest, 'e');
        assert_eq!(partner.ok(), Some('d'));
    }

    #[test]
    fn leaving_removes_only_the_own_entry() {
        let mut pairing = Pairing::new();
        let gone = pairing
            .arrive(&handshake(1, Some(1)), Full, 'a')
            .unwrap_err();
        pairing.leave(&gone);
        assert!(pairing.waiting.is_empty());
        assert!(pairing.arrive(&handshake(1, Some(2)), Full, 'b').is_err());
        pairing.leave(&gone);
        assert_eq!(
            pairing.arrive(&handshake(1, Some(1)), Full, 'c').ok(),
            Some('b')
        );
    }
}
