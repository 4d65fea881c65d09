//! Checks a database whose existing outbox table is relayed.

use crate::{
    connect::{store::Server, table},
    settings::relay::Settings,
};
use malote::{
    StoreError, chain,
    inspect::{Finding, Severity},
    postgres::Postgres,
};

/// Checks the server, and the table as a starting relay does, but without locking or updating rows.
pub async fn check(store: &Postgres, server: &Server, settings: &Settings) -> Vec<Finding> {
    let finding = |grade, says| Finding { grade, what: "outbox".into(), says };
    let checked = async {
        let store = &server.connect_as_application(|builder| builder.connections(1).at_once(true)).await?;
        let found = table::find(store, server, settings.table.as_deref().unwrap_or_default()).await?;
        let (adoption, warnings) = table::adoption(&found, settings)?;
        Ok::<_, StoreError>((found.full_name(), [warnings, adoption.preview(store).await?.warnings].concat()))
    };
    let mut findings = store.doctor_for_table().await;
    match checked.await {
        Ok((name, warnings)) => {
            findings.push(finding(Severity::Fine, format!("this role may publish the rows of {name}")));
            findings.extend(warnings.into_iter().map(|warning| finding(Severity::Warning, warning)));
        }
        Err(error) => findings.push(finding(Severity::Fault, chain(&error))),
    }
    findings
}
