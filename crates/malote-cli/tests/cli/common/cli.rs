//! Runs the command as people and scripts do. Command lines are split into words by the rules of a shell.

use crate::malote_path;
use malote_testkit::wait::{STALL_LIMIT, blocking, wait_until};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::{
    ffi::{OsStr, OsString},
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    sync::Arc,
    time::Duration,
};
use tempfile::TempDir;

pub use malote_console::text::quoted;

/// Prefixes of the variables that change what the command does or prints.
const NOT_INHERITED: [&str; 8] =
    ["MALOTE_", "OTEL_", "RUST_LOG", "COLUMNS", "LINES", "NO_COLOR", "CLICOLOR", "FORCE_COLOR"];

/// The command, with a temporary folder and environment variables.
#[derive(Clone)]
pub struct Cli {
    folder: Arc<TempDir>,
    current: PathBuf,
    variables: Vec<(&'static str, OsString)>,
}

impl Cli {
    /// In a new folder with these files.
    pub fn new(files: &[(&str, &str)]) -> Self {
        let folder = Arc::new(tempfile::tempdir().expect("a folder"));
        let cli = Self { current: folder.path().to_owned(), folder, variables: Vec::new() };
        files.iter().for_each(|(name, text)| cli.write(name, text));
        cli
    }

    /// With the SQLite file `a.db` in `MALOTE_STORE`.
    pub fn on_file() -> Self {
        Self::new(&[]).migrated(&["a.db"]).env("MALOTE_STORE", "a.db")
    }

    /// Makes these SQLite files, with malote's tables.
    pub fn migrated(self, files: &[&str]) -> Self {
        for file in files {
            fs::create_dir_all(self.path(file).parent().expect("in the folder")).expect("made");
            self.ends(0, &format!("migrate --store {}", quoted(file)));
        }
        self
    }

    pub fn env(&self, name: &'static str, value: impl AsRef<OsStr>) -> Self {
        let mut cli = self.clone();
        cli.variables.push((name, value.as_ref().to_owned()));
        cli
    }

    /// With the command's own clock stopped at this time (RFC 3339).
    pub fn at(&self, now: &str) -> Self {
        self.env("MALOTE_TEST_NOW", now)
    }

    /// With this limit for a database to answer, for a test in which it has to fire. By default it is long.
    pub fn timeout(&self, timeout: Duration) -> Self {
        self.env("MALOTE_TEST_TIMEOUT_MS", timeout.as_millis().to_string())
    }

    /// What `MALOTE_STORE` is set to.
    pub fn store(&self) -> &str {
        let store = self.variables.iter().rfind(|(name, _)| *name == "MALOTE_STORE");
        store.and_then(|(_, url)| url.to_str()).expect("set")
    }

    pub fn cd(&self, folder: impl AsRef<Path>) -> Self {
        Self { current: self.current.join(folder), ..self.clone() }
    }

    pub fn folder(&self) -> &Path {
        &self.current
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.current.join(name)
    }

    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(name).parent().expect("in the folder")).expect("made");
        fs::write(self.path(name), content).expect("written");
    }

    /// Runs statements on a SQLite file.
    pub fn sql(&self, file: &str, statements: &str) {
        let file = rusqlite::Connection::open(self.path(file)).expect("opened");
        file.busy_timeout(STALL_LIMIT).expect("set");
        file.execute_batch(statements).expect("written");
    }

    /// Puts a dead letter of this key into a SQLite file.
    pub fn add_dead_letter(&self, file: &str, key: &str) {
        let insert = format!(
            "INSERT INTO malote_dead (by, what, topic, key, reason, attempts, record_headers, first_at, last_at)
             VALUES ('consumer a', '{key}', 't', '{key}', 'why', 1, '[]', 0, unixepoch() * 1000)"
        );
        self.sql(file, &insert);
    }

    /// A program that finds `malote`, and inherits neither a terminal nor settings.
    pub fn program(&self, program: impl AsRef<OsStr>) -> Command {
        let bin = malote_path().parent().expect("a folder").display().to_string();
        let mut command = Command::new(program);
        command.current_dir(&self.current).env("PATH", format!("{bin}:{}", std::env::var("PATH").unwrap_or_default()));
        for (name, _) in std::env::vars_os() {
            if NOT_INHERITED.iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
                command.env_remove(name);
            }
        }
        command.stdin(Stdio::null()).env("MALOTE_TEST_TIMEOUT_MS", STALL_LIMIT.as_millis().to_string());
        command.env("MALOTE_TEST_TIMING", "quick").envs(self.variables.iter().cloned());
        command
    }

    pub fn command(&self, line: &str) -> Command {
        let mut command = self.program(malote_path());
        command.args(shlex::split(line).expect("a command line"));
        command
    }

    pub fn output(&self, line: &str) -> Output {
        self.command(line).output().expect("starts")
    }

    /// Runs a line in a real shell.
    pub fn shell(&self, line: &str) -> Output {
        self.program("sh").args(["-c", line]).output().expect("starts")
    }

    /// Standard output and standard error of a command that has to end with this code.
    #[track_caller]
    pub fn ends(&self, code: i32, line: &str) -> (String, String) {
        ended(&self.output(line), code)
    }

    #[track_caller]
    pub fn text(&self, line: &str) -> String {
        self.ends(0, line).0
    }

    /// Standard output, followed by standard error.
    #[track_caller]
    pub fn both(&self, code: i32, line: &str) -> String {
        let (out, err) = self.ends(code, line);
        out + &err
    }

    /// Checks that standard output has all these parts.
    #[track_caller]
    pub fn prints(&self, code: i32, line: &str, parts: &[&str]) {
        let (out, _) = self.ends(code, line);
        assert!(parts.iter().all(|part| out.contains(part)), "{line}: {parts:?} in {out}");
    }

    /// Checks that standard error has all these parts.
    #[track_caller]
    pub fn complains(&self, code: i32, line: &str, parts: &[&str]) {
        let (_, err) = self.ends(code, line);
        assert!(parts.iter().all(|part| err.contains(part)), "{line}: {parts:?} in {err}");
    }

    /// Checks that a command ends with 2, prints only why, and shows no password (`canary`). Returns standard error.
    #[track_caller]
    pub fn rejects(&self, line: &str, why: &str) -> String {
        let (out, err) = self.ends(2, line);
        assert!(out.is_empty() && err.contains(why) && !err.contains("canary"), "{line}: {why:?} in {out}{err}");
        err
    }

    /// The document that is printed with `--json`.
    #[track_caller]
    pub fn json(&self, line: &str) -> Value {
        self.json_of(0, line)
    }

    #[track_caller]
    pub fn json_of(&self, code: i32, line: &str) -> Value {
        let (out, _) = self.ends(code, &format!("{line} --json"));
        serde_json::from_str(&out).unwrap_or_else(|error| panic!("{error}: {out}"))
    }

    /// Polls until the document, without its ages, is as expected.
    pub async fn until(&self, line: &str, is: impl Fn(&Value) -> bool) -> Value {
        let what = format!("`malote {line}` prints what is expected");
        wait_until(&what, async || without_ages(self.json(line)), is).await
    }

    /// Polls until a listing has so many rows.
    pub async fn until_rows(&self, line: &str, count: usize) -> Value {
        self.until(line, |found| rows(found) == count).await
    }
}

/// Removes what changes by itself, which would count as progress.
fn without_ages(document: Value) -> Value {
    let is_stable = |name: &str| !name.ends_with("seconds") && !["wal_bytes", "oldest_transaction"].contains(&name);
    match document {
        Value::Array(items) => items.into_iter().map(without_ages).collect(),
        Value::Object(fields) => {
            let stable = fields.into_iter().filter(|(name, _)| is_stable(name));
            stable.map(|(name, value)| (name, without_ages(value))).collect()
        }
        other => other,
    }
}

pub fn signal(child: &Child, signal: Signal) {
    kill_process(Pid::from_child(child), signal).expect("sent");
}

/// Waits until a process has ended, and returns its exit code.
pub fn exit_code(child: &mut Child) -> Option<i32> {
    let status = blocking::wait_until("the process has ended", || child.try_wait().expect("asked"), Option::is_some);
    status.and_then(|status| status.code())
}

/// Standard output and standard error of a process that has to end with this code.
#[track_caller]
pub fn ended(output: &Output, code: i32) -> (String, String) {
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).expect("text");
    let (out, err) = (text(&output.stdout), text(&output.stderr));
    assert_eq!(output.status.code(), Some(code), "{out}\n{err}");
    (out, err)
}

pub fn items(listing: &Value) -> std::slice::Iter<'_, Value> {
    listing.as_array().expect("an array").iter()
}

pub fn rows(listing: &Value) -> usize {
    items(listing).len()
}

/// One text field of every row.
pub fn column(listing: &Value, field: &str) -> Vec<String> {
    items(listing).map(|row| row[field].as_str().expect("text").to_owned()).collect()
}
