//! The result of `malote check`, as text or JSON.

use crate::output::{self, CommandError, Exit, count, plain, plain_lines};
use serde::Serialize;
use serde_json::json;

pub struct Report {
    pub declarations: Section,
    pub routing: Section,
    pub contracts: Section,
    pub sagas: Section,
    pub stores: Section,
    /// They follow the sections in the text.
    pub hints: Vec<String>,
}

/// An entry may have several lines.
#[derive(Default, Serialize)]
pub struct Section {
    name: &'static str,
    pub errors: Vec<String>,
    pub warnings: Vec<String>,
    pub advice: Vec<String>,
    pub waived: Vec<String>,
    pub checked: Vec<String>,
    pub not_checked: Vec<String>,
    /// What was required, but could not be read.
    pub unreadable: Vec<String>,
}

impl Section {
    pub fn skip(&mut self, why: impl ToString, is_required: bool) {
        if is_required { &mut self.unreadable } else { &mut self.not_checked }.push(why.to_string());
    }

    fn is_complete(&self) -> bool {
        self.not_checked.is_empty() && self.unreadable.is_empty()
    }

    fn text(&self) -> String {
        let verdict = match (self.errors.len(), self.checked.is_empty(), self.is_complete()) {
            (0, true, true) => "nothing to check".to_owned(),
            (0, true, false) => "not checked".to_owned(),
            (0, false, true) => "no errors".to_owned(),
            (0, false, false) => "no errors in what was checked".to_owned(),
            (errors, ..) => count(errors as u64, "error"),
        };
        let mut text = format!("{}: {verdict}\n", self.name);
        for (label, entries) in [
            ("error", &self.errors),
            ("unreadable", &self.unreadable),
            ("warning", &self.warnings),
            ("advice", &self.advice),
            ("waived", &self.waived),
            ("checked", &self.checked),
            ("not checked", &self.not_checked),
        ] {
            for entry in entries {
                text += &format!("  {label}: {}\n", Vec::from_iter(entry.lines().map(plain)).join("\n    "));
            }
        }
        text
    }
}

impl Report {
    pub fn new() -> Self {
        let [declarations, routing, contracts, sagas, stores] =
            ["declarations", "routing", "contracts", "sagas", "stores"]
                .map(|name| Section { name, ..Section::default() });
        Self { declarations, routing, contracts, sagas, stores, hints: Vec::new() }
    }

    pub fn print(&self, as_json: bool) -> Result<Exit, CommandError> {
        let sections = [&self.declarations, &self.routing, &self.contracts, &self.sagas, &self.stores];
        let names = |has: fn(&Section) -> bool| Vec::from_iter(sections.iter().filter(|it| has(it)).map(|it| it.name));
        let (unreadable, partial) = (names(|it| !it.unreadable.is_empty()), names(|it| !it.is_complete()));
        let errors: usize = sections.iter().map(|section| section.errors.len()).sum();
        let exit = match (unreadable.is_empty(), errors) {
            (true, 0) => Exit::Fine,
            (true, _) => Exit::Wrong,
            (false, _) => Exit::Error,
        };
        if as_json {
            let report = json!({ "passed": exit == Exit::Fine, "complete": partial.is_empty(), "checks": sections });
            return output::json(&report).map(|()| exit);
        }
        let mut text = String::from_iter(sections.map(Section::text)) + "\n";
        text.extend(self.hints.iter().map(|hint| plain_lines(hint)));
        text += &match exit {
            Exit::Fine => "Passed.".to_owned(),
            Exit::Wrong => format!("Failed: {}.", count(errors as u64, "error")),
            _ => format!("Failed: could not read what is required for {}.", unreadable.join(", ")),
        };
        if !partial.is_empty() {
            text += &format!(" Not checked in full: {}.", partial.join(", "));
        }
        output::tell(&(text + "\n")).map(|()| exit)
    }
}
