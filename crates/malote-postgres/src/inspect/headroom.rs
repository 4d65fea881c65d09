//! Checks whether the server has enough free connections.

use super::doctor::{fine, warning};
use crate::{connect::DEFAULT_BUDGET, store::Inner};
use malote_core::inspect::Finding;
use sqlx::Row;

/// What an idle process holds, with a separate log.
const IDLE_CONNECTIONS: i64 = 4;

impl Inner {
    pub(super) async fn check_headroom(&self) -> Result<Finding, sqlx::Error> {
        let row = self.fetch_one(self.sql.doctor_headroom.query()).await?;
        let (setting, slots, used): (&str, i64, i64) =
            (row.try_get("setting")?, row.try_get("slots")?, row.try_get("used")?);
        let by_malote: i64 = row.try_get("by_malote")?;
        let budget = i64::from(self.budget.unwrap_or(DEFAULT_BUDGET).max(self.connection_limit()));
        let usage =
            format!("{used} of {slots} connections are in use, {by_malote} by malote; a process may take {budget}");
        // some of the processes may be busy already, so at most twice as many are expected
        let growth = by_malote * (budget - IDLE_CONNECTIONS).min(IDLE_CONNECTIONS) / IDLE_CONNECTIONS;
        let shortage = match slots - used {
            free if free * 5 < slots => "Less than a fifth is free",
            // the pooler limits the server's connections
            _ if self.behind_pooler => return Ok(fine("connections", format!("{usage} of the pooler's"))),
            free if free < budget => "Another process, as in a rolling deployment, may not fit",
            free if free < growth => "Idle processes may not get their budgets under load",
            _ => return Ok(fine("connections", usage)),
        };
        Ok(warning("connections", format!("{usage}. {shortage}: raise {setting}, or lower `connections`")))
    }
}
