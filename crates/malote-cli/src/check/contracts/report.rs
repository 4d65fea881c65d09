//! The result of a check: applies the waivers, and prints text or JSON.

use super::finding::{Finding, Severity, Subject};
use crate::{
    output::{self, CommandError, Exit, count, plain, plain_lines},
    settings::{self, model::Waiver},
};
use malote_core::internal::routing::OrderWaiver;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeSet;

/// The longest example in the text, in characters.
const MAX_EXAMPLE: usize = 2000;
const NAMED_EVENTS: usize = 5;

#[derive(Default)]
pub struct Report {
    pub checked: Checked,
    pub findings: Vec<Finding>,
    /// What was not checked, and why.
    pub notes: Vec<String>,
    /// The events of which some earlier version has no usable schema.
    pub unchecked_earlier: BTreeSet<String>,
    /// The fields and saga versions that only waivers without versions excuse.
    pub loosely_waived: BTreeSet<String>,
}

#[derive(Default, Serialize)]
pub struct Checked {
    /// Of a producer and a consumer of one event.
    pub pairs: u64,
    pub earlier_versions: u64,
    pub databases: u64,
    pub stored_messages: u64,
    /// Those that have unfinished sagas.
    pub saga_versions: u64,
}

impl Report {
    /// Adds a finding about an earlier version, unless another earlier version has it too.
    pub fn add_new(&mut self, finding: Finding) {
        if !self.findings.iter().any(|known| !known.subject.revision.is_empty() && known.key() == finding.key()) {
            self.findings.push(finding);
        }
    }

    /// Returns a note for each waiver that is not needed.
    pub fn waive(&mut self, waivers: &[Waiver]) -> Vec<String> {
        let mut unused = Vec::new();
        // those that name versions come last, so that their reasons stand
        let (unnamed, named): (Vec<_>, Vec<_>) = waivers.iter().partition(|waiver| waiver.versions.is_empty());
        for waiver in unnamed.into_iter().chain(named) {
            let mut is_used = false;
            for finding in self.findings.iter_mut().filter(|finding| excuses(waiver, finding)) {
                (finding.severity, finding.reason, is_used) = (Severity::Waived, Some(waiver.reason.clone()), true);
            }
            let was_checked = match (waiver.earlier, &*waiver.problem) {
                (_, OrderWaiver::PROBLEM) => false,
                (true, _) => self.checked.earlier_versions > 0,
                (_, "stored" | "unfinished" | settings::DEFAULT_WAIVER) => self.checked.databases > 0,
                _ => true,
            };
            if !is_used && was_checked {
                unused.push(format!("the waiver `{}` for {} matches no finding", waiver.problem, waiver.event));
            }
        }
        let warnings = Vec::from_iter(self.findings.iter().filter_map(|finding| unnamed_version(finding, waivers)));
        self.loosely_waived.extend(warnings.iter().map(field_and_version));
        self.findings.extend(warnings);
        // an earlier version that fails like the current one adds nothing, unless only the current one is waived
        let is_failing =
            |finding: &&Finding| finding.severity == Severity::Error && finding.subject.revision.is_empty();
        let failing: Vec<_> = self.findings.iter().filter(is_failing).cloned().collect();
        self.findings.retain(|finding| {
            finding.subject.revision.is_empty() || failing.iter().all(|now| now.key() != finding.key())
        });
        unused
    }

    /// Completes the notes, and puts errors first.
    pub fn finish(&mut self) {
        if !self.unchecked_earlier.is_empty() {
            let (all, events) = (self.unchecked_earlier.len(), self.unchecked_earlier.iter().take(NAMED_EVENTS));
            let more = if all > NAMED_EVENTS { format!(" and {} more", all - NAMED_EVENTS) } else { String::new() };
            let events = Vec::from_iter(events.map(String::as_str)).join(", ");
            self.notes.push(format!("earlier versions without a valid schema were not checked: {events}{more}"));
        }
        self.findings.sort_by_key(|finding| finding.severity);
    }

    pub fn print(mut self, as_json: bool) -> Result<Exit, CommandError> {
        self.finish();
        let is_compatible = self.count(Severity::Error) == 0;
        match as_json {
            true => output::json(&json!({
                "compatible": is_compatible, "checked": self.checked, "findings": self.findings, "notes": self.notes,
            }))?,
            false => output::tell(&self.text())?,
        }
        Ok(if is_compatible { Exit::Fine } else { Exit::Wrong })
    }

    fn count(&self, severity: Severity) -> u64 {
        self.findings.iter().filter(|finding| finding.severity == severity).count() as u64
    }

    /// How to waive the first error that only a person can judge.
    pub fn waiver_example(&self) -> Option<String> {
        let needs_judgement = |finding: &&Finding| finding.severity == Severity::Error && finding.needs_judgement();
        self.findings.iter().find(needs_judgement).map(waiver)
    }

    /// Stands beside the verdict, because such a waiver may have turned a real error into a pass.
    pub fn waiver_warning(&self) -> Option<String> {
        let lines = String::from_iter(self.loosely_waived.iter().map(|waived| format!("  {waived}\n")));
        (!lines.is_empty()).then(|| format!("warning: the result depends on waivers that name no version:\n{lines}\n"))
    }

    fn text(&self) -> String {
        let mut text: String =
            self.findings.iter().map(|finding| paragraph(finding, &heading(&finding.subject))).collect();
        self.notes.iter().for_each(|note| text += &format!("note: {}\n\n", plain(note)));
        text.extend(self.waiver_example().map(|example| plain_lines(&example)));
        let Checked { pairs, earlier_versions, databases, stored_messages, saga_versions } = self.checked;
        let mut checked = vec![count(pairs, "producer-consumer pair")];
        checked.extend((earlier_versions > 0).then(|| count(earlier_versions, "earlier version")));
        checked.extend((databases > 0).then(|| count(stored_messages, "stored message")));
        checked.extend((saga_versions > 0).then(|| count(saga_versions, "unfinished saga version")));
        let errors = match self.count(Severity::Error) {
            0 => "no errors".to_owned(),
            errors => count(errors, "error"),
        };
        let waived =
            Some(self.count(Severity::Waived)).filter(|waived| *waived > 0).map(|waived| format!(", {waived} waived"));
        text + &format!("Checked {}: {errors}{}.\n", checked.join(", "), waived.unwrap_or_default())
    }
}

fn excuses(waiver: &Waiver, finding: &Finding) -> bool {
    let key = (&*waiver.problem, &*waiver.event, &*waiver.consumer, &*waiver.field);
    let has_version =
        waiver.versions.is_empty() || finding.saga_version.is_some_and(|version| waiver.versions.contains(&version));
    // the sidecar applies such a waiver even if the finding is only a warning so far
    let can_be_waived = finding.severity != Severity::Note || finding.problem == settings::DEFAULT_WAIVER;
    can_be_waived && has_version && finding.key() == key && waiver.earlier != finding.subject.revision.is_empty()
}

/// The warning for a saga's finding that only waivers without versions excuse. They may be meant for an earlier change.
fn unnamed_version(finding: &Finding, waivers: &[Waiver]) -> Option<Finding> {
    let version = finding.saga_version?;
    let is_named = waivers.iter().any(|waiver| !waiver.versions.is_empty() && excuses(waiver, finding));
    if finding.severity != Severity::Waived || is_named {
        return None;
    }
    let what = if finding.field.is_empty() { "a finding".to_owned() } else { format!("`{}`", finding.field) };
    Some(Finding {
        severity: Severity::Note,
        message: format!("a waiver without `versions` excuses {what} for the sagas of version {version}"),
        advice: format!(
            "If it is meant for them, add `versions = [{version}]` to it. Otherwise name the versions that it is meant for."
        ),
        reason: None,
        ..finding.clone()
    })
}

fn field_and_version(finding: &Finding) -> String {
    let saga = format!("{} version {}", finding.subject.event, finding.saga_version.unwrap_or_default());
    if finding.field.is_empty() { saga } else { format!("`{}` in {saga}", finding.field) }
}

pub fn heading(Subject { event, consumer, producer, revision }: &Subject) -> String {
    let part = |word: &str, name: &str| if name.is_empty() { String::new() } else { format!(" {word} {name}") };
    format!("{event}{}{}{}", part("from", producer), part("at", revision), part("to", consumer))
}

pub fn paragraph(finding: &Finding, heading: &str) -> String {
    let severity = match finding.severity {
        Severity::Error => "error",
        Severity::Waived => "waived",
        Severity::Note => "note",
    };
    let details = String::from_iter(details(finding).iter().map(|line| format!("  {}\n", plain(line))));
    format!("{severity}[{}]: {}\n{details}\n", finding.problem, plain(heading))
}

/// The lines below a finding's heading.
pub fn details(finding: &Finding) -> Vec<String> {
    let mut lines = vec![finding.message.clone()];
    if let Some(reason) = &finding.reason {
        lines.push(format!("reason: {reason}"));
        return lines;
    }
    if let Some(example) = finding.example.as_ref().map(ToString::to_string) {
        let example = if example.len() > MAX_EXAMPLE { "too long to show; use --json" } else { &example };
        lines.push(format!("example: {example}"));
    }
    lines.extend((!finding.advice.is_empty()).then(|| finding.advice.clone()));
    lines
}

fn waiver(finding: &Finding) -> String {
    let (problem, event, consumer, field) = finding.key();
    let mut text = format!("To waive a finding, add a section like this to {}:\n\n  [[waivers]]\n", settings::FILE);
    for (name, value) in [("problem", problem), ("event", event), ("consumer", consumer), ("field", field)] {
        // a JSON string is a TOML string
        text += &if value.is_empty() { String::new() } else { format!("  {name} = {}\n", json!(value)) };
    }
    if let Some(version) = finding.saga_version {
        text += &format!("  versions = [{version}]\n");
    }
    text + if finding.subject.revision.is_empty() { "" } else { "  earlier = true\n" } + "  reason = \"\"\n\n"
}
