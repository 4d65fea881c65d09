//! The private server: on a loopback port, with a password, and with its data in `.malote/postgres/data`.

use super::{execute, programs};
use crate::{
    commands::dev::{group::Group, state::State},
    output::CommandError,
};
use std::{
    fs::{self, File},
    future::ready,
    io,
    os::unix::fs::{MetadataExt as _, chown},
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::{
    process::Command,
    time::{Instant, sleep, timeout},
};

const START_TIMEOUT: Duration = Duration::from_secs(60);
/// How long the server of a killed run may take to exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(7);
const POLL: Duration = Duration::from_millis(50);
const NOBODY: u32 = 65534;
const SETTINGS: [&str; 3] = ["--listen_addresses=127.0.0.1", "--unix_socket_directories=", "--max_connections=300"];

pub struct Private {
    group: Group,
    cluster: Cluster,
    _lock: File,
}

impl Private {
    /// Also returns its URL.
    pub async fn start(state: &State) -> Result<(Self, String), CommandError> {
        let lock = state.lock("postgres")?;
        let cluster = Cluster::open(state)?;
        cluster.initialize().await.map_err(|error| cluster.error(error))?;
        cluster.stop_orphan().await.map_err(|error| cluster.error(error))?;
        let port = state.port("postgres")?;
        let (url, data) = (cluster.url(port), cluster.path("data"));
        let group = cluster.spawn("postgres", &[&["-D", &data, "-p", &port.to_string()][..], &SETTINGS].concat());
        let mut server = Self { group: group.map_err(|error| cluster.error(error))?, cluster, _lock: lock };
        let deadline = Instant::now() + START_TIMEOUT;
        let error = loop {
            match execute(&url, "").await {
                Ok(()) => return Ok((server, url)),
                Err(error) if Instant::now() > deadline => break server.cluster.error(error),
                Err(_) => {}
            }
            if let Ok(error) = timeout(POLL, server.failure()).await {
                break error;
            }
        };
        server.stop().await;
        Err(error)
    }

    /// Resolves when it exits.
    pub async fn failure(&mut self) -> CommandError {
        let _ = self.group.wait().await;
        self.cluster.error("the server has exited")
    }

    pub async fn stop(self) {
        self.group.stop(ready(())).await;
    }
}

struct Cluster {
    programs: PathBuf,
    directory: PathBuf,
    log: PathBuf,
    password: String,
    /// The user and group that run the programs in place of root, whom PostgreSQL refuses.
    owner: Option<(u32, u32)>,
}

impl Cluster {
    fn open(state: &State) -> Result<Self, CommandError> {
        let directory = state.path("postgres");
        let version = fs::read_to_string(directory.join("data/PG_VERSION")).ok();
        let programs = programs::find(version.and_then(|version| version.trim().parse().ok()))?;
        fs::create_dir_all(&directory).map_err(|error| state.error(error))?;
        let password = state.secret("postgres/password")?;
        let owner = rustix::process::geteuid().is_root().then(|| assign_owner(&directory));
        let owner = owner.transpose().map_err(|error| state.error(error))?;
        state.write("postgres.log", "")?;
        Ok(Self { programs, directory, log: state.path("postgres.log"), password, owner })
    }

    fn url(&self, port: u16) -> String {
        format!("postgresql://postgres:{}@127.0.0.1:{port}/postgres?sslmode=disable", self.password)
    }

    /// A path as the programs reach it. Another user cannot enter `.malote` or `/root`, and so gets a descriptor of the directory.
    fn path(&self, name: &str) -> String {
        self.owner.map_or(&*self.directory, |_| Path::new("/proc/self/fd/9")).join(name).display().to_string()
    }

    fn spawn(&self, program: &str, arguments: &[&str]) -> io::Result<Group> {
        let (mut command, log) = (Command::new("/bin/sh"), File::options().append(true).open(&self.log)?);
        command.args(["-c", r#"exec "$0" "$@" 9<&0 </dev/null"#]).arg(self.programs.join(program)).args(arguments);
        command.stdin(File::open(&self.directory)?).stdout(log.try_clone()?).stderr(log);
        // without a valid locale, the server does not start on macOS
        command.current_dir("/").env("LC_ALL", "C");
        if let Some((user, group)) = self.owner {
            command.uid(user).gid(group);
        }
        // a fast shutdown, which does not wait for clients
        Group::spawn(command, "INT")
    }

    /// Returns whether the program has succeeded.
    async fn run(&self, program: &str, arguments: &[&str]) -> io::Result<bool> {
        let mut group = self.spawn(program, arguments)?;
        let status = group.wait().await;
        group.stop(ready(())).await;
        Ok(status?.success())
    }

    /// Creates the data under another name, so that an interruption leaves no partial cluster.
    async fn initialize(&self) -> io::Result<()> {
        let (new, data) = (self.directory.join("new"), self.directory.join("data"));
        if data.exists() {
            return Ok(());
        }
        if new.exists() {
            fs::remove_dir_all(&new)?;
        }
        let paths = ["-D", &self.path("new"), "--pwfile", &self.path("password")];
        let options = ["--username=postgres", "--auth=scram-sha-256", "--encoding=UTF8", "--no-sync"];
        match self.run("initdb", &[paths, options].concat()).await? {
            true => fs::rename(new, data),
            false => Err(io::Error::other("initdb has failed")),
        }
    }

    /// Waits for the server of a killed run. The stored process ID may be stale, so it is signalled only if the server answers.
    async fn stop_orphan(&self) -> io::Result<()> {
        let (data, deadline) = (self.path("data"), Instant::now() + EXIT_TIMEOUT);
        while let Ok(lock) = fs::read_to_string(self.directory.join("data/postmaster.pid"))
            && Instant::now() < deadline
            && self.run("pg_ctl", &["status", "-D", &data]).await?
        {
            let port = lock.lines().nth(3).and_then(|port| port.trim().parse().ok());
            if let Some(port) = port
                && self.is_served_at(port).await
            {
                self.run("pg_ctl", &["stop", "--mode=fast", "-D", &data]).await?;
            }
            sleep(POLL * 4).await;
        }
        Ok(())
    }

    /// The password proves too little, because a copy of the project has the same.
    async fn is_served_at(&self, port: u16) -> bool {
        let name = format!("probe-{}", uuid::Uuid::now_v7());
        let (file, query) = (self.directory.join("data").join(&name), format!("SELECT pg_stat_file('{name}')"));
        let is_served = fs::write(&file, "").is_ok() && execute(&self.url(port), &query).await.is_ok();
        let _ = fs::remove_file(file);
        is_served
    }

    fn error(&self, why: impl std::fmt::Display) -> CommandError {
        let log = fs::read_to_string(&self.log).unwrap_or_default();
        let lines = Vec::from_iter(log.lines());
        let last = lines[lines.len().saturating_sub(5)..].join("\n  ");
        let advice = "Use another server with --postgres URL, or delete .malote to start with empty databases.";
        CommandError::new("PostgreSQL", format!("{why}; {} ends with:\n  {last}\n{advice}", self.log.display()))
    }
}

/// Gives a directory of root to `nobody`, and returns its owner.
fn assign_owner(directory: &Path) -> io::Result<(u32, u32)> {
    if !cfg!(target_os = "linux") {
        return Err(io::Error::other("PostgreSQL does not run as root; use another user, or --postgres URL"));
    }
    let metadata = directory.metadata()?;
    if metadata.uid() != 0 {
        return Ok((metadata.uid(), metadata.gid()));
    }
    for path in [&directory.join("password"), directory] {
        chown(path, Some(NOBODY), Some(NOBODY))?;
    }
    Ok((NOBODY, NOBODY))
}
