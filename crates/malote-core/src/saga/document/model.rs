//! The types of a parsed saga document. Their serialization is the canonical form, which is stored and compared.
//!
//! Suppose that an order reserves stock and authorizes a card in parallel, and then ships. Its [`Model`] has two
//! stages, the first with two steps. Each [`Step`] has a [`Request`], which sends a command, waits for a signal or
//! sleeps, and may have further requests as compensations (`undo`). A request's mappings say which values go into the
//! command (`fields`), and which come from a reply into the state (`done` and `refused`, its *updates*).
//!
//! Defaults are left out when serializing, so that adding a key to the format changes no stored document.

use super::{
    Type,
    condition::Condition,
    duration::Interval,
    json::Json,
    parts::Each,
    path::{Path, Root},
    value::{Mapping, Value},
};
use crate::{failure::retry::Policy, saga::Status};
use serde::{Serialize, Serializer};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Not,
};

#[derive(Debug, Serialize)]
pub(super) struct Model {
    pub saga: String,
    pub version: u32,
    pub key: String,
    /// Whether its idempotency keys differ between databases, and between sagas that reuse a business key.
    #[serde(skip_serializing_if = "Not::not")]
    pub unique_keys: bool,
    pub state: BTreeMap<String, Declared>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub defaults: BTreeMap<String, Json>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub messages: BTreeMap<String, MessageType>,
    #[serde(rename = "steps")]
    pub stages: Vec<Stage>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub on_end: BTreeMap<End, EndEvent>,
}

/// A key of `on_end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum End {
    Status(Status),
    /// Calls a function of the saga's own service at every end. Its event also has the fields [`End::FIELDS`].
    Function,
}

/// The declaration of a state's field.
#[derive(Clone, Copy, Debug)]
pub(super) struct Declared {
    pub kind: Type,
    pub is_optional: bool,
}

#[derive(Debug, Default, PartialEq, Serialize)]
pub(super) struct MessageType {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub done: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
}

/// Steps that run concurrently.
#[derive(Debug)]
pub(super) struct Stage(pub Vec<Step>);

#[derive(Debug, Serialize)]
pub(super) struct Step {
    pub name: String,
    #[serde(flatten)]
    pub request: Request,
    /// The list for each of whose elements (parts) it sends a command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub each: Option<Each>,
    /// Whether it is the point of no return, after which the saga no longer compensates by itself.
    #[serde(skip_serializing_if = "Not::not")]
    pub pivot: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub optional: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub nothing_to_undo: bool,
    /// Marks a step that calls a function of the saga's own service. Read it through [`Step::is_function`].
    #[serde(skip_serializing_if = "Not::not")]
    pub stuck_on_failure: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undo: Vec<Request>,
}

/// What a step or a compensation does, and how its replies change the state.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Request {
    #[serde(flatten)]
    pub action: Action,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when: Option<Condition>,
    #[serde(skip_serializing_if = "Mapping::is_empty")]
    pub fields: Mapping,
    #[serde(skip_serializing_if = "Mapping::is_empty")]
    pub done: Mapping,
    #[serde(skip_serializing_if = "Mapping::is_empty")]
    pub refused: Mapping,
    /// Whether it is a compensation that runs only if an operator compensates the saga.
    #[serde(skip_serializing_if = "Not::not")]
    pub on_request: bool,
}

#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Action {
    Send {
        send: String,
        within: Interval,
        #[serde(skip_serializing_if = "Option::is_none")]
        retry: Option<Retry>,
    },
    Wait {
        wait: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        refused_by: Option<String>,
        within: Interval,
    },
    Sleep {
        sleep: Interval,
    },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Retry(pub Policy);

#[derive(Clone, Debug, Serialize)]
pub(super) struct EndEvent {
    pub publish: String,
    #[serde(skip_serializing_if = "Mapping::is_empty")]
    pub fields: Mapping,
}

impl Model {
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.stages.iter().flat_map(|stage| &stage.0)
    }

    /// Whether the step shares its stage, or has parts. Even those of a loop overlap if they defer their replies.
    pub fn is_concurrent(&self, step: &Step) -> bool {
        let mut groups = self.stages.iter().filter(|stage| stage.0.len() > 1);
        step.each.is_some() || groups.any(|stage| stage.0.iter().any(|other| other.name == step.name))
    }

    /// The steps that run side by side with this one, including itself.
    pub fn stage_of(&self, step: &Step) -> &[Step] {
        self.find(&step.name).map_or(&[], |(stage, _)| &self.stages[stage].0)
    }

    /// Whether a step's replies are checked against what has changed since its request. Commands among themselves are not. A wait
    /// reads only what its condition compares.
    pub fn is_checked_for_conflicts(&self, step: &Step) -> bool {
        let is_beside_other_kind = step.is_command() && !self.stage_of(step).iter().all(Step::is_command);
        let is_conditional_wait = step.request.command().is_none() && step.compares().next().is_some();
        self.is_concurrent(step) && (step.is_function() || is_beside_other_kind || is_conditional_wait)
    }

    /// The updates of this stage and the later ones, including their compensations.
    pub fn updates_from(&self, stage: usize) -> impl Iterator<Item = &Mapping> {
        self.stages.iter().skip(stage).flat_map(|stage| &stage.0).flat_map(Step::requests).flat_map(Request::updates)
    }

    /// The types of a command's success and of its refusal.
    pub fn replies_to(&self, command: &str) -> [Option<&str>; 2] {
        self.messages.get(command).map_or([None, None], |message| [message.done.as_deref(), message.refused.as_deref()])
    }

    /// The types of a request's replies or signals, each with its update.
    pub fn replies<'a>(&'a self, request: &'a Request) -> Vec<(&'a str, &'a Mapping)> {
        let kinds = match &request.action {
            Action::Send { send, .. } => self.replies_to(send),
            Action::Wait { wait, refused_by, .. } => [Some(wait.as_str()), refused_by.as_deref()],
            Action::Sleep { .. } => [None, None],
        };
        kinds.into_iter().flatten().zip(request.updates()).collect()
    }

    /// The field that holds a message's key, unless that is the business key.
    pub fn key_field(&self, kind: &str) -> Option<&str> {
        self.messages.get(kind)?.key.as_deref()
    }

    pub fn type_of_field(&self, field: &str) -> Type {
        self.state.get(field).map_or(Type::Any, |declared| declared.kind)
    }

    pub fn type_of_path(&self, path: &Path) -> Type {
        path.whole_field().map_or(Type::Any, |field| self.type_of_field(field))
    }

    /// `None` for null.
    pub fn type_of(&self, value: &Value) -> Option<Type> {
        match value {
            Value::Path(path) | Value::Nullable { nullable: path } => Some(self.type_of_path(path)),
            Value::Constant { value } => Type::of(value),
            Value::Object { .. } => Some(Type::Object),
        }
    }
}

impl Declared {
    /// `found` is `None` for an unset value.
    pub fn check(self, field: &str, found: Option<Type>) -> Result<(), String> {
        match found {
            None if !self.is_optional => Err(format!("`state.{field}` must be set")),
            Some(found) if !self.kind.accepts(found) => {
                Err(format!("`state.{field}` must be {}, not {found}", self.kind))
            }
            _ => Ok(()),
        }
    }
}

impl Step {
    /// Whether it calls a function of the saga's own service. The stored key is named for the consequence: a function's
    /// failure is a bug, so the saga becomes stuck instead of compensating.
    pub fn is_function(&self) -> bool {
        self.stuck_on_failure
    }

    /// Whether it sends a command to another service.
    pub fn is_command(&self) -> bool {
        !self.is_function() && self.request.command().is_some()
    }

    /// Whether its parts run one after another.
    pub fn is_loop(&self) -> bool {
        self.is_function() && self.each.is_some()
    }

    pub fn undo_reads_part(&self) -> bool {
        self.undo.iter().flat_map(Request::paths).any(|path| path.root == Root::Part)
    }

    /// Its own request, then its compensations.
    pub fn requests(&self) -> impl Iterator<Item = &Request> {
        [&self.request].into_iter().chain(&self.undo)
    }

    /// Names one of its requests in a problem.
    pub fn place(&self, request: &Request) -> String {
        let is_compensation = !std::ptr::eq(request, &self.request);
        match request.command() {
            Some(command) if is_compensation => format!("step {:?}, compensation {command}", self.name),
            _ => format!("step {:?}", self.name),
        }
    }
}

impl End {
    /// The status and the reason.
    pub const FIELDS: [&str; 2] = ["malote_status", "malote_reason"];

    pub fn all() -> impl Iterator<Item = Self> {
        Status::ALL.into_iter().filter(|status| status.is_final()).map(Self::Status).chain([Self::Function])
    }

    pub fn key(self) -> &'static str {
        match self {
            Self::Status(status) => status.as_str(),
            Self::Function => "function",
        }
    }

    /// Names it in a problem.
    pub fn place(self) -> String {
        format!("on_end.{}", self.key())
    }
}

impl Serialize for End {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.key())
    }
}

impl Request {
    pub fn command(&self) -> Option<&str> {
        match &self.action {
            Action::Send { send, .. } => Some(send),
            Action::Wait { .. } | Action::Sleep { .. } => None,
        }
    }

    pub fn updates(&self) -> [&Mapping; 2] {
        [&self.done, &self.refused]
    }

    /// The paths that it reads in its replies or signals, without a final `?`.
    pub fn reply_paths(&self) -> BTreeSet<String> {
        let paths = self.updates().into_iter().flat_map(Mapping::paths).filter(|path| path.root == Root::Reply);
        paths.map(|path| path.to_string().trim_end_matches('?').to_owned()).collect()
    }

    /// The paths in its mappings.
    pub fn paths(&self) -> Vec<&Path> {
        [&self.fields, &self.done, &self.refused].into_iter().flat_map(Mapping::paths).collect()
    }
}

impl Serialize for Declared {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}{}", self.kind.name(), if self.is_optional { "?" } else { "" }))
    }
}

impl Serialize for Stage {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [only] => only.serialize(serializer),
            steps => serializer.collect_map([("parallel", steps)]),
        }
    }
}

impl Serialize for Retry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Policy { attempts, within, backoff, .. } = self.0;
        let backoff = serde_json::json!({ "first": Interval(backoff.first), "most": Interval(backoff.most) });
        serde_json::json!({ "attempts": attempts, "backoff": backoff, "within": Interval(within) })
            .serialize(serializer)
    }
}
