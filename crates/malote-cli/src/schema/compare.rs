//! Walks a writer's and a reader's schema side by side. What it does not report, the reader accepts.

use super::{
    Problem,
    equal::Equality,
    past::Variant,
    refs, sample, scalar,
    shape::{Identity, Key, Kind, Node, Role, Shape, Side, TooComplex, identity},
    text,
    trail::{Evidence, Finding, Place, Step, Unmatched},
    variants::{distance, have_disjoint_values, mark_shadowed},
};
use serde_json::{Value, json};
use std::{collections::HashSet, rc::Rc};

const MAX_DEPTH: usize = 100;

pub type Findings<'a> = Result<Vec<Finding<'a>>, TooComplex>;

pub struct Walk<'a> {
    pub writer: Side<'a>,
    pub reader: Side<'a>,
    /// The fields that both sides have.
    pub matched: HashSet<String>,
    /// The listed strings of the writer that the reader accepts.
    pub variants: HashSet<Variant>,
    /// The writer's values that were not compared because the reader has the same schema, with their paths.
    pub skipped: Vec<(String, Node<'a>)>,
    pub equality: Equality,
    /// Set if both sides are versions of one schema: compares the writer's variants with each other.
    pub baseline: Option<Box<Self>>,
    trail: Vec<Step<'a>>,
    /// Pairs that are being compared, or that fit if those do. This ends the walk of recursive types.
    assumed: HashSet<(Identity, Identity)>,
    assumed_in_order: Vec<(Identity, Identity)>,
}

impl<'a> Walk<'a> {
    pub fn new(writer: &'a Value, reader: &'a Value) -> Self {
        let (writer, reader) = (Side::new(writer, Role::Writer), Side::new(reader, Role::Reader));
        Self {
            writer,
            reader,
            matched: HashSet::new(),
            variants: HashSet::new(),
            skipped: Vec::new(),
            equality: Equality::default(),
            baseline: None,
            trail: Vec::new(),
            assumed: HashSet::new(),
            assumed_in_order: Vec::new(),
        }
    }

    pub fn run(&mut self) -> Findings<'a> {
        self.nodes(&vec![refs::entry(self.writer.root)], &vec![refs::entry(self.reader.root)])
    }

    pub fn are_equal(&self, written: &[&'a Value], read: &[&'a Value]) -> Result<bool, TooComplex> {
        written.iter().zip(read).try_fold(written.len() == read.len(), |all, (written, read)| {
            Ok(all && self.equality.schemas([&self.writer, &self.reader], (written, read))?)
        })
    }

    pub(super) fn finding(&self, problem: Problem, why: String, evidence: Evidence<'a>) -> Finding<'a> {
        Finding { trail: self.trail.clone(), problem, why, evidence, unmatched: None }
    }

    /// Withdraws the assumptions of a comparison that found a rejection.
    fn tentatively(&mut self, compare: impl FnOnce(&mut Self) -> Findings<'a>) -> Findings<'a> {
        let known = self.assumed_in_order.len();
        let findings = compare(self)?;
        self.reader.spend(findings.len())?;
        if findings.iter().any(Finding::is_rejection) {
            for pair in self.assumed_in_order.drain(known..) {
                self.assumed.remove(&pair);
            }
        }
        Ok(findings)
    }

    fn at(&mut self, step: Step<'a>, compare: impl FnOnce(&mut Self) -> Findings<'a>) -> Findings<'a> {
        if self.trail.len() == MAX_DEPTH {
            return Err(TooComplex);
        }
        self.writer.spend(5 + self.trail.len())?;
        self.trail.push(step);
        let findings = compare(self);
        self.trail.pop();
        findings
    }

    fn nodes(&mut self, written: &Node<'a>, read: &Node<'a>) -> Findings<'a> {
        let pair = (identity(written), identity(read));
        if read.is_empty() || self.assumed.contains(&pair) {
            return Ok(Vec::new());
        }
        if self.are_equal(written, read)? {
            self.skipped.push((text::path(&self.trail), written.clone()));
            return Ok(Vec::new());
        }
        self.tentatively(|walk| {
            walk.assumed.insert(pair.clone());
            walk.assumed_in_order.push(pair);
            let (mut findings, readers) = (Vec::new(), walk.reader.shapes(read)?);
            let writers = walk.writer.shapes(written)?;
            for (index, shape) in writers.iter().enumerate() {
                findings.extend(walk.shape(shape, &writers[..index], &readers)?);
            }
            Ok(findings)
        })
    }

    /// Compares one shape of the writer with all that the reader has for the value. `earlier` are the writer's shapes before it.
    fn shape(&mut self, written: &Rc<Shape<'a>>, earlier: &[Rc<Shape<'a>>], readers: &[Rc<Shape<'a>>]) -> Findings<'a> {
        let mut near: Vec<_> = readers.iter().filter(|read| read.kind == written.kind).cloned().collect();
        if near.len() > 1 {
            let overlapping = near.into_iter().filter_map(|read| match self.are_disjoint(written, &read) {
                Ok(true) => None,
                other => Some(other.map(|_| read)),
            });
            near = overlapping.collect::<Result<_, _>>()?;
        }
        if written.kind.is_scalar() {
            return self.scalar(written, &near, readers);
        }
        if near.is_empty() && written.kind == Kind::Object {
            // compare with the variant of the same tag, to name the field in which they differ
            for read in readers.iter().filter(|read| read.kind == Kind::Object) {
                near.extend(self.has_same_tag(written, read)?.then(|| read.clone()));
            }
        }
        let overlapping = near.clone();
        if near.len() > 1 && written.kind == Kind::Array {
            near = self.tuples_with_same_tag(written, near)?;
        }
        let is_unordered = near.len() > 1 && self.is_shadowed_in_baseline(written, earlier)?;
        if is_unordered {
            near.sort_by_cached_key(|read| written.names().symmetric_difference(&read.names()).count());
        }
        let mut best: Option<Vec<Finding<'a>>> = None;
        for (index, read) in near.iter().enumerate() {
            let mut findings = self.variant(written, read, &overlapping)?;
            if !findings.iter().any(Finding::is_rejection) {
                // without an order, a field is lost only if the most similar variant has rejected the payload
                let rivals = if is_unordered { &near[..index.min(1)] } else { &near[index + 1..] };
                mark_shadowed(&mut findings, self.trail.len(), rivals);
                return Ok(findings);
            }
            if best.as_ref().is_none_or(|best| distance(&findings) < distance(best)) {
                best = Some(findings);
            }
        }
        Ok(match best {
            Some(findings) => findings,
            None => {
                let why = text::unexpected(&self.writer, written, readers)?;
                vec![self.finding(Problem::Rejected, why, Evidence::Shapes(vec![written.clone()]))]
            }
        })
    }

    pub(super) fn variant(
        &mut self,
        written: &Rc<Shape<'a>>,
        read: &Shape<'a>,
        near: &[Rc<Shape<'a>>],
    ) -> Findings<'a> {
        self.tentatively(|walk| {
            let mut findings = match written.kind {
                Kind::Object => walk.object(written, read)?,
                _ => walk.array(written, read)?,
            };
            findings.extend(walk.conditions(written, read, near)?);
            Ok(findings)
        })
    }

    fn scalar(&mut self, written: &Rc<Shape<'a>>, near: &[Rc<Shape<'a>>], readers: &[Rc<Shape<'a>>]) -> Findings<'a> {
        let schema = scalar::schema(written);
        let mut accepted = Vec::new();
        for read in near {
            self.reader.spend(10 + near.len() + read.values().map_or(0, <[_]>::len))?;
            let rivals = near.iter().filter(|rival| read.is_rival_of(rival) && !have_disjoint_values(read, rival));
            let rivals: Vec<_> = rivals.map(|rival| scalar::schema(rival)).collect();
            self.reader.spend(rivals.len() * scalar::COST)?;
            let own = scalar::schema(read);
            accepted.push(if rivals.is_empty() { own } else { json!({ "allOf": [own], "not": { "anyOf": rivals } }) });
        }
        let is_implied = accepted.iter().any(|read| scalar::implies(&schema, read));
        let accepted = if accepted.is_empty() { json!(false) } else { json!({ "anyOf": accepted }) };
        self.reader.spend(if is_implied { 0 } else { scalar::COST })?;
        // a long list of values is quicker to validate than to compare
        let is_listed = written.values().is_some_and(|values| {
            !is_implied
                && scalar::validator(&json!({ "allOf": [schema], "not": accepted }))
                    .is_ok_and(|rejected| !values.iter().any(|value| rejected.is_valid(value)))
        });
        let fits = is_implied
            || is_listed
            || (written.values().is_none() && scalar::covers(&accepted, &scalar::with_implied_length(written)));
        if fits && !near.iter().any(|read| scalar::overflows(written, read)) {
            let (field, values) = (text::path(&self.trail), written.values().unwrap_or_default());
            self.variants
                .extend(values.iter().filter_map(Value::as_str).map(|value| (field.clone(), value.to_owned())));
            let rounded = near.iter().map(|read| scalar::rounded(written, read)).min_by_key(Vec::len);
            let rounded = sample::valid(rounded.unwrap_or_default(), &schema).into_iter().next();
            // a number that may also be a string is usually a decimal
            let is_unknown = near.iter().all(|read| scalar::is_precision_unknown(written, read))
                || readers.iter().any(|read| read.kind == Kind::String && read.keyword("format").next().is_none());
            let problem = if is_unknown { Problem::MayRound } else { Problem::Rounded };
            let finding = |value| self.finding(problem, text::rounded(&value), Evidence::Values(vec![value]));
            return Ok(rounded.map(finding).into_iter().chain(self.catch_all(written, near)).collect());
        }
        self.reader.spend(5 * scalar::COST)?;
        let rejected = sample::valid(sample::scalars(written, near), &json!({ "allOf": [schema], "not": accepted }));
        Ok(vec![match rejected.first() {
            Some(value) => self.finding(Problem::Rejected, text::rejected(value, readers), Evidence::Values(rejected)),
            None => self.finding(Problem::Undecided, text::undecided(written, readers), Evidence::Values(rejected)),
        }])
    }

    /// The writer's variants that only the reader's catch-all variant accepts.
    fn catch_all(&self, written: &Shape<'a>, near: &[Rc<Shape<'a>>]) -> Vec<Finding<'a>> {
        let known = near.iter().flat_map(|read| read.keyword("x-known")).filter_map(Value::as_array).flatten();
        let known: Vec<_> = known.filter_map(Value::as_str).collect();
        let values =
            written.values().filter(|_| !known.is_empty()).unwrap_or_default().iter().filter_map(Value::as_str);
        let findings = values.filter(|value| !known.contains(value)).map(|value| {
            let respelt = known.iter().find(|name| text::letters(name) == text::letters(value));
            let instead = respelt.map(|name| format!(", not as {}", json!(name))).unwrap_or_default();
            let why = format!("can be {}, which the consumer reads as its catch-all variant{instead}", json!(value));
            self.finding(Problem::CatchAll { is_lost: respelt.is_some() }, why, Evidence::Values(vec![json!(value)]))
        });
        findings.collect()
    }

    fn object(&mut self, written: &Rc<Shape<'a>>, read: &Shape<'a>) -> Findings<'a> {
        let (declared, known) = (written.names(), read.names());
        let (always, required) = (written.required(), read.required());
        let (is_open, is_lenient) = (written.is_open(), written.is_lenient());
        let patterns = written.patterns().len() + read.patterns().len();
        let mut findings = Vec::new();
        for &name in declared.union(&known) {
            let key = Key::Name(name);
            self.reader.spend(patterns * scalar::COST)?;
            let (from, to) = (written.field(key), read.field(key));
            let is_written = declared.contains(name) || (!is_lenient && (is_open || !from.is_empty()));
            let from_shapes = if is_written { self.writer.shapes(&from)? } else { Rc::default() };
            let to_shapes = self.reader.shapes(&to)?;
            let is_absent = from_shapes.is_empty() || !declared.contains(name);
            findings.extend(self.at(Step { within: written.clone(), to: Place::Field(key) }, |walk| {
                let mut findings = walk.field(&from, &from_shapes, &to)?;
                let unmatched = |side, shapes: &[Rc<Shape<'a>>], is_required| {
                    Some(Unmatched { side, kinds: shapes.iter().map(|shape| shape.kind).collect(), is_required })
                };
                let absent = |problem, why: &str| walk.finding(problem, why.to_owned(), Evidence::Absence);
                if from_shapes.is_empty() && written.contradicts(name) {
                    let why =
                        "is declared by one part of the producer's schema and forbidden by another; merge the parts";
                    findings.push(absent(Problem::Undecided, why));
                } else if required.contains(name) && !always.contains(name) {
                    let why = format!(
                        "is required, but the producer {}",
                        if is_absent { "does not write it" } else { "may omit it" }
                    );
                    let unmatched = unmatched(Role::Reader, &to_shapes, true).filter(|_| is_absent);
                    findings.push(Finding { unmatched, ..absent(Problem::Missing { written_as: None }, &why) });
                } else if !known.contains(name) && !is_absent && walk.may_be_content(name, written, read)? {
                    let why = "is rejected if it is the `content` of the consumer's enum, which has only unit variants";
                    findings.push(absent(Problem::Content, why));
                } else if !known.contains(name) && !is_absent {
                    let ignored =
                        walk.finding(Problem::Unwritten, String::new(), Evidence::Shapes(from_shapes.to_vec()));
                    findings.push(Finding {
                        unmatched: unmatched(Role::Writer, &from_shapes, always.contains(name)),
                        ..ignored
                    });
                } else if !is_absent {
                    walk.matched.insert(text::path(&walk.trail));
                } else if known.contains(name) && to_shapes.iter().any(|shape| shape.kind != Kind::Null) {
                    let unwritten = absent(Problem::Unwritten, "is optional, and the producer does not write it");
                    findings.push(Finding { unmatched: unmatched(Role::Reader, &to_shapes, false), ..unwritten });
                }
                Ok(findings)
            })?);
        }
        findings.extend(self.undeclared_fields(written, read)?);
        Ok(findings)
    }

    fn field(&mut self, from: &Node<'a>, from_shapes: &[Rc<Shape<'a>>], to: &Node<'a>) -> Findings<'a> {
        if from_shapes.is_empty() {
            let is_forbidden = |root, node: &Node<'a>| node.iter().any(|schema| refs::unwrapped(root, schema) == false);
            let is_intended = is_forbidden(self.writer.root, from) || is_forbidden(self.reader.root, to);
            let hides_change = !is_intended
                && self.writer.shapes(from)?.is_empty()
                && self.reader.shapes(to)?.is_empty()
                && !self.are_equal(from, to)?;
            let why = "has different schemas, and both contradict themselves, so that neither allows a value";
            return Ok(Vec::from_iter(
                hides_change.then(|| self.finding(Problem::Undecided, why.into(), Evidence::Absence)),
            ));
        }
        if to.contains(&&Value::Bool(false)) {
            let why = "is unknown to the consumer, which rejects unknown fields".to_owned();
            return Ok(vec![self.finding(Problem::Unknown, why, Evidence::Shapes(from_shapes.to_vec()))]);
        }
        self.nodes(from, to)
    }

    /// The entries of maps.
    fn undeclared_fields(&mut self, written: &Rc<Shape<'a>>, read: &Shape<'a>) -> Findings<'a> {
        let patterns = written.patterns();
        let matching = patterns.iter().map(|(pattern, schema)| (Key::Matching(pattern), vec![*schema]));
        let mut findings = Vec::new();
        for (key, from) in matching.chain(written.written(Key::Other).map(|node| (Key::Other, node))) {
            // the name may match any of the reader's patterns; those that the writer has too are compared on their own
            let may_match = |pattern: &str| patterns.iter().all(|(known, _)| *known != pattern);
            let mut to = read.field(key);
            to.extend(read.patterns().into_iter().filter(|(pattern, _)| may_match(pattern)).map(|(_, schema)| schema));
            let shapes = self.writer.shapes(&from)?;
            let step = Step { within: written.clone(), to: Place::Field(key) };
            findings.extend(self.at(step, |walk| walk.field(&from, &shapes, &to))?);
        }
        Ok(findings)
    }

    fn array(&mut self, written: &Rc<Shape<'a>>, read: &Shape<'a>) -> Findings<'a> {
        let ((fewest, most), (least, limit)) = (written.length(), read.length());
        let lengths = [(fewest < least).then_some(fewest), (most > limit).then(|| fewest.max(limit + 1))];
        let wrong = |length| {
            let why = text::length(length, least, limit);
            self.finding(Problem::Rejected, why, Evidence::Length(written.clone(), length))
        };
        let mut findings: Vec<_> = lengths.into_iter().flatten().map(wrong).collect();
        let prefix = written.prefix().max(read.prefix());
        for index in (0..=prefix).take(most.min(limit)) {
            let to = if index < prefix { Place::Position(index) } else { Place::Items(index) };
            let step = Step { within: written.clone(), to };
            findings.extend(self.at(step, |walk| walk.nodes(&written.item(index), &read.item(index)))?);
        }
        Ok(findings)
    }
}
