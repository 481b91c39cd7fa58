//! Builds the UI's view of the running short-code exchanges.

use std::collections::BTreeSet;

use sealpost_engine::discovery::FoundRelay;
use sealpost_engine::net;
use sealpost_engine::transfer::by_code::{FileStage, Server, Status};
use sealpost_engine::wormhole::hand_over::{HandOverEnd, Stage};

use super::{Codes, HandedOver, Which, is_offer_open, link};
use crate::error::Error;
use crate::groups::relays::is_home_dropped;
use crate::media::{passive_file, qr_code};
use crate::view::{
    CodeDetails, CodeFiles, CodeRelayKind, CodeRelayView, CodeStep, CodeView, CodesView, FileItem,
    TransferState, TransferView,
};

impl Codes {
    /// The codes, and where one may be valid; `found` are the relays on the local network.
    pub(crate) fn view(&self, found: &[FoundRelay]) -> CodesView {
        self.end_stale_invitation();
        let relays = self.known_relays(found);
        let (is_locked, state) = (self.is_locked(), self.state());
        let view = |which| Some(code_view(which, state.visible(which, is_locked)?));
        CodesView {
            given: view(Which::Given),
            taken: view(Which::Taken),
            text_given: view(Which::TextGiven),
            text_taken: view(Which::TextTaken),
            lost: state.lost,
            relays,
        }
    }

    pub(crate) fn details(&self) -> CodeDetails {
        let (is_locked, state) = (self.is_locked(), self.state());
        let [given, taken] =
            [Which::TextGiven, Which::TextTaken].map(|which| state.visible(which, is_locked));
        let link = given.and_then(|one| {
            let standing = one.exchange.status().standing;
            let code = standing.code.filter(|_| standing.stage == Stage::Waiting)?;
            Some(link::write(code, &one.place.told))
        });
        CodeDetails {
            qr_svg: link.as_deref().and_then(qr_code::draw),
            link,
            given: given.and_then(|one| CodeFiles::of(&one.status.borrow(), true)),
            taken: taken.and_then(|one| CodeFiles::of(&one.status.borrow(), false)),
        }
    }

    /// The relays on this network that serve codes, then those of this profile's groups; none that is
    /// on this computer. An announcement comes first because it names the port.
    fn known_relays(&self, found: &[FoundRelay]) -> Vec<CodeRelayView> {
        let nearby = found.iter().filter_map(|one| {
            let (key, web) = (*one.relay.public_key(), one.web.clone()?);
            Some((key, web, CodeRelayKind::Found, one.name.clone()))
        });
        let of_groups = self
            .groups
            .engines()
            .into_iter()
            .filter_map(|(id, engine)| {
                let relay = engine.relay().filter(|_| !is_home_dropped(&engine))?;
                let (kind, name) = match self.groups.relay_owner(&id) {
                    Some(owner) => (CodeRelayKind::Member, owner),
                    None => (
                        CodeRelayKind::Group,
                        engine.group_name().unwrap_or_default(),
                    ),
                };
                Some((*relay.public_key(), net::web_url(&relay).ok()?, kind, name))
            });
        let mut keys = BTreeSet::from_iter(self.relay.public_key());
        let mut relays: Vec<CodeRelayView> = Vec::new();
        for (key, url, kind, name) in nearby.chain(of_groups) {
            // A host named `public` must not be taken for the public servers.
            let relay = Server::from(url).to_spoken();
            if keys.insert(key) && relays.iter().all(|one| one.relay != relay) {
                relays.push(CodeRelayView { relay, kind, name });
            }
        }
        relays
    }
}

impl CodeFiles {
    /// Describes the files of an exchange, if it has any. `gives` says whether this side sends them.
    pub fn of(status: &Status, gives: bool) -> Option<Self> {
        let files = status.files.as_ref()?;
        let failure = Error::of_exchange(status);
        let state = match files.stage {
            _ if failure.is_some() => TransferState::Failed,
            _ if status.standing.end().is_some() => TransferState::Done,
            FileStage::Offered => TransferState::Offered,
            _ if gives => TransferState::Uploading,
            FileStage::Finishing => TransferState::Saving,
            _ => TransferState::Downloading,
        };
        Some(Self {
            item: FileItem {
                name: files.name.clone(),
                bytes: files.bytes,
                is_folder: files.is_folder,
            },
            file_count: files.files,
            transfer: TransferView {
                state,
                wait: None,
                failure,
                done_bytes: files.done_bytes,
                total_bytes: files.total_bytes,
                bytes_per_second: files.bytes_per_second,
                is_kept: false,
                is_readable: false,
                saved: Vec::from_iter(files.saved.iter().map(|path| path.display().to_string())),
                saving_to: None,
            },
            is_direct: files.is_relayed.map(|is_relayed| !is_relayed),
            is_openable: !files.is_folder && passive_file::has_passive_name(&files.name),
            changes: files.changes.clone().into(),
        })
    }
}

fn code_view(which: Which, one: &HandedOver) -> CodeView {
    let status = one.exchange.status();
    let standing = &status.standing;
    let step = match standing.stage {
        _ if one.failure.is_some() => CodeStep::Over,
        Stage::Reaching => CodeStep::Reaching,
        Stage::Waiting => CodeStep::Waiting,
        Stage::Met => CodeStep::Met,
        Stage::Passing if which == Which::TextTaken && is_offer_open(&status) => CodeStep::Arrived,
        Stage::Passing => CodeStep::Passing,
        Stage::Arrived => CodeStep::Arrived,
        Stage::Over(HandOverEnd::Done) => CodeStep::Done,
        Stage::Over(_) => CodeStep::Over,
    };
    let failure = match standing.stage {
        Stage::Over(_) if standing.relay_failure().is_none() => Error::of_exchange(&status),
        _ => (standing.trouble)
            .map(|trouble| Error::from(trouble).at_web_port(one.place.told.mailbox())),
    };
    // A code that is spent is of no use to anybody.
    let is_good = !matches!(step, CodeStep::Over | CodeStep::Done);
    let code = standing.code.as_ref().filter(|_| is_good);
    CodeView {
        group: one.window.as_ref().map(|window| window.group.clone()),
        gives: matches!(which, Which::Given | Which::TextGiven),
        step,
        code: code.map(|code| code.to_text().to_string()),
        relay: one.place.told.to_spoken(),
        server: one.place.told.mailbox().to_server(),
        since_ms: standing.since_ms,
        expires_at_ms: one.expires_at_ms,
        failure: one.failure.clone().or(failure),
    }
}
