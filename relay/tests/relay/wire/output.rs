//! Exit codes and output that scripts and terminals can rely on.

use std::io::{Read as _, Write as _};

use super::program::{command, fail, succeed};

#[test]
fn a_value_that_looks_like_the_help_flag_is_a_usage_error() {
    let folder = tempfile::tempdir().unwrap();
    let output = command(folder.path())
        .args(["backup", "-hourly.db"])
        .output();
    assert_eq!(output.unwrap().status.code(), Some(2));
    let help = command(folder.path()).args(["backup", "-h"]).output();
    assert!(succeed(help.unwrap()).contains("Usage:"));
}

#[cfg(target_os = "linux")]
#[test]
fn lost_output_is_a_failure() {
    use std::process::Stdio;

    use super::program::{Running, run_command};

    let folder = tempfile::tempdir().unwrap();
    drop(Running::start(&mut run_command(folder.path())));
    let full = || Stdio::from(std::fs::File::create("/dev/full").unwrap());
    let closed = || Stdio::from(std::io::pipe().unwrap().1);
    let failure = |arguments: &str, stdout: Stdio| {
        let mut relay = command(folder.path());
        let output = relay
            .args(arguments.split(' '))
            .stdout(stdout)
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(1), "{arguments}");
        String::from_utf8(output.stderr).unwrap()
    };
    for arguments in [
        "pubkey --data-dir data",
        "address --data-dir data --host relay.example",
        "check-config --data-dir data",
        "completions bash",
    ] {
        assert!(failure(arguments, full()).contains("No space left"));
        assert!(failure(arguments, closed()).contains("Broken pipe"));
    }
    for arguments in ["--help", "--version"] {
        assert!(failure(arguments, full()).contains("No space left"));
    }
    assert!(failure("backup --data-dir data copy.db", full()).starts_with("Copied "));
    let run = run_command(folder.path()).stdout(full()).output();
    assert!(fail(run.unwrap()).contains("No space left"));
}

#[test]
fn health_fails_when_another_program_answers() {
    let folder = tempfile::tempdir().unwrap();
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let server = std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().unwrap();
        assert_ne!(stream.read(&mut [0; 1_024]).unwrap(), 0);
        stream.write_all(b"HTTP/1.1 200 OK\r\n\r\nHello").unwrap();
    });
    let mut health = command(folder.path());
    health
        .arg("health")
        .env("TRUESEAL_RELAY_LISTEN_HEALTH", address);
    assert!(fail(health.output().unwrap()).contains("not from a relay"));
    server.join().unwrap();
}

#[test]
fn echoed_values_are_escaped() {
    let folder = tempfile::tempdir().unwrap();
    let value = "a\u{1b}[2J\u{9b}\u{202e}b";
    let variable = format!("TRUESEAL_RELAY_{value}");
    for (arguments, name) in [
        (&[value][..], "UNUSED"),
        (&["run", "--log", value], "UNUSED"),
        (&["check-config", "--config", value], "UNUSED"),
        (&["check-config"], &variable),
        (&["check-config"], "TRUESEAL_RELAY_ANNOUNCE_NAME"),
    ] {
        let mut relay = command(folder.path());
        let output = relay.args(arguments).env(name, value).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(!text.contains(['\u{1b}', '\u{9b}', '\u{202e}']), "{text:?}");
    }
}

#[test]
fn completions_and_man_pages_cover_the_subcommands() {
    let folder = tempfile::tempdir().unwrap();
    let relay = |arguments: [&str; 2]| command(folder.path()).args(arguments).output().unwrap();
    for shell in ["bash", "zsh", "fish"] {
        assert!(succeed(relay(["completions", shell])).contains("check-config"));
    }
    succeed(relay(["man", "man/man1"]));
    for page in ["sealpost-relay.1", "sealpost-relay-run.1"] {
        assert!(folder.path().join("man/man1").join(page).exists(), "{page}");
    }
    let error = fail(relay(["man", "man/man1/sealpost-relay.1"]));
    assert!(error.contains("could not be written"), "{error}");
}

#[cfg(target_os = "linux")]
#[test]
fn bash_completes_the_flags_of_a_subcommand() {
    let folder = tempfile::tempdir().unwrap();
    let script = command(folder.path())
        .args(["completions", "bash"])
        .output();
    let script = succeed(script.unwrap())
        + "COMP_WORDS=(sealpost-relay run --da) COMP_CWORD=2
           _sealpost__relay sealpost-relay --da run
           echo \"${COMPREPLY[*]}\"";
    let bash = std::process::Command::new("bash")
        .args(["-c", &script])
        .output();
    assert_eq!(succeed(bash.unwrap()), "--data-dir\n");
}
