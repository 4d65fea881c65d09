//! The directory `.malote`, which only its owner can read, and Git ignores.

use crate::{output::CommandError, settings::dev::DIRECTORY, shared::webhook::random_secret};
use std::{
    fmt::Display,
    fs::{self, File, Permissions, TryLockError},
    net::{Ipv4Addr, TcpListener},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};

pub struct State {
    /// The directory of `malote.toml`.
    pub project: PathBuf,
}

impl State {
    pub fn open(project: &Path) -> Result<Self, CommandError> {
        let state = Self { project: project.to_owned() };
        fs::create_dir_all(state.path("ports"))
            .and_then(|()| fs::set_permissions(state.path(""), Permissions::from_mode(0o700)))
            .map_err(|error| state.error(error))?;
        state.write(".gitignore", "*\n")?;
        Ok(state)
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.project.join(DIRECTORY).join(name)
    }

    pub fn error(&self, why: impl Display) -> CommandError {
        CommandError::new(self.project.join(DIRECTORY).display(), why)
    }

    pub fn write(&self, name: &str, text: &str) -> Result<(), CommandError> {
        fs::write(self.path(name), text).map_err(|error| self.error(error))
    }

    /// Takes a lock, which ends with the file or the process.
    pub fn lock(&self, name: &str) -> Result<File, CommandError> {
        let file = File::create(self.path(&format!("{name}.lock"))).map_err(|error| self.error(error))?;
        match file.try_lock() {
            Ok(()) => Ok(file),
            Err(TryLockError::WouldBlock) => Err(self.error("in use by another `malote dev`; stop that first")),
            Err(TryLockError::Error(error)) => Err(self.error(error)),
        }
    }

    /// A random value that stays the same between runs.
    pub fn secret(&self, name: &str) -> Result<String, CommandError> {
        match fs::read_to_string(self.path(name)) {
            Ok(secret) if !secret.trim().is_empty() => Ok(secret.trim().to_owned()),
            _ => random_secret().and_then(|secret| self.write(name, &secret).map(|()| secret)),
        }
    }

    /// A free loopback port: that of the last run if possible, so that URLs stay valid.
    pub fn port(&self, name: &str) -> Result<u16, CommandError> {
        let file = format!("ports/{name}");
        let bind =
            |port: u16| Ok::<_, std::io::Error>(TcpListener::bind((Ipv4Addr::LOCALHOST, port))?.local_addr()?.port());
        let last = fs::read_to_string(self.path(&file)).ok().and_then(|port| port.trim().parse().ok());
        let port = bind(last.unwrap_or(0)).or_else(|_| bind(0));
        let port = port.map_err(|error| CommandError::new("cannot listen on 127.0.0.1", error))?;
        self.write(&file, &port.to_string()).map(|()| port)
    }
}
