//! The JSON documents that the command and the API share. Fields may be added, but never changed or removed.

mod rows;
mod sagas;
pub mod status;

pub use rows::{OutboxEntry, ParkedEntry, ServiceRow, first_failure};
pub use sagas::{FlowDocument, FlowSaga, SagaEntry, saga_details};
