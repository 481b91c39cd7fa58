//! A bot that answers every text in every group of a profile, until Ctrl+C.
//!
//! Give the bot its own profile, add that to a group, and run it:
//!
//! ```sh
//! sealpost --data-dir bots --profile echo init --name Echo --key-store file
//! sealpost --data-dir bots --profile echo join INVITATION
//! cargo run --example echo_bot bots echo
//! ```

use sealpost_client::event::Event;
use sealpost_client::rpc::Connection;
use sealpost_client::timeline::Content;
use sealpost_client::view::{InGroup, MarkRead, MessagesAfter, SendMessage};
use sealpost_client::{Error, ErrorCode, Mode, Setup};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut arguments = std::env::args().skip(1);
    let (Some(data_dir), Some(profile)) = (arguments.next(), arguments.next()) else {
        return Err("usage: echo_bot DATA_DIR PROFILE".into());
    };
    // This opens the profile, or connects to the app or daemon that has it open.
    let setup = Setup::new(data_dir.into(), profile, Mode::Resident);
    let no_passphrase = Box::new(|| None);
    let api = Connection::open(setup, no_passphrase).await?;
    let result = tokio::select! {
        result = run(&api) => result,
        _ = tokio::signal::ctrl_c() => Ok(()),
    };
    api.close().await;
    Ok(result?)
}

async fn run(api: &Connection) -> Result<(), Error> {
    loop {
        for group in api.list_groups().await? {
            while answer_next(api, &group).await? {}
        }
        // `Resync` means that events may have been missed.
        while !matches!(
            api.next_event().await,
            Event::Message { .. } | Event::Resync
        ) {}
    }
}

/// Answers the oldest unread message, and returns whether there was one. The read position is
/// stored, so the bot continues where it stopped.
async fn answer_next(api: &Connection, group: &str) -> Result<bool, Error> {
    let group = || group.to_owned();
    let after = api.group(InGroup { group: group() }).await?.read_position;
    let query = MessagesAfter {
        group: group(),
        after,
        limit: 1,
    };
    let Some(message) = api.messages_after(query).await?.pop() else {
        return Ok(false);
    };
    let position = message.position;
    if message.is_incoming()
        && let Content::Text { text } = message.content
    {
        let answer = SendMessage {
            group: group(),
            text: format!("echo: {text}"),
            // An id is sent only once, so a crash before `mark_read` causes no second answer.
            id: Some(format!("{position:032x}")),
            reply_to: None,
        };
        match api.send_message(answer).await {
            // Trying again wouldn't help, so the message is skipped.
            Err(error)
                if matches!(
                    error.code,
                    ErrorCode::MessageTooLarge | ErrorCode::NotMember
                ) => {}
            result => drop(result?),
        }
    }
    api.mark_read(MarkRead {
        group: group(),
        position,
    })
    .await?;
    Ok(true)
}
