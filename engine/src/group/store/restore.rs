//! Loads the [`Snapshot`] from which the state machine is rebuilt.

use rusqlite::Connection;
use sealpost_protocol::access::AccessToken;
use sealpost_protocol::control_message::RefusalReason;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::token::PairingSecret;

use super::apply::{KIND_GROUP_MANIFEST, KIND_PAIR, KIND_REVOKE, KIND_SYNC};
use super::{Store, marks, membership, prekeys};
use crate::core::error::StorageFault;
use crate::core::group::group_name::GroupName;
use crate::core::group::issue::SendFailure;
use crate::core::group::repair::RepairState;
use crate::core::group::step::{
    BufferedManifest, HeldBlob, JoinRecord, OutboxEntry, OutboxKind, OutboxMessage, Snapshot,
};
use crate::core::status::Phase;
use crate::db::{Queries as _, fault, number};

impl Store {
    /// Reads the state of the group. `secrets` are those of [`Store::identity`].
    pub(crate) fn snapshot(
        &self,
        secrets: DeviceSecrets,
        name: DeviceName,
    ) -> Result<Snapshot, StorageFault> {
        let connection = &self.connection;
        let sql = "SELECT phase, wants_leave, seen_ms, last_sequence FROM device";
        let (phase, wants_leave, seen_ms, last_sequence): (String, _, _, _) =
            connection.tuple(sql, [])?;
        let was_member = connection.value("SELECT was_member FROM device", [])?;
        let (group_name, gave_name) = group_name(connection)?;
        let phase = Phase::from_code(&phase).ok_or(StorageFault::Damaged)?;
        let membership = match phase {
            Phase::Member | Phase::Ending(_) => Some(membership::read(connection)?),
            Phase::NotJoined | Phase::PendingJoin => None,
        };
        let sql = "SELECT access_relay, access_token FROM device";
        let (relay, token): (Option<_>, Option<_>) = connection.tuple(sql, [])?;
        let sql = "SELECT (SELECT state FROM repair_state)";
        let repair: Option<Vec<u8>> = connection.value(sql, [])?;
        let infos = self.device_infos()?.into_iter();
        let mut snapshot = Snapshot {
            secrets,
            name,
            group_name,
            gave_name,
            phase,
            was_member,
            wants_leave,
            seen_ms,
            last_sequence,
            join: join(connection)?,
            buffered: buffered(connection)?,
            outbox_messages: outbox_messages(connection)?,
            outbox_entries: outbox_entries(connection)?,
            held: held(connection)?,
            membership,
            pins: self.pins()?,
            access: relay
                .map(NoisePublic::from_bytes)
                .zip(token.map(AccessToken::from_bytes)),
            conversation: self.conversation()?,
            marks: marks::read(connection)?,
            relays: self.relay_list()?,
            prekeys: prekeys::read(connection)?,
            repair: repair.as_deref().map(RepairState::decode),
            device_infos: infos.map(|(id, stored)| (id, stored.info)).collect(),
        };
        self.add_pending_sends(&mut snapshot)?;
        Ok(snapshot)
    }
}

/// Reads the group's name, and whether this device set it.
fn group_name(connection: &Connection) -> Result<(Option<GroupName>, bool), StorageFault> {
    let (text, version, is_mine): (Option<String>, u64, bool) =
        connection.tuple("SELECT label, label_version, label_is_mine FROM device", [])?;
    Ok((text.map(|text| GroupName { version, text }), is_mine))
}

fn join(connection: &Connection) -> Result<Option<JoinRecord>, StorageFault> {
    let sql = "SELECT admitter_noise, admitter_signing, secret, confirmed, refused, refusal
         FROM pending_join";
    connection.first(sql, [], |row| {
        Ok(JoinRecord {
            admitter: device_keys(row.get(0)?, row.get(1)?),
            secret: PairingSecret::from_bytes(row.get(2)?),
            confirmed: row.get(3)?,
            is_refused: row.get(4)?,
            refusal: row
                .get::<_, Option<u32>>(5)?
                .map(RefusalReason::from_number),
        })
    })
}

fn buffered(connection: &Connection) -> Result<Vec<BufferedManifest>, StorageFault> {
    let sql = "SELECT author, encoded FROM buffered_manifest ORDER BY place";
    connection.rows(sql, [], |(author, encoded): (_, Vec<u8>)| {
        let manifest = SignedManifest::decode(&encoded).map_err(|_| StorageFault::Damaged)?;
        Ok(BufferedManifest {
            author: SigningPublic::from_bytes(author),
            manifest,
        })
    })
}

fn outbox_messages(connection: &Connection) -> Result<Vec<OutboxMessage>, StorageFault> {
    let sql = "SELECT sequence, kind, sent_at_ms, first, reported FROM outbox_message ORDER BY 1";
    connection.all(sql, [], |row| {
        let (sequence, kind, sent_at, first, reported): (_, _, _, Option<_>, String) =
            row.try_into().map_err(fault)?;
        let reported = reported.split_whitespace().map(SendFailure::from_code);
        Ok(OutboxMessage {
            sequence,
            kind: outbox_kind(kind, sent_at)?,
            first: first.map(NoisePublic::from_bytes),
            reported: reported
                .collect::<Option<_>>()
                .ok_or(StorageFault::Damaged)?,
        })
    })
}

fn outbox_kind(kind: u8, sent_at: i64) -> Result<OutboxKind, StorageFault> {
    match kind {
        KIND_PAIR => Ok(OutboxKind::Pair),
        KIND_SYNC => Ok(OutboxKind::Sync {
            sent_at_ms: number(sent_at)?,
        }),
        KIND_REVOKE => Ok(OutboxKind::Revoke),
        KIND_GROUP_MANIFEST => Ok(OutboxKind::GroupManifest),
        _ => Err(StorageFault::Damaged),
    }
}

fn outbox_entries(connection: &Connection) -> Result<Vec<OutboxEntry>, StorageFault> {
    let sql = "SELECT sequence, recipient_noise, recipient_signing FROM outbox_entry ORDER BY 1, 2";
    connection.rows(sql, [], |(sequence, noise, signing)| {
        Ok(OutboxEntry {
            sequence,
            recipient: device_keys(noise, signing),
        })
    })
}

fn held(connection: &Connection) -> Result<Vec<HeldBlob>, StorageFault> {
    let sql = "SELECT digest, version, place, first_seen_ms FROM held_blob ORDER BY place";
    connection.rows(sql, [], |(digest, version, order, first_seen_ms)| {
        Ok(HeldBlob {
            digest,
            version,
            order,
            first_seen_ms,
        })
    })
}

fn device_keys(noise: [u8; 32], signing: [u8; 32]) -> DeviceKeys {
    DeviceKeys {
        noise: NoisePublic::from_bytes(noise),
        signing: SigningPublic::from_bytes(signing),
    }
}

#[cfg(test)]
mod tests;
