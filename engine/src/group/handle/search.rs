//! Searching a group's message history.

use std::sync::Arc;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::device::Device;
use crate::core::group::history::{PAGE_ROWS_MAX, SearchHit};
use crate::group::store::{Query, Store};

impl Engine {
    /// Returns up to `limit` messages before position `before` (`None`: the newest) that contain every
    /// word of `text`, ignoring case and accents. The newest comes first, and a short page is the last.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn search(
        &self,
        text: &str,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<SearchHit>, EngineError> {
        self.run_query(Query::parse(text), before, limit).await
    }

    /// Like [`Self::search`], but a word may also be in the name of the sending device or phone.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn search_with_senders(
        &self,
        text: &str,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<SearchHit>, EngineError> {
        let query = Query::parse(text).map(Query::with_senders);
        self.run_query(query, before, limit).await
    }

    async fn run_query(
        &self,
        query: Option<Query>,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<SearchHit>, EngineError> {
        let Some(query) = query.map(Arc::new) else {
            return Ok(Vec::new());
        };
        let limit = limit.min(PAGE_ROWS_MAX);
        let (mut hits, mut next_before) = (Vec::new(), before);
        // Search in several queries, so that the actor can handle other calls in between.
        while hits.len() < limit {
            let (asked, room) = (Arc::clone(&query), limit.saturating_sub(hits.len()));
            let step = move |store: &Store, _: &Device| store.search(&asked, next_before, room);
            let found = self.actor().query(step).await?;
            hits.extend(found.hits);
            next_before = found.next_before;
            if next_before.is_none() {
                break;
            }
        }
        Ok(hits)
    }
}
