//! What a relay checks before it joins a cluster.

use std::process::Command;

use sealpost_tests::fixtures::cluster::wait_for_readiness;

use super::*;

#[test]
#[ignore = "slow"]
fn each_wrong_setup_is_named_without_the_password() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let dsn = Postgres::dsn(&[&server]);
    server.relay_sql(
        "CREATE SCHEMA locked; GRANT USAGE ON SCHEMA locked TO relay;
         CREATE SCHEMA taken AUTHORIZATION relay; CREATE TABLE taken.devices ()",
    )?;
    let in_schema = |name: &str| format!("{dsn}?options=-csearch_path%3D{name}");
    for (dsn, expected) in [
        (dsn.replace("7@", "7x@"), "refuses the user or the password"),
        (
            dsn.replace(&format!(":{PASSWORD}"), ""),
            "refuses the user or the password",
        ),
        (format!("{dsn}-{PASSWORD}"), "no database of that name"),
        (format!("{dsn}?sslmode=require"), "offers no TLS"),
        (
            format!("{dsn}?sslrootcert=/nowhere"),
            "sslrootcert can't be read",
        ),
        (
            format!("{dsn}?{PASSWORD}=1"),
            "a connection string is expected",
        ),
        (in_schema("absent"), "no schema that it may use"),
        (in_schema("locked"), "lacks a privilege"),
        (in_schema("taken"), "tables of another program"),
    ] {
        let errors = run(&member(&dsn, &key(), &[])?, &["run"]).unwrap_err();
        ensure!(errors.contains(expected), "{errors}");
    }
    let relay = start(&dsn)?;
    ensure!(
        run(&relay, &["check-config"])
            .unwrap()
            .contains("type = \"postgres\"")
    );
    ensure!(
        run(&relay, &["backup", "copy"])
            .unwrap_err()
            .contains("pg_dump")
    );

    let errors = run(&member(&dsn, &device(), &[])?, &["run"]).unwrap_err();
    ensure!(errors.contains("have another key"), "{errors}");
    let store = [
        ("TRUESEAL_RELAY_STORE_TYPE", "postgres"),
        ("TRUESEAL_RELAY_STORE_POSTGRES_DSN", &dsn),
    ];
    let keyless = RelayProcess::stopped(&store)?;
    ensure!(
        run(&keyless, &["run"])
            .unwrap_err()
            .contains("already have a key")
    );
    ensure!(!keyless.folder().join("keypair.hex").exists());

    server.relay_sql("UPDATE sealpost_meta SET version = 99")?;
    wait_for_readiness(&relay, false)?;
    let errors = run(&member(&dsn, &key(), &[])?, &["run"]).unwrap_err();
    ensure!(errors.contains("the schema has version 99"), "{errors}");
    server.relay_sql("UPDATE sealpost_meta SET version = 2")?;
    wait_for_readiness(&relay, true)?;
    let log = relay.log()?;
    ensure!(
        log.contains("version 99") && !log.contains(PASSWORD),
        "{log}"
    );
    Ok(())
}

#[test]
#[ignore = "slow"]
fn relays_that_wait_for_their_database_create_its_schema_once() -> anyhow::Result<()> {
    let mut server = Postgres::start()?;
    let dsn = Postgres::dsn(&[&server]);
    server.kill();
    let mut relays = [(); 5].map(|()| member(&dsn, &key(), &[]).unwrap());
    let logs = Vec::from_iter(relays.iter().map(|relay| relay.folder().join("log")));
    std::thread::scope(|scope| {
        let starting = Vec::from_iter(
            relays
                .iter_mut()
                .map(|relay| scope.spawn(|| relay.resume())),
        );
        for log in logs {
            let says_why = |log: String| log.contains("can't be reached (connection refused)");
            wait_until("a notice", || {
                std::fs::read_to_string(&log)
                    .is_ok_and(says_why)
                    .then_some(())
            })?;
        }
        server.resume()?;
        starting
            .into_iter()
            .try_for_each(|thread| thread.join().unwrap())
    })?;
    relays
        .iter()
        .try_for_each(|relay| wait_for_readiness(relay, true))
}

#[test]
#[ignore = "slow"]
fn certificate_is_checked_as_the_dsn_says() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let make = "for name in other server; do openssl req -x509 -newkey ec -nodes -subj /CN=$name \
        -pkeyopt ec_paramgen_curve:prime256v1 -addext subjectAltName=DNS:localhost \
        -addext basicConstraints=CA:FALSE -keyout $name.key -out $name.crt; done && \
        chown --reference=. server.key";
    let data = server.folder().join("data");
    ensure!(
        Command::new("sh")
            .args(["-c", make])
            .current_dir(&data)
            .output()?
            .status
            .success()
    );
    server.set("ssl", "on")?;
    let (by_address, folder) = (Postgres::dsn(&[&server]), data.display());
    let by_name = by_address.replace("127.0.0.1", "localhost");
    for (dsn, is_accepted) in [
        (format!("{by_address}?sslmode=require"), true),
        (
            format!("{by_address}?sslmode=verify-ca&sslrootcert={folder}/server.crt"),
            true,
        ),
        (
            format!("{by_address}?sslmode=verify-full&sslrootcert={folder}/server.crt"),
            false,
        ),
        (
            format!("{by_name}?sslmode=verify-full&sslrootcert={folder}/server.crt"),
            true,
        ),
        (
            format!("{by_address}?sslmode=verify-ca&sslrootcert={folder}/other.crt"),
            false,
        ),
        (format!("{by_address}?sslmode=verify-ca"), false),
    ] {
        match run(&member(&dsn, &key(), &[])?, &["token", "list"]) {
            Ok(_) => ensure!(is_accepted, "{dsn}"),
            Err(errors) => ensure!(
                !is_accepted && errors.contains("not trusted"),
                "{dsn}: {errors}"
            ),
        }
    }
    Ok(())
}
