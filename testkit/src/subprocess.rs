//! Child processes of tests: a program without the test's environment, or the test itself.
//!
//! `cargo test` runs all tests of a binary in one process. A test that needs process-wide state,
//! such as the global `tracing` subscriber, runs itself again as the only test of a child.

use std::ffi::OsStr;
use std::process::{Command, Output};

/// Set in the child's environment.
const CHILD: &str = "SEALPOST_TEST_CHILD";

/// Returns whether this process was started by [`rerun_current_test`].
pub fn is_child() -> bool {
    std::env::var_os(CHILD).is_some()
}

/// Runs the current test in a child process, in which [`is_child`] is true.
///
/// # Panics
///
/// If the child fails, or if called from a thread that the test has spawned.
#[track_caller]
pub fn rerun_current_test() {
    rerun_current_test_with(&[]);
}

/// Like [`rerun_current_test`], with further environment variables.
#[track_caller]
pub fn rerun_current_test_with(variables: &[(&str, &str)]) {
    // libtest names each test's thread after the test.
    let thread = std::thread::current();
    let name = thread.name().expect("called from the test's own thread");
    let binary = std::env::current_exe().expect("the test binary has a path");
    let output = Command::new(binary)
        .args(["--exact", name, "--include-ignored"])
        .env(CHILD, "1")
        .env("SEALPOST_DISCOVERY", "off")
        .envs(variables.iter().copied())
        .output();
    assert_one_test_passed(&output.expect("the test binary starts"));
}

/// Returns a command for `program` that inherits only the variables that the system needs.
pub fn with_empty_environment(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.env_clear();
    // Without it, Winsock can't load its providers and every socket fails with error 10106.
    command.envs(std::env::var_os("SystemRoot").map(|root| ("SystemRoot", root)));
    command
}

/// Asserts that a test binary ran exactly one test, and that it passed.
///
/// The exit status is not enough: a filter that matches no test also exits with 0.
#[track_caller]
pub fn assert_one_test_passed(output: &Output) {
    let stdout = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.status.success() && stdout.contains("test result: ok. 1 passed;"),
        "expected one passing test in the child process ({}):\n{stdout}\n{}",
        output.status,
        String::from_utf8_lossy(&output.stderr),
    );
}
