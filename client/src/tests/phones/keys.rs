//! A phone whose link moves its keys forward.

use sealpost_engine::Protection;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_paired_phone_upgrades_and_keeps_its_mailbox_across_a_restart() {
    let (data, app, group) = alone().await;
    let phone = app.pair_phone("Moto").await;
    let links = app.controller.client.links.open().await.unwrap();
    let name = links.list().remove(0).name;
    let mailbox = links.mailbox(&name).unwrap();
    assert_eq!(links.protection(&name), Some(Protection::TooOld));

    phone.links.announce_epochs(&phone.link).await.unwrap();
    phone.write(&group, "before").await;
    // Each step of the upgrade travels on an acknowledgement.
    pass(3 * ACK_DELAY).await;
    assert_eq!(links.protection(&name), Some(Protection::Protected));

    let app = app.restart(data.path(), "default").await;
    let links = app.controller.client.links.open().await.unwrap();
    assert_eq!(links.protection(&name), Some(Protection::Protected));
    assert_eq!(links.mailbox(&name), Some(mailbox));
    phone.links.hurry();
    phone.write(&group, "after").await;
    settle().await;
    assert_eq!(texts(&phone.tail(&group).await), ["before", "after"]);
    assert_eq!(links.list()[0].passed_over, 0);
}
