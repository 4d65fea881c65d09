//! Names the parts of a step with `each`, which sends one command for each element of a list.
//!
//! Suppose that an order reserves each of its lines, with `"each": {"in": "state.lines", "by": "sku"}`. The line with
//! the SKU "A1" is then the part "A1". That name identifies the part's command, reply and compensation, so it must be
//! unique and fit in a header. It is the element's field `by`, its position (`by_position`), or else the element
//! itself.

use super::{
    State,
    json::{self, Json},
    node::Node,
    path::{self, Path, Roots, Scope},
};
use serde::Serialize;
use serde_json::value::RawValue;
use std::collections::HashMap;

/// Each reply rewrites the instance with all its parts, so the cost grows with the square of their number.
const MAX_PARTS: usize = 200;
/// A part's name travels in the command's headers.
const MAX_NAME: usize = 200;

#[derive(Clone, Debug, Serialize)]
pub(super) struct Each {
    #[serde(rename = "in")]
    pub source: Path,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub by_position: bool,
}

impl Each {
    pub fn parse(node: &Node<'_>) -> Result<Self, String> {
        let object = node.object(&["in", "by", "by_position"])?;
        let each = Self {
            source: object.required("in")?.parse(|text| Path::parse(text, Roots::default()))?,
            by: object.optional("by", |by| by.parse(path::name))?,
            by_position: object.or_default("by_position", Node::boolean)?,
        };
        if each.by_position && each.by.is_some() {
            Err(node.error("has both `by` and `by_position`"))
        } else {
            Ok(each)
        }
    }

    /// Whether each element is its part's name.
    pub fn takes_names(&self) -> bool {
        self.by.is_none() && !self.by_position
    }

    /// The names of the parts, in order. Without `by`, a repeated element is one part, as in a saga that is defined in
    /// Rust. Any other repeated name is an error: of two order lines with one SKU, the second would be lost.
    pub fn names(&self, state: &State) -> Result<Vec<String>, String> {
        let elements = self.elements(state)?;
        let mut names = Vec::new();
        let mut seen = HashMap::new();
        for (index, element) in elements.iter().enumerate() {
            let name = self.name(index, element)?;
            match seen.insert(name.clone(), index) {
                None => names.push(name),
                Some(first) if self.by.is_none() && json::string(&elements[first]) == json::string(element) => {}
                Some(first) => {
                    return Err(format!(
                        "elements {first} and {index} of `{}` have the same part name; names must be unique",
                        self.source
                    ));
                }
            }
        }
        Ok(names)
    }

    /// The value of `part`.
    pub fn element(&self, state: &State, name: &str) -> Result<Option<Json>, String> {
        let mut elements = self.elements(state)?.into_iter().enumerate();
        Ok(elements
            .find(|(index, element)| self.name(*index, element).as_deref() == Ok(name))
            .map(|(_, element)| element))
    }

    /// An array's items, or an object's keys.
    fn elements(&self, state: &State) -> Result<Vec<Json>, String> {
        let source = &self.source;
        let Some(value) = source.read(Scope::of(state))? else { return Ok(Vec::new()) };
        let elements: Vec<Json> = if let Some(items) = json::items(value) {
            items.into_iter().map(ToOwned::to_owned).collect()
        } else if self.takes_names()
            && let Some(members) = json::ordered_members(value)
        {
            members.iter().map(|(key, _)| json::encode(key)).collect::<Result<_, _>>()?
        } else {
            return Err(format!("`{source}` must be an array, not {}", json::describe(value)));
        };
        match elements.len() {
            ..=MAX_PARTS => Ok(elements),
            count => Err(format!("`{source}` has {count} elements; a step has at most {MAX_PARTS} parts")),
        }
    }

    fn name(&self, index: usize, element: &RawValue) -> Result<String, String> {
        let value = match &self.by {
            _ if self.by_position => return Ok(index.to_string()),
            Some(by) => json::members(element).and_then(|mut members| members.remove(by)),
            None => Some(element),
        };
        let is_valid = |name: &String| (1..=MAX_NAME).contains(&name.len()) && !name.contains(char::is_control);
        value.and_then(json::identifier).filter(is_valid).ok_or_else(|| {
            let what = self.by.as_ref().map_or("without `by`, it".to_owned(), |by| format!("its `{by}`"));
            format!(
                "element {index} of `{}` has no part name: {what} must be an integer, or a string of 1 to {MAX_NAME} \
                 bytes without control characters",
                self.source
            )
        })
    }
}
