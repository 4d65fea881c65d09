//! Inspects an unknown file without modifying it.
//!
//! [`Sqlite::open`] makes files and turns the write-ahead log on; a tool that looks for
//! services must do neither to files that are not malote's.

use super::{Sqlite, failed};
use crate::sql;
use malote_core::{Class, StoreError};
use sqlx::{ConnectOptions, Connection};
use std::{fs::File, io::ErrorKind, path::Path, time::Duration};

impl Sqlite {
    /// Returns whether a file contains malote's tables, in any version, without modifying or creating it.
    ///
    /// # Errors
    /// When there is no such file, or it cannot be read as a database.
    pub async fn holds_tables(url_or_path: &str) -> Result<bool, StoreError> {
        let doing = || format!("reading the SQLite file {url_or_path:?}");
        let options = super::path::options(url_or_path).map_err(failed(doing()))?;
        let options = options.create_if_missing(false).read_only(true).busy_timeout(Duration::from_secs(5));
        let file = options.get_filename().to_owned();
        let look = async {
            let mut connection = options.connect().await?;
            let holds = sqlx::query_scalar(sql::statement("check_tables")).fetch_one(&mut connection).await?;
            connection.close().await.map(|()| holds)
        };
        look.await.map_err(|error| match no_file(&file).or_else(|| permission_hint(&error)) {
            Some(why) => StoreError { doing: doing(), class: Class::Final, source: why.into() },
            None => failed(doing())(error),
        })
    }
}

/// Reading a WAL database needs write access to its directory, unless another process has it open.
fn permission_hint(error: &sqlx::Error) -> Option<String> {
    const READ_ONLY: i32 = 8;
    // the lowest byte is the kind, those above it say more
    let code = error.as_database_error()?.code()?.parse::<i32>().ok()? & 0xff;
    (code == READ_ONLY).then(|| {
        "SQLite needs write access to the directory even to read the file; run this as the service's user".into()
    })
}

/// Why nothing can be read there, in better words than SQLite's.
fn no_file(path: &Path) -> Option<String> {
    match path.metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let from = std::env::current_dir().unwrap_or_default();
            Some(format!("no such file (relative to {})", from.display()))
        }
        Ok(there) if there.is_dir() => Some("it is a directory; expected a file".into()),
        _ => File::open(path).err().map(|error| error.to_string()),
    }
}
