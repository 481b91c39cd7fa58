//! Splits a connection string, in either of libpq's forms, into its options.
//!
//! `tokio-postgres` has a parser too, but it refuses half of the options and doesn't report which
//! ones were left out, so the environment couldn't supply those.

use percent_encoding::percent_decode_str;

use super::keywords;

/// Names and values, in order. A password need not be UTF-8.
pub(super) type Pairs = Vec<(String, Vec<u8>)>;

pub(super) fn split(text: &str) -> Option<Pairs> {
    match text.split_once("://") {
        Some(("postgres" | "postgresql", rest)) => split_url(rest),
        _ => split_keywords(text).filter(|pairs| !pairs.is_empty()),
    }
}

fn split_url(url: &str) -> Option<Pairs> {
    let login = url.split_once('@');
    let login = login.filter(|(before, _)| !ends_in_query(before));
    let (login, rest) = login.unwrap_or(("", url));
    let (user, password) = split_at(login, ':');
    let (rest, query) = split_at(rest, '?');
    let (servers, database) = split_at(rest, '/');
    let servers = servers.split(',').map(host_and_port);
    let (hosts, ports): (Vec<_>, Vec<_>) = servers.collect::<Option<_>>()?;
    let (hosts, ports) = (hosts.join(","), ports.join(","));
    let mut pairs = vec![
        ("user", user),
        ("password", password),
        ("host", &hosts),
        ("port", &ports),
        ("dbname", database),
    ];
    // An omitted port keeps its place in the list if the query adds a host with a port.
    let has = |prefix| query.split('&').any(|option| option.starts_with(prefix));
    let keeps_port = !hosts.is_empty() && has("host=") && has("port=");
    pairs.retain(|(name, value)| !value.is_empty() || (*name == "port" && keeps_port));
    for option in query.split_terminator('&') {
        pairs.push(match option {
            "ssl=true" => ("sslmode", "require"),
            _ => option.split_once('=')?,
        });
    }
    let decode = |text| Vec::from_iter(percent_decode_str(text));
    let decoded = |(name, value)| Some((String::from_utf8(decode(name)).ok()?, decode(value)));
    pairs.into_iter().map(decoded).collect()
}

/// Whether the text before the first `@` reaches into the query. A slash alone doesn't show that,
/// because a password may have one.
fn ends_in_query(text: &str) -> bool {
    let (_, query) = split_at(split_at(text, '/').1, '?');
    let mut options = query.split('&').filter_map(|option| option.split_once('='));
    options.any(|(name, _)| keywords::find(name).is_some())
}

fn host_and_port(server: &str) -> Option<(&str, &str)> {
    let Some(bracketed) = server.strip_prefix('[') else {
        return Some(split_at(server, ':'));
    };
    match bracketed.split_once(']')? {
        (host, "") => Some((host, "")),
        (host, port) => Some((host, port.strip_prefix(':')?)),
    }
}

fn split_at(text: &str, separator: char) -> (&str, &str) {
    text.split_once(separator).unwrap_or((text, ""))
}

fn split_keywords(mut text: &str) -> Option<Pairs> {
    let mut pairs = Vec::new();
    while !text.trim().is_empty() {
        let (name, rest) = text.split_once('=')?;
        let rest = rest.trim_start();
        let is_quoted = rest.starts_with('\'');
        let mut characters = rest.get(usize::from(is_quoted)..)?.chars();
        let mut value = String::new();
        loop {
            match characters.next() {
                Some('\\') => value.push(characters.next()?),
                Some('\'') if is_quoted => break,
                Some(character) if is_quoted || !character.is_whitespace() => value.push(character),
                None if is_quoted => return None,
                _ => break,
            }
        }
        pairs.push((name.trim().to_owned(), value.into_bytes()));
        text = characters.as_str();
    }
    Some(pairs)
}
