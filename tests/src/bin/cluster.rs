//! `make cluster`: PostgreSQL with a standby, three relays and HAProxy on loopback, until Ctrl+C.
//! Nothing is kept afterwards.

use std::process::ExitCode;

use sealpost_tests::fixtures::cluster::Cluster;
use sealpost_tests::fixtures::relay_process::FILES_ON;
use sealpost_tests::fixtures::terminal::{conclude, say};
use tokio::signal::unix::{SignalKind, signal};

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    conclude("cluster", run().await, |_| true)
}

async fn run() -> anyhow::Result<&'static str> {
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let cluster = Cluster::start(&FILES_ON)?;
    say("The cluster is running.");
    say(&format!("  Address:  {}", cluster.address.to_text()));
    say(&format!("  Web port: {}", cluster.web_url));
    for (number, relay) in (1..).zip(&cluster.relays) {
        let (process, health) = (relay.id().unwrap_or_default(), relay.ports()[2]);
        let log = relay.folder().join("log");
        say(&format!(
            "  Relay {number}:  process {process}, http://127.0.0.1:{health}/metrics, {}",
            log.display()
        ));
    }
    say("Stop it with Ctrl+C, which deletes its data.");
    tokio::select! {
        _ = interrupt.recv() => {}
        _ = terminate.recv() => {}
    }
    Ok("Stopped.")
}
