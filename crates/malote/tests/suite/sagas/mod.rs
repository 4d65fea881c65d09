//! Sagas over real services: carried out once, undone where they must be, shown, and mended by people.

mod acts;
mod backlog;
mod failures;
mod operations;
pub mod shop;
mod story;
mod times;
mod versions;
