//! The page for phones: its headers, and when it isn't served.

use super::client::Request;
use super::web_relay::WebRelay;

#[tokio::test]
async fn the_page_may_load_nothing_from_elsewhere_and_tell_nobody_where_it_was() {
    let server = WebRelay::open_with(|web| web.page = true).await;
    for path in ["/p", "/p/index.html"] {
        let page = Request::new("GET", path).send(server.port).await;
        assert_eq!(page.status, 200);
        assert_eq!(
            page.header("content-type"),
            Some("text/html; charset=utf-8")
        );
        assert_eq!(page.header("referrer-policy"), Some("no-referrer"));
        assert_eq!(page.header("x-content-type-options"), Some("nosniff"));
        assert_eq!(page.header("cache-control"), Some("no-cache"));
        let policy = page.header("content-security-policy").unwrap();
        for rule in [
            "default-src 'none'",
            "script-src 'self'",
            "style-src 'self'",
            "img-src 'self' data: blob:",
            "connect-src 'self'",
            "worker-src 'self'",
            "base-uri 'none'",
            "form-action 'none'",
            "frame-ancestors 'none'",
        ] {
            assert!(policy.split("; ").any(|one| one == rule), "{rule}");
        }
        assert!(!policy.contains("unsafe") && !policy.contains("http"));
        assert!(
            page.body.starts_with(b"<!doctype html>") || page.body.starts_with(b"<!DOCTYPE html>")
        );
    }
    let head = Request::new("HEAD", "/p").send(server.port).await;
    assert_eq!((head.status, head.body.len()), (200, 0));
    let posted = Request::new("POST", "/p").send(server.port).await;
    assert_eq!(posted.said(), (405, "method_not_allowed"));
    assert_eq!(posted.header("allow"), Some("GET, HEAD"));
}

#[tokio::test]
async fn only_the_service_worker_may_control_the_page() {
    let server = WebRelay::open_with(|web| web.page = true).await;
    let worker = Request::new("GET", "/p/worker.js").send(server.port).await;
    assert_eq!(worker.status, 200);
    assert_eq!(worker.header("service-worker-allowed"), Some("../p"));
    assert_eq!(worker.header("cache-control"), Some("no-cache"));
    let script = Request::new("GET", "/p/page.js?v=1")
        .send(server.port)
        .await;
    assert_eq!(script.status, 200);
    assert_eq!(script.header("service-worker-allowed"), None);
}

#[tokio::test]
async fn nothing_else_can_be_read_under_its_path() {
    let server = WebRelay::open_with(|web| web.page = true).await;
    for path in [
        "/p/",
        "/px",
        "/p/../Cargo.toml",
        "/p/%2e%2e/inbox.db",
        "/p//index.html",
        "/p/nothing.js",
    ] {
        let answer = Request::new("GET", path).send(server.port).await;
        assert_eq!(answer.said(), (404, "not_found"), "{path}");
    }
}

#[tokio::test]
async fn a_server_without_a_certificate_serves_no_page() {
    let server = WebRelay::open().await;
    let page = Request::new("GET", "/p").send(server.port).await;
    assert_eq!(page.said(), (404, "not_found"));
}
