//! Small values that fit the writer's schema. They are guesses until a validator has seen them.

use super::{
    scalar,
    shape::{Identity, Key, Kind, Node, Shape, Side, TooComplex, identity},
    trail::{Evidence, Finding, Place, Step},
};
use regex_syntax::hir::{Class, Hir, HirKind};
use serde_json::{Map, Value, json};
use std::rc::Rc;

/// The longest string or array in an example.
const MAX_LENGTH: usize = 70_000;
const MAX_DEPTH: usize = 100;

type Sample = Result<Option<Value>, TooComplex>;

/// Payloads that may show a finding, the smallest first.
pub fn payloads<'a>(writer: &Side<'a>, finding: &Finding<'a>) -> Result<Vec<Value>, TooComplex> {
    let mut sampler = Sampler { writer, open: Vec::new() };
    let values: Vec<Option<Value>> = match &finding.evidence {
        Evidence::Absence => vec![None],
        Evidence::Values(values) => values.iter().take(3).cloned().map(Some).collect(),
        Evidence::Length(shape, length) => Vec::from_iter(sampler.array(shape, *length)?.map(Some)),
        Evidence::Shapes(shapes) => {
            let mut values = Vec::new();
            for shape in shapes.iter().take(3) {
                values.extend(sampler.variations(shape)?.into_iter().map(Some));
            }
            values
        }
    };
    let mut payloads = Vec::new();
    for value in values {
        payloads.extend(sampler.around(&finding.trail, value)?);
    }
    Ok(payloads)
}

/// The values that satisfy a schema.
pub fn valid(mut values: Vec<Value>, schema: &Value) -> Vec<Value> {
    if !values.is_empty() {
        let validator = scalar::validator(schema);
        values.retain(|value| validator.as_ref().is_ok_and(|validator| validator.is_valid(value)));
    }
    values
}

struct Sampler<'s, 'a> {
    writer: &'s Side<'a>,
    /// The nodes being sampled; a recursive type needs a variant that does not return to one.
    open: Vec<Identity>,
}

impl<'a> Sampler<'_, 'a> {
    /// A payload with this value at the end of the trail, or without any.
    fn around(&mut self, trail: &[Step<'a>], value: Option<Value>) -> Sample {
        let Some((Step { within, to }, outer)) = trail.split_last() else { return Ok(value) };
        let container = match *to {
            Place::Field(key) => self.object(within, within.required(), Some((name(key, within), value)))?,
            Place::Position(index) | Place::Items(index) => {
                let array = self.array(within, within.length().0.max(index + 1))?;
                array.zip(value).map(|(mut array, value)| {
                    array[index] = value;
                    array
                })
            }
        };
        container.map_or(Ok(None), |container| self.around(outer, Some(container)))
    }

    fn node(&mut self, node: &Node<'a>) -> Sample {
        if self.open.len() == MAX_DEPTH || self.open.contains(&identity(node)) {
            return Ok(None);
        }
        self.open.push(identity(node));
        let shapes = self.writer.shapes(node)?;
        let sample = shapes.iter().find_map(|shape| self.shape(shape).transpose()).transpose();
        self.open.pop();
        sample
    }

    fn shape(&mut self, shape: &Shape<'a>) -> Sample {
        self.writer.spend(5)?;
        if let Some(values) = shape.values().filter(|_| !shape.kind.is_scalar()) {
            return Ok(values.iter().find(|value| Kind::of(value) == shape.kind).cloned());
        }
        match shape.kind {
            Kind::Array => self.array(shape, shape.length().0),
            Kind::Object => self.object(shape, shape.required(), None),
            _ => {
                self.writer.spend(scalar::COST)?;
                Ok(valid(scalars(shape, &[]), &scalar::schema(shape)).into_iter().next())
            }
        }
    }

    /// The smallest value of a shape, and some with more in them.
    fn variations(&mut self, shape: &Shape<'a>) -> Result<Vec<Value>, TooComplex> {
        let mut values = vec![self.shape(shape)?];
        match shape.kind {
            Kind::Array => values.extend([self.array(shape, 1)?, self.array(shape, 2)?]),
            Kind::Object => {
                let required = shape.required();
                for name in shape.names().difference(&required).take(20) {
                    values.push(self.object(shape, required.iter().chain([name]).copied(), None)?);
                }
                values.push(self.object(shape, shape.names(), None)?);
            }
            _ => {}
        }
        Ok(values.into_iter().flatten().collect())
    }

    /// An object with these fields, and those that its other constraints need. `fixed` sets or omits one field.
    fn object(
        &mut self,
        shape: &Shape<'a>,
        names: impl IntoIterator<Item = &'a str>,
        fixed: Option<(String, Option<Value>)>,
    ) -> Sample {
        let (fixed, value) = fixed.unzip();
        let mut object = Map::from_iter(fixed.clone().zip(value.flatten()));
        let dependents = |name: &str| -> Vec<&'a str> {
            let lists = shape.keyword("dependentRequired").filter_map(|all| all[name].as_array());
            lists.flatten().filter_map(Value::as_str).collect()
        };
        let mut needed: Vec<_> = names.into_iter().chain(object.keys().flat_map(|name| dependents(name))).collect();
        let (fewest, mut spare) = (shape.size().0, shape.names().into_iter().chain(["other"]));
        while let Some(name) = needed.pop().or_else(|| spare.next().filter(|_| object.len() < fewest)) {
            if object.contains_key(name) || fixed.as_deref() == Some(name) {
                continue;
            }
            let Some(value) = self.node(&shape.field(Key::Name(name)))? else { return Ok(None) };
            object.insert(name.to_owned(), value);
            needed.extend(dependents(name));
        }
        Ok(Some(object.into()))
    }

    fn array(&mut self, shape: &Shape<'a>, length: usize) -> Sample {
        if length > MAX_LENGTH {
            return Ok(None);
        }
        let mut items = Vec::new();
        for index in (0..=shape.prefix()).take(length) {
            let Some(value) = self.node(&shape.item(index))? else { return Ok(None) };
            items.push(value);
        }
        if let Some(last) = items.last().filter(|_| items.len() < length).cloned() {
            self.writer.spend(length.saturating_mul(1 + last.to_string().len() / 8))?;
            items.resize(length, last);
        }
        Ok(Some(items.into()))
    }
}

fn name(key: Key<'_>, within: &Shape<'_>) -> String {
    match key {
        Key::Name(name) => name.to_owned(),
        Key::Matching(pattern) => matching(pattern, 0).unwrap_or_default(),
        Key::Other => {
            let listed = within.keyword("propertyNames").find_map(|names| names["enum"][0].as_str());
            listed.unwrap_or("other").to_owned()
        }
    }
}

/// Values of a scalar shape's kind: ordinary ones first, then those at its limits and at the readers'.
pub fn scalars(shape: &Shape<'_>, readers: &[Rc<Shape<'_>>]) -> Vec<Value> {
    if let Some(values) = shape.values() {
        return values.to_vec();
    }
    let limits = |keywords: &[&str]| -> Vec<Value> {
        let of = |shape: &Shape<'_>| keywords.iter().flat_map(|name| shape.keyword(name).cloned()).collect::<Vec<_>>();
        readers.iter().take(20).flat_map(|reader| of(reader)).chain(of(shape)).collect()
    };
    match shape.kind {
        Kind::String => {
            let formatted =
                shape.keyword("format").filter_map(Value::as_str).flat_map(formatted).map(|text| text.to_string());
            let matching = shape.keyword("pattern").filter_map(Value::as_str).filter_map(|it| matching(it, 0));
            let lengths = limits(&["minLength", "maxLength"]);
            let lengths = lengths.iter().filter_map(Value::as_u64).filter(|length| *length < MAX_LENGTH as u64);
            let long =
                lengths.flat_map(|length| [length, length + 1]).flat_map(|length| of_length(shape, length as usize));
            let plain = ["a", "", "1", "A b"].map(str::to_owned);
            formatted.chain(matching).chain(plain).chain(long).map(Value::String).collect()
        }
        Kind::Number => {
            let limits = limits(&["maximum", "exclusiveMaximum", "minimum", "exclusiveMinimum", "multipleOf"]);
            let plain = [json!(1), json!(0), json!(-1), json!(0.5), json!(2)];
            plain.into_iter().chain(limits.iter().flat_map(neighbours)).chain([json!(1e20), json!(-1e20)]).collect()
        }
        Kind::Boolean => vec![json!(true), json!(false)],
        _ => vec![Value::Null],
    }
}

/// Strings of this length in the shape's formats and patterns, as far as these allow it.
fn of_length(shape: &Shape<'_>, length: usize) -> Vec<String> {
    let padded = |start: &str, padding: &str, end: &str| {
        let padding = padding.chars().cycle().take(length.saturating_sub(start.len() + end.len()));
        format!("{start}{}{end}", String::from_iter(padding))
    };
    let texts = |keyword| shape.keyword(keyword).filter_map(Value::as_str);
    let formatted = texts("format").filter_map(|format| match format {
        // a local part has at most 64 characters, a domain 253, and each of its labels 63
        "email" | "idn-email" => Some(padded(&("a".repeat((length / 4).clamp(1, 64)) + "@"), "aaaaaaa.", "a.example")),
        "hostname" | "idn-hostname" => Some(padded("", "aaaaaaa.", "a.example")),
        "uri" | "iri" | "url" => Some(padded("https://example.com/", "a", "")),
        "date-time" => Some(padded("2026-01-31T09:30:00.", "0", "Z")),
        _ => None,
    });
    let stretched = |pattern| matching(pattern, length.checked_sub(matching(pattern, 0)?.chars().count())?);
    ["a".repeat(length)].into_iter().chain(formatted).chain(texts("pattern").filter_map(stretched)).collect()
}

fn neighbours(limit: &Value) -> Vec<Value> {
    let (exact, float) = (limit.as_number().and_then(|limit| limit.as_i128()), limit.as_f64().unwrap_or_default());
    let whole = exact.unwrap_or(float as i128);
    let integers = [0, 1, -1].into_iter().filter_map(|step| serde_json::Number::from_i128(whole.checked_add(step)?));
    integers.map(Value::Number).chain([0.0, 0.5, -0.5].map(|step| json!(float + step))).collect()
}

fn formatted(format: &str) -> &'static [&'static str] {
    match format {
        "uuid" => &["3f2b8c1e-7d4a-4e9b-a6c5-0d1e2f3a4b5c", "3f2b8c1e-7d4a-0e9b-06c5-0d1e2f3a4b5c"],
        "date-time" => &["2026-01-31T09:30:00Z", "2026-01-31T09:30:00.5+01:00"],
        "partial-date-time" => &["2026-01-31T09:30:00"],
        "date" => &["2026-01-31"],
        "time" => &["09:30:00Z"],
        "partial-time" => &["09:30:00"],
        "duration" => &["PT1S"],
        "email" | "idn-email" => &["a@example.com"],
        "uri" | "iri" | "url" | "uri-reference" => &["https://example.com/"],
        "hostname" => &["example.com"],
        "ipv4" => &["192.0.2.1"],
        "ipv6" => &["2001:db8::1"],
        "ip" => &["192.0.2.1", "2001:db8::1"],
        _ => &[],
    }
}

/// A text that matches a regular expression, about `extra` characters longer than necessary. Look-around is not understood.
fn matching(pattern: &str, mut extra: usize) -> Option<String> {
    fn write(hir: &Hir, text: &mut String, extra: &mut usize) -> Option<()> {
        match hir.kind() {
            HirKind::Literal(literal) => text.push_str(std::str::from_utf8(&literal.0).ok()?),
            HirKind::Class(Class::Unicode(class)) => {
                let has = |c: &char| class.iter().any(|range| (range.start()..=range.end()).contains(c));
                text.push(['a', 'A', '1'].into_iter().find(has).or(class.iter().next().map(|range| range.start()))?);
            }
            HirKind::Repetition(repetition) => {
                (0..repetition.min.min(MAX_LENGTH as u32)).try_for_each(|_| write(&repetition.sub, text, extra))?;
                let mut optional = repetition.min..repetition.max.unwrap_or(u32::MAX);
                while *extra > 0 && optional.next().is_some() {
                    let start = text.len();
                    write(&repetition.sub, text, &mut 0)?;
                    *extra = extra.saturating_sub(text[start..].chars().count().max(1));
                }
            }
            HirKind::Capture(capture) => write(&capture.sub, text, extra)?,
            HirKind::Concat(parts) => parts.iter().try_for_each(|part| write(part, text, extra))?,
            HirKind::Alternation(parts) => write(parts.first()?, text, extra)?,
            HirKind::Class(Class::Bytes(_)) => return None,
            HirKind::Empty | HirKind::Look(_) => {}
        }
        (text.len() <= MAX_LENGTH).then_some(())
    }
    let mut text = String::new();
    write(&regex_syntax::parse(pattern).ok()?, &mut text, &mut extra).map(|()| text)
}
