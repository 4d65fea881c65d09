//! Runs a command in a process group that ends with this process, even after SIGKILL.
//!
//! The group's leader is a shell that reads a pipe from this process, and signals its own group when the pipe closes. No process
//! ID is stored, so none can be stale.

use rustix::process::{Pid, Signal, kill_process_group};
use std::{
    io,
    process::{ExitStatus, Stdio},
    time::Duration,
};
use tokio::process::{Child, Command};

/// The time between the signal and SIGKILL.
const GRACE: Duration = Duration::from_secs(5);
const WATCHDOG: &str = r#"trap '' HUP INT TERM; read -r _; kill -s "$1" 0; sleep "$2"; kill -s KILL 0"#;

pub struct Group {
    watchdog: Child,
    id: Pid,
    child: Child,
}

impl Group {
    /// `signal` names the one that stops the command gracefully.
    pub fn spawn(mut command: Command, signal: &str) -> io::Result<Self> {
        let watchdog = Command::new("/bin/sh")
            .args(["-c", WATCHDOG, "malote-dev", signal, &GRACE.as_secs().to_string()])
            .env("PATH", format!("/usr/bin:/bin:{}", std::env::var("PATH").unwrap_or_default()))
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()?;
        let id = pid(&watchdog).ok_or(io::ErrorKind::NotFound)?;
        let child = command.process_group(id.as_raw_nonzero().get()).spawn()?;
        Ok(Self { watchdog, id, child })
    }

    /// Waits for the command itself. Cancel safe.
    pub async fn wait(&mut self) -> io::Result<ExitStatus> {
        self.child.wait().await
    }

    /// Signals the group, and kills what is left once the command and `descendants` have ended, or the grace period has.
    pub async fn stop(mut self, descendants: impl Future) {
        drop(self.watchdog.stdin.take());
        let _ = tokio::time::timeout(GRACE, async { tokio::join!(self.child.wait(), descendants) }).await;
        // the leader is not reaped yet, so the ID is still this group's
        let _ = kill_process_group(self.id, Signal::KILL);
        let _ = tokio::join!(self.child.kill(), self.watchdog.wait());
    }
}

/// `None` once it has been reaped.
pub fn pid(child: &Child) -> Option<Pid> {
    Pid::from_raw(child.id()?.try_into().ok()?)
}
