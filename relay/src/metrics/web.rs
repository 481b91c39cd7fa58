//! The metrics of the web endpoint.

use std::sync::Arc;

use axum::http::StatusCode;
use prometheus::IntCounter;

use super::{Gauge, MetricSet, count};

/// The statuses that the endpoint answers with; everything else counts as the last.
const STATUSES: [u16; 16] = [
    101, 200, 201, 204, 400, 401, 403, 404, 405, 409, 413, 421, 429, 503, 507, 500,
];

/// The stats of the web port, however often it is opened.
#[derive(Debug)]
pub(crate) struct WebMetrics {
    pub(crate) set: MetricSet,
    open: Gauge,
    accepted: IntCounter,
    turned_away: IntCounter,
    answers: [IntCounter; STATUSES.len()],
}

impl Default for WebMetrics {
    fn default() -> Self {
        let set = MetricSet::default();
        let counter = |name, help| set.counter(name, &[], help);
        let answers = |status: u16| {
            let help = "Requests on the web port, by response status.";
            set.counter(
                "web_answers_total",
                &[("status", &status.to_string())],
                help,
            )
        };
        Self {
            open: set.gauge("web_connections_open", &[], "Open web connections."),
            accepted: counter("web_connections_total", "Web connections accepted."),
            turned_away: counter(
                "web_connections_turned_away_total",
                "Connections rejected at the connection limit.",
            ),
            answers: STATUSES.map(answers),
            set,
        }
    }
}

impl WebMetrics {
    /// One more connection, open for as long as what this gives lives.
    pub(crate) fn enter(self: &Arc<Self>) -> OpenConnection {
        self.accepted.inc();
        self.open.inc();
        OpenConnection(Arc::clone(self))
    }

    /// A connection that was closed at once, over a cap.
    pub(crate) fn turn_away(&self) {
        self.accepted.inc();
        self.turned_away.inc();
    }

    pub(crate) fn answer(&self, status: StatusCode) {
        let place = STATUSES.iter().position(|known| *known == status.as_u16());
        count(&self.answers, place.unwrap_or(STATUSES.len() - 1));
    }

    /// Connections that are open.
    pub(crate) fn open(&self) -> u64 {
        self.open.get()
    }
}

/// One open connection.
pub(crate) struct OpenConnection(Arc<WebMetrics>);

impl Drop for OpenConnection {
    fn drop(&mut self) {
        self.0.open.dec();
    }
}
