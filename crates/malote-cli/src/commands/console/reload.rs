//! Rereads the users file, so that revoking a token needs no restart.

use crate::input::files;
use malote_console::access::{Reload, User};
use std::{
    fs::{File, TryLockError},
    path::PathBuf,
};

/// Compares contents, because two edits can share a modification time.
pub fn on_change(path: PathBuf, initial: String) -> Reload {
    let mut last = Ok(initial);
    Box::new(move || {
        let lock = File::open(&path);
        // `malote token` is writing
        if lock.as_ref().is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock))) {
            return None;
        }
        let text = files::text(&path).map_err(|error| error.to_string());
        if text == last {
            return None;
        }
        last = text.clone();
        let (file, users) =
            (path.display(), text.and_then(|text| User::read(&text).map_err(|error| error.to_string())));
        match &users {
            Ok(users) => tracing::info!(%file, users = users.len(), "reloaded the users file"),
            Err(error) => tracing::error!(%file, %error, "could not reload the users file; the API is unavailable"),
        }
        Some(users)
    })
}
