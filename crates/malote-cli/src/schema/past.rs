//! What other versions of an event's schemas say about its fields and variants.

use super::{
    History, Problem, Schema,
    compare::Walk,
    shape::{Key, Kind, Node, Role, Shape, Side, TooComplex, identity},
    text,
    trail::{Evidence, Finding, Place},
};
use serde_json::Value;
use std::collections::{BTreeSet, HashSet};

/// A field's path, and one of its listed values.
pub type Variant = (String, String);

/// How one reader met one writer.
pub struct Meeting {
    /// The paths of the fields that both have, that only the writer has, and that only the reader has.
    pub matched: HashSet<String>,
    pub ignored: HashSet<String>,
    pub unwritten: HashSet<String>,
    /// The writer's variants that the reader knows, and those that it takes for its catch-all.
    known: HashSet<Variant>,
    caught: HashSet<Variant>,
}

impl Meeting {
    fn of(writer: &Schema, reader: &Schema, fields: &BTreeSet<String>) -> Option<Self> {
        let mut walk = Walk::new(&writer.as_writer.root, &reader.as_reader.root);
        let findings = walk.run().ok()?;
        walk.record_skipped(fields).ok()?;
        let paths = |side| {
            let of_side =
                findings.iter().filter(|finding| finding.unmatched.as_ref().is_some_and(|it| it.side == side));
            of_side.map(Finding::field).collect()
        };
        let caught: HashSet<_> = findings.iter().filter_map(caught).collect();
        let known = &walk.variants - &caught;
        Some(Self {
            ignored: paths(Role::Writer),
            unwritten: paths(Role::Reader),
            matched: walk.matched,
            known,
            caught,
        })
    }

    pub fn is_written(&self, field: &str) -> bool {
        self.matched.contains(field) || self.ignored.contains(field)
    }

    pub fn is_read(&self, field: &str) -> bool {
        self.matched.contains(field) || self.unwritten.contains(field)
    }
}

impl Walk<'_> {
    /// Adds to `matched` and `variants` what the skipped schemas have on the way to these fields.
    fn record_skipped(&mut self, fields: &BTreeSet<String>) -> Result<(), TooComplex> {
        let (side, mut seen) = (Side::new(self.writer.root, Role::Writer), HashSet::new());
        while let Some((path, node)) = self.skipped.pop() {
            let is_relevant = fields.range(path.clone()..).next().is_some_and(|field| field.starts_with(&path));
            if !is_relevant || node.is_empty() || !seen.insert((path.clone(), identity(&node))) {
                continue;
            }
            for shape in side.shapes(&node)?.iter() {
                let values = shape.values().unwrap_or_default().iter().filter_map(Value::as_str);
                self.variants.extend(values.map(|value| (path.clone(), value.to_owned())));
                for (place, member) in members(shape) {
                    let path = text::child(&path, place);
                    if matches!(place, Place::Field(Key::Name(_))) && !side.shapes(&member)?.is_empty() {
                        self.matched.insert(path.clone());
                    }
                    self.skipped.push((path, member));
                }
            }
        }
        Ok(())
    }
}

fn members<'a>(shape: &Shape<'a>) -> Vec<(Place<'a>, Node<'a>)> {
    match shape.kind {
        Kind::Object => {
            let matching = shape.patterns().into_iter().map(|(pattern, _)| Key::Matching(pattern));
            let keys = shape.names().into_iter().map(Key::Name).chain(matching).chain([Key::Other]);
            keys.map(|key| (Place::Field(key), shape.field(key))).collect()
        }
        Kind::Array => {
            let place = |index| if index < shape.prefix() { Place::Position(index) } else { Place::Items(index) };
            (0..=shape.prefix()).map(|index| (place(index), shape.item(index))).collect()
        }
        _ => Vec::new(),
    }
}

fn caught(finding: &Finding<'_>) -> Option<Variant> {
    match (&finding.problem, &finding.evidence) {
        (Problem::CatchAll { .. }, Evidence::Values(values)) => {
            Some((finding.field(), values.first()?.as_str()?.to_owned()))
        }
        _ => None,
    }
}

#[derive(Default)]
pub struct Past {
    /// Of the earlier writers with the readers of their time.
    pub meetings: Vec<Meeting>,
    /// Of all known writers with the present reader.
    pub writers: Vec<Meeting>,
}

impl Past {
    /// Walks the history only if it may change a finding.
    pub fn of(history: &History<'_>, reader: &Schema, findings: &[Finding<'_>]) -> Self {
        let is_unwritten = |finding: &Finding<'_>| finding.unmatched.as_ref().is_some_and(|it| it.side == Role::Reader);
        if !findings.iter().any(|finding| is_unwritten(finding) || caught(finding).is_some()) {
            return Self::default();
        }
        let fields = findings.iter().map(Finding::field).collect();
        Self {
            meetings: history
                .pairs
                .iter()
                .filter_map(|(writer, reader)| Meeting::of(writer, reader, &fields))
                .collect(),
            writers: history.writers.iter().filter_map(|writer| Meeting::of(writer, reader, &fields)).collect(),
        }
    }

    pub fn ever(&self, held: impl Fn(&Meeting) -> bool) -> bool {
        self.meetings.iter().any(held)
    }

    /// A variant that falls to the catch-all is lost if the reader knew it, or if it replaces one that the reader knew.
    pub fn mark_lost_variants(&self, findings: &mut [Finding<'_>], walk: &mut Walk<'_>) -> Result<(), TooComplex> {
        walk.record_skipped(&findings.iter().filter_map(caught).map(|(field, _)| field).collect())?;
        let known: HashSet<_> = self.meetings.iter().flat_map(|then| &then.known).collect();
        let with_gaps: HashSet<_> =
            known.iter().filter(|variant| !walk.variants.contains(variant)).map(|(field, _)| field).collect();
        for finding in findings {
            let Some(variant) = caught(finding).filter(|variant| !self.ever(|then| then.caught.contains(variant)))
            else {
                continue;
            };
            if known.contains(&variant) || with_gaps.contains(&variant.0) {
                finding.problem = Problem::CatchAll { is_lost: true };
            }
        }
        Ok(())
    }
}
