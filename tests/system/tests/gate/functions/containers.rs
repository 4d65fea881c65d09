//! Two containers as docs/operating/production.md has them: a sidecar with the application as its child, and `DATABASE_URL`.

use malote_testkit::{fleet::Fleet, servers::Port, wait::wait_until};
use rustix::process::{Pid, Signal, kill_process};
use std::{
    path::{Path, PathBuf},
    process::Command,
};
use system_tests::{Client, Edge, polyglot};
use tempfile::TempDir;

pub const REPLICAS: usize = 2;
/// The file with the saga versions that the application registers.
const RELEASE: &str = "release";

pub struct Containers {
    fleet: Fleet,
    /// Those of the applications.
    ports: [Port; REPLICAS],
    database: String,
    pub folder: TempDir,
    /// That of the saga in a container that starts now.
    pub version: u32,
}

fn project() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/gate/functions/trips")
}

fn malote(arguments: &[&str]) -> Command {
    let mut command = Command::new(system_tests::program("malote"));
    for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("MALOTE_")) {
        command.env_remove(name);
    }
    command.args(arguments).current_dir(project());
    command
}

impl Containers {
    pub async fn start(database: &str, provider: &str) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let (mut fleet, ports) = (Fleet::new(folder.path()), [(); REPLICAS].map(|()| Port::claim().expect("a port")));
        let library = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../clients/python/src");
        let release = folder.path().join(RELEASE);
        std::fs::write(&release, "1").expect("a file");
        for port in ports.iter().map(|port| port.number().to_string()) {
            let (database, provider, library) = (database.to_owned(), provider.to_owned(), library.clone());
            let release = release.clone();
            fleet.add(format!("trips-{port}"), "/ready", move |address| {
                let mut command = malote(&["sidecar", "--"]);
                command.arg(polyglot::python().get_program());
                command.args(["-B", "-m", "uvicorn", "trips:app", "--no-access-log", "--port", &port]);
                command.envs([("DATABASE_URL", &*database), ("PORT", &port), ("MALOTE_HTTP", address)]);
                command.env("PROVIDER_URL", &provider).env("PYTHONPATH", &library).env("RELEASE", &release);
                command
            });
        }
        for at in 0..REPLICAS {
            fleet.ready(at).await;
        }
        Self { fleet, ports, database: database.to_owned(), folder, version: 1 }
    }

    /// Changes the image of the containers that start from now on.
    pub fn release(&mut self, version: u32, keeps_previous: bool) {
        let versions = if keeps_previous { format!("{} {version}", version - 1) } else { version.to_string() };
        std::fs::write(self.folder.path().join(RELEASE), versions).expect("a file");
        self.version = version;
    }

    fn client(&self, at: usize) -> Client {
        Client::new(format!("http://127.0.0.1:{}", self.ports[at].number()))
    }

    pub fn edge(&self) -> Edge {
        Edge::new((0..REPLICAS).map(|at| self.client(at)).collect())
    }

    /// Runs an operator's command.
    pub fn command(&self, arguments: &[&str]) -> std::process::Output {
        let settings = [("MALOTE_STORE", &self.database), ("MALOTE_TRANSPORT", &self.database)];
        malote(arguments).envs(settings).output().expect("it runs")
    }

    pub async fn application(&self, at: usize) -> Pid {
        Pid::from_raw(self.client(at).get("/pid").await.text.parse().expect("a number")).expect("a process")
    }

    /// Sends a signal to the container's first process, and waits until the container has ended.
    pub async fn stop(&self, at: usize, signal: &str) {
        self.fleet.signal(at, signal);
        self.until_ended(at).await;
    }

    pub async fn kill_application(&self, at: usize, application: Pid) {
        kill_process(application, Signal::KILL).expect("it runs");
        self.until_ended(at).await;
    }

    async fn until_ended(&self, at: usize) {
        let address = ("127.0.0.1", self.ports[at].number());
        let runs = async || [self.fleet.exit_status(at).is_none(), std::net::TcpStream::connect(address).is_ok()];
        wait_until("the container has ended", runs, |runs| *runs == [false; 2]).await;
    }

    pub async fn restart(&mut self, at: usize) {
        self.fleet.restart(at);
        self.fleet.ready(at).await;
    }

    pub fn freeze(&self, at: usize, application: Pid, is_frozen: bool) {
        let (name, signal) = if is_frozen { ("STOP", Signal::STOP) } else { ("CONT", Signal::CONT) };
        self.fleet.signal(at, name);
        kill_process(application, signal).expect("it runs");
    }

    /// The containers that have ended by themselves.
    pub fn crashes(&self) -> impl Iterator<Item = String> {
        (0..REPLICAS).filter_map(|at| Some(format!("container {at} has ended with {}", self.fleet.exit_status(at)?)))
    }
}

impl Drop for Containers {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.fleet.logs());
        }
    }
}
