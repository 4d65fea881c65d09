//! The tables `malote_declaration`, `malote_traffic` and `malote_release`.

use crate::{
    sql,
    store::{
        Sqlite, WriterKind, failed,
        record::{Query, text},
        relay::millis,
    },
};
use malote_core::{
    Release, StoreError,
    inspect::InspectFuture,
    internal::routing::{Declaration, Routing, RoutingStore, StoredRelease, Traffic},
};
use serde_json::{Value, json};
use sqlx::query;
use std::time::Duration;
use uuid::Uuid;

impl RoutingStore for Sqlite {
    fn save_declaration<'a>(&'a self, declaration: &'a Declaration, is_start: bool) -> InspectFuture<'a, ()> {
        let for_own =
            |sql: &'static str| query(sql).bind(text(declaration.service())).bind(declaration.id().to_string());
        let prune = for_own(sql::statement("prune_declarations")).bind(millis(Declaration::RENEWAL));
        let save = for_own(sql::statement("save_declaration")).bind(declaration.release.to_string());
        let mut statements = vec![prune, save.bind(declaration.json()).bind(is_start)];
        statements.extend(is_start.then(|| query(sql::statement("clear_undeclared"))));
        Box::pin(write(self, "storing the declaration", statements))
    }

    fn save_traffic<'a>(&'a self, service: &'a str, counts: &'a [Traffic]) -> InspectFuture<'a, ()> {
        let rows = counts.iter().map(|Traffic { activity, event, events, is_undeclared, first, last, .. }| {
            let (topic, kind) = (text(&event.topic), text(&event.name));
            json!([activity.as_str(), topic, kind, events, is_undeclared, millis(*first), millis(*last)])
        });
        let save = query(sql::statement("save_traffic")).bind(text(service));
        let save = save.bind(Value::from_iter(rows).to_string()).bind(Traffic::MAX_ROWS as i64);
        Box::pin(write(self, "storing event counts", vec![save, query(sql::statement("prune_traffic"))]))
    }

    fn routing(&self) -> InspectFuture<'_, Routing> {
        let doing = "reading declarations and event counts";
        Box::pin(self.cached(&self.0.poll_cache.routing, "", |routing, by| Some(aged(routing, by)), async move {
            Ok(Routing {
                declarations: self.find(doing, query(sql::statement("list_declarations"))).await?,
                traffic: self.find(doing, query(sql::statement("list_traffic"))).await?,
            })
        }))
    }

    fn stored_releases<'a>(&'a self, consumer: Option<&'a str>) -> InspectFuture<'a, Vec<StoredRelease>> {
        let list = query(sql::statement("list_stored_releases")).bind(consumer.map(text));
        Box::pin(self.find("reading releases", list.bind(millis(Release::REMEMBERED))))
    }

    fn save_commands<'a>(&'a self, consumer: &'a str, release: Uuid, commands: &'a [String]) -> InspectFuture<'a, ()> {
        let save = query(sql::statement("save_release_commands")).bind(text(consumer));
        let save = save.bind(release.to_string()).bind(json!(commands).to_string());
        Box::pin(write(self, "storing the commands of a release", vec![save]))
    }
}

async fn write(store: &Sqlite, doing: &'static str, statements: Vec<Query<'_>>) -> Result<(), StoreError> {
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    for statement in statements {
        statement.execute(&mut *tx).await.map_err(failed(doing))?;
    }
    tx.commit(doing, || ()).await
}

fn aged(mut routing: Routing, by: Duration) -> Routing {
    routing.declarations.iter_mut().for_each(|stored| stored.age += by);
    routing.traffic.iter_mut().for_each(|row| (row.first, row.last) = (row.first + by, row.last + by));
    routing
}
