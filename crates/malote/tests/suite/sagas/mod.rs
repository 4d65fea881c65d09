//! Sagas over real services: carried out once, undone where they must be, shown, and mended by people.

mod acts;
mod deadlines;
mod failures;
mod operations;
mod outcomes;
pub mod shop;
mod versions;
