//! The settings that a running `malote dev` supplies, so that other commands find its databases.

use super::{Settings, values::expand};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs::{self, File, TryLockError},
    io::{self, BufReader},
    path::{Path, PathBuf},
};

/// The directory of `malote dev`, beside `malote.toml`.
pub const DIRECTORY: &str = ".malote";
const FILE: &str = "dev.json";

/// Values that `malote.toml` lacks. Not `Debug`: they hold secrets.
#[derive(Clone, Default, Deserialize, Serialize)]
pub struct Overrides {
    /// The server on which databases are created.
    pub server: Option<String>,
    pub transport: Option<String>,
    pub services: BTreeMap<String, ServiceOverrides>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
pub struct ServiceOverrides {
    pub store: Option<String>,
    pub to: Option<String>,
    /// The application may write its endpoint's URL here, which then replaces `to`.
    pub endpoint_file: Option<PathBuf>,
    pub secrets: Option<String>,
    pub connections: Option<u32>,
}

impl ServiceOverrides {
    /// The URL in the endpoint file, once its line is complete.
    pub fn announced_endpoint(&self) -> Option<String> {
        Some(fs::read_to_string(self.endpoint_file.as_ref()?).ok()?.strip_suffix('\n')?.to_owned())
    }
}

impl Overrides {
    /// The file counts only while its writer holds the lock, so a stale or copied one has no effect.
    pub fn read(project: &Path) -> Option<Self> {
        let file = File::open(project.join(DIRECTORY).join(FILE)).ok()?;
        let is_live = matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock));
        is_live.then(|| serde_json::from_reader(BufReader::new(file)).ok())?
    }

    /// Makes them apply until the returned file is closed.
    pub fn write(&self, project: &Path) -> io::Result<File> {
        let path = project.join(DIRECTORY).join(FILE);
        let file = File::create(path.with_extension("new"))?;
        file.lock()?;
        serde_json::to_writer_pretty(&file, self)?;
        fs::rename(path.with_extension("new"), path)?;
        Ok(file)
    }

    pub(super) fn apply(self, settings: &mut Settings) {
        settings.dev_directory = Some(settings.folder().join(DIRECTORY));
        settings.relay.transport = self.transport.or(settings.relay.transport.take());
        for service in settings.services.values_mut() {
            // a store that needs an unset variable is that of a deployment
            service.store.take_if(|store| expand("", store).is_err());
        }
        for (name, own) in self.services {
            let Some(service) = settings.services.get_mut(&name) else { continue };
            let announced = own.announced_endpoint();
            service.store = own.store.or(service.store.take());
            service.connections = service.connections.or(own.connections);
            let sidecar = service.sidecar.get_or_insert_default();
            sidecar.to = announced.or(own.to).or(sidecar.to.take());
            sidecar.secrets = own.secrets.or(sidecar.secrets.take());
        }
    }
}
