//! Usage errors.
//!
//! clap suggests similar words. A typo must not lead to a destructive command, or to an option that turns a safeguard off,
//! so these are never suggested.

use crate::output::{self, Exit};
use clap::error::{ContextKind, ContextValue};
use malote_console::secrets::redacted;
use std::{env, process::ExitCode};

const DESTRUCTIVE: [&str; 7] = ["discard", "erase", "prune", "skip", "compensate", "abandon", "break"];
const OVERRIDES: [&str; 4] = ["--yes", "--all", "--force", "--although"];

/// Help and version go where they were asked for. An error quotes what was typed, which may hold a password.
pub fn tell(mut error: clap::Error) -> ExitCode {
    if !error.use_stderr() {
        let _ = error.print();
        return ExitCode::SUCCESS;
    }
    for kind in [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue] {
        let harmless = match error.remove(kind) {
            Some(ContextValue::String(one)) if is_harmless(kind, &one) => Some(ContextValue::String(one)),
            Some(ContextValue::Strings(mut all)) => {
                all.retain(|one| is_harmless(kind, one));
                (!all.is_empty()).then_some(ContextValue::Strings(all))
            }
            _ => None,
        };
        if let Some(harmless) = harmless {
            error.insert(kind, harmless);
        }
    }
    // where a proposal was, an empty line is left
    let mut text = error.render().to_string().replace("\n\n\n", "\n\n");
    // whatever of it may be a secret is not told again; a blank in a password would hide the rest from `redacted`
    for typed in env::args_os().skip(1).map(|typed| typed.to_string_lossy().into_owned()) {
        let value = typed.split_once('=').map_or("", |(_, value)| value);
        let secrets =
            [typed.as_str(), value].into_iter().filter(|typed| typed.contains('@') || redacted(typed) != *typed);
        text = secrets.fold(text, |text, secret| text.replace(secret, "…"));
    }
    output::say(text.trim_end());
    ExitCode::from(Exit::Error as u8)
}

/// The values that an argument takes are listed in any case.
fn is_harmless(kind: ContextKind, proposed: &str) -> bool {
    let destroys = DESTRUCTIVE.contains(&proposed) || OVERRIDES.iter().any(|option| proposed.starts_with(option));
    kind != ContextKind::SuggestedValue && !destroys
}
