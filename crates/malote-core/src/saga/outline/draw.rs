//! A definition and one run of it, drawn as Mermaid flowcharts or text.

use crate::saga::{Instance, Leg, Outline, StepKind, StepOutline, StepState};
use std::fmt::Write as _;

impl Outline {
    /// Renders the definition as a Mermaid flowchart, with solid arrows for steps and dotted ones for compensations.
    pub fn mermaid(&self) -> String {
        let mut out = "flowchart TD\n".to_owned();
        for (n, step) in self.steps.iter().enumerate() {
            let _ = writeln!(out, "  {}", self.node(n, step, ""));
        }
        self.arrows(&mut out);
        out + "  classDef pivot stroke-width:4px\n"
    }

    /// Renders an instance as a Mermaid flowchart with the state of every step, including future ones.
    pub fn mermaid_of<S>(&self, instance: &Instance<S>) -> String {
        let mut out = "flowchart TD\n".to_owned();
        for (n, step) in self.steps.iter().enumerate() {
            let legs = instance.legs.iter().filter(|leg| leg.id.step == step.name);
            let states: Vec<_> = legs.map(|leg| format!("<br/>{}", describe(step, leg))).collect();
            let state = if states.is_empty() { "<br/>waiting".into() } else { states.concat() };
            let _ = writeln!(out, "  {}", self.node(n, step, &state));
        }
        self.arrows(&mut out);
        for (n, step) in self.steps.iter().enumerate() {
            let legs: Vec<_> = instance.legs.iter().filter(|leg| leg.id.step == step.name).collect();
            let class = ["open", "pending", "undone", "done"].into_iter().find(|c| legs.iter().any(|l| class(l) == *c));
            if let Some(class) = class {
                let _ = writeln!(out, "  class s{n} {class}");
            }
        }
        out.push_str("  classDef pivot stroke-width:4px\n  classDef done fill:#cfc\n  classDef pending fill:#ffc\n");
        out + "  classDef undone fill:#ddd\n  classDef open fill:#fcc\n"
    }

    fn node(&self, n: usize, step: &StepOutline, more: &str) -> String {
        let pivot = if step.kind == StepKind::Pivot { ":::pivot" } else { "" };
        let ask = action(step);
        format!("s{n}[\"{}<br/>{}{}\"]{pivot}", label(&step.name), label(&ask), more)
    }

    fn arrows(&self, out: &mut String) {
        let last = self.steps.last().map_or(0, |step| step.stage);
        for (n, step) in self.steps.iter().enumerate() {
            let next = self.steps.iter().enumerate().filter(|(_, s)| s.stage == step.stage + 1);
            for (m, other) in next {
                let maybe = if other.conditional { "|\"if needed\"|" } else { "" };
                let _ = writeln!(out, "  s{n} -->{maybe} s{m}");
            }
            if step.stage == last {
                let _ = writeln!(out, "  s{n} --> completed([completed])");
            }
            for (u, undo) in step.undone_by.iter().enumerate() {
                let note = if undo.on_request { "on request" } else { "undo" };
                let _ = writeln!(out, "  s{n} -.->|\"{note}\"| s{n}u{u}[\"{}\"]", label(&undo.asks.command.name));
            }
        }
    }

    /// Renders an instance as text: each step's state, attempts and reason, and the future steps.
    pub fn text_of<S>(&self, instance: &Instance<S>) -> String {
        let Instance { definition, version, id, status, .. } = instance;
        let mut out = format!("{definition} version {version}  {id}  {}", status.as_str());
        if let Some(reason) = &instance.reason {
            let _ = write!(out, ": {reason}");
        }
        out.push('\n');
        let mut rows: Vec<[String; 3]> = Vec::new();
        for step in &self.steps {
            let legs: Vec<_> = instance.legs.iter().filter(|leg| leg.id.step == step.name).collect();
            if legs.is_empty() {
                let kept = instance.kept_signals().find(|(name, _)| *name == step.name);
                let state = kept.map_or("waiting".into(), |(_, kind)| format!("not reached; {kind} is kept"));
                rows.push(["·".into(), step.name.clone(), state]);
            }
            rows.extend(legs.iter().map(|leg| [sign(leg).into(), leg.id.to_string(), describe(step, leg)]));
        }
        let width = rows.iter().map(|row| row[1].chars().count()).max().unwrap_or(0);
        for [sign, name, state] in rows {
            let _ = writeln!(out, "  {sign} {name:width$}  {state}");
        }
        out
    }
}

/// A step's command, or what it waits for.
fn action(step: &StepOutline) -> String {
    match step.deadline_ms.filter(|_| step.asks.is_passive()) {
        Some(millis) => step.asks.describe_wait(std::time::Duration::from_millis(millis)),
        None => step.asks.command.name.clone(),
    }
}

/// A leg's state, attempts and reason.
fn describe(step: &StepOutline, leg: &Leg) -> String {
    if step.asks.is_passive() && leg.state.is_pending() {
        return label(&action(step));
    }
    if leg.is_refused_optional() {
        return "refused (optional)".into();
    }
    let mut text = leg.state.as_str().to_owned();
    let request = leg.asking(leg.direction());
    if let Some(request) = request.filter(|request| request.asks > 1) {
        let _ = write!(text, ", {} attempts", request.asks);
    }
    if let Some(reason) = leg.state.reason() {
        let _ = write!(text, ": {}", label(reason));
    }
    text
}

fn class(leg: &Leg) -> &'static str {
    match leg.state {
        StepState::Done | StepState::Skipped => "done",
        StepState::Undone => "undone",
        StepState::LeftOut => "left",
        _ if leg.state.is_pending() => "pending",
        _ => "open",
    }
}

fn sign(leg: &Leg) -> &'static str {
    match class(leg) {
        "done" => "✓",
        "undone" => "↩",
        "pending" => "…",
        "left" => "–",
        _ => "✗",
    }
}

/// Makes text safe inside a quoted label.
fn label(text: &str) -> String {
    text.chars().map(|c| if matches!(c, '"' | '\\' | '\n' | '\r' | '<' | '>') { ' ' } else { c }).collect()
}
