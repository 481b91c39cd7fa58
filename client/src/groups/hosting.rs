//! Passes the embedded relay to the engines of the groups that it serves.

use sealpost_engine::group::Hosting;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::relay_statement::HostAddress;

use super::Groups;
use crate::error::Error;

/// The addresses of the embedded relay.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct OwnRelay {
    /// Where this device dials it.
    pub(crate) local: RelayAddress,
    /// What invitations name, while it runs.
    pub(crate) shared: Option<RelayAddress>,
    /// Where members reach it from outside its network.
    pub(crate) public: Option<RelayAddress>,
    /// Where else members may reach it. This and `web_ports` are `None` while they are unknown.
    pub(crate) others: Option<Vec<HostAddress>>,
    pub(crate) web_ports: Option<Vec<u16>>,
}

impl OwnRelay {
    fn into_hosting(self, secret: &NoiseSecret) -> Hosting {
        let secret = NoiseSecret::from_bytes(*secret.as_bytes());
        let mut hosting = Hosting::new(secret, self.local, self.public);
        if let Some(others) = self.others {
            hosting = hosting.with_other_addresses(others);
        }
        match self.web_ports {
            Some(ports) => hosting.with_web_ports(ports),
            None => hosting,
        }
    }
}

/// What an engine was last told about the embedded relay.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) enum Hosted {
    #[default]
    Unknown,
    No,
    At(Box<OwnRelay>),
}

impl Groups {
    /// Lists the embedded relay in a group, or retires it for `None`. Repeating a call is cheap.
    pub(crate) async fn set_hosting(
        &self,
        group: &str,
        relay: Option<(&NoiseSecret, OwnRelay)>,
    ) -> Result<(), Error> {
        let wanted = match &relay {
            Some((_, relay)) => Hosted::At(Box::new(relay.clone())),
            None => Hosted::No,
        };
        if self.with(group, |group| group.hosted == wanted) == Some(true) {
            return Ok(());
        }
        let hosting = relay.map(|(secret, relay)| relay.into_hosting(secret));
        self.engine(group)?.set_hosting(hosting).await?;
        self.with(group, |group| group.hosted = wanted);
        Ok(())
    }
}
