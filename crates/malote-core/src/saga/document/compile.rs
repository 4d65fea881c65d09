//! Turns a JSON document into the same `Saga` that Rust code builds, so that one coordinator runs both.
//!
//! Suppose that a step sends "reserve" with `{"order": "state.id"}`, and has `"done": {"hold": "reply.id"}`. A Rust
//! saga has one closure that builds the command, and one that applies the reply to the state. This file makes those
//! closures from the two mappings, and likewise those for conditions (`when`), for lists (`each`) and for the events at
//! the end.
//!
//! An exchange is a command with its replies, a wait for a signal, or a sleep. A part is one element of a step's list.
//! A function is a step that calls the saga's own service.

use super::{
    Document, State, Type,
    calls::Placed,
    functions::CALLED_OFF,
    json::{self, Json},
    lost_updates::{Inputs, are_equal, keep_concurrent_updates},
    model::{Action, End, Model, Request, Step},
    parts::Each,
    path::{Root, Scope},
    renamed_fields::Renaming,
    stale_reads::Conflicts,
    undo_order,
    value::{Mapping, Value, split_target},
};
use crate::{
    event::{EventType, Message, from_json},
    failure::retry::Policy,
    saga::{
        Answered, Exchange, LegId, Saga, StepDef, Undo,
        definition::{
            exchange::Asked,
            step::{AddResultFn, ElementFn},
        },
        protocol::functions::VOID_RESULT,
    },
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// The longest reason that is taken from a refusal, in characters.
const MAX_REASON: usize = 500;

type StateFn<T> = Box<dyn Fn(&State) -> Result<T, String> + Send + Sync>;

/// `policy` is set only by `malote saga check`, which simulates every failure. It replaces the retry policy of every
/// command, and makes functions ordinary commands. In production, a failed function leaves its saga stuck, and is
/// compensated only if an operator cancels that. As a command it is compensated at once, so the check covers that path.
pub(super) fn saga(document: &Document, policy: Option<Policy>) -> Saga<State> {
    let model = Arc::clone(&document.model);
    let mut saga = Saga::named(document.name(), document.version()).validated_by(move |state: &mut State| {
        state.prepare(&model).map_err(|why| format!("invalid initial state: {why}"))
    });
    saga.begins_loops = !document.has_earlier_coordinator;
    for (number, stage) in document.model.stages.iter().enumerate() {
        saga = saga.stage(stage.0.iter().map(|step| step_definition(document, (number, step), policy)).collect());
    }
    for (at, end) in &document.model.on_end {
        let model = Arc::clone(&document.model);
        let event = document.event_type(&end.publish);
        let fields = end.fields.clone();
        saga = match at {
            End::Status(status) => saga
                .on_end_with(*status, event.clone(), move |state| message(&model, &event, &fields, Scope::of(state))),
            End::Function => saga.call_at_end(event.clone(), move |state, status, reason| {
                // the end function also gets the saga's final status and its reason, as two more fields
                let mut fields = fields.clone();
                for (name, value) in End::FIELDS.into_iter().zip([Some(status.as_str()), reason]) {
                    fields.0.insert(name.into(), Value::Constant { value: json::encode(&value)? });
                }
                message(&model, &event, &fields, Scope::of(state))
            }),
        };
    }
    saga
}

fn step_definition(document: &Document, (stage, step): Placed<'_>, policy: Option<Policy>) -> StepDef<State> {
    let undo = |undo: &Request| Undo {
        exchange: exchange(document, step, undo, policy),
        when: condition(undo),
        on_request: undo.on_request,
    };
    let mut forward = exchange(document, step, &step.request, policy);
    if step.is_function() && policy.is_none() {
        forward.is_function = true;
        // the service retries a failing function itself, so a resent command would only queue behind it
        forward.policy.get_or_insert(Policy::default().attempts(1));
    }
    let add_result = forward.is_function.then(|| result_adder(document, step));
    StepDef {
        name: step.name.clone(),
        forward,
        parts: step.each.clone().map(|each| Box::new(move |state: &State| each.names(state)) as StateFn<Vec<String>>),
        element: element_reader(&document.model, (stage, step)),
        add_result,
        has_undo_result: step.undo.iter().any(|undo| !undo.done.is_empty()),
        dependent_undos: undo_order::dependent_undos(&document.model, (stage, step)),
        result_readers: undo_order::result_readers(document, (stage, step)),
        is_result_read_at_end: undo_order::is_result_read_at_end(&document.model, step),
        when: condition(&step.request),
        undos: step.undo.iter().map(undo).collect(),
        nothing_to_undo: step.nothing_to_undo || step.request.command().is_none(),
        pivot: step.pivot,
        optional: step.optional,
    }
}

/// Whether a loop's compensation reads its element, and could find the list changed.
pub(super) fn keeps_elements(model: &Model, (stage, step): Placed<'_>) -> bool {
    let Some(field) = step.each.as_ref().and_then(|each| each.source.field()) else { return false };
    step.is_loop() && step.undo_reads_part() && model.updates_from(stage + 1).any(|update| update.0.contains_key(field))
}

fn element_reader(model: &Model, (stage, step): Placed<'_>) -> Option<ElementFn<State>> {
    if !keeps_elements(model, (stage, step)) {
        return None;
    }
    let each = step.each.clone()?;
    Some(Box::new(move |state, name| Some(each.element(state, name).ok()??.get().to_owned())))
}

fn result_adder(document: &Document, step: &Step) -> AddResultFn<State> {
    let document = document.clone();
    let leg = LegId::of(&step.name);
    Box::new(move |state, part, sent| {
        let undo = document.function(&leg, &sent.kind).filter(|undo| undo.reads_result())?;
        undo.input_with_result(state, part, &sent.payload)
    })
}

fn condition(request: &Request) -> Option<StateFn<bool>> {
    let when = request.when.clone()?;
    Some(Box::new(move |state: &State| when.holds(state)))
}

fn exchange(document: &Document, step: &Step, request: &Request, policy: Option<Policy>) -> Exchange<State> {
    let model = Arc::clone(&document.model);
    let each = step.each.clone();
    let may_overwrite_updates = model.is_checked_for_conflicts(step);
    let others = model.stage_of(step).iter().filter(|other| !other.is_command());
    let results = others.flat_map(Step::requests).flat_map(Request::updates).flat_map(|update| update.0.keys());
    let beside = results.map(|target| split_target(target).0.to_owned()).collect();
    let conflicts = Conflicts::of(&model, step, request);
    let renamings = model.replies(request).iter().map(|(kind, _)| document.renamings(step, kind)).collect();
    let evaluator = Arc::new(Evaluator {
        model,
        request: request.clone(),
        each,
        is_function: step.is_function(),
        may_overwrite_updates,
        beside,
        conflicts,
        renamings,
    });
    let shared = Arc::clone(&evaluator);
    let apply_reply = move |state: &mut State, asked: Asked<'_>, answer: Answered, payload: &[u8]| {
        shared.apply(state, asked, answer, payload)
    };
    match &request.action {
        Action::Send { send, within, retry } => {
            let event = document.event_type(send);
            let build_command = move |state: &State, asked: Asked<'_>| evaluator.command(&event, state, asked);
            let mut exchange = Exchange::request(document.command_type(send), build_command, apply_reply);
            exchange.deadline = Some(within.0);
            exchange.policy = policy.or(retry.map(|retry| retry.0));
            exchange
        }
        Action::Wait { wait, refused_by, within } => {
            let validate = move |answer: Answered, payload: &[u8]| evaluator.validate(answer, payload);
            Exchange::wait(wait, refused_by.as_deref(), within.0, validate, apply_reply)
        }
        Action::Sleep { sleep } => Exchange::sleep(sleep.0),
    }
}

/// Evaluates the mappings of one request.
struct Evaluator {
    model: Arc<Model>,
    request: Request,
    each: Option<Each>,
    is_function: bool,
    /// Whether its reply could overwrite the update of a step beside it, and is checked for that.
    may_overwrite_updates: bool,
    /// The fields that the functions and waits of its stage set.
    beside: BTreeSet<String>,
    conflicts: Conflicts,
    /// Those of its success, and those of its refusal.
    renamings: Vec<Vec<Renaming>>,
}

impl Evaluator {
    /// The list's element for a part. Finding it parses the list, so only a mapping that reads `part` gets it.
    fn part(&self, mapping: &Mapping, state: &State, asked: Asked<'_>) -> Result<Option<Json>, String> {
        let Some(each) = &self.each else { return Ok(None) };
        let reads_part = mapping.paths().iter().any(|path| path.root == Root::Part);
        match asked.element {
            _ if !reads_part => Ok(None),
            Some(kept) => decode(kept.as_bytes()).map(Some),
            None => each.element(state, asked.part),
        }
    }

    /// The mapping that writes this answer to the state.
    fn update(&self, answer: Answered) -> &Mapping {
        match answer {
            Answered::Done => &self.request.done,
            Answered::Refused => &self.request.refused,
        }
    }

    fn check_names(&self, answer: Answered, scope: Scope<'_>) -> Result<(), String> {
        let renamings = self.renamings.get(usize::from(answer == Answered::Refused));
        let check = |renaming: &Renaming| renaming.check(scope, self.model.version, !self.is_function);
        renamings.into_iter().flatten().try_for_each(check)
    }

    fn command(&self, event: &EventType, state: &State, asked: Asked<'_>) -> Result<Message, String> {
        let fields = &self.request.fields;
        let part = self.part(fields, state, asked)?;
        message(&self.model, event, fields, Scope { state, reply: None, part: part.as_deref(), part_name: asked.part })
    }

    /// Applies a reply to the state. Returns the reason of a refusal.
    fn apply(&self, state: &mut State, asked: Asked<'_>, answer: Answered, payload: &[u8]) -> Result<String, String> {
        let reply = decode(payload)?;
        let part_name = asked.part;
        // The sidecar may refuse in the function's place, once the saga is compensating. That refusal lacks the fields
        // that the mapping `refused` reads.
        let is_called_off = payload == CALLED_OFF.as_bytes();
        // A function's undo has run without this result, so the undos of other steps must not see it either.
        let is_too_late = self.is_function && (asked.is_undone || payload == VOID_RESULT.as_bytes());
        let no_update = Mapping::default();
        let update = if is_called_off || is_too_late { &no_update } else { self.update(answer) };
        let part = self.part(update, state, asked)?;
        let scope = Scope { state, reply: Some(&*reply), part: part.as_deref(), part_name };
        let mut values = update.evaluate(scope)?;
        if !update.is_empty() {
            self.check_names(answer, scope)?;
        }
        // A function computes its result from the input that it was `sent`. If another one has changed those fields
        // since, storing the result could lose that change.
        if self.may_overwrite_updates
            && !values.is_empty()
            && let Some(sent) = asked.payload
        {
            let part = self.part(&self.request.fields, state, asked)?;
            let scope = Scope { state, reply: None, part: part.as_deref(), part_name };
            let inputs = Inputs::new(&self.request.fields, sent, scope);
            keep_concurrent_updates(&inputs, &mut values, |field| self.is_function || self.beside.contains(field))?;
            let is_called_for = self.request.when.as_ref().is_none_or(|when| when.holds(state) != Ok(false));
            self.conflicts.check(&inputs, is_called_for, &values, asked.running)?;
        }
        self.check_missed_readers(state, asked, &values)?;
        let entry_fields =
            Vec::from_iter(values.keys().map(|target| split_target(target)).filter(|(_, is_entry)| *is_entry));
        state.update(&self.model, part_name, values)?;
        if let Some(each) = &self.each {
            for (field, _) in entry_fields {
                state.sort_entries(field, &each.names(state).unwrap_or_default())?;
            }
        }
        Ok(match answer {
            Answered::Done => String::new(),
            Answered::Refused => self.reason(&reply),
        })
    }

    /// Fails if a result changes a field that the undo of another step has used already.
    fn check_missed_readers(
        &self,
        state: &State,
        asked: Asked<'_>,
        values: &BTreeMap<&str, Json>,
    ) -> Result<(), String> {
        let changes = values.iter().filter(|(target, value)| !are_equal(Some(value), state.get(target)));
        for (field, _) in changes.map(|(target, _)| split_target(target)) {
            let mut readers = asked.missed_readers.iter().filter_map(|name| self.model.find(name));
            if let Some((_, reader)) = readers.find(|(_, reader)| reader.undo_uses(field)) {
                let name = &reader.name;
                return Err(match reader.undo_writes(field) {
                    true => format!(
                        "the undo of {name:?} sets `state.{field}` too; skip this step with the value that is to remain"
                    ),
                    false => format!(
                        "the undo of {name:?} was sent without this step's `state.{field}`; check its effect, and skip this step with its result"
                    ),
                });
            }
        }
        Ok(())
    }

    /// A refusal's field `reason` as one short line, or else the refusal's type.
    fn reason(&self, refusal: &Json) -> String {
        let stated = json::members(refusal).and_then(|mut members| json::string(members.remove("reason")?));
        match stated.filter(|reason| !reason.trim().is_empty()) {
            Some(reason) => reason.chars().take(MAX_REASON).map(|c| if c.is_control() { ' ' } else { c }).collect(),
            // a request's replies are its success and then its refusal
            None => self.model.replies(&self.request).last().map_or("", |(kind, _)| *kind).to_owned(),
        }
    }

    /// Checks that a signal has the values that its mapping reads, with the types of the fields that they set.
    fn validate(&self, answer: Answered, payload: &[u8]) -> Result<(), String> {
        let reply = decode(payload)?;
        let state = State::default();
        let scope = Scope { reply: Some(&*reply), ..Scope::of(&state) };
        for (target, value) in &self.update(answer).0 {
            let expected = if value.is_copy() { self.model.type_of_field(target) } else { Type::Any };
            for path in value.paths().into_iter().filter(|path| path.root == Root::Reply) {
                if let Some(found) = path.read(scope)?.and_then(Type::of)
                    && !expected.accepts(found)
                {
                    return Err(format!("`{path}` must be {expected}, not {found}"));
                }
            }
        }
        self.check_names(answer, scope)
    }
}

fn decode(payload: &[u8]) -> Result<Json, String> {
    from_json(payload).map_err(|why| format!("the payload is not valid JSON: {why}"))
}

fn message(model: &Model, event: &EventType, fields: &Mapping, scope: Scope<'_>) -> Result<Message, String> {
    let values = fields.evaluate(scope)?;
    // the key is the message's field that `messages` names, or else the saga's business key
    let (field, key) = match model.key_field(&event.name) {
        Some(field) => (field, values.get(field).map(|value| &**value)),
        None => (model.key.as_str(), scope.state.get(&model.key)),
    };
    Ok(Message {
        kind: event.name.clone(),
        topic: event.topic.clone(),
        key: key
            .and_then(json::identifier)
            .ok_or_else(|| format!("the key `{field}` must be a string or an integer"))?,
        content_type: "application/json".into(),
        payload: serde_json::to_vec(&values).map_err(|error| error.to_string())?.into(),
    })
}
