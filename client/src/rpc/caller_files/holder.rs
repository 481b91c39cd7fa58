//! The holder's side.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::internal::{ForCaller, Packed};
use sealpost_engine::transfer::{Item, Outgoing};
use serde_json::Value;

use super::methods::{
    DESCRIBE_FILES, INSPECT_PATHS, InspectPaths, PackedThumbnail, READ_SAVES, RECORD_SAVE,
    RecordSave, SAVE_WITH_UMASK, SEND_PACKED, SaveWithUmask, SendPacked,
};
use crate::api::json::{decode, encode};
use crate::api::session::Session;
use crate::error::{Error, ErrorCode, invalid, spool_lost};
use crate::runtime::blocking;
use crate::view::{MessageIn, SentFiles, read_client_id};

/// The methods that [`serve`] runs.
pub(in crate::rpc) const METHODS: [&str; 6] = [
    INSPECT_PATHS,
    SAVE_WITH_UMASK,
    DESCRIBE_FILES,
    READ_SAVES,
    RECORD_SAVE,
    SEND_PACKED,
];

pub(in crate::rpc) async fn serve(
    session: &Session,
    method: &str,
    params: Value,
) -> Result<Value, Error> {
    let groups = &session.client.groups;
    if let Some(group) = params["group"].as_str() {
        groups.ensure_open(group).await?;
    }
    match method {
        INSPECT_PATHS => {
            let question: InspectPaths = decode(params)?;
            encode(blocking(move || question.answer()).await?)
        }
        SAVE_WITH_UMASK => {
            let SaveWithUmask { save, umask } = decode(params)?;
            let group = groups.get(&save.group)?;
            group.files.save_with_umask(save, umask).await?;
            Ok(Value::Null)
        }
        DESCRIBE_FILES => {
            let MessageIn { group, position } = decode(params)?;
            let transfers = ForCaller(groups.transfers(&group)?);
            Ok(STANDARD.encode(transfers.describe(position).await?).into())
        }
        READ_SAVES => {
            let MessageIn { group, position } = decode(params)?;
            encode(groups.transfers(&group)?.finished_saves(position).await?)
        }
        RECORD_SAVE => {
            let args: RecordSave = decode(params)?;
            let transfers = ForCaller(groups.transfers(&args.message.group)?);
            let recorded = transfers.record_save(args.message.position, args.save, args.changes);
            recorded.await?;
            Ok(Value::Null)
        }
        SEND_PACKED => encode(send_packed(session, decode(params)?).await?),
        _ => Err(invalid("method")),
    }
}

async fn send_packed(session: &Session, args: SendPacked) -> Result<SentFiles, Error> {
    let (groups, spools) = (&session.client.groups, session.spools.clone());
    groups.wait_for_inbox(&args.group).await?;
    let (client, to) = (&session.client, args.to.as_deref());
    let to = client.address(&args.group, to, args.reply_to).await?;
    // A repeated call has no spool. The engine then returns the earlier result, if there is one.
    let (name, spool) = (String::new(), args.spool);
    let spool = blocking(move || spools.take(&spool)).await??;
    let outgoing = Outgoing {
        id: read_client_id(&args.id)?,
        items: Vec::from_iter(spool.map(|spool| Item::Spooled { name, spool })),
        caption: args.caption,
        thumbnail: args.thumbnail.and_then(PackedThumbnail::decode),
    };
    let (group, options) = (groups.get(&args.group)?, Packed::options(args.reply_to));
    match group.files.send_outgoing(outgoing, options, to).await {
        Err(error) if error.code == ErrorCode::FileSourceUnusable => Err(spool_lost()),
        sent => sent,
    }
}
