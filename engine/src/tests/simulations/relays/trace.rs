//! The readable trace of a history.
//!
//! `d1` is a device and `r2` a relay. `d1>d0 #500` is the copy for `d0` of the message that `d1`
//! queued about 500 ms after the start. A `*` marks an action of a user, or a fault. `k3` is
//! a prekey.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::repair::RepairFields;

use super::judge::number_of;
use super::scenario::World;
use crate::core::group::step::Change;
use crate::tests::simulations::world::clock::START_MS;
use crate::tests::simulations::world::key_log::KeyLog;

impl World {
    pub(super) fn note_change(&mut self, node: usize, change: &Change) {
        match change {
            Change::MessageStored(row) => {
                let verb = if row.own { "writes" } else { "shows" };
                self.note(|_| format!("d{node} {verb} text {}", number_of(row)));
            }
            Change::MembershipNoted(note) => {
                let member = self.node_of(note.member.keys.noise);
                let what = if note.is_added {
                    "admission"
                } else {
                    "removal"
                };
                self.note(|_| format!("d{node} learns of the {what} of d{member}"));
            }
            Change::PhaseSaved(phase) => self.note(|_| format!("d{node} is now {phase:?}")),
            Change::IssueAdded { issue, .. } => {
                self.note(|_| format!("d{node} raises {}", issue.code()));
            }
            _ => {}
        }
    }

    /// Notes each device's members, relays and outbox.
    pub(super) fn note_final_state(&mut self) {
        for node in 0..self.nodes.len() {
            self.note(|world| format!("= d{node} has the members {:?}", world.view_of(node)));
            self.note(|world| format!("= d{node} knows {}", world.describe_manifests(node)));
            for listed in self.nodes[node].device.group_relays().relays {
                let (relay, state) = (self.relay_of(listed.key), listed.state);
                self.note(|_| {
                    format!(
                        "= d{node} lists r{relay}: {state:?}, {:?}",
                        listed.connection
                    )
                });
            }
            let mut kept = vec![Vec::new(); self.nodes.len()];
            for (sequence, to) in self.nodes[node].disk.entries.keys() {
                kept[self.node_of(*to)].push(*sequence);
            }
            for (to, kept) in kept.iter().enumerate().filter(|(_, kept)| !kept.is_empty()) {
                self.note(|_| format!("= d{node}>d{to} is kept: {:?}", shorten(kept)));
            }
        }
    }

    /// Lists a device's manifests as `version:issuer[members]`.
    fn describe_manifests(&self, node: usize) -> String {
        let stored = self.nodes[node].disk.membership.iter();
        let known = stored.flat_map(|of| of.manifests.values());
        let mut manifests = Vec::from_iter(known.map(|known| &known.manifest));
        manifests.sort_by_key(|manifest| manifest.version());
        let keys = || self.nodes.iter().map(|node| node.keys.signing);
        let described = manifests.iter().map(|manifest| {
            let issuer = keys().position(|key| key == *manifest.issuer());
            let issuer = issuer.expect("the issuer is a device");
            let listed = keys().enumerate().filter(|(_, key)| manifest.lists(key));
            let listed = Vec::from_iter(listed.map(|(node, _)| node));
            format!("{}:d{issuer}{listed:?}", manifest.version())
        });
        Vec::from_iter(described).join(" ")
    }

    /// Describes an envelope for the device `to`.
    pub(super) fn describe(&self, to: usize, envelope: &[u8]) -> String {
        let Some((opened, prekey)) = self.read(to, envelope) else {
            return "junk".to_owned();
        };
        let from = (self.nodes.iter()).position(|node| node.keys.signing == opened.author);
        let from = from.expect("the author is a device");
        let what = match opened.tag {
            MessageTag::Sync if from == to => "run marker".to_owned(),
            MessageTag::Sync => {
                describe_body(&Body::decode(&opened.body), &self.keys)
                    + &describe_repair(&opened.body)
            }
            MessageTag::GroupManifest => {
                let manifest = SignedManifest::decode(&opened.body).expect("it is valid");
                format!("manifest {}", manifest.version())
            }
            tag => format!("{tag:?}"),
        };
        let under = prekey
            .map(|place| format!(" under k{place}"))
            .unwrap_or_default();
        format!(
            "d{from}>d{to} #{} {what}{under}",
            opened.sequence - START_MS
        )
    }
}

fn describe_body(body: &Body, keys: &KeyLog) -> String {
    match &body.kind {
        BodyKind::Text(_) => format!("text {}", body.id.map_or(0, u128::from_be_bytes)),
        BodyKind::Control(ControlMessage::Copies(CopyControl::Query(sequences, _))) => {
            format!("query {:?}", shorten(sequences))
        }
        BodyKind::Control(ControlMessage::Copies(CopyControl::Answer { handled, missing })) => {
            format!(
                "answer {:?}, missing {:?}",
                shorten(handled),
                shorten(missing)
            )
        }
        BodyKind::Control(ControlMessage::Announcement(stated)) => {
            let name = |id| keys.place_of(id).map(|place| format!("k{place}"));
            let offer = stated
                .prekey
                .as_ref()
                .and_then(|(_, prekey)| name(prekey.id()));
            let uses = stated.prekey_status.uses.and_then(|(_, id)| name(id));
            let [offer, uses] = [offer, uses].map(|name| name.unwrap_or_else(|| "none".to_owned()));
            format!("announcement of {offer}, using {uses}")
        }
        BodyKind::Control(ControlMessage::Encapsulation(_)) => "encapsulation".to_owned(),
        BodyKind::Control(ControlMessage::Relays(_)) => "list".to_owned(),
        BodyKind::Receipt(_) => "receipt or request".to_owned(),
        _ => "control message".to_owned(),
    }
}

fn describe_repair(body: &[u8]) -> String {
    let fields = RepairFields::of_body(body);
    match (fields.request, fields.repair) {
        (Some(request), _) => format!(" with a request from version {}", request.version_min),
        (_, Some(repair)) => {
            let manifests = repair
                .manifests
                .iter()
                .flat_map(|of| SignedManifest::decode(of));
            let versions = Vec::from_iter(manifests.map(|manifest| manifest.version()));
            format!(
                " with the manifests {versions:?} and {} records",
                fields.records.len()
            )
        }
        _ => String::new(),
    }
}

fn shorten(sequences: &[u64]) -> Vec<u64> {
    sequences
        .iter()
        .map(|sequence| sequence - START_MS)
        .collect()
}
