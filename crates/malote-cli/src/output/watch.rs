//! `--watch`: runs a command repeatedly, and redraws the screen.

use crate::{
    input::when,
    output::{self, CommandError, Exit, captured},
};
use malote::shutdown_signal;
use std::{
    collections::HashMap,
    io::{self, IsTerminal as _},
    pin::pin,
    time::Duration,
};
use terminal_size::{Height, Width, terminal_size};
use tokio::time::{sleep, timeout};

/// How long a refresh may still take after Ctrl-C, so that files are left as they were found.
const GRACE: Duration = Duration::from_secs(1);
/// For how many refreshes a change stays marked.
const HIGHLIGHTED_FOR: u32 = 3;

/// Periodic refresh.
#[derive(clap::Args, Clone, Copy)]
pub struct Watch {
    /// Refresh every AGE until Ctrl-C [default: 2s]
    ///
    /// Changed lines are highlighted briefly. Without a terminal, each refresh is appended to the output.
    #[arg(long, value_name = "AGE", num_args = 0..=1, require_equals = true, default_missing_value = "2s", value_parser = every)]
    watch: Option<Duration>,
}

fn every(text: &str) -> Result<Duration, String> {
    when::age(text).map(|every| every.max(Duration::from_millis(100)))
}

/// What is shown of a text that is longer than the screen.
#[derive(Clone, Copy)]
pub enum Keep {
    /// Its first lines.
    Top,
    /// Its last ones.
    End,
}

impl Watch {
    /// Runs it once, or with `--watch` until Ctrl-C, which is a success. An error before the first screen ends it, too.
    pub async fn run(
        self,
        keep: Keep,
        refresh: impl AsyncFn() -> Result<Exit, CommandError>,
    ) -> Result<Exit, CommandError> {
        let Some(every) = self.watch else { return refresh().await };
        let mut screen: Option<Screen> = None;
        let mut stop = pin!(shutdown_signal());
        while !output::is_closed() {
            let mut refreshed = pin!(captured_on_a_terminal(&refresh));
            let (ended, text) = tokio::select! {
                // first, so that it is listened for from the beginning
                biased;
                () = &mut stop => {
                    let _ = timeout(GRACE, refreshed).await;
                    break;
                }
                refreshed = &mut refreshed => refreshed,
            };
            match (ended, &mut screen) {
                (Err(unusable), None) => return Err(unusable),
                (Err(unusable), Some(screen)) => screen.draw(&format!("malote: {unusable}\n"), keep),
                (Ok(_), screen) if io::stdout().is_terminal() => {
                    screen.get_or_insert_with(Screen::open).draw(&text, keep);
                }
                _ => {}
            }
            tokio::select! {
                () = sleep(every) => {}
                () = &mut stop => break,
            }
        }
        Ok(Exit::Fine)
    }
}

/// Without a terminal the output is printed directly.
async fn captured_on_a_terminal(
    refresh: &impl AsyncFn() -> Result<Exit, CommandError>,
) -> (Result<Exit, CommandError>, String) {
    if io::stdout().is_terminal() { captured(refresh()).await } else { (refresh().await, String::new()) }
}

/// The terminal's alternate screen.
#[derive(Default)]
struct Screen {
    changes: Changes,
    last: String,
}

/// What was seen when.
#[derive(Default)]
struct Changes {
    refreshes: u32,
    /// In which refresh a line was seen first.
    first: HashMap<String, u32>,
}

impl Screen {
    fn open() -> Self {
        put("\u{1b}[?1049h\u{1b}[?25l");
        Self::default()
    }

    fn draw(&mut self, text: &str, keep: Keep) {
        let (width, height) = terminal_size().map_or((80, 24), |(Width(width), Height(height))| (width, height));
        let shown = self.changes.marked(text);
        put(&format!("\u{1b}[H\u{1b}[J{}", fitting(&shown, width.into(), height.into(), keep)));
        self.last = text.to_owned();
    }
}

impl Changes {
    /// The lines, of which those are in reverse that have changed lately. That time passes is no change.
    fn marked(&mut self, text: &str) -> Vec<String> {
        self.refreshes += 1;
        let before = std::mem::take(&mut self.first);
        let lines = text.lines().map(|line| {
            let shape = without_ages(line);
            let first = before.get(&shape).copied().unwrap_or(self.refreshes);
            let is_new = first > 1 && self.refreshes - first < HIGHLIGHTED_FOR && !shape.is_empty();
            self.first.insert(shape, first);
            // a cell's colour ends with the colour alone
            if is_new { format!("\u{1b}[7m{line}\u{1b}[0m") } else { line.to_owned() }
        });
        lines.collect()
    }
}

impl Drop for Screen {
    /// What was seen last stays, to be read and copied.
    fn drop(&mut self) {
        put(&format!("\u{1b}[?25h\u{1b}[?1049l{}", self.last));
    }
}

/// A terminal that is gone ends the watch.
fn put(text: &str) {
    let _ = output::put(text);
}

/// A line without the ages in it.
fn without_ages(line: &str) -> String {
    let is_age = |word: &&str| {
        let word = word.trim_matches(|c: char| !c.is_alphanumeric());
        word.strip_suffix(['s', 'm', 'h', 'd']).is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()))
    };
    line.split_whitespace().filter(|word| !is_age(word)).collect::<Vec<_>>().join(" ")
}

/// As many lines as there is room for, and how many there are beside them.
fn fitting(lines: &[String], width: usize, height: usize, keep: Keep) -> String {
    let rows = |line: &String| visible_width(line).div_ceil(width.max(1)).max(1);
    // the cursor stands in the last row
    let room = height.saturating_sub(1);
    if lines.iter().map(rows).sum::<usize>() <= room {
        return lines.iter().map(|line| format!("{line}\n")).collect();
    }
    let mut used = 1;
    let mut fits = |line: &&String| {
        used += rows(line);
        used <= room
    };
    let shown = match keep {
        Keep::Top => lines.iter().take_while(&mut fits).count(),
        Keep::End => lines.iter().rev().take_while(&mut fits).count(),
    };
    let more = format!("… {} more lines\n", lines.len() - shown);
    let text = |lines: &[String]| lines.iter().map(|line| format!("{line}\n")).collect::<String>();
    match keep {
        Keep::Top => text(&lines[..shown]) + &more,
        Keep::End => more + &text(&lines[lines.len() - shown..]),
    }
}

/// How many characters of a line are seen: colours are not.
fn visible_width(line: &str) -> usize {
    let (mut width, mut chars) = (0, line.chars());
    while let Some(c) = chars.next() {
        match c {
            '\u{1b}' => drop(chars.by_ref().find(char::is_ascii_alphabetic)),
            _ => width += 1,
        }
    }
    width
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_changes_is_marked_for_a_moment_and_time_alone_is_no_change() {
        let mut changes = Changes::default();
        let mut is_marked = |text: &str| changes.marked(text).iter().map(|line| line.starts_with('\u{1b}')).collect();
        let refreshes: [(&str, Vec<bool>); 6] = [
            ("ledger 5 in 3s\n", vec![false]),
            ("ledger 5 in 1m 2s\n", vec![false]),
            ("order 1\nledger 5 in 0s\n", vec![true, false]),
            ("order 1\nledger 6 in 0s\n", vec![true, true]),
            ("order 1\nledger 6 in 1s\n", vec![true, true]),
            ("order 1\nledger 6 in 2s\n", vec![false, true]),
        ];
        for (text, marked) in refreshes {
            let found: Vec<bool> = is_marked(text);
            assert_eq!(found, marked, "{text}");
        }
    }

    #[test]
    fn a_screen_is_never_too_small() {
        let lines: Vec<String> = ["\u{1b}[31m1\u{1b}[39m", "2222", "33333", "4"].map(String::from).to_vec();
        assert_eq!(fitting(&lines, 4, 6, Keep::Top), lines.join("\n") + "\n");
        assert_eq!(fitting(&lines, 4, 5, Keep::Top), "\u{1b}[31m1\u{1b}[39m\n2222\n… 2 more lines\n");
        assert_eq!(fitting(&lines, 4, 5, Keep::End), "… 2 more lines\n33333\n4\n");
        assert_eq!(fitting(&lines, 0, 0, Keep::Top), "… 4 more lines\n");
    }
}
