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
    settle().await;
    assert_eq!(anna.state(sent).await, TransferState::Done);
    let ben = anna.other_member().await;
    anna.quit().await;
    let command = anna.command().await;
    command
        .remove_member_with(RemoveMember {
            group: ben.group,
            member: ben.member,
            keep_servers: false,
            stand_in: false,
        })
        .await
        .unwrap();
    command.close().await;
    // The command may end before the relay has answered its last request.
    until("the deletion", || scene.transfers_on_relay() == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_removed_member_sent_before_it_knew_leaves_no_issue() {
    let mut scene = Scene::new().await;
    let member = scene.sender.other_member().await;
    scene.sender.quit().await;
    let ben = &scene.recipient;
    let sent = ben.send(&scene.file("plan", 100).0).await.position;
    settle().await;
    assert_eq!(ben.delivery(sent).await.state, DeliveryState::OnRelay);
    ben.quit().await;
    scene.relay.stop().await;
    scene.sender.start().await;
    let anna = &scene.sender;
    anna.api()
        .remove_member_with(RemoveMember {
            group: member.group,
            member: member.member,
            keep_servers: false,
            stand_in: false,
        })
        .await
        .unwrap();
    scene.relay.resume().await;
    pass(RECONNECT_MAX).await;
    let engine = anna.api().client.groups.engine(&anna.group).unwrap();
    assert!(engine.catch_up().await, "the inbox is read");
    assert!(anna.app.messages(&anna.group).await.is_empty());
    assert!(engine.issue_summary().await.unwrap().junk.is_none());
}
