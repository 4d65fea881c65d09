//! The tables `store_identity`, `registration` and `consumer_name`.

use crate::{
    Postgres,
    error::sqlstate,
    inspect::end,
    sql::record::{read_all, text},
    store::Inner,
};
use malote_core::{
    inspect::{AuditInfo, InspectFuture},
    internal::identity::{ConsumerHistory, Hold, Identities, IdentityAction, Registration, StoreIdentity},
};
use std::sync::Arc;

impl Identities for Postgres {
    fn identities(&self) -> Arc<dyn Identities> {
        Arc::new(self.clone())
    }

    fn location(&self) -> String {
        match self.inner.schema.as_str() {
            "malote" => self.inner.location(),
            schema => format!("schema {schema} of {}", self.inner.location()),
        }
    }

    fn identity<'a>(&'a self, service: &'a str) -> InspectFuture<'a, Option<StoreIdentity>> {
        self.with_context("reading the store's identity", async move {
            match self.inner.identity(service).await {
                // no such schema or table, or no privilege
                Err(error) if matches!(sqlstate(&error).as_deref(), Some("3F000" | "42P01" | "42501")) => Ok(None),
                identity => identity,
            }
        })
    }

    fn note_lineage(&self, is_witness: bool) -> InspectFuture<'_, ()> {
        self.with_context("checking for a restore", async move {
            match self.inner.control_query(self.inner.sql.note_lineage.query().bind(is_witness)).await {
                // the schema of an earlier release, or a role that only relays
                Err(error) if matches!(sqlstate(&error).as_deref(), Some("42883" | "42501")) => Ok(()),
                result => result.map(drop),
            }
        })
    }

    fn register<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()> {
        let query = self.inner.sql.save_registration.query().bind(text(&registration.name)).bind(registration.consumes);
        let query = registration.columns().into_iter().fold(query, |query, value| query.bind(value));
        self.with_context("registering the service", async { self.inner.control_query(query).await.map(drop) })
    }

    fn deregister<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()> {
        let query =
            self.inner.sql.withdraw_registrations.query().bind(text(&registration.name)).bind(registration.consumes);
        self.with_context("deregistering the service", async { self.inner.control_query(query).await.map(drop) })
    }

    fn set_hold<'a>(&'a self, registration: &'a Registration, hold: Option<&'a Hold>) -> InspectFuture<'a, ()> {
        let statement = if hold.is_some() { &self.inner.sql.save_hold } else { &self.inner.sql.remove_holds };
        let query = statement.query().bind(text(&registration.name)).bind(registration.transport_id());
        let query = hold.iter().fold(query, |query, hold| query.bind(text(&hold.rival)).bind(hold.is_copy));
        self.with_context("recording an identity conflict", async { self.inner.control_query(query).await.map(drop) })
    }

    fn registrations(&self) -> InspectFuture<'_, Vec<Registration>> {
        self.list("listing registered services", self.inner.sql.list_registrations.query())
    }

    fn consumer_histories<'a>(&'a self, name: &'a str) -> InspectFuture<'a, Vec<ConsumerHistory>> {
        self.list("listing consumers", self.inner.sql.list_consumer_histories.query().bind(text(name)))
    }

    fn change_identity<'a>(
        &'a self,
        audit: &'a AuditInfo,
        service: &'a str,
        action: &'a IdentityAction,
    ) -> InspectFuture<'a, ()> {
        let (store, sql) = (&self.inner, &self.inner.sql);
        let statement = match action {
            IdentityAction::Takeover => sql.request_takeover.nest("{instance}", &sql.load_instance).query(),
            IdentityAction::Detach => sql.detach_store.query().bind(fastrand::i64(1..)),
            IdentityAction::Continue(earlier) => sql.rename_consumer.query().bind(text(earlier)).bind(text(service)),
            IdentityAction::New => sql.accept_consumer.query().bind(text(service)),
        };
        self.action(audit, "changing an identity", async move {
            let mut tx = store.begin().await?;
            sql.create_identity.query().bind(fastrand::i64(1..)).execute(&mut *tx).await?;
            statement.execute(&mut *tx).await?;
            store.note(&mut tx, audit, action.name(), &format!("service {service}"), &action.outcome()).await?;
            end(tx, false).await
        })
    }
}

impl Inner {
    pub(crate) fn location(&self) -> String {
        let options = self.pool.connect_options();
        let database = options.get_database().unwrap_or(options.get_username());
        let host = options.get_socket().map_or_else(|| options.get_host().into(), |path| path.to_string_lossy());
        format!("database {database} at {host}:{}", options.get_port())
    }

    /// Uses the control connection, so that no claim expires because the pool is busy.
    async fn identity(&self, service: &str) -> Result<Option<StoreIdentity>, sqlx::Error> {
        let load = || self.sql.load_identity.nest("{instance}", &self.sql.load_instance).query().bind(text(service));
        let mut rows = self.control_query(load()).await?;
        if rows.is_empty() {
            self.control_query(self.sql.create_identity.query().bind(fastrand::i64(1..))).await?;
            rows = self.control_query(load()).await?;
        }
        Ok(read_all(&rows)?.pop())
    }
}
