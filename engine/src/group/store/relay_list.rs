//! Stores the relay list. It is small and rarely changes, so it is always written whole.

use rusqlite::{Connection, Row, params};
use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::relay_statement::{HostAddress, HostedRelay, ServerChoice, ServerState};

use super::Store;
use crate::core::error::StorageFault;
use crate::core::group::relays::relay_list::{Departure, Entry, Listing, MemberRecord, RelayList};
use crate::db::{Queries as _, fault, integer};

pub(super) fn clear(connection: &Connection) -> Result<(), StorageFault> {
    let sql = "DELETE FROM relay_entry; DELETE FROM relay_listing; DELETE FROM relay_member;";
    connection.execute_batch(sql).map_err(fault)
}

pub(super) fn save(connection: &Connection, list: &RelayList) -> Result<(), StorageFault> {
    clear(connection)?;
    for (relay, listing) in &list.relays {
        connection.write(
            "INSERT INTO relay_listing (relay, place, pinned, trusted, access_token, ended_ms,
                 is_retained, reached, approvals)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
            params![
                relay.as_bytes(),
                listing.place,
                listing.pinned.as_ref().map(RelayAddress::to_text),
                listing.trusted.as_ref().map(RelayAddress::to_text),
                listing.access.as_ref().map(AccessToken::as_bytes),
                listing.ended_ms.map(integer),
                listing.is_retained,
                listing.reached.as_ref().map(RelayAddress::to_text),
                flagged_lines(listing.approvals.iter()),
            ],
        )?;
        for (member, entry) in &listing.entries {
            save_entry(connection, relay, member, entry)?;
        }
    }
    list.members
        .iter()
        .try_for_each(|(member, record)| save_member(connection, member, record))
}

fn save_entry(
    connection: &Connection,
    relay: &NoisePublic,
    member: &SigningPublic,
    entry: &Entry,
) -> Result<(), StorageFault> {
    let (hosted, choice) = (entry.hosted.as_ref(), entry.choice.as_ref());
    let addresses = hosted.into_iter().flat_map(HostedRelay::other_addresses);
    let web_ports = hosted.into_iter().flat_map(HostedRelay::web_ports);
    connection.write(
        "INSERT INTO relay_entry (relay, member, is_owner, is_claimed, hosted_ms, hosted_at,
             address, state, version, is_adder, member_token, hosted_addresses, hosted_web_ports)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13)",
        params![
            relay.as_bytes(),
            member.as_bytes(),
            entry.is_owner,
            entry.is_claimed,
            hosted.map(|hosted| integer(hosted.since_ms)),
            hosted.and_then(|hosted| hosted.address.as_ref().map(RelayAddress::to_text)),
            choice.map(|choice| choice.address.to_text()),
            choice.map(|choice| choice.state.number()),
            choice.map(|choice| integer(choice.version)),
            choice.map(|choice| choice.is_adder),
            entry.token.as_ref().map(MemberToken::as_bytes),
            flagged_lines(addresses.map(|one| (&one.address, one.is_vpn))),
            Vec::from_iter(web_ports.map(u16::to_string)).join(" "),
        ],
    )
}

fn save_member(
    connection: &Connection,
    member: &SigningPublic,
    record: &MemberRecord,
) -> Result<(), StorageFault> {
    let ((sent, sent_ms), (is_noted, noted_ms)) = (record.sent.unzip(), record.noted);
    connection.write(
        "INSERT INTO relay_member (member, since_ms, departure, received, sent, sent_ms, has_proof,
             is_admitter, removal_sequence, is_noted, noted_ms)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)",
        params![
            member.as_bytes(),
            integer(record.since_ms),
            record.departure.map(Departure::code),
            integer(record.received),
            sent,
            sent_ms.map(integer),
            record.has_proof,
            record.is_admitter,
            record.removal_sequence.map(integer),
            is_noted,
            integer(noted_ms),
        ],
    )
}

impl Store {
    pub(super) fn relay_list(&self) -> Result<RelayList, StorageFault> {
        let mut list = RelayList::default();
        list.relays.extend(rows(
            &self.connection,
            "SELECT * FROM relay_listing",
            read_listing,
        )?);
        list.members.extend(rows(
            &self.connection,
            "SELECT * FROM relay_member",
            read_member,
        )?);
        for (relay, member, entry) in
            rows(&self.connection, "SELECT * FROM relay_entry", read_entry)?
        {
            list.relays
                .entry(relay)
                .or_default()
                .entries
                .insert(member, entry);
        }
        // Claims that an earlier release received are only in the device info.
        for (member, stored) in self.device_infos()? {
            if let Some((member, relay)) = member.signing_key().zip(stored.info.hosted_relay) {
                list.claim(member, relay);
            }
        }
        Ok(list)
    }
}

fn rows<T>(
    connection: &Connection,
    sql: &str,
    read: fn(&Row<'_>) -> rusqlite::Result<T>,
) -> Result<Vec<T>, StorageFault> {
    connection.all(sql, [], |row| read(row).map_err(fault))
}

fn read_listing(row: &Row<'_>) -> rusqlite::Result<(NoisePublic, Listing)> {
    let listing = Listing {
        place: row.get("place")?,
        is_retained: row.get("is_retained")?,
        pinned: address(row, "pinned")?,
        trusted: address(row, "trusted")?,
        reached: address(row, "reached")?,
        approvals: flagged_addresses(row, "approvals")?.into_iter().collect(),
        access: row
            .get::<_, Option<_>>("access_token")?
            .map(AccessToken::from_bytes),
        ended_ms: unsigned(row, "ended_ms")?,
        ..Listing::default()
    };
    Ok((NoisePublic::from_bytes(row.get("relay")?), listing))
}

fn read_entry(row: &Row<'_>) -> rusqlite::Result<(NoisePublic, SigningPublic, Entry)> {
    let relay = NoisePublic::from_bytes(row.get("relay")?);
    let entry = Entry {
        is_owner: row.get("is_owner")?,
        is_claimed: row.get("is_claimed")?,
        hosted: read_hosted(row, relay)?,
        choice: read_choice(row)?,
        token: row
            .get::<_, Option<_>>("member_token")?
            .map(MemberToken::from_bytes),
    };
    Ok((relay, SigningPublic::from_bytes(row.get("member")?), entry))
}

fn read_hosted(row: &Row<'_>, relay: NoisePublic) -> rusqlite::Result<Option<HostedRelay>> {
    let Some(since_ms) = unsigned(row, "hosted_ms")? else {
        return Ok(None);
    };
    let addresses = flagged_addresses(row, "hosted_addresses")?.into_iter();
    let web_ports: String = row.get("hosted_web_ports")?;
    Ok(Some(
        HostedRelay::new(relay, address(row, "hosted_at")?, since_ms)
            .with_other_addresses(addresses.map(|(at, is_vpn)| HostAddress::new(at, is_vpn)))
            .with_web_ports(web_ports.split(' ').filter_map(|port| port.parse().ok())),
    ))
}

fn read_choice(row: &Row<'_>) -> rusqlite::Result<Option<ServerChoice>> {
    let state = row
        .get::<_, Option<_>>("state")?
        .and_then(ServerState::from_number);
    let (Some(address), Some(state), Some(version)) =
        (address(row, "address")?, state, unsigned(row, "version")?)
    else {
        return Ok(None);
    };
    let mut choice = ServerChoice::new(address, state, version);
    choice.is_adder = row.get("is_adder")?;
    Ok(Some(choice))
}

fn read_member(row: &Row<'_>) -> rusqlite::Result<(SigningPublic, MemberRecord)> {
    let departure: Option<String> = row.get("departure")?;
    let number = |column: &str| row.get(column).map(i64::unsigned_abs);
    let record = MemberRecord {
        since_ms: number("since_ms")?,
        departure: departure.as_deref().and_then(Departure::from_code),
        received: number("received")?,
        sent: row
            .get::<_, Option<_>>("sent")?
            .zip(unsigned(row, "sent_ms")?),
        has_proof: row.get("has_proof")?,
        is_admitter: row.get("is_admitter")?,
        removal_sequence: unsigned(row, "removal_sequence")?,
        noted: (row.get("is_noted")?, number("noted_ms")?),
    };
    Ok((SigningPublic::from_bytes(row.get("member")?), record))
}

pub(super) fn address(row: &Row<'_>, column: &str) -> rusqlite::Result<Option<RelayAddress>> {
    let text: Option<String> = row.get(column)?;
    Ok(text.and_then(|text| RelayAddress::parse(&text).ok()))
}

fn flagged_lines<'a>(addresses: impl Iterator<Item = (&'a RelayAddress, bool)>) -> String {
    let lines = addresses.map(|(address, flag)| format!("{flag} {}", address.to_text()));
    Vec::from_iter(lines).join("\n")
}

/// Reads what [`flagged_lines`] has written.
fn flagged_addresses(row: &Row<'_>, column: &str) -> rusqlite::Result<Vec<(RelayAddress, bool)>> {
    let text: String = row.get(column)?;
    let read = |line: &str| {
        let (flag, address) = line.split_once(' ')?;
        Some((RelayAddress::parse(address).ok()?, flag.parse().ok()?))
    };
    Ok(text.lines().filter_map(read).collect())
}

fn unsigned(row: &Row<'_>, column: &str) -> rusqlite::Result<Option<u64>> {
    Ok(row.get::<_, Option<i64>>(column)?.map(i64::unsigned_abs))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};

    use super::*;
    use crate::core::group::step::Change;
    use crate::group::store::tests::{Home, keys};

    #[test]
    fn the_list_survives_a_restart_but_not_a_wipe() {
        let (relay, member, other) = (keys(1).noise, keys(2).signing, keys(3).signing);
        let at = |host| RelayAddress::new(relay, host, 1, 2).unwrap();
        let mut choice = ServerChoice::new(at("chosen"), ServerState::Preferred, 1);
        choice.is_adder = true;
        let others = [("lan", false), ("vpn", true)];
        let hosted = HostedRelay::new(relay, Some(at("hosted")), 2)
            .with_other_addresses(others.map(|(host, is_vpn)| HostAddress::new(at(host), is_vpn)))
            .with_web_ports([13, 14]);
        let entry = Entry {
            is_owner: true,
            is_claimed: true,
            hosted: Some(hosted),
            choice: Some(choice),
            token: Some(MemberToken::from_bytes([3; 32])),
        };
        let listing = Listing {
            place: 4,
            is_retained: true,
            pinned: Some(at("pinned")),
            trusted: Some(at("fe80::1%eth0")),
            reached: Some(at("reached")),
            approvals: [(at("yes"), true), (at("no"), false)].into_iter().collect(),
            access: Some(AccessToken::from_bytes([5; 32])),
            ended_ms: Some(6),
            entries: [(member, entry), (other, Entry::default())].into(),
        };
        let record = MemberRecord {
            since_ms: 7,
            departure: Some(Departure::Removed),
            received: 8,
            sent: Some(([9; 32], 10)),
            has_proof: true,
            is_admitter: true,
            removal_sequence: Some(11),
            noted: (true, 12),
        };
        let list = RelayList {
            relays: [(relay, listing)].into(),
            members: [(member, record), (other, MemberRecord::default())].into(),
        };
        let home = Home::new();
        home.open()
            .apply(&[Change::RelayListSaved(list.clone())], None)
            .unwrap();
        let mut store = home.open();
        assert_eq!(crate::group::store::tests::snapshot(&store).relays, list);
        store.apply(&[Change::GroupWiped], None).unwrap();
        assert_eq!(
            crate::group::store::tests::snapshot(&store).relays,
            RelayList::default()
        );
    }

    #[test]
    fn name_from_a_member_stays_public_only_after_a_restart() {
        let at = |host| RelayAddress::new(keys(1).noise, host, 1, 2).unwrap();
        let home = Home::new();
        for found in [at("home.example").public_only(), at("192.168.1.8")] {
            let given = at("192.168.1.7");
            home.open().set_relay(&given, Some(&found)).unwrap();
            assert_eq!(home.open().relay_found(), Ok(Some(found)));
        }
    }

    #[test]
    fn device_info_from_before_the_upgrade_counts_as_a_claim() {
        let (home, relay, founder) = (Home::new(), keys(1).noise, keys(2).signing);
        let body =
            ControlMessage::DeviceInfo(DeviceInfo::new(Some(relay), [])).encode_with_id([0; _]);
        let store = home.open();
        store
            .set_device_info(&founder.member_id(), &body, &BTreeSet::new())
            .unwrap();
        assert!(store.relay_list().unwrap().relays[&relay].entries[&founder].is_claimed);
    }
}
