//! Timeouts and limits of the relay sessions and of the HTTP and WebSocket clients. Those that are
//! part of the protocol are in `sealpost_protocol::limit`.

use std::time::Duration;

use sealpost_protocol::limit::{
    HANDSHAKE_MS, HEARTBEAT_INTERVAL_MS, PUSH_SESSION_MS, RECEIVE_IDLE_MS,
};

/// How many addresses of a host are tried.
pub(crate) const DIAL_ADDRESSES_MAX: usize = 16;

/// The jitter of a reconnect delay, in per cent in either direction.
pub(crate) const JITTER_PERCENT: u64 = 20;

/// How many delivered frames may wait for the actor.
pub(crate) const QUEUE_FRAMES_MAX: usize = 256;

/// How many bytes of delivered frames may wait for the actor. Their plaintext takes as much again.
pub(crate) const QUEUE_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The timeout for a whole probe of a relay, including DNS. It is short because a user is waiting.
pub(crate) fn probe_timeout() -> Duration {
    crate::net::with_allowance(Duration::from_secs(5))
}

/// How long a relay may stay silent after a liveness probe, before its session is ended.
pub(crate) fn liveness_timeout() -> Duration {
    crate::net::with_allowance(Duration::from_secs(3))
}

/// How long a transfer tries one relay before it also tries the next.
pub(crate) fn relay_stagger() -> Duration {
    crate::net::with_allowance(Duration::from_secs(2))
}

/// A transfer that has received nothing for this long checks whether another relay would serve it.
/// During an upload, a relay sends something every two seconds.
pub(crate) const TRANSFER_QUIET: Duration = Duration::from_millis(2_500);

/// How long a transfer waits to look for a better relay again, after it has found none.
pub(crate) const TRANSFER_RECHECK: Duration = Duration::from_secs(5);

/// How long a probe's session stays open for an upload. It is far below the relay's deadline.
pub(crate) const SPARE_SESSION_LIFE: Duration = Duration::from_secs(3);

/// The extra time that a connection gets through a proxy. Tor needs it to build a circuit.
pub(crate) const PROXY_ALLOWANCE: Duration = Duration::from_secs(20);

/// How long the preferred transport (TCP or WebSocket) is tried before the other one starts too.
pub(crate) const FALLBACK_DELAY: Duration = Duration::from_secs(1);

/// How long the other transport gets after the preferred one has failed.
pub(crate) const FALLBACK_TIMEOUT: Duration = Duration::from_secs(3);

/// A download whose chunk has been arriving for this long no longer counts as waiting. A faster
/// chunk has to be written first, so that the status doesn't flicker while the disk is full.
pub(crate) const SLOW_CHUNK_DELAY: Duration = Duration::from_secs(1);

/// How long closing waits to notify the relay that a transfer is released or withdrawn. Otherwise a
/// command that saves a file would exit before the relay can free its space.
pub(crate) const LAST_REQUEST_GRACE: Duration = Duration::from_secs(1);

/// How long closing waits for the files of deleted messages to be removed. A running send can hold
/// that up.
pub(crate) const CLEANUP_GRACE: Duration = Duration::from_secs(5);

/// How long a stopping transfer waits for a call to the drive that it saves on.
pub(crate) const DRIVE_STOP_GRACE: Duration = Duration::from_secs(3);

/// The delay before a new connection first checks whether its route has changed. After that, it
/// checks whenever the network monitor reports a change.
pub(crate) const ROUTE_CHECK_FIRST: Duration = Duration::from_secs(5);

/// How often a connection checks its route anyway, because the monitor can miss a routing change.
pub(crate) const ROUTE_CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// The timeout for connecting to a web port, including DNS and the TLS handshake.
pub(crate) const HTTP_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The timeout for an HTTP request and its whole response, and for sending WebSocket text frames.
pub(crate) const HTTP_REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The largest HTTP response body. It fits a JSON page of maximum-size link envelopes in base64.
pub(crate) const HTTP_RESPONSE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// How many idle connections the HTTP client keeps per pool.
pub(crate) const HTTP_IDLE_CONNECTIONS_MAX: usize = 4;

/// The timeout for a notification's request and the head of its response, once connected.
pub(crate) const POST_TIMEOUT: Duration = Duration::from_secs(10);

/// The size of the buffer for the head of a push service's response.
pub(crate) const POST_HEAD_BYTES_MAX: usize = 32 * 1024;

/// How much of the body of a push service's refusal is read.
pub(crate) const POST_BODY_BYTES_MAX: usize = 1_024;

/// How long that body may take.
pub(crate) const POST_BODY_TIMEOUT: Duration = Duration::from_secs(1);

/// The longest pause that a push service may ask for.
pub(crate) const POST_RETRY_AFTER_MAX_MS: u64 = 24 * 60 * 60 * 1_000;

/// How long to wait when sending a WebSocket close frame, or for the server's.
pub(crate) const WEBSOCKET_CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// How long the two sides of a wormhole try to connect for a file transfer, as in other clients.
pub(crate) const TRANSIT_CONNECT_TIMEOUT: Duration = Duration::from_secs(60);

/// The head start of direct connections over transit relays.
pub(crate) const TRANSIT_RELAY_DELAY: Duration = Duration::from_secs(2);

/// How long an incoming transit connection may take for its handshake.
pub(crate) const TRANSIT_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// How many incoming transit connections each listener serves at once.
pub(crate) const TRANSIT_HANDSHAKES_MAX: usize = 4;

/// The delay after a failed `accept`, which would otherwise spin without free file descriptors.
pub(crate) const TRANSIT_ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// How long reading or writing one transit record may take.
pub(crate) const TRANSIT_IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// How long the sender waits for the acknowledgement, before which the recipient unpacks and syncs.
pub(crate) const TRANSIT_ACK_TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// How long the sender of an empty file waits for the acknowledgement before it sends a record.
pub(crate) const TRANSIT_EMPTY_DELAY: Duration = Duration::from_secs(2);

/// How long the recipient waits for the sender to close after the acknowledgement.
pub(crate) const TRANSIT_LINGER: Duration = Duration::from_secs(1);

/// The timeouts and intervals of relay sessions. They are fields so that tests can shorten them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing {
    /// The timeout for resolving a host and connecting, across all of its addresses.
    pub(crate) dial: Duration,
    /// The delay before the host's next address is tried in parallel with the earlier ones.
    pub(crate) dial_stagger: Duration,
    pub(crate) handshake: Duration,
    /// The interval between heartbeats in a Receive Session.
    pub(crate) heartbeat: Duration,
    /// The idle timeout: a session fails if a read or a write is stuck for this long.
    pub(crate) idle_timeout: Duration,
    /// The initial delay of the reconnect backoff.
    pub(crate) reconnect_first: Duration,
    /// The maximum delay of the reconnect backoff.
    pub(crate) reconnect_max: Duration,
    /// The maximum delay after a failure that a retry is unlikely to fix: a wrong key, an
    /// unsupported version or a server that isn't a relay.
    pub(crate) reconnect_persistent_max: Duration,
    /// A session that lasts this long resets the reconnect backoff.
    pub(crate) stable_after: Duration,
    /// No push is started in a Push Session older than this; the relay ends it soon.
    pub(crate) push_start: Duration,
    /// The maximum lifetime of a Push Session, which the relay enforces too.
    pub(crate) push_session: Duration,
    /// How long an idle Push Session stays open. The next message to a recipient is pushed only
    /// after the relay has stored the previous one, so it often follows right after an answer.
    pub(crate) push_linger: Duration,
}

impl Timing {
    /// The timing for a relay on another member's computer, which is often off for hours. The
    /// search on the local network ends the longer backoff when that computer returns.
    pub(crate) fn for_member_relay() -> Self {
        let usual = Self::default();
        Self {
            reconnect_max: usual.reconnect_persistent_max,
            ..usual
        }
    }
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            dial: Duration::from_secs(10),
            dial_stagger: Duration::from_millis(250),
            handshake: Duration::from_millis(HANDSHAKE_MS),
            heartbeat: Duration::from_millis(HEARTBEAT_INTERVAL_MS),
            idle_timeout: Duration::from_millis(RECEIVE_IDLE_MS),
            reconnect_first: Duration::from_secs(1),
            reconnect_max: Duration::from_secs(30),
            reconnect_persistent_max: Duration::from_secs(300),
            stable_after: Duration::from_secs(60),
            push_start: Duration::from_secs(20),
            push_session: Duration::from_millis(PUSH_SESSION_MS),
            push_linger: Duration::from_secs(1),
        }
    }
}
