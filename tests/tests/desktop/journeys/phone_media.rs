//! An album, a recording and a long message on a phone.

use std::path::Path;

use fantoccini::Locator;
use sealpost_testkit::wait::until_async;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::{Browser, Phone};
use sealpost_tests::fixtures::photo::write_photos;
use serde_json::json;

use super::computer::Computer;
use super::phone_conversation::see;
use super::phone_files::{open_phone, pair_phone, screenshot, until_shown};

/// Whether the viewer has loaded the photo `arguments[0]`, and has it in the middle of the screen.
const SHOWS_PHOTO: &str = r#"
    const image = document.querySelector("[data-testid=viewer-image]");
    if (image?.alt !== arguments[0] || image.naturalWidth === 0) return false;
    const { left, right } = image.getBoundingClientRect();
    return Math.abs(left + right - innerWidth) < 4;
"#;

const HAS_PLAYED: &str = "return document.querySelector('[data-testid=player]')?.currentTime > 0";

in_each_browser!(
    #[ignore = "slow"]
    phone_swipes_through_an_album_plays_audio_and_reads_a_long_message
);
async fn phone_swipes_through_an_album_plays_audio_and_reads_a_long_message(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    let mut laptop = Computer::start_in_network().await?;
    let (group, ben) = laptop.chat(0).await?;
    let phone = open_phone(browser, &network, &laptop).await?;
    pair_phone(&laptop, &phone).await?;

    for photo in write_photos(&ben.folder().join("camera"), 3, 800)? {
        send_file(&ben, &photo)?;
    }
    until_shown(&phone, "[data-testid=album][data-count='3']").await?;
    screenshot(&laptop, &phone, "album").await?;
    phone.tap("album-photo").await?;
    see_photo(&phone, 1).await?;
    for number in [2, 3] {
        phone.swipe_left().await?;
        see_photo(&phone, number).await?;
    }
    screenshot(&laptop, &phone, "viewer").await?;
    phone.tap("viewer-close").await?;

    let recording = ben.folder().join("Voice note.wav");
    std::fs::write(&recording, silent_wav())?;
    send_file(&ben, &recording)?;
    phone.tap("file-play").await?;
    phone.run_until("the playback", HAS_PLAYED, vec![]).await?;
    screenshot(&laptop, &phone, "audio").await?;

    // This is near the limit of a text, and its parts have to end between multi-byte characters.
    let text = format!("{}The end", "Grüße 🌍 ".repeat(4_600));
    laptop.write(&group, &text).await?;
    phone.element("show-all").await?;
    // The rest of the text redraws the row, which makes the driver's reference to the button stale.
    until_async("the expanded text", async || {
        let button = Locator::Css("[data-testid=show-all]");
        let Ok(button) = phone.client().find(button).await else {
            return true;
        };
        let _ = button.click().await;
        false
    })
    .await;
    see(&phone, "message-text", &text).await?;
    laptop.finish().await
}

fn send_file(sender: &Device, file: &Path) -> anyhow::Result<()> {
    sender.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])?;
    Ok(())
}

async fn see_photo(phone: &Phone, number: u8) -> anyhow::Result<()> {
    let name = format!("IMG_{number:04}.jpg");
    phone
        .run_until(&name, SHOWS_PHOTO, vec![json!(name)])
        .await?;
    see(phone, "viewer-place", &format!("{number} of 3")).await
}

/// Returns one second of silence: 8,000 unsigned 8-bit samples on one channel.
fn silent_wav() -> Vec<u8> {
    let riff = b"RIFF\x64\x1f\0\0WAVE".as_slice();
    let format = b"fmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x40\x1f\0\0\x01\0\x08\0";
    [riff, format, b"data\x40\x1f\0\0", &[0x80; 8_000]].concat()
}
