//! What a walk finds, and where: the way from the payload to a value.

use super::{
    Problem,
    shape::{Key, Kind, Role, Shape},
    text,
};
use serde_json::Value;
use std::{collections::BTreeSet, rc::Rc};

/// Something that the reader may not accept, or a field that only one side has.
#[derive(Clone)]
pub struct Finding<'a> {
    /// The way from the payload to the value.
    pub trail: Vec<Step<'a>>,
    pub problem: Problem,
    pub why: String,
    pub evidence: Evidence<'a>,
    /// Set for a field that only one side has.
    pub unmatched: Option<Unmatched>,
}

/// A step into one of the writer's objects or arrays.
#[derive(Clone)]
pub struct Step<'a> {
    pub within: Rc<Shape<'a>>,
    pub to: Place<'a>,
}

#[derive(Clone, Copy)]
pub enum Place<'a> {
    Field(Key<'a>),
    /// An item with a schema of its own.
    Position(usize),
    /// The items from this index on.
    Items(usize),
}

/// What belongs at the end of a trail to show a finding.
#[derive(Clone)]
pub enum Evidence<'a> {
    Absence,
    Values(Vec<Value>),
    /// Any value of one of these shapes.
    Shapes(Vec<Rc<Shape<'a>>>),
    /// An array of this shape and length.
    Length(Rc<Shape<'a>>, usize),
}

#[derive(Clone)]
pub struct Unmatched {
    /// The side that has the field.
    pub side: Role,
    pub kinds: BTreeSet<Kind>,
    pub is_required: bool,
}

impl Finding<'_> {
    pub fn field(&self) -> String {
        text::path(&self.trail)
    }

    pub fn is_rejection(&self) -> bool {
        !self.problem.is_compatible() && !self.problem.is_loss()
    }
}
