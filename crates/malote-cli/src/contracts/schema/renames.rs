//! Tells renamed fields from the fields that only one side has.
//!
//! A consumer may ignore fields, and may have optional fields that nobody writes yet. A renamed optional field looks like
//! one of each: the payload is read, and the value is lost.

use super::{
    Problem,
    compare::Walk,
    shape::{Key, Kind, Role, TooComplex},
    text,
    trail::{Finding, Place, Unmatched},
};
use std::{collections::HashSet, rc::Rc};

/// How many pairs of fields are considered.
const MAX_PAIRS: usize = 250_000;

/// The paths of an earlier writer's and reader's fields.
pub struct Fields {
    matched: HashSet<String>,
    ignored: HashSet<String>,
    unwritten: HashSet<String>,
}

impl Fields {
    pub fn of(mut walk: Walk<'_>) -> Option<Self> {
        let findings = walk.run().ok()?;
        let paths = |side| unmatched(&findings, side).into_iter().map(|field| field.path).collect();
        Some(Self { ignored: paths(Role::Writer), unwritten: paths(Role::Reader), matched: walk.matched })
    }
}

/// A field that only one side has.
struct Field<'f> {
    /// The index of its finding.
    index: usize,
    path: String,
    name: &'f str,
    /// The name without letter case and separators.
    letters: String,
    /// The path of its object, and the address of the writer's variant there.
    object: (String, usize),
    facts: &'f Unmatched,
}

fn unmatched<'f>(findings: &'f [Finding<'_>], side: Role) -> Vec<Field<'f>> {
    let fields = findings.iter().enumerate().filter_map(|(index, finding)| {
        let facts = finding.unmatched.as_ref().filter(|facts| facts.side == side)?;
        let (last, outer) = finding.trail.split_last()?;
        let Place::Field(Key::Name(name)) = last.to else { return None };
        let (letters, object) = (text::letters(name), (text::path(outer), Rc::as_ptr(&last.within).addr()));
        Some(Field { index, path: finding.field(), name, letters, object, facts })
    });
    fields.collect()
}

/// Reports the ignored fields that seem renamed, and drops the other ignored fields.
pub fn resolve<'a>(
    mut findings: Vec<Finding<'a>>,
    history: impl FnOnce() -> Vec<Fields>,
) -> Result<Vec<Finding<'a>>, TooComplex> {
    let (mut ignored, unwritten) = (unmatched(&findings, Role::Writer), unmatched(&findings, Role::Reader));
    let history = match ignored.len() * unwritten.len() {
        _ if unwritten.is_empty() => Vec::new(),
        ..=MAX_PAIRS => history(),
        _ => return Err(TooComplex),
    };
    let mut dropped: HashSet<_> = ignored.iter().map(|field| field.index).collect();
    let (mut pairs, mut formerly_written) = (Vec::new(), Vec::new());
    for read in unwritten {
        let ranked = ignored.iter().enumerate().filter_map(|(at, written)| Some((rank(written, &read, &history)?, at)));
        if let Some((_, at)) = ranked.min() {
            let written = ignored.remove(at);
            let sibling = (written.object == read.object).then(|| written.name.to_owned());
            pairs.push((written.index, sibling, read.index, read.path));
        } else if !read.facts.is_required && history.iter().any(|then| then.matched.contains(&read.path)) {
            formerly_written.push(read.index);
        }
    }
    for index in formerly_written {
        findings[index].why = "is optional, and the producer no longer writes it".to_owned();
        findings[index].problem = Problem::Dropped;
    }
    for (written, sibling, read, read_as) in pairs {
        if let Problem::Missing { written_as } = &mut findings[read].problem {
            *written_as = sibling;
            continue;
        }
        dropped.remove(&written);
        dropped.insert(read);
        findings[written].why =
            format!("is lost: the consumer ignores it and expects `{read_as}`, which the producer does not write");
        findings[written].problem = Problem::Renamed { read_as };
    }
    Ok(findings
        .into_iter()
        .enumerate()
        .filter(|(index, _)| !dropped.contains(index))
        .map(|(_, finding)| finding)
        .collect())
}

/// Ranks two fields as one under two names, the likeliest lowest; `None` if they seem unrelated.
fn rank(written: &Field<'_>, read: &Field<'_>, history: &[Fields]) -> Option<(u8, usize)> {
    let (from, to) = (&written.path, &read.path);
    let is_sibling = written.object == read.object;
    if is_sibling && written.letters == read.letters {
        return Some((0, 0));
    }
    let ever = |held: &dyn Fn(&Fields) -> bool| history.iter().any(held);
    // the consumer ignored the one before it had the other
    if ever(&|then| then.ignored.contains(from) && !then.unwritten.contains(to) && !then.matched.contains(to)) {
        return None;
    }
    let distance = || (1000.0 * (1.0 - strsim::jaro_winkler(&written.letters, &read.letters))) as usize;
    if is_sibling && written.facts.kinds.intersection(&read.facts.kinds).any(|kind| *kind != Kind::Null) {
        // a field keeps its type when it is renamed, so one that always has a value is not read as nullable
        let has_value = written.facts.is_required && !written.facts.kinds.contains(&Kind::Null);
        let is_alike = !has_value || !read.facts.kinds.contains(&Kind::Null);
        let is_new = ever(&|then| !(then.ignored.contains(from) && then.unwritten.contains(to)));
        if is_alike || is_new || distance() < 150 {
            return Some((if is_alike { 1 } else { 2 }, distance()));
        }
    }
    // one stopped being delivered when the other appeared, whatever their types and places
    let was_delivered = ever(&|then| then.matched.contains(from) || then.matched.contains(to));
    let was_alone = ever(&|then| then.ignored.contains(from) != then.unwritten.contains(to));
    (was_delivered && !was_alone).then(|| (3, distance()))
}
