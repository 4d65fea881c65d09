//! Finds a consumer by its name, and pauses or limits one of its types.

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{self, CommandError, Exit, plain, say},
    shared::confirm::{ActionArgs, action_failed},
};
use malote::{Clock as _, SystemClock, inspect::ConsumerProcess};
use malote_console::acts::control;
use malote_core::internal::{Limits, TypeChange, pattern, processes_ignoring_limits};
use serde_json::json;

/// Finds the consumer and its service. A mistyped name must not seem to change anything.
pub async fn find(database: &DatabaseArgs, wanted: Option<&str>) -> Result<Option<(Service, String)>, CommandError> {
    let mut services = database.services().await?;
    // during a repair, other services' databases may be down
    if services.iter().any(|(name, _)| Some(name.as_str()) == wanted) {
        services.retain(|(name, _)| Some(name.as_str()) == wanted);
    }
    let (mut found, mut known) = (Vec::new(), Vec::new());
    for service in database.open_these(services).await? {
        let consumers = control::consumers(&service.name, service.store.inspect()).await;
        let mut consumers = consumers.map_err(|error| service.failure(&error))?;
        known.extend(consumers.iter().cloned());
        consumers.retain(|name| wanted.is_none_or(|wanted| wanted == name));
        found.extend(consumers.pop_first().map(|consumer| (service, consumer)));
    }
    let names = known.join(", ");
    match wanted {
        None if known.len() > 1 => Err(CommandError(format!("specify a consumer: {names}"))),
        Some(name) if found.len() > 1 => {
            Err(CommandError::new(name, "several services have this consumer; add --service"))
        }
        Some(name) if found.is_empty() => {
            say(&format!("malote: unknown consumer {name:?}; available: {names}"));
            Ok(None)
        }
        _ => Ok(found.pop()),
    }
}

/// Parses the name of one of the application's types.
pub fn exact_type(text: &str) -> Result<String, String> {
    match text.trim() {
        "" => Err("must not be empty".into()),
        name if pattern::is_pattern(name) => Err("expected one type, not a pattern".into()),
        name if !pattern::matches("*", name) => Err("malote's own types cannot be paused or limited".into()),
        name => Ok(name.to_owned()),
    }
}

/// A change to the pause or the limits of a type.
pub struct TypeAction<'a> {
    pub consumer: Option<&'a str>,
    pub kind: &'a str,
    pub change: TypeChange,
    /// Whether the type may be unknown.
    pub force: bool,
}

impl TypeAction<'_> {
    pub async fn run(&self, action: &ActionArgs, database: &DatabaseArgs) -> Result<Exit, CommandError> {
        let Some((service, consumer)) = find(database, self.consumer).await? else { return Ok(Exit::Refused) };
        let failed = |error| action_failed(database, &service.name, &error);
        let (store, kind, change) =
            (control::internal(service.store.inspect()).map_err(failed)?, self.kind, self.change);
        if !self.accepts(&consumer, store.known_types(&consumer).await.map_err(failed)?) {
            return Ok(Exit::Refused);
        }
        let ignored_by = self.warn_of_earlier_releases(&service).await?;
        let (audit, dry, subject) = (action.act()?, action.is_dry(), format!("{kind} of consumer {consumer}"));
        let mut changes = store.change_type(&audit, &consumer, kind, change, true).await.map_err(failed)?;
        if changes && !dry {
            let verb = if change == TypeChange::RemoveLimits { "stop limiting" } else { change.verb() };
            if let Some(refused) = action.confirm(&self.effect(), &format!("{verb} {subject}"))? {
                return Ok(refused);
            }
            changes = store.change_type(&audit, &consumer, kind, change, false).await.map_err(failed)?;
        }
        if !dry {
            note_remaining(&service, &consumer, Some((kind, change))).await;
        }
        service.store.close().await;
        if action.is_json() {
            output::json(&json!({
                "act": change.verb(), "dry_run": dry, "done": u8::from(changes), "refused": [],
                "service": service.name, "consumer": consumer, "type": kind,
                "ignored_by": Vec::from_iter(ignored_by.iter().map(|process| json!({"host": process.host, "pid": process.pid}))),
            }))?;
        } else {
            output::tell(&format!("{} {}\n", plain(&subject), self.result(changes, dry)))?;
        }
        Ok(Exit::Fine)
    }

    /// Explains a refusal.
    fn accepts(&self, consumer: &str, mut known: Vec<String>) -> bool {
        known.retain(|name| exact_type(name).is_ok());
        let is_accepted = self.force || known.iter().any(|name| name == self.kind);
        if !is_accepted {
            let names = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
            say(&plain(&format!("malote: consumer {consumer} has no type {:?}; available: {names}", self.kind)));
            if matches!(self.change, TypeChange::Set(_)) {
                say("for a type that it has yet to receive, add --force");
            }
        }
        is_accepted
    }

    async fn warn_of_earlier_releases(&self, service: &Service) -> Result<Vec<ConsumerProcess>, CommandError> {
        let TypeChange::Set(_) = self.change else { return Ok(Vec::new()) };
        let settings = service.store.inspect().settings(ConsumerProcess::PREFIX).await;
        let processes =
            processes_ignoring_limits(&settings.map_err(|error| service.failure(&error))?, SystemClock.now());
        for ConsumerProcess { host, pid, .. } in &processes {
            let (host, what) = (plain(host), self.change.verb());
            say(&format!(
                "malote: warning: process {pid} on {host} runs an earlier release, and ignores the {what}; upgrade or stop it"
            ));
        }
        Ok(processes)
    }

    fn effect(&self) -> String {
        match self.change {
            TypeChange::Set(Limits { paused: true, .. }) => {
                "Within a few seconds, its messages are parked in the consumer's \
                database, and later messages with their keys wait behind them. Deadlines keep running."
                    .into()
            }
            TypeChange::Set(limits) => format!("Within a few seconds, each process is {limits} for this type."),
            _ => "Within a few seconds, its waiting messages are handled as fast as any other limits allow.".into(),
        }
    }

    fn result(&self, changes: bool, dry: bool) -> String {
        match self.change {
            change if changes => format!("{}{}", if dry { "would be " } else { "" }, change.done()),
            TypeChange::Set(limits) => format!("is already {limits}"),
            TypeChange::Resume => "is not paused".into(),
            TypeChange::RemoveLimits => "is not limited".into(),
        }
    }
}

/// Names the other pauses and limits that still hold back a consumer, or the type that was `changed`. The action has succeeded,
/// so a failed query is no error.
pub async fn note_remaining(service: &Service, consumer: &str, changed: Option<(&str, TypeChange)>) {
    let Some(store) = service.store.inspect().internal() else { return };
    let Ok(remaining) = store.restrictions(consumer).await else { return };
    if remaining.is_paused {
        say(&format!("note: consumer {} is still paused", plain(consumer)));
    }
    for (kind, limits) in remaining.limits {
        if changed.is_none_or(|(changed, change)| changed == kind && change != TypeChange::Set(limits)) {
            say(&format!("note: {} is still {limits}", plain(&kind)));
        }
    }
}
