//! Programs under test, each in a process of its own, that are killed as by `kill -9` and started again.

use crate::{
    servers::{Port, bound},
    wait::{STALL_LIMIT, wait_until},
};
use std::{
    fs::File,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};

/// The extensions of the files that hold a program's output.
const STDOUT: &str = "out";
const STDERR: &str = "log";

type Start = Box<dyn Fn(&str) -> Command + Send + Sync>;

/// The programs; they die with it.
pub struct Fleet {
    logs: PathBuf,
    members: Vec<Arc<Member>>,
}

struct Member {
    name: String,
    ready: &'static str,
    port: Port,
    start: Start,
    child: Mutex<Child>,
}

impl Member {
    fn child(&self) -> MutexGuard<'_, Child> {
        self.child.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn exit_status(&self) -> Option<ExitStatus> {
        self.child().try_wait().expect("it is ours")
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        let _ = self.child().kill();
        let _ = self.child().wait();
    }
}

impl Fleet {
    /// An empty fleet. The output of its programs goes to files in the folder `logs`.
    pub fn new(logs: &Path) -> Self {
        Self { logs: logs.to_owned(), members: Vec::new() }
    }

    /// Starts a program, by the command that `start` makes for an address (`127.0.0.1:20001`), always the same. It
    /// is ready once it answers 200 to a GET of the path `ready`.
    ///
    /// # Panics
    /// When it cannot be started.
    pub fn add(
        &mut self,
        name: impl Into<String>,
        ready: &'static str,
        start: impl Fn(&str) -> Command + Send + Sync + 'static,
    ) {
        let (name, port, start) = (name.into(), Port::claim().expect("a port"), Box::new(start) as Start);
        let child = Mutex::new(spawn(&self.logs, &name, &start(&address(&port))));
        self.members.push(Arc::new(Member { name, ready, port, start, child }));
    }

    /// How many there are.
    pub fn size(&self) -> usize {
        self.members.len()
    }

    /// A program's name.
    pub fn name(&self, at: usize) -> &str {
        &self.members[at].name
    }

    /// Where a program serves HTTP: `http://127.0.0.1:20001`.
    pub fn base(&self, at: usize) -> String {
        format!("http://{}", address(&self.members[at].port))
    }

    /// Kills a program as `kill -9` does.
    ///
    /// # Panics
    /// When it has ended by itself.
    pub fn kill9(&mut self, at: usize) {
        let ended = self.members[at].exit_status();
        assert!(ended.is_none(), "{} has ended by itself\n{}", self.name(at), self.logs());
        self.members[at].child().kill().expect("it runs");
        self.members[at].child().wait().expect("it is ours");
    }

    /// Sends a program a signal: with `STOP` it stands still, as on a machine that is suspended, until `CONT`.
    ///
    /// # Panics
    /// When it cannot be sent.
    pub fn signal(&self, at: usize, name: &str) {
        crate::child::signal(self.members[at].child().id(), name);
    }

    /// Starts a program again.
    ///
    /// # Panics
    /// When it cannot be started.
    pub fn restart(&mut self, at: usize) {
        let Member { name, port, start, .. } = &*self.members[at];
        let child = spawn(&self.logs, name, &start(&address(port)));
        *self.members[at].child() = child;
    }

    /// Waits until a program is ready.
    ///
    /// # Panics
    /// When it never is, with the ends of all logs.
    pub async fn ready(&self, at: usize) {
        // with a closure that borrows, the future would not be `Send`
        let member = self.members[at].clone();
        let state = async move || {
            if let Some(status) = member.exit_status() {
                panic!("{} has ended with {status}", member.name);
            }
            get(&address(&member.port), member.ready).await.unwrap_or_else(|error| error.to_string())
        };
        let _logs = PrintLogsOnPanic(self);
        wait_until(&format!("{} is ready", self.name(at)), state, |answer| answer.starts_with("HTTP/1.1 200")).await;
    }

    /// How a program has ended; `None` while it runs.
    #[doc(hidden)]
    pub fn exit_status(&self, at: usize) -> Option<ExitStatus> {
        self.members[at].exit_status()
    }

    /// The standard output of a program, over all of its starts.
    #[doc(hidden)]
    pub fn stdout(&self, at: usize) -> String {
        read(&self.logs, self.name(at), STDOUT)
    }

    /// Its standard error, likewise.
    #[doc(hidden)]
    pub fn stderr(&self, at: usize) -> String {
        read(&self.logs, self.name(at), STDERR)
    }

    /// The ends of the programs' logs.
    pub fn logs(&self) -> String {
        self.members.iter().fold(String::new(), |mut all, member| {
            let log = read(&self.logs, &member.name, STDERR);
            let lines: Vec<_> = log.lines().collect();
            all += &format!("== {}\n{}\n", member.name, lines[lines.len().saturating_sub(15)..].join("\n"));
            all
        })
    }
}

// Callers may spawn this future.
const _: fn(&Fleet) = |fleet| drop(Box::new(fleet.ready(0)) as Box<dyn Send>);

struct PrintLogsOnPanic<'a>(&'a Fleet);

impl Drop for PrintLogsOnPanic<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.0.logs());
        }
    }
}

fn address(port: &Port) -> String {
    format!("127.0.0.1:{}", port.number())
}

fn read(folder: &Path, name: &str, extension: &str) -> String {
    String::from_utf8_lossy(&std::fs::read(folder.join(format!("{name}.{extension}"))).unwrap_or_default()).into_owned()
}

fn spawn(folder: &Path, name: &str, command: &Command) -> Child {
    let [stdout, stderr] = [STDOUT, STDERR].map(|extension| {
        File::options().create(true).append(true).open(folder.join(format!("{name}.{extension}"))).expect("a log file")
    });
    bound(command).stdin(Stdio::null()).stdout(stdout).stderr(stderr).spawn().expect("it starts")
}

/// The answer without its date, which would count as progress.
async fn get(address: &str, path: &str) -> std::io::Result<String> {
    let asking = async {
        let mut stream = TcpStream::connect(address).await?;
        let request = format!("GET {path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await?;
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).await?;
        let answer = String::from_utf8_lossy(&answer);
        Ok(Vec::from_iter(answer.lines().filter(|line| !line.to_lowercase().starts_with("date:"))).join("\n"))
    };
    tokio::time::timeout(STALL_LIMIT, asking).await?
}
