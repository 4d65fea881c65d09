//! Selects the sagas of an action: by IDs or filters.

use super::find::{self, IdPrefix};
use crate::{
    connect::database::DatabaseArgs,
    input::when,
    output::CommandError,
    shared::filters::{Cause, FILTERS},
};
use malote::saga::Status;
use malote_console::actions::{Id, Selection};
use std::time::Duration;

/// Selects sagas.
#[derive(clap::Args)]
pub struct SagaSelection {
    /// Saga IDs, unique prefixes, or business keys
    #[arg(value_name = "ID", value_parser = find::parse_prefix)]
    ids: Vec<IdPrefix>,
    /// Business key, in place of an ID
    #[arg(long, value_parser = find::parse_key, conflicts_with = "ids", help_heading = FILTERS)]
    key: Option<IdPrefix>,
    /// All stuck sagas that match the other filters
    #[arg(long, conflicts_with = "status", help_heading = FILTERS)]
    stuck: bool,
    /// Sagas with this status; may be repeated [default: stuck, unless IDs are given]
    #[arg(long, value_name = "STATUS", value_parser = super::status, help_heading = FILTERS)]
    status: Vec<Status>,
    /// Definition name
    #[arg(long, value_name = "NAME", help_heading = FILTERS)]
    definition: Option<String>,
    /// Definition version
    #[arg(long, value_name = "N", help_heading = FILTERS)]
    version: Option<u32>,
    /// Waiting or failed step
    #[arg(long, value_name = "NAME", help_heading = FILTERS)]
    at_step: Option<String>,
    /// Idle for longer than this; waiting within a deadline does not count
    #[arg(long, value_name = "AGE", value_parser = when::age, help_heading = FILTERS)]
    older_than: Option<Duration>,
    #[command(flatten)]
    cause: Cause,
}

impl SagaSelection {
    /// The ID, if the selection consists of exactly one.
    pub fn single(&self) -> Option<&IdPrefix> {
        self.named()
            .first()
            .filter(|_| self.named().len() == 1 && !self.stuck && self.filters() == Selection::default())
    }

    pub async fn resolve(&self, database: &DatabaseArgs) -> Result<Selection, CommandError> {
        let mut select = self.filters();
        let services = if self.named().is_empty() { Vec::new() } else { database.open().await? };
        for prefix in self.named() {
            select
                .ids
                .push(Id::Uuid(prefix.of_definition(self.definition.as_ref()).expand(database, &services).await?));
        }
        for service in services {
            service.store.close().await;
        }
        match self.stuck {
            true if select.is_restricted() => select.status = vec![Status::Stuck],
            stuck => select.all = stuck,
        }
        Ok(select)
    }

    fn named(&self) -> &[IdPrefix] {
        if self.key.is_some() { self.key.as_slice() } else { &self.ids }
    }

    fn filters(&self) -> Selection {
        Selection {
            status: self.status.clone(),
            definition: self.definition.clone(),
            version: self.version,
            at_step: self.at_step.clone(),
            older_than_seconds: self.older_than.map(|age| age.as_secs().try_into().unwrap_or(u32::MAX)),
            cause: self.cause.id(),
            ..Selection::default()
        }
    }
}
