//! A group on a private relay, from its token to the token's revocation.

use crate::program::{Ended, Running, relay};

#[test]
fn founder_gives_a_token_and_a_revoked_one_is_reported() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let run = |profile, arguments: &[&str]| Ended::run(folder, profile, arguments);
    for profile in ["relay", "host", "guest"] {
        assert_eq!(run(profile, &["init", "--key-store", "file"]).exit, 0);
    }
    let (_relay, address) = relay(folder);
    assert_eq!(
        run("relay", &["relay", "make-private"]).said[0]["private"],
        true
    );
    let new = ["group", "new", "Home", "--relay", &address];
    let refused = run("host", &new);
    assert_eq!(
        (refused.exit, refused.only_code()),
        (8, "access-token-needed")
    );

    let file = folder.join("token");
    let allow = || {
        let allowed = run("relay", &["relay", "allow", "Home"]);
        std::fs::write(&file, allowed.said[0]["access_token"].to_string()).unwrap();
    };
    allow();
    let from_file = ["--token-file", file.to_str().unwrap()];
    assert_eq!(run("host", &[&new[..], &from_file].concat()).exit, 0);
    let mut pair = Running::start(folder, "host", &["pair", "--accept"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    assert_eq!(
        run("guest", &["join", link.as_str().unwrap(), "--yes"]).exit,
        0
    );
    assert!(pair.child.wait().unwrap().success());
    let doctor = run("host", &["doctor"]);
    assert_eq!(doctor.exit, 0, "{doctor:?}");
    assert_eq!(doctor.said.last().unwrap()["relay_private"], true);

    assert_eq!(run("relay", &["relay", "revoke", "Home"]).exit, 0);
    assert_eq!(
        run("host", &["status"]).said[0]["rejection"],
        "tokenUnknown"
    );
    let sent = run("host", &["send", "hello"]);
    assert!(
        sent.errors[0]["text"].to_string().contains("was revoked"),
        "{sent:?}"
    );
    let set_token = [&["group", "token"][..], &from_file].concat();
    assert_eq!(run("host", &set_token).only_code(), "access-token-unknown");
    allow();
    assert_eq!(run("host", &set_token).exit, 0);
    assert_eq!(run("host", &["send", "again", "--wait", "60"]).exit, 0);
}
