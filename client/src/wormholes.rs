//! The profile's lasting wormholes, whose store is opened at its first use.

use std::sync::Arc;

use sealpost_engine::keys::KeyItemName;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::profile::WORMHOLES_DATABASE;
use sealpost_engine::wormhole::{
    CODE_LIFE_MS, WormholeInfo, WormholeName, WormholeState, Wormholes, WormholesError,
    WormholesOptions,
};
use sealpost_protocol::wormhole::WormholeCode;
use zeroize::Zeroizing;

use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::links::name_or_id;
use crate::profile::stores;
use crate::runtime::blocking;
use crate::view::{
    AcknowledgeWormhole, EndWormhole, OnWormhole, OpenWormhole, WormholeMessage, WormholeSummary,
    WormholeText, WormholeView,
};

/// How many messages one call returns.
const PAGE_ROWS: usize = 100;

pub(crate) struct WormholeStore {
    context: Arc<Context>,
    wormholes: tokio::sync::Mutex<Option<Wormholes>>,
}

impl WormholeStore {
    pub(crate) fn new(context: Arc<Context>) -> Self {
        Self {
            context,
            wormholes: tokio::sync::Mutex::default(),
        }
    }

    fn exists(&self) -> bool {
        let profile = self.context.profile();
        profile.is_some_and(|profile| stores::is_expected(&profile, WORMHOLES_DATABASE))
    }

    /// Gives up a store that doesn't open. The next one starts empty.
    pub(crate) async fn set_aside(&self) -> Result<(), Error> {
        let (profile, keys) = self.context.opened()?;
        blocking(move || {
            stores::set_aside(&profile, WORMHOLES_DATABASE)?;
            Ok(keys.set_aside(&KeyItemName::wormholes(&profile.id()))?)
        })
        .await?
    }

    pub(crate) async fn close(&self) {
        if let Some(wormholes) = self.wormholes.lock().await.take() {
            wormholes.close().await;
        }
    }

    /// Lists the wormholes. Creates no store, and so no key.
    pub(crate) async fn list(&self) -> Result<Vec<WormholeView>, Error> {
        if !self.exists() {
            return Ok(Vec::new());
        }
        let all = self.store().await?.list();
        Ok(all
            .iter()
            .map(|info| wormhole_view(info, self.context.now_ms()))
            .collect())
    }

    pub(crate) async fn open(&self, args: OpenWormhole) -> Result<OnWormhole, Error> {
        let (relay, name) = (
            RelayUrl::parse(args.relay.trim())?,
            self.context.device_name(),
        );
        let code = args
            .code
            .as_deref()
            .map(WormholeCode::read_any)
            .transpose()?;
        let opened = match code {
            Some(typed) => self.store().await?.join(relay, typed.code, &name).await?,
            None => self.store().await?.make(relay, &name).await?,
        };
        Ok(OnWormhole {
            wormhole: opened.as_str().to_owned(),
        })
    }

    pub(crate) async fn send(&self, args: WormholeText) -> Result<u64, Error> {
        let (all, name) = self.find(&args.wormhole).await?;
        Ok(all
            .send(&name, Zeroizing::new(args.text.into_bytes()))
            .await?)
    }

    pub(crate) async fn inbox(&self, wormhole: &str) -> Result<Vec<WormholeMessage>, Error> {
        let (all, name) = self.find(wormhole).await?;
        let page = all.arrived(&name, None, PAGE_ROWS).await?.into_iter();
        let messages = page.map(|message| WormholeMessage {
            wormhole: wormhole.to_owned(),
            number: message.number,
            text: String::from_utf8_lossy(&message.body).into_owned(),
            arrived_at_ms: message.arrived_at_ms,
        });
        Ok(messages.collect())
    }

    pub(crate) async fn acknowledge(&self, args: AcknowledgeWormhole) -> Result<(), Error> {
        let (all, name) = self.find(&args.wormhole).await?;
        if args.missed > 0 {
            all.missed_told(&name, args.missed).await?;
        }
        if let Some(through) = args.through {
            all.handled(&name, through).await?;
        }
        Ok(())
    }

    /// Ends a wormhole, or takes one that has ended off the list.
    pub(crate) async fn end(&self, args: EndWormhole) -> Result<(), Error> {
        let (all, name) = self.find(&args.wormhole).await?;
        Ok(match all.info(&name).map(|info| info.state) {
            Some(WormholeState::Ended(_)) => all.dismiss(&name).await,
            _ if args.forget => all.forget(&name).await,
            _ => all.end(&name).await,
        }?)
    }

    pub(crate) async fn retry(&self, wormhole: &str) -> Result<(), Error> {
        let (all, name) = self.find(wormhole).await?;
        Ok(all.try_again(&name).await?)
    }

    pub(crate) async fn move_to(&self, args: WormholeText) -> Result<(), Error> {
        let (all, name) = self.find(&args.wormhole).await?;
        Ok(all
            .move_to(&name, RelayUrl::parse(args.text.trim())?)
            .await?)
    }

    async fn find(&self, wormhole: &str) -> Result<(Wormholes, WormholeName), Error> {
        let name = WormholeName::parse(wormhole).ok_or(WormholesError::Unknown)?;
        Ok((self.store().await?, name))
    }

    async fn store(&self) -> Result<Wormholes, Error> {
        let mut slot = self.wormholes.lock().await;
        if let Some(wormholes) = &*slot {
            return Ok(wormholes.clone());
        }
        let (profile, key_store) = self.context.opened()?;
        let path = profile.directory().join(WORMHOLES_DATABASE);
        let options = WormholesOptions {
            directory: profile.directory().to_owned(),
            profile_id: profile.id(),
            key_store,
            clock: Arc::clone(&self.context.setup.clock),
        };
        let opened = match stores::check(&profile, WORMHOLES_DATABASE) {
            Ok(()) => Wormholes::open(options).await,
            Err(fault) => Err(fault.into()),
        };
        let wormholes = opened.map_err(|error| Error::of_wormholes(error).in_file(&path))?;
        stores::note_all(&profile);
        let (mut events, context) = (wormholes.subscribe(), Arc::clone(&self.context));
        tokio::spawn(async move {
            while events.next().await.is_some() {
                context.changed();
            }
        });
        Ok(slot.insert(wormholes).clone())
    }
}

fn wormhole_view(info: &WormholeInfo, now_ms: u64) -> WormholeView {
    let problem = Error::new(ErrorCode::WormholeProblem);
    let (end, error) = match &info.state {
        WormholeState::Ended(end) if info.untaken > 0 => (
            Some(end),
            Some(
                problem
                    .with_number("count", info.untaken)
                    .with_reason("untaken"),
            ),
        ),
        state @ (WormholeState::Ended(end) | WormholeState::Stopped(end)) => (
            Some(end),
            Some(problem.with_reason(end.code()).within(state.code())),
        ),
        _ => {
            let error = info.trouble.map(Error::from);
            (None, error.map(|error| error.at_web_port(&info.relay)))
        }
    };
    let id = info.name.as_str().to_owned();
    let summary = WormholeSummary {
        name: name_or_id(&info.peer_name, &id),
        wormhole: id,
        state: info.state.code().to_owned(),
        reason: end.map(|end| end.code().to_owned()),
        trouble: info.trouble.map(|trouble| trouble.code().to_owned()),
        relay: info.relay.to_text(),
        heard_ms: info.heard_ms,
        waiting: info.waiting,
        on_relay: info.on_relay,
        untaken: info.untaken,
        missed: info.missed,
        arrived: info.arrived,
    };
    let code = match &info.state {
        WormholeState::ByCode(Some(code)) => Some(code.to_text().to_string()),
        _ => None,
    };
    // Both sides were to hear from each other while the code of the later one was valid.
    let is_late = now_ms >= info.made_at_ms.saturating_add(2 * CODE_LIFE_MS);
    WormholeView {
        summary,
        error,
        code,
        is_open: info.is_open,
        is_overdue: is_late && info.state == WormholeState::Unheard,
    }
}
