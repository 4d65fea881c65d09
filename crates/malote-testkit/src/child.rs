//! A second process: the test's own program again, running the test `child` of the file that starts it. That test acts on
//! its arguments, and returns at once without any. Mark it `#[ignore]`, so that it does not count as a passed test.

use crate::{servers::process_table, wait::blocking::wait_until};
use std::{
    io::{BufRead, BufReader, Lines},
    panic::Location,
    path::Path,
    process::{Child, ChildStdout, Command, Stdio},
};

const ARGUMENTS_ENV: &str = "MALOTE_TEST_CHILD";

/// The arguments from the parent; `None` unless this process is a child.
pub fn told() -> Option<Vec<String>> {
    std::env::var(ARGUMENTS_ENV).ok().map(|words| words.split('\n').map(str::to_owned).collect())
}

/// The test `child` of a file, as the test program calls it.
fn child_of(file: &str) -> String {
    let inside = file.rsplit_once("tests/").map_or(file, |(_, inside)| inside).trim_end_matches(".rs");
    // the first is the program
    let modules = inside.split('/').skip(1).filter(|module| !["main", "mod"].contains(module));
    modules.chain(["child"]).collect::<Vec<_>>().join("::")
}

/// The command that runs the caller's test `child` with these arguments.
///
/// # Panics
/// When this program cannot be found.
#[track_caller]
pub fn command(words: &[&str]) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command
        .args(["--exact", &child_of(Location::caller().file()), "--include-ignored", "--nocapture", "--test-threads=1"])
        .env(ARGUMENTS_ENV, words.join("\n"));
    command
}

/// A child process, killed when this is dropped.
pub struct ChildProcess {
    child: Child,
    lines: Lines<BufReader<ChildStdout>>,
}

/// The former name of [`ChildProcess`].
#[deprecated(note = "is called `ChildProcess`")]
#[doc(hidden)]
pub type Other = ChildProcess;

impl ChildProcess {
    /// Starts the caller's test `child`, with a role and the folder.
    ///
    /// # Panics
    /// When it cannot be started.
    #[track_caller]
    pub fn start(role: &str, folder: &Path) -> Self {
        Self::start_with(&[role, &folder.display().to_string()])
    }

    /// Starts the caller's test `child` with some words.
    ///
    /// # Panics
    /// When it cannot be started.
    #[track_caller]
    pub fn start_with(words: &[&str]) -> Self {
        let mut child = command(words).stdout(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(child.stdout.take().unwrap()).lines();
        Self { child, lines }
    }

    /// The next line that it writes with [`say`]; `None` when it has exited.
    pub fn hear(&mut self) -> Option<String> {
        self.lines.by_ref().map_while(Result::ok).find_map(|line| {
            let (_, said) = line.split_once("said: ")?;
            Some(said.to_owned())
        })
    }

    /// Whether it has exited, with any status.
    pub fn has_ended(&mut self) -> bool {
        !matches!(self.child.try_wait(), Ok(None))
    }

    /// Kills it as `kill -9` does.
    pub fn kill(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    /// Sends it a signal: with `STOP` it stands still, as on a machine that is suspended, until `CONT` or its end.
    ///
    /// # Panics
    /// When it cannot be sent.
    pub fn signal(&self, name: &str) {
        signal(self.child.id(), name);
    }

    /// Waits until it exits, and returns whether it succeeded.
    pub fn ends_well(&mut self) -> bool {
        while self.hear().is_some() {}
        self.child.wait().is_ok_and(|status| status.success())
    }

    /// Waits until it exits.
    ///
    /// # Panics
    /// When it has failed.
    pub fn finish(mut self) {
        assert!(self.ends_well(), "the other process came to a bad end");
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Writes a line that the parent reads with [`ChildProcess::hear`].
///
/// # Panics
/// When nobody listens.
pub fn say(line: impl std::fmt::Display) {
    use std::io::Write as _;
    let mut out = std::io::stdout().lock();
    writeln!(out, "\nsaid: {line}").and_then(|()| out.flush()).unwrap();
}

/// Sends a signal. After `STOP` it waits until every thread has stopped: on a busy machine some run on for a while.
pub(crate) fn signal(pid: u32, name: &str) {
    let sent = Command::new("sh").args(["-c", "kill -s \"$@\"", "sh", name, &pid.to_string()]).status();
    assert!(sent.is_ok_and(|status| status.success()), "{name} cannot be sent");
    if name == "STOP" {
        wait_until("the process has stopped", || process_table::can_run(pid), |runs| !runs);
    }
}

#[cfg(test)]
mod tests {
    use super::child_of;

    #[test]
    fn each_file_has_a_child_of_its_own() {
        assert_eq!(child_of("crates/a/tests/alone.rs"), "child");
        assert_eq!(child_of("tests/suite/main.rs"), "child");
        assert_eq!(child_of("crates/a/tests/suite/deaths.rs"), "deaths::child");
        assert_eq!(child_of("crates/a/tests/suite/effects/moved.rs"), "effects::moved::child");
        assert_eq!(child_of("crates/a/tests/suite/effects/mod.rs"), "effects::child");
    }
}
