//! Reads a document's JSON into a [`Model`], and fills in the defaults and shorthands.
//!
//! Suppose that an order has been waiting for a month, and its document was stored by an earlier release. If that
//! document no longer parsed, the order could not continue. So this file refuses only what has no meaning, such as an
//! unknown key or a malformed duration. A new rule belongs in `check.rs`.

use super::{
    Type,
    condition::Condition,
    duration::Interval,
    model::{Action, Declared, End, EndEvent, MessageType, Model, Request, Retry, Stage, Step},
    node::{Node, Object},
    parts::Each,
    path::{self, Roots},
    suggestion,
    value::Mapping,
};
use crate::{event::is_topic, failure::retry::Policy};
use std::{collections::BTreeMap, time::Duration};

const MAX_STEPS: usize = 100;
const MAX_COMPENSATIONS: usize = 10;
const MAX_FIELDS: usize = 500;
/// The default deadline (`within`) of a step with `stuck_on_failure`, which calls a function of the saga's own service.
/// It is long enough to outlast a restart of that application.
const UNTIL_STUCK: Duration = Duration::from_secs(300);

// The allowed keys. A step that sends a command has those of both `COMMAND` and `STEP`.
const COMMAND: &[&str] = &["send", "fields", "done", "refused", "within", "retry", "when"];
const STEP: &[&str] = &["name", "each", "pivot", "optional", "undo", "nothing_to_undo", "stuck_on_failure"];
const WAIT: &[&str] = &["name", "wait", "refused_by", "within", "done", "refused", "when", "optional"];
const SLEEP: &[&str] = &["name", "sleep", "when"];

type Messages = BTreeMap<String, MessageType>;

pub(super) fn model(node: &Node<'_>) -> Result<Model, String> {
    let object =
        node.object(&["saga", "version", "key", "unique_keys", "state", "defaults", "messages", "steps", "on_end"])?;
    let messages = object.or_default("messages", messages)?;
    Ok(Model {
        saga: object.required("saga")?.text()?,
        version: object.required("version")?.positive()?,
        key: object.required("key")?.parse(path::name)?,
        unique_keys: object.or_default("unique_keys", Node::boolean)?,
        state: state(object.required("state")?)?,
        defaults: object.or_default("defaults", |defaults| defaults.map(Node::constant))?,
        stages: stages(object.required("steps")?, &messages)?,
        on_end: object.or_default("on_end", end_events)?,
        messages,
    })
}

fn at_most(node: &Node<'_>, count: usize, limit: usize, what: &str) -> Result<(), String> {
    if count > limit { Err(node.error(format!("{count} {what}; the limit is {limit}"))) } else { Ok(()) }
}

fn state(node: &Node<'_>) -> Result<BTreeMap<String, Declared>, String> {
    let mut fields = BTreeMap::new();
    for (name, member) in node.members()? {
        let text = member.text()?;
        let kind = Type::named(text.strip_suffix('?').unwrap_or(&text)).ok_or_else(|| {
            member.error("expected string, integer, number, boolean, array, object or any, with `?` if it may be unset")
        })?;
        let name = path::name(&name).map_err(|why| member.error(why))?;
        fields.insert(name, Declared { kind, is_optional: text.ends_with('?') });
    }
    at_most(node, fields.len(), MAX_FIELDS, "fields").map(|()| fields)
}

fn message_type(node: &Node<'_>) -> Result<String, String> {
    node.parse(|text| match text.starts_with("malote.") || text.contains('*') {
        true => Err("a type cannot begin with \"malote.\" or contain *".into()),
        false => Ok(text.to_owned()),
    })
}

fn topic(node: &Node<'_>) -> Result<String, String> {
    let topic = node.text()?;
    if is_topic(&topic) { Ok(topic) } else { Err(node.error("invalid topic: use the characters a-z A-Z 0-9 . _ -")) }
}

fn messages(node: &Node<'_>) -> Result<Messages, String> {
    let mut messages = Messages::new();
    for (name, member) in node.members()? {
        let object = member.object(&["topic", "key", "done", "refused"])?;
        let message = MessageType {
            topic: object.optional("topic", topic)?,
            key: object.optional("key", Node::text)?,
            done: object.optional("done", message_type)?,
            refused: object.optional("refused", message_type)?,
        };
        // an empty entry is dropped, so that it does not make two equal documents differ
        if message != MessageType::default() {
            messages.insert(name, message);
        }
    }
    Ok(messages)
}

/// A stage is one step, or the steps under `parallel`, which run side by side.
fn stages(node: &Node<'_>, messages: &Messages) -> Result<Vec<Stage>, String> {
    let stages = node.list(|stage| match stage.variant(&["send", "wait", "sleep", "parallel"])? {
        ("parallel", steps) => {
            stage.object(&["parallel"])?;
            steps.list(|one| step(one, messages)).map(Stage)
        }
        _ => Ok(Stage(vec![step(stage, messages)?])),
    })?;
    // an empty `parallel` counts as one step, so that the number of stages is limited too
    at_most(node, stages.iter().map(|stage| stage.0.len().max(1)).sum(), MAX_STEPS, "steps").map(|()| stages)
}

fn step(node: &Node<'_>, messages: &Messages) -> Result<Step, String> {
    let (object, action, default_name) = match node.variant(&["send", "wait", "sleep"])? {
        ("send", kind) => {
            let object = node.object(&[COMMAND, STEP].concat())?;
            let action = command(&object, messages)?;
            (object, action, kind.text()?)
        }
        ("wait", kind) => {
            let object = node.object(WAIT)?;
            let (refused_by, within) =
                (object.optional("refused_by", message_type)?, interval(object.required("within")?)?);
            (object, Action::Wait { wait: message_type(&kind)?, refused_by, within }, kind.text()?)
        }
        (_, length) => (node.object(SLEEP)?, Action::Sleep { sleep: interval(&length)? }, "sleep".to_owned()),
    };
    let each = object.optional("each", Each::parse)?;
    Ok(Step {
        name: object.optional("name", Node::text)?.unwrap_or(default_name),
        request: request(&object, action, each.is_some())?,
        pivot: object.or_default("pivot", Node::boolean)?,
        optional: object.or_default("optional", Node::boolean)?,
        nothing_to_undo: object.or_default("nothing_to_undo", Node::boolean)?,
        stuck_on_failure: object.or_default("stuck_on_failure", Node::boolean)?,
        undo: object.or_default("undo", |undo| compensations(undo, messages, each.is_some()))?,
        each,
    })
}

fn compensations(node: &Node<'_>, messages: &Messages, has_parts: bool) -> Result<Vec<Request>, String> {
    let requests = node.list(|one| {
        let object = one.object(&[COMMAND, &["on_request"][..]].concat())?;
        request(&object, command(&object, messages)?, has_parts)
    })?;
    at_most(node, requests.len(), MAX_COMPENSATIONS, "compensations").map(|()| requests)
}

/// Reads the keys that steps and compensations share. With `has_parts`, the step has `each`, and paths may use `part`.
fn request(object: &Object<'_>, action: Action, has_parts: bool) -> Result<Request, String> {
    Ok(Request {
        action,
        when: object.optional("when", Condition::parse)?,
        fields: object
            .or_default("fields", |fields| Mapping::parse(fields, Roots { reply: false, part: has_parts }))?,
        done: object.or_default("done", |done| Mapping::parse_update(done, has_parts))?,
        refused: object.or_default("refused", |refused| Mapping::parse_update(refused, has_parts))?,
        on_request: object.or_default("on_request", Node::boolean)?,
    })
}

fn command(object: &Object<'_>, messages: &Messages) -> Result<Action, String> {
    let node = object.required("send")?;
    let send = message_type(node)?;
    if messages.get(&send).is_none_or(|message| message.done.is_none()) {
        let commands = messages.iter().filter(|(_, message)| message.done.is_some()).map(|(name, _)| name.as_str());
        let hint = suggestion(&send, commands).unwrap_or_default();
        return Err(node.error(format!("`messages` has no entry {send:?} with its reply type under `done`{hint}")));
    }
    let policy = object.optional("retry", policy)?;
    // the command's own `within` wins, then its `retry`, then the default for its kind of step
    let deadline = match policy {
        None if object.or_default("stuck_on_failure", Node::boolean)? => UNTIL_STUCK,
        _ => policy.unwrap_or_default().deadline,
    };
    let within = object.optional("within", interval)?.unwrap_or(Interval(deadline));
    Ok(Action::Send { send, within, retry: policy.map(Retry) })
}

fn interval(node: &Node<'_>) -> Result<Interval, String> {
    if !node.is(Type::String) {
        return Err(node.expected("a duration such as \"30s\""));
    }
    let interval = node.parse(Interval::parse)?;
    if interval.0.is_zero() { Err(node.error("expected a positive duration")) } else { Ok(interval) }
}

fn policy(node: &Node<'_>) -> Result<Policy, String> {
    let duration = |node: &Node<'_>| interval(node).map(|interval| interval.0);
    let object = node.object(&["attempts", "within", "backoff", "deadline"])?;
    let mut policy = Policy::default();
    policy.attempts = object.optional("attempts", Node::positive)?.unwrap_or(policy.attempts);
    policy.within = object.optional("within", duration)?.unwrap_or(policy.within);
    policy.deadline = object.optional("deadline", duration)?.unwrap_or(policy.deadline);
    if let Some(backoff) = object.optional("backoff", |backoff| backoff.object(&["first", "most"]))? {
        policy.backoff.first = backoff.optional("first", duration)?.unwrap_or(policy.backoff.first);
        policy.backoff.most = backoff.optional("most", duration)?.unwrap_or(policy.backoff.most);
    }
    Ok(policy)
}

/// Reads `on_end`: an event for each final status, and one that calls a function at any end.
fn end_events(node: &Node<'_>) -> Result<BTreeMap<End, EndEvent>, String> {
    let object = node.object(&Vec::from_iter(End::all().map(End::key)))?;
    let mut events = BTreeMap::new();
    for end in End::all() {
        let Some(event) = object.optional(end.key(), |event| event.object(&["publish", "fields"]))? else {
            continue;
        };
        let fields = event.or_default("fields", |fields| Mapping::parse(fields, Roots::default()))?;
        events.insert(end, EndEvent { publish: message_type(event.required("publish")?)?, fields });
    }
    Ok(events)
}
