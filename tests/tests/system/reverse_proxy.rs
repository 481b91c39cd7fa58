//! The examples of `docs/relay/reverse-proxy.md`, run by the real nginx and Caddy.
//!
//! `scripts/setup` puts both programs into `.tools/bin`.

use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::port::free_ports;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::reverse_proxy::{NGINX_MAIN, certificate_file, documented, nginx};

/// Keeps Caddy on the loopback interface and out of the trust store. HTTP/3 is off because
/// `free_ports` holds the UDP port.
const CADDY_MAIN: &str = "{
    admin off
    auto_https off
    ocsp_stapling off
    skip_install_trust
    default_bind 127.0.0.1
    servers {
        protocols h1 h2
    }
}
import site";

#[test]
#[ignore = "slow"]
fn nginx_example_works() -> Result<()> {
    check_example("nginx", NGINX_MAIN, nginx())
}

#[test]
#[ignore = "slow"]
fn caddy_example_works() -> Result<()> {
    let mut caddy = Command::new("caddy");
    caddy.args(["run", "--adapter", "caddyfile", "--config", "main"]);
    check_example("caddyfile", CADDY_MAIN, caddy)
}

#[test]
#[ignore = "slow"]
fn sessions_on_the_web_port_can_be_turned_off() -> Result<()> {
    for (setting, expected) in [("true", 426), ("false", 404)] {
        let [port] = free_ports()?;
        let listen = format!("127.0.0.1:{port}");
        let mut relay = RelayProcess::stopped(&[
            ("TRUESEAL_RELAY_LISTEN_WEB", &listen),
            ("TRUESEAL_RELAY_WEB_SESSIONS", setting),
        ])?;
        relay.resume()?;
        let url = format!("http://{listen}/v1/sessions/push");
        assert_eq!(status(&url, "127.0.0.1", &[])?, expected);
    }
    Ok(())
}

fn check_example(language: &str, main: &str, mut command: Command) -> Result<()> {
    let ports = free_ports::<2>()?;
    let mut relay = RelayProcess::stopped(&[("TRUESEAL_RELAY_WEB_FAILURE_PAUSE", "1h")])?;
    std::fs::write(relay.folder().join("relay.toml"), example("toml", ports)?)?;
    relay.resume()?;

    let folder = tempfile::tempdir()?;
    std::fs::write(folder.path().join("main"), main)?;
    std::fs::write(folder.path().join("site"), example(language, ports)?)?;
    command.current_dir(folder.path());
    for variable in ["HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"] {
        command.env(variable, folder.path());
    }
    let mut proxy = OwnedProcess::start("the proxy (see scripts/setup)", &mut command)?;

    let url = format!("https://127.0.0.1:{}", ports[0]);
    let info = format!("{url}/v1/info");
    wait_until("the proxy", || {
        let is_up = status(&info, "127.0.0.1", &[]).is_ok_and(|code| code == 200);
        (is_up || !proxy.is_running()).then_some(())
    })?;
    ensure!(proxy.is_running(), "the proxy exited");

    assert_eq!(status(&format!("{url}/p"), "127.0.0.1", &[])?, 200);
    // The relay recognises its own page by `Host` and `X-Forwarded-Proto`.
    let origin = format!("Origin: {url}");
    assert_eq!(status(&info, "127.0.0.1", &[&origin])?, 200);
    let insecure_origin = origin.replace("https:", "http:");
    assert_eq!(status(&info, "127.0.0.1", &[&insecure_origin])?, 403);

    exchange_messages(&url)?;

    // One client is blocked for its failed requests, whichever address it claims; others aren't.
    let missing = format!("{url}/missing");
    wait_until("the rate limit", || {
        (status(&missing, "127.0.0.2", &[]).ok()? == 429).then_some(())
    })?;
    let forged = "X-Forwarded-For: 127.0.0.3";
    assert_eq!(status(&info, "127.0.0.2", &[forged])?, 429);
    assert_eq!(status(&info, "127.0.0.3", &[])?, 200);
    Ok(())
}

/// Sends one text over a link and one through a wormhole, which needs a WebSocket.
fn exchange_messages(url: &str) -> Result<()> {
    let mut desk = Device::new("desk", "Desk")?;
    let mut phone = Device::new("phone", "Phone")?;
    desk.trust(&certificate_file("cert.pem"));
    phone.trust(&certificate_file("cert.pem"));

    let mut new = desk.start(&["link", "new", "--relay", url, "--yes"])?;
    let code = new.wait_for("link_code")?;
    let code = code["url"].as_str().context("no URL")?;
    phone.run_well(&["link", "join", code, "--yes"])?;
    assert!(new.wait()?.success());
    let long_text = "x".repeat(60_000);
    desk.run_well(&["link", "send", &long_text])?;
    let mut messages = phone.start(&["link", "messages"])?;
    assert_eq!(messages.wait_for("link_message")?["text"], long_text);
    assert!(messages.wait()?.success());

    let mut send = desk.start(&["wormhole", "send", "--relay", url, "hello"])?;
    let code = send.wait_for("wormhole_code")?;
    let code = code["code"].as_str().context("no code")?;
    let mut receive = phone.start(&["wormhole", "receive", "--relay", url, code])?;
    assert_eq!(receive.wait_for("wormhole_text")?["text"], "hello");
    assert!(receive.wait()?.success());
    assert!(send.wait()?.success());
    Ok(())
}

/// The page's code block in `language`, with the test's host, ports and certificate.
fn example(language: &str, [proxy, relay]: [u16; 2]) -> Result<String> {
    Ok(documented(language)?
        .replace("127.0.0.1:7703", &format!("127.0.0.1:{relay}"))
        .replace("listen 443", &format!("listen 127.0.0.1:{proxy}"))
        .replace("[::]:443", &format!("127.0.0.2:{proxy}"))
        .replace("relay.example.org {", &format!("127.0.0.1:{proxy} {{"))
        .replace("relay.example.org", "127.0.0.1"))
}

/// The HTTP status of a GET request from the loopback address `source`.
fn status(url: &str, source: &str, headers: &[&str]) -> Result<u16> {
    let output = Command::new("curl")
        .args(["--disable", "--silent", "--noproxy", "*"])
        .args(["--output", "/dev/null", "--write-out", "%{http_code}"])
        .args(["--max-time", &TIMEOUT.as_secs().to_string()])
        .args(headers.iter().flat_map(|&header| ["--header", header]))
        .args(["--interface", source, url, "--cacert"])
        .arg(certificate_file("cert.pem"))
        .output()?;
    ensure!(output.status.success(), "curl failed: {}", output.status);
    Ok(String::from_utf8(output.stdout)?.parse()?)
}
