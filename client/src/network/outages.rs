//! Works out which computers could still talk if one relay went off.

use std::collections::BTreeSet;

/// A relay, with the computers that are known to reach it. A computer is its index, and 0 is this one.
pub(super) struct Reach {
    pub(super) host: Option<usize>,
    /// Empty if this computer couldn't test the relay.
    pub(super) computers: BTreeSet<usize>,
}

/// What is left after an outage.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Remainder {
    /// The largest sets of computers that share a relay.
    pub(super) talking: Vec<BTreeSet<usize>>,
    pub(super) cut_off: BTreeSet<usize>,
    pub(super) is_certain: bool,
}

/// Returns what is left without the relay at index `off` and its host. Returns `None` if that relay
/// wasn't tested, or if fewer than two computers that are on would remain.
pub(super) fn without(relays: &[Reach], off: usize) -> Option<Remainder> {
    let lost = relays
        .get(off)
        .filter(|relay| !relay.computers.is_empty())?;
    let remains = |computer: &usize| Some(*computer) != lost.host;
    let all = relays
        .iter()
        .flat_map(|relay| relay.computers.iter().copied());
    let remaining: BTreeSet<usize> = all.filter(remains).collect();
    let others = relays.iter().enumerate().filter(|(index, _)| *index != off);
    let others = Vec::from_iter(others.map(|(_, relay)| relay));
    let mut sets = Vec::from_iter(others.iter().map(|relay| &relay.computers & &remaining));
    sets.sort_by_key(|set| std::cmp::Reverse(set.len()));
    let mut talking: Vec<BTreeSet<usize>> = Vec::new();
    for set in sets {
        if set.len() > 1 && !talking.iter().any(|larger| set.is_subset(larger)) {
            talking.push(set);
        }
    }
    let mut cut_off = remaining.clone();
    cut_off.retain(|computer| !talking.iter().any(|set| set.contains(computer)));
    // A relay whose host is off is of no use to anybody.
    let may_work = |relay: &&Reach| relay.host.is_none_or(|host| remaining.contains(&host));
    let has_untested = others
        .iter()
        .copied()
        .filter(may_work)
        .any(|of| of.computers.is_empty());
    let elsewhere: BTreeSet<usize> = remaining.iter().copied().filter(|of| *of != 0).collect();
    let are_together = elsewhere.len() < 2 || talking.iter().any(|set| elsewhere.is_subset(set));
    (remaining.len() > 1).then_some(Remainder {
        talking,
        cut_off,
        is_certain: are_together || !has_untested,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Relay *n* is hosted by computer *n*.
    fn hosted(reached_by: &[&[usize]]) -> Vec<Reach> {
        let reach = |(host, computers): (usize, &&[usize])| Reach {
            host: Some(host),
            computers: computers.iter().copied().collect(),
        };
        reached_by.iter().enumerate().map(reach).collect()
    }

    fn remainder(talking: &[&[usize]], cut_off: &[usize], is_certain: bool) -> Remainder {
        Remainder {
            talking: talking
                .iter()
                .map(|set| set.iter().copied().collect())
                .collect(),
            cut_off: cut_off.iter().copied().collect(),
            is_certain,
        }
    }

    #[test]
    fn computers_talk_only_through_a_relay_that_both_reach() {
        let relays = hosted(&[&[0], &[0, 1, 2, 3], &[0, 2], &[0, 3]]);
        let expected = remainder(&[&[0, 2], &[0, 3]], &[], true);
        assert_eq!(without(&relays, 1), Some(expected));
        assert_eq!(
            without(&relays, 2),
            Some(remainder(&[&[0, 1, 3]], &[], true))
        );
    }

    #[test]
    fn untested_relay_matters_only_to_two_other_computers() {
        let relays = hosted(&[&[0], &[0, 1, 2], &[]]);
        assert_eq!(without(&relays, 1), Some(remainder(&[], &[0, 2], true)));
        assert_eq!(without(&relays, 2), None);
        let relays = hosted(&[&[0, 1, 2], &[], &[]]);
        assert_eq!(without(&relays, 0), Some(remainder(&[], &[1, 2], false)));
    }

    #[test]
    fn pair_has_an_outage_only_if_its_relay_is_a_server() {
        let mut relays = hosted(&[&[0, 1]]);
        assert_eq!(without(&relays, 0), None);
        relays[0].host = None;
        assert_eq!(without(&relays, 0), Some(remainder(&[], &[0, 1], true)));
    }
}
