//! Checks which file data remains on the relay and the removing device after a member is removed.

use super::*;

impl Device {
    async fn other_member(&self) -> MemberIn {
        MemberIn {
            group: self.group.clone(),
            member: self.app.group(&self.group).await.members[0].id.clone(),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_removes_the_only_recipient_deletes_its_files_on_the_relay() {
    let scene = Scene::new().await;
    let anna = &scene.sender;
    scene.recipient.quit().await;
    let sent = anna.send(&scene.file("plan", 100).0).await.position;
    anna.until_state(sent, TransferState::Done).await;
    let ben = anna.other_member().await;
    anna.quit().await;
    let command = anna.command().await;
    command.remove_member(ben).await.unwrap();
    command.close().await;
    scene.until_relay_holds(0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_removed_member_sent_before_it_knew_leaves_no_issue() {
    let mut scene = Scene::new().await;
    let member = scene.sender.other_member().await;
    scene.sender.quit().await;
    let ben = &scene.recipient;
    let sent = ben.send(&scene.file("plan", 100).0).await.position;
    let is_on_relay = async || ben.delivery(sent).await.state == DeliveryState::OnRelay;
    until_async("the offer is on the relay", is_on_relay).await;
    ben.quit().await;
    scene.relay.stop().await;
    scene.sender.start().await;
    let anna = &scene.sender;
    anna.api().remove_member(member).await.unwrap();
    scene.relay.resume().await;
    let engine = anna.api().client.groups.engine(&anna.group).unwrap();
    until_async("the inbox is read", async || engine.catch_up().await).await;
    assert!(anna.app.messages(&anna.group).await.is_empty());
    assert!(engine.issue_summary().await.unwrap().junk.is_none());
}
