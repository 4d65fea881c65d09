//! The server on which `malote dev` creates databases.

mod private;
mod programs;

use super::state::State;
use crate::{
    connect::{
        sql::{identifier, qualify},
        store,
    },
    input::clock,
    output::CommandError,
    sidecar::declaration::pending,
};
use malote::store_url::StoreUrl;
use private::Private;
use sqlx::{AssertSqlSafe, Connection as _, Executor as _, PgConnection, postgres::PgConnectOptions};
use std::{io, time::Duration};
use url::Url;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const UNKNOWN_DATABASE: &str = "3D000";

pub struct Server {
    /// That of an existing database.
    pub url: Url,
    /// Keeps the databases apart from others on a shared server.
    pub prefix: String,
    private: Option<Private>,
}

impl Server {
    /// Starts the private server, unless one is given.
    pub async fn open(given: Option<&str>, state: &State) -> Result<Self, CommandError> {
        let prefix = format!("dev_{:.6}_", state.secret("id")?);
        let Some(given) = given else {
            let (private, url) = Private::start(state).await?;
            return Ok(Self { url: parse("PostgreSQL", &url)?, prefix, private: Some(private) });
        };
        let mut url = parse("--postgres", given)?;
        if url.path().len() <= 1 {
            url.set_path("postgres");
        }
        execute(url.as_str(), "").await.map_err(|error| CommandError::new("--postgres", error))?;
        Ok(Self { url, prefix, private: None })
    }

    /// Creates a database unless it exists, and returns its URL.
    pub async fn create(&self, name: &str) -> Result<String, CommandError> {
        let mut url = self.url.clone();
        url.set_path(&format!("{}{name}", self.prefix));
        create(&url, self.url.path()).await.map(|()| url.into())
    }

    pub async fn remove(&self, name: &str) -> Result<(), CommandError> {
        let name = identifier(&format!("{}{name}", self.prefix));
        let dropped = execute(self.url.as_str(), &format!("DROP DATABASE IF EXISTS {name} WITH (FORCE)")).await;
        dropped.map_err(|error| CommandError::new(format!("cannot drop the database {name}"), error))
    }

    /// Resolves if the private server exits.
    pub async fn failure(&mut self) -> CommandError {
        match &mut self.private {
            Some(private) => private.failure().await,
            None => std::future::pending().await,
        }
    }

    pub async fn close(self) {
        if let Some(private) = self.private {
            private.stop().await;
        }
    }
}

/// Converts any accepted form to a `postgresql://` URL, the only scheme that all drivers read.
pub fn parse(place: &str, text: &str) -> Result<Url, CommandError> {
    let url = match text.parse().map_err(|why| CommandError::new(place, why))? {
        StoreUrl::Postgres(url) => url.split_once(':').and_then(|(_, rest)| format!("postgresql:{rest}").parse().ok()),
        StoreUrl::Sqlite(_) => None,
    };
    url.ok_or_else(|| CommandError::new(place, "expected postgres://user:password@host:port/database"))
}

/// Creates the database of `url` unless it exists, from a connection to the database `existing`.
pub async fn create(url: &Url, existing: &str) -> Result<(), CommandError> {
    let options = url.as_str().parse::<PgConnectOptions>().map_err(|error| CommandError::new("PostgreSQL", error))?;
    let name = identifier(options.get_database().unwrap_or(options.get_username()));
    match execute(url.as_str(), "").await {
        Err(sqlx::Error::Database(error)) if error.code().as_deref() == Some(UNKNOWN_DATABASE) => {
            let mut server = url.clone();
            server.set_path(existing);
            let created = execute(server.as_str(), &format!("CREATE DATABASE {name}")).await;
            created.map_err(|error| CommandError::new(format!("cannot create the database {name}"), error))
        }
        other => other.map_err(|error| CommandError::new(format!("cannot connect to the database {name}"), error)),
    }
}

/// Creates or updates malote's tables, which an application may use before its sidecar starts.
pub async fn migrate(url: &str, schema: Option<&str>) -> Result<(), CommandError> {
    let url = store::Url::new(url, schema).map_err(|why| CommandError::new("PostgreSQL", why))?;
    let migrated = async { url.open_or_make().await?.migrate().await };
    migrated.await.map(drop).map_err(|error| CommandError::new(url.name(), url.explained(&error)))
}

/// Prepares the database for an application that runs before its files are read. `is_served` says that it writes them itself.
pub async fn await_declaration(url: &str, schema: Option<&str>, is_served: bool) -> Result<(), CommandError> {
    let wait = "INSERT INTO malote.setting (name, value) VALUES ('saga-document-wait', 15) ON CONFLICT DO NOTHING;";
    let announcement = if is_served { pending::announcement(schema) } else { String::new() };
    execute(url, &(qualify(wait, schema) + &announcement)).await.map_err(|error| CommandError::new("PostgreSQL", error))
}

async fn execute(url: &str, statements: &str) -> sqlx::Result<()> {
    let connecting = tokio::time::timeout(clock::timeout(CONNECT_TIMEOUT), Box::pin(PgConnection::connect(url)));
    let mut connection = connecting.await.map_err(io::Error::from)??;
    connection.execute(AssertSqlSafe(statements.to_owned())).await?;
    connection.close().await
}
