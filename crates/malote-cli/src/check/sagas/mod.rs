//! Checks a saga document by itself, against its participants, and by the saga laws.

#[cfg(feature = "contracts")]
mod functions;
mod participants;
#[cfg(feature = "contracts")]
mod schemas;

use crate::{
    output::{count, plain, plain_lines},
    settings,
};
use malote::topology::Map;
use malote_core::internal::document::{Document, Samples};
use malote_test::saga::untyped::check_laws;
use serde::Serialize;

/// The laws run the saga once for each pair of steps.
const MAX_STEPS_FOR_LAWS: usize = 20;
const MAX_LINES: usize = 50;

#[derive(Default, Serialize)]
pub struct Report {
    saga: String,
    version: u32,
    pub errors: Vec<Mistake>,
    pub warnings: Vec<String>,
    pub checked: Vec<String>,
    pub not_checked: Vec<String>,
    /// The steps and history of the scenario that broke a law.
    pub history: Option<String>,
}

#[derive(Default, PartialEq, Serialize)]
#[serde(transparent)]
pub struct Mistake {
    pub text: String,
    /// The message type and the service that it concerns; empty if it is in the document alone.
    #[serde(skip)]
    pub subject: (String, String),
}

impl Report {
    pub fn of(document: &Document, map: Option<&Map>) -> Self {
        let errors = document.problems().into_iter().map(|text| Mistake { text, ..Mistake::default() }).collect();
        let (saga, version) = (document.name().to_owned(), document.version());
        let mut report = Self { saga, version, errors, warnings: document.warnings(), ..Self::default() };
        report.checked("steps, fields and types".into());
        match map {
            Some(map) => {
                for command in participants::check(document, &document.stated_topics(), map, &mut report) {
                    report.warning(format!(
                        "no declared service handles {command}, so it was not compared with a participant"
                    ));
                }
                report.schemas(document, map);
            }
            None => report.skipped(format!("participants and schemas: no {} lists any service", settings::FILE)),
        }
        if let Err(why) = report.laws(document) {
            report.skipped(format!("saga laws: {why}"));
        }
        report
    }

    /// Only the comparison with the participants. Also returns the commands that none handles.
    ///
    /// If a declaration has the saga's functions, comparing the documents replaces the warnings about them.
    #[cfg(feature = "contracts")]
    pub fn of_participants(
        document: &Document,
        topics: &participants::Topics,
        map: &Map,
        is_declared: bool,
    ) -> (Self, Vec<String>) {
        let mut report = Self::default();
        let unhandled = participants::check(document, topics, map, &mut report);
        report.schemas(document, map);
        functions::check(document, map, !is_declared, &mut report);
        (report, unhandled)
    }

    #[cfg(feature = "contracts")]
    fn schemas(&mut self, document: &Document, map: &Map) {
        schemas::check(document, map, self);
    }

    #[cfg(not(feature = "contracts"))]
    fn schemas(&mut self, _: &Document, _: &Map) {
        self.skipped("schemas: this build lacks the feature `contracts`".into());
    }

    /// Fails with the reason why they cannot run.
    fn laws(&mut self, document: &Document) -> Result<(), String> {
        let saga = document.saga_for_laws();
        if !self.errors.is_empty() {
            return Err("correct the errors first".into());
        }
        if saga.outline().steps.len() > MAX_STEPS_FOR_LAWS {
            return Err(format!("the saga has more than {MAX_STEPS_FOR_LAWS} steps"));
        }
        let mut states = 0;
        for Samples { state, replies } in document.samples() {
            states += 1;
            let result =
                check_laws(&saga, state, move |kind, _| replies.get(kind).map_or("{}", String::as_str).to_owned());
            let Err(failure) = result else { continue };
            let (law, history) = failure.split_once('\n').unwrap_or((&failure, ""));
            if let Some(fault) = fault(history) {
                return Err(format!("with generated data, {fault}; use `malote saga test` with real data"));
            }
            self.error("", "", law.to_owned());
            self.history = Some(history.to_owned());
            break;
        }
        self.checked(format!("saga laws, from {}", count(states, "generated state")));
        Ok(())
    }

    fn error(&mut self, kind: &str, service: &str, text: String) {
        add(&mut self.errors, Mistake { text, subject: (kind.to_owned(), service.to_owned()) });
    }

    fn warning(&mut self, text: String) {
        add(&mut self.warnings, text);
    }

    fn checked(&mut self, text: String) {
        add(&mut self.checked, text);
    }

    fn skipped(&mut self, text: String) {
        add(&mut self.not_checked, text);
    }

    pub fn text(&self) -> String {
        let verdict =
            if self.errors.is_empty() { "no errors".into() } else { count(self.errors.len() as u64, "error") };
        let mut text = format!("{} version {}: {verdict}\n", plain(&self.saga), self.version);
        let errors = Vec::from_iter(self.errors.iter().map(|error| error.text.clone()));
        for (label, lines) in [
            ("error", &errors),
            ("warning", &self.warnings),
            ("checked", &self.checked),
            ("not checked", &self.not_checked),
        ] {
            text.extend(lines.iter().take(MAX_LINES).map(|line| format!("  {label}: {}\n", plain(line))));
            if lines.len() > MAX_LINES {
                text += &format!("  and {} more; --json lists all\n", lines.len() - MAX_LINES);
            }
        }
        text.extend(self.history.iter().map(|history| format!("\n{}", plain_lines(history))));
        text
    }
}

fn add<T: PartialEq>(lines: &mut Vec<T>, line: T) {
    if !lines.contains(&line) {
        lines.push(line);
    }
}

/// Why a path could not be evaluated in this history. The generated data may be at fault, rather than the document.
fn fault(history: &str) -> Option<&str> {
    let mut entries =
        history.lines().filter(|line| matches!(line.split_whitespace().nth(1), Some("unfit" | "unreadable")));
    entries.find_map(|line| line.get(line.find('`')?..))
}
