//! Brings a store from an earlier release up to date when it is opened.
//!
//! The schema is migrated first, and then the file gets its [pass](crate::db::ScrubbedConnection).
//! Both commit in steps that a crash can't tear, and the pass works in place.

use super::schema;
use crate::core::error::StorageFault;
use crate::db::ScrubbedConnection;
use crate::keys::IdentityId;

/// Is told how far an upgrade is, in percent. It isn't called if the store is new or up to date.
pub(crate) type OnUpgrade<'a> = &'a dyn Fn(u8);

/// Upgrades a store of version `found`, or initializes one of version 0.
pub(super) fn run(
    connection: &mut ScrubbedConnection,
    found: u32,
    first: &IdentityId,
    on_upgrade: OnUpgrade<'_>,
) -> Result<(), StorageFault> {
    let mut reported = None;
    let mut report = |percent| {
        if reported.replace(percent) != Some(percent) {
            on_upgrade(percent);
        }
    };
    if (1..schema::VERSION).contains(&found) {
        report(0);
    }
    schema::migrate(connection, found, first)?;
    while !schema::move_outbox(connection)? {
        connection.checkpoint_if_due();
    }
    match run_pass(connection, report) {
        Err(fault) if fault != StorageFault::Damaged => {
            tracing::warn!(%fault, "the upgrade continues when the group is idle");
            connection.truncate_wal();
            Ok(())
        }
        outcome => outcome,
    }
}

fn run_pass(
    connection: &ScrubbedConnection,
    mut report: impl FnMut(u8),
) -> Result<(), StorageFault> {
    while let Some(percent) = connection.pass_percent()? {
        report(percent);
        connection.pass_step()?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
