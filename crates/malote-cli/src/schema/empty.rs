//! Finds schemas that no value satisfies. As a writer, such a schema would be compatible with every reader.

use super::{
    scalar,
    shape::{Identity, Key, Kind, Node, Role, Shape, Side, TooComplex, identity},
};
use serde_json::Value;
use std::collections::HashMap;

const MAX_DEPTH: usize = 100;

/// The path of the value that cannot be satisfied, if there is one.
type Conflict = Result<Option<String>, TooComplex>;

/// Fails if it is proven that the schema has no values.
pub fn check(root: &Value) -> Result<(), String> {
    let mut search = Search { side: Side::new(root, Role::Reader), known: HashMap::new() };
    match search.node(&vec![root], 0).unwrap_or_default().as_deref() {
        None => Ok(()),
        Some("") => Err("no payload satisfies this schema: its constraints contradict each other".into()),
        Some(path) => Err(format!(
            "no payload satisfies this schema: `{}` is required, but its constraints allow no value",
            path.strip_prefix('.').unwrap_or(path)
        )),
    }
}

struct Search<'a> {
    side: Side<'a>,
    known: HashMap<Identity, Option<String>>,
}

impl<'a> Search<'a> {
    fn node(&mut self, node: &Node<'a>, depth: usize) -> Conflict {
        if depth == MAX_DEPTH {
            return Err(TooComplex);
        }
        if let Some(known) = self.known.get(&identity(node)) {
            return Ok(known.clone());
        }
        // a recursive type is assumed to have values
        self.known.insert(identity(node), None);
        let mut conflict = String::new();
        for shape in self.side.shapes(node)?.iter() {
            let Some(path) = self.shape(shape, depth + 1)? else { return Ok(None) };
            conflict = path;
        }
        self.known.insert(identity(node), Some(conflict.clone()));
        Ok(Some(conflict))
    }

    fn shape(&mut self, shape: &Shape<'a>, depth: usize) -> Conflict {
        let ((fewest, most), members): (_, Vec<_>) = match shape.kind {
            Kind::Object => {
                let fields =
                    shape.required().into_iter().map(|name| (format!(".{name}"), shape.evaluated(Key::Name(name))));
                self.side.spend(fields.len() * shape.patterns().len() * scalar::COST)?;
                (shape.size(), fields.collect())
            }
            Kind::Array => {
                let items = (0..=shape.prefix()).take(shape.length().0);
                (shape.length(), items.map(|index| (format!("[{index}]"), shape.item(index))).collect())
            }
            _ => {
                self.side.spend(scalar::COST)?;
                return Ok(scalar::is_empty(&scalar::schema(shape)).then(String::new));
            }
        };
        for (step, node) in members {
            if let Some(path) = self.node(&node, depth)? {
                return Ok(Some(step + &path));
            }
        }
        Ok((fewest > most).then(String::new))
    }
}
