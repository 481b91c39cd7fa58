//! `relay run`: the stand-alone relay's library in this process.
//!
//! The relay keeps its key and its store in the profile's folder, and needs neither the profile's
//! keys nor its lock: a device and its relay can run side by side.

use std::path::Path;
use std::sync::Arc;

use sealpost_client::{Error, KEY_FILE, STORE_FILE, authority};
use sealpost_relay::{
    Config, Options, Relay, SystemClock, TlsFiles, WebConfig, everywhere, key_file,
};
use serde_json::json;

use crate::arguments::RelayRun;
use crate::failure::Failure;
use crate::interrupt::interrupted;
use crate::invocation::Invocation;
use crate::output::Output;
use crate::report::Report;

/// The folder of the relay in that of the profile, as in the app.
const FOLDER: &str = "relay";

pub(super) async fn run(cli: &Invocation, run: &RelayRun) -> Result<(), Failure> {
    let (setup, output, end) = (cli.setup()?, cli.output, interrupted());
    let relay = start(
        &setup.directory().join(FOLDER),
        run,
        setup.announces,
        output,
    )
    .await?;
    let host = run
        .host
        .clone()
        .unwrap_or_else(sealpost_client::profile::host_name);
    let scheme = run.tls_cert.as_ref().map_or("http", |_| "https");
    let address = match relay.address(&host) {
        Ok(address) => address.to_text(),
        Err(error) => {
            relay.stop().await;
            return Err(Error::from(error).into());
        }
    };
    let ports = relay.ports();
    let running = output.print(Report::RelayRunning {
        address,
        receive_port: ports.receive,
        push_port: ports.push,
        health_port: ports.health,
        web_port: ports.web,
        web_url: ports
            .web
            .map(|port| format!("{scheme}://{}", authority(&host, port))),
    });
    if running.is_ok() {
        end.await;
    }
    relay.stop().await;
    running.and_then(|()| output.print(Report::RelayStopped))
}

async fn start(
    folder: &Path,
    run: &RelayRun,
    announces: bool,
    output: Output,
) -> Result<Relay, Failure> {
    let path = folder.join(KEY_FILE);
    let is_new = !path.exists();
    let key = key_file::load_or_create(&path).map_err(Error::from)?;
    if is_new {
        output.note(
            "relay-key-created",
            &json!({ "path": path.display().to_string() }),
        );
    }
    let files = run.tls_cert.clone().zip(run.tls_key.clone());
    let tls = files.map(|(cert, key)| TlsFiles { cert, key });
    let config = Config {
        store_path: folder.join(STORE_FILE),
        listen_receive: everywhere(run.receive_port),
        listen_push: everywhere(run.push_port),
        listen_health: run.health_port.map(everywhere),
        web: run.web_port.map(|port| WebConfig {
            page: run.web_page || tls.is_some(),
            tls,
            ..WebConfig::server(everywhere(port))
        }),
        announce: run.announce && announces,
        announce_name: run.announce_name.clone(),
        ..Config::default()
    };
    let mut options = Options::default();
    options.files.bytes_max = run.files_max_bytes;
    Relay::start_with(config, options, key, Arc::new(SystemClock))
        .await
        .map_err(|error| Failure::from(Error::from(error)).with("standalone", true))
}
