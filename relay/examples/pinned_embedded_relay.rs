//! Runs a relay inside another program, until Ctrl+C.
//!
//! Run it with `cargo run --example embedded_relay FOLDER`. The folder keeps the relay's key and the
//! messages that wait. It prints the address to give to `sealpost group new NAME --relay`.

#![expect(clippy::print_stdout, reason = "an example shows its results")]

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_relay::{Config, FilesConfig, Options, Relay, SystemClock, key_file};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let folder = std::env::args_os().nth(1).map(PathBuf::from);
    let folder = folder.ok_or("usage: embedded_relay FOLDER")?;
    std::fs::create_dir_all(&folder)?;

    // Port 0 picks a free port. The ports are part of the address, so a relay that devices must find
    // again needs fixed ones. `Config::default()` has the usual ports, on all interfaces.
    let config = Config {
        store_path: folder.join("relay.db"),
        listen_receive: "127.0.0.1:0".parse()?,
        listen_push: "127.0.0.1:0".parse()?,
        listen_health: None,
        ..Config::default()
    };
    // A relay without access tokens carries files only if it is given a quota.
    let mut options = Options::default();
    options.files = FilesConfig::bundled();
    let key = key_file::load_or_create(&folder.join("relay.key"))?;

    let relay = Relay::start_with(config, options, key, Arc::new(SystemClock)).await?;
    println!("{}", relay.address("127.0.0.1")?.to_text());

    tokio::signal::ctrl_c().await?;
    relay.stop().await;
    Ok(())
}
