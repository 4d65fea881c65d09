//! For commands that read the other services' databases, too.

use super::DatabaseArgs;
use crate::output::CommandError;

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
}
