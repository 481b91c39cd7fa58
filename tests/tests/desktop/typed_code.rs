//! Typed codes between windows, and between a window and the command-line client, through the
//! relay inside the first app.
//!
//! How long each of them takes, without what the test types, is printed.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::program::{Program, target_folder};
use sealpost_tests::fixtures::time_goal;
use serde_json::{Value, json};

/// The four words of a window, once they are there.
const READ_WORDS: &str = r#"
    const words = [...document.querySelectorAll('[data-testid="words"] .word')];
    return words.length === 4 ? words.map((word) => word.textContent) : null;
"#;

/// The code that a window shows, and what it says of the relay.
const READ_CODE: &str = r#"
    const code = document.querySelector('[data-testid="spoken-code"]')?.dataset.code;
    return code ? code : null;
"#;

/// Whether a window says how it understood what was typed.
const READ_UNDERSTOOD: &str = r#"
    const understood = document.querySelector('[data-testid="code-understood"]');
    return understood?.textContent.includes(arguments[0]);
"#;

/// How a code that was begun stands in the window.
const READ_STEP: &str = "return document.querySelector(`[data-testid=\"${arguments[0]}\"]`)?.dataset.step === arguments[1]";

/// Whether an error of this code is shown.
const SHOWS_ERROR: &str = "return document.querySelector(`[data-testid=\"error\"][data-code=\"${arguments[0]}\"]`) !== null";

/// How long two people who pair by a code should have to wait for it in sum.
const WAITING_MAX: Duration = Duration::from_secs(10);

struct Stage {
    desktop: Desktop,
    app: PathBuf,
    pictures: PathBuf,
}

impl Stage {
    fn set() -> anyhow::Result<Self> {
        let target = target_folder()?;
        Ok(Self {
            app: Program::App.built()?,
            desktop: Desktop::start(Keychain::Unlocked)?,
            pictures: target.parent().context("no folder")?.join("typed_code"),
        })
    }

    async fn open(&self, profile: &str) -> anyhow::Result<AppWindow> {
        let data = self.desktop.folder().join("profiles");
        let data = data.to_str().context("the folder isn't UTF-8")?;
        let arguments = [
            "--data-dir",
            data,
            "--profile",
            profile,
            "--relay-host",
            "127.0.0.1",
            "--log-level",
            "trace",
        ];
        let log = self.desktop.folder().join(format!("{profile}.log"));
        AppWindow::open(&self.desktop, &self.app, &arguments, &log).await
    }

    async fn picture(&self, window: &AppWindow, name: &str) -> anyhow::Result<()> {
        window
            .screenshot(&self.pictures.join(format!("{name}.png")))
            .await?;
        Ok(())
    }
}

/// Starts a group in a window and shows a code to read out; the code, and what the other device
/// is told of the relay.
async fn show_code(window: &AppWindow) -> anyhow::Result<(String, String)> {
    window.type_into("device-name", "Anna").await?;
    window.click("start-group").await?;
    window.click("tab-computer").await?;
    read_code(window).await
}

async fn read_code(window: &AppWindow) -> anyhow::Result<(String, String)> {
    let code = window.run_until("a code", READ_CODE, vec![]).await?;
    let code = code.as_str().context("no code")?.to_owned();
    let view = window.until_view("the relay", |view| view["codes"]["given"].is_object());
    let relay = view.await?["codes"]["given"]["relay"].clone();
    Ok((code, relay.as_str().context("no relay")?.to_owned()))
}

/// Types a code into a window that has just been opened.
async fn type_code(window: &AppWindow, code: &str, relay: &str) -> anyhow::Result<()> {
    window.type_into("device-name", "Ben").await?;
    window.click("join-with-code").await?;
    window.type_into("invitation-input", code).await?;
    window.type_into("code-relay", relay).await
}

/// Waits until a window says that it understands what was typed as `code`.
async fn until_understood(window: &AppWindow, code: &str) -> anyhow::Result<()> {
    window
        .run_until("how it was understood", READ_UNDERSTOOD, vec![json!(code)])
        .await?;
    Ok(())
}

async fn words(window: &AppWindow) -> anyhow::Result<Value> {
    window.run_until("the words", READ_WORDS, vec![]).await
}

async fn until_error(window: &AppWindow, code: &str) -> anyhow::Result<()> {
    window
        .run_until("an error", SHOWS_ERROR, vec![json!(code)])
        .await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_windows_pair_by_a_code_that_is_read_out() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set().unwrap();
    let anna = stage.open("anna").await.unwrap();
    let begun = Instant::now();
    let (code, relay) = show_code(&anna).await.unwrap();
    let shown = begun.elapsed();
    stage.picture(&anna, "code").await.unwrap();
    let ben = stage.open("ben").await.unwrap();
    // As somebody types who was told it: blanks, a word that isn't finished, a slip.
    let typed = mistyped(&code);
    type_code(&ben, &typed, &relay).await.unwrap();
    until_understood(&ben, &code).await.unwrap();
    stage.picture(&ben, "typed").await.unwrap();
    let begun = Instant::now();
    ben.click("connect").await.unwrap();
    let there = words(&ben).await.unwrap();
    let here = words(&anna).await.unwrap();
    let asked = begun.elapsed();
    assert_eq!(here, there);
    stage.picture(&anna, "asked").await.unwrap();
    let begun = Instant::now();
    anna.click("accept").await.unwrap();
    ben.click("words-same").await.unwrap();
    for window in [&anna, &ben] {
        window.element("composer").await.unwrap();
    }
    let joined = begun.elapsed();
    println!("window to window: code after {shown:?}, words after {asked:?}, in after {joined:?}");
    time_goal::report("window to window", shown + asked + joined, WAITING_MAX).unwrap();
    anna.until_view("no code", |view| view["codes"]["given"].is_null())
        .await
        .unwrap();
    for window in [anna, ben] {
        window.close().unwrap();
    }
}

/// The last word a letter short and the one before with two letters swapped, with blanks. Both
/// are put right in one way only.
fn mistyped(code: &str) -> String {
    let parts: Vec<&str> = code.split('-').collect();
    let [number, first, second, last] = parts[..] else {
        panic!("a code has a number and three words");
    };
    let second = swaps(second)
        .find(|slip| is_read_as(slip, second))
        .expect("a slip that is put right");
    let mut begun = last.to_owned();
    begun.pop();
    // A few words are another one's beginning: there, nothing is left out.
    let last = if is_read_as(&begun, last) {
        &begun
    } else {
        last
    };
    [number, first, &second, last].join(" ").to_uppercase()
}

/// A word with two letters swapped, in every way that makes it another text.
fn swaps(word: &str) -> impl Iterator<Item = String> {
    let swapped = |place: usize| {
        let mut letters: Vec<char> = word.chars().collect();
        letters.swap(place, place + 1);
        String::from_iter(letters)
    };
    (0..word.len() - 1)
        .map(swapped)
        .filter(move |text| text != word)
}

fn is_read_as(typed: &str, word: &str) -> bool {
    let read = WormholeCode::read_typed(&format!("7 {typed} velvet abbey"));
    let meant = WormholeCode::read_typed(&format!("7 {word} velvet abbey"));
    matches!((read, meant), (Ok(read), Ok(meant)) if read.code == meant.code)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_window_and_the_command_line_pair_by_a_code_both_ways() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set().unwrap();
    let anna = stage.open("anna").await.unwrap();
    let carl = Device::new("carl", "Carl").unwrap();
    let (code, relay) = show_code(&anna).await.unwrap();
    let begun = Instant::now();
    let mut joining = carl.start(&["join", &code, "--web", &relay]).unwrap();
    answer(&mut joining, "yes").unwrap();
    let there = joining.wait_for("words").unwrap();
    assert_eq!(words(&anna).await.unwrap(), there["words"]);
    println!("window to command line: words after {:?}", begun.elapsed());
    anna.click("accept").await.unwrap();
    answer(&mut joining, "same").unwrap();
    joining.wait_for("joined").unwrap();
    anna.element("composer").await.unwrap();
    time_goal::report("window to command line", begun.elapsed(), WAITING_MAX).unwrap();
    drop(joining);

    // The other way round, at the relay inside the first app, which has a text waiting too.
    anna.click("add-group").await.unwrap();
    anna.click("texts-way").await.unwrap();
    anna.type_into("text-to-send", "a text").await.unwrap();
    anna.click("text-get-code").await.unwrap();
    let text_code = anna.run_until("a code", READ_CODE, vec![]).await.unwrap();
    let mut pairing = carl
        .start(&["pair", "--code", "--no-qr", "--accept", "--web", &relay])
        .unwrap();
    let code = pairing.wait_for("wormhole_code").unwrap()["code"].clone();
    let ben = stage.open("ben").await.unwrap();
    type_code(&ben, code.as_str().unwrap(), &relay)
        .await
        .unwrap();
    let begun = Instant::now();
    ben.click("connect").await.unwrap();
    words(&ben).await.unwrap();
    println!("command line to window: words after {:?}", begun.elapsed());
    pairing.wait_for("code_used").unwrap();
    pairing.wait_for("accepted").unwrap();
    ben.click("words-same").await.unwrap();
    ben.element("composer").await.unwrap();
    time_goal::report("command line to window", begun.elapsed(), WAITING_MAX).unwrap();

    let text_code = text_code.as_str().unwrap();
    let received = ["wormhole", "receive", text_code, "--relay", &relay];
    let received = carl.run_well(&received).unwrap();
    assert_eq!(received[1]["text"], "a text", "{received:?}");
    anna.run_until(
        "the text to be there",
        READ_STEP,
        vec![json!("text-code"), json!("done")],
    )
    .await
    .unwrap();
    for window in [anna, ben] {
        window.close().unwrap();
    }
}

fn answer(command: &mut RunningCommand, answer: &str) -> anyhow::Result<()> {
    command.wait_for("question")?;
    command.type_line(answer)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_wrong_code_a_cancelled_one_and_a_restart_are_said_on_both_sides() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set().unwrap();
    let anna = stage.open("anna").await.unwrap();
    let ben = stage.open("ben").await.unwrap();
    let (code, relay) = show_code(&anna).await.unwrap();

    // One guess spends it, on both sides.
    let wrong = other_words(&code);
    type_code(&ben, &wrong, &relay).await.unwrap();
    ben.click("connect").await.unwrap();
    until_error(&ben, "code-wrong").await.unwrap();
    until_error(&anna, "code-wrong").await.unwrap();
    stage.picture(&anna, "wrong").await.unwrap();
    stage.picture(&ben, "wrong-there").await.unwrap();

    // A code that is taken back opens nothing: whoever types it waits and can stop.
    anna.click("other-code").await.unwrap();
    let (code, relay) = read_code(&anna).await.unwrap();
    let next = another_number(&anna, &code).await.unwrap();
    ben.type_into("invitation-input", &code).await.unwrap();
    ben.click("connect").await.unwrap();
    ben.click("give-up-code").await.unwrap();
    ben.element("connect").await.unwrap();

    // Killed in the middle: the code is gone, and that is said.
    ensure_given(&anna).await.unwrap();
    anna.kill();
    ben.type_into("invitation-input", &next).await.unwrap();
    ben.type_into("code-relay", &relay).await.unwrap();
    ben.click("connect").await.unwrap();
    until_error(&ben, "code-relay-unreached-refused")
        .await
        .unwrap();
    ben.kill();
    for (profile, lost) in [("anna", "given"), ("ben", "taken")] {
        let window = stage.open(profile).await.unwrap();
        window.element("lost-code").await.unwrap();
        window
            .until_view("what was lost", |view| view["codes"]["lost"] == lost)
            .await
            .unwrap();
        stage
            .picture(&window, &format!("lost-{lost}"))
            .await
            .unwrap();
        window.click("dismiss-lost-code").await.unwrap();
        window
            .until_view("nothing lost", |view| view["codes"]["lost"].is_null())
            .await
            .unwrap();
        window.close().unwrap();
    }
}

/// Leaves the page and gets others until one has another number: the relay may give the
/// same one again, and whoever types the old code would meet the new one there.
async fn another_number(window: &AppWindow, code: &str) -> anyhow::Result<String> {
    let number = |code: &str| code.split('-').next().map(str::to_owned);
    loop {
        for step in ["back", "pair-device", "tab-computer"] {
            window.click(step).await?;
        }
        let (next, _) = read_code(window).await?;
        if number(&next) != number(code) {
            return Ok(next);
        }
    }
}

async fn ensure_given(window: &AppWindow) -> anyhow::Result<()> {
    let view = window.until_view("a code", |view| view["codes"]["given"]["step"] == "waiting");
    ensure!(view.await?["codes"]["given"]["code"].is_string(), "no code");
    Ok(())
}

/// The same number with words that are others in any case.
fn other_words(code: &str) -> String {
    let number = code.split('-').next().unwrap_or_default();
    let other = format!("{number}-velvet-cottage-abbey");
    if other == code {
        format!("{number}-velvet-cottage-abacus")
    } else {
        other
    }
}
