//! Looks up another computer on the local network in the kernel's neighbour (ARP and NDP) table.
//!
//! This works only on Linux, where any user may read the table. Elsewhere the result is unknown,
//! and no conclusion is drawn from it. No packet leaves this computer.

use std::net::IpAddr;

use crate::core::discovery::diagnosis::Neighbour;

/// What is known of a computer that something was just to be sent to.
#[cfg(target_os = "linux")]
pub(super) fn of(target: IpAddr) -> Neighbour {
    let state = linux::table(target).map(|table| linux::state_in(&table, target));
    state.map_or(Neighbour::Unknown, Neighbour::of_state)
}

/// What is known of a computer that something was just to be sent to: nothing.
#[cfg(not(target_os = "linux"))]
pub(super) fn of(_target: IpAddr) -> Neighbour {
    Neighbour::Unknown
}

#[cfg(target_os = "linux")]
mod linux {
    use std::io::Read as _;
    use std::net::IpAddr;
    use std::time::Duration;

    use socket2::{Domain, Protocol, Socket, Type};

    /// The family of the sockets that the kernel itself answers (rtnetlink).
    const NETLINK: i32 = 16;
    /// The families of addresses, as the kernel numbers them.
    const INET: u8 = 2;
    const INET6: u8 = 10;
    const GET_NEIGHBOURS: u16 = 30;
    const NEIGHBOUR: u16 = 28;
    const DONE: u16 = 3;
    const ERROR: u16 = 2;
    /// A question to which the whole table is the answer.
    const REQUEST_DUMP: u16 = 0x301;
    /// Bytes of the head of a message, and of what a neighbour begins with.
    const HEAD_BYTES: usize = 16;
    const BODY_BYTES: usize = 12;
    /// The attribute that is the neighbour's address.
    const ADDRESS: u16 = 1;
    /// How long the kernel may take, which answers at once.
    const READ_TIMEOUT: Duration = Duration::from_millis(500);
    /// The most that is read of a table.
    const TABLE_BYTES_MAX: usize = 1 << 20;

    /// The kernel's table of neighbours in the family of an address.
    pub(super) fn table(target: IpAddr) -> Option<Vec<u8>> {
        let socket =
            Socket::new(Domain::from(NETLINK), Type::DGRAM, Some(Protocol::from(0))).ok()?;
        socket.set_read_timeout(Some(READ_TIMEOUT)).ok()?;
        socket.send(&question(target)).ok()?;
        let mut table = Vec::new();
        let mut chunk = vec![0; 32 * 1_024];
        while table.len() < TABLE_BYTES_MAX {
            let read = (&socket).read(&mut chunk).ok()?;
            let answer = chunk.get(..read)?;
            if messages(answer).any(|(kind, _)| kind == ERROR) {
                return None;
            }
            table.extend_from_slice(answer);
            if messages(answer).any(|(kind, _)| kind == DONE) {
                return Some(table);
            }
        }
        None
    }

    fn question(target: IpAddr) -> Vec<u8> {
        let length = u32::try_from(HEAD_BYTES + BODY_BYTES).unwrap_or_default();
        let mut question = length.to_ne_bytes().to_vec();
        question.extend(GET_NEIGHBOURS.to_ne_bytes());
        question.extend(REQUEST_DUMP.to_ne_bytes());
        // A number for the question, and nobody's for the sender.
        question.extend([0; 8]);
        let mut body = [0; BODY_BYTES];
        if let Some(family) = body.first_mut() {
            *family = if target.is_ipv4() { INET } else { INET6 };
        }
        question.extend(body);
        question
    }

    /// The state of a neighbour in a table; of several networks that know it, the one in which
    /// it answers counts.
    pub(super) fn state_in(table: &[u8], target: IpAddr) -> Option<u16> {
        const ANSWERS: u16 = 0x02 | 0x04 | 0x08;
        let neighbours = messages(table).filter(|(kind, _)| *kind == NEIGHBOUR);
        let states = neighbours.filter_map(|(_, body)| {
            let rest = body.get(BODY_BYTES..)?;
            let is_meant = parts(rest, 4).any(|(kind, value)| {
                // Two bits of the number say how the value is written.
                kind & 0x3fff == ADDRESS && is_address(value, target)
            });
            let state = body.get(8..10)?.try_into().ok().map(u16::from_ne_bytes)?;
            is_meant.then_some(state)
        });
        states.max_by_key(|state| (state & ANSWERS != 0, *state != 0))
    }

    fn is_address(value: &[u8], target: IpAddr) -> bool {
        match target {
            IpAddr::V4(target) => value == target.octets(),
            IpAddr::V6(target) => value == target.octets(),
        }
    }

    /// The messages of an answer, with their kinds.
    fn messages(answer: &[u8]) -> impl Iterator<Item = (u16, &[u8])> {
        parts(answer, HEAD_BYTES)
    }

    /// What follows one another with heads of `head` bytes: of messages a length of four bytes
    /// and a kind, of attributes two of each.
    fn parts(mut rest: &[u8], head: usize) -> impl Iterator<Item = (u16, &[u8])> {
        std::iter::from_fn(move || {
            let half = head.min(HEAD_BYTES) / if head == HEAD_BYTES { 4 } else { 2 };
            let length = match *rest.get(..half)? {
                [a, b] => usize::from(u16::from_ne_bytes([a, b])),
                [a, b, c, d] => usize::try_from(u32::from_ne_bytes([a, b, c, d])).ok()?,
                _ => return None,
            };
            let kind = rest
                .get(half..)?
                .first_chunk()
                .copied()
                .map(u16::from_ne_bytes)?;
            let value = rest.get(head..length)?;
            // Each begins at a multiple of four.
            rest = rest.get(length.next_multiple_of(4)..).unwrap_or_default();
            Some((kind, value))
        })
    }
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;

    /// A neighbour as the kernel writes it.
    fn neighbour(address: IpAddr, state: u16) -> Vec<u8> {
        let octets = match address {
            IpAddr::V4(address) => address.octets().to_vec(),
            IpAddr::V6(address) => address.octets().to_vec(),
        };
        let mut body = vec![if address.is_ipv4() { 2 } else { 10 }, 0, 0, 0, 3, 0, 0, 0];
        body.extend(state.to_ne_bytes());
        body.extend([0, 1]);
        // What else is known of it: six bytes, which end before a multiple of four.
        body.extend([10_u16.to_ne_bytes(), 2_u16.to_ne_bytes()].concat());
        body.extend([2; 6]);
        body.extend([0; 2]);
        let length = u16::try_from(4 + octets.len()).unwrap();
        body.extend([length.to_ne_bytes(), 1_u16.to_ne_bytes()].concat());
        body.extend(octets);
        let length = u32::try_from(16 + body.len()).unwrap();
        let mut message = length.to_ne_bytes().to_vec();
        message.extend([28_u16.to_ne_bytes(), 2_u16.to_ne_bytes()].concat());
        message.extend([0; 8]);
        message.extend(body);
        message
    }

    #[test]
    fn a_neighbour_is_found_in_the_table_with_its_state() {
        let near: IpAddr = [192, 168, 1, 7].into();
        let other: IpAddr = [192, 168, 1, 8].into();
        let six: IpAddr = "fd00::7".parse().unwrap();
        let table = [
            neighbour(other, 0x20),
            neighbour(six, 0x10),
            neighbour(near, 0x20),
            neighbour(near, 0x04),
        ]
        .concat();
        assert_eq!(
            linux::state_in(&table, near),
            Some(0x04),
            "where it answers"
        );
        assert_eq!(linux::state_in(&table, other), Some(0x20));
        assert_eq!(linux::state_in(&table, six), Some(0x10));
        assert_eq!(linux::state_in(&table, [192, 168, 1, 9].into()), None);
        // What is cut off, or says that it is longer than it is, is no neighbour.
        for length in 0..table.len() {
            let _ = linux::state_in(&table[..length], near);
        }
        let mut endless = table;
        endless[0..4].fill(0xff);
        assert_eq!(linux::state_in(&endless, near), None);
        endless[0..4].fill(0);
        assert_eq!(linux::state_in(&endless, near), None);
    }

    #[test]
    fn the_system_shows_its_table_and_knows_nobody_at_an_address_that_nobody_has() {
        // Documentation's own network: nothing is ever sent there.
        for nobody in ["192.0.2.77", "2001:db8::77"] {
            let state = of(nobody.parse().unwrap());
            assert_eq!(state, Neighbour::Unasked, "{nobody}");
        }
    }
}
