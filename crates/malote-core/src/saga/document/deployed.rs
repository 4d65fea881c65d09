//! Decides whether one release of a service may run its function for a saga of some version.
//!
//! Suppose that a release has version 2 of an order saga, and gets the command "charge". For an order of version 1,
//! today's function runs, unless `hazards.rs` finds that it would get a wrong value. The author can then keep the old
//! functions (`own_functions`), or declare the value right (a waiver). For an order of version 3, which a rolling
//! deployment has started elsewhere, the newer release should run it.
//!
//! A *call* is a message that runs a function. `document` is always the saga's version, `today` a version that this
//! release has, and `stored` all of the service's versions in the database. A version's *members* are the nested fields
//! of its state, such as `address.zip`.
//!
//! A version is *unguarded* if malote stored it before release 0.6.0, which had no such check. A hazard between two
//! such versions is *tolerated*, because those sagas already run with today's functions.

use super::{
    Document, Hazard,
    calls::{Call, Renames, Role, are_same},
    defaults::missing_input,
    hazards::{Pair, Side},
    json::{self, Json},
    members::field_of,
    node::Node,
    path::Path,
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// What a service's declaration says about a version, besides its document.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Options {
    /// Whether the service keeps this version's functions for its instances.
    pub own_functions: bool,
    /// The new name of each renamed step.
    pub renamed: Renames,
}

impl Options {
    /// Reads one version's options. `all` is the declaration's `saga_options`, which has an entry for each saga.
    pub(super) fn parse(all: Option<&Node<'_>>, saga: &str, version: u32) -> Result<Self, String> {
        let sagas = all.map(Node::members).transpose()?.unwrap_or_default();
        let Some(node) = sagas.get(saga) else { return Ok(Self::default()) };
        let object = node.object(&["own_functions", "renamed"])?;
        let kept: Vec<u32> = object.or_default("own_functions", |versions| versions.list(Node::positive))?;
        let renamed = object.or_default("renamed", |names| names.map(Node::text))?;
        Ok(Self { own_functions: kept.contains(&version), renamed })
    }
}

/// The sagas whose functions a release has.
#[derive(Clone, Default)]
pub struct Deployed {
    /// The highest version first.
    documents: Vec<Document>,
    waivers: Vec<Waiver>,
}

/// An author's statement that a field's default is right for older sagas.
#[derive(Clone, Debug)]
pub struct Waiver {
    pub saga: String,
    pub field: String,
    /// The versions of those sagas. If it names none, it applies to all.
    pub versions: Vec<u32>,
}

impl Waiver {
    pub(super) fn covers(&self, document: &Document) -> bool {
        self.saga == document.name() && (self.versions.is_empty() || self.versions.contains(&document.version()))
    }
}

/// Whether a release may run its function for a message.
#[derive(Clone, Debug)]
pub enum Fit {
    Safe,
    Unsafe(Hazard),
    /// The message is of a higher version, which another release should run.
    Ahead {
        /// Whether this release's function can stand in if there is none.
        is_compatible: bool,
    },
}

impl Deployed {
    /// Only a declaration tells which functions the application has, so documents from other files are left out.
    pub fn new(documents: &[Document], waivers: impl IntoIterator<Item = Waiver>) -> Self {
        let has_functions =
            |document: &&Document| document.options.is_some() && document.model.calls().next().is_some();
        let mut documents = Vec::from_iter(documents.iter().filter(has_functions).cloned());
        documents.sort_by_key(|document| std::cmp::Reverse(document.version()));
        Self { documents, waivers: waivers.into_iter().collect() }
    }

    /// A release that had only this stored version, and no waiver.
    pub(super) fn only(document: &Document) -> Self {
        Self { documents: vec![document.clone()], waivers: Vec::new() }
    }

    /// The highest version of each saga.
    pub fn versions(&self) -> BTreeMap<&str, u32> {
        // the lowest first, so that each higher version overwrites its saga's entry
        self.documents.iter().rev().map(|document| (document.name(), document.version())).collect()
    }

    /// The document of each saga's highest version.
    pub fn highest_versions(&self) -> impl Iterator<Item = &Document> {
        self.documents.iter().filter(|document| self.highest(document.name()) == Some(document.version()))
    }

    pub fn highest(&self, saga: &str) -> Option<u32> {
        self.versions_of(saga).next().map(Document::version)
    }

    /// The saga that sends this type of message when it ends, to call a function of its own service.
    pub fn ended_by(&self, kind: &str) -> Option<&str> {
        self.documents.iter().find(|document| document.end_function() == Some(kind)).map(Document::name)
    }

    /// Whether a version's own functions run: it is the highest, or the release has kept them.
    pub(super) fn runs_own_functions(&self, document: &Document) -> bool {
        let is_kept = |declared: &Document| declared.version() == document.version() && declared.has_own_functions();
        self.highest(document.name()) == Some(document.version()) || self.versions_of(document.name()).any(is_kept)
    }

    /// Judges a message of this type from an instance of `document`.
    pub fn fit(&self, document: &Document, kind: &str, stored: &[Document]) -> Fit {
        let Some(call) = document.model.call(kind) else { return Fit::Safe };
        if self.is_behind(document) {
            return Fit::Ahead { is_compatible: document.is_unguarded || self.can_stand_in(document, call, stored) };
        }
        for hazard in self.hazards(document, stored) {
            if hazard.forbids(call) && !hazard.is_tolerated && !self.is_waived(document, &hazard) {
                return Fit::Unsafe(hazard);
            }
        }
        Fit::Safe
    }

    /// A field for which only a waiver without versions lets this call run. It may have been written for another change.
    pub fn waived_for_any_version(&self, document: &Document, kind: &str, stored: &[Document]) -> Option<String> {
        let call = document.model.call(kind)?;
        let mut hazards = self.hazards(document, stored).into_iter();
        let waived = hazards.find(|hazard| {
            let is_unnamed = self.waivers_of(document, &hazard.field).all(|waiver| waiver.versions.is_empty());
            hazard.forbids(call) && !hazard.is_tolerated && self.is_waived(document, hazard) && is_unnamed
        })?;
        Some(waived.field)
    }

    fn is_waived(&self, document: &Document, hazard: &Hazard) -> bool {
        self.waives(document, &hazard.field)
    }

    pub(super) fn waives(&self, document: &Document, field: &str) -> bool {
        self.waivers_of(document, field).next().is_some()
    }

    fn waivers_of(&self, document: &Document, field: &str) -> impl Iterator<Item = &Waiver> {
        self.waivers.iter().filter(move |waiver| waiver.covers(document) && waiver.field == field)
    }

    /// Whether this release's function returns exactly what a higher version's call does, and gets all that it takes.
    /// The call may pass further fields if this release's state lacks them, as for a function that takes the whole state.
    fn can_stand_in(&self, document: &Document, call: Call<'_>, stored: &[Document]) -> bool {
        let Some((today, today_call)) = self.substitute(document, call) else { return false };
        if are_kept_apart(today, document, stored) || document.has_other_kind(call, today, today_call) {
            return false;
        }
        let is_added = |path: &&Path| path.field().is_some_and(|field| !today.model.state.contains_key(field));
        let known_inputs = call.inputs.select(|name, value| {
            today_call.inputs.0.contains_key(name) || !value.is_copy() || !value.paths().iter().all(is_added)
        });
        if !are_same(today_call.inputs, &known_inputs) || !are_same(&today_call.results, &call.results) {
            return false;
        }
        let pair = Pair {
            old: Side::new(document, call),
            new: Side::new(today, today_call),
            renames: today.renames(),
            between: &[],
        };
        // If a step sets an added field, the work may be divided differently: this function would do part of it again.
        let mut ignored = call.reads().into_iter().filter(|field| !today.model.state.contains_key(*field));
        let is_set_before = |field: &str| {
            document.model.placed_steps().any(|(stage, step)| match call.role {
                _ if call.gets_result_of((stage, step)) && step.writes(field) => true,
                Role::Step(_) => false,
                Role::Undo(_) | Role::End => {
                    document.model.undos_may_get((stage, step), field) || step.undo_writes(field)
                }
            })
        };
        if ignored.any(is_set_before) {
            return false;
        }
        if document.model.divided_result(call, &today.model).is_some() {
            return false;
        }
        // the step must run for the same list, after the condition and the steps that the function expects
        if pair.has_other_entry() || pair.lacks_result() {
            return false;
        }
        if pair.has_other_undo() {
            return false;
        }
        // the fields that it reads or changes must have the same members in both versions
        let used_fields = BTreeSet::from_iter(call.reads().into_iter().chain(call.changes()));
        let added = document.members.missing_in(&today.members);
        let removed = today.members.missing_in(&document.members);
        !added.chain(removed).any(|member| used_fields.contains(field_of(member)))
    }

    /// The hazards for the instances of a lower version, including the waived ones.
    pub fn hazards(&self, document: &Document, stored: &[Document]) -> Vec<Hazard> {
        if self.is_behind(document) {
            return Vec::new();
        }
        let mut hazards = Vec::new();
        for call in document.model.calls() {
            let Some((today, today_call)) = self.substitute(document, call) else {
                hazards.extend(self.kept_function_hazards(document, call));
                continue;
            };
            let is_tolerated = have_run_together(document, today, stored);
            let between = versions_between(document, today, stored);
            let pair = Pair {
                old: Side::new(document, call),
                new: Side::new(today, today_call),
                renames: today.renames(),
                between: &between,
            };
            for mut hazard in pair.hazards() {
                hazard.is_tolerated = is_tolerated;
                hazards.push(hazard);
            }
        }
        hazards
    }

    /// The hazards of a version whose own functions the release has kept. Those may share a nested type with the
    /// highest version, and so have changed with it. So the nested fields (members) that were stored for the version
    /// are compared with those that the release now declares for it.
    fn kept_function_hazards(&self, document: &Document, call: Call<'_>) -> Vec<Hazard> {
        let mut lower_versions = self.versions_of(document.name()).skip(1);
        let Some(kept) = lower_versions.find(|lower| lower.version() == document.version()) else { return Vec::new() };
        let old = Side::new(document, call);
        let new = Side { members: &kept.members, ..old };
        Pair { old, new, renames: kept.renames(), between: &[] }.member_hazards()
    }

    /// Adds the defaults of the inputs that a message lacks because an earlier version has sent it. Every function then
    /// gets the document's defaults, whichever its own input type has. `None` if there is nothing to add.
    pub fn with_defaults(
        &self,
        document: &Document,
        kind: &str,
        payload: &[u8],
        stored: &[Document],
    ) -> Option<Vec<u8>> {
        let call = document.model.call(kind)?;
        let answering = match self.substitute(document, call) {
            // these sagas have always got the function's own defaults, and go on doing so
            Some((today, _)) if have_run_together(document, today, stored) => return None,
            Some(substitute) => substitute,
            None => (document, call),
        };
        let mut inputs: BTreeMap<String, Json> = serde_json::from_slice(payload).ok()?;
        let sent_count = inputs.len();
        for name in answering.1.inputs.0.keys() {
            if !inputs.contains_key(name)
                && let Some(value) = missing_input((document, call), answering, name)
            {
                inputs.insert(name.clone(), value);
            }
        }
        if inputs.len() == sent_count {
            return None;
        }
        Some(json::encode(&inputs).ok()?.get().into())
    }

    /// The highest first.
    pub(super) fn versions_of(&self, saga: &str) -> impl Iterator<Item = &Document> {
        self.documents.iter().filter(move |document| document.name() == saga)
    }

    /// Whether this release has only lower versions.
    fn is_behind(&self, document: &Document) -> bool {
        self.highest(document.name()).is_some_and(|highest| highest < document.version())
    }

    /// The declared version and the call whose function answers a call, whether it is the saga's own or a substitute.
    pub(super) fn answering<'d>(&'d self, document: &Document, call: Call<'d>) -> Option<(&'d Document, Call<'d>)> {
        let own = || self.versions_of(document.name()).find(|declared| declared.version() == document.version());
        self.substitute(document, call).or_else(|| Some((own()?, call)))
    }

    /// The function of another version that the client libraries run for a call: that of the highest version which has
    /// the call, under the same name or a new one. `None` if the saga's own version runs it, or no version has it.
    pub(super) fn substitute(&self, document: &Document, call: Call<'_>) -> Option<(&Document, Call<'_>)> {
        if self.runs_own_functions(document) {
            return None;
        }
        for today in self.documents.iter().filter(|today| today.name() == document.name()) {
            let Some(today_call) = today.model.successor(call, today.renames()) else { continue };
            if today.version() == document.version() {
                return None;
            }
            return Some((today, today_call));
        }
        None
    }
}

pub(super) fn versions_between<'d>(document: &Document, today: &Document, stored: &'d [Document]) -> Vec<&'d Document> {
    let versions = document.version() + 1..today.version();
    stored.iter().filter(|other| other.name() == today.name() && versions.contains(&other.version())).collect()
}

/// Whether the author has kept a version's own functions between these two, as when a field's meaning has changed.
fn are_kept_apart(lower: &Document, higher: &Document, stored: &[Document]) -> bool {
    let versions = lower.version()..higher.version();
    stored.iter().any(|it| it.name() == lower.name() && versions.contains(&it.version()) && it.has_kept_functions)
}

/// If both are unguarded, today's functions have already run for the older version's sagas.
fn have_run_together(document: &Document, today: &Document, stored: &[Document]) -> bool {
    let is_today = |other: &Document| other.name() == today.name() && other.version() == today.version();
    document.is_unguarded && stored.iter().any(|other| is_today(other) && other.is_unguarded)
}

impl Document {
    /// `None` unless it is from a service's declaration.
    pub fn options(&self) -> Option<&Options> {
        self.options.as_ref()
    }

    /// Gives this document the options that the service's declaration has for the same version.
    pub fn declared_as(self, declared: &Self) -> Self {
        Self { options: declared.options.clone(), ..self }
    }

    /// Marks it as stored by a release before 0.6.0, which ran any version's functions for any other.
    pub fn stored_unguarded(self, is_unguarded: bool) -> Self {
        Self { is_unguarded, ..self }
    }

    /// Marks it as a version whose own functions some release has kept beside a higher version's.
    pub fn with_kept_functions(self, has_kept_functions: bool) -> Self {
        Self { has_kept_functions, ..self }
    }

    /// The types of the messages that call its functions.
    pub fn function_types(&self) -> impl Iterator<Item = &str> {
        self.model.calls().map(|call| call.kind)
    }

    pub(super) fn has_own_functions(&self) -> bool {
        self.options.as_ref().is_some_and(|options| options.own_functions)
    }

    pub(super) fn renames(&self) -> &Renames {
        const NONE: &Renames = &Renames::new();
        self.options.as_ref().map_or(NONE, |options| &options.renamed)
    }
}
