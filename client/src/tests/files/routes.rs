//! A file takes any route that works.

use super::*;

/// Two computers that both run a relay, a minute after they were paired. The second one keeps its
/// profile in `folder`.
async fn founder_and_guest(data: &Path, folder: &Path) -> (Device, Device) {
    let (laptop, desk) = (
        App::fresh(data, "laptop").await,
        App::fresh(folder, "desk").await,
    );
    let group = laptop.start_group().await;
    let guest = Device {
        group: Pair::admit(&laptop, &group, &desk, HistoryChoice::None).await,
        app: desk,
    };
    let founder = Device { app: laptop, group };
    guest.json("set_stand_in", json!({ "on": true })).await;
    settle().await;
    let address = guest.api().view().await.relay.addresses.remove(0);
    let approval = json!({ "relay": address });
    founder.json("approve_relay", approval).await;
    pass(Duration::from_secs(70)).await;
    (founder, guest)
}

impl Device {
    /// Sends a file to the group, or to the other computer by its name, and settles.
    async fn send_file(&self, path: &Path, is_addressed: bool) -> String {
        let transfer = self.sending(&[path]);
        let sent = if is_addressed {
            let to = vec![self.addressee().await.as_str().unwrap().to_owned()];
            let args = SendTransferTo { transfer, to };
            self.api().send_transfer_to(args).await
        } else {
            self.api().send_transfer(transfer).await
        };
        settle().await;
        sent.unwrap().id
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn first_file_for_a_new_computer_leaves_the_founder() {
    for is_addressed in [false, true] {
        let data = tempfile::tempdir().unwrap();
        let (founder, guest) = founder_and_guest(data.path(), data.path()).await;
        guest.set_auto_fetch(0).await;
        let path = data.path().join("video");
        fs::write(&path, vec![7; MIB]).unwrap();
        let id = founder.send_file(&path, is_addressed).await;
        founder.quit().await;
        let position = guest.position(&id).await;
        guest.fetch(position).await;
        pass(RECONNECT_MAX).await;
        assert!(guest.kept_bytes(position).await == vec![7; MIB]);
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn file_reaches_a_computer_whose_own_relay_is_full() {
    let Some(disk) = sealpost_testkit::disk::small("1150m", &[]) else {
        return;
    };
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    fs::write(&path, vec![7; 3 * MIB]).unwrap();
    for (is_founder_full, is_addressed) in [(true, true), (true, false), (false, true)] {
        let (roomy, full) = (tempfile::tempdir(), tempfile::tempdir_in(&disk));
        let (roomy, full) = (roomy.unwrap(), full.unwrap());
        let (sender, recipient) = if is_founder_full {
            let (founder, guest) = founder_and_guest(full.path(), roomy.path()).await;
            (guest, founder)
        } else {
            founder_and_guest(roomy.path(), full.path()).await
        };
        let id = sender.send_file(&path, is_addressed).await;
        pass(RECONNECT_MAX).await;
        let position = recipient.position(&id).await;
        assert!(
            recipient.is_kept(position).await,
            "{is_founder_full} {is_addressed}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn newcomer_with_a_wrong_clock_gets_the_files_of_its_history() {
    for days in [-8, 8, -40_i64] {
        let data = tempfile::tempdir().unwrap();
        let (laptop, desk) = (
            App::fresh(data.path(), "laptop").await,
            App::fresh(data.path(), "desk").await,
        );
        let group = laptop.start_group().await;
        let (founder, path) = (Device { app: laptop, group }, data.path().join("plan"));
        fs::write(&path, b"the plan").unwrap();
        founder.send(&path).await;
        let now_ms = desk.clock.now_ms();
        (desk.clock).set(now_ms.strict_add_signed(days * DAY_MS.cast_signed()));
        let history = HistoryChoice::All;
        let group = Pair::admit(&founder.app, &founder.group, &desk, history).await;
        let newcomer = Device { app: desk, group };
        let position = newcomer.app.messages(&newcomer.group).await[0].position;
        newcomer.fetch(position).await;
        settle().await;
        assert_eq!(newcomer.kept_bytes(position).await, b"the plan", "{days}");
    }
}

/// A group of three on a relay with room for one file of 2 MiB. The third member is off.
async fn scene_with_absent_member() -> Scene {
    let relay = TestRelay::builder().files(|files| files.bytes_max = Some(3 << 20));
    let scene = Scene::on(relay.start().await).await;
    let (anna, third) = (&scene.sender, App::fresh(scene.data.path(), "third").await);
    anna.json("start_pairing", json!({})).await;
    let group = third.join(&anna.app.link(&anna.group).await).await;
    settle().await;
    let request = anna.app.group(&anna.group).await.pairing.unwrap().requests[0].clone();
    let accepted = json!({ "request": request.id, "history": "none" });
    anna.json("accept_request", accepted).await;
    let confirmed = third.controller.words_same(in_group(&group));
    confirmed.await.unwrap();
    settle().await;
    third
        .json("rename_device", json!({ "name": "Attic" }))
        .await;
    settle().await;
    scene
}

#[tokio::test(flavor = "multi_thread")]
async fn member_that_is_off_holds_no_files_up() {
    let scene = scene_with_absent_member().await;
    scene.offer(&scene.file("first", 2 * MIB).0).await;
    let (_, second) = scene.offer(&scene.file("second", 2 * MIB).0).await;
    pass(Duration::from_secs(90)).await;
    assert!(scene.recipient.is_kept(second).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn full_relay_names_whom_its_files_wait_for() {
    let scene = scene_with_absent_member().await;
    let anna = &scene.sender;
    let (first, _) = scene.offer(&scene.file("first", 2 * MIB).0).await;
    fs::remove_dir_all(scene.data.path().join("sources")).unwrap();
    anna.api().remove_file_copy(anna.at(first)).await.unwrap();
    let (second, _) = scene.offer(&scene.file("second", 2 * MIB).0).await;
    pass(Duration::from_secs(90)).await;
    let status = anna
        .json("file_status", json!({ "position": second }))
        .await;
    assert_eq!(status["wait"], "relayFull");
    assert_eq!(status["failure"]["args"]["names"], "Attic");
}
