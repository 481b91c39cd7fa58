//! What failed with a wormhole or a typed code, and what to do about it.

use sealpost_engine::core::hand_over::HandOverEnd;
use sealpost_protocol::wormhole::code::CodeError;

use crate::failure::{Exit, Failure};

const ANEW: &str = "Begin again with a new code.";

/// A code that can't be read.
pub(crate) fn wormhole_code_error(error: &CodeError) -> Failure {
    let wrong = |code, why: &str| {
        let what = "This is no code that can be used.";
        let action = "Ask for the code again. It was not tried, and is still good.";
        Failure::new(code, Exit::Input, what, why, action)
    };
    match error {
        CodeError::Empty => wrong("code-empty", "The text is empty."),
        CodeError::TooLong => wrong("code-too-long", "It is too long."),
        CodeError::Nameplate => wrong(
            "code-number",
            "It doesn't begin with a number, as in 7-velvet-cottage-abbey.",
        ),
        CodeError::NoWords => wrong("code-no-words", "There are no words behind the number."),
        CodeError::Blanks => wrong("code-blanks", "There are blanks in it."),
        CodeError::WordCount { found } => wrong(
            "code-word-count",
            &format!("There are {found} words behind the number; there have to be three."),
        ),
        CodeError::Word { place, near } => {
            let place = place.saturating_add(1);
            let why = if near.is_empty() {
                format!("Word {place} isn't one that codes are made of.")
            } else {
                let near = near.join(" or ");
                format!("Word {place} isn't one that codes are made of; maybe {near}?")
            };
            wrong("code-word", &why)
        }
    }
}

/// A hand-over that ended otherwise than it was to.
pub(crate) fn hand_over_end(end: HandOverEnd) -> Failure {
    match end {
        HandOverEnd::WrongCode => Failure::new(
            "code-wrong",
            Exit::Refused,
            "The two codes were not the same, and the code is spent.",
            "Somebody typed it wrong, or guessed. Nothing was handed over.",
            ANEW,
        ),
        HandOverEnd::Crowded => Failure::new(
            "code-crowded",
            Exit::Refused,
            "The code is spent.",
            "More than two have used it.",
            "Begin again with a new code, and tell it to one person only.",
        ),
        HandOverEnd::TimedOut => Failure::new(
            "code-expired",
            Exit::InVain,
            "The code is no longer good.",
            "It has expired or was already used, or its number is wrong.",
            ANEW,
        ),
        HandOverEnd::Silent => Failure::new(
            "code-silent",
            Exit::InVain,
            "The other side has fallen silent, and the code is spent.",
            "It came with the code and then said nothing more; maybe its program was closed.",
            ANEW,
        ),
        HandOverEnd::Cancelled | HandOverEnd::Done => Failure::new(
            "wormhole-cancelled",
            Exit::Interrupted,
            "The code is cancelled.",
            "This command was interrupted.",
            ANEW,
        ),
        HandOverEnd::RefusedThere => Failure::new(
            "code-unusable",
            Exit::Refused,
            "The other device can't use what it was given.",
            "Its program said so.",
            "Update whichever of the two programs is older, and begin again with a new code.",
        ),
        HandOverEnd::Unwelcome => Failure::new(
            "wormhole-unwelcome",
            Exit::Relay,
            "The server is not to be used.",
            "It says so itself, or asks for something that this program doesn't have.",
            "Use another relay.",
        ),
        HandOverEnd::RefusedByRelay => Failure::new(
            "wormhole-refused",
            Exit::Relay,
            "The server refused.",
            "It is full, or the text is longer than it takes.",
            "Try again later, or with a shorter text.",
        ),
        HandOverEnd::UnusableHere
        | HandOverEnd::NotAText
        | HandOverEnd::Damaged
        | HandOverEnd::TooLarge => what_was_handed_over(end),
    }
}

/// What was to be handed over is the trouble.
fn what_was_handed_over(end: HandOverEnd) -> Failure {
    match end {
        HandOverEnd::TooLarge => Failure::new(
            "text-too-large",
            Exit::Input,
            "The text is too long.",
            "It is longer than the relay takes.",
            "Send it in parts. Nothing of it was sent.",
        ),
        HandOverEnd::NotAText => Failure::new(
            "wormhole-no-text",
            Exit::Input,
            "This is not a text.",
            "The other side offers a file, and this program takes texts only. It was told so.",
            "Ask for a text, or use another program for files.",
        ),
        HandOverEnd::UnusableHere => Failure::new(
            "code-unusable-here",
            Exit::Refused,
            "What came with the code is no invitation that can be used here.",
            "The other program is of another kind or version. It was told so.",
            "Update whichever of the two programs is older, and begin again with a new code.",
        ),
        _ => Failure::new(
            "wormhole-damaged",
            Exit::Other,
            "What came from the other side can't be read.",
            "Its program is of another kind or version.",
            ANEW,
        ),
    }
}
