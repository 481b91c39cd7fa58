//! Questions with two answers, for a person at the terminal or for a script.

use serde_json::Value;

use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::output::{Output, print_status};
use crate::texts;

/// A question. Each answer is a word or its first letter.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Question {
    /// The stable name, for scripts.
    pub(crate) code: &'static str,
    /// Its text is `question-<id>`.
    pub(crate) id: &'static str,
    /// The answer that goes on, and the one that doesn't.
    pub(crate) answers: [&'static str; 2],
}

impl Question {
    /// A question that is answered with yes or no.
    pub(crate) const fn new(code: &'static str) -> Self {
        Self {
            code,
            id: code,
            answers: ["yes", "no"],
        }
    }

    pub(crate) fn prompt(&self) -> String {
        let [yes, no] = self.answers;
        format!(
            "{} [{yes}/{no}]",
            texts::text(&format!("question-{}", self.id), &Value::Null)
        )
    }

    pub(crate) fn ask(&self, output: Output) -> Result<(), Failure> {
        output.ask(self.code, &self.prompt(), &self.answers)
    }

    /// Whether a line is the first answer; `None` if it is neither.
    pub(crate) fn understand(&self, line: &str) -> Option<bool> {
        let line = line.trim().to_lowercase();
        let is_meant = |word: &&str| line == *word || word.get(..1) == Some(&line);
        self.answers
            .iter()
            .position(is_meant)
            .map(|index| index == 0)
    }

    /// Waits for the answer after [`Self::ask`], and asks again until it is clear. Cancel safe.
    pub(crate) async fn answer(
        &self,
        lines: &mut Option<Lines>,
        output: Output,
    ) -> Result<bool, Failure> {
        let lines = lines.get_or_insert_with(Lines::of_input);
        while let Some(line) = lines.next_answer(output).await {
            match self.understand(&line) {
                Some(answer) => return Ok(answer),
                None if lines.allows_retry() => self.ask(output)?,
                None => break,
            }
        }
        Err(Failure::new("no-answer", Exit::Refused))
    }

    /// Asks before something that can't be undone, unless `--yes` has answered.
    pub(crate) async fn confirm(
        &self,
        yes: bool,
        lines: &mut Option<Lines>,
        output: Output,
    ) -> Result<(), Failure> {
        if yes {
            return Ok(());
        }
        self.ask(output)?;
        let refused = Failure::new("not-confirmed", Exit::Refused);
        match self.answer(lines, output).await {
            Ok(true) => Ok(()),
            Ok(false) => Err(refused),
            Err(failure) if failure.exit == Exit::Refused => Err(refused.with("reason", "ended")),
            Err(failure) => Err(failure),
        }
    }
}

/// A question that stays open while other lines are printed. For a person, it is repeated below
/// them; a script is asked once.
pub(crate) struct Prompt {
    question: Question,
    output: Output,
    is_shown: bool,
}

impl Prompt {
    pub(crate) const fn new(question: Question, output: Output) -> Self {
        Self {
            question,
            output,
            is_shown: false,
        }
    }

    /// Asks, unless the question is the last thing on the screen.
    pub(crate) fn show(&mut self) -> Result<(), Failure> {
        match std::mem::replace(&mut self.is_shown, true) {
            true => Ok(()),
            false => self.question.ask(self.output),
        }
    }

    /// Ends the question's line. Call it before printing anything else.
    pub(crate) fn end_line(&mut self) {
        if !self.output.json && std::mem::take(&mut self.is_shown) {
            print_status("");
        }
    }

    /// The answer has ended the line.
    pub(crate) const fn answered(&mut self) {
        self.is_shown = false;
    }
}

impl Drop for Prompt {
    fn drop(&mut self) {
        self.end_line();
    }
}
