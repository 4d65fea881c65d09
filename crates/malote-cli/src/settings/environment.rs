//! malote's environment variables, and the detection of misspelt ones.
//!
//! An unknown `MALOTE_*` name is not a mistake in itself: applications and Kubernetes' service links use the prefix too.

use super::{Settings, mistakes::is_near_miss, warn_or_refuse};
use crate::output::CommandError;
use std::env;

const PREFIX: &str = "MALOTE_";

/// Each variable with its description in the reference.
pub const VARIABLES: [(&str, &str); 16] = [
    ("MALOTE_STORE", "The [database URL](urls.md#database-urls)"),
    ("MALOTE_TRANSPORT", "The [transport URL](urls.md#transport-urls)"),
    ("MALOTE_STRICT_MODE", "`true` or `false`; see [strict mode](settings.md#strict-mode)"),
    ("MALOTE_HTTP", "The address of a relay or sidecar for `/health`, `/ready` and `/metrics`, or `none`"),
    ("MALOTE_TO", "The endpoint to which a sidecar delivers"),
    ("MALOTE_WEBHOOK_SECRETS", "The secrets that sign a sidecar's requests, separated by spaces"),
    ("MALOTE_CONSOLE_USERS", "The console's users, separated by semicolons, unless `--users` names a file"),
    ("MALOTE_CONSOLE_SECRET", "The secret that signs the console's sessions, unless `--secret-file` names a file"),
    ("MALOTE_NOTIFY_URL", "The URL to which the console sends notifications"),
    ("MALOTE_NOTIFY_SECRETS", "The secrets that sign notifications, unless `--notify-secrets-file` names a file"),
    ("MALOTE_DEV_POSTGRES", "The server on which `malote dev` creates its databases"),
    ("MALOTE_INDEX", "The event index file"),
    ("MALOTE_TRACE_URL", "The URL template for the console's links to traces"),
    ("MALOTE_DATA", "A demo directory, whose SQLite files replace the services in `malote.toml`"),
    ("MALOTE_LOG", "The log format: `text` (default) or `json`. `telemetry::init` in the library reads it too"),
    ("MALOTE_COMPLETE", "Set by the script of `malote completions`"),
];

/// Plausible names that do not exist, without the prefix and `_URL`, and the variable to use.
const GUESSES: [(&str, &str); 7] = [
    ("DATABASE", "MALOTE_STORE"),
    ("BROKER", "MALOTE_TRANSPORT"),
    ("ENDPOINT", "MALOTE_TO"),
    ("STRICT", "MALOTE_STRICT_MODE"),
    ("SECRETS", "MALOTE_WEBHOOK_SECRETS"),
    ("LOG_FORMAT", "MALOTE_LOG"),
    ("LOG_LEVEL", "RUST_LOG"),
];

/// Reports variables that look like settings, unless the file or the command line uses them.
pub(super) fn check(settings: &Settings, subcommand: &clap::Command) -> Result<(), CommandError> {
    let arguments = Vec::from_iter(env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned()));
    for (name, value) in env::vars_os().filter(|(_, value)| !value.is_empty()) {
        let (name, value) = (name.to_string_lossy(), value.to_string_lossy());
        let Some(fix) = fix(&name, subcommand) else { continue };
        let refers = |text: &str| ["}", ":-"].iter().any(|end| text.contains(&format!("${{{name}{end}")));
        let is_passed_on = |text: &String| *text == value || text.ends_with(&format!("={value}"));
        if !settings.templates.iter().any(|(_, text)| refers(text)) && !arguments.iter().any(is_passed_on) {
            warn_or_refuse(&name, format!("unknown environment variable; {fix}"))?;
        }
    }
    Ok(())
}

/// What to use instead of a variable, if it resembles a setting but is none.
fn fix(name: &str, subcommand: &clap::Command) -> Option<String> {
    let known = VARIABLES.map(|(known, _)| known);
    let upper = name.trim().to_ascii_uppercase().replace('-', "_");
    let (prefix, rest) = upper.split_at(upper.find('_')? + 1);
    if known.contains(&name) || strsim::damerau_levenshtein(prefix, PREFIX) > 1 {
        return None;
    }
    let stem = rest.trim_end_matches("_URL");
    let resembles = |known: &&str| [rest, stem].iter().any(|typed| is_near_miss(typed, &known[PREFIX.len()..]));
    let guessed = GUESSES.iter().find(|(guess, _)| *guess == stem).map(|(_, known)| *known);
    if let Some(known) = guessed.or(known.into_iter().find(resembles)) {
        return Some(format!("did you mean {known}?"));
    }
    let is_named = |name: &str| name.replace('-', "_").eq_ignore_ascii_case(rest);
    let mut options = subcommand.get_arguments().filter_map(|option| Some((option.get_id(), option.get_long()?)));
    options
        .find(|(id, long)| is_named(id.as_str()) || is_named(long))
        .map(|(_, long)| format!("use the option --{long}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_typo_in_a_variable_is_detected() {
        for (known, _) in VARIABLES.into_iter().filter(|(name, _)| name.len() > PREFIX.len() + 3) {
            // any character but the prefix's underscore is dropped, doubled or replaced
            for at in (0..known.len()).filter(|at| *at != PREFIX.len() - 1) {
                for typed in ["", &known[at..=at].repeat(2), "Q"] {
                    let name = [&known[..at], typed, &known[at + 1..]].concat();
                    assert_eq!(fix(&name, &clap::Command::new("x")), Some(format!("did you mean {known}?")), "{name}");
                }
            }
        }
    }
}
