//! Strict mode, which turns warnings about the setup into errors.

use crate::output::{CommandError, say};
use malote::store_url::bare;
use malote_console::secrets::redacted;
use std::{
    fmt::Display,
    sync::{Mutex, OnceLock, PoisonError},
};

static STRICT_MODE: OnceLock<bool> = OnceLock::new();
static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

#[derive(clap::Args)]
pub struct GlobalOptions {
    /// Refuse likely mistakes in the setup instead of warning about them [default: strict_mode in malote.toml]
    #[arg(
        long, global = true, env = "MALOTE_STRICT_MODE", hide_env_values = true, value_name = "BOOL", num_args = 0..=1,
        require_equals = true, default_missing_value = "true", value_parser = switch, help_heading = "Global options"
    )]
    strict_mode: Option<Switch>,
}

/// `None` for an empty variable, which counts as not set.
type Switch = Option<bool>;

fn switch(text: &str) -> Result<Switch, &'static str> {
    match bare(text).to_ascii_lowercase().as_str() {
        "" => Ok(None),
        "true" | "on" | "yes" | "1" => Ok(Some(true)),
        "false" | "off" | "no" | "0" => Ok(Some(false)),
        _ => Err("expected true or false, here or in MALOTE_STRICT_MODE"),
    }
}

impl GlobalOptions {
    /// Decides whether this process is in strict mode.
    pub(super) fn apply(&self, in_file: bool) {
        STRICT_MODE.get_or_init(|| self.strict_mode.flatten().unwrap_or(in_file));
    }
}

pub fn is_strict_mode() -> bool {
    STRICT_MODE.get() == Some(&true)
}

/// Reports a likely mistake: as an error in strict mode, otherwise as a warning, once. `message` should name the fix.
pub fn warn_or_refuse(place: impl Display, message: impl Display) -> Result<(), CommandError> {
    if is_strict_mode() {
        return Err(CommandError::new(place, format!("{message} (refused in strict mode)")));
    }
    let warning = redacted(&format!("{place}: {message}"));
    if !warnings().contains(&warning) {
        say(&format!("malote: warning: {warning}"));
        WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).push(warning);
    }
    Ok(())
}

/// The warnings of [`warn_or_refuse`] so far, without passwords.
pub fn warnings() -> Vec<String> {
    WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// For a process that checks settings repeatedly, so that a corrected mistake is no longer reported.
pub fn clear_warnings() {
    WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).clear();
}
