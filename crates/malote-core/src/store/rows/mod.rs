//! Decodes the rows of malote's tables, once for all databases.
//!
//! A store implements [`Columns`] for its driver's rows, and selects columns under the names used here.

mod inspect;
mod outbox;
mod saga;
mod store;

pub use crate::port::{Column, Columns, Field, FromRow, Unreadable, Value, text};
pub use outbox::{Attributes, Written};
pub use saga::{SagaLogColumns, saga_steps};

impl<T: Value> Field for Option<T> {
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable> {
        T::read(row, column)
    }
}
