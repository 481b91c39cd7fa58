use super::*;
use crate::relay::router::tests::{LOOPBACK, serve, soap};

/// Lists an IP service and then PPP services, with these control URLs.
fn describe(base: &str, controls: &[&str]) -> String {
    let service = |(index, control)| {
        let kind = if index == 0 { "IP" } else { "PPP" };
        format!(
            "<service><controlURL>\n{control}\n</controlURL><serviceType>\
             urn:schemas-upnp-org:service:WAN{kind}Connection:1</serviceType></service>"
        )
    };
    let services: String = controls.iter().enumerate().map(service).collect();
    format!(
        "<root><device><serviceList>{services}</serviceList></device>\
         <URLBase>{base}</URLBase></root>"
    )
}

/// A device whose services report what their control URL says: `/STATUS/ADDRESS`.
async fn device(host: &str, controls: &[&str]) -> SocketAddr {
    let description = describe("", controls);
    let respond = move |request: &str| {
        let words: Vec<&str> = request.split([' ', '/']).collect();
        let (action, field, value) = match words[0] {
            "GET" => return description.clone(),
            _ if request.contains("#GetStatusInfo") => {
                ("GetStatusInfo", "NewConnectionStatus", words[2])
            }
            _ => ("GetExternalIPAddress", "NewExternalIPAddress", words[3]),
        };
        soap(&format!(
            "<{action}Response><{field}>{value}</{field}></{action}Response>"
        ))
    };
    serve(host, respond).await
}

/// Searches while each host in turn answers with a device. Returns the chosen control URL.
async fn choose(answers: &[(&str, SocketAddr)]) -> String {
    let ssdp = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let answering = async {
        let (_, searcher) = ssdp.recv_from(&mut [0; 512]).await.unwrap();
        for (host, device) in answers {
            let socket = UdpSocket::bind((*host, 0)).await.unwrap();
            let answer = format!("HTTP/1.1 200 OK\r\nLocation: http://{device}/root.xml\r\n\r\n");
            socket.send_to(answer.as_bytes(), searcher).await.unwrap();
        }
    };
    let (found, ()) = tokio::join!(search(LOOPBACK, ssdp.local_addr().unwrap()), answering);
    found.unwrap().control_url
}

const ROUTER: &str = "127.0.0.1";
const ONLINE: &str = "/Connected/203.0.113.9";

#[tokio::test]
#[cfg(not(target_os = "macos"))] // Its loopback has only 127.0.0.1.
async fn search_outlasts_answers_that_are_not_the_routers_wan_device() {
    let other = "127.0.0.2";
    let (access_point, router) = (
        device(other, &[ONLINE]).await,
        device(ROUTER, &[ONLINE]).await,
    );
    let answers = [
        (other, access_point),
        (other, device(ROUTER, &[ONLINE]).await),
        (ROUTER, access_point),
        (ROUTER, device(ROUTER, &[]).await),
        (ROUTER, router),
    ];
    assert_eq!(choose(&answers).await, format!("http://{router}{ONLINE}"));
}

#[tokio::test]
async fn connected_service_with_a_public_address_is_preferred() {
    let (unused, stale) = ("/Unconfigured/0.0.0.0", "/Disconnected/203.0.113.8");
    let (private, no_status) = ("/Connected/10.1.2.3", "/Unknown/203.0.113.9");
    for (listed, expected) in [
        ([unused, ONLINE], ONLINE),
        ([ONLINE, unused], ONLINE),
        ([stale, ONLINE], ONLINE),
        ([private, ONLINE], ONLINE),
        ([unused, private], private),
        ([unused, no_status], no_status),
    ] {
        let router = device(ROUTER, &listed).await;
        assert_eq!(
            choose(&[(ROUTER, router)]).await,
            format!("http://{router}{expected}")
        );
    }
}

#[test]
fn only_urls_on_the_router_are_used() {
    let router = LOOPBACK.router;
    assert_eq!(location(b"LOCATION:http://127.0.0.2/", router), None);
    let url = location(b"LOCATION:http://127.0.0.1:1/a/root.xml", router).unwrap();
    for (base, control, expected) in [
        ("", "b?c&amp;d", Some("http://127.0.0.1:1/a/b?c&d")),
        ("http://127.0.0.1:2", "b", Some("http://127.0.0.1:2/b")),
        ("http://127.0.0.2", "/b", None),
        ("", "//localhost/b", None),
        ("", "ftp://127.0.0.1/b", None),
        ("", "", None),
        ("", "<", None),
    ] {
        let found = wan_services(describe(base, &[control]).as_bytes(), &url, router);
        assert_eq!(found.first().map(|one| one.control_url.as_str()), expected);
    }
}
