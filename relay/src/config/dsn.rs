//! How to connect to PostgreSQL: a connection string and `PG` variables, read as libpq reads them
//! (`docs/relay/postgresql.md`). The files that they name are read in `cluster`.

mod keywords;
mod parameters;
mod syntax;

use std::path::PathBuf;
use std::time::Duration;

pub(super) use parameters::Parameters;
use tokio_postgres::Config;
use tokio_postgres::config::{ChannelBinding, SslMode, SslNegotiation, TargetSessionAttrs};

use self::parameters::Refused;
use super::{ConfigError, Place};

/// How long a host that doesn't answer delays the next one, unless the DSN says otherwise.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How soon a connection ends that a firewall has dropped without a reset. A live server answers
/// TCP even while a commit waits.
const TCP_TIMEOUT: Duration = Duration::from_secs(15);

const DEFAULT_PORT: u16 = 5432;

/// A parsed connection string. It has no text form, because it may hold a password.
#[derive(Clone, Eq, PartialEq)]
pub struct Dsn {
    /// One for each host, in order; never empty.
    pub(crate) servers: Vec<Config>,
    pub(crate) tls: TlsOptions,
    pub(crate) password_file: Option<PathBuf>,
    /// Whether libpq's default files in the user's home folder apply.
    pub(crate) uses_home: bool,
    variables: Vec<&'static str>,
    without_effect: Vec<&'static str>,
}

redacted_debug!(Dsn(..));

/// The TLS options that `tokio-postgres` leaves to its caller.
#[derive(Clone, Eq, PartialEq)]
pub(crate) struct TlsOptions {
    /// What `sslmode` asks for. The root certificates in use can raise it.
    pub(crate) verification: Verification,
    pub(crate) uses_system_roots: bool,
    pub(crate) root_file: Option<PathBuf>,
    pub(crate) sends_certificate: bool,
    pub(crate) certificate_file: Option<PathBuf>,
    pub(crate) key_file: Option<PathBuf>,
    pub(crate) sends_server_name: bool,
    pub(crate) allows_tls12: bool,
    pub(crate) allows_tls13: bool,
}

/// What is checked of the server's certificate.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) enum Verification {
    Nothing,
    Issuer,
    IssuerAndHost,
}

impl Dsn {
    /// The host that the system's usual build of libpq defaults to.
    pub(crate) const DEFAULT_HOST: &str = if cfg!(target_os = "linux") {
        "/var/run/postgresql"
    } else if cfg!(unix) {
        "/tmp"
    } else {
        "localhost"
    };

    /// Parses `postgres://USER:PASSWORD@HOST/DATABASE?OPTIONS` or `host=HOST user=USER …`. `None`
    /// if it is neither, names no host, or has an unsupported option.
    ///
    /// Only the string counts. [`Settings`](super::Settings) also applies the `PG` variables and
    /// libpq's default files, and names the option that it refuses.
    pub fn parse(text: &str) -> Option<Self> {
        let parameters = Parameters::parse(text)?;
        parameters.text("host").or(parameters.text("hostaddr"))?;
        Self::new(&parameters, false).ok()
    }

    /// The names of the `PG` variables that supplied an option.
    pub fn variables(&self) -> &[&'static str] {
        &self.variables
    }

    /// The names of the options that are set but make no difference to the relay.
    pub fn options_without_effect(&self) -> &[&'static str] {
        &self.without_effect
    }

    /// Completes the string that was set at `place` with the environment.
    pub(super) fn resolve(
        written: &Parameters,
        place: Place,
        environment: &Parameters,
    ) -> Result<Self, ConfigError> {
        let all = written.with_defaults(environment);
        Self::new(&all, true).map_err(|refused| all.error(refused, place))
    }

    fn new(given: &Parameters, uses_home: bool) -> Result<Self, Refused> {
        given.check()?;
        let tls = tls_options(given)?;
        let unused = keywords::WITHOUT_EFFECT.iter().map(|keyword| keyword.name);
        Ok(Self {
            servers: servers(given, tls.verification)?,
            tls,
            password_file: given.text("passfile").map(Into::into),
            uses_home,
            variables: Vec::from_iter(keywords::all().filter_map(|one| given.variable(one.name))),
            without_effect: unused.filter(|name| given.text(name).is_some()).collect(),
        })
    }
}

fn tls_options(given: &Parameters) -> Result<TlsOptions, Refused> {
    let path = |name| given.text(name).map(PathBuf::from);
    let uses_system_roots = given.text("sslrootcert") == Some("system");
    let options = TlsOptions {
        verification: match given.text("sslmode") {
            Some("disable") => Verification::Nothing,
            _ if uses_system_roots => Verification::IssuerAndHost,
            Some("verify-full") => Verification::IssuerAndHost,
            Some("verify-ca") => Verification::Issuer,
            _ => Verification::Nothing,
        },
        uses_system_roots,
        root_file: path("sslrootcert").filter(|_| !uses_system_roots),
        sends_certificate: given.text("sslcertmode") != Some("disable"),
        certificate_file: path("sslcert"),
        key_file: path("sslkey"),
        sends_server_name: given.text("sslsni") != Some("0"),
        allows_tls12: given.text("ssl_min_protocol_version") != Some("TLSv1.3"),
        allows_tls13: given.text("ssl_max_protocol_version") != Some("TLSv1.2"),
    };
    match options.allows_tls12 || options.allows_tls13 {
        true => Ok(options),
        false => Err((
            "ssl_max_protocol_version",
            "it is below the minimum version".into(),
        )),
    }
}

fn ssl_mode(given: &Parameters) -> Result<SslMode, Refused> {
    let is_implied = given.text("sslrootcert").is_some() || given.text("requiressl") == Some("1");
    let mode = match given.text("sslmode") {
        Some("disable") => SslMode::Disable,
        None | Some("allow" | "prefer") if !is_implied => SslMode::Prefer,
        _ => return Ok(SslMode::Require),
    };
    for (name, value, needed) in [
        ("sslrootcert", "system", "verify-full"),
        ("sslnegotiation", "direct", "require or stricter"),
    ] {
        // Unlike in libpq, `sslmode=disable` overrides the rest of its own string.
        let is_one_string = given.variable(name).or(given.variable("sslmode")).is_none();
        if given.text(name) == Some(value) && !(mode == SslMode::Disable && is_one_string) {
            return Err((name, format!("{value} needs sslmode={needed}")));
        }
    }
    Ok(mode)
}

/// Splits the hosts, because the library times only the TCP connection to each: a frozen server
/// would keep it from ever trying the next.
fn servers(given: &Parameters, verification: Verification) -> Result<Vec<Config>, Refused> {
    let [hosts, addresses, ports] = ["host", "hostaddr", "port"].map(|name| given.list(name));
    let count = hosts.len().max(addresses.len()).max(1);
    let invalid_port = || {
        (
            "port",
            "one port number, or one for each host, is expected".into(),
        )
    };
    if ports.len() > 1 && ports.len() != count {
        return Err(invalid_port());
    }
    let shared = shared_config(given, ssl_mode(given)?);
    let server = |index: usize| {
        let [host, address, port] = [
            hosts.get(index),
            addresses.get(index),
            ports.get(index).or(ports.first()),
        ]
        .map(|item| item.copied().filter(|text| !text.is_empty()));
        let mut server = shared.clone();
        let port = port.map_or(Ok(DEFAULT_PORT), |port| port.trim().parse());
        server.port(port.map_err(|_| invalid_port())?);
        if let Some(address) = address {
            let name = host.filter(|host| !host.starts_with('/'));
            if name.is_none() && verification == Verification::IssuerAndHost {
                return Err((
                    "hostaddr",
                    "checking the server's name also needs host".into(),
                ));
            }
            let invalid = |_| ("hostaddr", "an IP address for each host is expected".into());
            server.hostaddr(address.parse().map_err(invalid)?);
            // The library starts TLS only if it has a host.
            server.host(name.unwrap_or(address));
            return Ok(server);
        }
        match host.unwrap_or(Dsn::DEFAULT_HOST) {
            host if host.starts_with('@') => {
                return Err(("host", "the relay doesn't support abstract sockets".into()));
            }
            // PostgreSQL has no TLS on Unix sockets, and libpq ignores `sslmode` there.
            host if host.starts_with('/') => server.host(host).ssl_mode(SslMode::Disable),
            host => server.host(host),
        };
        Ok(server)
    };
    (0..count).map(server).collect()
}

/// The settings that all hosts share, with the relay's defaults.
fn shared_config(given: &Parameters, mode: SslMode) -> Config {
    let positive = |name| u32::try_from(given.integer(name)?).ok().filter(|n| *n > 0);
    let seconds = |name| positive(name).map(|n| Duration::from_secs(n.into()));
    let tcp_timeout = positive("tcp_user_timeout").map(|n| Duration::from_millis(n.into()));
    let name = given.text("application_name");
    let name = name.or(given.text("fallback_application_name"));
    let mut config = Config::new();
    given.text("user").map(|user| config.user(user));
    given.bytes("password").map(|bytes| config.password(bytes));
    given.text("dbname").map(|name| config.dbname(name));
    given.text("options").map(|options| config.options(options));
    seconds("keepalives_interval").map(|interval| config.keepalives_interval(interval));
    positive("keepalives_count").map(|count| config.keepalives_retries(count));
    config
        .application_name(name.unwrap_or("sealpost-relay"))
        .ssl_mode(mode)
        .ssl_negotiation(match given.text("sslnegotiation") {
            Some("direct") => SslNegotiation::Direct,
            _ => SslNegotiation::Postgres,
        })
        .channel_binding(match given.text("channel_binding") {
            Some("disable") => ChannelBinding::Disable,
            Some("require") => ChannelBinding::Require,
            _ => ChannelBinding::Prefer,
        })
        .connect_timeout(seconds("connect_timeout").unwrap_or(CONNECT_TIMEOUT))
        .tcp_user_timeout(tcp_timeout.unwrap_or(TCP_TIMEOUT))
        .keepalives(given.integer("keepalives") != Some(0))
        .keepalives_idle(seconds("keepalives_idle").unwrap_or(TCP_TIMEOUT))
        .target_session_attrs(TargetSessionAttrs::ReadWrite);
    config
}

#[cfg(test)]
mod tests;
