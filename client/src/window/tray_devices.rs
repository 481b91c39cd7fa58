//! Puts the devices' states into words for the tray's menu, and lists the devices to send to.

use fluent_bundle::FluentArgs;

use super::session::WindowSession;
use super::{TrayAddressee, TrayDevices};
use crate::texts::Catalogue;
use crate::view::{
    AppView, ConnectReason, ConnectionState, DeviceState, GroupStatus, GroupView, Reach,
};

/// The most devices that the menu lists. The window has them all.
const DEVICES_MAX: usize = 6;

impl WindowSession {
    pub(crate) fn tray_devices(&self, view: &AppView) -> TrayDevices {
        let (catalogue, now_ms) = (self.context.catalogue(), self.context.now_ms());
        let groups = view.groups.iter();
        let groups = Vec::from_iter(groups.filter(|one| one.status == GroupStatus::Member));
        let (mut lines, mut waiting_here) = (Vec::new(), 0);
        for group in &groups {
            let states = self.client.last_device_states(&group.id);
            waiting_here += states.waiting_here;
            for device in &states.devices {
                // A phone is the same in every group, but a computer has a state in each.
                let group = (groups.len() > 1).then_some(&group.name);
                let group = group.filter(|name| device.member.is_some() && !name.is_empty());
                let line = device_line(catalogue, device, group, now_ms);
                if !lines.contains(&line) {
                    lines.push(line);
                }
            }
        }
        lines.truncate(DEVICES_MAX);
        let has_others = groups.iter().any(|group| !group.members.is_empty());
        let mut arguments = FluentArgs::new();
        arguments.set("count", waiting_here);
        let summary = catalogue.text_with("devices-waiting-here", &arguments);
        let mut headline = None;
        if has_others && groups.into_iter().all(is_untroubled) {
            headline = Some(summary);
        } else if waiting_here > 0 {
            lines.insert(0, summary);
        }
        TrayDevices {
            headline,
            lines,
            addressees: self.tray_addressees(view),
        }
    }

    /// Lists nothing if there is only one other device, because that is the same as everyone.
    fn tray_addressees(&self, view: &AppView) -> Vec<TrayAddressee> {
        let groups = Vec::from_iter(view.groups.iter().filter(|group| group.admits()));
        let mut found = Vec::new();
        for group in &groups {
            let devices = self.client.known_addressees(&group.id);
            found.extend(devices.iter().map(|device| {
                let is_shared = devices.iter().filter(|one| one.name == device.name).count() > 1;
                let computer = device.computer.as_deref().filter(|_| is_shared);
                let name =
                    Some(group.name.as_str()).filter(|of| groups.len() > 1 && !of.is_empty());
                let label = match Vec::from_iter(computer.into_iter().chain(name)).as_slice() {
                    [] => device.name.clone(),
                    context => format!("{} ({})", device.name, context.join(", ")),
                };
                TrayAddressee {
                    group: group.id.clone(),
                    id: device.id.clone(),
                    label,
                    is_outdated: device.is_outdated,
                }
            }));
        }
        if found.len() > 1 { found } else { Vec::new() }
    }
}

/// Whether a group is connected, or only seems to lack the computer that runs its relay.
fn is_untroubled(group: &GroupView) -> bool {
    use ConnectReason::{Lost, NoAnswer, Refused, WrongKey};
    let (state, reason) = (group.connection.state, group.connection.reason);
    let seems_off = state == ConnectionState::Connecting
        || matches!(reason, Some(Lost | NoAnswer | Refused | WrongKey));
    state == ConnectionState::Connected || (seems_off && group.relay_owner.is_some())
}

fn device_line(
    catalogue: &Catalogue,
    device: &DeviceState,
    group: Option<&String>,
    now_ms: u64,
) -> String {
    let text = |key, name: &'static str, value: String| {
        catalogue.text_with(key, &FluentArgs::from_iter([(name, value)]))
    };
    let counted =
        |key, count: u64| catalogue.text_with(key, &FluentArgs::from_iter([("count", count)]));
    let ago = device
        .last_heard_ms
        .map(|at_ms| match now_ms.saturating_sub(at_ms) / 60_000 {
            0 => catalogue.text("just-now"),
            minutes @ 1..60 => counted("tray-minutes-ago", minutes),
            minutes @ 60..1_440 => counted("tray-hours-ago", minutes / 60),
            minutes => counted("tray-days-ago", minutes / 1_440),
        });
    let mut parts = vec![match (device.reach, ago) {
        (Reach::Reachable, _) => catalogue.text("device-reachable"),
        (Reach::Unreachable, Some(ago)) => text("device-unreachable-heard", "ago", ago),
        (Reach::Unreachable, None) => catalogue.text("device-unreachable"),
        (_, Some(ago)) => text("device-heard", "ago", ago),
        (_, None) => catalogue.text("device-never-heard"),
    }];
    if device.member.is_some() && device.waiting > 0 {
        parts.push(counted("device-waiting", device.waiting));
    }
    if !device.unconfirmed_removals.is_empty() {
        let names = device.unconfirmed_removals.join(", ");
        parts.push(text("device-removal-unconfirmed", "names", names));
    }
    let group = group.map(|name| format!(" ({name})")).unwrap_or_default();
    format!("{}{group}: {}", device.name, parts.join(" · "))
}
