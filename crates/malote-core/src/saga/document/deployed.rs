//! Decides whether the functions of one release of a service may run for an instance of some version.

use super::{
    Document, Hazard, State,
    calls::{CONDITION_FIELD, Call, Renames, are_same},
    hazards::Pair,
    json::{self, Json},
    members::field_of,
    model::Step,
    node::Node,
    path::Scope,
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// What a service's declaration says about a version, besides its document.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Options {
    /// Whether the service keeps this version's functions for its instances.
    pub own_functions: bool,
    pub renamed: Renames,
}

impl Options {
    /// Reads those of a version from the member `saga_options`.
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
    /// The sagas and fields whose defaults are right for older instances.
    waivers: BTreeSet<(String, String)>,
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
    pub fn new(documents: &[Document], waivers: impl IntoIterator<Item = (String, String)>) -> Self {
        let has_functions = |it: &&Document| it.options.is_some() && it.model.calls().next().is_some();
        let mut documents = Vec::from_iter(documents.iter().filter(has_functions).cloned());
        documents.sort_by_key(|document| std::cmp::Reverse(document.version()));
        Self { documents, waivers: waivers.into_iter().collect() }
    }

    /// The highest version of each saga.
    pub fn versions(&self) -> BTreeMap<&str, u32> {
        self.documents.iter().rev().map(|document| (document.name(), document.version())).collect()
    }

    /// The documents of those versions.
    pub fn highest_versions(&self) -> impl Iterator<Item = &Document> {
        self.documents.iter().filter(|document| self.highest(document.name()) == Some(document.version()))
    }

    pub fn highest(&self, saga: &str) -> Option<u32> {
        self.of(saga).next().map(Document::version)
    }

    /// The saga whose end function this type calls.
    pub fn ended_by(&self, kind: &str) -> Option<&str> {
        self.documents.iter().find(|document| document.end_function() == Some(kind)).map(Document::name)
    }

    /// Whether a version's own functions run.
    fn has(&self, saga: &str, version: u32) -> bool {
        let is_kept = |it: &Document| it.version() == version && it.has_own_functions();
        self.highest(saga) == Some(version) || self.of(saga).any(is_kept)
    }

    /// Judges a message of this type from an instance of `document`. `stored` has all of the service's versions.
    pub fn fit(&self, document: &Document, kind: &str, stored: &[Document]) -> Fit {
        let Some(call) = document.model.call(kind) else { return Fit::Safe };
        if self.is_behind(document) {
            let is_same = |(lower, own): (&Document, Call<'_>)| {
                let (members, own_members) = (&document.members, &lower.members);
                let mut different = members.missing_in(own_members).chain(own_members.missing_in(members));
                let used = BTreeSet::from_iter(call.reads().into_iter().chain(call.changes()));
                let (old, new) = ((&*document.model, call), (&*lower.model, own));
                let pair = Pair { old, new, members: [members, own_members], renames: lower.renames(), between: &[] };
                are_same(own.inputs, call.inputs)
                    && !pair.has_other_entry()
                    && are_same(&own.results, &call.results)
                    && !different.any(|member| used.contains(field_of(member)))
            };
            return Fit::Ahead {
                is_compatible: document.is_unguarded || self.answer(document, call).is_some_and(is_same),
            };
        }
        let is_waived = |hazard: &Hazard| self.waivers.contains(&(document.name().to_owned(), hazard.field.clone()));
        let mut hazards = self.hazards(document, stored).into_iter();
        let hazard = hazards.find(|hazard| hazard.forbids(call) && !hazard.is_tolerated && !is_waived(hazard));
        hazard.map_or(Fit::Safe, Fit::Unsafe)
    }

    /// The hazards for the instances of a lower version, including the waived ones.
    pub fn hazards(&self, document: &Document, stored: &[Document]) -> Vec<Hazard> {
        let mut all = Vec::new();
        for call in document.model.calls().filter(|_| !self.is_behind(document)) {
            let Some((today, own)) = self.answer(document, call) else {
                all.extend(self.own_hazards(document, call));
                continue;
            };
            let (old, new) = ((&*document.model, call), (&*today.model, own));
            let is_tolerated = have_run_together(document, today, stored);
            let is_between = |it: &&Document| {
                it.name() == today.name() && (document.version() + 1..today.version()).contains(&it.version())
            };
            let between = &Vec::from_iter(stored.iter().filter(is_between));
            let members = [&*document.members, &*today.members];
            for mut hazard in (Pair { old, new, members, renames: today.renames(), between }).hazards() {
                hazard.is_tolerated = is_tolerated;
                all.push(hazard);
            }
        }
        all
    }

    /// A kept version may share a nested type with the highest one, and so have changed with it.
    fn own_hazards(&self, document: &Document, call: Call<'_>) -> Vec<Hazard> {
        let kept = self.of(document.name()).skip(1).find(|it| it.version() == document.version());
        let hazards = kept.map(|kept| {
            let (own, members) = ((&*document.model, call), [&*document.members, &*kept.members]);
            Pair { old: own, new: own, members, renames: kept.renames(), between: &[] }.of_members().collect()
        });
        hazards.unwrap_or_default()
    }

    /// What may be harmless, or could not be compared. Hazards have named the fields `reported`.
    pub fn warnings(&self, document: &Document, reported: &BTreeSet<String>) -> Vec<String> {
        let declared = self.of(document.name()).flat_map(|today| document.members.undescribed(&today.members));
        let unknown = BTreeSet::from_iter(declared.filter(|field| document.model.state.contains_key(*field)));
        let describe =
            |field| format!("the fields within `{field}` are not compared, because this version has stored none");
        let differences = self.differences(document, reported).into_iter().chain(self.outdated_waits(document));
        differences.chain(unknown.into_iter().map(describe)).collect()
    }

    /// Today's code sends the signals of every version, and may have renamed a field that an older wait reads.
    fn outdated_waits(&self, document: &Document) -> Vec<String> {
        let Some(today) = self.of(document.name()).next() else { return Vec::new() };
        let is_wait = |step: &&Step| step.request.command().is_none();
        let describe = |old: &Step| {
            let signal = old.request.subject()?;
            let new = today.model.steps().filter(is_wait).filter(|new| new.request.subject() == Some(signal));
            let (paths, old_paths) =
                (BTreeSet::from_iter(new.flat_map(|new| new.request.reply_paths())), old.request.reply_paths());
            let of_paths =
                old_paths.difference(&paths).zip(paths.difference(&old_paths)).map(|(old, new)| (&**old, &**new));
            let is_set = |member: &&str| old.writes(field_of(member));
            let (old_members, members) = (&document.members, &today.members);
            let of_members =
                old_members.missing_in(members).filter(is_set).zip(members.missing_in(old_members).filter(is_set));
            let (removed, added) = of_paths.chain(of_members).next()?;
            Some(format!(
                "they read `{removed}` from the signal {signal}, and version {} reads `{added}`; keep sending both",
                today.version()
            ))
        };
        document.model.steps().filter(is_wait).filter_map(describe).collect()
    }

    /// From the highest version, unless a version's own functions run.
    fn differences(&self, document: &Document, reported: &BTreeSet<String>) -> Vec<String> {
        let is_newer = |it: &&Document| it.version() > document.version() && !self.has(it.name(), document.version());
        let Some(today) = self.of(document.name()).next().filter(is_newer) else { return Vec::new() };
        let (old, new) = (&*document.model, &*today.model);
        let predecessor = |step| old.predecessor(new, step, today.renames()).map(|(_, own)| &own.name);
        let added =
            new.steps().filter(|step| predecessor(step).is_none() && !reported.iter().any(|it| step.writes(it)));
        let added = added.map(|step| format!("the new step {:?}", step.name));
        let end =
            today.end_function().filter(|_| document.end_function().is_none()).map(|_| "the new end function".into());
        let added = added.chain(end).map(|what| format!("they will not run {what}, unless you upgrade them"));
        let kept = BTreeSet::from_iter(new.steps().filter_map(predecessor));
        let removed = old.steps().filter(|step| !kept.contains(&step.name)).filter_map(|step| {
            let field = new.calls().flat_map(Call::reads).find(|field| step.writes(field))?;
            Some(format!(
                "they still run the removed step {:?}, which changes `{field}` for today's functions",
                step.name
            ))
        });
        let conditions = new.steps().filter_map(|step| {
            let (_, own) = old.find(predecessor(step)?).filter(|_| step.is_function())?;
            let is_reported = reported.contains(&format!("{CONDITION_FIELD}{}", step.name));
            let differs = !are_same(&own.request.when, &step.request.when) && own.name == step.name && !is_reported;
            differs.then(|| {
                format!(
                    "they run today's function of {:?} under their own condition, unless you upgrade them",
                    step.name
                )
            })
        });
        added.chain(removed).chain(conditions).collect()
    }

    /// Adds the defaults of the inputs that a message for an instance of `document` lacks, because an earlier version has sent it. So all
    /// functions get the same, whatever their input types say.
    pub fn with_defaults(
        &self,
        document: &Document,
        kind: &str,
        payload: &[u8],
        stored: &[Document],
    ) -> Option<Vec<u8>> {
        let call = document.model.call(kind)?;
        let (today, own) = match self.answer(document, call) {
            Some((today, _)) if have_run_together(document, today, stored) => return None,
            answer => answer.unwrap_or((document, call)),
        };
        let defaults = State::new(&json::encode(&today.model.defaults).ok()?);
        let mut members: BTreeMap<String, Json> = serde_json::from_slice(payload).ok()?;
        let count = members.len();
        for name in own.inputs.0.keys() {
            let input = own.inputs.select(|other, _| other == name && !members.contains_key(name));
            let values = input.evaluate(Scope::of(&defaults)).into_iter().flatten();
            let values = values.filter(|(_, value)| json::is_set(value)).map(|(name, value)| (name.to_owned(), value));
            members.extend(values);
        }
        (members.len() > count).then(|| json::encode(&members).ok()).flatten().map(|json| json.get().into())
    }

    fn of(&self, saga: &str) -> impl Iterator<Item = &Document> {
        self.documents.iter().filter(move |document| document.name() == saga)
    }

    fn is_behind(&self, document: &Document) -> bool {
        self.highest(document.name()).is_some_and(|highest| highest < document.version())
    }

    /// The other version whose function the libraries run for a call. `None` if that is its own, or there is none.
    fn answer(&self, document: &Document, call: Call<'_>) -> Option<(&Document, Call<'_>)> {
        let answers = |today: &'_ Document| today.model.successor(call, today.renames()).is_some();
        let today = self.documents.iter().filter(|it| it.name() == document.name()).find(|today| answers(today))?;
        let is_own = today.version() == document.version() || self.has(document.name(), document.version());
        Some((today, today.model.successor(call, today.renames()).filter(|_| !is_own)?))
    }
}

fn have_run_together(document: &Document, today: &Document, stored: &[Document]) -> bool {
    let is_today = |it: &Document| it.name() == today.name() && it.version() == today.version();
    document.is_unguarded && stored.iter().any(|it| is_today(it) && it.is_unguarded)
}

impl Document {
    /// `None` unless it is from a service's declaration.
    pub fn options(&self) -> Option<&Options> {
        self.options.as_ref()
    }

    /// Takes the options of its declared copy.
    pub fn declared_as(self, declared: &Self) -> Self {
        Self { options: declared.options.clone(), ..self }
    }

    /// Marks it as stored by a release before 0.6.0, which ran any version's functions for any other.
    pub fn stored_unguarded(self, is_unguarded: bool) -> Self {
        Self { is_unguarded, ..self }
    }

    /// The types of the messages that call its functions.
    pub fn function_types(&self) -> impl Iterator<Item = &str> {
        self.model.calls().map(|call| call.kind)
    }

    pub(super) fn has_own_functions(&self) -> bool {
        self.options.as_ref().is_some_and(|options| options.own_functions)
    }

    fn renames(&self) -> &Renames {
        const NONE: &Renames = &Renames::new();
        self.options.as_ref().map_or(NONE, |options| &options.renamed)
    }
}
