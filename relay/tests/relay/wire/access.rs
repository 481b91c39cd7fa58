//! The commands that manage access, against a running relay program.

use std::path::Path;
use std::process::Output;

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_protocol::token::{PairingSecret, PairingToken};
use sealpost_relay::store::Operator;
use sealpost_relay::{Clock as _, SystemClock};
use sealpost_testkit::wait::until;

use super::program::{Running, command, fail, run_command, succeed};
use crate::peer::client::{Said, Session, device};

const UNAVAILABLE: Said = Said::Error(Refusal::Unavailable);

fn run(folder: &Path, line: &str) -> Output {
    let mut command = command(folder);
    command.args(line.split(' ')).args(["--data-dir", "data"]);
    command.output().unwrap()
}

fn relay_key(folder: &Path) -> NoisePublic {
    sealpost_relay::key_file::load(&folder.join("data/keypair.hex"))
        .unwrap()
        .public()
}

async fn push(folder: &Path, relay: &Running, to: NoisePublic) -> Said {
    let session = Session::push_to(relay.push_port, relay_key(folder)).await;
    session.unwrap().store(to, b"text").await
}

#[tokio::test]
async fn tokens_and_devices_take_effect_in_a_running_relay() {
    let directory = tempfile::tempdir().unwrap();
    let folder = directory.path();
    let relay = Running::start(run_command(folder).env("TRUESEAL_RELAY_ACCESS", "private"));
    assert!(
        relay.banner.contains("sealpost-relay token new"),
        "{}",
        relay.banner
    );
    let token = succeed(run(folder, "token new home --devices 1 --bytes 2MiB"));
    assert_eq!(token, AccessToken::parse(&token).unwrap().to_text() + "\n");
    let keys = DeviceSecrets::generate(&mut sealpost_testkit::system_rng()).keys();
    assert_eq!(push(folder, &relay, keys.noise).await, UNAVAILABLE);
    let invitation = PairingToken::new(keys, PairingSecret::from_bytes([1; 32])).to_text();
    succeed(run(folder, &format!("device add home {invitation}")));
    assert_eq!(push(folder, &relay, keys.noise).await, Said::Ack);
    let listed = succeed(run(folder, "token list"));
    assert_eq!(
        listed,
        "NAME  DEVICES  STORAGE\nhome  1 / 1    260 B / 2.0 MiB\n"
    );
    let [hex, other] = [keys.noise, device(1).public()].map(|key| hex::encode(key.as_bytes()));
    assert_eq!(
        succeed(run(folder, "device list")),
        format!("{hex}  home\n")
    );
    let member_id = keys.signing.member_id();
    for (line, cause) in [
        (format!("device add home {other}"), "quota"),
        (format!("device add work {other}"), "no such token"),
        (format!("device add home {hex}0"), "64 hex digits"),
        (format!("device remove {other}"), "not registered"),
        ("token new home".to_owned(), "already"),
        ("token new \u{200b}".to_owned(), "visible"),
        ("token revoke work".to_owned(), "no such token"),
    ] {
        assert!(fail(run(folder, &line)).contains(cause), "{line}");
    }
    let mut by_id = command(folder);
    by_id.args([
        "device",
        "add",
        "--data-dir",
        "data",
        "home",
        "--",
        member_id.as_str(),
    ]);
    assert!(fail(by_id.output().unwrap()).contains("Member ID"));
    succeed(run(folder, &format!("device remove {hex}")));
    assert_eq!(push(folder, &relay, keys.noise).await, UNAVAILABLE);
    succeed(run(folder, &format!("device add home {hex}")));
    succeed(run(folder, "token revoke home"));
    assert_eq!(push(folder, &relay, keys.noise).await, UNAVAILABLE);
}

#[tokio::test]
async fn make_private_cuts_off_no_device_silently() {
    let directory = tempfile::tempdir().unwrap();
    let folder = directory.path();
    let relay = Running::start(&mut run_command(folder));
    assert!(
        relay.banner.contains("sealpost-relay make-private"),
        "{}",
        relay.banner
    );
    let (known, stranger) = (device(1), device(2).public());
    let _session = Session::receive_from(relay.receive_port, relay_key(folder), &known).await;
    let operator = Operator::open(&folder.join("data/inbox.db")).unwrap();
    let seen = || operator.unregistered_keys(SystemClock.now_ms()).unwrap();
    until("the device is recorded", || !seen().is_empty()).await;
    let error = fail(run(folder, "make-private"));
    assert!(
        error.contains("1 device ") && error.contains("--keep-devices"),
        "{error}"
    );
    assert_eq!(push(folder, &relay, stranger).await, Said::Ack);
    succeed(run(folder, "make-private --drop-devices"));
    assert_eq!(push(folder, &relay, known.public()).await, UNAVAILABLE);
    assert!(succeed(run(folder, "make-private --keep-devices")).contains("'kept-1'"));
    assert_eq!(push(folder, &relay, known.public()).await, Said::Ack);
    assert_eq!(push(folder, &relay, stranger).await, UNAVAILABLE);
    succeed(run(folder, "token revoke kept-1"));
    assert_eq!(seen(), [], "a revoked device is not offered again");
    succeed(run(folder, "make-open"));
    assert_eq!(push(folder, &relay, stranger).await, Said::Ack);
}

#[test]
fn configuration_and_unusable_stores_are_explained() {
    let directory = tempfile::tempdir().unwrap();
    let folder = directory.path();
    let configure = |mode: &str| {
        std::fs::write(
            folder.join("relay.toml"),
            format!("[relay]\naccess = {mode:?}\n"),
        )
        .unwrap();
    };
    configure("closed");
    assert!(fail(run(folder, "check-config")).contains("open or private is expected"));
    configure("open");
    assert!(succeed(run(folder, "check-config")).contains("\naccess = \"open\"\n"));
    assert!(fail(run(folder, "make-private")).contains("overrides"));
    assert!(fail(run(folder, "token list")).contains("There is no store"));
    assert_eq!(
        run(folder, "token new a --bytes lots").status.code(),
        Some(2)
    );
    assert!(!folder.join("data").exists());
    std::fs::create_dir(folder.join("data")).unwrap();
    std::fs::write(folder.join("data/inbox.db"), "a letter").unwrap();
    assert!(fail(run(folder, "token new a")).contains("not a relay store"));
}

/// The first fixture is the store of release 0.1.
#[test]
fn older_stores_keep_their_blobs_and_tokens_and_stay_open() {
    for (fixture, old_version, tokens) in [
        ("../tests/kept_data/0.1.0/relay/inbox.db", 4, 0),
        ("tests/data/store-5.db", 5, 1),
    ] {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("inbox.db");
        std::fs::copy(Path::new(env!("CARGO_MANIFEST_DIR")).join(fixture), &path).unwrap();
        let read = || -> (u32, String) {
            let sql =
                "SELECT store_version, (SELECT group_concat(hex(envelope)) FROM blobs) FROM meta";
            let store = rusqlite::Connection::open(&path).unwrap();
            store.query_row(sql, [], |row| row.try_into()).unwrap()
        };
        let (version, blobs) = read();
        assert_eq!(version, old_version);
        let operator = Operator::open(&path).unwrap();
        assert_eq!(operator.is_private(), Ok(false));
        assert_eq!(operator.tokens().unwrap().len(), tokens);
        assert_eq!(read(), (7, blobs));
    }
}
