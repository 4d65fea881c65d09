//! Sagas that are defined in JSON. `docs/reference/saga-documents.md` describes the format.
//!
//! Suppose that a Python service has an order saga, which reserves stock and then charges a card. Its library describes
//! those steps in a [`Document`], which compiles to the same [`Saga`] that Rust code builds. A document is stored under
//! its name and version, since running orders outlive a release. Its canonical form tells whether a version has been
//! changed.
//!
//! ```text
//!   text ─▶ node.rs ─▶ parse.rs ─▶ model.rs ─┬─▶ compile.rs ─▶ Saga<State>
//!           positions                        ├─▶ check.rs, flow.rs: problems; warnings.rs
//!                                            ├─▶ functions.rs, runs.rs: for the sidecar that runs them
//!                                            ├─▶ calls.rs, members.rs, undos.rs, renamed_*.rs: what corresponds in two versions
//!                                            ├─▶ deployed.rs, hazards.rs, differences.rs: old sagas, new functions
//!                                            ├─▶ upgrade/, forecast.rs: for operators
//!                                            └─▶ interface.rs, samples/: for `malote saga check`
//! ```
//!
//! Values stay JSON text (`json.rs`), so numbers keep their digits, and only what a path enters is parsed.

mod added_undos;
mod branch;
mod calls;
mod check;
mod compile;
mod condition;
mod decimal;
mod defaults;
mod deployed;
mod differences;
mod duration;
mod effects;
mod flow;
mod forecast;
mod functions;
mod hazard;
mod hazards;
mod idempotency_keys;
mod interface;
mod json;
mod lost_updates;
mod members;
mod model;
mod node;
mod parse;
mod parts;
mod path;
mod renamed_fields;
mod renamed_steps;
mod runs;
mod samples;
mod scenario;
mod schema;
mod stale_reads;
mod state;
#[cfg(test)]
mod tests;
mod time;
mod uncompared;
mod undo_order;
mod undos;
mod upgrade;
mod value;
mod waived;
mod warnings;

pub use added_undos::AddedUndo;
pub use deployed::{Deployed, Fit, Options, Waiver};
pub use forecast::Upcoming;
pub use functions::Function;
pub use hazard::Hazard;
pub use interface::{Field, Payload};
pub use json::Type;
pub use members::Members;
pub use runs::Run;
pub use samples::Samples;
pub use scenario::{Scenario, ScenarioInput};
pub use state::State;
pub use upgrade::Upgrade;

use super::Saga;
use crate::failure::retry::Policy;
use condition::Condition;
use model::{Model, Step};
use node::Node;
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    sync::Arc,
};

/// The size limit of a document, as written and in its canonical form.
pub const MAX_BYTES: usize = 256 << 10;

/// A well-formed saga document. It may still have [`problems`](Self::problems).
#[derive(Clone, Debug)]
pub struct Document {
    model: Arc<Model>,
    canonical: Arc<str>,
    default_topics: BTreeMap<String, String>,
    options: Option<Options>,
    state_schema: Arc<serde_json::Value>,
    members: Arc<Members>,
    real_undos: Option<Arc<BTreeSet<String>>>,
    /// Its undos that a higher version may answer with a real one.
    later_undos: Arc<BTreeSet<String>>,
    /// The present type of each reply that a renamed step has had.
    renamed_replies: Arc<BTreeMap<String, String>>,
    /// The documents in its database, which include its other versions.
    stored: Arc<[Self]>,
    /// The fields whose defaults a waiver declares right for its sagas.
    waived: BTreeSet<String>,
    /// Whether some release has kept its own functions beside a higher version's, which may thus mean something else.
    has_kept_functions: bool,
    /// Whether it was stored before release 0.6.0. Such releases did not check that a later version's functions are
    /// safe for this version's sagas.
    is_unguarded: bool,
    /// Whether a coordinator of a release before 0.7.0 may run beside this one. It would not continue a loop.
    has_earlier_coordinator: bool,
}

impl Document {
    /// Parses a document. An error names the line, the column and the key.
    pub fn parse(text: &str) -> Result<Self, String> {
        check_size(text, "")?;
        Self::from_node(&Node::root(text)?)
    }

    /// Parses a document, or those under `sagas` in a declaration, the file in which a service describes itself.
    pub fn parse_all(text: &str) -> Result<Vec<Self>, String> {
        let root = Node::root(text)?;
        let members = root.members()?;
        match members.get("sagas") {
            Some(sagas) => {
                let states = members.get("saga_states").and_then(|states| serde_json::from_str(states.raw.get()).ok());
                let states: serde_json::Value = states.unwrap_or_default();
                let mut documents = sagas.list(|saga| {
                    let document = Self::from_node(&saga.with_depth_reset())?;
                    let name = document.name();
                    let version = document.version();
                    let options = Some(Options::parse(members.get("saga_options"), name, version)?);
                    let schema = states[name][version.to_string()].clone();
                    Ok(Self { options, ..document }
                        .with_real_undos(undos::listed_in(&schema))
                        .with_state_schema(schema))
                })?;
                if let Some(answers) = members.get("answers") {
                    effects::describe(&mut documents, answers);
                }
                Ok(documents)
            }
            // a declaration without sagas
            None if members.contains_key("service") && !members.contains_key("saga") => Ok(Vec::new()),
            None => Ok(vec![Self::from_node(&root)?]),
        }
    }

    fn from_node(node: &Node<'_>) -> Result<Self, String> {
        check_size(node.raw.get(), "")?;
        let model = parse::model(node)?;
        let canonical = serde_json::to_string(&model).map_err(|error| error.to_string())?;
        check_size(&canonical, " with its lists of fields expanded")?;
        Ok(Self {
            model: Arc::new(model),
            canonical: canonical.into(),
            default_topics: BTreeMap::new(),
            options: None,
            state_schema: Arc::default(),
            members: Arc::default(),
            real_undos: None,
            later_undos: Arc::default(),
            renamed_replies: Arc::default(),
            stored: Arc::default(),
            waived: BTreeSet::new(),
            has_kept_functions: false,
            is_unguarded: false,
            has_earlier_coordinator: false,
        })
    }

    pub fn name(&self) -> &str {
        &self.model.saga
    }

    pub fn version(&self) -> u32 {
        self.model.version
    }

    /// The state's field that holds the business key.
    pub fn key(&self) -> &str {
        &self.model.key
    }

    /// A form that is independent of whitespace, key order, escapes, units, shorthands and stated defaults.
    pub fn canonical(&self) -> String {
        self.canonical.to_string()
    }

    /// The text by which two documents count as the same version. It is the canonical form with the constants of each
    /// `in` sorted, because libraries often take those from an unordered set. The stored form keeps their order,
    /// because release 0.4.0 compares it.
    ///
    /// The SQL function `canonical_saga` follows this definition.
    pub fn comparable(&self) -> String {
        let sorted = Node::root(&self.canonical).and_then(|root| parse::model(&root)).ok().and_then(|mut model| {
            let steps = model.stages.iter_mut().flat_map(|stage| &mut stage.0);
            let requests = steps.flat_map(|step| [&mut step.request].into_iter().chain(&mut step.undo));
            requests.filter_map(|request| request.when.as_mut()).for_each(Condition::sort_choices);
            serde_json::to_string(&model).ok()
        });
        sorted.unwrap_or_else(|| self.canonical())
    }

    /// The mistakes that can be found without running it.
    pub fn problems(&self) -> Vec<String> {
        let mut problems = check::definition(&self.saga());
        problems.extend(check::declarations(&self.model));
        problems.extend(flow::unset_reads(&self.model));
        let mut seen = HashSet::new();
        problems.retain(|problem| seen.insert(problem.clone()));
        problems
    }

    pub fn saga(&self) -> Saga<State> {
        compile::saga(self, None)
    }

    /// Whether a function runs for each element of a list.
    pub fn has_loop(&self) -> bool {
        self.model.steps().any(Step::is_loop)
    }

    /// The names of the steps that are loops.
    pub fn loops(&self) -> impl Iterator<Item = &str> {
        self.model.steps().filter(|step| step.is_loop()).map(|step| step.name.as_str())
    }

    /// Whether a loop's undo needs its element after the list has changed. Releases before 0.7.0 would read the changed list.
    pub fn keeps_elements(&self) -> bool {
        self.model.placed_steps().any(|step| compile::keeps_elements(&self.model, step))
    }

    /// Makes its [`saga`](Self::saga) begin no loop, but send all parts at once, as releases before 0.7.0 do.
    pub fn beside_earlier_coordinator(self) -> Self {
        Self { has_earlier_coordinator: true, ..self }
    }

    /// The saga for the laws, the rules that `malote saga check` tests under simulated failures. They expect a
    /// compensation to be retried, and simulate every attempt, so here each command has exactly two.
    pub fn saga_for_laws(&self) -> Saga<State> {
        compile::saga(self, Some(Policy::default().attempts(2)))
    }
}

impl PartialEq for Document {
    fn eq(&self, other: &Self) -> bool {
        self.canonical == other.canonical || self.comparable() == other.comparable()
    }
}

impl Eq for Document {}

fn check_size(text: &str, form: &str) -> Result<(), String> {
    match text.len() {
        ..=MAX_BYTES => Ok(()),
        size => Err(format!("the document has {size} bytes{form}; the limit is {} KiB", MAX_BYTES >> 10)),
    }
}

/// `; did you mean "…"?`, if one of `known` is close to `name`.
fn suggestion<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let near = known.into_iter().filter(|other| other.len() <= 64 && other.len().abs_diff(name.len()) <= 2);
    let (distance, closest) = near.take(200).map(|other| (strsim::osa_distance(name, other), other)).min()?;
    let is_close = distance <= 2 && distance * 2 < name.len();
    if is_close { Some(format!("; did you mean {closest:?}?")) } else { None }
}
