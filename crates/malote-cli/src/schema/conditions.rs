//! The reader's conditions on an object or array as a whole. Each must follow from the writer's schema.

use super::{
    Problem,
    compare::{Findings, Walk},
    shape::{Key, Kind, Part, Shape, TooComplex},
    trail::Evidence,
};
use serde_json::Value;
use std::rc::Rc;

/// Keywords that have a meaning only together.
type Group = &'static [&'static str];

const ANY: &[Group] = &[&["const"], &["enum"], &["not"], &["if", "then", "else"]];
const OBJECT: &[Group] =
    &[&["minProperties"], &["maxProperties"], &["propertyNames"], &["dependentRequired"], &["dependentSchemas"]];
const ARRAY: &[Group] = &[&["uniqueItems"], &["contains", "minContains", "maxContains"], &["unevaluatedItems"]];

impl<'a> Walk<'a> {
    pub(super) fn conditions(&self, written: &Rc<Shape<'a>>, read: &Shape<'a>, near: &[Rc<Shape<'a>>]) -> Findings<'a> {
        let mut unmet = Vec::new();
        for part in &read.parts {
            let groups = ANY.iter().chain(if read.kind == Kind::Object { OBJECT } else { ARRAY });
            for group in groups.filter(|group| part.schema.contains_key(group[0])) {
                let is_met = match group[0] {
                    "minProperties" => read.counts("minProperties").all(|least| written.size().0 >= least),
                    "maxProperties" => written.size().1 <= read.size().1,
                    // its meaning depends on the keywords around it
                    "unevaluatedItems" => false,
                    _ => self.has_same(written, part, group)?,
                };
                unmet.extend(
                    (!is_met).then(|| format!("must satisfy the consumer's `{}`, which the producer lacks", group[0])),
                );
            }
            if near.iter().any(|rival| part.excludes(rival)) && !self.has_same(written, part, &["oneOf"])? {
                unmet.push("may match several variants of the consumer's `oneOf`".to_owned());
            }
        }
        let finding = |why| self.finding(Problem::Rejected, why, Evidence::Shapes(vec![written.clone()]));
        Ok(unmet.into_iter().map(finding).collect())
    }

    /// Whether a part of the writer has the same values for these keywords as a part of the reader.
    fn has_same(&self, written: &Shape<'a>, read: &Part<'a>, group: Group) -> Result<bool, TooComplex> {
        let is_same = |own: &Part<'a>, keyword: &str| match (own.schema.get(keyword), read.schema.get(keyword)) {
            (Some(one), Some(other)) => self.equality.values([&self.writer, &self.reader], keyword, (one, other)),
            (one, other) => Ok(one == other),
        };
        for own in &written.parts {
            if group.iter().try_fold(true, |all, keyword| Ok(all && is_same(own, keyword)?))? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a field that the reader does not declare may be the content of its adjacently tagged enum of unit variants.
    /// serde rejects such content, and no schema has its name.
    pub(super) fn may_be_content(&self, name: &str, written: &Shape<'a>, read: &Shape<'a>) -> Result<bool, TooComplex> {
        let is_beside =
            |tag| written.keyword("properties").any(|fields| fields.get(tag).and(fields.get(name)).is_some());
        Ok(read.keyword("x-adjacent-tag").filter_map(Value::as_str).any(is_beside)
            && self.writer.shapes(&written.field(Key::Name(name)))?.iter().any(|shape| shape.kind != Kind::Null))
    }
}
