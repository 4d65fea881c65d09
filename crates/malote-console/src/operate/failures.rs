//! What fails or was given up, by its cause: one rule for the pages and for the command line.

use crate::operate::{
    acts::{ActRequest, Verb},
    facts::flow_of_lane,
    failure_details::FailureDetail,
    story::Act,
    text::quoted,
};
use chrono::{DateTime, Utc};
use malote::{
    inspect::{DeadRow, ParkedRow},
    saga::SagaRow,
};
use malote_core::{
    internal::text::APPLICATION_ERROR,
    rows::{Columns, FromRow, Unreadable},
};
use serde::{Deserialize, Serialize};
use std::{cmp::Reverse, collections::HashMap};
use uuid::Uuid;

/// How many members of a group are named.
const SAMPLES: usize = 5;

/// A message or a saga that stands still.
pub struct Failure<'l> {
    stands: FailureKind,
    service: &'l str,
    by: Option<&'l str>,
    /// A type, a saga's definition, or else a topic.
    what: &'l str,
    has_type: bool,
    class: Option<&'l str>,
    reason: &'l str,
    since: DateTime<Utc>,
    /// Its lane, or else its ID.
    name: String,
    /// How many failures it stands for.
    count: u64,
}

impl Failure<'_> {
    /// The index of its group.
    pub(crate) fn position(&self, groups: &[Group]) -> Option<usize> {
        let cause = cause(self.reason);
        let own = (self.stands, self.service, self.by, self.what, self.has_type, self.class);
        groups.iter().position(|of| {
            of.cause == cause
                && own == (of.stands, &*of.service, of.by.as_deref(), &*of.what, of.has_type, of.class.as_deref())
        })
    }
}

/// The failures with one error text: a row of `summarize_failures`.
#[doc(hidden)]
#[derive(Debug)]
pub struct FailureCount {
    pub kind: FailureKind,
    pub by: Option<String>,
    pub what: String,
    pub has_type: bool,
    pub class: Option<String>,
    pub count: u64,
    /// The count over all error texts that share the fields above, and whether this row is the first of them.
    pub total: u64,
    pub is_first: bool,
    reason: Option<String>,
    since: DateTime<Utc>,
    keys: [String; 2],
}

impl FromRow for FailureCount {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            kind: match row.get::<String>("kind")?.as_str() {
                "dead" => FailureKind::GivenUp,
                "stuck" => FailureKind::Stuck,
                _ => FailureKind::Retried,
            },
            by: row.get("by")?,
            what: row.get("what")?,
            has_type: row.get("has_type")?,
            class: row.get("class")?,
            count: row.get("count")?,
            total: row.get("total")?,
            is_first: row.get::<u64>("place")? == 1,
            reason: row.get("reason")?,
            since: row.get("since")?,
            keys: [row.get("first_key")?, row.get("last_key")?],
        })
    }
}

impl FailureCount {
    /// One failure for each sample key. The first carries the count.
    pub fn failures<'l>(&'l self, service: &'l str) -> impl Iterator<Item = Failure<'l>> {
        self.keys.iter().zip([self.count, 0]).map(move |(key, count)| Failure {
            stands: self.kind,
            service,
            by: self.by.as_deref(),
            what: &self.what,
            has_type: self.has_type,
            class: self.class.as_deref(),
            reason: self.reason.as_deref().unwrap_or_default(),
            since: self.since,
            name: key.clone(),
            count,
        })
    }
}

/// Failures of one cause.
#[derive(Clone, Debug, Serialize)]
pub struct Group {
    /// How they stand.
    pub stands: FailureKind,
    /// The service.
    pub service: String,
    /// Who gave them up (`consumer NAME`, `relay NAME`), or the consumer that parked them; none for sagas.
    pub by: Option<String>,
    /// The type of the messages, or the topic of those that have none; or the definition of the sagas.
    #[serde(rename = "type")]
    pub what: String,
    #[serde(skip)]
    pub(crate) has_type: bool,
    /// The class of the last failure; none for sagas.
    pub class: Option<String>,
    /// The reason of one of them.
    pub reason: String,
    /// What all reasons have in common.
    pub cause: String,
    /// The same as `malote dead … --cause` takes it.
    pub cause_name: String,
    /// How many there are.
    pub count: u64,
    /// Since when the oldest of them fails, or is given up.
    pub since: DateTime<Utc>,
    /// Keys or ids of some, by which their flows are found.
    pub samples: Vec<String>,
    /// The lane or ID of each sample.
    #[doc(hidden)]
    #[serde(skip)]
    pub lanes: Vec<String>,
    /// The masked exception of one of them, for a visitor who may see payloads.
    #[serde(skip)]
    pub(crate) detail: Option<FailureDetail>,
}

/// The kind of a failure; those that need a person sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailureKind {
    /// Dead letters.
    GivenUp,
    /// Sagas that wait for a person.
    Stuck,
    /// Parked messages.
    Retried,
}

// its former name; see malote-core's `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::FailureKind as Stands;

impl Group {
    fn new(failure: &Failure<'_>, cause: String) -> Self {
        Self {
            stands: failure.stands,
            service: failure.service.into(),
            by: failure.by.map(Into::into),
            what: failure.what.into(),
            has_type: failure.has_type,
            class: failure.class.map(Into::into),
            reason: failure.reason.into(),
            cause_name: cause_id(&cause).to_string()[..CAUSE_DIGITS].to_owned(),
            cause,
            count: 0,
            since: failure.since,
            samples: Vec::new(),
            lanes: Vec::new(),
            detail: None,
        }
    }

    fn add(&mut self, failure: Failure<'_>) {
        self.count += failure.count;
        self.since = self.since.min(failure.since);
        let flow = flow_of_lane(&failure.name).to_owned();
        if self.samples.len() < SAMPLES && !self.samples.contains(&flow) {
            self.samples.push(flow);
            self.lanes.push(failure.name);
        }
    }

    /// Whether nothing happens before somebody decides.
    pub fn needs_person(&self) -> bool {
        self.stands != FailureKind::Retried
    }

    /// What may be done to all of it.
    pub fn tasks(&self) -> Vec<ActRequest> {
        let of_cause = |act| ActRequest {
            of: Some(self.what.clone()),
            cause: Some(cause_id(&self.cause)),
            by: self.by.clone(),
            ..ActRequest::new(&self.service, act)
        };
        match self.stands {
            FailureKind::GivenUp => vec![of_cause(Verb::Redrive), of_cause(Verb::Discard)],
            FailureKind::Stuck => vec![of_cause(Verb::SagaRetry)],
            // for whatever cause: it does no harm
            FailureKind::Retried => {
                let (of, topic) =
                    if self.has_type { (Some(self.what.clone()), None) } else { (None, Some(self.what.clone())) };
                vec![ActRequest { of, topic, by: self.by.clone(), ..ActRequest::new(&self.service, Verb::Retry) }]
            }
        }
    }

    /// The commands for the whole group; `command` adds the options that select the service.
    pub fn acts(&self, command: impl Fn(&str, Option<&str>) -> String) -> Vec<Act> {
        let act = |arguments: &str, rest: &str, meaning: &str| Act {
            command: command(arguments, Some(&self.service)) + rest,
            meaning: meaning.into(),
            task: None,
        };
        let class = self.class.as_ref().map(|class| format!(" --class {class}")).unwrap_or_default();
        let option = if self.has_type { "--type" } else { "--topic" };
        let by = self.by.as_deref().map(|by| format!(" --by {}", quoted(&who(by)))).unwrap_or_default();
        let these = format!("{option} {}{class}{by}", quoted(&self.what));
        let (arguments, meaning) = match self.stands {
            FailureKind::GivenUp => {
                (format!("dead redrive {these} --cause {}", self.cause_name), "redrive them after fixing the cause")
            }
            FailureKind::Retried => {
                (format!("retry {these} --cause {}", self.cause_name), "retry them now, after fixing the cause")
            }
            FailureKind::Stuck => {
                let these = format!("--definition {} --cause {}", quoted(&self.what), self.cause_name);
                (format!("saga retry --stuck {these}"), "retry them after fixing the cause")
            }
        };
        vec![act(&arguments, " --dry-run", "preview the action"), act(&arguments, " --reason TEXT", meaning)]
    }
}

/// Who failed, as `--by` takes it: a consumer by its name alone, where that is one word.
fn who(by: &str) -> String {
    match by.strip_prefix("consumer ").unwrap_or(by) {
        name if name.contains(' ') && !by.starts_with("relay ") => format!("consumer {name}"),
        name => name.to_owned(),
    }
}

/// All groups, those that need a person first, then the largest.
pub fn groups<'l>(failures: impl IntoIterator<Item = Failure<'l>>) -> Vec<Group> {
    let mut groups = HashMap::new();
    for failure in failures {
        let cause = cause(failure.reason);
        let Failure { stands, service, by, what, has_type, class, .. } = failure;
        let key = (stands, service, by, what, has_type, class, cause.clone());
        groups.entry(key).or_insert_with(|| Group::new(&failure, cause)).add(failure);
    }
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by(|a, b| {
        let order = |group: &Group| (group.stands, Reverse(group.count), group.since);
        order(a).cmp(&order(b)).then_with(|| (&a.service, &a.what, &a.cause).cmp(&(&b.service, &b.what, &b.cause)))
    });
    groups
}

/// Dead letters of a service.
pub fn dead<'l>(service: &'l str, rows: &'l [DeadRow]) -> impl Iterator<Item = Failure<'l>> {
    rows.iter().map(move |row| Failure {
        stands: FailureKind::GivenUp,
        service,
        by: Some(&row.by),
        what: row.kind.as_ref().unwrap_or(&row.topic),
        has_type: row.kind.is_some(),
        class: Some(&row.class),
        reason: &row.reason,
        since: row.last_at,
        name: row.key.as_ref().unwrap_or(&row.what).clone(),
        count: 1,
    })
}

/// Parked messages of a service. What waits behind another has no error of its own, and does not count.
pub fn parked<'l>(service: &'l str, rows: &'l [ParkedRow]) -> impl Iterator<Item = Failure<'l>> {
    rows.iter().filter(|row| row.attempts > 0).map(move |row| Failure {
        stands: FailureKind::Retried,
        service,
        by: Some(&row.consumer),
        what: row.kind.as_ref().unwrap_or(&row.lane.topic),
        has_type: row.kind.is_some(),
        class: row.class.as_deref(),
        reason: row.error.as_deref().unwrap_or_default(),
        since: row.parked_at,
        name: row.lane.key.clone(),
        count: 1,
    })
}

/// Sagas of a service that wait for a person.
pub fn stuck<'l>(service: &'l str, rows: &'l [SagaRow]) -> impl Iterator<Item = Failure<'l>> {
    rows.iter().map(move |row| Failure {
        stands: FailureKind::Stuck,
        service,
        by: None,
        what: &row.definition,
        has_type: true,
        class: None,
        reason: row.reason.as_deref().unwrap_or_default(),
        since: row.changed_at,
        name: row.id.to_string(),
        count: 1,
    })
}

/// A reason without its words with digits, which differ between messages. The name of an application's error stays.
pub fn cause(reason: &str) -> String {
    let name =
        reason.find(APPLICATION_ERROR).map(|at| reason[..at + APPLICATION_ERROR.len()].split_whitespace().count());
    let varies = |index, word: &str| Some(index) != name && word.contains(|c: char| c.is_ascii_digit());
    let words = reason.split_whitespace().enumerate().map(|(index, word)| if varies(index, word) { "…" } else { word });
    words.collect::<Vec<_>>().join(" ")
}

/// How many digits of a cause's name are typed.
pub const CAUSE_DIGITS: usize = 8;

/// A stable id for a cause.
pub fn cause_id(cause: &str) -> Uuid {
    Uuid::new_v5(&Uuid::NAMESPACE_OID, cause.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_and_numbers_are_no_part_of_a_cause() {
        assert_eq!(cause("no account 17 for  01a2-b"), cause("no account 9 for 77f0-c"));
        assert_ne!(cause("no account 17"), cause("no money 17"));
    }

    #[test]
    fn who_failed_is_named_as_it_is_typed() {
        let named = ["consumer ledger", "ledger", "relay ledger", "consumer a b", "a b"].map(who);
        assert_eq!(named, ["ledger", "ledger", "relay ledger", "consumer a b", "consumer a b"]);
    }

    #[test]
    fn what_fails_alike_is_one_group_and_what_needs_a_person_comes_first() {
        let failure = |stands, class, reason, n: i64| Failure {
            stands,
            service: "ledger",
            by: Some("ledger"),
            what: "moved.v1",
            has_type: true,
            class: Some(class),
            reason,
            since: DateTime::UNIX_EPOCH + chrono::TimeDelta::seconds(n),
            name: format!("payment-{n}"),
            count: 1,
        };
        let groups = groups([
            failure(FailureKind::Retried, "transient", "bank 7 is away", 1),
            failure(FailureKind::Retried, "transient", "bank 8 is away", 3),
            failure(FailureKind::Retried, "transient", "bank 9 is away", 2),
            failure(FailureKind::Retried, "unknown", "bank 9 is away", 4),
            failure(FailureKind::GivenUp, "final", "no such account", 5),
        ]);
        let found: Vec<_> = groups.iter().map(|group| (group.stands, group.count, group.since.timestamp())).collect();
        assert_eq!(found, [(FailureKind::GivenUp, 1, 5), (FailureKind::Retried, 3, 1), (FailureKind::Retried, 1, 4)]);
        let away = &groups[1].cause_name;
        let commands = groups.iter().map(|group| group.acts(|arguments, _| arguments.to_owned()).remove(1).command);
        assert_eq!(
            commands.collect::<Vec<_>>(),
            [
                "dead redrive --type moved.v1 --class final --by ledger --cause 7157c791 --reason TEXT",
                format!("retry --type moved.v1 --class transient --by ledger --cause {away} --reason TEXT").as_str(),
                format!("retry --type moved.v1 --class unknown --by ledger --cause {away} --reason TEXT").as_str(),
            ]
        );
    }
}
