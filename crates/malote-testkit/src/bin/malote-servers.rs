//! Runs a command with real servers beside it.
//!
//! ```text
//! malote-servers run [--without postgres|redis|kafka]… -- COMMAND…
//! ```
//!
//! One PostgreSQL, one Redis and one Kafka serve the whole command (a test run
//! of many programs), named by `MALOTE_TEST_POSTGRES`, `MALOTE_TEST_REDIS` and
//! `MALOTE_TEST_KAFKA`. A server that its variable names already is used instead of a new one, and the run's databases
//! are dropped from it. The exit code is the command's. A signal that asks this program
//! to end is passed on to the command and all that it started, and waited for.

use std::ffi::OsString;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::process::{Command, ExitCode, ExitStatus};

use malote_testkit::servers::{Shared, bound};
use tokio::signal::unix::{SignalKind, signal};

const USAGE: &str = "usage: malote-servers run [--without postgres|redis|kafka]... -- COMMAND...";

fn main() -> ExitCode {
    let Some(arguments) = parse(std::env::args_os().skip(1)) else {
        eprintln!("{USAGE}");
        return ExitCode::from(2);
    };
    match run(&arguments) {
        Ok(code) => ExitCode::from(code),
        Err(error) => {
            eprintln!("malote-servers: {error}");
            ExitCode::FAILURE
        }
    }
}

struct Arguments {
    without: Vec<String>,
    command: Vec<OsString>,
}

fn parse(mut words: impl Iterator<Item = OsString>) -> Option<Arguments> {
    if words.next()? != "run" {
        return None;
    }
    let mut without = Vec::new();
    loop {
        match words.next()?.to_str()? {
            "--without" => without.push(words.next()?.into_string().ok()?),
            "--" => break,
            _ => return None,
        }
    }
    let command: Vec<OsString> = words.collect();
    let known = ["postgres", "redis", "kafka"];
    (!command.is_empty() && without.iter().all(|name| known.contains(&name.as_str())))
        .then_some(Arguments { without, command })
}

fn run(arguments: &Arguments) -> io::Result<u8> {
    let servers = Shared::start(|name| !arguments.without.iter().any(|left_out| left_out == name))?;
    let mut command = Command::new(&arguments.command[0]);
    servers.configure(command.args(&arguments.command[1..]));
    let status = run_forwarding_signals(&command)
        .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", arguments.command[0].display())))?;
    // A command ended by a signal gets the code that a shell would give it.
    let code = status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or_default());
    Ok(u8::try_from(code).unwrap_or(u8::MAX))
}

/// Runs the command in a group of its own, which gets the signals that are meant to end us.
fn run_forwarding_signals(command: &Command) -> io::Result<ExitStatus> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let mut terminated = signal(SignalKind::terminate())?;
        let mut interrupted = signal(SignalKind::interrupt())?;
        let mut hung_up = signal(SignalKind::hangup())?;
        let mut child = tokio::process::Command::from(bound(command)).process_group(0).spawn()?;
        let group = child.id().map(|id| format!("-{id}"));
        loop {
            let name = tokio::select! {
                status = child.wait() => return status,
                Some(()) = terminated.recv() => "TERM",
                Some(()) = interrupted.recv() => "INT",
                Some(()) = hung_up.recv() => "HUP",
            };
            if let Some(group) = &group {
                tokio::process::Command::new("sh")
                    .args(["-c", "kill -s \"$1\" -- \"$2\"", "sh", name, group])
                    .status()
                    .await?;
            }
        }
    })
}
