//! The comparison against a plain validator, against serde, and on schemas as other tools write them.

mod annotations;
mod dialects;
mod inheritance;
mod laws;
mod limits;
mod normalization;
mod random;
mod rust_types;

use super::{Difference, Problem, Schema, compare};
use serde_json::Value;

/// The differences that fail a check.
#[track_caller]
fn failures(writer: &Value, reader: &Value) -> Vec<Difference> {
    let [writer, reader] =
        [writer, reader].map(|schema| Schema::new(schema).unwrap_or_else(|why| panic!("{why}: {schema}")));
    compare(&writer, &reader, &Default::default())
        .into_iter()
        .filter(|difference| !difference.is_compatible())
        .collect()
}

/// Each failure as `field: problem`, joined by commas.
fn summary(failures: &[Difference]) -> String {
    let name = |problem: &Problem| format!("{problem:?}").split(' ').next().unwrap_or_default().to_lowercase();
    let mut each: Vec<_> =
        failures.iter().map(|failure| format!("{}: {}", failure.field, name(&failure.problem))).collect();
    each.dedup();
    each.join(", ")
}
