//! `relay users`, `make-private`, `make-open`, `allow`, `revoke` and `replace-key`: who may use the
//! profile's relay.

use sealpost_client::view::{NewAccessToken, RelayUserName, SetRelayPrivate};

use crate::arguments::RelayAccess;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::report::Report;

pub(super) async fn run(cli: &Invocation, command: &RelayAccess) -> Result<(), Failure> {
    let api = cli.api().await?;
    let named = |name: &String| RelayUserName { name: name.clone() };
    let set_private = |is_private, keep_devices| {
        api.set_relay_private(SetRelayPrivate {
            is_private,
            keep_devices,
        })
    };
    match command {
        RelayAccess::Users => {}
        RelayAccess::MakePrivate { keep_devices } => set_private(true, *keep_devices).await?,
        RelayAccess::MakeOpen => set_private(false, false).await?,
        RelayAccess::Allow { name } => {
            let NewAccessToken { name, access_token } = api.allow_group(named(name)).await?;
            return cli.output.print(Report::AccessToken { name, access_token });
        }
        RelayAccess::ReplaceKey => {
            let address = api.replace_relay_key().await?;
            return cli.output.print(Report::RelayKeyReplaced { address });
        }
        RelayAccess::Revoke { name } => {
            api.revoke_group(named(name)).await?;
            return cli
                .output
                .print(Report::TokenRevoked { name: name.clone() });
        }
    }
    let users = api.relay_users().await?;
    cli.output.print(Report::RelayUsers {
        private: users.is_private,
        own: users.own,
        allowed: users.allowed,
        unknown_devices: users.unknown_devices,
    })
}
