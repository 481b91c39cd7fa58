//! Several texts that are queued with one call.

use super::*;

fn new_texts(texts: &[&str]) -> Vec<NewText> {
    let texts = texts.iter().map(|&text| NewText::new(text.to_owned()));
    texts.collect()
}

impl App {
    async fn queue(&self, group: &str, texts: &[NewText]) -> Result<Vec<String>, Error> {
        let args = QueueMessages {
            group: group.to_owned(),
            messages: texts.to_vec(),
        };
        self.controller.queue_messages(args).await
    }

    async fn stored_ids(&self, group: &str) -> Vec<String> {
        let messages = self.messages(group).await.into_iter();
        messages.map(|message| message.id).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_id_is_queued_once() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let texts = new_texts(&["one", "two", "three"]);
    let first = app.queue(&group, &texts[..2]).await.unwrap();
    // A retry, with a further text that is itself listed twice.
    let retry = [&texts[..], &texts[2..]].concat();
    let second = app.queue(&group, &retry).await.unwrap();
    assert_eq!((&second[..2], &second[2]), (&first[..], &second[3]));
    assert_eq!(app.stored_ids(&group).await, second[..3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_after_a_refused_text_is_queued() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let texts = new_texts(&["one", &"x".repeat(70_000), "three"]);
    let queued = app.queue(&group, &texts).await.unwrap();
    assert_eq!(queued.len(), 1);
    let refused = app.queue(&group, &texts[1..]).await.unwrap_err();
    assert_eq!(refused.code, ErrorCode::MessageTooLarge);
    let refused = app.queue(&group, &new_texts(&["four", " "])).await;
    assert_eq!(refused.unwrap_err().code, ErrorCode::MessageEmpty);
    assert_eq!(app.queue(&group, &[]).await.unwrap(), [""; 0]);
    assert_eq!(app.stored_ids(&group).await, queued);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_call_queues_a_limited_number_of_texts() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let queued = app.queue(&group, &new_texts(&["text"; 300])).await;
    assert_eq!(queued.unwrap().len(), 256);
    assert_eq!(app.group(&group).await.last_position, 256);
}
