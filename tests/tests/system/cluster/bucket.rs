//! A relay whose files are in a bucket.

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::cluster::status;
use sealpost_tests::fixtures::counting_proxy::CountingProxy;
use sealpost_tests::fixtures::mock_bucket::MockBucket;
use sealpost_tests::fixtures::port::free_ports;
use sealpost_tests::fixtures::reverse_proxy::{NGINX_MAIN, certificate_file, nginx};

use super::*;

const ENDPOINT: &str = "TRUESEAL_RELAY_FILES_S3_ENDPOINT";

/// A stopped relay whose bucket is at `port`. Every test starts from this one: without an endpoint
/// and credentials, the S3 client would contact Amazon and the cloud's metadata address.
fn with_bucket(server: &Postgres, port: u16) -> Result<RelayProcess> {
    let mut relay = member(&Postgres::dsn(&[server]), &key(), &FILES_ON)?;
    relay.configure(&[
        ("TRUESEAL_RELAY_FILES_S3_BUCKET", "files"),
        (ENDPOINT, &format!("http://127.0.0.1:{port}")),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", PASSWORD),
    ]);
    Ok(relay)
}

/// Starts the relay, and pairs two devices through it.
fn start_with_devices(relay: &mut RelayProcess) -> Result<[Device; 2]> {
    relay.resume()?;
    let (sender, recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
    pair(&sender, &recipient, "Home", &relay.address()?)?;
    Ok([sender, recipient])
}

/// Waits until `health` fails with `cause`. Balancers and container engines must keep the relay.
fn expect_fault(relay: &RelayProcess, cause: &str) -> Result<()> {
    let health = || run(relay, &["health"]);
    wait_until(cause, || health().err().filter(|text| text.contains(cause)))
        .with_context(|| format!("{:?}", health()))?;
    ensure!(["/readyz", "/healthz"].map(|path| status(relay, path)) == [Some(200); 2]);
    ensure!(run(relay, &["health", "--ignore-files"]).is_ok());
    ensure!(!relay.log()?.contains(PASSWORD));
    Ok(())
}

/// Sends a file and a text while the bucket fails with `cause`. The file arrives after `repair`.
fn send_through_outage<T>(
    relay: &RelayProcess,
    [sender, recipient]: &[Device; 2],
    cause: &str,
    repair: impl FnOnce() -> Result<T>,
) -> Result<()> {
    let (source, inbox) = (sender.folder().join("photo"), tempfile::tempdir()?);
    write_random(&source, 3 << 20)?;
    let mut sending =
        sender.start(&["send", "--file", &source.to_string_lossy(), "--wait", "600"])?;
    let has_cause = |notes: &String| notes.contains("its file storage isn't working");
    wait_until("the cause", || sending.logged().ok().filter(has_cause))?;
    expect_fault(relay, cause)?;
    ensure!(relay.log()?.contains("file storage failed"));
    let listed = &sender.run_well(&["files"])?[0];
    ensure!(
        listed["wait"] == "relay" && listed["failure"].is_null(),
        "{listed}"
    );
    let mut receiving = recipient.start(&["tail", "--save-to", &inbox.path().to_string_lossy()])?;
    sender.run_well(&["send", "hello"])?;
    while receiving.wait_for("message")?["text"] != "hello" {}

    let _repaired = repair()?;
    ensure!(sending.wait()?.success(), "{:?}", sending.error()?);
    let target = inbox.path().join("photo");
    wait_until("the file", || target.exists().then_some(()))?;
    ensure!(digest(&target)? == digest(&source)?, "the file differs");
    Ok(())
}

#[test]
fn outage_is_named_and_stops_files_only() -> Result<()> {
    let (server, bucket) = (Postgres::start()?, MockBucket::start()?);
    let mut relay = with_bucket(&server, bucket.port)?;
    let devices = start_with_devices(&mut relay)?;
    bucket.set_fault(Some(("PUT", 500, "InternalError")));
    send_through_outage(&relay, &devices, "answers with an error", || {
        bucket.set_fault(None);
        Ok(())
    })?;
    ensure!(run(&relay, &["health"]).is_ok());
    Ok(())
}

#[test]
#[ignore = "scripts/test-cluster runs it with its bucket"]
fn waiting_file_arrives_when_the_bucket_is_back() -> Result<()> {
    let (server, [port]) = (Postgres::start()?, free_ports()?);
    let endpoint = std::env::var("SEALPOST_TEST_BUCKET")?;
    let real_port = endpoint.rsplit(':').next().unwrap().parse()?;
    let mut relay = with_bucket(&server, real_port)?;
    relay.resume()?;
    expect_fault(&relay, "refuses the credentials")?;

    relay = with_bucket(&server, port)?;
    relay.configure(&[("AWS_SECRET_ACCESS_KEY", "test-secret")]);
    let devices = start_with_devices(&mut relay)?;
    send_through_outage(&relay, &devices, "can't be reached", || {
        Ok(CountingProxy::start_on(port, real_port)?)
    })
}

#[test]
#[ignore = "slow"]
fn idle_relay_notices_each_fault_and_its_end() -> Result<()> {
    let (server, bucket) = (Postgres::start()?, MockBucket::start()?);
    let mut relay = with_bucket(&server, bucket.port)?;
    relay.configure(&[("TRUESEAL_RELAY_REAP_INTERVAL", "100ms")]);
    relay.resume()?;
    for (fault, cause) in [
        (("PUT", 403, "AccessDenied"), "permission to put"),
        (("GET", 403, "AccessDenied"), "permission to get"),
        (("LIST", 403, "AccessDenied"), "permission to list"),
        (("DELETE", 403, "AccessDenied"), "permission to delete"),
        (("GET", 404, "NoSuchBucket"), "doesn't exist"),
        (
            ("PUT", 403, "SignatureDoesNotMatch"),
            "refuses the credentials",
        ),
        (("PUT", 301, "PermanentRedirect"), "another region"),
        (("PUT", 403, "RequestTimeTooSkewed"), "clock"),
    ] {
        bucket.set_fault(Some(fault));
        expect_fault(&relay, cause)?;
    }
    // As when another relay has deleted the probe.
    bucket.set_fault(Some(("DELETE", 404, "NoSuchKey")));
    wait_until("the recovery", || run(&relay, &["health"]).ok())?;
    drop(bucket);
    expect_fault(&relay, "can't be reached")
}

#[test]
#[ignore = "slow"]
fn expired_chunks_are_deleted_even_if_a_record_is_damaged() -> Result<()> {
    let (server, bucket) = (Postgres::start()?, MockBucket::start()?);
    let mut relay = with_bucket(&server, bucket.port)?;
    let [sender, _] = start_with_devices(&mut relay)?;
    let file = sender.folder().join("photo");
    write_random(&file, 2 << 20)?;
    sender.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])?;
    ensure!(bucket.objects() >= 2);
    relay.stop()?;
    server.relay_sql("UPDATE transfers SET record = 'damaged', due_ms = 0")?;
    relay.resume()?;
    wait_until("the deletion", || (bucket.objects() == 0).then_some(()))
}

#[test]
#[ignore = "slow"]
fn ignored_and_invalid_variables_are_named() -> Result<()> {
    let (server, bucket, other) = (
        Postgres::start()?,
        MockBucket::start()?,
        MockBucket::start()?,
    );
    for (name, value) in [
        ("AWS_CA_BUNDLE", "absent.pem"),
        ("AWS_UNSIGNED_PAYLOAD", "perhaps"),
        ("AWS_ACCESS_KEY_ID", "test\n"),
    ] {
        let mut relay = with_bucket(&server, bucket.port)?;
        relay.configure(&[(name, value)]);
        for command in ["check-config", "run"] {
            expect_refusal(&relay, &[command], &format!("{name} "))?;
        }
    }
    other.set_fault(Some(("PUT", 404, "NoSuchBucket")));
    let mut relay = with_bucket(&server, bucket.port)?;
    relay.configure(&[(
        "AWS_ENDPOINT_URL_S3",
        &format!("http://127.0.0.1:{}", other.port),
    )]);
    relay.resume()?;
    ensure!(relay.log()?.contains("AWS_ENDPOINT_URL_S3 is ignored"));
    ensure!(run(&relay, &["health"]).is_ok());
    Ok(())
}

#[test]
#[ignore = "slow"]
fn private_certificate_needs_its_ca_bundle() -> Result<()> {
    let (server, bucket, [port]) = (Postgres::start()?, MockBucket::start()?, free_ports()?);
    let [certificate, key] = ["cert.pem", "key.pem"].map(certificate_file);
    let site = format!(
        "server {{ listen 127.0.0.1:{port} ssl; ssl_certificate {certificate:?};
            ssl_certificate_key {key:?}; location / {{ proxy_pass http://127.0.0.1:{}; }} }}",
        bucket.port
    );
    let mut relay = with_bucket(&server, port)?;
    std::fs::write(relay.folder().join("main"), NGINX_MAIN)?;
    std::fs::write(relay.folder().join("site"), site)?;
    let _nginx = OwnedProcess::start("nginx", nginx().current_dir(relay.folder()))?;
    wait_until("nginx", || {
        std::net::TcpStream::connect(("127.0.0.1", port)).ok()
    })?;
    relay.configure(&[(ENDPOINT, &format!("https://127.0.0.1:{port}"))]);
    relay.resume()?;
    expect_fault(&relay, "TLS handshake")?;
    ensure!(
        relay
            .log()?
            .contains("Warning: file storage isn't working, because the TLS")
    );
    relay.stop()?;
    relay.configure(&[("AWS_CA_BUNDLE", &certificate.to_string_lossy())]);
    relay.resume()?;
    ensure!(run(&relay, &["health"]).is_ok(), "{}", relay.log()?);
    Ok(())
}
