//! Texts from `locales/*.ftl`, the same files that the window uses.
//!
//! A text that a language lacks is taken from English.

use std::sync::{Mutex, OnceLock};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource};
use unic_langid::LanguageIdentifier;

use crate::error::{Error, ErrorArgument};
use crate::runtime::lock;

/// The product's name, which is the same in all languages.
pub const PRODUCT_NAME: &str = "Sealpost";

const ENGLISH: &str = include_str!("../../locales/en.ftl");
const GERMAN: &str = include_str!("../../locales/de.ftl");

/// The languages there are. The first one has every text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// English.
    English,
    /// German.
    German,
}

impl Language {
    /// The language for what the system prefers; English for all that we don't have.
    pub(crate) fn for_tag(tag: &str) -> Self {
        let primary = tag.split(['-', '_', '.']).next().unwrap_or_default();
        if primary.eq_ignore_ascii_case("de") {
            Self::German
        } else {
            Self::English
        }
    }

    /// The language of this computer.
    pub fn of_system() -> Self {
        sys_locale::get_locale().map_or(Self::English, |tag| Self::for_tag(&tag))
    }

    /// The language's tag, which is also the name of its file.
    pub fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::German => "de",
        }
    }

    fn source(self) -> &'static str {
        match self {
            Self::English => ENGLISH,
            Self::German => GERMAN,
        }
    }
}

/// The texts of one language, with English behind them.
pub struct Catalogue {
    bundles: Vec<FluentBundle<FluentResource>>,
}

impl Catalogue {
    /// Reads the texts of a language.
    pub fn new(language: Language) -> Self {
        let mut languages = vec![language, Language::English];
        languages.dedup();
        let bundles = languages.into_iter().map(|one| read(one, one.source()));
        Self {
            bundles: bundles.collect(),
        }
    }

    /// English texts for a terminal, which gets no Unicode isolation marks: the window's, or the
    /// given Fluent source.
    pub fn for_terminal(source: Option<&str>) -> Self {
        let mut bundle = read(Language::English, source.unwrap_or(ENGLISH));
        bundle.set_use_isolating(false);
        Self {
            bundles: vec![bundle],
        }
    }

    /// [`Self::text_with`] without arguments.
    pub fn text(&self, key: &'static str) -> String {
        self.text_with(key, &FluentArgs::new())
    }

    /// An attribute of a text. The key itself where none is found.
    pub fn attribute(&self, key: &'static str, attribute: &'static str) -> String {
        self.find(key, Some(attribute), &FluentArgs::new())
            .unwrap_or_else(|| key.to_owned())
    }

    /// A text with numbers or names in it. The key itself where no text is found.
    pub fn text_with(&self, key: &'static str, arguments: &FluentArgs<'_>) -> String {
        self.find(key, None, arguments)
            .unwrap_or_else(|| key.to_owned())
    }

    /// What happened and what to do about it, for a notification.
    pub(crate) fn error_line(&self, error: &Error) -> String {
        let mut arguments = FluentArgs::new();
        for (name, value) in &error.args {
            match value {
                ErrorArgument::Number(number) => arguments.set(name, *number),
                ErrorArgument::Word(word) => arguments.set(name, word),
            }
        }
        let line = |key: &str| {
            let part = |attribute| self.find(key, attribute, &arguments);
            Some(format!("{}. {}", part(None)?, part(Some("action"))?))
        };
        let found = error_keys(error).iter().find_map(|key| line(key));
        found.unwrap_or_else(|| error.to_string())
    }

    /// A text or one of its attributes, if there is one.
    pub fn find(
        &self,
        key: &str,
        attribute: Option<&str>,
        arguments: &FluentArgs<'_>,
    ) -> Option<String> {
        self.bundles.iter().find_map(|bundle| {
            let message = bundle.get_message(key)?;
            let pattern = match attribute {
                Some(attribute) => message.get_attribute(attribute)?.value(),
                None => message.value()?,
            };
            let mut errors = Vec::new();
            let text = bundle.format_pattern(pattern, Some(arguments), &mut errors);
            Some(text.into_owned())
        })
    }
}

/// The language that is in use, which can change. Its texts are parsed at their first use.
pub struct CurrentCatalogue(Mutex<Language>);

impl CurrentCatalogue {
    /// Starts with a language.
    pub fn new(language: Language) -> Self {
        Self(Mutex::new(language))
    }

    /// The language in use.
    pub fn language(&self) -> Language {
        *lock(&self.0)
    }

    /// The texts in that language.
    pub fn get(&self) -> &'static Catalogue {
        static CATALOGUES: [OnceLock<Catalogue>; 2] = [const { OnceLock::new() }; 2];
        let language = self.language();
        CATALOGUES[language as usize].get_or_init(|| Catalogue::new(language))
    }

    pub(crate) fn set(&self, language: Language) {
        *lock(&self.0) = language;
    }
}

/// The keys that an error's sentences may have, the most exact first: `error-CODE` with the
/// argument `part`, with the argument `kind`, with the reason, and alone.
pub fn error_keys(error: &Error) -> Vec<String> {
    let word = |name| match error.args.get(name) {
        Some(ErrorArgument::Word(word)) => word.as_str(),
        _ => "",
    };
    let keys = [word("part"), word("kind"), &error.reason]
        .into_iter()
        .filter(|detail| !detail.is_empty())
        .map(|detail| separate_words(detail, '-').replace('.', "-"))
        .map(|detail| format!("error-{}-{detail}", error.code));
    keys.chain([format!("error-{}", error.code)]).collect()
}

/// Turns camelCase into lower-case words with a separator.
pub fn separate_words(name: &str, separator: char) -> String {
    let letters = name.chars().flat_map(|letter| {
        let word_start = letter.is_ascii_uppercase().then_some(separator);
        word_start.into_iter().chain([letter.to_ascii_lowercase()])
    });
    letters.collect()
}

fn read(language: Language, source: &str) -> FluentBundle<FluentResource> {
    let identifier: LanguageIdentifier = language.tag().parse().unwrap_or_default();
    let mut bundle = FluentBundle::new_concurrent(vec![identifier]);
    // A faulty entry is left out and the rest is used; a test reads all of them.
    let parsed = FluentResource::try_new(source.to_owned());
    bundle.add_resource_overriding(parsed.unwrap_or_else(|(resource, _)| resource));
    // Fails only if a function of the same name was added before.
    let _ = bundle.add_builtins();
    bundle
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_language_is_the_primary_part_of_the_tag() {
        assert_eq!(Language::for_tag("de_AT.UTF-8"), Language::German);
        assert_eq!(Language::for_tag("DE"), Language::German);
        assert_eq!(Language::for_tag("den"), Language::English);
        assert_eq!(Language::for_tag("C"), Language::English);
        assert_eq!(Language::for_tag(""), Language::English);
    }

    #[test]
    fn every_file_is_free_of_faults() {
        for language in [Language::English, Language::German] {
            let faults = FluentResource::try_new(language.source().to_owned())
                .err()
                .map(|(_, faults)| faults);
            assert!(faults.is_none(), "{}: {faults:?}", language.tag());
        }
    }

    #[test]
    fn an_unknown_key_shows_itself() {
        assert_eq!(
            Catalogue::new(Language::German).text("no-such-key"),
            "no-such-key"
        );
    }
}
