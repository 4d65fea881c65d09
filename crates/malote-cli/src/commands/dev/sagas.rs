//! Prints the transitions of a service's sagas. They are read from the stored history, so each one has been committed.

use super::log;
use crate::{
    connect::{sql::qualify, store::Server},
    input::clock,
    output::{plain, quoted},
};
use malote::{
    chain,
    postgres::Postgres,
    saga::{EntryKind, Outline},
};
use serde::Deserialize;
use sqlx::AssertSqlSafe;
use std::{collections::HashMap, error::Error, time::Duration};
use uuid::Uuid;

const POLL: Duration = Duration::from_millis(100);
const RETRY: Duration = Duration::from_secs(3);

const SNAPSHOT: &str = "SELECT pg_current_snapshot()::text";
/// The sagas that may have changed since a snapshot, or all. A comparison of times would miss a late commit.
const CHANGED: &str = "
    SELECT id, started_at::text, entries FROM malote.saga
     WHERE $1::text IS NULL OR age(xmin) <= age(pg_snapshot_xmin($1::text::pg_snapshot)::xid)";
/// Ranges of histories, as [`Transition`]s. Services may share a database.
const TRANSITIONS: &str = "
    SELECT json_build_object(
               'id', s.id, 'saga', s.definition, 'key', s.key, 'what', l.what, 'step', l.leg, 'reason', l.reason,
               'is_undo', l.direction IS NOT DISTINCT FROM 'undo',
               'outline', CASE WHEN is_waiting THEN o.outline::json END,
               'is_key_unique', (is_waiting OR l.what = 'stuck')
                                AND NOT EXISTS (SELECT FROM malote.saga t WHERE t.key = s.key AND t.id <> s.id))::text
      FROM unnest($1::uuid[], $2::int8[], $3::int8[]) AS r (id, printed, last)
      JOIN malote.saga s USING (id)
      JOIN malote.saga_document d USING (definition, version)
      LEFT JOIN malote.saga_definition o USING (definition, version)
      JOIN malote.saga_log l ON l.saga = s.id AND l.n > r.printed AND l.n <= r.last,
           LATERAL (SELECT l.what = 'asked' AND l.reason IS NOT NULL AND strpos(s.steps, to_json(l.leg)::text) > 0) AS w (is_waiting)
     WHERE d.service = $4
     ORDER BY s.changed_at, s.id, l.n";

/// What has been printed. It outlives the restarts of a sidecar.
#[derive(Default)]
pub struct History {
    store: Option<Postgres>,
    /// Taken before the last successful read.
    snapshot: Option<String>,
    /// The number of entries, by ID and start time: a deleted saga's ID can be used again.
    printed: HashMap<(Uuid, String), i64>,
    is_failing: bool,
}

impl History {
    pub fn has_begun(&self) -> bool {
        self.snapshot.is_some()
    }

    pub async fn follow(&mut self, service: &str, server: &Server) {
        loop {
            tokio::time::sleep(clock::poll(if self.is_failing { RETRY } else { POLL })).await;
            self.poll(service, server).await;
        }
    }

    /// Prints what is new. The first call only notes what earlier runs have left.
    pub async fn poll(&mut self, service: &str, server: &Server) {
        let result = Box::pin(self.print_new(service, server)).await;
        if let (Err(error), false) = (&result, self.is_failing) {
            log::line(service, &format!("warning: cannot read the transitions of sagas: {}", chain(&**error)));
        }
        self.is_failing = result.is_err();
    }

    async fn print_new(&mut self, service: &str, server: &Server) -> Result<(), Box<dyn Error>> {
        let store = match self.store.take() {
            Some(store) => store,
            None => server.connect(|builder| builder.connections(1)).await?,
        };
        let store = &*self.store.insert(store);
        let sql = |statement: &str| AssertSqlSafe(qualify(statement, Some(store.schema())));
        let snapshot: String = sqlx::query_scalar(SNAPSHOT).fetch_one(store.pool()).await?;
        if self.snapshot.as_ref() == Some(&snapshot) {
            return Ok(());
        }
        let changed: Vec<(Uuid, String, i64)> =
            sqlx::query_as(sql(CHANGED)).bind(self.snapshot.clone()).fetch_all(store.pool()).await?;
        let changed = Vec::from_iter(changed.into_iter().map(|(id, started, entries)| ((id, started), entries)));
        if self.snapshot.is_some() && !changed.is_empty() {
            let rows: Vec<String> = sqlx::query_scalar(sql(TRANSITIONS))
                .bind(Vec::from_iter(changed.iter().map(|((id, _), _)| *id)))
                .bind(Vec::from_iter(changed.iter().map(|(saga, _)| self.printed.get(saga).copied().unwrap_or(0))))
                .bind(Vec::from_iter(changed.iter().map(|(_, entries)| *entries)))
                .bind(service)
                .fetch_all(store.pool())
                .await?;
            for row in rows {
                match serde_json::from_str::<Transition>(&row) {
                    Ok(transition) => transition.print(service),
                    Err(error) => log::line(service, &format!("warning: skipped a saga's transition: {error}")),
                }
            }
        }
        self.printed.extend(changed);
        self.snapshot = Some(snapshot);
        Ok(())
    }
}

/// An entry of a history, with its saga.
#[derive(Deserialize)]
struct Transition {
    id: Uuid,
    saga: String,
    key: Option<String>,
    what: EntryKind,
    step: Option<String>,
    reason: Option<String>,
    is_undo: bool,
    /// The definition, if the entry begins a wait that has not ended.
    outline: Option<Outline>,
    is_key_unique: bool,
}

impl Transition {
    fn print(&self, service: &str) {
        let Some(text) = self.text() else { return };
        let key = self.key.clone().unwrap_or_else(|| self.id.to_string());
        // only the reason may be redacted: a key is shown as it is
        log::raw(service, &format!("saga {} {}: {}", plain(&self.saga), plain(&key), log::safe(&text)));
        for command in self.commands(service) {
            log::raw(service, &format!("  {}", plain(&command)));
        }
    }

    fn text(&self) -> Option<String> {
        let kind = if self.is_undo { "compensation of" } else { "step" };
        let step = self.step.as_ref().map(|step| format!("{kind} {step} ")).unwrap_or_default();
        let what = match self.what {
            // only a wait or a sleep has a reason, which describes it
            EntryKind::Asked => return self.reason.as_ref().map(|wait| format!("{step}{wait}")),
            EntryKind::LeftOut | EntryKind::Ignored | EntryKind::Unreadable => return None,
            // its reason was printed when the compensation began
            EntryKind::Compensated => return Some("compensated".into()),
            EntryKind::TurnedBack => "compensating",
            EntryKind::Silent => "timed out",
            EntryKind::Unknown => "has an unknown outcome",
            EntryKind::Unfit => "failed",
            what => what.as_str(),
        };
        Some(self.reason.iter().fold(format!("{step}{what}"), |text, reason| format!("{text} ({reason})")))
    }

    /// What a person can run next.
    fn commands(&self, service: &str) -> Vec<String> {
        // a key is used only if it arrives unchanged as an argument
        let is_usable = |key: &&String| {
            self.is_key_unique
                && key.starts_with(char::is_alphanumeric)
                && key.ends_with(char::is_alphanumeric)
                && plain(key) == **key
        };
        let saga = self.key.as_ref().filter(is_usable).map_or_else(|| self.id.to_string(), |key| quoted(key));
        // it includes the participant's failure
        if self.what == EntryKind::Stuck {
            return vec![format!("malote show {saga}")];
        }
        let saga = format!("{saga} --service {}", quoted(service));
        let steps = self.outline.iter().flat_map(|outline| &outline.steps);
        steps
            .filter(|step| step.is_wait() && self.step.as_ref() == Some(&step.name))
            .flat_map(|step| step.asks.answers())
            .map(|it| format!("malote saga signal {saga} --signal {} --payload JSON --reason TEXT", quoted(&it.name)))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_command_names_the_id_where_the_key_would_not_select_the_saga() {
        let id = "00000000-0000-0000-0000-000000000001";
        for (key, is_unique, named) in
            [("a b", true, "'a b'"), ("a", false, id), ("-1", true, id), ("a ", true, id), ("a\nb", true, id)]
        {
            let row = json!({"id": id, "saga": "s", "key": key, "what": "stuck", "is_undo": false, "is_key_unique": is_unique});
            let transition: Transition = serde_json::from_str(&row.to_string()).unwrap();
            assert_eq!(transition.commands("shop"), [format!("malote show {named}")]);
        }
    }
}
