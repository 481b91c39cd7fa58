//! Gives `psql` and the relay the same connection strings, variables and files (`psql/cases.txt`).
//! Whether a connection was encrypted is taken from the server's log.

use std::fs;
use std::path::PathBuf;

use anyhow::Context as _;
use sealpost_tests::fixtures::postgres::{hide_user_settings, programs_folder};
use sealpost_tests::fixtures::stepped_clock;

use super::pooler::pooler_with;
use super::*;

const ACCESS_RULES: &str = "
local all relay trust
host all postgres,relay 127.0.0.1/32 trust
host all guarded 127.0.0.1/32 scram-sha-256
hostssl all encrypted 127.0.0.1/32 trust
hostnossl all unencrypted 127.0.0.1/32 trust
hostssl all certified 127.0.0.1/32 cert
";

/// The results of a connection attempt, from the least to the most strict.
const RESULTS: [&str; 4] = ["plain", "tls1.2", "tls", "no"];

struct Fixture {
    pooler: Option<OwnedProcess>,
    server: Postgres,
    relay: RelayProcess,
    psql: PathBuf,
    /// The major version of the server and of `psql`.
    version: u32,
    /// Holds the sockets and the output of `psql/files.sh`.
    folder: String,
    port: String,
}

impl Fixture {
    fn start() -> anyhow::Result<Self> {
        let server = Postgres::start()?;
        let folder = server.folder().join("data");
        let past = stepped_clock::environment(-10_000)?.into_iter();
        let output = Command::new("sh")
            .args(["-c", include_str!("psql/files.sh"), "files.sh", PASSWORD])
            .args(past.map(|(name, value)| format!("{name}={value}")))
            .current_dir(&folder)
            .output()?;
        ensure!(output.status.success(), "{output:?}");
        let users = format!("\"relay\" \"\"\n\"guarded\" \"{PASSWORD}\"\n");
        fs::write(folder.join("users"), users)?;
        fs::write(folder.join("pg_hba.conf"), ACCESS_RULES)?;
        for user in ["guarded", "encrypted", "unencrypted", "certified"] {
            server.relay_sql(&format!(
                "CREATE USER {user} PASSWORD '{PASSWORD}' IN ROLE relay"
            ))?;
        }
        server.set("ssl_key_file", "key")?;
        server.set("ssl_ca_file", "ca.crt")?;
        server.set("log_connections", "on")?;
        Ok(Self {
            pooler: None,
            relay: member("", &key(), &[])?,
            psql: programs_folder()?.join("psql"),
            version: server
                .relay_sql("SHOW server_version_num")?
                .parse::<u32>()?
                / 10_000,
            folder: folder.display().to_string(),
            port: server.relay_sql("SHOW port")?,
            server,
        })
    }

    fn serve_directly(&self, certificate: &str, protocol: &str) -> anyhow::Result<()> {
        let server = &self.server;
        server.set("ssl_cert_file", &format!("{certificate}.crt"))?;
        server.set("ssl_max_protocol_version", protocol)?;
        server.set("ssl", if certificate == "none" { "off" } else { "on" })
    }

    fn serve_pooled(&mut self, certificate: &str, protocol: &str) -> anyhow::Result<()> {
        self.pooler = None;
        let folder = &self.folder;
        let mut settings = format!(
            "pool_mode = session\nunix_socket_dir = {folder}\nauth_type = hba\n\
             auth_hba_file = {folder}/pg_hba.conf\nauth_file = {folder}/users\n"
        );
        if certificate != "none" {
            settings += &format!(
                "client_tls_sslmode = allow\nclient_tls_protocols = TLSv1.2,{protocol}\n\
                 client_tls_key_file = {folder}/key\nclient_tls_ca_file = {folder}/ca.crt\n\
                 client_tls_cert_file = {folder}/{certificate}.crt"
            );
        }
        let (process, port) = pooler_with(&self.server, &settings)?;
        (self.pooler, self.port) = (Some(process), port.to_string());
        Ok(())
    }

    /// The result of each login so far.
    fn logins(&self) -> anyhow::Result<Vec<&'static str>> {
        let (file, marker) = match self.pooler {
            Some(_) => ("pgbouncer.log", "login attempt"),
            None => ("log", "connection authorized"),
        };
        let log = fs::read_to_string(self.server.folder().join(file))?;
        let lines = log.lines().filter(|line| line.contains(marker));
        Ok(Vec::from_iter(lines.map(|line| match line {
            _ if line.contains("TLSv1.3") => "tls",
            _ if line.contains("TLSv1.2") => "tls1.2",
            _ => "plain",
        })))
    }

    /// The result of the command's least protected connection, and its output.
    fn connect(&self, command: &mut Command, variables: &str) -> anyhow::Result<(&str, String)> {
        hide_user_settings(command, self.relay.folder());
        let before = self.logins()?.len();
        let output = command
            .envs([("PGHOST", "localhost"), ("PGPORT", &self.port)])
            .envs([("PGUSER", "relay"), ("PGDATABASE", "relay")])
            // With the developer's Kerberos ticket, psql would contact their key server.
            .env("KRB5CCNAME", "MEMORY:")
            .envs(variables.split(' ').filter_map(|one| one.split_once('=')))
            .output()?;
        let logins = self.logins()?.split_off(before);
        let result = match output.status.success() {
            true => RESULTS.into_iter().find(|one| logins.contains(one)),
            false => Some("no"),
        };
        let text = String::from_utf8([output.stdout, output.stderr].concat())?;
        Ok((result.context("no login was logged")?, text))
    }

    fn check(&self, case: &str) -> anyhow::Result<()> {
        let direct_tls = if self.version < 17 {
            "sslnegotiation"
        } else {
            "tls"
        };
        let case = case
            .replace("$DIRECT_TLS", direct_tls)
            .replace("$DIR", &self.folder)
            .replace("$PORT", &self.port)
            .replace("$PASSWORD", PASSWORD);
        let [of_psql, of_relay, dsn, variables] =
            Vec::from_iter(case.split('|').map(str::trim))[..]
        else {
            bail!("four columns are expected");
        };
        let mut command = self.relay.command(&["token", "list"]);
        command.env("TRUESEAL_RELAY_STORE_POSTGRES_DSN", dsn);
        let (relay, text) = self.connect(&mut command, variables)?;
        let is_expected = match RESULTS.contains(&of_relay) {
            true => relay == of_relay,
            false => relay == "no" && text.contains(of_relay),
        };
        ensure!(
            is_expected && !text.contains(PASSWORD),
            "relay: {relay}: {text}"
        );

        let (version, of_psql) = of_psql.split_once(' ').unwrap_or(("0", of_psql));
        if self.version >= version.parse()? {
            let mut command = Command::new(&self.psql);
            let (psql, text) = self.connect(command.args(["-Xwc", "SELECT", dsn]), variables)?;
            ensure!(psql == of_psql, "psql: {psql}: {text}");
            let strictness = |result| RESULTS.iter().position(|one| *one == result);
            ensure!(
                strictness(relay) >= strictness(psql),
                "less strict than psql"
            );
        }
        Ok(())
    }
}

fn compare(is_pooled: bool) -> anyhow::Result<()> {
    let (mut fixture, mut failures) = (Fixture::start()?, Vec::new());
    for section in include_str!("psql/cases.txt").split("\n[").skip(1) {
        let (heading, cases) = section.split_once(']').context("a heading")?;
        let (certificate, limit) = heading.split_once(' ').unwrap_or((heading, ""));
        let protocol = if limit == "tls1.2" {
            "TLSv1.2"
        } else {
            "TLSv1.3"
        };
        match (is_pooled, limit) {
            (true, "direct") | (false, "pooled") => continue,
            (true, _) => fixture.serve_pooled(certificate, protocol)?,
            (false, _) => fixture.serve_directly(certificate, protocol)?,
        }
        for case in cases
            .lines()
            .filter(|line| !line.is_empty() && !line.starts_with('#'))
        {
            if let Err(error) = fixture.check(case) {
                failures.push(format!("[{heading}] {case}\n{error}"));
            }
        }
    }
    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}

#[test]
#[ignore = "slow"]
fn relay_is_never_less_strict_than_psql() -> anyhow::Result<()> {
    compare(false)
}

#[test]
#[ignore = "slow"]
fn relay_is_never_less_strict_than_psql_behind_pgbouncer() -> anyhow::Result<()> {
    compare(true)
}

#[test]
fn check_config_names_the_variables_in_use() -> anyhow::Result<()> {
    let variables = [("PGPASSWORD", PASSWORD), ("PGUSER", "overridden")];
    let relay = member("host=/absent user=relay gsslib=gssapi", &key(), &variables)?;
    let shown = run(&relay, &["check-config"]).map_err(anyhow::Error::msg)?;
    let found = ["PGPASSWORD", "gsslib", "PGUSER"].map(|name| shown.contains(name));
    ensure!(found == [true, true, false], "{shown}");
    Ok(())
}

#[test]
fn check_config_reads_the_tls_files() -> anyhow::Result<()> {
    let relay = member("host=localhost sslrootcert=/absent", &key(), &[])?;
    let error = run(&relay, &["check-config"]).err().context("it passed")?;
    ensure!(error.contains("sslrootcert"), "{error}");
    Ok(())
}
