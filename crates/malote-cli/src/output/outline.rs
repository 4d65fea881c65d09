//! A saga's definition.

use super::{Cell, joined, plain, plain_lines, table_with_details};
use malote::saga::{Outline, StepOutline};
use std::io::{IsTerminal as _, stdout};

/// Plain text for a terminal, and otherwise Markdown.
pub fn text(outline: &Outline) -> String {
    if stdout().is_terminal() { for_terminal(outline) } else { plain_lines(&outline.table()) }
}

/// A row for each step, with its replies, compensations and timeout beneath it.
fn for_terminal(outline: &Outline) -> String {
    let table = table_with_details(&["step", "kind", "command"], outline.steps.iter().map(row));
    format!("saga {} version {}\n{table}", plain(&outline.saga), outline.version)
}

fn row(step: &StepOutline) -> (Vec<Cell>, Vec<String>) {
    let command = match () {
        () if step.is_sleep() => "sleep",
        () if step.is_wait() => "wait for a signal",
        () => step.asks.command.name.as_str(),
    };
    let done = (!step.is_sleep()).then(|| format!("done: {}", step.asks.done.name));
    let refused = step.asks.refused.as_ref().map(|refused| format!("refused: {}", refused.name));
    let details = [
        joined(done.into_iter().chain(refused), ", "),
        (!step.undone_by.is_empty()).then(|| format!("compensation: {}", step.compensations(""))),
        Some(if step.deadline_ms.is_some() { format!("after {}", step.on_timeout()) } else { "local".to_owned() }),
    ];
    let cells = vec![Cell::new(plain(&step.title())), Cell::new(step.kind.as_str()), Cell::new(plain(command))];
    (cells, details.into_iter().flatten().collect())
}
