//! PostgreSQL connection strings, in both of libpq's forms.
//!
//! `tokio-postgres` parses all of one but `sslrootcert` and the `sslmode`s that verify, so those
//! are taken out first.

use std::path::PathBuf;
use std::time::Duration;

use percent_encoding::percent_decode_str;
use tokio_postgres::Config;
use tokio_postgres::config::{Host, TargetSessionAttrs};

/// How long a host that doesn't answer delays the next one, unless the DSN says otherwise.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How soon a connection ends that a firewall has dropped without a reset. A live server answers
/// TCP even while a commit waits.
const TCP_TIMEOUT: Duration = Duration::from_secs(15);

/// A parsed connection string. It has no text form, because it may hold a password.
#[derive(Clone, Eq, PartialEq)]
pub struct Dsn {
    /// One for each host, in order; never empty.
    pub(crate) servers: Vec<Config>,
    pub(crate) verification: Verification,
    /// Without it, the system's roots apply.
    pub(crate) root_certificates: Option<PathBuf>,
}

redacted_debug!(Dsn(..));

/// What is checked of the server's certificate.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Verification {
    Nothing,
    Issuer,
    IssuerAndHost,
}

impl Dsn {
    /// Parses `postgres://USER:PASSWORD@HOST/DATABASE?OPTIONS` or `host=HOST user=USER …`. `None`
    /// if it is neither, names no host, or has an unknown option.
    pub fn parse(text: &str) -> Option<Self> {
        let is_url = text.starts_with("postgres://") || text.starts_with("postgresql://");
        let (base, options) = match is_url {
            true => url_options(text)?,
            false => ("", keyword_options(text)?),
        };
        let (mut verification, mut root_certificates) = (None, None);
        let mut rest = Vec::new();
        for (written, key, value) in options {
            match (key, value.as_str()) {
                ("sslmode", "verify-ca") => verification = Some(Verification::Issuer),
                ("sslmode", "verify-full") => verification = Some(Verification::IssuerAndHost),
                ("sslmode", "disable") => {
                    verification = Some(Verification::Nothing);
                    rest.push(written);
                }
                ("sslrootcert", _) => root_certificates = Some(value),
                _ => rest.push(written),
            }
        }
        // Naming the roots is enough to have them checked. The system's roots vouch for anybody's
        // server, so they prove nothing without the name.
        let verification = match (verification, root_certificates.as_deref()) {
            (Some(Verification::Nothing), _) | (None, None) => Verification::Nothing,
            (_, None | Some("system")) => Verification::IssuerAndHost,
            (_, Some(_)) => verification.unwrap_or(Verification::Issuer),
        };
        rest.extend((verification != Verification::Nothing).then_some("sslmode=require"));
        let text = match (is_url, rest.is_empty()) {
            (true, true) => base.to_owned(),
            (true, false) => format!("{base}?{}", rest.join("&")),
            (false, _) => rest.join(" "),
        };
        Some(Self {
            servers: split_hosts(&text.parse().ok()?)?,
            verification,
            root_certificates: (root_certificates.filter(|path| path != "system")).map(Into::into),
        })
    }
}

/// Splits the hosts, because the library times only the TCP connection to each: a frozen server
/// would keep it from ever trying the next.
fn split_hosts(all: &Config) -> Option<Vec<Config>> {
    let (hosts, addresses, ports) = (all.get_hosts(), all.get_hostaddrs(), all.get_ports());
    let count = hosts.len().max(addresses.len());
    let servers = (0..count).map(|index| {
        let mut server = without_hosts(all);
        match hosts.get(index) {
            Some(Host::Tcp(name)) => server.host(name),
            #[cfg(unix)]
            Some(Host::Unix(path)) => server.host_path(path),
            None => &mut server,
        };
        addresses.get(index).map(|one| server.hostaddr(*one));
        ports
            .get(index)
            .or(ports.first())
            .map(|one| server.port(*one));
        server
    });
    (count > 0 && (ports.len() <= 1 || ports.len() == count)).then(|| servers.collect())
}

/// The other settings, with the relay's defaults.
fn without_hosts(all: &Config) -> Config {
    let mut one = Config::new();
    all.get_user().map(|user| one.user(user));
    all.get_password().map(|password| one.password(password));
    all.get_dbname().map(|name| one.dbname(name));
    all.get_options().map(|options| one.options(options));
    all.get_keepalives_interval()
        .map(|interval| one.keepalives_interval(interval));
    all.get_keepalives_retries()
        .map(|retries| one.keepalives_retries(retries));
    one.application_name(all.get_application_name().unwrap_or("sealpost-relay"))
        .ssl_mode(all.get_ssl_mode())
        .ssl_negotiation(all.get_ssl_negotiation())
        .channel_binding(all.get_channel_binding())
        .connect_timeout(*all.get_connect_timeout().unwrap_or(&CONNECT_TIMEOUT))
        .tcp_user_timeout(*all.get_tcp_user_timeout().unwrap_or(&TCP_TIMEOUT))
        .keepalives(all.get_keepalives())
        .keepalives_idle(all.get_keepalives_idle().min(TCP_TIMEOUT))
        .target_session_attrs(TargetSessionAttrs::ReadWrite);
    one
}

/// Each option as it is written, its key, and its value.
type Options<'a> = Vec<(&'a str, &'a str, String)>;

/// The URL without its query, and the options in that.
fn url_options(url: &str) -> Option<(&str, Options<'_>)> {
    let after_password = url.find('@').unwrap_or(0);
    let query_at = url.get(after_password..)?.find('?');
    let (base, query) = url.split_at(query_at.map_or(url.len(), |at| after_password + at));
    let written = query.trim_start_matches('?').split_terminator('&');
    let options = written.map(|written| {
        let (key, value) = written.split_once('=')?;
        let value = percent_decode_str(value).decode_utf8().ok()?;
        Some((written, key, value.into_owned()))
    });
    Some((base, options.collect::<Option<_>>()?))
}

fn keyword_options(mut text: &str) -> Option<Options<'_>> {
    let mut options = Vec::new();
    while !text.trim().is_empty() {
        let (key, rest) = text.split_once('=')?;
        let rest = rest.trim_start();
        let is_quoted = rest.starts_with('\'');
        let (mut characters, mut value) =
            (rest.get(usize::from(is_quoted)..)?.chars(), String::new());
        loop {
            match characters.next() {
                Some('\\') => value.push(characters.next()?),
                Some('\'') if is_quoted => break,
                Some(character) if is_quoted || !character.is_whitespace() => value.push(character),
                None if is_quoted => return None,
                _ => break,
            }
        }
        let (written, after) = text.split_at(text.len() - characters.as_str().len());
        options.push((written, key.trim(), value));
        text = after;
    }
    Some(options)
}

#[cfg(test)]
mod tests {
    use tokio_postgres::config::SslMode;

    use super::*;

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
        assert_eq!(dsn.verification, Verification::IssuerAndHost);
        assert_eq!(dsn.root_certificates, Some("/my ca.pem".into()));
        assert_eq!(format!("{dsn:?}"), "Dsn(..)");
    }

    #[test]
    fn mode_and_roots_decide_what_is_checked() {
        for (options, verification, mode) in [
            ("", Verification::Nothing, SslMode::Prefer),
            ("sslmode=disable", Verification::Nothing, SslMode::Disable),
            ("sslmode=require", Verification::Nothing, SslMode::Require),
            (
                "sslmode=verify-ca",
                Verification::IssuerAndHost,
                SslMode::Require,
            ),
            (
                "sslmode=verify-ca sslrootcert=ca",
                Verification::Issuer,
                SslMode::Require,
            ),
            (
                "sslmode=disable sslrootcert=ca",
                Verification::Nothing,
                SslMode::Disable,
            ),
            ("sslrootcert=ca", Verification::Issuer, SslMode::Require),
            (
                "sslrootcert=system",
                Verification::IssuerAndHost,
                SslMode::Require,
            ),
            (
                "password='x sslmode=verify-ca'",
                Verification::Nothing,
                SslMode::Prefer,
            ),
        ] {
            let dsn = Dsn::parse(&format!("host=db {options}")).unwrap();
            let found = (dsn.verification, dsn.servers[0].get_ssl_mode());
            assert_eq!(found, (verification, mode), "{options}");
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
            "postgres://db/relay?sslmode",
            "postgres://db/relay?sslcert=client.pem",
            "user=me",
            "host=db password='open",
            "host=db password=two words",
            "host=a,b,c port=1,2",
        ] {
            assert_eq!(Dsn::parse(text), None, "{text}");
        }
    }
}
