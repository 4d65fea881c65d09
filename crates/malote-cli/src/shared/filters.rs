//! Which rows are meant.

use crate::{
    input::when::{self, Moment},
    output::{CommandError, say},
};
use chrono::{DateTime, Utc};
use malote::{Class, inspect::Filter, store_url::bare};
use malote_console::{
    actions::{Action, Id, Selection},
    failures::CAUSE_DIGITS,
};
use malote_core::{GivenUpBy, inspect::AuditFilter};

/// Over the filters, in the help of a command.
pub const FILTERS: &str = "Filters (all must match)";

/// Filters shared by listings and actions.
#[derive(clap::Args, Clone)]
#[command(next_help_heading = FILTERS)]
pub struct Filters {
    /// Event type
    #[arg(long = "type", value_name = "TYPE")]
    kind: Option<String>,
    /// Topic
    #[arg(long)]
    topic: Option<String>,
    /// Ordering key or, except for discard and replay, a saga's business key; or a unique prefix
    #[arg(long)]
    key: Option<String>,
    /// Event ID or correlation ID, or a unique prefix
    #[arg(long, value_name = "ID")]
    event: Option<String>,
    /// Written, parked or dead-lettered since this time or age
    #[arg(long, value_name = "TIME", value_parser = when::since)]
    since: Option<Moment>,
    /// Before this time; a date includes the whole day
    #[arg(long, value_name = "TIME", value_parser = when::until)]
    until: Option<Moment>,
}

/// Filters for failed messages.
#[derive(clap::Args, Clone)]
pub struct FailureFilters {
    /// Consumer (NAME) or relay ("relay NAME") that failed
    #[arg(long, value_name = "WHO", value_parser = by)]
    by: Option<GivenUpBy>,
    /// Class of the last failure: conflict, transient, unknown, final, unhandled, suspended, limited
    #[arg(long, value_name = "CLASS", value_parser = class)]
    class: Option<Class>,
}

fn by(text: &str) -> Result<GivenUpBy, String> {
    match text {
        "" => Err("expected a name".into()),
        name if !name.contains(' ') => Ok(GivenUpBy::Consumer(name.to_owned())),
        text => text.parse(),
    }
}

fn class(text: &str) -> Result<Class, String> {
    bare(text).to_ascii_lowercase().parse()
}

impl Filters {
    pub fn filter(&self) -> Result<Filter, CommandError> {
        let (since, until) = span(self.since, self.until)?;
        let Self { kind, topic, key, event, .. } = self.clone();
        Ok(Filter { kind, topic, key, event, since, until, ..Filter::default() })
    }
}

impl FailureFilters {
    /// A filter of dead letters.
    pub fn of_dead(&self, filter: Filter) -> Filter {
        Filter { by: self.by.as_ref().map(GivenUpBy::to_string), class: self.class(), ..filter }
    }

    /// A filter of parked messages, which only consumers have.
    pub fn of_parked(&self, filter: Filter) -> Result<Filter, CommandError> {
        let by = match &self.by {
            Some(GivenUpBy::Relay(_)) => {
                return Err(CommandError::new("--by", "relays have no parked messages; name a consumer"));
            }
            Some(GivenUpBy::Consumer(name)) => Some(name.clone()),
            None => None,
        };
        Ok(Filter { by, class: self.class(), ..filter })
    }

    fn class(&self) -> Option<String> {
        self.class.map(|class| class.as_str().to_owned())
    }
}

/// Filters failures by cause.
#[derive(clap::Args)]
pub struct Cause {
    /// Cause ID, as shown by a listing with --group, or by the console
    #[arg(long, value_name = "CAUSE", value_parser = cause_name, help_heading = FILTERS)]
    cause: Option<String>,
}

/// The first digits of a cause's name: fewer than are shown could mean another one, too.
fn cause_name(text: &str) -> Result<String, String> {
    let name = bare(text).to_ascii_lowercase();
    let is_name = name.len() >= CAUSE_DIGITS && name.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
    is_name
        .then_some(name)
        .ok_or_else(|| format!("expected {CAUSE_DIGITS} hexadecimal digits; see `malote dead list --group`"))
}

impl Cause {
    pub fn id(&self) -> Option<String> {
        self.cause.clone()
    }
}

/// Filters for the audit log.
#[derive(clap::Args, Clone)]
#[command(next_help_heading = FILTERS)]
pub struct AuditFilters {
    /// Ordering key or business key of the target, or its event or saga ID, or a prefix of that ID
    #[arg(long)]
    key: Option<String>,
    /// Name of the operator
    #[arg(long, value_name = "NAME")]
    actor: Option<String>,
    /// Action, as listed: redrive, discard, retry, erase, "saga skip", …
    #[arg(long, alias = "act")]
    action: Option<String>,
    /// Since this time or age
    #[arg(long, value_name = "TIME", value_parser = when::since)]
    since: Option<Moment>,
    /// Before this time; a date includes the whole day
    #[arg(long, value_name = "TIME", value_parser = when::until)]
    until: Option<Moment>,
}

impl AuditFilters {
    pub fn filter(&self) -> Result<AuditFilter, CommandError> {
        let (since, until) = span(self.since, self.until)?;
        let [actor, act] = [&self.actor, &self.action].map(|text| text.as_deref().map(|text| bare(text).to_owned()));
        Ok(AuditFilter { key: self.key.clone(), actor, act, since, until })
    }
}

/// From the first, and before the second.
type Span = (Option<DateTime<Utc>>, Option<DateTime<Utc>>);

/// Checks `--since` and `--until`, and prints them if UTC was assumed.
pub fn span(since: Option<Moment>, until: Option<Moment>) -> Result<Span, CommandError> {
    let times = [("from", since), ("before", until)];
    let times = times.map(|(word, time)| time.map(|time| format!("{word} {}", when::exact(time.at))));
    let times = times.into_iter().flatten().collect::<Vec<_>>().join(", ");
    if since.zip(until).is_some_and(|(since, until)| since.at > until.at) {
        return Err(CommandError::new("--since", format!("the time range is empty: {times}")));
    }
    if [since, until].into_iter().flatten().any(|time| time.is_assumed) {
        say(&format!("malote: {times} (UTC)"));
    }
    Ok((since.map(|time| time.at), until.map(|time| time.at)))
}

/// Adds an action's positional arguments to its selection. They are IDs if `parse` accepts them all, or else one key.
pub fn with_ids_or_key(
    select: Selection,
    arguments: &[String],
    parse: fn(&str) -> Option<Id>,
) -> Result<Selection, CommandError> {
    let ids: Option<Vec<Id>> = arguments.iter().flat_map(|argument| argument.split(',')).map(parse).collect();
    match (ids, arguments) {
        (Some(ids), _) => Ok(Selection { ids, ..select }),
        (None, [key]) if !key.is_empty() && select.key.is_none() => Ok(Selection { key: Some(key.clone()), ..select }),
        _ => Err(CommandError("expected either IDs or one key".to_owned())),
    }
}

/// An act needs either `--all` or filters.
pub fn all_or_some(action: Action, all: bool, some: bool) -> Result<(), CommandError> {
    match (all, some) {
        (false, false) => {
            let choices = match action {
                Action::Resolve => "an ID, --all or a filter such as --type",
                _ if action.is_saga() => "an ID, --stuck or a filter such as --definition",
                _ => "--all or a filter such as --key",
            };
            Err(CommandError(format!("nothing selected; pass {choices} (see --help)")))
        }
        (true, true) => Err(CommandError::new("--all", "cannot be combined with filters or IDs")),
        _ => Ok(()),
    }
}
