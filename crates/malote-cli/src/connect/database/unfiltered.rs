//! For commands that read the other services' databases, too.

use super::DatabaseArgs;
use crate::{
    connect::{store::Url, transport},
    output::CommandError,
    settings::demo,
};
use malote::Transport;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

impl DatabaseArgs {
    /// The same options without `--service`, and the service that it selected.
    pub async fn unfiltered(&self) -> Result<(Self, Option<String>), CommandError> {
        let selected = self.service.as_ref().and(self.services().await?.pop()).map(|(name, _)| name);
        let all = Self { store: self.store.clone(), service: None, schema: self.schema.clone() };
        // with {service} in the URL, nothing else may name it
        let has_selected =
            all.services().await.is_ok_and(|all| all.iter().any(|(name, _)| Some(name) == selected.as_ref()));
        let service = self.service.clone().filter(|_| !has_selected);
        Ok((Self { service, ..all }, selected))
    }

    /// The configured transport, or the log beside a demo's databases.
    pub async fn transport(&self, url: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
        if let Some(transport) = transport::open_existing(url).await? {
            return Ok(Some(transport));
        }
        let Some(log) = self.demo_file("log.db").await? else { return Ok(None) };
        transport::open_existing(Some(&format!("embedded:{}", log.display()))).await
    }

    /// An existing file in the demo's directory, if all databases are there too.
    pub async fn demo_file(&self, name: &str) -> Result<Option<PathBuf>, CommandError> {
        let folder = demo::told().unwrap_or_else(demo::usual);
        let is_in_folder = |url: &Url| matches!(url, Url::Sqlite(path) if Path::new(path).parent() == Some(&*folder));
        let is_demo = self.services().await?.iter().all(|(_, url)| is_in_folder(url));
        Ok(Some(folder.join(name)).filter(|file| is_demo && file.is_file()))
    }
}
