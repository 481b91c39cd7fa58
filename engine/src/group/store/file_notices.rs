//! Records the file notices that this device sends and receives.

use rusqlite::{Connection, params};
use sealpost_protocol::conversation::{FileAnswer, FileNoticeKind};
use sealpost_protocol::limit::{FILE_REQUEST_LIFE_MS, FILE_REQUESTS_MAX};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::transfer::TransferId;

use super::apply::Applied;
use crate::core::error::StorageFault;
use crate::core::group::conversation::{ConversationEvent, StoredFileNotice};
use crate::core::transfer::RequestState;
use crate::db::{Queries as _, integer};

pub(super) fn store_sent(
    connection: &Connection,
    sent: &StoredFileNotice,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    match &sent.notice.kind {
        FileNoticeKind::Request {
            secret,
            first_chunk,
            ..
        } => connection.write(
            "INSERT INTO sent_file_request (position, member, secret, upload, first_chunk, since_ms)
             SELECT ?1, ?2, ?3, ?4, ?5, ?6 WHERE ?1 IS NOT NULL ON CONFLICT DO NOTHING",
            params![
                position(connection, sent)?,
                sent.member.as_str(),
                secret.as_bytes(),
                secret.id().as_bytes(),
                first_chunk,
                integer(sent.sent_at_ms),
            ],
        ),
        FileNoticeKind::Answer(upload, answer) if *answer != FileAnswer::Uploading => connection
            .write(
                "DELETE FROM received_file_request WHERE member = ?1 AND upload = ?2",
                params![member_key(sent), upload.as_bytes()],
            ),
        FileNoticeKind::Cancelled => cancel(connection, sent, applied),
        _ => Ok(()),
    }
}

pub(super) fn store_received(
    connection: &Connection,
    received: &StoredFileNotice,
    now_ms: u64,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let offer = received.notice.offer;
    match &received.notice.kind {
        FileNoticeKind::Request {
            secret,
            first_chunk,
            proof,
        } => {
            applied.events.push(ConversationEvent::FileRequestsChanged);
            connection.write(
                "INSERT INTO received_file_request
                     (position, member, author, app_id, secret, upload, first_chunk, proof, until_ms)
                 SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9
                 WHERE (SELECT count(*) FROM received_file_request WHERE member = ?2) < ?10
                 ON CONFLICT DO NOTHING",
                params![
                    position(connection, received)?,
                    member_key(received),
                    offer.author.as_bytes(),
                    offer.id,
                    secret.as_bytes(),
                    secret.id().as_bytes(),
                    first_chunk,
                    proof.as_bytes(),
                    // The member's clock may be wrong. It deletes the upload if it asks again.
                    integer(now_ms.saturating_add(FILE_REQUEST_LIFE_MS)),
                    FILE_REQUESTS_MAX,
                ],
            )
        }
        FileNoticeKind::Answer(upload, answer) => {
            let answered = store_answer(connection, received, upload, *answer, now_ms)?;
            applied
                .events
                .extend(answered.map(ConversationEvent::FileRequestAnswered));
            Ok(())
        }
        FileNoticeKind::Downloaded => store_download(connection, received, applied),
        FileNoticeKind::Cancelled => cancel(connection, received, applied),
        FileNoticeKind::NoRoom => {
            if let Some(position) = position(connection, received)? {
                applied.events.extend([
                    ConversationEvent::RoomWanted(position),
                    ConversationEvent::FileRequestsChanged,
                ]);
            }
            Ok(())
        }
    }
}

/// Returns the position of the offer, if the answer is news. Only a refusal can follow an answer.
fn store_answer(
    connection: &Connection,
    received: &StoredFileNotice,
    upload: &TransferId,
    answer: FileAnswer,
    now_ms: u64,
) -> Result<Option<u64>, StorageFault> {
    let state = match answer {
        FileAnswer::Uploading => RequestState::Uploading,
        FileAnswer::NotYet => RequestState::Postponed,
        _ => RequestState::Unavailable,
    };
    connection.optional(
        "UPDATE sent_file_request SET state = ?3, since_ms = ?4
         WHERE member = ?1 AND upload = ?2 AND (state = 'unanswered' OR ?3 = 'unavailable')
         RETURNING position",
        params![
            received.member.as_str(),
            upload.as_bytes(),
            state.code(),
            integer(now_ms)
        ],
    )
}

fn store_download(
    connection: &Connection,
    received: &StoredFileNotice,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let Some(position) = position(connection, received)? else {
        return Ok(());
    };
    let changed = connection.run(
        "UPDATE delivery SET downloaded_ms = ?3
         WHERE position = ?1 AND member = ?2 AND downloaded_ms IS NULL",
        params![
            position,
            received.member.as_str(),
            integer(received.sent_at_ms)
        ],
    )?;
    if changed > 0 {
        let id = connection.value("SELECT id FROM message WHERE position = ?1", [position])?;
        applied.changed.push(MessageId::from_bytes(id));
        applied.events.push(ConversationEvent::Confirmed(position));
    }
    Ok(())
}

/// Marks a transfer as cancelled and closes the requests for it, if the notice is its author's.
fn cancel(
    connection: &Connection,
    stored: &StoredFileNotice,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    if stored.member != stored.notice.offer.author.member_id() {
        return Ok(());
    }
    let position = position(connection, stored)?;
    applied.events.push(ConversationEvent::FileRequestsChanged);
    let sql = "UPDATE message SET is_cancelled = 1 WHERE position = ?1 RETURNING id";
    let id = connection.optional(sql, [position])?;
    applied.changed.extend(id.map(MessageId::from_bytes));
    connection.write(
        "UPDATE received_file_request SET position = NULL WHERE position = ?1",
        [position],
    )
}

/// The position of the message that a notice is about, if this device has it.
fn position(
    connection: &Connection,
    stored: &StoredFileNotice,
) -> Result<Option<u64>, StorageFault> {
    let offer = stored.notice.offer;
    connection.optional(
        "SELECT position FROM message WHERE author = ?1 AND app_id = ?2",
        params![offer.author.member_id().as_str(), offer.id],
    )
}

fn member_key(stored: &StoredFileNotice) -> Option<[u8; 32]> {
    stored.member.signing_key().map(|key| *key.as_bytes())
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::conversation::{FileNotice, MessageRef};

    use super::*;
    use crate::core::group::step::Change;
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::{Home, member};

    #[test]
    fn room_is_wanted_only_for_a_known_message() {
        let home = Home::new();
        let (mut store, row) = (home.open(), text(2, 1, "files"));
        let (author, id) = (member(2).keys.signing, row.app_id.unwrap());
        let notice = [Change::FileNoticeReceived(Box::new(StoredFileNotice {
            member: member(2).id,
            notice: FileNotice::new(MessageRef { author, id }, FileNoticeKind::NoRoom),
            sent_at_ms: 1_000,
        }))];
        assert_eq!(store.apply(&notice, None).unwrap().events, []);
        store.apply(&[Change::MessageStored(row)], None).unwrap();
        let events = store.apply(&notice, None).unwrap().events;
        assert!(events.contains(&ConversationEvent::RoomWanted(1)));
        assert!(!store.has_downloaded(&member(2).id, 1).unwrap());
    }
}
