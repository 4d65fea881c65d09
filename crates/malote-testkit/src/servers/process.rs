//! A server's process: started so that it cannot outlive us, signalled by pid,
//! waited for by condition.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use super::process_table;

/// How long a server may take to start or to stop: far more than it does, for
/// a machine with much else to do.
pub(super) const PATIENCE: Duration = Duration::from_secs(90);
/// Between two looks at a condition.
const LOOK: Duration = Duration::from_millis(10);

/// A signal that a server understands.
#[derive(Clone, Copy, Debug)]
pub(super) enum Signal {
    Interrupt,
    Quit,
    Terminate,
    Kill,
    Stop,
    Continue,
}

impl Signal {
    fn name(self) -> &'static str {
        match self {
            Self::Interrupt => "INT",
            Self::Quit => "QUIT",
            Self::Terminate => "TERM",
            Self::Kill => "KILL",
            Self::Stop => "STOP",
            Self::Continue => "CONT",
        }
    }
}

/// Whom a server runs as where not as ourselves.
#[derive(Clone, Copy, Debug)]
pub(super) struct User {
    pub(super) id: u32,
    pub(super) group: u32,
}

/// A running server.
#[derive(Debug)]
pub(super) struct Process {
    name: &'static str,
    child: Child,
    log: PathBuf,
    watchdog: Child,
}

impl Process {
    /// Starts `command` with its output appended to `log`, as `user` where one is given. If this process dies first,
    /// the server gets the signal `orphaned`.
    pub(super) fn start(
        name: &'static str,
        mut command: Command,
        user: Option<User>,
        log: PathBuf,
        orphaned: Signal,
    ) -> io::Result<Self> {
        let output = File::options().create(true).append(true).open(&log)?;
        // Its own group, so that Ctrl-C at the terminal reaches the tests only.
        command.process_group(0).stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);
        let child = as_user(&mut command, user).spawn();
        let child = child.map_err(|error| io::Error::new(error.kind(), format!("start {name}: {error}")))?;
        let watchdog = watchdog(child.id(), orphaned)?;
        Ok(Self { name, child, log, watchdog })
    }

    /// Waits until `ready` says so, or fails with the log's end if the process
    /// died or took too long.
    pub(super) fn wait_ready(&mut self, mut ready: impl FnMut() -> bool) -> io::Result<()> {
        let deadline = Instant::now() + PATIENCE;
        while !ready() {
            if let Some(status) = self.child.try_wait()? {
                return Err(self.failure(&format!("ended with {status}")));
            }
            if Instant::now() > deadline {
                return Err(self.failure("is not ready"));
            }
            thread::sleep(LOOK);
        }
        Ok(())
    }

    pub(super) fn signal(&self, signal: Signal) -> io::Result<()> {
        send(signal.name(), &[self.child.id()])
    }

    /// Asks it to end, waits, and kills it if it does not.
    pub(super) fn end(mut self, signal: Signal) -> io::Result<()> {
        self.signal(signal)?;
        let deadline = Instant::now() + PATIENCE;
        while self.child.try_wait()?.is_none() {
            if Instant::now() > deadline {
                let name = self.name;
                self.kill9()?;
                return Err(io::Error::new(ErrorKind::TimedOut, format!("{name} had to be killed")));
            }
            thread::sleep(LOOK);
        }
        Ok(())
    }

    /// Suspends it and its children.
    pub(super) fn freeze(&self) -> io::Result<()> {
        send("STOP", &self.family()?)
    }

    /// Suspends it, so that it starts no further child, and returns its id and then those of its children.
    fn family(&self) -> io::Result<Vec<u32>> {
        self.signal(Signal::Stop)?;
        Ok([vec![self.child.id()], process_table::children(self.child.id())].concat())
    }

    /// Kills it and its children in one stroke, as a power cut would: children
    /// left alone would finish what they were doing.
    pub(super) fn kill9(mut self) -> io::Result<()> {
        let family = self.family()?;
        send("KILL", &family)?;
        self.child.wait()?;
        let deadline = Instant::now() + PATIENCE;
        while family[1..].iter().any(|pid| process_table::is_alive(*pid)) {
            if Instant::now() > deadline {
                return Err(io::Error::new(ErrorKind::TimedOut, format!("a child of {} will not die", self.name)));
            }
            thread::sleep(LOOK);
        }
        Ok(())
    }

    fn failure(&self, what: &str) -> io::Error {
        io::Error::other(format!("{} {what}; its log ends with:\n{}", self.name, tail(&self.log)))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The server's pid may be given to another process from now on.
        let _ = self.watchdog.kill();
        let _ = self.watchdog.wait();
        // Still running only if it never became ready.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A shell that signals `pid` when its input ends, which happens when this process ends in any way.
fn watchdog(pid: u32, signal: Signal) -> io::Result<Child> {
    let mut shell = Command::new("sh");
    shell.args(["-c", r#"read -r _; kill -s "$1" "$2"; kill -s CONT "$2""#, "sh", signal.name(), &pid.to_string()]);
    shell.process_group(0).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()
}

fn as_user(command: &mut Command, user: Option<User>) -> &mut Command {
    match user {
        Some(user) => command.uid(user.id).gid(user.group),
        None => command,
    }
}

/// Runs a program to its end (`initdb`, `psql`): its output, or its error message.
pub(super) fn run(name: &str, command: &mut Command, user: Option<User>) -> io::Result<String> {
    let output = as_user(command, user)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| io::Error::new(error.kind(), format!("{name}: {error}")))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let said = String::from_utf8_lossy(if output.stderr.is_empty() { &output.stdout } else { &output.stderr });
    Err(io::Error::other(format!("{name} ended with {}: {}", output.status, said.trim())))
}

/// Where a program is, in the folders of `PATH` or those of the system.
pub(super) fn find(program: &str) -> io::Result<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .chain(["/usr/bin", "/usr/sbin"].map(PathBuf::from))
        .map(|folder| folder.join(program))
        .find(|file| file.is_file())
        .ok_or_else(|| {
            io::Error::new(ErrorKind::NotFound, format!("no {program} on this machine (run scripts/install)"))
        })
}

/// The same command under `setpriv`, which asks the kernel to kill it when its parent dies. Only Linux has that;
/// elsewhere the command is copied.
pub(super) fn bound_to_us(command: &Command) -> Command {
    let mut bound = match find("setpriv") {
        Ok(setpriv) => {
            let mut bound = Command::new(setpriv);
            bound.args(["--pdeathsig", "KILL", "--"]).arg(command.get_program());
            bound
        }
        Err(_) => Command::new(command.get_program()),
    };
    bound.args(command.get_args());
    for (key, value) in command.get_envs() {
        match value {
            Some(value) => bound.env(key, value),
            None => bound.env_remove(key),
        };
    }
    if let Some(folder) = command.get_current_dir() {
        bound.current_dir(folder);
    }
    bound
}

/// Sends a signal by the shell's own `kill`: the system call needs `unsafe`.
fn send(signal: &str, pids: &[u32]) -> io::Result<()> {
    let pids: Vec<String> = pids.iter().map(u32::to_string).collect();
    // A child that ended meanwhile makes `kill` complain; whether the server
    // itself ended is what its caller looks at next.
    Command::new("sh").args(["-c", "kill -s \"$@\"", "sh", signal]).args(pids).stderr(Stdio::null()).status().map(drop)
}

fn tail(log: &Path) -> String {
    let text = fs::read_to_string(log).unwrap_or_default();
    let lines: Vec<&str> = text.lines().collect();
    lines[lines.len().saturating_sub(20)..].join("\n")
}
