//! Finds the databases of a demo.

use crate::{
    connect::store::Url,
    output::{CommandError, count},
    settings::demo::usual,
};
use malote::sqlite::Sqlite;
use std::{
    fs,
    io::{self, Read as _},
    path::Path,
};

/// With what each SQLite file begins.
const MAGIC: &[u8; 16] = b"SQLite format 3\0";

/// The services of the demo in `./data`, when nothing names a database. The error assumes that no demo was meant.
pub async fn fallback() -> Result<Vec<(String, Url)>, CommandError> {
    let advice = "run this in a project whose malote.toml lists services, or set --store, MALOTE_STORE or DATABASE_URL. For a \
                  demo that is not in ./data, set MALOTE_DATA";
    let folder = usual();
    match fs::read_dir(&folder) {
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => services(&folder).await,
        _ => services(&folder).await.map_err(|_| CommandError::new("no database is configured", advice)),
    }
}

/// The services of a demonstration, by name: each SQLite file in the folder that has malote's tables.
pub async fn services(folder: &Path) -> Result<Vec<(String, Url)>, CommandError> {
    let none = |why: String| {
        let say =
            "set --store (or MALOTE_STORE), list services in malote.toml, or point MALOTE_DATA at a demo directory";
        CommandError::new(folder.display(), format!("no demo found: {why}; {say}"))
    };
    if folder.is_file() {
        return Err(none("not a directory (use --store for a file)".into()));
    }
    let entries = fs::read_dir(folder).map_err(|error| none(error.to_string()))?;
    let mut files: Vec<_> = entries.flatten().map(|entry| entry.path()).filter(|file| is_database(file)).collect();
    files.sort();
    let mut services = Vec::new();
    for file in &files {
        let path = file.to_string_lossy().into_owned();
        // one that cannot be read may well be a service's: it is asked like the others, and says why it does not answer
        if Sqlite::holds_tables(&path).await.unwrap_or(true) {
            let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            services.push((name, Url::Sqlite(path)));
        }
    }
    if services.is_empty() {
        return Err(none(format!(
            "it contains {}, none with malote's tables",
            count(files.len() as u64, "SQLite file")
        )));
    }
    Ok(services)
}

/// Whether it is a SQLite file, or a `.db` file that this user may not read.
pub fn is_database(file: &Path) -> bool {
    // a pipe would keep its reader waiting
    if !file.is_file() {
        return false;
    }
    let mut begins = [0; MAGIC.len()];
    match fs::File::open(file).and_then(|mut file| file.read_exact(&mut begins)) {
        Ok(()) => begins == *MAGIC,
        Err(error) => error.kind() == io::ErrorKind::PermissionDenied && file.extension().is_some_and(|of| of == "db"),
    }
}
