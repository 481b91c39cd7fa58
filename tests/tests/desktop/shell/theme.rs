//! The window follows the desktop's preference for dark colours.

use sealpost_testkit::wait::until_async;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::session_bus;
use serde_json::json;
use zbus::zvariant::Value;

use super::stage::Stage;

/// The settings portal of a desktop with the dark style.
struct DarkDesktop;

#[zbus::interface(name = "org.freedesktop.portal.Settings")]
#[expect(clippy::unused_self, reason = "the macro needs methods")]
impl DarkDesktop {
    fn read(&self, namespace: &str, key: &str) -> zbus::fdo::Result<Value<'static>> {
        const PREFERS_DARK: u32 = 1;
        match (namespace, key) {
            ("org.freedesktop.appearance", "color-scheme") => {
                Ok(Value::Value(Box::new(PREFERS_DARK.into())))
            }
            _ => Err(zbus::fdo::Error::Failed(format!("{key} isn't set"))),
        }
    }
}

async fn until_dark(window: &AppWindow, is_dark: bool) {
    let script = "return matchMedia('(prefers-color-scheme: dark)').matches";
    until_async("the colour scheme", async || {
        window
            .run(script, vec![])
            .await
            .is_ok_and(|is| is == is_dark)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dark_desktop_gets_a_dark_window_at_the_start_and_after_another_theme() -> anyhow::Result<()>
{
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let _portal = session_bus::connect(&stage.desktop)?
        .serve_at("/org/freedesktop/portal/desktop", DarkDesktop)?
        .name("org.freedesktop.portal.Desktop")?
        .build()?;
    let window = stage.open(&[]).await?;
    // The stored settings have been applied once this screen shows.
    let has_started = |view: &serde_json::Value| view["screen"] == "firstStart";
    window.until_view("the first screen", has_started).await?;
    until_dark(&window, true).await;
    for (theme, is_dark) in [("light", false), ("system", true)] {
        window
            .invoke("set_settings", json!({ "theme": theme }))
            .await?;
        until_dark(&window, is_dark).await;
    }
    Ok(())
}
