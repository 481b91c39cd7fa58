//! The values of connection options, from a connection string or from `PG` variables.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use super::{keywords, syntax};
use crate::config::{ConfigError, Place, Reason};

/// Values by the option's name, each with the variable that it came from, if any.
#[derive(Clone, Default, PartialEq)]
pub(in crate::config) struct Parameters(BTreeMap<&'static str, (Vec<u8>, Option<&'static str>)>);

redacted_debug!(Parameters(..));

/// An option that can't be used, and why.
pub(super) type Refused = (&'static str, Reason);

impl Parameters {
    /// `None` if the string is malformed or has an option that libpq doesn't know. Such a name may
    /// be part of a badly quoted password, so it is never reported.
    pub(in crate::config) fn parse(text: &str) -> Option<Self> {
        let mut written = BTreeMap::<_, Vec<&[u8]>>::new();
        let pairs = syntax::split(text)?;
        for (name, value) in &pairs {
            let (name, value): (_, &[u8]) = match (name.as_str(), value.as_slice()) {
                ("keepalives_retries", value) => ("keepalives_count", value),
                ("requiressl", b"1") => ("sslmode", b"require"),
                ("requiressl", b"0") => ("sslmode", b"prefer"),
                other => other,
            };
            let values = written.entry(keywords::find(name)?.name).or_default();
            values.push(value);
        }
        // The last value wins, except that repeated hosts form a list.
        let joined = |name| written.get(name).map(|values| values.join(&b','));
        let count = |name| joined(name).map(|list| list.split(|byte| *byte == b',').count());
        let has_port_list = count("port") == count("host").max(count("hostaddr"));
        let values = written.iter().map(|(&name, values)| {
            let value = match name {
                "host" | "hostaddr" => joined(name)?,
                "port" if has_port_list => joined(name)?,
                _ => values.last()?.to_vec(),
            };
            Some((name, (value, None)))
        });
        values.collect::<Option<_>>().map(Self)
    }

    /// Keeps the value if libpq reads a variable of that name.
    pub(in crate::config) fn read_variable(&mut self, name: &str, value: &OsStr) {
        if let Some(keyword) = keywords::all().find(|one| one.variable == name && !name.is_empty())
        {
            let value = value.as_encoded_bytes().to_vec();
            self.0.insert(keyword.name, (value, Some(keyword.variable)));
        }
    }

    pub(super) fn with_defaults(&self, defaults: &Self) -> Self {
        let mut all = defaults.clone();
        all.0.extend(self.0.clone());
        if all.0.contains_key("sslmode") {
            all.0.remove("requiressl");
        }
        all
    }

    pub(super) fn check(&self) -> Result<(), Refused> {
        keywords::all().try_for_each(|keyword| match self.0.get(keyword.name) {
            Some((value, _)) => keyword.check(value).map_err(|why| (keyword.name, why)),
            None => Ok(()),
        })
    }

    /// An empty value selects the built-in default, as in libpq.
    pub(in crate::config) fn bytes(&self, name: &str) -> Option<&[u8]> {
        debug_assert!(keywords::find(name).is_some(), "{name}");
        let (value, _) = self.0.get(name)?;
        (!value.is_empty()).then_some(value)
    }

    pub(super) fn text(&self, name: &str) -> Option<&str> {
        str::from_utf8(self.bytes(name)?).ok()
    }

    pub(super) fn list(&self, name: &str) -> Vec<&str> {
        Vec::from_iter(self.text(name).into_iter().flat_map(|text| text.split(',')))
    }

    pub(super) fn integer(&self, name: &str) -> Option<i64> {
        self.text(name)?.trim().parse().ok()
    }

    pub(super) fn variable(&self, name: &str) -> Option<&'static str> {
        self.0.get(name)?.1
    }

    /// `place` is that of the connection string.
    pub(super) fn error(&self, (name, reason): Refused, place: Place) -> ConfigError {
        ConfigError::Invalid {
            place: self.variable(name).map_or(place, Place::Variable),
            setting: keywords::find(name).map_or(name, |keyword| keyword.setting),
            reason,
        }
    }
}
