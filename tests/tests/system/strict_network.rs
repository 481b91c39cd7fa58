//! Devices that can reach only port 443 of a server, or only a proxy.

use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::internet::{HOSTS, Internet, SERVER};
use sealpost_tests::fixtures::local_network::replace_file;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::reverse_proxy::{HttpsServer, SERVER_NAME, certificate_file};
use serde_json::Value;

const PROXY_PORT: u16 = 1080;

fn enter(test: &str) -> Result<Option<Internet>> {
    Internet::enter(&format!("strict_network::{test}"))
}

fn devices() -> Result<[Device; 2]> {
    let mut devices = [Device::new("anna", "Anna")?, Device::new("ben", "Ben")?];
    for (device, host) in devices.iter_mut().zip(HOSTS) {
        device.move_to(host);
        device.trust(&certificate_file("cert.pem"));
    }
    Ok(devices)
}

/// Starts a proxy that alone can resolve the server's name.
fn proxy(folder: &Path, command: &str) -> Result<OwnedProcess> {
    std::fs::write(folder.join("hosts"), format!("127.0.0.1 {SERVER_NAME}\n"))?;
    let script = format!("mount --bind hosts /etc/hosts; exec {command}");
    let mut unshare = Command::new("unshare");
    unshare.args(["--mount", "sh", "-euc", &script]);
    unshare.current_dir(folder).stdout(Stdio::null());
    let process = OwnedProcess::start(command, &mut unshare)?;
    wait_until("the proxy", || {
        std::net::TcpStream::connect((SERVER, PROXY_PORT)).ok()
    })?;
    Ok(process)
}

/// Pairs, talks, sends a file, and returns the doctor's diagnosis.
fn use_group([anna, ben]: &[Device; 2], relay: &str) -> Result<Value> {
    pair(anna, ben, "Office", relay)?;
    let mut tails = [
        anna.start(&["tail", "--stdin"])?,
        ben.start(&["tail", "--stdin"])?,
    ];
    for (from, text) in ["hello", "hello back"].into_iter().enumerate() {
        tails[from].type_line(text)?;
        while tails[1 - from].wait_for("message")?["text"] != text {}
    }
    for tail in &mut tails {
        tail.terminate()?;
    }
    let (file, saved) = (anna.folder().join("film.bin"), ben.folder().join("saved"));
    write_random(&file, 5_000_000)?;
    anna.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])?;
    ben.run_well(&["save", "--to", &saved.to_string_lossy(), "--wait", "60"])?;
    assert_eq!(digest(&saved.join("film.bin"))?, digest(&file)?);
    ben.run_well(&["doctor"])?.pop().context("no diagnosis")
}

/// The code and the cause that a failing command reports.
fn failure(device: &Device, arguments: &[&str]) -> Result<(String, String)> {
    let error = device.run(arguments)?.error.context("it succeeded")?;
    let text = |field: &str| error[field].as_str().unwrap_or_default().to_owned();
    Ok((text("code"), format!("{} {}", text("what"), text("why"))))
}

#[test]
fn devices_that_reach_only_port_443_pair_talk_and_send_a_file() -> Result<()> {
    let Some(network) = enter("devices_that_reach_only_port_443_pair_talk_and_send_a_file")? else {
        return Ok(());
    };
    replace_file("/etc/hosts", &format!("{SERVER} {SERVER_NAME}\n"))?;
    network.allow_only(443)?;
    let server = HttpsServer::start(|site| site)?;
    let devices = devices()?;
    let diagnosis = use_group(&devices, &server.address()?)?;
    assert_eq!(diagnosis["websocket"], true);
    ensure!(network.has_dropped()?, "TCP was never tried");

    // The sessions are the daemon's, but the command finds port 443 too.
    let mut daemon = devices[0].start(&["daemon"])?;
    daemon.wait_for("daemon_running")?;
    devices[0]
        .start(&["pair", "--code"])?
        .wait_for("wormhole_code")?;
    Ok(())
}

#[test]
fn devices_that_reach_only_a_socks_proxy_pair_talk_and_send_a_file() -> Result<()> {
    if sealpost_testkit::skip::without_program("microsocks") {
        return Ok(());
    }
    let Some(network) = enter("devices_that_reach_only_a_socks_proxy_pair_talk_and_send_a_file")?
    else {
        return Ok(());
    };
    network.allow_only(PROXY_PORT)?;
    let (server, folder) = (HttpsServer::start(|site| site)?, tempfile::tempdir()?);
    let proxy = proxy(folder.path(), "microsocks -p 1080 -u anna -P p@ss")?;
    let url = format!("socks5://anna:p%40ss@{SERVER}");
    let mut devices = devices()?;
    devices[0].set_variable("all_proxy", &url);
    let shown = devices[1].run_well(&["proxy", &url])?;
    assert_eq!(shown[0]["url"], format!("socks5://{SERVER}:1080"));
    let diagnosis = use_group(&devices, &server.address()?)?;
    assert!(diagnosis["proxied"] == true && diagnosis["websocket"].is_null());

    // These commands connect without the profile's holder.
    let [anna, ben] = &devices;
    let web = format!("https://{SERVER_NAME}");
    let mut send = anna.start(&["wormhole", "send", "--relay", &web, "hello"])?;
    let code = send.wait_for("wormhole_code")?["code"].clone();
    ben.run_well(&[
        "wormhole",
        "receive",
        "--relay",
        &web,
        code.as_str().context("no code")?,
    ])?;

    // The address is one that a direct connection could try.
    let direct = server.address()?.replace(SERVER_NAME, SERVER);
    let fails = |expected: &str| -> Result<()> {
        let (code, cause) = failure(ben, &["doctor", &direct])?;
        ensure!(
            code == "proxy-unusable" && cause.contains(expected),
            "{code}: {cause}"
        );
        Ok(())
    };
    ben.run_well(&["proxy", &format!("socks5://anna:wrong@{SERVER}")])?;
    fails("password")?;
    drop(proxy);
    fails("doesn't answer")?;
    assert_eq!(
        ben.run_well(&["status"])?[0]["relay_reason"],
        "proxyUnreachable"
    );
    for typed in ["socks4://proxy", "tor", "127.0.0.1:9050"] {
        assert_eq!(failure(ben, &["proxy", typed])?.0, "proxy-invalid");
    }
    devices[0].set_variable("all_proxy", "socks4://proxy");
    assert!(
        failure(&devices[0], &["doctor", &direct])?
            .1
            .contains("invalid")
    );
    ensure!(!network.has_dropped()?, "something bypassed the proxy");
    Ok(())
}

#[test]
#[ignore = "slow"]
fn http_proxy_that_allows_only_port_443_carries_sessions() -> Result<()> {
    let Some(network) = enter("http_proxy_that_allows_only_port_443_carries_sessions")? else {
        return Ok(());
    };
    network.allow_only(PROXY_PORT)?;
    let (server, folder) = (HttpsServer::start(|site| site)?, tempfile::tempdir()?);
    let config = "Port 1080\nConnectPort 443\nBasicAuth anna secret\nLogLevel Critical\n";
    std::fs::write(folder.path().join("conf"), config)?;
    let _proxy = proxy(folder.path(), "tinyproxy -d -c conf")?;
    let mut devices = devices()?;
    for device in &mut devices {
        device.set_variable("HTTPS_PROXY", &format!("anna:secret@{SERVER}:{PROXY_PORT}"));
    }
    let diagnosis = use_group(&devices, &server.address()?)?;
    assert!(diagnosis["proxied"] == true && diagnosis["websocket"] == true);
    ensure!(!network.has_dropped()?, "something bypassed the proxy");
    Ok(())
}

#[test]
fn setting_a_proxy_ends_direct_connections() -> Result<()> {
    let Some(_network) = enter("setting_a_proxy_ends_direct_connections")? else {
        return Ok(());
    };
    replace_file("/etc/hosts", &format!("{SERVER} {SERVER_NAME}\n"))?;
    let server = HttpsServer::start(|site| site)?;
    let [anna, ben] = &devices()?;
    pair(anna, ben, "Office", &server.address()?)?;
    let mut tail = ben.start(&["tail"])?;
    while tail.wait_for("connection")?["state"] != "connected" {}
    ben.run_well(&["proxy", &format!("socks5://{SERVER}")])?;
    while tail.wait_for("connection")?["state"] != "disconnected" {}
    ben.run_well(&["proxy", "off"])?;
    while tail.wait_for("connection")?["state"] != "connected" {}
    Ok(())
}

#[test]
fn filter_sees_a_user_agent_and_its_refusal_is_named() -> Result<()> {
    let Some(_network) = enter("filter_sees_a_user_agent_and_its_refusal_is_named")? else {
        return Ok(());
    };
    replace_file("/etc/hosts", &format!("{SERVER} {SERVER_NAME}\n"))?;
    let refusing = |condition: &str| {
        let filter = format!("if ($http_user_agent {condition}) {{ return 403; }} location / {{");
        HttpsServer::start(|site| site.replace("location / {", &filter))
    };
    let ([anna, _], web) = (devices()?, format!("https://{SERVER_NAME}"));
    let server = refusing("!= Sealpost")?;
    anna.run_well(&["doctor", &server.address()?, "--web", &web])?;
    drop(server);

    let server = refusing("= Sealpost")?;
    let (code, cause) = failure(&anna, &["doctor", &server.address()?])?;
    ensure!(
        code == "reverse-proxy-unusable" && cause.contains("403"),
        "{code}: {cause}"
    );
    Ok(())
}

#[test]
#[ignore = "slow"]
fn misconfigured_reverse_proxy_is_named() -> Result<()> {
    let Some(_network) = enter("misconfigured_reverse_proxy_is_named")? else {
        return Ok(());
    };
    replace_file("/etc/hosts", &format!("{SERVER} {SERVER_NAME}\n"))?;
    let redirect = "server { listen 80; return 301 https://$host$request_uri; }";
    let server =
        HttpsServer::start(|site| site.replace("proxy_set_header Upgrade", "# ") + redirect)?;
    let [mut anna, _] = devices()?;
    let (code, cause) = failure(&anna, &["doctor", &server.address()?])?;
    assert!(
        code == "reverse-proxy-unusable" && cause.contains("WebSocket"),
        "{cause}"
    );

    // On the server itself, the relay's own ports work.
    anna = Device::new("operator", "Operator")?;
    anna.trust(&certificate_file("cert.pem"));
    for (web, expected) in [
        (format!("https://{SERVER_NAME}"), "WebSocket"),
        (format!("http://{SERVER_NAME}"), "HTTPS"),
        (format!("http://{SERVER_NAME}:443"), "HTTPS"),
    ] {
        let (code, cause) = failure(&anna, &["doctor", &server.relay.address()?, "--web", &web])?;
        assert!(
            code == "reverse-proxy-unusable" && cause.contains(expected),
            "{web}: {cause}"
        );
        let send = anna.start(&["wormhole", "send", "--relay", &web, "hello"])?;
        wait_until("the warning", || {
            send.logged().ok()?.contains(expected).then_some(())
        })?;
    }
    Ok(())
}
