//! Tests a whole group: each of its relays, and which members read it.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::{join, join_all};
use sealpost_engine::core::event::Member;
use sealpost_engine::core::status::{Connection, Status};
use sealpost_engine::group::{GroupRelay, RelayKind};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic};

use super::doctor::first_cause;
use super::hosted::{Host, Hosts, cause_without_test};
use super::outages::{self, Reach};
use crate::error::Error;
use crate::groups::Groups;
use crate::groups::relays::{address_to_test, is_active, relay_view};
use crate::relay::EmbeddedRelay;
use crate::view::{GroupDiagnosis, Outage, RelayDiagnosis, RelayTestCause};

/// One relay under test.
struct Tested {
    relay: GroupRelay,
    host: Option<Host>,
    /// Where it may be dialled.
    address: Option<RelayAddress>,
}

/// The group's computers, beginning with this one.
struct Computers(Vec<Member>);

/// Tests those of a group's `relays` that are in use. Takes a few seconds if anything is missing.
/// The result is empty unless this device is a member among others.
pub(crate) async fn diagnose(
    groups: &Groups,
    embedded: &EmbeddedRelay,
    group: &str,
    relays: Vec<GroupRelay>,
) -> Result<GroupDiagnosis, Error> {
    let engine = groups.engine(group)?;
    if engine.status() != Status::Member {
        return Ok(GroupDiagnosis::default());
    }
    let hosts = Hosts::new(groups, embedded, group)?;
    let tested = Vec::from_iter(relays.into_iter().filter(is_active).map(|relay| {
        let address = address_to_test(&engine, &relay, hosts.stopped.as_ref());
        Tested {
            host: hosts.of(&relay),
            address: address.or(relay.alternatives.first().cloned()),
            relay,
        }
    }));
    let roll_call = async {
        groups.receive(Some(group)).await?;
        groups.prepare_to_write(group).await?;
        let working = tested
            .iter()
            .filter(|one| one.relay.connection == Connection::Connected);
        let working = Vec::from_iter(working.map(|one| one.relay.key));
        Ok::<_, Error>(engine.roll_call(&working).await?)
    };
    let (causes, answers) = join(join_all(tested.iter().map(Tested::cause)), roll_call).await;
    let me = engine.me();
    let others = engine
        .members()
        .into_iter()
        .filter(|member| member.id != me.id);
    let computers = Computers(std::iter::once(me.clone()).chain(others).collect());
    Ok(computers.conclude(&tested, causes, &answers?))
}

impl Tested {
    async fn cause(&self) -> Option<RelayTestCause> {
        let Some(address) = self.address.clone() else {
            let code = if self.relay.needs_approval {
                "needsApproval"
            } else {
                "notFound"
            };
            return Some(cause_without_test(code));
        };
        let cause = first_cause(address, self.host.as_ref()).await?;
        // The address in use may belong to a network that one of the two computers has left.
        let is_elsewhere = ["noAnswer", "noNetwork", "vpn"].contains(&cause.code.as_str());
        Some(match is_elsewhere && self.relay.suggests_approval {
            true => cause_without_test("needsApproval"),
            false => cause,
        })
    }
}

impl Computers {
    fn conclude(
        &self,
        tested: &[Tested],
        causes: Vec<Option<RelayTestCause>>,
        answers: &BTreeMap<NoisePublic, Vec<MemberId>>,
    ) -> GroupDiagnosis {
        let reaches = Vec::from_iter(tested.iter().map(|one| self.reach(&one.relay, answers)));
        let on: BTreeSet<usize> = reaches.iter().flat_map(|of| of.computers.clone()).collect();
        let relays = tested
            .iter()
            .zip(&reaches)
            .zip(causes)
            .map(|((one, reach), cause)| {
                let missed = match reach.computers.is_empty() {
                    true => BTreeSet::new(),
                    false => &on - &reach.computers,
                };
                let own = one
                    .host
                    .as_ref()
                    .filter(|host| host.is_here && !missed.is_empty());
                RelayDiagnosis {
                    relay: relay_view(&one.relay),
                    cause: cause.or_else(|| Some(own?.missed(one.address.as_ref()?))),
                    reached_by: self.names(&reach.computers),
                    missed_by: self.names(&missed),
                }
            });
        let relays = Vec::from_iter(relays);
        let outages = relays.iter().enumerate().filter_map(|(index, lost)| {
            let left = outages::without(&reaches, index)?;
            Some(Outage {
                off: lost.relay.name.clone(),
                talking: left.talking.iter().map(|set| self.names(set)).collect(),
                cut_off: self.names(&left.cut_off),
                is_certain: left.is_certain,
            })
        });
        GroupDiagnosis {
            outages: outages.collect(),
            silent: self.names(&(&(1..self.0.len()).collect() - &on)),
            relays,
        }
    }

    fn reach(&self, relay: &GroupRelay, answers: &BTreeMap<NoisePublic, Vec<MemberId>>) -> Reach {
        let index = |id: &MemberId| self.0.iter().position(|member| member.id == *id);
        let host = relay
            .member
            .as_ref()
            .filter(|_| relay.kind == RelayKind::Hosted);
        let answered = answers.get(&relay.key);
        let computers = answered.map(|ids| ids.iter().filter_map(index).chain([0]).collect());
        Reach {
            host: host.and_then(|host| index(&host.id)),
            computers: computers.unwrap_or_default(),
        }
    }

    fn names(&self, computers: &BTreeSet<usize>) -> Vec<String> {
        let members = computers.iter().filter_map(|index| self.0.get(*index));
        members
            .map(|member| member.name.as_str().to_owned())
            .collect()
    }
}
