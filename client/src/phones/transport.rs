//! The in-process transport between the links and the relay on this computer.
//!
//! Translates requests and responses, so that a link's state machine sees the same as over HTTP. It
//! also tracks which mailboxes their links have found claimed, because the web port must stay closed
//! to phones until all of them are.

use std::collections::BTreeSet;
use std::time::Duration;

use sealpost_engine::BoxFuture;
use sealpost_engine::link::{
    Answer, Done, LinkAddress, LinkFailure, LinkRequest, LinkTransport, PageEnvelope, Refused,
    RefusedError, RelayHeaders, WatchClose, WatchEvent, WatchSink,
};
use sealpost_protocol::limit::HEARTBEAT_INTERVAL_MS;
use sealpost_protocol::link::key::{Direction, MailboxId};
use sealpost_relay::Mailboxes;
use sealpost_relay::mailbox::{DirectionHead, Page, Refusal};
use sealpost_relay::store::{MailboxError, WatchEnd, WatchFrame, WatchRefusal};
use tokio::sync::watch;

/// How long a store that can't write now is left alone, in seconds. It is in this program: to ask
/// it costs little, and somebody may be waiting for a code.
const STORE_PAUSE_S: u64 = 2;

/// How long the port waits for the links to claim their mailboxes; what is left then, say of a
/// link that is stopped, is claimed without it.
const CLAIM_TIMEOUT: Duration = Duration::from_secs(5);

/// How often a watch says that it is there, as one over the web port does.
const BEAT: Duration = Duration::from_millis(HEARTBEAT_INTERVAL_MS);

/// The way to the relay in this process.
pub(crate) struct InProcessTransport {
    mailboxes: Mailboxes,
    claimed: watch::Sender<BTreeSet<MailboxId>>,
}

impl InProcessTransport {
    /// The way to a relay that runs.
    pub(crate) fn new(mailboxes: Mailboxes) -> Self {
        Self {
            mailboxes,
            claimed: watch::Sender::default(),
        }
    }

    /// Waits until every mailbox is claimed, by the links themselves where they do: of a
    /// mailbox that had vanished they have to learn by their own claim.
    pub(crate) async fn until_claimed(&self, addresses: &[LinkAddress]) {
        let mut claimed = self.claimed.subscribe();
        let all = claimed.wait_for(|claimed| {
            addresses
                .iter()
                .all(|address| claimed.contains(&address.mailbox))
        });
        if tokio::time::timeout(CLAIM_TIMEOUT, all).await.is_ok() {
            return;
        }
        for LinkAddress { mailbox, token } in addresses {
            // One that can't be claimed now is one that a phone finds missing; it comes back.
            let _ = self.mailboxes.claim(mailbox, token).await;
        }
    }
}

impl LinkTransport for InProcessTransport {
    fn perform(
        &self,
        address: LinkAddress,
        request: LinkRequest,
    ) -> BoxFuture<Result<Answer, LinkFailure>> {
        let (mailboxes, claimed) = (self.mailboxes.clone(), self.claimed.clone());
        Box::pin(async move {
            // Any answer shows that the mailbox is there. A link that has outlived a restart of the
            // relay claims again only if it isn't.
            let keeps_mailbox = !matches!(request, LinkRequest::Erase);
            let done = ask(&mailboxes, &address, request).await;
            if keeps_mailbox && done.is_ok() {
                claimed.send_if_modified(|claimed| claimed.insert(address.mailbox));
            }
            Ok(done.map_or_else(|error| Answer::Refused(refused(error)), Answer::Done))
        })
    }

    fn watch(&self, address: LinkAddress, direction: Direction, sink: WatchSink) -> BoxFuture<()> {
        let mailboxes = self.mailboxes.clone();
        Box::pin(async move {
            let LinkAddress { mailbox, token } = &address;
            let mut watch = match mailboxes.watch(mailbox, token, direction) {
                Ok(watch) => watch,
                Err(refusal) => return sink(WatchEvent::Closed(refused_watch(refusal))),
            };
            while let Some(frame) = beating(watch.next(), BEAT, &sink).await {
                sink(watch_event(frame));
            }
        })
    }
}

/// Waits for something, and beats meanwhile: the machine of a link takes a watch that is silent
/// for one that is lost.
async fn beating<T>(next: impl Future<Output = T>, every: Duration, sink: &WatchSink) -> T {
    tokio::pin!(next);
    loop {
        match tokio::time::timeout(every, &mut next).await {
            Ok(next) => return next,
            Err(_) => sink(WatchEvent::Beat),
        }
    }
}

async fn ask(
    mailboxes: &Mailboxes,
    LinkAddress { mailbox, token }: &LinkAddress,
    request: LinkRequest,
) -> Result<Done, MailboxError> {
    match request {
        LinkRequest::Claim => {
            let claimed = mailboxes.claim(mailbox, token).await?;
            Ok(Done {
                is_new: claimed.is_new,
                headers: RelayHeaders {
                    created_ms: Some(claimed.created_ms),
                    expires_s: Some(claimed.expires_s),
                    ..RelayHeaders::default()
                },
                envelopes: Vec::new(),
            })
        }
        LinkRequest::Head(direction) => Ok(done(mailboxes.head(mailbox, token, direction)?)),
        LinkRequest::Page { direction, after } => {
            let page = mailboxes.page(mailbox, token, direction, after).await?;
            Ok(done_page(page))
        }
        LinkRequest::Put {
            direction,
            sequence,
            envelope,
        } => {
            let put = mailboxes.put(mailbox, token, direction, sequence, envelope.into());
            let stored = put.await?;
            Ok(Done {
                is_new: stored.is_new,
                ..done(stored.head)
            })
        }
        LinkRequest::Prune { direction, through } => {
            let head = mailboxes.prune(mailbox, token, direction, through).await?;
            Ok(done(head))
        }
        LinkRequest::Erase => {
            mailboxes.erase(mailbox, token).await?;
            Ok(Done::default())
        }
    }
}

fn done(head: DirectionHead) -> Done {
    Done {
        headers: RelayHeaders {
            last: head.last,
            more: None,
            count: Some(head.count.into()),
            oldest: head.oldest,
            created_ms: Some(head.created_ms),
            expires_s: Some(head.expires_s),
        },
        ..Done::default()
    }
}

fn done_page(page: Page) -> Done {
    let mut done = done(page.head);
    done.headers.more = Some(page.more.into());
    let envelopes = page.envelopes.into_iter();
    done.envelopes = envelopes
        .map(|(sequence, envelope)| PageEnvelope {
            sequence,
            envelope: envelope.to_vec(),
        })
        .collect();
    done
}

/// Maps a mailbox error to the refusal that the web port would return for it.
fn refused(error: MailboxError) -> Refused {
    let (status, word) = match error {
        MailboxError::Refused(refusal) => match refusal {
            Refusal::NoMailbox => (404, RefusedError::NoMailbox),
            Refusal::ClaimsClosed => (404, RefusedError::ClaimsClosed),
            Refusal::WrongToken => (403, RefusedError::WrongToken),
            Refusal::BadEnvelope | Refusal::BadSequence => (400, RefusedError::Other),
            Refusal::SequenceJump => (400, RefusedError::SequenceJump),
            Refusal::EnvelopeTooLarge => (413, RefusedError::Other),
            Refusal::SequenceTaken(_) => (409, RefusedError::Other),
            Refusal::DirectionFull(_) => (507, RefusedError::Other),
            Refusal::RelayFull | Refusal::NoRoom | Refusal::Ended => (503, RefusedError::Other),
        },
        MailboxError::Store(_) | MailboxError::NoClock => (503, RefusedError::Other),
    };
    let last = match error {
        MailboxError::Refused(Refusal::SequenceTaken(head) | Refusal::DirectionFull(head)) => {
            head.last
        }
        _ => None,
    };
    Refused {
        status,
        error: word,
        last,
        retry_after_s: (status == 503).then_some(STORE_PAUSE_S),
    }
}

fn refused_watch(refusal: WatchRefusal) -> WatchClose {
    match refusal {
        WatchRefusal::Refused(_) => WatchClose::Other,
        WatchRefusal::TooMany => WatchClose::OverLimit,
        WatchRefusal::Stopping => WatchClose::GoingAway,
    }
}

fn watch_event(frame: WatchFrame) -> WatchEvent {
    match frame {
        WatchFrame::State {
            last,
            count,
            created_ms,
        } => WatchEvent::State {
            last,
            count: count.into(),
            created_ms: Some(created_ms),
        },
        WatchFrame::Stored { last, .. } => WatchEvent::Stored { last },
        WatchFrame::Pruned { .. } => WatchEvent::Pruned,
        WatchFrame::Ended(end) => WatchEvent::Closed(match end {
            WatchEnd::Erased => WatchClose::Erased,
            WatchEnd::Expired => WatchClose::Expired,
            WatchEnd::Replaced => WatchClose::Replaced,
            WatchEnd::Stopping => WatchClose::GoingAway,
        }),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures_util::FutureExt as _;
    use sealpost_engine::link::WATCH_SILENCE_MS;
    use sealpost_protocol::link::key::LinkToken;
    use sealpost_testkit::TestRelay;

    use super::*;

    #[tokio::test]
    async fn port_does_not_wait_for_a_claim_of_a_mailbox_that_its_link_has_found() {
        let relay = TestRelay::builder().web(|_| ()).start().await;
        let mailboxes = relay.running().mailboxes();
        let [kept, vanished] = [1, 2].map(|byte| LinkAddress {
            mailbox: MailboxId::from_bytes([byte; 16]),
            token: LinkToken::parse(&"A".repeat(43)).unwrap(),
        });
        mailboxes.claim(&kept.mailbox, &kept.token).await.unwrap();
        let transport = InProcessTransport::new(mailboxes);
        for (address, is_there) in [(kept, true), (vanished, false)] {
            let head = LinkRequest::Head(Direction::AToB);
            transport.perform(address.clone(), head).await.unwrap();
            let waited = transport.until_claimed(&[address]).now_or_never();
            assert_eq!(waited.is_some(), is_there);
        }
    }

    #[tokio::test]
    async fn a_watch_that_has_nothing_to_tell_beats_before_it_is_taken_for_lost() {
        let (beats, mut heard) = tokio::sync::mpsc::unbounded_channel();
        let sink: WatchSink = Arc::new(move |event| beats.send(event).unwrap());
        let third = async {
            for _ in 0..3 {
                assert!(matches!(heard.recv().await, Some(WatchEvent::Beat)));
            }
        };
        let beaten = beating(third, Duration::from_millis(1), &sink);
        sealpost_testkit::wait::within("three beats", beaten).await;
        const { assert!(2 * HEARTBEAT_INTERVAL_MS < WATCH_SILENCE_MS) };
    }
}
