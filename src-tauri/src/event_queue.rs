//! The events that wait for the window's page, which fetches them with the command `next_events`.
//!
//! Tauri's own events are scripts that the web view evaluates. To receive a script's result,
//! WebKitGTK starts a JavaScript engine in this process too, which takes about 6 MiB.

use std::collections::VecDeque;

use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use tokio::sync::watch;

/// How much may wait for a page that has hung or crashed. Beyond it the oldest events are dropped.
const BYTES_MAX: usize = 16 * 1024 * 1024;

/// Numbered events, each kept until the page asks for a later one.
#[derive(Debug, Default)]
pub struct EventQueue(watch::Sender<Waiting>);

/// The answer to `next_events`.
#[derive(Debug, Serialize)]
pub struct Batch {
    /// Pairs of name and payload. `None` if some were dropped, so that the page has to reload.
    events: Option<Vec<Box<RawValue>>>,
    /// The number to ask for next.
    next: u64,
}

#[derive(Debug, Default)]
struct Waiting {
    events: VecDeque<Box<RawValue>>,
    /// The number of the first of `events`.
    first: u64,
    bytes: usize,
}

impl EventQueue {
    /// Adds an event.
    pub fn push(&self, name: &str, payload: &impl Serialize) {
        let Ok(event) = to_raw_value(&(name, payload)) else {
            return tracing::warn!(name, "an event could not be serialised");
        };
        self.0.send_modify(|waiting| {
            waiting.bytes += event.get().len();
            waiting.events.push_back(event);
            while waiting.bytes > BYTES_MAX && waiting.events.len() > 1 {
                waiting.drop_before(waiting.first + 1);
            }
        });
    }

    /// Waits for the events from number `from` on, and drops the earlier ones. A page that has just
    /// loaded gives no number, and learns at once where to begin.
    ///
    /// The call may be repeated, and one that an unloaded page has left behind takes nothing away.
    pub async fn next(&self, from: Option<u64>) -> Batch {
        let mut changes = self.0.subscribe();
        let start = from.unwrap_or_else(|| changes.borrow().end());
        self.0.send_modify(|waiting| waiting.drop_before(start));
        if from.is_some() {
            // Fails only without a sender, and `self` is one.
            let _ = changes.wait_for(|waiting| waiting.end() != start).await;
        }
        let waiting = changes.borrow();
        Batch {
            events: (waiting.first == start).then(|| waiting.events.iter().cloned().collect()),
            next: waiting.end(),
        }
    }
}

impl Waiting {
    fn end(&self) -> u64 {
        self.first + self.events.len() as u64
    }

    fn drop_before(&mut self, number: u64) {
        while self.first < number
            && let Some(event) = self.events.pop_front()
        {
            self.first += 1;
            self.bytes -= event.get().len();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use super::*;

    async fn next(queue: &EventQueue, from: Option<u64>) -> Value {
        serde_json::to_value(queue.next(from).await).unwrap()
    }

    #[tokio::test]
    async fn a_page_gets_in_order_what_happens_after_it_has_loaded() {
        let queue = EventQueue::default();
        queue.push("view", &"before");
        assert_eq!(next(&queue, None).await, json!({"events": [], "next": 1}));
        queue.push("view", &"</script>");
        queue.push("messages", &2);
        let both = json!({"events": [["view", "</script>"], ["messages", 2]], "next": 3});
        assert_eq!(next(&queue, Some(1)).await, both);
        assert_eq!(next(&queue, Some(1)).await, both, "the answer got lost");
    }

    #[tokio::test]
    async fn a_call_waits_for_an_event_and_leaves_it_for_a_reloaded_page() {
        let queue = EventQueue::default();
        let later = async {
            tokio::time::sleep(Duration::from_millis(1)).await;
            queue.push("view", &1);
        };
        let (old, new, ()) = tokio::join!(next(&queue, Some(0)), next(&queue, Some(0)), later);
        assert_eq!(new, json!({"events": [["view", 1]], "next": 1}));
        assert_eq!(old, new);
    }

    #[tokio::test]
    async fn a_page_that_falls_too_far_behind_is_told_so() {
        let queue = EventQueue::default();
        let large = "x".repeat(BYTES_MAX / 4);
        for _ in 0..5 {
            queue.push("view", &large);
        }
        assert!(queue.0.borrow().bytes <= BYTES_MAX);
        assert_eq!(next(&queue, Some(0)).await["events"], Value::Null);
        assert_eq!(next(&queue, None).await, json!({"events": [], "next": 5}));
        assert_eq!(queue.0.borrow().bytes, 0);
    }
}
