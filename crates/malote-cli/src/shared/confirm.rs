//! What all subcommands that change something share: the dry run, the confirmation and the report.
//!
//! ```text
//!   which ones ─▶ dry run: how many, what is refused ─▶ asked on a terminal, or --yes ─▶ done, and in `audit`
//! ```
//!
//! The act and its row in `audit` are one transaction, in the service's own database.

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{self, CommandError, Exit, ServiceRow, count, plain, say},
    shared::{
        outcome::{self, Wait},
        prefixes,
    },
};
use malote::{
    StoreError, chain,
    inspect::{Acted, AuditInfo, Filter, Inspect, Refused, RowKind},
};
use malote_console::acts;
use serde::Serialize;
use std::io::{self, BufRead, IsTerminal as _, Write};

/// Refused rows that people are shown.
const MAX_REFUSALS_SHOWN: usize = 10;

/// Options shared by all commands that change something.
#[derive(clap::Args)]
#[command(next_help_heading = "Action options")]
pub struct ActionArgs {
    /// Reason for the action, recorded in the audit log
    #[arg(long, value_name = "TEXT", value_parser = not_blank, required_unless_present = "dry_run")]
    reason: Option<String>,
    /// Name to record in the audit log [default: your login name]
    #[arg(long, value_name = "NAME", value_parser = not_blank)]
    actor: Option<String>,
    /// Show the effect without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Skip the confirmation prompt; required without a terminal
    #[arg(long, short = 'y')]
    yes: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

/// Rejects blank text.
pub fn not_blank(text: &str) -> Result<String, String> {
    match text.trim() {
        "" => Err("must not be empty".into()),
        text => Ok(text.to_owned()),
    }
}

/// What an act is called in messages, and what `--wait` follows.
#[derive(Clone, Copy)]
pub struct ActWords {
    pub verb: &'static str,
    /// The past participle.
    pub done: &'static str,
    /// What it is done to, in the singular.
    pub what: &'static str,
    /// The command that lists what it can be done to.
    pub list: &'static str,
    /// How long to wait for the outcome, and in which rows.
    pub wait: Option<(Wait, RowKind)>,
}

/// A service, and which of its rows an act applies to.
pub struct Target {
    pub service: Service,
    pub filter: Filter,
}

impl Target {
    pub fn inspect(&self) -> &dyn Inspect {
        self.service.store.inspect()
    }
}

/// The services and rows that an action applies to.
pub struct ActionScope<'a> {
    /// The options that selected the services.
    pub database: &'a DatabaseArgs,
    pub targets: Vec<Target>,
    /// Numbers that no service has.
    pub missing: Vec<Refused>,
    /// Whether specific rows were asked for; matching none is then an error.
    pub is_named: bool,
}

impl<'a> ActionScope<'a> {
    /// Applies one filter to every selected service.
    pub async fn all_services(
        database: &'a DatabaseArgs,
        action: &ActionArgs,
        rows: &[RowKind],
        filter: Filter,
        is_named: bool,
    ) -> Result<Self, CommandError> {
        let services = database.open().await?;
        let filter = prefixes::expand_for_act(&services, rows, filter, action).await?;
        let targets = services.into_iter().map(|service| Target { service, filter: filter.clone() }).collect();
        Ok(Self { database, targets, missing: Vec::new(), is_named })
    }
}

/// The result of an act, and its JSON.
#[derive(Serialize)]
struct Outcome {
    act: &'static str,
    dry_run: bool,
    done: u64,
    refused: Vec<ServiceRow<Refused>>,
    /// With `--wait`: the outcome of each message.
    #[serde(skip_serializing_if = "Option::is_none")]
    outcomes: Option<Vec<ServiceRow<acts::Outcome>>>,
    #[serde(skip)]
    per_service: Vec<(String, u64)>,
}

impl ActionArgs {
    /// Carries an act out on each target in turn. What is missing counts as refused.
    pub async fn execute(
        &self,
        words: ActWords,
        scope: &ActionScope<'_>,
        act: impl AsyncFn(&Target, &AuditInfo, bool) -> Result<Acted, StoreError>,
    ) -> Result<Exit, CommandError> {
        let who = self.act()?;
        let apply = async |dry: bool| {
            let refused =
                scope.missing.iter().map(|row| ServiceRow { service: "-".into(), row: row.clone() }).collect();
            let mut outcome =
                Outcome { act: words.verb, dry_run: dry, done: 0, refused, outcomes: None, per_service: Vec::new() };
            for target in &scope.targets {
                let name = &target.service.name;
                match act(target, &who, dry).await {
                    Ok(acted) => outcome.add(name, acted),
                    Err(error) => return Err((outcome, action_failed(scope.database, name, &error))),
                }
            }
            Ok(outcome)
        };
        if !self.dry_run && self.needs_confirmation() {
            if !can_ask() {
                return Ok(no_terminal());
            }
            let planned = apply(true).await.map_err(|(_, why)| why)?;
            if !planned.confirmed(words, scope)? {
                return Ok(not_confirmed());
            }
        }
        // --wait compares with the state before the action
        let awaited = match words.wait.filter(|_| !self.dry_run) {
            Some((wait, rows)) => wait.begin(rows, &scope.targets).await?,
            None => None,
        };
        let mut outcome = match apply(self.dry_run).await {
            Ok(outcome) => outcome,
            Err((before, why)) => {
                // report what succeeded before the failure
                if !self.dry_run && before.done > 0 {
                    before.print(words, scope, self.json)?;
                }
                return Err(why);
            }
        };
        let is_done = outcome.refused.is_empty() && !outcome.found_nothing(scope);
        let end = if is_done { Exit::Fine } else { Exit::Refused };
        let Some(awaited) = awaited else {
            outcome.print(words, scope, self.json)?;
            return Ok(end);
        };
        if !self.json {
            outcome.print(words, scope, false)?;
        }
        let outcomes = awaited.outcomes(&outcome.refused).await;
        if self.json && outcomes.is_err() {
            // the act has been done, although waiting for it failed
            output::json(&outcome)?;
        }
        let outcomes = outcomes?;
        let end = outcomes.first().and_then(|worst| outcome::end(worst.row.state)).unwrap_or(end);
        if self.json {
            outcome.outcomes = Some(outcomes);
            output::json(&outcome)?;
        } else {
            output::tell(&outcome::text(&outcomes, scope.targets.len() > 1))?;
        }
        Ok(end)
    }

    /// Whether somebody has to be asked first.
    fn needs_confirmation(&self) -> bool {
        !self.yes
    }

    /// Confirms a single action, by --yes or at the terminal. Returns the exit code if it is not confirmed.
    pub fn confirm(&self, stands: &str, what: &str) -> Result<Option<Exit>, CommandError> {
        if !self.needs_confirmation() {
            return Ok(None);
        }
        if !can_ask() {
            return Ok(Some(no_terminal()));
        }
        say(stands);
        Ok((!ask(&plain(what))?).then(not_confirmed))
    }

    pub fn act(&self) -> Result<AuditInfo, CommandError> {
        let reason = self.reason.clone().unwrap_or_else(|| "dry run".into());
        Ok(AuditInfo { actor: actor(self.actor.as_deref())?, reason })
    }

    /// Whether the action runs without anyone seeing its rows first.
    pub fn is_unreviewed(&self) -> bool {
        !self.dry_run && !self.needs_confirmation()
    }

    pub fn is_dry(&self) -> bool {
        self.dry_run
    }

    pub fn is_json(&self) -> bool {
        self.json
    }
}

/// An act that failed, and what to do about it where that is known.
pub fn action_failed(database: &DatabaseArgs, service: &str, error: &StoreError) -> CommandError {
    let why = chain(error);
    let hint =
        if why.contains("database is locked") { "; `malote doctor` shows which process holds the lock" } else { "" };
    CommandError::new(service, database.complete_commands(&(why + hint), None))
}

/// The login name of the operating system's user, unless another name is given.
pub fn actor(given: Option<&str>) -> Result<String, CommandError> {
    match given {
        Some(actor) => Ok(actor.to_owned()),
        None => {
            whoami::username().map_err(|_| CommandError::new("--actor", "cannot determine the login name; pass a name"))
        }
    }
}

impl Outcome {
    fn add(&mut self, service: &str, Acted { done, refused }: Acted) {
        self.done += done;
        self.per_service.push((service.to_owned(), done));
        self.refused.extend(ServiceRow::all(service.to_owned(), refused));
    }

    /// Whether specific rows were asked for and none matched. `--all` on no rows is a success.
    fn found_nothing(&self, scope: &ActionScope<'_>) -> bool {
        scope.is_named && self.done == 0 && self.refused.is_empty()
    }

    /// Asks on the terminal, after saying how many. Nothing to do needs no asking.
    fn confirmed(&self, words: ActWords, scope: &ActionScope<'_>) -> Result<bool, CommandError> {
        if self.done == 0 {
            return Ok(true);
        }
        say(self.text(words, scope).trim_end());
        ask(&format!("{} {}", words.verb, count(self.done, words.what)))
    }

    fn print(&self, words: ActWords, scope: &ActionScope<'_>, as_json: bool) -> Result<(), CommandError> {
        if as_json { output::json(self) } else { output::tell(&self.text(words, scope)) }
    }

    fn text(&self, words: ActWords, scope: &ActionScope<'_>) -> String {
        let several = scope.targets.len() > 1;
        let is = if self.dry_run { "would be " } else { "" };
        let mut lines = String::new();
        for (service, done) in self.per_service.iter().filter(|(_, done)| *done > 0) {
            let of = if several { format!("{}: ", plain(service)) } else { String::new() };
            lines += &format!("{of}{} {is}{}\n", count(*done, words.what), words.done);
        }
        if self.done == 0 {
            lines += &format!("no {}s {is}{}\n", words.what, words.done);
        }
        if self.found_nothing(scope) {
            lines += &format!("nothing matches; see `{}`\n", scope.database.command(words.list, None));
        }
        if !self.refused.is_empty() {
            lines += &output::table_of(&self.refused[..self.refused.len().min(MAX_REFUSALS_SHOWN)], several);
        }
        if self.refused.len() > MAX_REFUSALS_SHOWN {
            lines += &format!("{} refused in total; --json lists them all\n", self.refused.len());
        }
        if self.refused.iter().any(|of| of.row.stale) {
            lines += "to redrive anyway, add --force-stale\n";
        }
        lines
    }
}

/// Asks a question at the terminal.
fn ask(question: &str) -> Result<bool, CommandError> {
    prompt(&format!("{question}? [y/N] "), &mut io::stdin().lock(), &mut io::stderr())
        .map_err(|error| CommandError::new("confirmation prompt", error))
}

fn can_ask() -> bool {
    io::stdin().is_terminal() && io::stderr().is_terminal()
}

fn no_terminal() -> Exit {
    say("malote: cannot ask for confirmation without a terminal; add --yes or --dry-run");
    not_confirmed()
}

fn not_confirmed() -> Exit {
    say("malote: nothing was changed");
    Exit::Refused
}

/// Whether the answer is yes.
fn prompt(question: &str, input: &mut impl BufRead, output: &mut impl Write) -> io::Result<bool> {
    write!(output, "{question}")?;
    output.flush()?;
    let mut answer = String::new();
    input.read_line(&mut answer)?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_yes_is_a_yes() {
        let answer = |text: &str| {
            let mut output = Vec::new();
            let yes = prompt("erase 1 message? [y/N] ", &mut text.as_bytes(), &mut output).expect("asked");
            assert_eq!(output, b"erase 1 message? [y/N] ");
            yes
        };
        assert!(["y\n", "Y\n", " yes \n", "YES"].into_iter().all(answer));
        assert!(!["", "\n", "n\n", "yep\n", "j\n", "\u{0}y\n"].into_iter().any(answer));
    }
}
