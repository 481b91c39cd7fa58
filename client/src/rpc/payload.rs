//! The methods that carry a file or a backup as a *payload*: raw, directly after a line of JSON.
//!
//! Invariant: a payload is never read as requests. A caller has checked the holder's version
//! before it sends one, and a holder ends the connection if it can't tell where a payload ends.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::io::{AsyncRead, AsyncReadExt as _};

use super::Connection;
use crate::api::json::{NoParameters, decode, encode, read_parameters};
use crate::api::session::Session;
use crate::error::{Error, invalid};
use crate::runtime::blocking;
use crate::view::{BackupPiece, PIECE_BYTES_MAX, ReadFile, RestoredBackup};

pub(super) const SPOOL_BYTES: &str = "spool_bytes";
pub(super) const READ_BYTES: &str = "read_bytes";
pub(super) const READ_BACKUP: &str = "read_backup_stream";
pub(super) const WRITE_RESTORE: &str = "write_restore_stream";

/// The field of the parameters or of the result that announces a payload.
pub(super) const LENGTH: &str = "payloadBytes";

/// JSON and the bytes that follow its line, of which there are usually none.
pub(super) struct WithPayload {
    pub(super) json: Value,
    pub(super) payload: Vec<u8>,
}

impl From<Value> for WithPayload {
    fn from(json: Value) -> Self {
        let payload = Vec::new();
        Self { json, payload }
    }
}

/// The parameters of `spool_bytes`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct SpoolBytes {
    spool: String,
    offset: u64,
    payload_bytes: Option<u64>,
}

/// The parameters of `write_restore_stream`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RestorePiece {
    is_last: bool,
    payload_bytes: Option<u64>,
}

/// Reads the payload that `fields` announce. Returns `None` if it is too large or cut short.
pub(super) async fn read(input: &mut (impl AsyncRead + Unpin), fields: &Value) -> Option<Vec<u8>> {
    let Some(length) = fields.get(LENGTH) else {
        return Some(Vec::new());
    };
    let length = length
        .as_u64()
        .filter(|length| *length <= PIECE_BYTES_MAX as u64)?;
    let mut payload = vec![0; length as usize];
    input.read_exact(&mut payload).await.ok()?;
    Some(payload)
}

pub(super) async fn serve_spool(
    session: &Session,
    params: WithPayload,
) -> Result<WithPayload, Error> {
    let WithPayload { json, payload } = params;
    let SpoolBytes { spool, offset, .. } = read_parameters(json)?;
    let (spools, context) = (session.spools.clone(), session.client.context.clone());
    blocking(move || spools.append_bytes(&spool, offset, &payload, &context)).await??;
    Ok(Value::Null.into())
}

pub(super) async fn serve_read(session: &Session, params: Value) -> Result<WithPayload, Error> {
    let args: ReadFile = read_parameters(params)?;
    session.client.groups.ensure_open(&args.group).await?;
    let transfers = session.client.groups.transfers(&args.group)?;
    let range = args.offset..args.offset.saturating_add(args.length);
    let payload = transfers.read_some(args.position, range).await?;
    let json = json!({ LENGTH: payload.len() });
    Ok(WithPayload { json, payload })
}

pub(super) async fn serve_backup(session: &Session, params: Value) -> Result<WithPayload, Error> {
    let NoParameters {} = read_parameters(params)?;
    let piece = session.backup_streams.read().await?;
    let (summary, payload) = (encode(piece.summary)?, piece.bytes);
    let json = json!({ LENGTH: payload.len(), "summary": summary });
    Ok(WithPayload { json, payload })
}

pub(super) async fn serve_restore(
    session: &Session,
    params: WithPayload,
) -> Result<WithPayload, Error> {
    let WithPayload { json, payload } = params;
    let RestorePiece { is_last, .. } = read_parameters(json)?;
    let restored = session.backup_streams.write(payload, is_last).await?;
    Ok(encode(restored)?.into())
}

impl Connection {
    /// Like [`Self::spool`], but without base64.
    ///
    /// This is not cancel safe: if you drop the future, close the connection.
    ///
    /// # Errors
    ///
    /// As [`Self::spool`].
    pub async fn spool_bytes(&self, spool: &str, offset: u64, bytes: &[u8]) -> Result<(), Error> {
        if bytes.len() > PIECE_BYTES_MAX {
            return Err(invalid_size());
        }
        let params = json!({ "spool": spool, "offset": offset });
        self.exchange(SPOOL_BYTES, &params, bytes, true).await?;
        Ok(())
    }

    /// Like [`Self::read_file`], but without base64. It may return fewer bytes than requested
    /// before the end; continue directly after them.
    ///
    /// # Errors
    ///
    /// As [`Self::read_file`].
    pub async fn read_bytes(&self, args: ReadFile) -> Result<Vec<u8>, Error> {
        let answer = self.exchange(READ_BYTES, &encode(args)?, &[], true).await?;
        Ok(answer.payload)
    }

    /// Returns the next piece of the backup that [`Self::start_backup_stream`] has started. The
    /// backup is whole once a `summary` with a `file` arrives.
    ///
    /// # Errors
    ///
    /// As [`Self::create_backup`].
    pub async fn read_backup_stream(&self) -> Result<BackupPiece, Error> {
        let answer = self.exchange(READ_BACKUP, &Value::Null, &[], false).await?;
        let mut piece: BackupPiece = decode(answer.json)?;
        piece.bytes = answer.payload;
        Ok(piece)
    }

    /// Passes up to 4 MiB to the restore that [`Self::start_restore_stream`] has started, or no
    /// bytes at the backup's end. Returns `None` while more is expected.
    ///
    /// This is not cancel safe: if you drop the future, close the connection.
    ///
    /// # Errors
    ///
    /// As [`Self::read_backup`].
    pub async fn write_restore_stream(
        &self,
        bytes: &[u8],
    ) -> Result<Option<RestoredBackup>, Error> {
        if bytes.len() > PIECE_BYTES_MAX {
            return Err(invalid_size());
        }
        let params = json!({ "isLast": bytes.is_empty() });
        let answer = self.exchange(WRITE_RESTORE, &params, bytes, false).await?;
        decode(answer.json)
    }
}

pub(super) fn invalid_size() -> Error {
    invalid("size").with_number("max", PIECE_BYTES_MAX)
}
