//! Parses the scenarios of `malote saga test`, which runs a document without a database or other services.
//!
//! Suppose that an author wants to see an order compensate. The scenario gives its initial `state`, and a `script` of
//! inputs: the stock's success, then the card's refusal. An input is a reply, a signal, time that passes (`advance`),
//! or an operator's `cancel` or `compensate`.

use super::{State, Type, duration::Interval, node::Node};
use crate::saga::SagaAction;
use std::time::Duration;

/// An initial state, and the inputs that follow the start.
#[derive(Debug)]
pub struct Scenario {
    pub state: State,
    pub script: Vec<ScenarioInput>,
}

/// Payloads are JSON text.
#[derive(Debug)]
pub enum ScenarioInput {
    Reply { kind: String, payload: String, step: Option<String> },
    Signal { kind: String, payload: String },
    Advance(Duration),
    Act(SagaAction),
}

impl Scenario {
    pub fn parse(text: &str) -> Result<Self, String> {
        let object = Node::root(text)?.object(&["state", "script"])?;
        let state = object.required("state")?;
        if !state.is(Type::Object) {
            return Err(state.expected(Type::Object));
        }
        Ok(Self {
            state: State::new(&state.constant()?),
            script: object.or_default("script", |script| script.list(input))?,
        })
    }
}

fn input(node: &Node<'_>) -> Result<ScenarioInput, String> {
    let (key, value) = node.variant(&["reply", "signal", "advance", "cancel", "compensate"])?;
    let object = match key {
        "reply" => node.object(&[key, "payload", "step"])?,
        "signal" => node.object(&[key, "payload"])?,
        _ => node.object(&[key])?,
    };
    let payload =
        object.optional("payload", Node::constant)?.map_or_else(|| "{}".to_owned(), |json| json.get().to_owned());
    Ok(match key {
        "reply" => ScenarioInput::Reply { kind: value.text()?, payload, step: object.optional("step", Node::text)? },
        "signal" => ScenarioInput::Signal { kind: value.text()?, payload },
        "advance" => ScenarioInput::Advance(value.parse(Interval::parse)?.0),
        // the remaining inputs are written `"cancel": true` and `"compensate": true`
        _ if value.boolean() != Ok(true) => return Err(value.error("expected true")),
        "cancel" => ScenarioInput::Act(SagaAction::TurnBack),
        _ => ScenarioInput::Act(SagaAction::Compensate),
    })
}
