//! Tests of the wormhole actor on a full disk.

use std::sync::Arc;

use sealpost_protocol::wormhole::{Application, WormholeKey};
use sealpost_testkit::wait::until_async;
use zeroize::Zeroizing;

use super::*;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::error::StorageFault;
use crate::core::profile_id::ProfileId;
use crate::core::wormhole::{Start, Wormhole, WormholeChange, WormholeEnd, timing};
use crate::db::OpenError;
use crate::keys::{KeyItemName, KeyStore as _, MemoryStore};
use crate::os::clock::{SteppedClock, SystemClock};
use crate::wormhole::info::WormholeState;
use crate::wormhole::store::{Amount, Batch, Of};
use crate::wormhole::wormholes::WormholesOptions;

/// Nobody listens there.
const NOWHERE: &str = "http://127.0.0.1:9";

fn options(
    directory: &std::path::Path,
    keys: &Arc<MemoryStore>,
    id: ProfileId,
) -> WormholesOptions {
    WormholesOptions {
        directory: directory.to_owned(),
        profile_id: id,
        key_store: Arc::<MemoryStore>::clone(keys),
        clock: Arc::new(SystemClock),
    }
}

/// A wormhole that both sides have, without one.
fn add(actor: &mut Actor) -> WormholeName {
    let name = WormholeName::generate(&mut system_rng());
    let start = Start::Seed(WormholeKey::from_bytes([3; 32]));
    let wormhole = Wormhole::new(Application::Lasting, start, None, 0, &mut system_rng());
    let entry = Entry {
        of: Of {
            position: None,
            name: name.clone(),
            relay: NOWHERE.to_owned(),
            own_name: "Anna".to_owned(),
            made_at_ms: 0,
        },
        url: RelayUrl::parse(NOWHERE).unwrap(),
        peer_name: String::new(),
        code: None,
        lasting: Some(Machine::new(wormhole, None)),
        ended: None,
        untaken: 0,
        missed: 0,
        arrived: Amount::default(),
        is_fed: true,
        stale: None,
    };
    actor.wormholes.insert(name.clone(), entry);
    name
}

#[tokio::test]
async fn what_a_full_disk_refused_did_not_happen_and_its_number_is_given_again() {
    let folder = tempfile::tempdir().unwrap();
    let (keys, id) = (
        Arc::new(MemoryStore::default()),
        ProfileId::generate(&mut system_rng()),
    );
    let actor = start(options(folder.path(), &keys, id)).await.unwrap();
    let name = actor.call(|actor| Ok(add(actor))).await.unwrap();
    let body = || Zeroizing::new(vec![1; 100_000]);
    assert_eq!(actor.send(&name, body()).await, Ok(0));
    let fill = |is_full| {
        move |actor: &mut Actor| {
            actor.store.fill_disk(is_full);
            Ok(())
        }
    };
    actor.call(fill(true)).await.unwrap();
    let full = Err(WormholesError::Storage(StorageFault::Full));
    assert_eq!(actor.send(&name, body()).await, full);
    let state = |view: Arc<Vec<crate::wormhole::WormholeInfo>>| view[0].trouble;
    let trouble = crate::wormhole::WormholesTrouble::Storage(StorageFault::Full);
    assert_eq!(state(actor.view()), Some(trouble));
    actor.call(fill(false)).await.unwrap();
    assert_eq!(actor.send(&name, body()).await, Ok(1));
    actor.close().await;
    assert_eq!(actor.send(&name, body()).await, Err(WormholesError::Closed));
    // Both are there, and what was refused isn't.
    let actor = start(options(folder.path(), &keys, id)).await.unwrap();
    assert_eq!(actor.view()[0].waiting, 2);
}

#[tokio::test]
async fn wormhole_that_cannot_be_rebuilt_backs_off_again_and_stays_listed() {
    let folder = tempfile::tempdir().unwrap();
    let (keys, id) = (
        Arc::new(MemoryStore::default()),
        ProfileId::generate(&mut system_rng()),
    );
    let actor = start(options(folder.path(), &keys, id)).await.unwrap();
    let name = actor.call(|actor| Ok(add(actor))).await.unwrap();
    let body = || Zeroizing::new(vec![1]);
    assert_eq!(actor.send(&name, body()).await, Ok(0));
    let fallen = name.clone();
    let fall = move |actor: &mut Actor| {
        actor.store.hide_arrived(true);
        actor.fall(&fallen, StorageFault::Full);
        actor.show();
        Ok(())
    };
    actor.call(fall).await.unwrap();
    // Each of these calls has it built anew first, which fails.
    for _ in 0..3 {
        let sent = actor.send(&name, body()).await;
        assert!(matches!(sent, Err(WormholesError::Storage(_))), "{sent:?}");
        let asked = name.clone();
        let read = move |actor: &mut Actor| actor.arrived(&asked, None, 1).map(drop);
        // What handles messages goes on behind this error, and behind no other.
        let read = actor.call(read).await;
        assert!(matches!(read, Err(WormholesError::Storage(_))), "{read:?}");
        let info = actor.view()[0].clone();
        assert_eq!(info.name, name);
        assert!(info.trouble.is_some());
    }
    let repair = |actor: &mut Actor| {
        actor.store.hide_arrived(false);
        Ok(())
    };
    actor.call(repair).await.unwrap();
    actor.call(|_| Ok(())).await.unwrap();
    assert_eq!(actor.send(&name, body()).await, Ok(1));
    assert_eq!((actor.view()[0].waiting, actor.view()[0].arrived), (2, 0));
}

#[tokio::test]
async fn an_end_that_the_other_side_never_came_for_stays_on_the_list_with_what_was_unread() {
    let folder = tempfile::tempdir().unwrap();
    let (keys, id) = (
        Arc::new(MemoryStore::default()),
        ProfileId::generate(&mut system_rng()),
    );
    let at = |now_ms| WormholesOptions {
        clock: Arc::new(SteppedClock::new(now_ms)),
        ..options(folder.path(), &keys, id)
    };
    let actor = start(at(0)).await.unwrap();
    let name = actor.call(|actor| Ok(add(actor))).await.unwrap();
    for number in 0..3 {
        let body = Zeroizing::new(vec![1]);
        assert_eq!(actor.send(&name, body).await, Ok(number));
    }
    let ended = name.clone();
    actor.call(move |actor| actor.end(&ended)).await.unwrap();
    let state = |actor: &ActorHandle| (actor.view()[0].state.clone(), actor.view()[0].untaken);
    assert_eq!(state(&actor), (WormholeState::Ending, 0));
    actor.close().await;
    // The first one counts as the greeting, which says nothing.
    let expected = (WormholeState::Ended(WormholeEnd::Cancelled), 2);
    for _ in 0..2 {
        let actor = start(at(timing::ENDING_MAX_MS)).await.unwrap();
        // Its thread comes to what is due when it comes to it.
        until_async("the wormhole has ended", async || {
            actor.call(|_| Ok(())).await.unwrap();
            state(&actor) == expected
        })
        .await;
        actor.close().await;
    }
}

/// Whether a wormhole takes what comes, and how much it holds.
fn standing(actor: &mut Actor, name: &WormholeName) -> (bool, Amount) {
    let entry = &actor.wormholes[name];
    let machine = entry.lasting.as_ref().unwrap();
    (machine.wormhole.is_taking(), entry.arrived)
}

/// Messages come, as a machine of the wormhole would have it.
fn arrive(actor: &mut Actor, name: &WormholeName, numbers: std::ops::Range<u64>, bytes: usize) {
    let changes = numbers.map(|number| WormholeChange::Arrived {
        number,
        plaintext: Zeroizing::new(vec![0; bytes]),
    });
    let batch = Batch {
        is_lasting: true,
        deadline_ms: None,
        changes: changes.collect(),
    };
    let entry = actor.wormholes.get_mut(name).unwrap();
    let applied = actor
        .store
        .apply(&entry.of, std::slice::from_ref(&batch), None, 0);
    entry.of.position = applied.unwrap();
    commit::note_changes(entry, &[batch]);
    entry.bound_arrived(0);
}

#[tokio::test]
async fn too_much_that_nobody_handles_is_left_to_the_relay_by_count_and_by_bytes() {
    const MIB: usize = 1 << 20;
    for (count, bytes) in [(32, MIB), (4_096, 1)] {
        let folder = tempfile::tempdir().unwrap();
        let (keys, id) = (
            Arc::new(MemoryStore::default()),
            ProfileId::generate(&mut system_rng()),
        );
        let actor = start(options(folder.path(), &keys, id)).await.unwrap();
        let name = actor.call(|actor| Ok(add(actor))).await.unwrap();
        let of = name.clone();
        let outcome = actor.call(move |actor| {
            arrive(actor, &of, 0..count - 1, bytes);
            let before = standing(actor, &of);
            arrive(actor, &of, count - 1..count, bytes);
            Ok((before.0, standing(actor, &of)))
        });
        let (before, behind) = outcome.await.unwrap();
        let amount = |rows: u64| Amount {
            rows,
            bytes: rows * u64::try_from(bytes).unwrap(),
        };
        assert_eq!((before, behind), (true, (false, amount(count))));
        actor.close().await;
        // It is the same behind a restart.
        let actor = start(options(folder.path(), &keys, id)).await.unwrap();
        let of = name.clone();
        let outcome = actor.call(move |actor| {
            let page = actor.arrived(&of, None, usize::MAX)?.len();
            let before = standing(actor, &of);
            actor.handled(&of, count / 2 - 2)?;
            let between = standing(actor, &of);
            actor.handled(&of, count / 2 - 1)?;
            Ok((page, before, between, standing(actor, &of)))
        });
        let (page, before, between, behind) = outcome.await.unwrap();
        assert_eq!(page, if bytes == MIB { 8 } else { 256 });
        assert_eq!(before, (false, amount(count)));
        assert_eq!(between, (false, amount(count / 2 + 1)));
        assert_eq!(behind, (true, amount(count / 2)));
    }
}

#[tokio::test]
async fn a_store_without_its_key_is_not_opened_as_a_new_one() {
    let folder = tempfile::tempdir().unwrap();
    let (keys, id) = (
        Arc::new(MemoryStore::default()),
        ProfileId::generate(&mut system_rng()),
    );
    let actor = start(options(folder.path(), &keys, id)).await.unwrap();
    actor.close().await;
    keys.remove(&KeyItemName::wormholes(&id)).unwrap();
    let opened = start(options(folder.path(), &keys, id)).await;
    assert_eq!(opened.err(), Some(OpenError::KeysMissing));
}
