//! Tests of connection strings. The system test `cluster::psql` also compares with libpq itself.

use tokio_postgres::config::Host;

use super::*;

fn resolve(text: &str, variables: &[(&str, &str)]) -> Result<Dsn, ConfigError> {
    let mut environment = Parameters::default();
    for (name, value) in variables {
        environment.read_variable(name, value.as_ref());
    }
    let written = Parameters::parse(text).unwrap();
    Dsn::resolve(&written, Place::Line(3), &environment)
}

#[test]
fn both_forms_give_the_same_settings() {
    let url = "postgres://me:a%20b'c?@one:5433,two:5434/relay\
               ?sslmode=verify-full&sslrootcert=/my%20ca.pem&connect_timeout=9";
    let keywords = r"host = one,two port=5433,5434 user=me password='a b\'c?' dbname=relay
                     sslrootcert='/my ca.pem' connect_timeout=9 sslmode=verify-full";
    let dsn = Dsn::parse(url).unwrap();
    assert_eq!(Dsn::parse(keywords), Some(dsn.clone()));
    let second = &dsn.servers[1];
    assert_eq!(second.get_hosts(), [Host::Tcp("two".into())]);
    assert_eq!(second.get_ports(), [5434]);
    assert_eq!(second.get_password(), Some(b"a b'c?".as_slice()));
    assert_eq!(second.get_ssl_mode(), SslMode::Require);
    assert_eq!(dsn.tls.verification, Verification::IssuerAndHost);
    assert_eq!(dsn.tls.root_file, Some("/my ca.pem".into()));
    assert_eq!(format!("{dsn:?}"), "Dsn(..)");
}

/// The parser of `tokio-postgres` accepts more than libpq.
#[test]
fn strings_mean_what_they_mean_to_tokio_postgres() {
    for text in [
        "postgres://me:a/b?c=d@db/relay",
        "postgres://me:12/b@db/relay",
        "postgres://me:100%:%ff@[::1]:1,[::2]/relay?",
        "postgres://one/relay?host=two&port=2",
        "postgres:///relay?host=one&port=1&host=two&port=2&options=-ca=b",
        "postgres://%2Frun%2Fdb/relay?keepalives_retries=3&connect_timeout=-1",
        "host=one port=1 host=two port=2 target_session_attrs=read-only",
        "host=one,two port=1 port=2 sslmode=disable sslnegotiation=direct",
    ] {
        let old: Config = text.parse().unwrap();
        let new = Dsn::parse(text).expect(text).servers;
        let (hosts, ports) = (Config::get_hosts, Config::get_ports);
        assert!(new.iter().flat_map(hosts).eq(hosts(&old)), "{text}");
        assert!(new.iter().flat_map(ports).eq(ports(&old)), "{text}");
        let [old, new] = [&old, &new[0]].map(|one| {
            let texts = [one.get_user(), one.get_dbname(), one.get_options()];
            (texts, one.get_password(), one.get_keepalives_retries())
        });
        assert_eq!(new, old, "{text}");
    }
}

#[test]
fn mode_and_roots_decide_whether_tls_is_required() {
    for (options, mode) in [
        ("", SslMode::Prefer),
        ("sslmode=allow", SslMode::Prefer),
        ("password='x sslmode=verify-ca'", SslMode::Prefer),
        ("sslmode=disable sslrootcert=ca", SslMode::Disable),
        ("sslmode=disable sslrootcert=system", SslMode::Disable),
        ("sslmode=disable requiressl=1", SslMode::Require),
        ("sslmode=verify-ca", SslMode::Require),
        ("sslrootcert=ca", SslMode::Require),
        ("sslrootcert=system", SslMode::Require),
    ] {
        let dsn = Dsn::parse(&format!("host=db {options}")).unwrap();
        assert_eq!(dsn.servers[0].get_ssl_mode(), mode, "{options}");
    }
}

#[test]
fn variables_supply_only_what_the_string_leaves_out() {
    let variables = [("PGUSER", "other"), ("PGPORT", "7"), ("PGDATA", "/data")];
    let dsn = resolve("postgres://me@/relay?client_encoding=auto", &variables).unwrap();
    let expected = format!("host={} port=7 user=me dbname=relay", Dsn::DEFAULT_HOST);
    assert_eq!(dsn.servers, Dsn::parse(&expected).unwrap().servers);
    assert_eq!(dsn.variables(), ["PGPORT"]);
    assert_eq!(dsn.options_without_effect(), ["client_encoding"]);
}

#[test]
fn refusals_name_the_option_and_its_source_but_not_its_value() {
    let mut refused = 0;
    for keyword in keywords::all() {
        let Err(error) = resolve(&format!("{}=@hunter2", keyword.name), &[]) else {
            continue;
        };
        let mut errors = vec![("line 3", error)];
        if !keyword.variable.is_empty() {
            let result = resolve("postgres://", &[(keyword.variable, "@hunter2")]);
            errors.push((keyword.variable, result.unwrap_err()));
        }
        for (source, error) in errors {
            let text = error.to_string();
            assert!(text.contains(source) && text.contains(keyword.name));
            assert!(!text.contains("hunter2"), "{text}");
        }
        refused += 1;
    }
    assert!(refused > 30, "{refused}");
}

#[test]
fn manual_lists_every_option() {
    let manual = include_str!("../../../../docs/relay/postgresql.md");
    for name in keywords::all().map(|keyword| keyword.name) {
        assert!(manual.contains(&format!("`{name}`")), "{name}");
    }
}

#[test]
fn malformed_strings_are_refused() {
    for text in [
        "",
        "db.example",
        "mysql://me@db/relay",
        "postgres://",
        "postgres://db:port/relay",
        "postgres://[::1/relay",
        "postgres://db/relay?sslmode",
        "postgres://db/relay?sslmod=require",
        "postgres://db/relay?sslcrl=revoked.pem",
        "user=me",
        "host=db password='open",
        "host=db password=two words",
        "host=a,b,c port=1,2",
    ] {
        assert_eq!(Dsn::parse(text), None, "{text}");
    }
}
