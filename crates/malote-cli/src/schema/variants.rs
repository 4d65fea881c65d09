//! Which variants of the reader's union may take a value of the writer.

use super::{
    Problem,
    compare::Walk,
    scalar,
    shape::{Key, Kind, Role, Shape, TooComplex},
    trail::{Finding, Place, Step},
};
use serde_json::Value;
use std::{cmp::Reverse, collections::BTreeSet, rc::Rc};

impl<'a> Walk<'a> {
    /// Whether an earlier variant of the writer's own union accepts this one. That is no effect of a change, and the order of
    /// such a union does not select a variant.
    pub(super) fn is_shadowed_in_baseline(
        &mut self,
        written: &Rc<Shape<'a>>,
        earlier: &[Rc<Shape<'a>>],
    ) -> Result<bool, TooComplex> {
        let Some(baseline) = self.baseline.as_mut().filter(|_| written.kind == Kind::Object) else { return Ok(false) };
        for other in earlier.iter().filter(|other| other.kind == Kind::Object) {
            if !baseline.variant(written, other, &[])?.iter().any(Finding::is_rejection) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether two objects share a required field, and none of those tells them apart by its listed values.
    pub(super) fn has_same_tag(&self, written: &Shape<'a>, read: &Shape<'a>) -> Result<bool, TooComplex> {
        let shared = &written.required() & &read.required();
        for name in &shared {
            let (from, to) = (
                self.writer.shapes(&written.field(Key::Name(name)))?,
                self.reader.shapes(&read.field(Key::Name(name)))?,
            );
            if matches!((&*from, &*to), ([from], [to]) if have_disjoint_values(from, to) || is_excluded(from, to)) {
                return Ok(false);
            }
        }
        Ok(!shared.is_empty())
    }

    /// The tuples in which no position contradicts the writer's, or all if there are none. Tagged tuples without `minItems` are
    /// not disjoint: they share the empty array.
    pub(super) fn tuples_with_same_tag(
        &self,
        written: &Shape<'a>,
        all: Vec<Rc<Shape<'a>>>,
    ) -> Result<Vec<Rc<Shape<'a>>>, TooComplex> {
        let mut same = Vec::new();
        for read in &all {
            let differs = (0..written.prefix().min(written.length().1)).try_fold(false, |differs, index| {
                Ok(differs || self.have_no_common_value(&written.item(index), &read.item(index))?)
            })?;
            same.extend((!differs).then(|| read.clone()));
        }
        Ok(if same.is_empty() { all } else { same })
    }

    /// Whether their types or listed values tell them apart.
    fn have_no_common_value(&self, written: &[&'a Value], read: &[&'a Value]) -> Result<bool, TooComplex> {
        let (from, to) = (self.writer.shapes(written)?, self.reader.shapes(read)?);
        self.reader.spend(5 + from.len() * to.len())?;
        let differ =
            |from: &Shape, to: &Shape| from.kind != to.kind || have_disjoint_values(from, to) || is_excluded(from, to);
        Ok(from.iter().all(|from| to.iter().all(|to| differ(from, to))))
    }

    /// Whether it is certain that the reader's shape has none of the writer's values. Both have the same kind.
    pub(super) fn are_disjoint(&self, written: &Shape<'a>, read: &Shape<'a>) -> Result<bool, TooComplex> {
        self.reader.spend(1)?;
        match written.kind {
            Kind::Array => Ok(written.length().1 < read.length().0 || read.length().1 < written.length().0),
            Kind::Object => {
                for name in written.required().union(&read.required()) {
                    let Some(from) = written.written(Key::Name(name)) else { return Ok(true) };
                    // not `field`: another variant may evaluate what this one does not
                    if self.have_no_common_value(&from, &read.evaluated(Key::Name(name)))? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            _ if written.values().is_some() && read.values().is_some() => Ok(have_disjoint_values(written, read)),
            _ => {
                self.reader.spend(scalar::COST)?;
                Ok(scalar::are_disjoint(&scalar::schema(written), &scalar::schema(read)))
            }
        }
    }
}

/// Ranks the variants that reject a value. The intended one differs deep within it, or in few places.
pub fn distance(findings: &[Finding<'_>]) -> impl Ord + use<> {
    let depths = findings.iter().filter(|finding| finding.is_rejection()).map(|finding| finding.trail.len());
    (Reverse(depths.clone().min()), depths.count())
}

/// An untagged union takes the first variant that fits, although a later one may have more of the object's fields.
pub fn mark_shadowed(findings: &mut [Finding<'_>], depth: usize, later: &[Rc<Shape<'_>>]) {
    let names: BTreeSet<_> = later.iter().flat_map(|variant| variant.names()).collect();
    for finding in
        findings.iter_mut().filter(|finding| finding.unmatched.as_ref().is_some_and(|it| it.side == Role::Writer))
    {
        if matches!(finding.trail[depth..], [Step { to: Place::Field(Key::Name(name)), .. }] if names.contains(name)) {
            finding.why =
                "is lost: another variant of the consumer's union accepts the payload, and ignores it".to_owned();
            (finding.problem, finding.unmatched) = (Problem::Shadowed, None);
        }
    }
}

/// Whether both list their values, and share none.
pub fn have_disjoint_values(one: &Shape<'_>, other: &Shape<'_>) -> bool {
    // 1 and 1.0 are one value, also within an array
    let differ = |one: &Value, other: &Value| match (one.as_f64(), other.as_f64()) {
        (Some(one), Some(other)) => one != other,
        _ => one != other && Kind::of(one).is_scalar(),
    };
    one.values().zip(other.values()).is_some_and(|(one, other)| one.iter().all(|a| other.iter().all(|b| differ(a, b))))
}

/// Whether the reader is a catch-all variant, and other variants have all the writer's values.
fn is_excluded(written: &Shape<'_>, read: &Shape<'_>) -> bool {
    let known: Vec<_> = read.keyword("x-known").filter_map(Value::as_array).flatten().collect();
    written.values().is_some_and(|values| values.iter().all(|value| known.contains(&value)))
}
