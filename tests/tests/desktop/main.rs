//! Tests of the real app in a desktop of its own, driven by WebDriver.

/// Makes the tests `NAME::chromium` and `NAME::webkit` of an `async fn NAME(Browser, LocalNetwork)`.
/// Attributes before the name apply to both tests, and one after `webkit:` to the second.
macro_rules! in_each_browser {
    ($(#[$attribute:meta])* $journey:ident $(, webkit: #[$in_webkit:meta])?) => {
        mod $journey {
            use sealpost_tests::fixtures::local_network::LocalNetwork;
            use sealpost_tests::fixtures::phone::Browser;

            async fn run(browser: Browser, name: &str) -> anyhow::Result<()> {
                let _turn = crate::ONE_AT_A_TIME.lock().await;
                let module = module_path!().trim_start_matches("desktop::");
                match LocalNetwork::enter(&format!("{module}::{name}"))? {
                    Some(network) => Box::pin(super::$journey(browser, network)).await,
                    None => Ok(()),
                }
            }

            #[tokio::test]
            $(#[$attribute])*
            async fn chromium() -> anyhow::Result<()> {
                if sealpost_tests::fixtures::phone::skip_without_chromium() {
                    return Ok(());
                }
                run(Browser::Chromium, "chromium").await
            }

            #[tokio::test]
            $(#[$attribute])*
            $(#[$in_webkit])?
            async fn webkit() -> anyhow::Result<()> {
                run(Browser::WebKit, "webkit").await
            }
        }
    };
}

mod journeys;
mod phone;
mod shell;
mod typed_code;
mod window;

use tokio::sync::Mutex;

/// Held by each test under `cargo test`: windows are rendered in software, so two tests at once
/// would only slow each other down.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());
