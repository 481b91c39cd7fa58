//! `init`, `rename`, `receipts`, `separate` and `daemon`: the commands about a whole profile.

use std::sync::Arc;

use sealpost_client::rpc::socket_path;
use sealpost_client::{Setup, view};

use crate::arguments::{Daemon, Init, KeyStoreChoice, ReceiptKind};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::Invocation;
use crate::passphrase::KEY_FILE;
use crate::question::Question;
use crate::report::Report;

pub(super) async fn init(cli: &Invocation, init: &Init) -> Result<(), Failure> {
    let setup = cli.setup()?;
    let choice = init.key_store.map(|choice| match choice {
        KeyStoreChoice::Keychain => view::KeyStoreChoice::Keychain,
        KeyStoreChoice::Passphrase => view::KeyStoreChoice::Passphrase,
        KeyStoreChoice::File => view::KeyStoreChoice::File,
    });
    let mut chosen = None;
    sealpost_client::profile::create(&setup, choice, || {
        Ok::<_, Failure>(chosen.insert(KEY_FILE.choose(None)?).clone())
    })?;
    let suggested = setup.suggested_device_name.clone();
    let api = cli.connect(setup, chosen).await?;
    let before = api.profile().await?;
    if choice.is_some_and(|choice| choice != before.key_store) {
        return Err(Failure::new("key-store-chosen", Exit::Profile));
    }
    let name = init
        .name
        .clone()
        .or(before.device_name)
        .unwrap_or(suggested);
    api.set_device_name(view::SetDeviceName { name }).await?;
    cli.output.print(Report::Profile {
        profile: cli.profile.clone(),
        device_name: api.profile().await?.device_name.unwrap_or_default(),
        key_store: match before.key_store {
            view::KeyStoreChoice::Keychain => "keychain",
            view::KeyStoreChoice::Passphrase => "passphrase file",
            view::KeyStoreChoice::File => "key file",
        },
    })
}

/// Creates the profile if there is none, and leaves its name to a backup.
pub(super) fn create_unnamed(cli: &Invocation) -> Result<(), Failure> {
    sealpost_client::profile::create(&cli.setup()?, None, || KEY_FILE.choose(None))
}

pub(super) async fn separate(cli: &Invocation, yes: bool) -> Result<(), Failure> {
    Question::new("separate")
        .confirm(yes, &mut None, cli.output)
        .await?;
    cli.api().await?.separate_device().await?;
    cli.output.print(Report::Separated)
}

pub(super) async fn rename(cli: &Invocation, name: &str) -> Result<(), Failure> {
    let (api, name) = (cli.api().await?, name.to_owned());
    api.rename_device(view::SetDeviceName { name }).await?;
    let name = api.profile().await?.device_name.unwrap_or_default();
    let told = flush_all(cli).await?;
    cli.output.print(Report::DeviceRenamed { name, told })
}

pub(super) async fn receipts(cli: &Invocation, kind: Option<ReceiptKind>) -> Result<(), Failure> {
    let api = cli.api().await?;
    if let Some(kind) = kind {
        let receipts = match kind {
            ReceiptKind::Off => view::ReceiptChoice::Off,
            ReceiptKind::Delivery => view::ReceiptChoice::Delivery,
            ReceiptKind::Read => view::ReceiptChoice::Read,
        };
        api.set_receipts(view::SetReceipts { receipts }).await?;
        flush_all(cli).await?;
    }
    let receipts = api.state().await?.settings.receipts;
    cli.output.print(Report::Receipts { receipts })
}

/// Returns whether the relays have everything that waits in any group.
async fn flush_all(cli: &Invocation) -> Result<bool, Failure> {
    let mut is_flushed = true;
    for group in cli.groups(None).await? {
        is_flushed &= group.flush().await;
    }
    Ok(is_flushed)
}

pub(super) async fn hold(cli: &Invocation, daemon: &Daemon) -> Result<(), Failure> {
    let output = cli.output;
    let setup = Setup {
        relay_host: daemon.relay_host.clone(),
        on_keychain_wait: Arc::new(move |error| {
            output.warn(&error.into(), "daemon-awaits-keychain");
            // Otherwise systemd would end a daemon that has waited for 90 s.
            #[cfg(target_os = "linux")]
            let _ = notify_ready();
        }),
        ..cli.setup()?
    };
    let socket = socket_path(&setup.directory()).display().to_string();
    let api = cli.connect(setup, None).await?;
    // A proxy or a busy port must not keep a service from receiving.
    let standing_in = match daemon.stand_in {
        true => {
            api.set_stand_in(view::SetStandIn {
                group: None,
                on: true,
            })
            .await
        }
        false => Ok(()),
    };
    let state = api.state().await?;
    let relay_failure = standing_in.err().or(state.relay.failure);
    let end = interrupted();
    for error in [state.failure, relay_failure, state.phones.failure]
        .into_iter()
        .flatten()
    {
        let id = if error.is_damage() {
            "rejected"
        } else {
            "plain"
        };
        cli.output.warn(&error.into(), id);
    }
    cli.output.print(Report::DaemonRunning {
        profile: cli.profile.clone(),
        socket,
    })?;
    // If this fails, systemd reports that the start has timed out.
    #[cfg(target_os = "linux")]
    let _ = notify_ready();
    tokio::select! {
        () = end => {}
        () = super::files::auto_save::report_trouble(api, cli.output) => {}
        () = super::approval::suggest(api, cli.output) => {}
    }
    cli.close().await;
    cli.output.print(Report::DaemonStopped)
}

/// Tells systemd that the daemon is serving, so that `systemctl start` returns only then. Does
/// nothing if systemd hasn't asked for it. See `sd_notify(3)`.
#[cfg(target_os = "linux")]
fn notify_ready() -> std::io::Result<()> {
    use std::os::linux::net::SocketAddrExt as _;
    use std::os::unix::ffi::OsStrExt as _;
    use std::os::unix::net::{SocketAddr, UnixDatagram};

    let Some(socket) = std::env::var_os("NOTIFY_SOCKET") else {
        return Ok(());
    };
    let address = match socket.as_bytes().strip_prefix(b"@") {
        Some(name) => SocketAddr::from_abstract_name(name)?,
        None => SocketAddr::from_pathname(&socket)?,
    };
    UnixDatagram::unbound()?.send_to_addr(b"READY=1", &address)?;
    Ok(())
}
