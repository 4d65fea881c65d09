//! An action, its options, and the rows that it selects.

use super::{Action, Continuation, action::Parameter};
use crate::operate::{
    failures::{CAUSE_DIGITS, cause, cause_id},
    text::quoted,
};
use chrono::{DateTime, SecondsFormat, Utc};
use malote::{
    inspect::{Filter, Replay},
    saga::{SagaAction, SagaFilter, Status},
};
use serde::{Deserialize, Serialize};
use std::{
    fmt,
    num::{NonZeroU32, NonZeroU64},
    str::FromStr,
    time::Duration,
};
use uuid::Uuid;

/// Identifies a row within its service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Id {
    /// A dead letter, an incident or an outbox position.
    Number(i64),
    /// A saga, or the event at the head of a parked key.
    Uuid(Uuid),
}

impl Id {
    /// The ID, if it is a number.
    pub fn number(self) -> Option<i64> {
        if let Self::Number(number) = self { Some(number) } else { None }
    }

    /// The ID, if it is a UUID.
    pub fn uuid(self) -> Option<Uuid> {
        if let Self::Uuid(id) = self { Some(id) } else { None }
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "{number}"),
            Self::Uuid(id) => write!(f, "{id}"),
        }
    }
}

impl FromStr for Id {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let id = text.parse().map(Self::Uuid).or_else(|_| text.parse().map(Self::Number));
        id.map_err(|_| "expected a number or a UUID")
    }
}

/// Selects rows: either `all`, or IDs and filters, all of which must match.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Selection {
    /// Every row; of sagas, every stuck one.
    pub all: bool,
    /// Dead letters, incidents, sagas, or the events at the head of parked keys.
    pub ids: Vec<Id>,
    /// The event type, or the kind of an incident.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// The topic.
    pub topic: Option<String>,
    /// The ordering key, or a saga's business key.
    pub key: Option<String>,
    /// The event ID or correlation ID.
    pub event: Option<String>,
    /// A consumer's name, `consumer NAME` or `relay NAME`.
    pub by: Option<String>,
    /// The class of the last failure.
    pub class: Option<String>,
    /// A cause ID, or at least its first eight digits.
    pub cause: Option<String>,
    /// At or after this time.
    pub since: Option<DateTime<Utc>>,
    /// Before this time.
    pub until: Option<DateTime<Utc>>,
    /// The saga definition.
    pub definition: Option<String>,
    /// The version of the saga definition.
    pub version: Option<u32>,
    /// Saga statuses. Without IDs or a key, the default is `stuck`, and for an upgrade every unfinished one.
    pub status: Vec<Status>,
    /// Sagas that wait or have failed at this step.
    pub at_step: Option<String>,
    /// Sagas that are idle for longer than this.
    pub older_than_seconds: Option<u32>,
    /// Only failed messages whose type is unknown, as in a group that is named after its topic.
    #[serde(skip)]
    pub untyped: bool,
    /// With a key: the saga definitions of all services, which a participant's database lacks.
    #[serde(skip)]
    pub saga_names: Vec<String>,
}

impl From<Filter> for Selection {
    fn from(Filter { ids, by, kind, topic, key, class, event, since, until, .. }: Filter) -> Self {
        let ids = ids.into_iter().flatten().map(Id::Number).collect();
        Self { ids, by, kind, topic, key, class, event, since, until, ..Self::default() }
    }
}

impl Selection {
    /// Whether it has an ID or a filter.
    pub fn is_restricted(&self) -> bool {
        *self != Self { all: self.all, ..Self::default() }
    }

    /// The message filters that a store applies.
    pub fn filter(&self) -> Filter {
        let Self { ids, by, kind, topic, key, class, event, since, until, .. } = self.clone();
        let ids: Vec<i64> = ids.into_iter().filter_map(Id::number).collect();
        let is_qualified = |by: &str| by.starts_with("consumer ") || by.starts_with("relay ");
        let by = by.map(|by| if is_qualified(&by) { by } else { format!("consumer {by}") });
        Filter {
            ids: (!ids.is_empty()).then_some(ids),
            by,
            kind,
            topic,
            key,
            class,
            event,
            since,
            until,
            pending: false,
        }
    }

    /// Parked messages name their consumer without a prefix.
    pub(crate) fn parked_filter(&self) -> Filter {
        let by = self.by.as_deref().map(|by| by.strip_prefix("consumer ").unwrap_or(by).to_owned());
        Filter { by, ..self.filter() }
    }

    pub(super) fn has_id(&self, id: Option<Id>) -> bool {
        self.ids.is_empty() || id.is_some_and(|id| self.ids.contains(&id))
    }

    /// Whether it names its rows, by IDs or a key.
    pub(super) fn is_named(&self) -> bool {
        !self.ids.is_empty() || self.key.is_some()
    }

    pub(crate) fn saga_filter(&self) -> SagaFilter {
        let is_default = self.status.is_empty() && !self.is_named();
        SagaFilter {
            definition: self.definition.clone(),
            version: self.version,
            statuses: if is_default { vec![Status::Stuck] } else { self.status.clone() },
            older_than: self.older_than_seconds.map(|seconds| Duration::from_secs(seconds.into())),
            step: self.at_step.clone(),
        }
    }

    pub(crate) fn has_cause(&self, reason: &str) -> bool {
        self.cause.as_deref().is_none_or(|id| cause_id(&cause(reason)).to_string().starts_with(id))
    }
}

/// An action on the rows of one service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Request {
    /// The service.
    pub service: String,
    /// The action.
    pub action: Action,
    /// The rows.
    pub select: Selection,
    /// The maximum number of rows per second.
    pub rate: Option<NonZeroU32>,
    /// Stop after changing this many rows.
    pub limit: Option<NonZeroU64>,
    /// From a preview or an unfinished run. Excludes rows that were processed, or that appeared later.
    pub continuation: Option<Continuation>,
    /// Redrive even if a newer message with the same key has been handled.
    #[serde(default)]
    pub force_stale: bool,
    /// Replay events older than the deduplication window.
    #[serde(default)]
    pub force_expired: bool,
    /// Replay to this topic.
    pub to_topic: Option<String>,
    /// Replay for this consumer only.
    pub consumer: Option<String>,
    /// The saga step to retry or skip.
    pub step: Option<String>,
    /// The reply of a skipped step or the payload of a signal, as JSON text.
    #[serde(alias = "payload")]
    pub reply: Option<String>,
    /// The type of the signal.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signal: Option<String>,
    /// The version to which sagas are upgraded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_version: Option<u32>,
    /// The steps whose conditions are functions, and keep their results in an upgrade.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keep_conditions: Vec<String>,
}

impl Request {
    /// A request without options.
    pub fn new(service: &str, action: Action, select: Selection) -> Self {
        Self {
            service: service.to_owned(),
            action,
            select,
            rate: None,
            limit: None,
            continuation: None,
            force_stale: false,
            force_expired: false,
            to_topic: None,
            consumer: None,
            step: None,
            reply: None,
            signal: None,
            to_version: None,
            keep_conditions: Vec::new(),
        }
    }

    /// Validates the request. A filter that does not apply is an error, because ignoring it would select too much.
    ///
    /// # Errors
    /// The first mistake.
    pub fn check(&self) -> Result<(), String> {
        let Self { action, select, .. } = self;
        for (option, value) in self.options() {
            let name = option.name();
            if !action.accepts(option) {
                return Err(format!("{name} does not apply to {}", action.name()));
            }
            if value.is_some_and(|value| value.contains('\0')) {
                return Err(format!("{name} contains a NUL character"));
            }
        }
        let is_valid_id = |id: &Id| match id {
            Id::Number(_) => matches!(action, Action::Redrive | Action::Discard | Action::Resolve),
            Id::Uuid(_) => action.is_saga() || *action == Action::Retry,
        };
        let is_cause =
            |id: &str| id.len() >= CAUSE_DIGITS && id.chars().all(|c| matches!(c, '0'..='9' | 'a'..='f' | '-'));
        let mistakes = [
            (select.all && select.is_restricted(), "all cannot be combined with filters or IDs"),
            (!select.all && !select.is_restricted(), "nothing is selected; pass all, IDs or a filter"),
            (!select.ids.iter().all(is_valid_id), "this action does not take IDs of this kind"),
            (!select.cause.as_deref().is_none_or(is_cause), "cause must have at least 8 hexadecimal digits"),
            (
                select.is_named() && select.older_than_seconds.is_some(),
                "older-than cannot be combined with IDs or a key",
            ),
            (*action == Action::SagaSkip && self.step.is_none(), "saga skip requires a step"),
            (*action == Action::SagaSignal && self.signal.is_none(), "saga signal requires a signal type"),
            (*action == Action::SagaUpgrade && self.to_version.is_none(), "saga upgrade requires the target version"),
            (
                *action == Action::SagaUpgrade && select.definition.is_none() && !select.is_named(),
                "saga upgrade requires a definition, or IDs",
            ),
            (
                self.continuation.as_ref().is_some_and(|from| !from.fits(*action)),
                "the continuation belongs to another action",
            ),
        ];
        match mistakes.into_iter().find(|(is_made, _)| *is_made) {
            Some((_, mistake)) => Err(mistake.to_owned()),
            None => self.replay(true).check("replay").map_err(|error| error.source.to_string()),
        }
    }

    /// An upgrade is no repair of stuck sagas only, so it has other default statuses.
    pub(super) fn with_default_statuses(&self) -> Self {
        let mut request = self.clone();
        if self.action == Action::SagaUpgrade && self.select.status.is_empty() && self.select.definition.is_some() {
            request.select.status = Status::ALL.into_iter().filter(|status| !status.is_final()).collect();
        }
        request
    }

    /// The equivalent arguments of `malote`, without the service and the reason. A reply appears as a placeholder.
    pub fn arguments(&self) -> String {
        let mut words = vec![self.action.command().to_owned()];
        words.extend(self.select.ids.iter().map(Id::to_string));
        let mut options = self.options();
        options.retain(|(option, _)| !matches!(option, Parameter::Key) || self.last_argument().is_empty());
        let options = options.into_iter().map(|(option, value)| (option.name(), value));
        words.extend(options.map(|(name, value)| match value {
            None if self.action.is_saga() => "--stuck".to_owned(),
            None => format!("--{name}"),
            Some(key) if self.action == Action::Erase || (self.action.is_saga() && name == Parameter::Key.name()) => {
                quoted(&key)
            }
            Some(value) if value.starts_with('-') => format!("--{name}={}", quoted(&value)),
            Some(value) => format!("--{name} {}", quoted(&value)),
        }));
        words.join(" ")
    }

    /// What must end the command: a key that would be read as an option. [`Self::arguments`] omits it.
    pub fn last_argument(&self) -> String {
        let is_positional = self.action == Action::Erase || self.action.is_saga();
        let key = self.select.key.as_deref().filter(|key| is_positional && key.starts_with('-'));
        key.map(|key| format!(" -- {}", quoted(key))).unwrap_or_default()
    }

    /// The filters and options that are set. A flag has no value.
    fn options(&self) -> Vec<(Parameter, Option<String>)> {
        let select = &self.select;
        let time = |at: DateTime<Utc>| at.to_rfc3339_opts(SecondsFormat::AutoSi, true);
        let flags = [
            (Parameter::All, select.all),
            (Parameter::ForceStale, self.force_stale),
            (Parameter::ForceExpired, self.force_expired),
        ];
        let values = [
            (Parameter::Type, select.kind.clone()),
            (Parameter::Topic, select.topic.clone()),
            (Parameter::Key, select.key.clone()),
            (Parameter::Event, select.event.clone()),
            (Parameter::By, select.filter().by),
            (Parameter::Class, select.class.clone()),
            (Parameter::Cause, select.cause.clone()),
            (Parameter::Since, select.since.map(time)),
            (Parameter::Until, select.until.map(time)),
            (Parameter::Definition, select.definition.clone()),
            (Parameter::Version, select.version.map(|version| version.to_string())),
            (Parameter::AtStep, select.at_step.clone()),
            (Parameter::OlderThan, select.older_than_seconds.map(|seconds| format!("{seconds}s"))),
            (Parameter::ToTopic, self.to_topic.clone()),
            (Parameter::Consumer, self.consumer.clone()),
            (Parameter::Step, self.step.clone()),
            (Parameter::Signal, self.signal.clone()),
            (self.reply_parameter(), self.reply.as_ref().map(|_| "JSON".to_owned())),
            (Parameter::ToVersion, self.to_version.map(|version| version.to_string())),
            (Parameter::Rate, self.rate.map(|rate| rate.to_string())),
            (Parameter::Limit, self.limit.map(|limit| limit.to_string())),
            (Parameter::Continue, self.continuation.as_ref().map(Continuation::to_string)),
        ];
        let flags = flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| (flag, None));
        let statuses = select.status.iter().map(|status| (Parameter::Status, Some(status.as_str().to_owned())));
        let kept = self.keep_conditions.iter().map(|step| (Parameter::KeepCondition, Some(step.clone())));
        flags.chain(statuses).chain(values.into_iter().filter(|(_, value)| value.is_some())).chain(kept).collect()
    }

    /// What operators call the field `reply`.
    pub(crate) fn reply_name(&self) -> &'static str {
        self.reply_parameter().name()
    }

    fn reply_parameter(&self) -> Parameter {
        if self.action == Action::SagaSignal { Parameter::Payload } else { Parameter::Reply }
    }

    pub(super) fn replay(&self, dry: bool) -> Replay {
        let (topic, consumer) = (self.to_topic.clone(), self.consumer.clone());
        Replay { dry, topic, consumer, most: u32::MAX, although_forgotten: self.force_expired }
    }

    pub(super) fn saga_action(&self) -> SagaAction {
        let step = self.step.clone();
        match self.action {
            Action::SagaSkip => SagaAction::Skip { step: step.unwrap_or_default(), answer: self.reply.clone() },
            Action::SagaCompensate => SagaAction::Compensate,
            Action::SagaAbandon => SagaAction::Abandon,
            _ => SagaAction::Retry { step },
        }
    }
}
