//! The tables `declaration`, `traffic` and `release`.

use crate::{
    Postgres,
    sql::record::{self, column},
    store::micros,
};
use malote_core::{
    Release,
    inspect::InspectFuture,
    internal::routing::{Declaration, Routing, RoutingStore, StoredRelease, Traffic},
};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

impl RoutingStore for Postgres {
    fn save_declaration<'a>(&'a self, declaration: &'a Declaration, is_start: bool) -> InspectFuture<'a, ()> {
        let text = |text: &str| self.inner.defaults.encoding.text(text);
        let mut emits = BTreeMap::<_, BTreeSet<_>>::new();
        for event in declaration.emitted() {
            emits.entry(text(&event.name)).or_default().insert(text(&event.topic));
        }
        let query = (self.inner.sql.save_declaration.query())
            .bind(text(declaration.service()))
            .bind(declaration.id())
            .bind(declaration.release)
            .bind(declaration.strict_mode)
            .bind(text(&declaration.json()))
            .bind(json!(emits).to_string())
            .bind(is_start)
            .bind(micros(Declaration::RENEWAL));
        self.with_context("storing the declaration", async { self.inner.execute(query).await.map(drop) })
    }

    fn save_traffic<'a>(&'a self, service: &'a str, counts: &'a [Traffic]) -> InspectFuture<'a, ()> {
        let text = |text: &str| self.inner.defaults.encoding.text(text);
        let query = (self.inner.sql.save_traffic.query())
            .bind(text(service))
            .bind(column(counts, |row| row.activity.as_str()))
            .bind(column(counts, |row| text(&row.event.topic)))
            .bind(column(counts, |row| text(&row.event.name)))
            .bind(column(counts, |row| row.events.cast_signed()))
            .bind(column(counts, |row| row.is_undeclared))
            .bind(column(counts, |row| micros(row.first)))
            .bind(column(counts, |row| micros(row.last)))
            .bind(Traffic::MAX_ROWS as i64);
        self.with_context("storing event counts", async { self.inner.execute(query).await.map(drop) })
    }

    fn routing(&self) -> InspectFuture<'_, Routing> {
        self.with_context("reading declarations and event counts", self.inner.routing())
    }

    fn stored_releases<'a>(&'a self, consumer: Option<&'a str>) -> InspectFuture<'a, Vec<StoredRelease>> {
        let query = self.inner.sql.list_stored_releases.query().bind(consumer).bind(micros(Release::REMEMBERED));
        self.with_context("reading releases", async { record::read_all(&self.inner.fetch_all(query).await?) })
    }

    fn save_commands<'a>(&'a self, consumer: &'a str, release: Uuid, commands: &'a [String]) -> InspectFuture<'a, ()> {
        let query = self.inner.sql.save_release_commands.query().bind(consumer).bind(release).bind(commands);
        self.with_context("storing the commands of a release", async { self.inner.execute(query).await.map(drop) })
    }
}
