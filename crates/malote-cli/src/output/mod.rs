//! Output: tables, JSON and messages, all escaped.
//!
//! Keys and errors come from outside. On a terminal a control character could move the cursor, hide a
//! line or paint a false one, so none is printed as it is, in tables and in JSON alike.

mod exit;
pub mod help;
#[cfg(not(files_only))]
pub mod migration_warnings;
pub mod outline;
pub mod rows;
pub mod usage;
pub mod watch;

use crate::input::clock;
use chrono::{DateTime, SecondsFormat, Utc};
use comfy_table::presets;
use malote::inspect::Status;
use malote_console::{keys::SagaNames, secrets::redacted, text::unseen};
use serde::Serialize;
use std::{
    env,
    fmt::Write as _,
    io::{self, IsTerminal, Write as _},
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};
use terminal_size::{Width, terminal_size};
use uuid::Uuid;

pub use comfy_table::{Cell, Color};
pub use exit::{CommandError, Exit};
pub use malote_console::{
    documents::ServiceRow,
    text::{age, count, plain, quoted},
};

/// The longest prose in a cell of a listing, in characters.
const MAX_CELL: usize = 80;
/// The longest text beneath a row.
const MAX_DETAIL: usize = 240;

/// A row of a listing.
///
/// A listing is read on a terminal of 80 columns, where an id and a type fill most of a line: only what is short or is
/// typed again stands in columns, and what explains it stands beneath.
pub trait TableRow: Serialize {
    /// The heads of its columns.
    const HEAD: &'static [&'static str];
    /// Printed instead of an empty table.
    const NONE: &'static str;
    /// A hint below the table, with commands between backticks.
    const NEXT: Option<&'static str> = None;
    /// One for each head.
    fn cells(&self) -> Vec<Cell>;
    /// Lines beneath the row.
    fn details(&self) -> Vec<String> {
        Vec::new()
    }
    /// The saga that the row knows only by its ID.
    fn saga(&self) -> Option<Uuid> {
        None
    }
    /// Puts that saga's business key and name into the row, before it is shown in a table.
    fn name_saga(&mut self, _names: &SagaNames) {}
    /// Its place among the rows of all services; by default the store's order.
    fn rank(&self) -> Rank {
        Rank::default()
    }
}

/// The order of a table: how urgent a row is, 0 first, and then by a time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank(u8, i64);

impl Rank {
    /// The oldest first: of what waits.
    pub fn oldest(urgency: u8, at: DateTime<Utc>) -> Self {
        Self(urgency, at.timestamp_millis())
    }

    /// The newest first: of what is over.
    pub fn newest(urgency: u8, at: DateTime<Utc>) -> Self {
        Self(urgency, -at.timestamp_millis())
    }
}

/// A table of rows, with the service of each where there are `several`.
pub fn table_of<T: TableRow>(rows: &[ServiceRow<T>], several: bool) -> String {
    // a key and its type or saga come first
    let column = if T::HEAD.first() == Some(&"key") { 2 } else { 0 };
    let mut head = T::HEAD.to_vec();
    if several {
        head.insert(column, "service");
    }
    let rows = rows.iter().map(|of| {
        let mut cells = of.row.cells();
        if several {
            cells.insert(column, text(&of.service));
        }
        (cells, Vec::from_iter(of.row.details().iter().map(|line| short_detail(line))))
    });
    table_with_details(&head, rows)
}

/// A table in which lines may stand beneath each row.
pub fn table_with_details<B: IntoIterator<Item = String>>(
    head: &[&str],
    rows: impl Iterator<Item = (Vec<Cell>, B)>,
) -> String {
    let (cells, details): (Vec<_>, Vec<_>) = rows.unzip();
    let table = table(head, cells.into_iter());
    let mut lines = table.lines();
    let mut text = lines.next().unwrap_or_default().to_owned() + "\n";
    // no cell has more than one line
    for (line, details) in lines.zip(details) {
        let _ = writeln!(text, "{line}");
        for detail in details {
            let _ = writeln!(text, "    {}", plain(&detail));
        }
    }
    text
}

/// A table for people: no frame, columns apart by spaces, coloured on a terminal only. A line that is too long for the
/// terminal is the terminal's to break: broken here, an id could not be copied.
pub fn table(head: &[&str], rows: impl Iterator<Item = Vec<Cell>>) -> String {
    let mut table = comfy_table::Table::new();
    table.load_style(presets::NOTHING);
    if env::var_os("NO_COLOR").is_some_and(|set| !set.is_empty()) {
        table.force_no_tty();
    }
    table.set_header(head.iter().map(|name| name.to_uppercase()));
    table.add_rows(rows);
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    table.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

/// A cell of text. It is never cut, because commands take keys, types and names whole.
pub fn text(text: &str) -> Cell {
    Cell::new(plain(text))
}

/// A cell of text, or `-`.
pub fn optional(value: Option<impl AsRef<str>>) -> Cell {
    value.map_or_else(|| Cell::new("-"), |value| text(value.as_ref()))
}

/// A number of rows, which are counted up to a limit.
pub fn counted(count: u64) -> Cell {
    match count {
        0..=Status::COUNTED => Cell::new(count),
        _ => Cell::new(format!(">{}", Status::COUNTED)),
    }
}

/// A count that is red unless it is zero.
pub fn bad(count: u64) -> Cell {
    let cell = counted(count);
    if count == 0 { cell } else { cell.fg(Color::Red) }
}

/// Text without control characters, at most as long as a cell.
pub fn short(text: &str) -> String {
    cut(text, MAX_CELL)
}

/// The same for a line beneath a row.
pub fn short_detail(text: &str) -> String {
    cut(text, MAX_DETAIL)
}

fn cut(text: &str, limit: usize) -> String {
    match text.char_indices().nth(limit) {
        None => plain(text),
        Some((end, _)) => plain(&text[..end]) + "…",
    }
}

/// [`plain`] for each line of a text.
pub fn plain_lines(text: &str) -> String {
    text.lines().map(|line| plain(line) + "\n").collect()
}

/// The parts as one line; none if there are none.
pub fn joined(parts: impl IntoIterator<Item = String>, separator: &str) -> Option<String> {
    parts.into_iter().reduce(|line, part| line + separator + &part)
}

/// A time to the second, in UTC.
pub fn time(at: DateTime<Utc>) -> String {
    at.to_rfc3339_opts(SecondsFormat::Secs, true)
}

/// How long ago it was, by the clock of this machine; zero for the future.
pub fn ago(at: DateTime<Utc>) -> String {
    age((clock::now() - at).as_seconds_f64())
}

/// How long it is until then; zero for the past.
pub fn until(at: DateTime<Utc>) -> String {
    age((at - clock::now()).as_seconds_f64())
}

/// Drawn on standard error, and only on a terminal.
pub fn progress_bar(message: &'static str) -> indicatif::ProgressBar {
    use indicatif::{ProgressBar, ProgressStyle};
    let style = ProgressStyle::with_template("{msg} {wide_bar} {percent:>3}% {elapsed}");
    ProgressBar::new(1).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar())).with_message(message)
}

/// Prints a document. What a terminal might take for a command is escaped, which changes no value.
pub fn json(document: &impl Serialize) -> Result<(), CommandError> {
    let text = serde_json::to_string_pretty(document).map_err(|error| CommandError::new("JSON output", error))?;
    print(&(escaped(&text) + "\n"))
}

/// serde_json leaves them as they are, and they can stand in strings only.
fn escaped(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for c in json.chars() {
        match c != '\n' && unseen(c) {
            true => c.encode_utf16(&mut [0; 2]).iter().for_each(|unit| {
                let _ = write!(text, "\\u{unit:04x}");
            }),
            false => text.push(c),
        }
    }
    text
}

/// Collects both outputs during `--watch`, so that the screen is drawn in one go.
static SCREEN: Mutex<Option<String>> = Mutex::new(None);
/// Whether the reader of standard output has left, or it cannot be written for another reason.
static IS_CLOSED: AtomicBool = AtomicBool::new(false);

fn screen() -> MutexGuard<'static, Option<String>> {
    SCREEN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs something, and returns its output instead of printing it.
pub async fn captured<T>(work: impl Future<Output = T>) -> (T, String) {
    *screen() = Some(String::new());
    let done = work.await;
    (done, screen().take().unwrap_or_default())
}

/// Whether the reader of standard output has left.
pub fn is_closed() -> bool {
    IS_CLOSED.load(Ordering::Relaxed)
}

/// Prints to standard output. A broken pipe is no error.
pub fn print(text: &str) -> Result<(), CommandError> {
    if let Some(screen) = &mut *screen() {
        screen.push_str(text);
        return Ok(());
    }
    match put(text) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(CommandError::new("standard output", error)),
        _ => Ok(()),
    }
}

/// Prints sentences, tables and commands for people.
pub fn tell(text: &str) -> Result<(), CommandError> {
    print(&wrapped_for(text, &io::stdout()))
}

/// On a terminal a sentence that is too long goes on in the next line, between two words; rows and commands stay whole.
fn wrapped_for(text: &str, to: &impl IsTerminal) -> String {
    match terminal_size().filter(|_| to.is_terminal()) {
        Some((Width(width), _)) => text.lines().map(|line| wrapped(line, width.into()) + "\n").collect(),
        None => text.to_owned(),
    }
}

fn wrapped(line: &str, width: usize) -> String {
    let words = line.trim_start();
    if line.chars().count() <= width || words.starts_with("malote ") || words.contains("  ") {
        return line.to_owned();
    }
    let indent = line.len() - words.len();
    let (mut wrapped, mut at) = (" ".repeat(indent), indent);
    for word in words.split(' ') {
        let length = word.chars().count();
        if at > indent && at + 1 + length > width {
            wrapped += &format!("\n{}", " ".repeat(indent));
            at = indent;
        } else if at > indent {
            wrapped.push(' ');
            at += 1;
        }
        wrapped += word;
        at += length;
    }
    wrapped
}

/// Writes to standard output at once.
pub fn put(text: &str) -> io::Result<()> {
    let mut out = io::stdout();
    let written = out.write_all(text.as_bytes()).and_then(|()| out.flush());
    IS_CLOSED.fetch_or(written.is_err(), Ordering::Relaxed);
    written
}

/// Writes to standard error, with passwords redacted. Failures are ignored.
pub fn say(text: &str) {
    say_verbatim(&redacted(text));
}

/// Like [`say`], for a text with keys, which may look like passwords.
pub fn say_verbatim(text: &str) {
    let lines = plain_lines(text);
    match &mut *screen() {
        Some(screen) => *screen += &lines,
        None => drop(io::stderr().write_all(wrapped_for(&lines, &io::stderr()).as_bytes())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_from_outside_reaches_the_terminal_as_a_command() {
        assert_eq!(plain("a\u{1b}[2Jb\r\n\t\u{9b}c\u{202e}d"), "a\\u{1b}[2Jb\\r\\n\\t\\u{9b}c\\u{202e}d");
        assert_eq!(plain("ação 🦀"), "ação 🦀");
        let value = serde_json::json!({"key": "\u{9b}2J\u{1b}\u{7f}\u{202e}\n"});
        let text = escaped(&serde_json::to_string_pretty(&value).expect("written"));
        assert!(!text.chars().any(|c| c != '\n' && unseen(c)), "{text:?}");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&text).expect("read"), value);
        let table = table(&["key"], [vec![super::text("x\ny\u{1b}[1m")]].into_iter());
        assert_eq!(table, "KEY\nx\\ny\\u{1b}[1m\n");
        assert_eq!(short(&"é".repeat(200)), "é".repeat(MAX_CELL) + "…");
    }

    #[test]
    fn sentences_are_folded_between_words_and_nothing_else_is() {
        assert_eq!(
            wrapped("  the bank is away, and so is the ledger", 20),
            "  the bank is away,\n  and so is the\n  ledger"
        );
        assert_eq!(wrapped("  unbreakable-and-too-long word", 10), "  unbreakable-and-too-long\n  word");
        for whole in ["  malote dead redrive 1 --reason TEXT", "ledger   payment.approved.v1  01a2aa26"] {
            assert_eq!(wrapped(whole, 20), whole);
        }
    }

    #[test]
    fn ages_have_two_units() {
        for (seconds, shown) in [
            (f64::NAN, "0s"),
            (-3.0, "0s"),
            (59.9, "59s"),
            (61.0, "1m 1s"),
            (7_260.0, "2h 1m"),
            (200_000.0, "2d 7h"),
            (86_400.0, "1d"),
        ] {
            assert_eq!(age(seconds), shown);
        }
        assert_eq!([count(0, "row"), count(1, "row")], ["0 rows", "1 row"]);
        assert_eq!([100_000, 100_001].map(|count| bad(count).content()), ["100000", ">100000"]);
    }
}
