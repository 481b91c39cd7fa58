//! The group's name, and which of two names wins.
//!
//! Names are ordered by version, then by text. The order needs no clock, so devices that have seen
//! the same names show the same one, whichever arrived first. A repeated name, as is sent for each
//! newcomer, changes nothing. This module sends nothing.
//!
//! The format is described in `docs/wire/app-message.md`.

use sealpost_protocol::name;

pub(in crate::core) use self::naming::Naming;
use crate::core::timing::{GROUP_NAME_BYTES_MAX, GROUP_NAME_VERSION_MAX};

mod naming;

/// A sanitised group name and its version. The derived ordering decides which of two names wins.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct GroupName {
    /// One more than the highest version that the renaming device knew. Version 0 marks a name left
    /// over from an earlier group, which loses to any name set in the current one.
    pub version: u64,
    /// The name, which is always sanitised and never empty.
    pub text: String,
}

impl GroupName {
    /// Sanitises a received name. Returns `None` if it is blank, too long or its version too high.
    #[must_use]
    pub(crate) fn received(text: &str, version: u64) -> Option<Self> {
        Self::received_at(text, version, 0)
    }

    /// Like [`Self::received`], but the highest version grows by one each millisecond. With a
    /// fixed limit, a member could take the last version and make renaming impossible.
    #[must_use]
    pub(crate) fn received_at(text: &str, version: u64, now_ms: u64) -> Option<Self> {
        let version_max = GROUP_NAME_VERSION_MAX.saturating_add(now_ms);
        let is_in_bounds = text.len() <= GROUP_NAME_BYTES_MAX && version <= version_max;
        let text = is_in_bounds.then(|| name::clean(text)).flatten()?;
        Some(Self { version, text })
    }

    /// Creates the user's new name, which outranks `known`. Returns `None` if `text` is blank.
    #[must_use]
    pub(crate) fn given(text: &str, known: Option<&Self>) -> Option<Self> {
        let last = known.map_or(0, |known| known.version);
        let version = last.saturating_add(1);
        let text = name::clean(text)?;
        Some(Self { version, text })
    }

    /// Resets the version to 0, which marks the name as left over from an earlier group.
    #[must_use]
    pub(crate) fn left_over(self) -> Self {
        Self { version: 0, ..self }
    }
}

redacted_debug!(GroupName(..));

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::{any, proptest};

    use super::*;

    fn name(version: u64, text: &str) -> GroupName {
        GroupName::received(text, version).expect("a good name")
    }

    #[test]
    fn names_are_ordered_by_version_and_then_by_text() {
        assert!(name(2, "a") > name(1, "z"));
        assert!(name(2, "b") > name(2, "a"));
        assert_eq!(
            name(2, " b\u{202e} "),
            name(2, "b"),
            "cleaned before compared"
        );
        assert!(Some(name(0, "a")) > None);
    }

    #[test]
    fn new_name_outranks_the_known_one() {
        let first = GroupName::given("Home", None).expect("a good name");
        assert_eq!(first.version, 1);
        let second = GroupName::given("A", Some(&first)).expect("a good name");
        assert!(second > first);
        let left = second.left_over();
        assert!(left < first);
        assert_eq!(
            GroupName::given("B", Some(&left)).map(|name| name.version),
            Some(1)
        );
    }

    #[test]
    fn blank_or_overlong_name_or_excessive_version_is_ignored() {
        assert_eq!(GroupName::received("\u{200b}", 1), None);
        assert_eq!(
            GroupName::received(&"n".repeat(GROUP_NAME_BYTES_MAX + 1), 1),
            None
        );
        assert_eq!(GroupName::received("n", GROUP_NAME_VERSION_MAX + 1), None);
        assert_eq!(GroupName::received("n", u64::MAX), None);
    }

    #[test]
    fn a_name_at_the_highest_version_can_be_replaced() {
        for now_ms in [0, 1_790_812_800_000] {
            let highest = GROUP_NAME_VERSION_MAX + now_ms;
            assert_eq!(GroupName::received_at("z", highest + 1, now_ms), None);
            let last = GroupName::received_at("z", highest, now_ms).unwrap();
            let next = GroupName::given("a", Some(&last)).unwrap();
            let received = GroupName::received_at(&next.text, next.version, now_ms + 1);
            assert!(received > Some(last));
        }
    }

    proptest! {
        #[test]
        fn winning_name_does_not_depend_on_arrival_order(
            given in vec((0_u64..4, "[a-c]{1,2}"), 1..8),
            turn in any::<usize>(),
        ) {
            let names: Vec<_> = given.iter().map(|(version, text)| name(*version, text)).collect();
            let shown = |names: &mut dyn Iterator<Item = &GroupName>| names.fold(None, |shown, name| {
                shown.max(Some(name.clone()))
            });
            let turn = turn % names.len();
            let turned = names.iter().skip(turn).chain(names.iter().take(turn)).chain(&names);
            let mut turned = turned;
            assert_eq!(shown(&mut names.iter()), shown(&mut turned));
        }
    }
}
