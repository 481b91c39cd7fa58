//! The store of the profile's links (pairings of two devices), and the commands with which API
//! callers exchange their own messages over them. The `phones` module uses the same store.

use std::sync::Arc;

use sealpost_engine::keys::KeyItemName;
use sealpost_engine::link::{
    Arrived, LinkContent, LinkInfo, LinkName, LinkPlace, LinkProgress, LinkState, LinkTrouble,
    Links, LinksError, LinksOptions, PairingOptions, PairingPhase, RelayUrl, SentRow,
};
use sealpost_engine::profile::LINKS_DATABASE;
use sealpost_engine::tasks::{Settled, idle};
use sealpost_protocol::link::code::PairingCode;
use sealpost_protocol::link::key::Role;
use sealpost_protocol::link::payload::PayloadId;

use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::PHONES;
use crate::profile::stores;
use crate::runtime::blocking;
use crate::view::{
    LinkArrived, LinkBody, LinkMessageIds, LinkPairingView, LinkSent, LinkSummary, LinkView,
    LinksView, NotePassedOver, OnLink, PhonePairingStep, SendLink, SentMessage, read_client_id,
};

pub(crate) struct LinkStore {
    context: Arc<Context>,
    links: tokio::sync::Mutex<Option<Links>>,
}

/// How many messages one call returns.
const PAGE_ROWS: usize = 100;

impl LinkStore {
    pub(crate) fn new(context: Arc<Context>) -> Arc<Self> {
        Arc::new(Self {
            context,
            links: tokio::sync::Mutex::default(),
        })
    }

    /// The links, whose store is opened or created at the first call.
    pub(crate) async fn open(&self) -> Result<Links, Error> {
        let mut slot = self.links.lock().await;
        if let Some(links) = &*slot {
            return Ok(links.clone());
        }
        let (profile, key_store) = self.context.opened()?;
        let path = profile.directory().join(LINKS_DATABASE);
        let options = LinksOptions {
            directory: profile.directory().to_owned(),
            profile_id: profile.id(),
            key_store,
            clock: Arc::clone(&self.context.setup.clock),
        };
        let opened = match stores::check(&profile, LINKS_DATABASE) {
            Ok(()) => Links::open(options).await,
            Err(fault) => Err(fault.into()),
        };
        let links = opened.map_err(|error| Error::of_links(error).in_file(&path))?;
        stores::note_all(&profile);
        let (mut events, context) = (links.subscribe(), Arc::clone(&self.context));
        self.context.tasks.spawn(async move {
            while idle(events.next()).await.is_some() {
                context.changed();
            }
        });
        Ok(slot.insert(links).clone())
    }

    /// Whether the profile has ever had a link. One that hasn't needs no store, and no key.
    pub(crate) fn exists(&self) -> bool {
        let profile = self.context.profile();
        profile.is_some_and(|profile| stores::is_expected(&profile, LINKS_DATABASE))
    }

    /// Gives up a store that doesn't open. The next one starts empty.
    pub(crate) async fn set_aside(&self) -> Result<(), Error> {
        let (profile, keys) = self.context.opened()?;
        blocking(move || {
            stores::set_aside(&profile, LINKS_DATABASE)?;
            Ok(keys.set_aside(&KeyItemName::links(&profile.id()))?)
        })
        .await?
    }

    pub(crate) async fn close(&self) {
        if let Some(links) = self.links.lock().await.take() {
            links.close().await;
        }
    }

    /// See [`Links::finish_work`]. Opens no store.
    pub(crate) async fn finish_work(&self) -> Settled {
        let links = self.links.lock().await.clone();
        match links {
            Some(links) => links.finish_work().await,
            None => Settled::default(),
        }
    }

    /// Lists the links. Creates no store, and so no key.
    pub(crate) async fn list(&self) -> Result<LinksView, Error> {
        if !self.exists() {
            return Ok(LinksView::default());
        }
        let links = self.open().await?;
        Ok(LinksView {
            links: links.list().iter().map(link_view).collect(),
            erasing: links.erasing(),
        })
    }

    /// Starts a pairing in which this device shows the code.
    pub(crate) async fn start(&self, relay: &str) -> Result<OnLink, Error> {
        let relay = RelayUrl::parse(relay.trim())?;
        let options = PairingOptions {
            place: LinkPlace::At(relay.clone()),
            shown_url: relay,
            my_name: self.context.device_name(),
        };
        let name = self.open().await?.start_pairing(options).await?.name;
        Ok(OnLink {
            link: name.as_str().to_owned(),
        })
    }

    pub(crate) async fn join(&self, code: &str) -> Result<OnLink, Error> {
        let name = self
            .open()
            .await?
            .join(code, &self.context.device_name())
            .await?;
        Ok(OnLink {
            link: name.as_str().to_owned(),
        })
    }

    /// Confirms a pairing's digits, or cancels it.
    pub(crate) async fn end_pairing(&self, link: &str, confirm: bool) -> Result<(), Error> {
        let (links, name) = self.find(link).await?;
        Ok(match confirm {
            true => links.confirm_digits(&name).await,
            false => links.cancel_pairing(&name).await,
        }?)
    }

    pub(crate) async fn note_passed_over(&self, args: NotePassedOver) -> Result<(), Error> {
        let (links, name) = self.find(&args.phone).await?;
        Ok(links.note_passed_over(&name, args.count).await?)
    }

    pub(crate) async fn send(&self, args: SendLink) -> Result<SentMessage, Error> {
        let (links, name) = self.find_for_caller(&args.link).await?;
        let id = args.id.as_deref().map(read_client_id).transpose()?;
        let content = args
            .key
            .map_or(LinkContent::Message, |key| LinkContent::State { key });
        let id = links
            .send(
                &name,
                content,
                args.text.into_bytes(),
                id.map(PayloadId::from_bytes),
            )
            .await?;
        Ok(SentMessage { id: id.to_text() })
    }

    pub(crate) async fn outbox(&self, link: &str) -> Result<Vec<LinkSent>, Error> {
        let (links, name) = self.find(link).await?;
        let sent = |row: SentRow| {
            let (state, reason) = match row.progress {
                LinkProgress::OnRelay => ("on_relay", None),
                LinkProgress::Failed(reason) => ("failed", Some(reason.code().to_owned())),
                progress => (progress.code(), None),
            };
            LinkSent {
                link: link.to_owned(),
                message_id: row.id.to_text(),
                state: state.to_owned(),
                reason,
                body: link_body(row.content, row.body),
                queued_at_ms: row.queued_at_ms,
            }
        };
        Ok(links.outbox(&name).await?.into_iter().map(sent).collect())
    }

    pub(crate) async fn inbox(&self, link: &str) -> Result<Vec<LinkArrived>, Error> {
        let (links, name) = self.find_for_caller(link).await?;
        let arrived = |row: Arrived| LinkArrived {
            link: link.to_owned(),
            position: row.position,
            message_id: row.id.to_text(),
            body: link_body(row.content, row.body),
            sealed_at_ms: row.sealed_at_ms,
        };
        Ok(links
            .arrived(&name, 0, PAGE_ROWS)
            .await?
            .into_iter()
            .map(arrived)
            .collect())
    }

    /// Forgets messages that arrived and were handled.
    pub(crate) async fn acknowledge(&self, args: LinkMessageIds) -> Result<(), Error> {
        let (links, name) = self.find_for_caller(&args.link).await?;
        for id in args.ids.iter().filter_map(|id| PayloadId::parse(id)) {
            links.handled(&name, id).await?;
        }
        Ok(())
    }

    /// Takes messages that failed off the outbox.
    pub(crate) async fn dismiss(&self, args: LinkMessageIds) -> Result<(), Error> {
        let (links, name) = self.find_for_caller(&args.link).await?;
        for id in args.ids.iter().filter_map(|id| PayloadId::parse(id)) {
            links.dismiss_failed(&name, id).await?;
        }
        Ok(())
    }

    /// A link whose messages a caller may exchange. Those of a phone are on their way to a group.
    async fn find_for_caller(&self, link: &str) -> Result<(Links, LinkName), Error> {
        let (links, name) = self.find(link).await?;
        let phones = PHONES.get(&self.context.opened()?.0).phones;
        match links.info(&name).map(|info| info.place) {
            Some(place) if place == LinkPlace::Here || phones.contains_key(name.as_str()) => {
                Err(Error::new(ErrorCode::LinkProblem).with_reason("phone"))
            }
            _ => Ok((links, name)),
        }
    }

    pub(crate) async fn find(&self, link: &str) -> Result<(Links, LinkName), Error> {
        let phones = self.context.setting(PHONES);
        let link = phones.link_of(link);
        let name = LinkName::parse(link).filter(|_| self.exists());
        let name = name.ok_or(LinksError::UnknownLink)?;
        let links = self.open().await?;
        links.info(&name).ok_or(LinksError::UnknownLink)?;
        Ok((links, name))
    }
}

/// What a link's pairing code names: the relay's URL, and the name of the device that shows it.
///
/// # Errors
///
/// `link-problem` or `code-relay-invalid`, with the part that is wrong.
pub fn read_link_code(url: &str) -> Result<(String, Option<String>), Error> {
    let code = PairingCode::parse(url)?;
    Ok((
        RelayUrl::parse(code.base_url())?.to_text(),
        code.name().map(str::to_owned),
    ))
}

pub(crate) const fn pairing_step(phase: PairingPhase) -> PhonePairingStep {
    match phase {
        PairingPhase::Claiming => PhonePairingStep::Preparing,
        PairingPhase::Waiting => PhonePairingStep::Code,
        PairingPhase::Exchanging => PhonePairingStep::Contacted,
        PairingPhase::Comparing => PhonePairingStep::Compare,
        PairingPhase::Finishing | PairingPhase::Done | PairingPhase::Failed(_) => {
            PhonePairingStep::Finishing
        }
    }
}

fn link_view(link: &LinkInfo) -> LinkView {
    let problem = |reason| Some(Error::new(ErrorCode::LinkProblem).with_reason(reason));
    let trouble = link.trouble.map(|trouble| match &link.place {
        LinkPlace::At(url) => Error::from(trouble).at_web_port(url),
        LinkPlace::Here => trouble.into(),
    });
    let (mut reason, mut pairing) = (None, None);
    let error = match &link.state {
        LinkState::Ended(end) => {
            reason = Some(end.code().to_owned());
            Some((*end).into())
        }
        LinkState::Lost => problem("lost"),
        LinkState::Unconfirmed { .. } => {
            trouble.or_else(|| problem(link.last_contact_ms.map_or("unheard", |_| "unconfirmed")))
        }
        LinkState::Active => trouble,
        LinkState::Pairing(info) => {
            pairing = Some(LinkPairingView {
                step: pairing_step(info.phase),
                url: info.url.as_ref().map(|url| url.as_str().to_owned()),
                digits: info.digits.clone(),
                expires_at_ms: info.expires_at_ms,
            });
            trouble
        }
    };
    let id = link.name.as_str().to_owned();
    let summary = LinkSummary {
        name: name_or_id(&link.peer_name, &id),
        link: id,
        role: if link.role == Role::A { "a" } else { "b" }.to_owned(),
        state: link.state.code().to_owned(),
        reason,
        trouble: link.trouble.map(|trouble| trouble.code().to_owned()),
        relay: match &link.place {
            LinkPlace::Here => None,
            LinkPlace::At(url) => Some(url.to_text()),
        },
        last_contact_ms: link.last_contact_ms,
        waiting: link.waiting,
        arrived: link.arrived,
        passed_over: link.passed_over,
        passed_over_at_ms: link.passed_over_at_ms,
    };
    let is_over = matches!(link.state, LinkState::Lost | LinkState::Ended(_));
    LinkView {
        summary,
        error,
        is_stalled: is_over || link.trouble.is_some_and(LinkTrouble::is_of_relay),
        has_looked: link.has_looked,
        pairing,
    }
}

fn link_body(content: LinkContent, body: Vec<u8>) -> LinkBody {
    let key = match content {
        LinkContent::Message => None,
        LinkContent::State { key } => Some(key),
    };
    let (text, bytes) = match String::from_utf8(body) {
        Ok(text) => (Some(text), None),
        Err(error) => (None, Some(hex::encode(error.as_bytes()))),
    };
    LinkBody { key, text, bytes }
}

/// A link or wormhole is listed under its id until the other side has sent its name.
pub(crate) fn name_or_id(name: &str, id: &str) -> String {
    if name.is_empty() { id } else { name }.to_owned()
}
