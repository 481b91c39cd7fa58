//! Behind a proxy that tells the addresses of clients.

use super::person::{Person, wormhole};
use crate::link::web_relay::WebRelay;

#[tokio::test]
async fn a_proxy_on_this_computer_tells_where_a_client_is() {
    let server = WebRelay::open().await;
    let headers = [("x-real-ip", "2001:db8::7"), ("x-real-port", "9")];
    let mut person = Person::connect_as(server.port, &headers)
        .await
        .ok()
        .unwrap();
    let welcome = person.welcomed().await;
    assert_eq!(welcome["your-address"]["ipv6"], "2001:db8::7");
    assert_eq!(welcome["your-address"]["port"], 9);
    // A port that is missing or odd doesn't fail the connection.
    for headers in [
        &[("x-real-ip", "192.0.2.7")][..],
        &[("x-real-ip", "192.0.2.7"), ("x-real-port", "none")],
    ] {
        let mut person = Person::connect_as(server.port, headers).await.ok().unwrap();
        assert_eq!(person.welcomed().await["your-address"]["ipv4"], "192.0.2.7");
    }
    let headers = [("x-real-ip", "nowhere")];
    let mut person = Person::connect_as(server.port, &headers)
        .await
        .ok()
        .unwrap();
    assert_eq!(person.welcomed().await["your-address"]["ipv4"], "127.0.0.1");
}

/// All connections are the proxy's; each client has its own count and its own rates.
#[tokio::test]
async fn each_client_behind_a_proxy_is_counted_for_itself() {
    let server = WebRelay::open_with(|web| {
        web.behind_proxy = true;
        web.limits.connections_per_address_max = 2;
        wormhole(web).rates.connections.burst = 4;
    })
    .await;
    for name in ["x-forwarded-for", "x-real-ip"] {
        let (one, two) = match name {
            "x-real-ip" => ("192.0.2.1", "192.0.2.2"),
            _ => ("192.0.2.99, 192.0.2.3", "192.0.2.99, 192.0.2.4"),
        };
        let (one, two) = ([(name, one)], [(name, two)]);
        let first = Person::connect_as(server.port, &one).await.ok().unwrap();
        let _second = Person::connect_as(server.port, &one).await.ok().unwrap();
        assert_eq!(Person::connect_as(server.port, &one).await.err(), Some(429));
        let _other = Person::connect_as(server.port, &two).await.ok().unwrap();
        drop(first);
        drop(Person::connect_in_the_end(server.port, &one).await);
        drop(Person::connect_in_the_end(server.port, &one).await);
        // The rate of that address is used up, and nobody else's.
        assert_eq!(Person::connect_as(server.port, &one).await.err(), Some(429));
        assert!(Person::connect_as(server.port, &two).await.is_ok());
    }
}

/// Where no proxy is configured, what a client says of its address changes nothing.
#[tokio::test]
async fn nobody_gets_more_by_saying_another_address() {
    let server = WebRelay::open_with(|web| wormhole(web).rates.connections.burst = 2).await;
    for address in ["192.0.2.1", "192.0.2.2"] {
        let headers = [("x-real-ip", address), ("x-forwarded-for", address)];
        assert!(Person::connect_as(server.port, &headers).await.is_ok());
    }
    let headers = [("x-real-ip", "192.0.2.3"), ("x-forwarded-for", "192.0.2.3")];
    assert_eq!(
        Person::connect_as(server.port, &headers).await.err(),
        Some(429)
    );
}
