//! A phone whose link moves its keys forward.

use sealpost_engine::Protection;
use sealpost_testkit::wait::until_some;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_paired_phone_upgrades_and_keeps_its_mailbox_across_a_restart() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let phone = app.pair_phone("Moto").await;
    let links = app.controller.client.links.open().await.unwrap();
    let name = links.list().remove(0).name;
    let mailbox = links.mailbox(&name).unwrap();
    assert_eq!(links.protection(&name), Some(Protection::TooOld));

    phone.links.announce_epochs(&phone.link).await.unwrap();
    phone.write(&group, "before").await;
    let protected = async || (links.protection(&name)? == Protection::Protected).then_some(());
    until_some("the first keys are erased", protected).await;

    let app = app.restart(data.path(), "default").await;
    let links = app.controller.client.links.open().await.unwrap();
    assert_eq!(links.protection(&name), Some(Protection::Protected));
    assert_eq!(links.mailbox(&name), Some(mailbox));
    phone.write(&group, "after").await;
    phone
        .until_tail(&group, "both", |messages| {
            texts(messages) == ["before", "after"]
        })
        .await;
    assert_eq!(links.list()[0].passed_over, 0);
}
