//! What a push costs with ten times the inboxes, on each store.
//!
//! Every inbox holds a message before the measurement, and each push goes to a random one. Nobody
//! receives. The two sizes have servers of their own, and take turns.

use super::cell::{self, Cell};
use super::load::Load;
use super::options::Options;
use super::peer::sealpost::Sealpost;
use super::process::Start;
use super::run::{GOAL_BYTES, GOAL_DEPTH};
use super::system::{Place, Relays, System};

/// The two numbers of inboxes.
pub(super) const INBOXES: [u64; 2] = [10_000, 100_000];

/// For each round, the cells of [`INBOXES`].
pub(super) type Rounds = Vec<[Cell; 2]>;

/// Measures the store of `system`.
pub(super) async fn measure(
    system: System,
    options: &Options,
    place: &Place<'_>,
) -> anyhow::Result<Rounds> {
    let mut filled = Vec::new();
    for inboxes in INBOXES {
        let folder = place.subfolder(&format!("{system:?}-{inboxes}"))?;
        let start = Start {
            name: "relay",
            folder: &folder,
            is_traced: false,
        };
        let relays = match system {
            System::Relay => Relays::on_sqlite(&start, "sealpost-relay")?,
            _ => Relays::on_postgres(&start, place.certificate, 1).await?,
        };
        let peer: Sealpost = relays.first.spread_over(inboxes);
        peer.fill(GOAL_BYTES).await?;
        filled.push((relays, peer));
    }
    let load = Load {
        bytes: GOAL_BYTES,
        in_flight: GOAL_DEPTH,
        is_online: false,
    };
    let mut rounds = vec![[Cell::default(); 2]; options.rounds * 3];
    for round in &mut rounds {
        for (cell, (relays, peer)) in round.iter_mut().zip(&filled) {
            *cell = cell::measure(peer, load, options.pace, &relays.probe()).await?;
        }
    }
    Ok(rounds)
}
