//! The profile's proxy setting. If it is unset, the proxy environment variables apply.

use std::path::Path;

use sealpost_engine::net::{self, Proxy};
use sealpost_engine::profile::Profile;

use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::groups::Groups;
use crate::profile::settings::PROXY;
use crate::view::ProxyView;

/// Applies the proxy of the profile in `directory` to this process, without holding the profile.
/// For programs that also connect by themselves.
pub fn apply_stored(directory: &Path) {
    net::set_proxy(PROXY.peek(directory).as_deref());
}

pub(crate) fn apply(profile: &Profile) {
    net::set_proxy(PROXY.get(profile).as_deref());
}

/// Stores and applies a proxy; `None` or a blank text removes it. Unlike in the environment, the
/// scheme is required: otherwise any word would be an HTTP proxy, and so would Tor's port.
pub(crate) fn set(context: &Context, groups: &Groups, url: Option<&str>) -> Result<(), Error> {
    let url = url.map(str::trim).filter(|url| !url.is_empty());
    if url.is_some_and(|url| !url.contains("://") || Proxy::parse(url).is_err()) {
        return Err(ErrorCode::ProxyInvalid.into());
    }
    let (profile, _) = context.opened()?;
    PROXY.set(&profile, &url.map(str::to_owned))?;
    apply(&profile);
    // The proxy also decides which of the members' addresses need approval.
    for (_, engine) in groups.engines() {
        engine.reconnect();
    }
    context.changed();
    Ok(())
}

pub(crate) fn view() -> Option<ProxyView> {
    net::proxy_in_use().map(|in_use| ProxyView {
        url: in_use.proxy.ok().map(|proxy| proxy.to_shown()),
        is_from_environment: in_use.is_from_environment,
    })
}
