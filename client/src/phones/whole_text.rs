//! Answers a phone's requests for the parts of a text that was cut to fit a page.

use sealpost_engine::core::phone_feed::Standing;
use sealpost_protocol::link::feed::TextPart;

use super::Phones;
use crate::error::ErrorCode;
use crate::groups::message_at;

impl Phones {
    /// The part of a message's text that starts at byte `offset`; `None` if it can't be read now.
    pub(super) async fn text_part(
        &self,
        group: &str,
        standing: Standing,
        position: u64,
        offset: u64,
    ) -> Option<TextPart> {
        let gone = TextPart::new(group, position, 0, offset, None);
        let engine = match standing {
            Standing::Shared => self.groups.engine(group).ok()?,
            Standing::Closed => return None,
            Standing::NotShared | Standing::Gone => return Some(gone),
        };
        let row = match message_at(&engine, position).await {
            Ok(row) => row,
            Err(error) => return (error.code == ErrorCode::MessageUnknown).then_some(gone),
        };
        let annotations = self.annotate(group, std::slice::from_ref(&row)).await?;
        let tag = annotations.details.first().map_or(0, |details| details.tag);
        Some(TextPart::new(
            group,
            position,
            tag,
            offset,
            row.content.text(),
        ))
    }
}
