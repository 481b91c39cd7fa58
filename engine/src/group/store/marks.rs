//! The table `outbox_marks`, which says which relays hold each recipient's unconfirmed copies.

use std::collections::BTreeMap;

use prost::Message as _;
use rusqlite::{Connection, params};
use sealpost_protocol::key::NoisePublic;

use crate::core::error::StorageFault;
use crate::core::group::outbox::marks::Marks;
use crate::db::Queries as _;

pub(super) fn save(
    connection: &Connection,
    recipient: &NoisePublic,
    marks: Option<&Marks>,
) -> Result<(), StorageFault> {
    match marks {
        Some(marks) => connection.write(
            "INSERT INTO outbox_marks (recipient, marks) VALUES (?1, ?2)
             ON CONFLICT DO UPDATE SET marks = ?2",
            params![recipient.as_bytes(), marks.encode_to_vec()],
        ),
        None => connection.write(
            "DELETE FROM outbox_marks WHERE recipient = ?1",
            [recipient.as_bytes()],
        ),
    }
}

/// Reads all marks. Those that can't be decoded are dropped, so their copies are pushed again.
pub(super) fn read(connection: &Connection) -> Result<BTreeMap<NoisePublic, Marks>, StorageFault> {
    let rows = connection.tuples("SELECT recipient, marks FROM outbox_marks")?;
    let decode = |(recipient, marks): (_, Vec<u8>)| {
        Some((
            NoisePublic::from_bytes(recipient),
            Marks::decode(&*marks).ok()?,
        ))
    };
    Ok(rows.into_iter().filter_map(decode).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::core::group::step::Change;
    use crate::group::store::Store;
    use crate::keys::IdentityId;

    #[test]
    fn marks_are_saved_replaced_and_deleted() {
        let folder = tempfile::tempdir().unwrap();
        let (path, first) = (folder.path().join("group"), IdentityId::from_bytes([1; _]));
        let mut store = Store::open(&path, &[7; 32], &first).unwrap();
        let recipient = NoisePublic::from_bytes([2; 32]);
        let with_member = |member: u8| Marks::decode(&[0x0a, 1, member][..]).unwrap();
        for marks in [Some(with_member(1)), Some(with_member(2)), None] {
            let change = Change::MarksSaved(recipient, marks.clone().map(Box::new));
            store.apply(&[change], None).unwrap();
            assert_eq!(
                crate::group::store::tests::snapshot(&store)
                    .marks
                    .remove(&recipient),
                marks
            );
        }
    }
}
