//! `malote contracts diff`: two versions of one schema, each as writer and as reader.

use super::args::Diff;
use crate::{
    check::contracts::{
        finding::{Finding, Severity, Subject},
        report::paragraph,
    },
    input::files::Current,
    output::{self, CommandError, Exit},
    schema::{Schema, compare_versions},
    topology::schema_file,
};
use serde_json::json;
use std::path::Path;

impl Diff {
    pub fn run(&self) -> Result<Exit, CommandError> {
        let (old, new) = (load(&self.old)?, load(&self.new)?);
        let [backward, forward] = compare_versions(&old, &new).map(|differences| -> Vec<_> {
            // the advice is for services; here the verdict gives it
            let finding = |difference| Finding { advice: String::new(), ..Finding::of(difference, Subject::default()) };
            differences.into_iter().map(finding).collect()
        });
        let passes = |findings: &[Finding]| findings.iter().all(|finding| finding.severity != Severity::Error);
        let (is_backward, is_forward) = (passes(&backward), passes(&forward));
        let notes = old.ignored_changes(&new);
        if self.json {
            output::json(&json!({
                "compatible": is_backward && is_forward,
                "backward": { "compatible": is_backward, "findings": backward },
                "forward": { "compatible": is_forward, "findings": forward },
                "notes": notes,
            }))?;
        } else {
            let is_undecided = |findings: &[Finding]| {
                let mut errors = findings.iter().filter(|finding| finding.severity == Severity::Error).peekable();
                errors.peek().is_some() && errors.all(|finding| finding.problem == "undecided")
            };
            let verdict = match is_undecided(&backward) || is_undecided(&forward) {
                true => "Not shown to be compatible: check the undecided fields by hand.",
                false => verdict(is_backward, is_forward),
            };
            let directions = [(backward, "old producer, new consumer"), (forward, "new producer, old consumer")];
            let paragraphs = directions
                .iter()
                .flat_map(|(findings, heading)| findings.iter().map(|finding| paragraph(finding, heading)));
            let notes = notes.iter().map(|note| format!("note: {note}\n\n"));
            output::tell(&(paragraphs.chain(notes).collect::<String>() + verdict + "\n"))?;
        }
        Ok(if is_backward && is_forward { Exit::Fine } else { Exit::Wrong })
    }
}

fn load(name: &str) -> Result<Schema, CommandError> {
    let document = schema_file::load(Path::new(""), name, &Current)?.unwrap_or_default();
    Schema::new(&document).map_err(|why| CommandError::new(name, why))
}

fn verdict(is_backward: bool, is_forward: bool) -> &'static str {
    match (is_backward, is_forward) {
        (true, true) => "Compatible in both directions: deploy in any order.",
        (true, false) => "Only backward compatible: deploy all consumers before the producer.",
        (false, true) => {
            "Only forward compatible: deploy the producer first, and consumers when no old events are left."
        }
        (false, false) => "Not compatible in either direction: publish a new version of the event.",
    }
}
