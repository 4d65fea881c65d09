//! Fields, shapes and differences in words.

use super::{
    scalar,
    shape::{Key, Kind, Shape, Side, TooComplex},
    trail::{Place, Step},
};
use serde_json::Value;
use std::rc::Rc;

/// How many values a list shows.
const SHOWN: usize = 8;

/// A field's path, such as `lines[].sku`, `pair[0]` or `tags.*`.
pub fn path(trail: &[Step<'_>]) -> String {
    trail.iter().fold(String::new(), |path, step| child(&path, step.to))
}

pub fn child(path: &str, place: Place<'_>) -> String {
    let dot = if path.is_empty() { "" } else { "." };
    match place {
        Place::Field(Key::Name(name)) => format!("{path}{dot}{name}"),
        Place::Field(_) => format!("{path}{dot}*"),
        Place::Position(index) => format!("{path}[{index}]"),
        Place::Items(_) => format!("{path}[]"),
    }
}

/// A name without letter case and separators.
pub fn letters(name: &str) -> String {
    name.to_lowercase().replace(['_', '-'], "")
}

pub fn rejected(value: &Value, readers: &[Rc<Shape<'_>>]) -> String {
    let value = match value.as_str().map(|text| text.chars().count()) {
        Some(length) if length > 60 => format!("a string of {length} characters"),
        _ => value.to_string(),
    };
    format!("can be {value}, but the consumer expects {}", expected(readers))
}

pub fn undecided(written: &Shape<'_>, readers: &[Rc<Shape<'_>>]) -> String {
    format!("is {}, which may or may not be what the consumer expects: {}", described(written), expected(readers))
}

pub fn rounded(value: &Value) -> String {
    format!("can be {value}, which a consumer with a floating-point number rounds")
}

pub fn length(length: usize, least: usize, limit: usize) -> String {
    let items = if length == 1 { "item" } else { "items" };
    let expected = if length < least { format!("at least {least}") } else { format!("at most {limit}") };
    format!("can have {length} {items}, but the consumer expects {expected}")
}

/// An object or array for which the reader has no shape.
pub fn unexpected<'a>(writer: &Side<'a>, written: &Shape<'a>, readers: &[Rc<Shape<'_>>]) -> Result<String, TooComplex> {
    if readers.iter().all(|read| read.kind != written.kind) {
        return Ok(format!("can be {}, but the consumer expects {}", described(written), expected(readers)));
    }
    for name in written.required() {
        if let [tag] = &*writer.shapes(&written.field(Key::Name(name)))?
            && let Some([value]) = tag.values()
        {
            return Ok(format!("can be the variant with `{name}` = {value}, which the consumer lacks"));
        }
    }
    Ok(match Vec::from_iter(written.required())[..] {
        [name] => format!("can be the variant `{name}`, which the consumer lacks"),
        _ => format!("can be {} that fits none of the consumer's variants", described(written)),
    })
}

fn expected(readers: &[Rc<Shape<'_>>]) -> String {
    let mut all = Vec::new();
    for shape in readers {
        let listed = shape.values().map(|values| values.iter().filter(|value| Kind::of(value) == shape.kind));
        let each = listed
            .map_or_else(|| vec![described(shape)], |values| values.take(SHOWN + 1).map(Value::to_string).collect());
        for one in each {
            if !all.contains(&one) {
                all.push(one);
            }
        }
        if all.len() > SHOWN {
            return format!("{}, …", all[..SHOWN].join(", "));
        }
    }
    match all.split_last() {
        None => "no value".to_owned(),
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} or {last}", others.join(", ")),
    }
}

fn described(shape: &Shape<'_>) -> String {
    let noun = match shape.kind {
        Kind::Number if scalar::is_integer(shape) => "an integer",
        Kind::Number => "a number",
        Kind::String => "a string",
        Kind::Boolean => return "a boolean".to_owned(),
        Kind::Array => return "an array".to_owned(),
        Kind::Object => return "an object".to_owned(),
        Kind::Null => return "null".to_owned(),
    };
    let merged = scalar::canonical(&scalar::schema(shape)).map(|merged| merged.to_json_schema()).unwrap_or_default();
    let phrases = [
        ("minimum", "from"),
        ("exclusiveMinimum", "above"),
        ("maximum", "up to"),
        ("exclusiveMaximum", "below"),
        ("multipleOf", "divisible by"),
        ("minLength", "with a length of at least"),
        ("maxLength", "with a length of at most"),
    ];
    let limits = phrases.into_iter().filter_map(|(keyword, phrase)| {
        Some(format!(
            " {phrase} {}",
            merged.get(keyword).or_else(|| merged["allOf"].as_array()?.iter().find_map(|part| part.get(keyword)))?
        ))
    });
    let patterns = shape.keyword("pattern").filter_map(Value::as_str).filter(|_| shape.kind == Kind::String);
    let patterns = patterns.map(|pattern| match pattern.chars().count() {
        ..=60 => format!(" matching /{pattern}/"),
        length => format!(" matching a pattern of {length} characters"),
    });
    let format =
        shape.keyword("format").find(|_| shape.kind == Kind::String).map(|format| format!(" in the format {format}"));
    [noun.to_owned()].into_iter().chain(format).chain(limits).chain(patterns).collect()
}
