//! The directory of a demo.

use malote::{sqlite::Sqlite, store_url::bare};
use std::{env, path::PathBuf};

/// Names the folder of a demonstration.
const FOLDER: &str = "MALOTE_DATA";

/// The folder that the environment names.
pub fn told() -> Option<PathBuf> {
    let told = env::var_os(FOLDER)?;
    match told.to_str().map(bare) {
        Some("") => None,
        Some(folder) => Some(Sqlite::path_of(folder)),
        None => Some(told.into()),
    }
}

/// The folder where nothing is named.
pub fn usual() -> PathBuf {
    PathBuf::from("data")
}
