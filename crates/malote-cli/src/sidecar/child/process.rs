//! The duties of a container's first process: forwarding signals, reaping orphans, and leaving nothing behind.
//!
//! The child has a process group of its own, so that Ctrl-C reaches it only after delivery has stopped.

use crate::output::CommandError;
use futures::future::select_all;
use rustix::process::{self as os, Pid, Signal, WaitOptions};
use std::{
    io::{self, IsTerminal as _},
    os::unix::process::CommandExt as _,
    process::{self, Command, Stdio},
    time::Duration,
};
use tokio::{
    signal::unix::{self, SignalKind},
    sync::watch,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;

const STOPPING: [Signal; 3] = [Signal::TERM, Signal::INT, Signal::QUIT];
const OTHERS: [Signal; 4] = [Signal::CHILD, Signal::HUP, Signal::USR1, Signal::USR2];
/// The time between SIGTERM and SIGKILL, unless a signal has begun the stop: its sender has its own limit.
const GRACE: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(20);
/// Kills the group when its standard input closes, which also happens after a SIGKILL of this process.
const WATCHDOG: &str = r#"trap '' HUP INT TERM; read -r _; kill -s KILL -- "-$1""#;

/// The signals that this process receives.
pub struct Signals(Vec<(Signal, unix::Signal)>);

impl Signals {
    pub fn listen() -> Result<Self, CommandError> {
        let listen = |signal: Signal| Ok((signal, unix::signal(SignalKind::from_raw(signal.as_raw()))?));
        let streams = STOPPING.into_iter().chain(OTHERS).map(listen).collect::<io::Result<_>>();
        streams.map(Self).map_err(|error| CommandError::new("cannot listen for signals", error))
    }

    pub async fn stop(&mut self) {
        while !STOPPING.contains(&self.next().await) {}
    }

    async fn next(&mut self) -> Signal {
        let index = select_all(self.0.iter_mut().map(|(_, stream)| Box::pin(stream.recv()))).await.1;
        self.0[index].0
    }
}

/// It reaps all children of this process, so no other may be started during its life.
pub struct Child {
    /// Also the ID of its group.
    pid: Pid,
    code: Option<i32>,
    watchdog: Option<process::Child>,
    crash: watch::Sender<Option<i32>>,
}

impl Child {
    pub fn spawn(mut command: Command) -> Result<Self, CommandError> {
        #[cfg(target_os = "linux")]
        {
            let _ = os::set_child_subreaper(Some(os::getpid()));
            // hides this process's environment, which has its own role's password
            let _ = os::set_dumpable_behavior(os::DumpableBehavior::NotDumpable);
        }
        // reading the terminal would suspend a background group
        if io::stdin().is_terminal() {
            command.stdin(Stdio::null());
        }
        let spawned = command.process_group(0).spawn();
        let child =
            spawned.map_err(|error| CommandError::new(format!("cannot run {:?}", command.get_program()), error))?;
        // an image may have no shell, but then the end of the container ends the child
        let watchdog = Command::new("/bin/sh")
            .args(["-c", WATCHDOG, "malote-watchdog", &child.id().to_string()])
            .env_clear()
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn();
        Ok(Self { pid: Pid::from_child(&child), code: None, watchdog: watchdog.ok(), crash: watch::Sender::default() })
    }

    /// Gets the exit code if the child exits before a stop has begun.
    pub fn crash(&self) -> watch::Receiver<Option<i32>> {
        self.crash.subscribe()
    }

    /// Runs `work`, which must end after `stop`, and then ends the child. A signal or the child's exit cancels `stop`.
    /// Returns the child's exit code.
    pub async fn supervise(
        mut self,
        signals: &mut Signals,
        stop: &CancellationToken,
        mut work: impl Future<Output = Result<(), CommandError>> + Unpin,
    ) -> Result<i32, CommandError> {
        let mut requested = None;
        let result = loop {
            tokio::select! {
                result = &mut work => break result,
                signal = signals.next() => match requested {
                    None if STOPPING.contains(&signal) => requested = Some(signal),
                    _ => self.handle(signal),
                },
            }
            if !stop.is_cancelled() && (requested.is_some() || self.code.is_some()) {
                match self.code {
                    Some(code) => tracing::warn!("stopping, because the application has exited with code {code}"),
                    None => tracing::info!("stopping delivery, and then the application"),
                }
                self.crash.send_replace(self.code.filter(|_| requested.is_none()));
                stop.cancel();
            }
        };
        self.handle(requested.unwrap_or(Signal::TERM));
        let mut since = requested.is_none().then(Instant::now);
        // a shell or npm may exit while its server still drains
        while self.code.is_none() || os::test_kill_process_group(self.pid).is_ok() {
            tokio::select! {
                signal = signals.next() => self.handle(signal),
                () = sleep(POLL) => {}
            }
            since = since.or(self.code.map(|_| Instant::now()));
            if since.is_some_and(|since| since.elapsed() > GRACE) {
                tracing::warn!("killing the application's processes, which have not ended within {GRACE:?}");
                let _ = os::kill_process_group(self.pid, Signal::KILL);
                break;
            }
        }
        if let Some(watchdog) = &mut self.watchdog {
            let _ = (watchdog.kill(), watchdog.wait());
        }
        result.map(|()| self.code.unwrap_or(128 + Signal::KILL.as_raw()))
    }

    fn handle(&mut self, signal: Signal) {
        if signal == Signal::CHILD {
            self.reap();
        } else if STOPPING.contains(&signal) {
            // the whole group, because a shell does not forward it
            let _ = os::kill_process_group(self.pid, signal);
        } else if self.code.is_none() {
            let _ = os::kill_process(self.pid, signal);
        }
    }

    fn reap(&mut self) {
        while let Ok(Some((pid, status))) = os::wait(WaitOptions::NOHANG) {
            if pid == self.pid {
                self.code = status.exit_status().or(status.terminating_signal().map(|signal| 128 + signal));
            }
            self.watchdog.take_if(|watchdog| Pid::from_child(watchdog) == pid);
        }
    }
}
