//! The tables `malote_store_identity`, `malote_registration` and `malote_consumer_name`.

use crate::{
    sql,
    store::{
        Sqlite, WriterKind,
        classify::is_generic_error,
        failed,
        inspect::{end, note},
        record::{Query, read},
    },
};
use malote_core::{
    StoreError,
    inspect::{AuditInfo, InspectFuture},
    internal::identity::{ConsumerHistory, Hold, Identities, IdentityAction, Registration, StoreIdentity},
};
use sqlx::query;
use std::{path::Path, sync::Arc};

impl Identities for Sqlite {
    fn identities(&self) -> Arc<dyn Identities> {
        Arc::new(self.clone())
    }

    fn location(&self) -> String {
        format!("file {}", std::path::absolute(&self.0.path).as_ref().unwrap_or(&self.0.path).display())
    }

    fn identity<'a>(&'a self, service: &'a str) -> InspectFuture<'a, Option<StoreIdentity>> {
        let doing = "reading the store's identity";
        let load = move || query(sql::statement("load_identity")).bind(service).bind(self.instance());
        Box::pin(async move {
            let row = match load().fetch_optional(&self.0.readers).await {
                // no such table
                Err(error) if is_generic_error(&error) => return Ok(None),
                row => row.map_err(failed(doing))?,
            };
            if let Some(row) = row {
                let holds = self.holds(service).await.map_err(failed(doing))?;
                return Ok(Some(StoreIdentity { holds, ..read(&row).map_err(failed(doing))? }));
            }
            write(self, doing, create()).await?;
            Ok(self.find(doing, load()).await?.pop())
        })
    }

    fn register<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()> {
        let (doing, save) = ("registering the service", query(sql::statement("save_registration")));
        let save = save.bind(&registration.name).bind(registration.consumes);
        let save = registration.columns().into_iter().fold(save, |save, value| save.bind(value));
        Box::pin(write(self, doing, save))
    }

    fn deregister<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()> {
        let withdraw = query(sql::statement("withdraw_registrations"));
        Box::pin(write(
            self,
            "deregistering the service",
            withdraw.bind(&registration.name).bind(registration.consumes),
        ))
    }

    fn set_hold<'a>(&'a self, registration: &'a Registration, hold: Option<&'a Hold>) -> InspectFuture<'a, ()> {
        let (save, remove) = (sql::statement("save_hold"), sql::statement("remove_holds"));
        let statement = query(if hold.is_some() { save } else { remove });
        let statement = statement.bind(&registration.name).bind(registration.transport_id());
        let statement = hold.iter().fold(statement, |statement, hold| statement.bind(&hold.rival).bind(hold.is_copy));
        Box::pin(write(self, "recording an identity conflict", statement))
    }

    fn registrations(&self) -> InspectFuture<'_, Vec<Registration>> {
        Box::pin(self.find("listing registered services", query(sql::statement("list_registrations"))))
    }

    fn consumer_histories<'a>(&'a self, name: &'a str) -> InspectFuture<'a, Vec<ConsumerHistory>> {
        let list = query(sql::statement("list_consumer_histories")).bind(name);
        Box::pin(self.find("listing consumers", list))
    }

    fn change_identity<'a>(
        &'a self,
        audit: &'a AuditInfo,
        service: &'a str,
        action: &'a IdentityAction,
    ) -> InspectFuture<'a, ()> {
        let statement = match action {
            IdentityAction::Takeover => query(sql::statement("request_takeover")).bind(self.instance()),
            IdentityAction::Detach => query(sql::statement("detach_store")).bind(fastrand::i64(1..)),
            IdentityAction::Continue(earlier) => query(sql::statement("rename_consumer")).bind(earlier).bind(service),
            IdentityAction::New => query(sql::statement("accept_consumer")).bind(service),
        };
        Box::pin(async move {
            let doing = "changing an identity";
            audit.check(doing)?;
            let mut tx = self.lock(WriterKind::Request).await?;
            create().execute(&mut *tx).await.map_err(failed(doing))?;
            statement.execute(&mut *tx).await.map_err(failed(doing))?;
            note(&mut tx, audit, action.name(), &format!("service {service}"), &action.outcome()).await?;
            end(tx, false, || ()).await
        })
    }
}

impl Sqlite {
    async fn holds(&self, service: &str) -> Result<Vec<Hold>, sqlx::Error> {
        let list = sqlx::query_scalar::<_, String>(sql::statement("list_holds")).bind(service);
        match list.fetch_one(&self.0.readers).await {
            // no such column
            Err(error) if is_generic_error(&error) => Ok(Vec::new()),
            json => serde_json::from_str(&json?).map_err(|error| sqlx::Error::Decode(error.into())),
        }
    }

    /// Read once, because open connections keep their file if its path is renamed or replaced.
    fn instance(&self) -> &str {
        self.0.instance.get_or_init(|| file_id(&self.0.path))
    }
}

/// The same under every path to the file, as in SQLite's own locking.
fn file_id(path: &Path) -> String {
    #[cfg(unix)]
    if let Ok(file) = path.metadata() {
        use std::os::unix::fs::MetadataExt;
        return format!("{} {}", file.dev(), file.ino());
    }
    path.canonicalize().as_deref().unwrap_or(path).display().to_string()
}

async fn write(store: &Sqlite, doing: &'static str, statement: Query<'_>) -> Result<(), StoreError> {
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    statement.execute(&mut *tx).await.map_err(failed(doing))?;
    tx.commit(doing, || ()).await
}

fn create() -> Query<'static> {
    query(sql::statement("create_identity")).bind(fastrand::i64(1..))
}
