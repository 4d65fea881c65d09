//! Changes each key of a document in turn, and runs the sagas of one version with the functions of the other.
//!
//! Any function may rely on what its version's steps guarantee. So the check may be silent only if a saga that calls the later
//! version's functions makes the same calls, and has the same end, as a saga of that version.

use malote_core::{
    inspect::AuditInfo,
    internal::document::{Deployed, Document},
    saga::{ErasedSaga, Input, Reply, SagaAction, Timer},
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use uuid::Uuid;

/// The keys of the format that a change must reach. Another `saga` is another definition, and not a version.
const KEYS: &str = "key unique_keys state defaults messages topic done refused steps parallel name send wait refused_by sleep \
    within retry when fields each in by by_position pivot optional nothing_to_undo stuck_on_failure undo on_request on_end \
    publish completed function";

fn base() -> Value {
    let commands = ["hold", "release", "verify", "tag", "untag", "mail", "charge", "refund", "ship"];
    let replies = |kind| json!({"done": format!("{kind}.done"), "refused": format!("{kind}.refused")});
    let mut messages = Value::from_iter(commands.map(|kind| (kind, replies(kind))));
    messages["mail"]["topic"] = "mails".into();
    json!({
        "saga": "order", "key": "id", "unique_keys": true, "messages": messages,
        "state": {
            "id": "string", "other": "string", "size": "integer", "lines": "array", "gifts": "array", "note": "string",
            "hold": "string?", "price": "string?", "why": "string?", "receipt": "string?",
        },
        "defaults": {"note": "none"},
        "steps": [
            {"name": "holding", "send": "hold", "stuck_on_failure": true, "fields": ["id", "note"], "done": ["hold?"],
             "undo": [{"send": "release", "fields": ["hold?"]}]},
            {"wait": "yes", "refused_by": "no", "within": "1d", "done": ["price?"]},
            {"parallel": [
                {"send": "verify", "stuck_on_failure": true, "optional": true, "nothing_to_undo": true, "refused": ["why?"]},
                {"send": "mail", "nothing_to_undo": true, "fields": ["note"], "retry": {"attempts": 2},
                 "when": {"path": "state.size", "gte": 1}, "each": {"in": "state.gifts", "by_position": true}},
            ]},
            {"send": "tag", "stuck_on_failure": true, "each": {"in": "state.lines", "by": "sku"}, "fields": {"sku": "part.sku"},
             "undo": [{"send": "untag"}]},
            {"sleep": "1h"},
            {"send": "charge", "stuck_on_failure": true, "pivot": true, "fields": ["price?", "why?"], "done": ["receipt?"],
             "undo": [{"send": "refund", "on_request": true}]},
            {"send": "ship", "stuck_on_failure": true, "fields": ["id"]},
        ],
        "on_end": {"completed": {"publish": "shipped", "fields": ["receipt?"]}, "function": {"publish": "end", "fields": ["id"]}},
    })
}

/// Other values for a key, besides those that it has elsewhere in the document.
fn alternatives() -> Vec<(String, Value)> {
    let alternatives = json!([
        ["key", "other"], ["name", "renamed"], ["note", "some"], ["note", "any"], ["gte", 9], ["by", "code"], ["within", "2d"],
        ["sleep", "2h"], ["attempts", 3], ["topic", "letters"], ["wait", "sure"], ["refused_by", "never"], ["sku", "part.code"],
        ["publish", "sent"], ["done", {"price": "reply.amount?"}], ["fields", {"id": "state.other"}],
    ]);
    serde_json::from_value(alternatives).unwrap()
}

/// The pointer of each key and element below `pointer`.
fn pointers(document: &Value, pointer: &str) -> Vec<String> {
    let children = match document.pointer(pointer).unwrap() {
        Value::Object(members) => Vec::from_iter(members.keys().map(|key| format!("{pointer}/{key}"))),
        Value::Array(elements) => Vec::from_iter((0..elements.len()).map(|index| format!("{pointer}/{index}"))),
        _ => Vec::new(),
    };
    children.iter().flat_map(|child| [vec![child.clone()], pointers(document, child)].concat()).collect()
}

/// Each changed document, with the pointer of its change.
fn changes() -> Vec<(String, Value)> {
    let base = base();
    let all = pointers(&base, "");
    let mut values = alternatives();
    for pointer in all.iter().filter(|pointer| !pointer.starts_with("/messages") && !pointer.starts_with("/state")) {
        let value = (pointer.rsplit('/').next().unwrap().to_owned(), base.pointer(pointer).unwrap().clone());
        if !values.contains(&value) {
            values.push(value);
        }
    }
    let mut changes = Vec::new();
    let mut change = |parent: &str, key: &str, edit: &dyn Fn(&mut Value)| {
        let mut changed = base.clone();
        edit(changed.pointer_mut(parent).unwrap());
        changes.push((format!("{parent}/{key}"), changed));
    };
    for pointer in &all {
        let (parent, key) = pointer.rsplit_once('/').unwrap();
        if let Ok(index) = key.parse::<usize>() {
            change(parent, key, &|list| drop(list.as_array_mut().unwrap().remove(index)));
            change(parent, key, &|list| list.as_array_mut().unwrap().swap(index.saturating_sub(1), index));
            continue;
        }
        change(parent, key, &|object| drop(object.as_object_mut().unwrap().remove(key)));
        for (_, value) in values.iter().filter(|(name, _)| name == key) {
            change(parent, key, &|object| object[key] = value.clone());
        }
    }
    // these are valid only together with a second change
    change("/steps/0", "nothing_to_undo", &|step| (step["nothing_to_undo"], step["undo"]) = (true.into(), Value::Null));
    change("/steps", "pivot", &|steps| {
        steps[5]["pivot"] = false.into();
        steps[5]["undo"][0]["on_request"] = false.into();
        steps[6]["pivot"] = true.into();
    });
    change("/steps/5/undo", "on_request", &|undo| *undo = Value::Null);
    change("/steps/2/parallel/1/each", "by_position", &|each| *each = json!({"in": "state.gifts", "by": "sku"}));
    changes
}

/// `None` if it is invalid.
fn declared(document: &Value, version: u32) -> Option<Document> {
    let mut document = document.clone();
    document["version"] = version.into();
    // an unused type is a mistake
    let steps = document["steps"].clone();
    document["messages"].as_object_mut()?.retain(|kind, _| request(&steps, kind).is_some());
    let document = Document::parse_all(&json!({"sagas": [document]}).to_string()).ok()?.pop()?;
    if document.problems().is_empty() { Some(document) } else { None }
}

/// The request that sends or awaits a type, in a canonical form.
fn request<'v>(within: &'v Value, kind: &str) -> Option<&'v Value> {
    match within {
        Value::Object(_) if within["send"] == kind || within["wait"] == kind => Some(within),
        Value::Object(members) => members.values().find_map(|member| request(member, kind)),
        Value::Array(elements) => elements.iter().find_map(|element| request(element, kind)),
        _ => None,
    }
}

/// A reply or a signal with the fields that this mapping reads. Each value tells where it is from.
fn payload(mapping: &Value, origin: &str) -> String {
    let paths = mapping.as_object().into_iter().flat_map(|targets| targets.values()).filter_map(Value::as_str);
    let names = paths.filter_map(|path| path.trim_end_matches('?').strip_prefix("reply."));
    Value::Object(names.map(|name| (name.to_owned(), origin.into())).collect()).to_string()
}

/// The calls, with the inputs that each function takes, and the end. `fault` is a type that is refused, or "cancel".
fn outcome(document: &Document, code: &Document, fault: &str) -> Vec<String> {
    let deployed = Deployed::new(std::slice::from_ref(code), []);
    let code: Value = serde_json::from_str(&code.canonical()).unwrap();
    let saga = document.saga();
    let lines = json!([{"sku": "a", "code": "b"}]);
    let state = json!({"id": "1", "other": "2", "size": 5, "lines": lines, "gifts": lines});
    let mut instance = saga.begin_stored(Uuid::nil(), state.to_string()).unwrap();
    let signal = payload(request(&code["steps"], "yes").map_or(&Value::Null, |wait| &wait["done"]), "yes");
    let customer = AuditInfo { actor: "customer".into(), reason: "cancelled".into() };
    let mut outside = Some(match fault {
        "cancel" => Input::Act(customer, SagaAction::TurnBack),
        _ => Input::signal(Uuid::nil(), if fault == "yes" { "no" } else { "yes" }, signal.into(), None),
    });
    let mut inputs = VecDeque::from([Input::Started]);
    let mut timers = BTreeSet::new();
    let mut trace = Vec::new();
    // a step past the pivot may be refused for ever
    for _ in 0..25 {
        let next = inputs.pop_front().or_else(|| outside.take());
        let Some(input) = next.or_else(|| timers.pop_first().map(Input::Deadline)) else { break };
        let mut decision = saga.advance_stored(&mut instance, input).unwrap();
        for timer in decision.timers {
            match timer {
                Timer::Set { name, .. } => timers.insert(name),
                Timer::Cancel { name } => timers.remove(&name),
            };
        }
        // the steps of a stage have no order
        decision.sends.sort_by(|one, other| one.message.kind.cmp(&other.message.kind));
        for send in decision.sends {
            let kind = &send.message.kind;
            let function = request(&code["steps"], kind).unwrap_or(&Value::Null);
            let completed = deployed.with_defaults(document, kind, &send.message.payload, &[]);
            let mut taken: BTreeMap<String, Value> =
                serde_json::from_slice(completed.as_deref().unwrap_or(&send.message.payload)).unwrap();
            taken.retain(|name, _| !function["fields"][name].is_null());
            let call = format!("{kind} {taken:?}");
            let answer = if kind == fault { "refused" } else { "done" };
            inputs.push_back(Input::Reply(Reply {
                operation: send.address.operation,
                kind: format!("{kind}.{answer}"),
                payload: payload(&function[answer], &call).into(),
                envelope: None,
            }));
            trace.push(call);
        }
    }
    trace.push(format!("{:?}", instance.status));
    trace
}

#[test]
fn the_check_is_silent_only_if_older_sagas_end_like_those_of_the_new_version() {
    let mut unchanged_keys = BTreeSet::from_iter(KEYS.split_whitespace());
    let mut silent = BTreeSet::new();
    let bases = [1, 2].map(|version| declared(&base(), version).unwrap());
    for (pointer, changed) in changes() {
        let Some((first, second)) = declared(&changed, 1).zip(declared(&changed, 2)) else { continue };
        if first == bases[0] {
            continue;
        }
        unchanged_keys.retain(|key| !pointer.split('/').any(|segment| segment == *key));
        for (old, new) in [(&bases[0], &second), (&first, &bases[1])] {
            let deployed = Deployed::new(std::slice::from_ref(new), []);
            if !deployed.hazards(old, &[]).is_empty() || !deployed.warnings(old, &BTreeSet::new()).is_empty() {
                continue;
            }
            silent.insert(pointer.clone());
            for fault in ["", "cancel", "hold", "yes", "verify", "mail", "tag", "charge", "ship"] {
                assert_eq!(outcome(old, new, fault), outcome(new, new, fault), "{pointer}, {fault:?}: {changed}");
            }
        }
    }
    assert_eq!(unchanged_keys, BTreeSet::new());
    // a check that reported everything would pass too
    for pointer in ["/unique_keys", "/steps/0/name", "/steps/0/fields/1"] {
        assert!(silent.contains(pointer), "{pointer}: {silent:?}");
    }
    assert_eq!(outcome(&bases[0], &bases[0], "").last().unwrap(), "Completed");
}
