//! The metrics of the receive and push ports.

use prometheus::IntCounter;
use sealpost_protocol::frame::{Frame, Refusal};

use super::{Gauge, MetricSet, count, label_values};

label_values! {
    /// How a connection ended.
    EndingKind {
        Closed = "closed",
        Disconnected = "disconnected",
        Unsupported = "unsupported_version",
        HandshakeDeadline = "handshake_deadline",
        Handshake = "handshake_failed",
        Record = "malformed_record",
        Channel = "channel_failed",
        PushDeadline = "push_session_deadline",
        Idle = "idle",
        Malformed = "malformed_frames",
        TooManySessions = "too_many_sessions",
        TooManyConnections = "too_many_connections",
        UploadStopped = "upload_stopped",
        Store = "store_failed",
        Stopping = "stopping",
    }
}

label_values! {
    /// The response to a push, as a metric label.
    PushResult {
        Acked = "acked",
        TooLarge = "too_large",
        Malformed = "malformed",
        InboxFull = "inbox_full",
        RateLimited = "rate_limited",
        Unavailable = "unavailable",
        InternalError = "internal_error",
    }
}

impl PushResult {
    fn of(answer: &Frame<'_>) -> Self {
        match answer {
            Frame::Error(Refusal::TooLarge) => Self::TooLarge,
            Frame::Error(Refusal::Malformed) => Self::Malformed,
            Frame::Error(Refusal::InboxFull) => Self::InboxFull,
            Frame::Error(Refusal::RateLimited) => Self::RateLimited,
            Frame::Error(Refusal::Unavailable) => Self::Unavailable,
            Frame::Error(Refusal::InternalError) => Self::InternalError,
            _ => Self::Acked,
        }
    }
}

/// The connection metrics of one port. `accepted` equals `open` plus the sum of `closed`.
#[derive(Debug)]
pub(crate) struct PortMetrics {
    open: Gauge,
    accepted: IntCounter,
    closed: [IntCounter; EndingKind::VALUES.len()],
    pub(crate) sessions: IntCounter,
}

impl PortMetrics {
    fn new(set: &MetricSet, name: &str) -> Self {
        let port = ("port", name);
        let closed = |ending| {
            let help = "Closed connections, by port and reason.";
            set.counter(
                "connections_closed_total",
                &[port, ("ending", ending)],
                help,
            )
        };
        Self {
            open: set.gauge("connections_open", &[port], "Open connections, by port."),
            accepted: set.counter(
                "connections_total",
                &[port],
                "Connections accepted, by port.",
            ),
            closed: EndingKind::VALUES.map(closed),
            sessions: set.counter(
                "sessions_total",
                &[("kind", name)],
                "Handshakes that succeeded, by kind of session.",
            ),
        }
    }

    /// Counts a new connection, which is reported as open until [`Self::leave`].
    pub(crate) fn enter(&self) {
        self.accepted.inc();
        self.open.inc();
    }

    pub(crate) fn leave(&self) {
        self.open.dec();
    }

    /// Counts a connection that was closed immediately because the port was at its limit.
    pub(crate) fn turn_away(&self) {
        self.accepted.inc();
        self.close(EndingKind::TooManyConnections);
    }

    pub(crate) fn close(&self, ending: EndingKind) {
        count(&self.closed, ending as usize);
    }
}

#[derive(Debug)]
pub(crate) struct EndpointMetrics {
    pub(crate) set: MetricSet,
    pub(crate) push_port: PortMetrics,
    pub(crate) receive_port: PortMetrics,
    pushes: [IntCounter; PushResult::VALUES.len()],
    pub(crate) unregistered: IntCounter,
    pub(crate) over_quota: IntCounter,
    pub(crate) deliveries: IntCounter,
    pub(crate) delivery_acks: IntCounter,
}

impl Default for EndpointMetrics {
    fn default() -> Self {
        let set = MetricSet::default();
        let counter = |name, help| set.counter(name, &[], help);
        let pushes = |result| {
            let help = "Pushes, by response.";
            set.counter("pushes_total", &[("result", result)], help)
        };
        Self {
            push_port: PortMetrics::new(&set, "push"),
            receive_port: PortMetrics::new(&set, "receive"),
            pushes: PushResult::VALUES.map(pushes),
            unregistered: counter(
                "pushes_unregistered_total",
                "Pushes refused because the recipient is not registered.",
            ),
            over_quota: counter(
                "pushes_over_quota_total",
                "Pushes refused because a token's storage quota is used up.",
            ),
            deliveries: counter("deliveries_total", "Blobs written to devices."),
            delivery_acks: counter("delivery_acks_total", "Blobs acknowledged by devices."),
            set,
        }
    }
}

impl EndpointMetrics {
    /// Counts the response to one push.
    pub(crate) fn answer(&self, answer: &Frame<'_>) {
        count(&self.pushes, PushResult::of(answer) as usize);
    }

    /// Open connections on both ports.
    pub(crate) fn connections(&self) -> u64 {
        let (push, receive) = (&self.push_port.open, &self.receive_port.open);
        push.get().saturating_add(receive.get())
    }
}
