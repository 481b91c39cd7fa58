//! What `remove` says about the group's relays before it asks.

use crate::program::{Ended, paired, relay, succeed};

#[test]
fn removal_warns_if_it_would_leave_only_a_server_that_was_shut_down() {
    let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let folder = folders[0].path();
    let (old_server, (_new_server, new)) = (paired(folder), relay(folders[1].path()));
    let listed = succeed(folder, "host", &["group", "relays"]);
    let old = listed[0]["relays"][0]["key"].as_str().unwrap();
    succeed(folder, "host", &["group", "relays", "add", &new]);
    succeed(folder, "host", &["group", "relays", "retire", old]);
    succeed(folder, "guest", &["send", "this reads the inbox"]);
    succeed(folder, "guest", &["group", "relays", "approve", &new]);

    let members = succeed(folder, "host", &["members"]);
    let host = members.iter().find(|member| member["is_me"] == true);
    let host = host.unwrap()["id"].as_str().unwrap();
    // Without `--yes` and a terminal, nobody is removed.
    let warns = |options: &[&str]| {
        let ended = Ended::run(folder, "guest", &[&["remove", host], options].concat());
        let mut notes = ended.errors.iter();
        notes.any(|note| note["code"] == "removal-leaves-no-relay")
    };
    assert!(!warns(&[]));
    drop(old_server);
    assert!(warns(&[]));
    assert!(!warns(&["--keep-servers"]));
}
