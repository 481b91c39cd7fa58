//! Prints the effective configuration as TOML, without secrets. [`super::Settings`] parses the
//! output back into the same configuration.

use std::path::Path;
use std::time::Duration;

use super::{
    AccessMode, ClusterConfig, Config, FilesConfig, Hosts, Options, TlsFiles, TransitConfig,
    WebConfig, WormholeConfig,
};

/// Every setting of the file and its value, as TOML. The DSN of a cluster is not shown.
pub fn effective_toml(
    cluster: Option<&ClusterConfig>,
    config: &Config,
    options: &Options,
    key_path: &Path,
) -> String {
    let (kind, dsn) = cluster.map_or(("sqlite", ""), |_| ("postgres", "(not shown)"));
    let bucket = cluster.and_then(|cluster| cluster.bucket.as_ref());
    let name = bucket.map_or_else(String::new, |one| format!("{}/{}", one.name, one.prefix));
    let endpoint = bucket.and_then(|bucket| bucket.endpoint.as_deref());
    let mut files_values = files_values(&options.files);
    files_values.push(("s3_bucket", text_of(name.trim_end_matches('/'))));
    files_values.push(("s3_endpoint", text_of(endpoint.unwrap_or_default())));
    let mut relay_values = relay_values(config, key_path);
    let access = options.access.map_or("", AccessMode::as_str);
    relay_values.push(("access", text_of(access)));
    let mut web_values = web_values(config);
    web_values.push(("sessions", options.web_sessions.to_string()));
    let (store, path) = (&config.store, text_of(&config.store_path.to_string_lossy()));
    let connections = cluster.map(|cluster| cluster.connections_max);
    let connections = connections.unwrap_or(ClusterConfig::DEFAULT_CONNECTIONS);
    let store_values = vec![
        ("type", text_of(kind)),
        ("postgres_dsn", text_of(dsn)),
        ("postgres_max_connections", connections.to_string()),
        ("sqlite_path", path),
        ("max_bytes", store.total_bytes_max.to_string()),
        ("min_free_bytes", store.disk_free_bytes_min.to_string()),
    ];
    let sections = [
        section("relay", &relay_values),
        section("web", &web_values),
        section("wormhole", &wormhole_values(config)),
        section("transit", &transit_values(&options.transit)),
        section("files", &files_values),
        section("store", &store_values),
    ];
    sections.join("\n")
}

fn section(name: &str, values: &[(&str, String)]) -> String {
    let lines = values.iter().map(|(key, text)| format!("{key} = {text}\n"));
    format!("[{name}]\n{}", String::from_iter(lines))
}

fn relay_values(config: &Config, key_path: &Path) -> Vec<(&'static str, String)> {
    let (sessions, store) = (&config.sessions, &config.store);
    let health = config.listen_health;
    let health = health.map_or_else(|| "off".to_owned(), |address| address.to_string());
    let listen_web = config.web.as_ref().map(|web| web.listen);
    let listen_web = listen_web.map_or_else(|| "off".to_owned(), |address| address.to_string());
    let life = Duration::from_millis(config.life_ms);
    vec![
        ("keypair_path", text_of(&key_path.to_string_lossy())),
        (
            "listen_receive",
            text_of(&config.listen_receive.to_string()),
        ),
        ("listen_push", text_of(&config.listen_push.to_string())),
        ("listen_health", text_of(&health)),
        ("listen_web", text_of(&listen_web)),
        ("announce", config.announce.to_string()),
        (
            "announce_name",
            text_of(config.announce_name.as_deref().unwrap_or_default()),
        ),
        ("ttl", duration(life)),
        ("reap_interval", duration(config.reap_interval)),
        ("shutdown_drain", duration(config.shutdown_drain)),
        ("max_body_bytes", sessions.body_bytes_max.to_string()),
        ("max_connections", sessions.connections_max.to_string()),
        (
            "max_receive_sessions_per_key",
            sessions.receive_sessions_per_key_max.to_string(),
        ),
        ("push_rate", sessions.push_rate.per_second.to_string()),
        ("push_burst", sessions.push_rate.burst.to_string()),
        ("handshake_timeout", duration(sessions.handshake)),
        ("push_session_timeout", duration(sessions.push_session)),
        ("receive_idle_timeout", duration(sessions.receive_idle)),
        ("inbox_max_blobs", store.inbox_blobs_max.to_string()),
        ("inbox_max_bytes", store.inbox_bytes_max.to_string()),
        ("max_inboxes", store.inboxes_max.to_string()),
    ]
}

/// Of an endpoint that isn't opened, what it would be by default.
fn web_values(config: &Config) -> Vec<(&'static str, String)> {
    let closed = WebConfig::server(config.listen_push);
    let (web, mailboxes) = (config.web.as_ref().unwrap_or(&closed), &config.mailboxes);
    let limits = &web.limits;
    let hosts = match &web.hosts {
        Hosts::Any => "any".to_owned(),
        Hosts::Listed(names) | Hosts::Own { names } => names.join(", "),
    };
    let origins = match web.origins.as_slice() {
        [] => "none".to_owned(),
        origins => origins.join(", "),
    };
    let file = |file: fn(&TlsFiles) -> &Path| {
        let file = web.tls.as_ref().map(file).unwrap_or(Path::new(""));
        text_of(&file.to_string_lossy())
    };
    let page = match (web.page, web.tls.is_some()) {
        (page, is_tls) if page == is_tls => "tls",
        (true, _) => "on",
        (false, _) => "off",
    };
    vec![
        ("hosts", text_of(&hosts)),
        ("origins", text_of(&origins)),
        ("claims", text_of(web.claims.as_str())),
        ("tls_cert", file(|tls| &tls.cert)),
        ("tls_key", file(|tls| &tls.key)),
        ("page", text_of(page)),
        ("behind_proxy", web.behind_proxy.to_string()),
        ("max_mailboxes", mailboxes.mailboxes_max.to_string()),
        ("max_watches", mailboxes.watches_max.to_string()),
        ("max_connections", limits.connections_max.to_string()),
        (
            "max_connections_per_address",
            limits.connections_per_address_max.to_string(),
        ),
        ("request_rate", limits.request_rate.count.to_string()),
        ("request_burst", limits.request_rate.burst.to_string()),
        ("put_rate", limits.put_rate.count.to_string()),
        ("failure_rate", limits.failure_rate.count.to_string()),
        ("failure_pause", duration(limits.failure_pause)),
        ("creation_rate", limits.creation_rate.count.to_string()),
        ("header_timeout", duration(limits.header_read)),
        ("body_timeout", duration(limits.body_read)),
        ("idle_timeout", duration(limits.idle)),
    ]
}

/// Of an endpoint that there isn't, what it would be by default.
fn wormhole_values(config: &Config) -> Vec<(&'static str, String)> {
    let set = config.web.as_ref().map(|web| &web.wormhole);
    let default = WormholeConfig::default();
    let wormhole = set.and_then(Option::as_ref).unwrap_or(&default);
    let (rules, welcome) = (&wormhole.rules, &wormhole.welcome);
    let words = |words: &Option<String>| text_of(words.as_deref().unwrap_or_default());
    let milliseconds = |ms| duration(Duration::from_millis(ms));
    let usage = rules.usage_blur_ms;
    vec![
        ("on", set.is_none_or(Option::is_some).to_string()),
        ("mailbox_life", milliseconds(rules.life_ms)),
        ("listing", wormhole.listing.to_string()),
        ("motd", words(&welcome.motd)),
        ("current_cli_version", words(&welcome.current_cli_version)),
        ("welcome_error", words(&welcome.error)),
        ("usage", usage.map_or_else(|| text_of("off"), milliseconds)),
        (
            "connection_rate",
            wormhole.rates.connections.count.to_string(),
        ),
        ("claim_rate", wormhole.rates.claims.count.to_string()),
        ("max_mailboxes", rules.limits.mailboxes_max.to_string()),
        ("max_messages", rules.limits.messages_max.to_string()),
        ("max_bytes", rules.limits.bytes_max.to_string()),
        ("max_frame_bytes", rules.limits.frame_bytes_max.to_string()),
    ]
}

fn transit_values(transit: &TransitConfig) -> Vec<(&'static str, String)> {
    let listen = transit.listen;
    let listen = listen.map_or_else(|| "off".to_owned(), |address| address.to_string());
    vec![
        ("listen", text_of(&listen)),
        ("max_connections", transit.connections_max.to_string()),
        (
            "max_connections_per_address",
            transit.connections_per_address_max.to_string(),
        ),
        ("wait_timeout", duration(transit.wait_timeout)),
        ("idle_timeout", duration(transit.idle_timeout)),
        ("max_pair_bytes", transit.pair_bytes_max.to_string()),
        ("bytes_per_second", transit.bytes_per_second.to_string()),
    ]
}

fn files_values(files: &FilesConfig) -> Vec<(&'static str, String)> {
    let bytes_max = files.bytes_max.map(|bytes| bytes.to_string());
    vec![
        ("max_bytes", bytes_max.unwrap_or_else(|| text_of(""))),
        ("max_token_bytes", files.token_bytes_max.to_string()),
        ("ttl", duration(Duration::from_millis(files.life_ms))),
        ("min_free_bytes", files.disk_free_bytes_min.to_string()),
    ]
}

fn text_of(text: &str) -> String {
    toml::Value::from(text).to_string()
}

/// In the largest unit that needs no fraction.
fn duration(duration: Duration) -> String {
    let nanoseconds = duration.as_nanos();
    let units = [
        (3_600_000_000_000, "h"),
        (60_000_000_000, "m"),
        (1_000_000_000, "s"),
        (1_000_000, "ms"),
        (1_000, "us"),
    ];
    let fits = |unit: &&(u128, &str)| nanoseconds > 0 && nanoseconds.is_multiple_of(unit.0);
    let (unit, name) = units.iter().find(fits).unwrap_or(&(1, "ns"));
    text_of(&format!("{}{name}", nanoseconds / unit))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::path::PathBuf;

    use super::super::settings::names;
    use super::super::{Claims, Settings};
    use super::*;

    fn read(text: &str) -> Settings {
        let mut settings = Settings::default();
        settings.read_file(text).unwrap();
        settings
    }

    #[test]
    fn what_is_written_reads_back_and_names_every_key() {
        let config = Config {
            store_path: PathBuf::from("a \"quoted\" folder/inbox.db"),
            listen_health: None,
            reap_interval: Duration::from_millis(1_500),
            shutdown_drain: Duration::ZERO,
            web: Some(WebConfig {
                hosts: Hosts::Listed(vec!["a.example".into(), "[::1]:3".into()]),
                origins: vec!["https://b.example".into()],
                claims: Claims::Local,
                tls: Some(TlsFiles {
                    cert: "a \"quoted\" cert".into(),
                    key: "key".into(),
                }),
                behind_proxy: true,
                ..WebConfig::server("127.0.0.1:9".parse().unwrap())
            }),
            ..Config::default()
        };
        let text = effective_toml(None, &config, &Options::default(), Path::new("key"));
        let settings = read(&text);
        assert_eq!(settings.config, config);
        assert_eq!(settings.key_path, Some(PathBuf::from("key")));
        for key in names().filter_map(|(key, _)| key) {
            let (_, name) = key.split_once('.').unwrap();
            assert!(text.contains(&format!("\n{name} = ")), "{key}");
        }
    }

    #[test]
    fn transit_settings_read_back() {
        let transit = TransitConfig {
            listen: Some(([127, 0, 0, 1], 4001).into()),
            connections_max: 2,
            connections_per_address_max: 3,
            wait_timeout: Duration::from_secs(4),
            idle_timeout: Duration::from_secs(5),
            pair_bytes_max: 600_000,
            bytes_per_second: 700_000,
        };
        let options = Options {
            transit,
            ..Options::default()
        };
        let text = effective_toml(None, &Config::default(), &options, Path::new("key"));
        assert_eq!(read(&text).options, options);
    }

    #[test]
    fn file_settings_read_back() {
        for bytes_max in [None, Some(0), Some(5)] {
            let files = FilesConfig {
                bytes_max,
                token_bytes_max: 8,
                life_ms: 6_000,
                disk_free_bytes_min: 7,
            };
            let options = Options {
                files,
                ..Options::default()
            };
            let text = effective_toml(None, &Config::default(), &options, Path::new("key"));
            assert_eq!(read(&text).options, options);
        }
    }

    const EXAMPLE: &str = include_str!("../../../packaging/relay.toml");

    #[test]
    fn the_example_file_changes_its_paths_and_shuts_health_off_from_others() {
        let settings = read(EXAMPLE);
        assert_eq!(
            settings.key_path,
            Some("/var/lib/sealpost-relay/keypair.hex".into())
        );
        let expected = Config {
            store_path: "/var/lib/sealpost-relay/inbox.db".into(),
            listen_health: Some(([127, 0, 0, 1], sealpost_protocol::limit::HEALTH_PORT).into()),
            ..Config::default()
        };
        assert_eq!(settings.config, expected);
        // An upgrade replaces an unmodified file, which must not close a relay that is in use.
        assert_eq!(settings.options, Options::default());
    }

    #[test]
    fn the_examples_comments_are_the_defaults_and_name_every_key() {
        let shown = |line: &&str| {
            line.strip_prefix("# ")
                .is_some_and(|rest| rest.contains(" = "))
        };
        let lines: Vec<&str> = EXAMPLE.lines().collect();
        let all: Vec<&str> = lines
            .iter()
            .map(|line| {
                if shown(line) {
                    line.trim_start_matches("# ")
                } else {
                    line
                }
            })
            .collect();
        let text = all.join("\n");
        let settings = read(&text);
        let defaults = Config {
            store_path: settings.config.store_path.clone(),
            listen_health: settings.config.listen_health,
            ..Config::default()
        };
        assert_eq!(settings.config, defaults);
        assert_eq!(settings.options, Options::default());
        for key in names().filter_map(|(key, _)| key) {
            let (_, name) = key.split_once('.').unwrap();
            assert!(text.contains(&format!("\n{name} = ")), "{key}");
        }
    }

    /// The configuration page lists every key with its default, and the rule for their variables.
    #[test]
    fn the_page_names_every_setting_and_its_default() {
        let page = include_str!("../../../docs/relay/configuration.md");
        let mut file = BTreeMap::new();
        for row in page.lines().filter(|line| line.starts_with("| `")) {
            let cells: Vec<&str> = row
                .split('|')
                .map(|cell| cell.trim().trim_matches('`'))
                .collect();
            let (section, name) = cells[1].split_once('.').unwrap();
            assert!(names().any(|(key, _)| key == Some(cells[1])), "{row}");
            if cells[2] != "in the data folder" {
                let line = format!("{name} = \"{}\"\n", cells[2]);
                file.entry(section).or_insert_with(Vec::new).push(line);
            }
        }
        let text: Vec<String> = file
            .iter()
            .map(|(section, lines)| format!("[{section}]\n{}", lines.concat()))
            .collect();
        let settings = read(&text.concat());
        assert_eq!(settings.config, Config::default());
        assert_eq!(settings.options, Options::default());
        for (key, variable) in names() {
            let Some(key) = key else {
                assert!(page.contains(&format!("`{variable}`")), "{variable}");
                continue;
            };
            assert!(page.contains(&format!("| `{key}` |")), "{key}");
            let name = key.trim_start_matches("relay.").replace('.', "_");
            assert_eq!(variable, format!("TRUESEAL_RELAY_{}", name.to_uppercase()));
        }
    }
}
