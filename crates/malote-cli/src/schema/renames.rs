//! Tells renamed fields from the fields that only one side has.
//!
//! A consumer may ignore fields, and may have optional fields that nobody writes yet. A renamed optional field looks like
//! one of each: the payload is read, and the value is lost.

use super::{
    Problem,
    past::Past,
    shape::{Key, Kind, Role, TooComplex},
    text,
    trail::{Finding, Place, Unmatched},
};
use std::{collections::HashSet, rc::Rc};

/// How many pairs of fields are considered.
const MAX_PAIRS: usize = 250_000;
/// Names are similar below this Jaro-Winkler distance, in thousandths.
const SIMILAR: usize = 150;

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
pub fn resolve<'a>(mut findings: Vec<Finding<'a>>, past: &Past) -> Result<Vec<Finding<'a>>, TooComplex> {
    let (mut ignored, unwritten) = (unmatched(&findings, Role::Writer), unmatched(&findings, Role::Reader));
    if ignored.len() * unwritten.len() > MAX_PAIRS {
        return Err(TooComplex);
    }
    let mut dropped: HashSet<_> = ignored.iter().map(|field| field.index).collect();
    let (mut pairs, mut formerly_written) = (Vec::new(), Vec::new());
    for read in unwritten {
        let ranked = ignored.iter().enumerate().filter_map(|(at, written)| Some((rank(written, &read, past)?, at)));
        if let Some((_, at)) = ranked.min() {
            let written = ignored.remove(at);
            let sibling = (written.object == read.object).then(|| written.name.to_owned());
            pairs.push((written.index, sibling, read.index, read.path));
        } else if !read.facts.is_required && past.ever(|then| then.matched.contains(&read.path)) {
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
fn rank(written: &Field<'_>, read: &Field<'_>, past: &Past) -> Option<(u8, usize)> {
    let (from, to) = (&written.path, &read.path);
    let is_sibling = written.object == read.object;
    if is_sibling && written.letters == read.letters {
        return Some((0, 0));
    }
    // they are two fields if the consumer had both, or if it never read the one and a producer had both
    let was_read = past.ever(|then| then.matched.contains(from));
    let mut all = past.meetings.iter().chain(&past.writers);
    if past.ever(|then| then.is_read(from) && then.is_read(to))
        || (!was_read && all.any(|it| it.is_written(from) && it.is_written(to)))
    {
        return None;
    }
    let distance = || (1000.0 * (1.0 - strsim::jaro_winkler(&written.letters, &read.letters))) as usize;
    // the consumer ignored the one before it had the other; with similar names, it has begun to read it with a typo
    if past.ever(|then| then.ignored.contains(from) && !then.is_read(to)) && distance() >= SIMILAR {
        return None;
    }
    if is_sibling && written.facts.kinds.intersection(&read.facts.kinds).any(|kind| *kind != Kind::Null) {
        // a field keeps its type when it is renamed, so one that always has a value is not read as nullable
        let has_value = written.facts.is_required && !written.facts.kinds.contains(&Kind::Null);
        let is_alike = !has_value || !read.facts.kinds.contains(&Kind::Null);
        let is_new = past.ever(|then| !(then.ignored.contains(from) && then.unwritten.contains(to)));
        if is_alike || is_new || distance() < SIMILAR {
            return Some((if is_alike { 1 } else { 2 }, distance()));
        }
    }
    // one stopped being delivered when the other appeared, whatever their types and places
    let was_delivered = past.ever(|then| then.matched.contains(from) || then.matched.contains(to));
    let was_alone = past.ever(|then| then.ignored.contains(from) != then.unwritten.contains(to));
    (was_delivered && !was_alone).then(|| (3, distance()))
}
