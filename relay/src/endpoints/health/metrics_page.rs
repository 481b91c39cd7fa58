//! The body of `/metrics`: the counters of every part, and the gauges that are read on request.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use crate::backend::Inboxes;
use crate::config::AccessMode;
use crate::endpoints::mailboxes::Mailboxes;
use crate::endpoints::native::NativeEndpoint;
use crate::metrics::{self, MetricSet, StoreMetrics, TransitMetrics, WebMetrics};
use crate::os::folder::beside;
use crate::store::{SpoolFolder, WormholeStore};

/// Where the stats of a page come from.
pub(crate) struct Source {
    pub(crate) endpoint: Arc<NativeEndpoint>,
    pub(crate) store: Arc<dyn Inboxes>,
    pub(crate) mailboxes: Mailboxes,
    pub(crate) wormholes: Arc<dyn WormholeStore>,
    pub(crate) web: Arc<WebMetrics>,
    pub(crate) transit: Arc<TransitMetrics>,
    pub(crate) commits: Arc<StoreMetrics>,
    /// `None` in a cluster.
    pub(crate) store_path: Option<PathBuf>,
    pub(crate) started_at_ms: u64,
}

impl Source {
    /// The current page. Blocks on the file system.
    pub(super) fn page(&self) -> prometheus::Result<String> {
        let sampled = MetricSet::default();
        self.sample_process(&sampled);
        self.sample_inboxes(&sampled);
        self.sample_mailboxes(&sampled);
        self.sample_transfers(&sampled);
        self.sample_store_files(&sampled);
        metrics::encode(&[
            &sampled,
            &self.endpoint.metrics().set,
            &self.web.set,
            &self.transit.set,
            &self.commits.set,
        ])
    }

    fn sample_process(&self, set: &MetricSet) {
        let version = [("version", env!("CARGO_PKG_VERSION"))];
        let help = "Always 1; the label is the version.";
        set.gauge("build_info", &version, help).set(1);
        let started = Duration::from_millis(self.started_at_ms).as_secs_f64();
        let help = "When the relay started, in Unix seconds.";
        set.float_gauge("start_time_seconds", help).set(started);
    }

    fn sample_inboxes(&self, set: &MetricSet) {
        let gauge = |name, value, help| set.gauge(name, &[], help).set(value);
        let (stats, capacity) = (self.store.sums(), self.store.capacity());
        gauge("stored_blobs", stats.blobs, "Blobs that wait.");
        gauge("stored_bytes", stats.bytes, "Bytes of waiting blobs.");
        gauge("stored_inboxes", stats.inboxes, "Inboxes with blobs.");
        let (is_full, full) = (capacity.is_full.into(), capacity.full_inboxes);
        gauge("full", is_full, "1 if the store or its disk is full.");
        gauge("full_inboxes", full, "Inboxes at their limit.");
        let is_private = (self.endpoint.access().mode() == AccessMode::Private).into();
        gauge("private", is_private, "1 if devices must be registered.");
        let sessions = self.endpoint.receive_sessions();
        gauge("receive_sessions_open", sessions, "Open Receive Sessions.");
    }

    fn sample_mailboxes(&self, set: &MetricSet) {
        let gauge = |name, value, help| set.gauge(name, &[], help).set(value);
        let (links, watches) = self.mailboxes.stats();
        gauge("mailboxes", links.mailboxes, "Mailboxes of links.");
        gauge("mailbox_envelopes", links.envelopes, "Link envelopes.");
        gauge("mailbox_bytes", links.bytes, "Bytes of link envelopes.");
        gauge("watches_open", watches, "Watches of link mailboxes.");
        let (stats, openings) = self.wormholes.stats();
        gauge("wormhole_mailboxes", stats.mailboxes, "Wormhole mailboxes.");
        gauge("wormhole_messages", stats.messages, "Wormhole messages.");
        gauge("wormhole_bytes", stats.bytes, "Bytes of wormhole messages.");
        gauge("wormhole_openings", openings, "Connections with a mailbox.");
    }

    fn sample_transfers(&self, set: &MetricSet) {
        let gauge = |name, value, help| set.gauge(name, &[], help).set(value);
        let counter = |name, value, help| set.counter(name, &[], help).inc_by(value);
        let (quota, stats) = (self.endpoint.file_quota(), self.endpoint.file_stats());
        gauge("file_quota_bytes", quota, "File quota; 0 if files are off.");
        gauge("file_reserved_bytes", stats.bytes, "File quota in use.");
        gauge("file_transfers", stats.transfers, "Stored transfers.");
        gauge("file_sessions_open", stats.sessions, "Open file sessions.");
        let (received, sent) = (stats.received_bytes, stats.sent_bytes);
        counter("file_received_bytes_total", received, "Uploaded bytes.");
        counter("file_sent_bytes_total", sent, "Downloaded bytes.");
        let help = "Uploads refused or stopped for lack of space.";
        counter("file_refusals_total", stats.refused, help);
        let help = "Transfers that expired or were abandoned.";
        counter("file_expired_total", stats.expired, help);
        let help = "Storage errors other than a full disk.";
        counter("file_failures_total", stats.failures, help);
    }

    fn sample_store_files(&self, set: &MetricSet) {
        let gauge = |file, bytes| {
            let help = "Size of the store's files.";
            set.gauge("store_file_bytes", &[("file", file)], help)
                .set(bytes);
        };
        let size = |path: &Path| std::fs::metadata(path).map_or(0, |metadata| metadata.len());
        let (database, log) = self.store_path.as_ref().map_or((0, 0), |path| {
            let spool = SpoolFolder::beside(path).bytes();
            (size(path) + spool, size(&beside(path, "-wal")))
        });
        gauge("database", database);
        gauge("log", log);
    }
}
