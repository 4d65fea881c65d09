//! `malote resolve`: closes incidents after their repair.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    shared::confirm::{ActWords, ActionArgs, ActionScope, Target},
};
use malote::inspect::{AuditInfo, Filter, Refused};
use malote_console::acts::control;
use std::collections::BTreeSet;

/// Resolve incidents, once `malote verify` reports nothing missing
///
/// An incident records that events may have been lost. `malote status` lists open incidents, and `status --check` fails until
/// they are resolved. Resolving repairs nothing; the incident's text is kept in the audit log.
#[derive(clap::Args)]
pub struct Args {
    /// Incident IDs, from `malote status`
    #[arg(value_name = "ID", required = true)]
    ids: Vec<i64>,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let words = ActWords { verb: "resolve", done: "resolved", what: "incident", list: "status", wait: None };
        let resolve = async |target: &Target, audit: &AuditInfo, dry| {
            control::resolve(target.inspect(), audit, target.filter.ids.as_deref().unwrap_or_default(), dry).await
        };
        self.action.execute(words, &self.scope().await?, resolve).await
    }

    /// Finds the service of each ID. Each service numbers its own incidents.
    async fn scope(&self) -> Result<ActionScope<'_>, CommandError> {
        let (mut targets, mut found) = (Vec::new(), BTreeSet::new());
        for service in self.database.open().await? {
            let open = control::open_incidents(service.store.inspect(), &self.ids).await;
            let ids: Vec<_> = open.map_err(|error| service.failure(&error))?.iter().map(|row| row.id).collect();
            if let Some(id) = ids.iter().find(|id| !found.insert(**id)) {
                let why = "several services have an incident with this ID; add --service";
                return Err(CommandError::new(format!("incident {id}"), why));
            }
            targets.push(Target { service, filter: Filter { ids: Some(ids), ..Filter::default() } });
        }
        let missing = self.ids.iter().filter(|id| found.insert(**id));
        let missing = missing.map(|&id| Refused { id, why: "no open incident has this ID".into(), stale: false });
        Ok(ActionScope { database: &self.database, targets, missing: missing.collect(), is_named: true })
    }
}
