//! Stores the members' pinned keys and names, the log of their changes, and the relay access token.

use std::collections::BTreeMap;

use rusqlite::{Row, Transaction, params};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::Member;
use sealpost_protocol::name::DeviceName;

use super::{Store, change_limits};
use crate::core::error::StorageFault;
use crate::core::group::history::PAGE_ROWS_MAX;
use crate::core::group::members::roster::{MemberChange, MemberChangeKind, Pin};
use crate::db::{Queries as _, fault, integer};

pub(super) fn save_pin(transaction: &Transaction<'_>, pin: &Pin) -> Result<(), StorageFault> {
    let announced = pin.announcement.clone().map(|(sequence, stated)| {
        let body = ControlMessage::Announcement(stated).encode_with_id([0; _]);
        (body, integer(sequence))
    });
    let (announcement, sequence) = announced.unzip();
    transaction.write(
        "INSERT OR REPLACE INTO pin
             (member, noise, name, listed_noise, listed_name, announcement, sequence, sent)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
        params![
            pin.member.keys.signing.as_bytes(),
            pin.member.keys.noise.as_bytes(),
            pin.member.name.as_str(),
            pin.listed.keys.noise.as_bytes(),
            pin.listed.name.as_str(),
            announcement,
            sequence,
            pin.sent,
        ],
    )
}

pub(super) fn note(
    transaction: &Transaction<'_>,
    change: &MemberChange,
) -> Result<(), StorageFault> {
    transaction.run(
        "INSERT INTO member_change (seen_ms, member, name, kind, other_name, number, server)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
        params![
            integer(change.seen_ms),
            change.member.as_bytes(),
            change.name.as_str(),
            change.kind.code(),
            change.kind.other_name().map(DeviceName::as_str),
            change.kind.number(),
            change.kind.server().map(RelayAddress::to_text),
        ],
    )?;
    change_limits::trim(transaction, &change.member)
}

impl Store {
    pub(super) fn pins(&self) -> Result<BTreeMap<SigningPublic, Pin>, StorageFault> {
        let sql = "SELECT member, noise, name, listed_noise, listed_name, announcement, sequence,
                       sent FROM pin";
        let pins = self
            .connection
            .all(sql, [], |row| read_pin(row).map_err(fault))?;
        let by_member = |pin: Pin| (pin.member.keys.signing, pin);
        Ok(pins.into_iter().map(by_member).collect())
    }

    /// Returns up to `limit` entries of the member history, at most one page, newest first.
    pub(crate) fn member_changes(&self, limit: usize) -> Result<Vec<MemberChange>, StorageFault> {
        let sql = format!(
            "SELECT seen_ms, member, name, kind, other_name, number, server FROM member_change
             WHERE id IN ({}) ORDER BY id DESC LIMIT ?1",
            change_limits::listed_ids()
        );
        let limit = integer(limit.min(PAGE_ROWS_MAX) as u64);
        self.connection.all(&sql, [limit], |row| {
            let (seen_ms, member, name, code): (_, _, String, String) =
                row.try_into().map_err(fault)?;
            let member = SigningPublic::from_bytes(member);
            let other_name: Option<String> = row.get("other_name").map_err(fault)?;
            let other_name = other_name.map(|name| DeviceName::clean(&name, &member));
            let count = row.get("number").map_err(fault)?;
            let server = super::relay_list::address(row, "server").map_err(fault)?;
            let kind = MemberChangeKind::from_columns(&code, other_name, count, server);
            Ok(MemberChange {
                seen_ms,
                member,
                name: DeviceName::clean(&name, &member),
                kind: kind.ok_or(StorageFault::Damaged)?,
            })
        })
    }
}

fn read_pin(row: &Row<'_>) -> rusqlite::Result<Pin> {
    let signing = SigningPublic::from_bytes(row.get(0)?);
    let entry = |noise, name: String| Member {
        keys: DeviceKeys {
            noise: NoisePublic::from_bytes(noise),
            signing,
        },
        name: DeviceName::clean(&name, &signing),
    };
    let body: Option<Vec<u8>> = row.get(5)?;
    let sequence = row.get::<_, Option<i64>>(6)?.map(i64::unsigned_abs);
    let stated = match body.map(|body| Body::decode(&body).kind) {
        Some(BodyKind::Control(ControlMessage::Announcement(stated))) => Some(stated),
        _ => None,
    };
    Ok(Pin {
        member: entry(row.get(1)?, row.get(2)?),
        listed: entry(row.get(3)?, row.get(4)?),
        announcement: sequence.zip(stated),
        sent: row.get(7)?,
    })
}

#[cfg(test)]
mod tests;
