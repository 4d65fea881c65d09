//! The file that `malote demo break SERVICE` writes and `malote demo mend` removes.

use malote::{Failure, Outcome};
use std::{
    fs,
    path::PathBuf,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

/// The messages of one batch share a lookup that has found no file.
const RECHECK_AFTER: Duration = Duration::from_micros(500);

pub(crate) struct FaultFile {
    path: PathBuf,
    next_check: Mutex<Instant>,
}

impl FaultFile {
    pub(crate) fn new(path: PathBuf) -> Self {
        Self { path, next_check: Mutex::new(Instant::now()) }
    }

    /// Fails while the file exists.
    pub(crate) fn check(&self) -> Outcome {
        let (mut next_check, now) = (self.next_check.lock().unwrap_or_else(PoisonError::into_inner), Instant::now());
        if now < *next_check {
            return Ok(());
        }
        match fs::read_to_string(&self.path) {
            Err(_) => {
                *next_check = now + RECHECK_AFTER;
                Ok(())
            }
            Ok(class) if class.trim() == "final" => Err(Failure::reject("told to fail for good (malote demo break)")),
            Ok(_) => Err(Failure::retry("told to fail for a while (malote demo break)")),
        }
    }
}
