//! Pairs two devices and sends a text from one to the other. `docs/sdk.md` explains each step.
//!
//! Run it with `cargo run --example two_devices`. It starts its own relay on loopback, and keeps
//! everything in a temporary folder.

#![expect(clippy::print_stdout, reason = "an example shows its results")]

use std::path::Path;
use std::sync::Arc;

use sealpost_engine::clock::SystemClock;
use sealpost_engine::core::issue::HandlerError;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::KeyFileStore;
use sealpost_engine::profile::Profile;
use sealpost_engine::{Engine, OpenOptions};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::token::PairingToken;
use sealpost_relay::{Config, Options, Relay, key_file};
use tokio::sync::mpsc;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

#[tokio::main]
async fn main() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let relay = start_relay(folder.path()).await?;
    let address = relay.address("127.0.0.1")?;

    let (_laptop_profile, laptop) = open(folder.path(), "laptop", &address).await?;
    let (_desktop_profile, desktop) = open(folder.path(), "desktop", &address).await?;
    let _laptop_texts = receive(&laptop)?;
    let mut desktop_texts = receive(&desktop)?;
    for engine in [&laptop, &desktop] {
        engine.on_delivery_issue(|issue| println!("delivery issue: {}", issue.code()));
    }

    pair(&laptop, &desktop).await?;
    send_and_confirm(&laptop, "Hello!").await?;
    let text = desktop_texts.recv().await.ok_or("the engine has closed")?;
    println!("The desktop received and confirmed \"{text}\"");

    laptop.close().await;
    desktop.close().await;
    relay.stop().await;
    Ok(())
}

async fn start_relay(folder: &Path) -> Result<Relay> {
    let config = Config {
        store_path: folder.join("relay.db"),
        listen_receive: "127.0.0.1:0".parse()?,
        listen_push: "127.0.0.1:0".parse()?,
        listen_health: None,
        ..Config::default()
    };
    let key = key_file::load_or_create(&folder.join("relay.key"))?;
    let clock = Arc::new(sealpost_relay::SystemClock);
    Ok(Relay::start_with(config, Options::default(), key, clock).await?)
}

async fn open(folder: &Path, name: &str, relay: &RelayAddress) -> Result<(Profile, Engine)> {
    let profile = Profile::open(folder, name)?;
    let key_store = KeyFileStore::open_or_create(&profile.key_file_path())?;
    let options = OpenOptions {
        directory: profile.directory().to_owned(),
        profile_id: profile.id(),
        namespace: Namespace::parse("home")?,
        relay: Some(relay.clone()),
        device_name: name.to_owned(),
        key_store: Arc::new(key_store),
        clock: Arc::new(SystemClock),
        max_payload_bytes: None,
    };
    Ok((profile, Engine::open(options).await?))
}

fn receive(engine: &Engine) -> Result<mpsc::Receiver<String>> {
    let (sender, texts) = mpsc::channel(64);
    engine.on_message(move |message| {
        let sender = sender.clone();
        Box::pin(async move {
            let Some(text) = message.text() else {
                return Ok(());
            };
            let line = format!("{}: {text}", message.from.name.as_str());
            let sent = sender.send(line).await;
            sent.map_err(|_| HandlerError::new("the receiver was dropped"))
        })
    })?;
    Ok(texts)
}

async fn pair(inviter: &Engine, joiner: &Engine) -> Result<()> {
    let token = inviter.start_pairing().await?.to_text();
    joiner.join(PairingToken::parse(&token)?).await?;

    let request = inviter.wait_for_join_request().await?;
    if request.words != joiner.wait_for_words().await? {
        inviter.dismiss(request.id).await?;
        joiner.refuse_words().await?;
        return Err("the pairing words differ".into());
    }

    inviter.admit(request.id).await?;
    joiner.confirm_words().await?;
    Ok(joiner.wait_for_admission().await?)
}

async fn send_and_confirm(engine: &Engine, text: &str) -> Result<()> {
    let id = engine.write_text(text).await?;
    if !engine.wait_for_receipts(id).await? {
        return Err("the text can't be delivered".into());
    }
    Ok(())
}
