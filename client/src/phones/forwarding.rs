//! Answers the chunk requests of phones that are paired through a server, which forwards them.

use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::link::{LinkName, LinkPlace, LinkState, Links};
use sealpost_engine::tasks::{idle, sleep};
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::Phones;
use super::files::ChunkRoutes;

const RETRY_FIRST: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(30);

impl Phones {
    /// Keeps one connection for each phone that is paired through a server.
    pub(super) fn update_forwarding(&self, links: &Links) {
        let mut phones = self.served(links);
        phones.retain(|info| {
            let has_mailbox = !matches!(info.state, LinkState::Lost | LinkState::Ended(_));
            has_mailbox && info.place != LinkPlace::Here
        });
        let mut state = self.state();
        // The links may have been closed since their last event.
        let is_open = state.links.is_some();
        let mut running = std::mem::take(&mut state.forwarding);
        for phone in phones.into_iter().map(|info| info.name).filter(|_| is_open) {
            let task = running.remove(&phone).unwrap_or_else(|| {
                let keeping = keep(self.this.clone(), links.clone(), phone.clone());
                AbortOnDropHandle::new(self.context.tasks.spawn(keeping))
            });
            state.forwarding.insert(phone, task);
        }
    }
}

async fn keep(phones: Weak<Phones>, links: Links, phone: LinkName) {
    let mut delay = RETRY_FIRST;
    loop {
        if let Ok((mailbox, stream)) = links.open_chunk_stream(&phone).await {
            let (files, began) = (Arc::new(ChunkRoutes(phones.clone())), Instant::now());
            idle(sealpost_relay::answer_forwarded(stream, mailbox, files)).await;
            if began.elapsed() > delay {
                delay = RETRY_FIRST;
            }
        }
        sleep(delay).await;
        delay = (delay * 2).min(RETRY_MAX);
    }
}
