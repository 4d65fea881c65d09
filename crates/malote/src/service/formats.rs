//! The formats of topics that other programs write or read.

use super::Service;
use malote_core::{RecordFormat, Store};

/// Topics that other programs write or read.
impl<S: Store> Service<S> {
    /// Sets how the records of a topic are read, if they are not CloudEvents. The service's own records on that topic get the headers
    /// that the format names.
    ///
    /// ```no_run
    /// # use malote::{RecordFormat, Service, Store};
    /// # fn f<S: Store>(service: Service<S>) -> Service<S> {
    /// service.topic_format("outbox.event.order", RecordFormat::debezium().type_header("eventType"))
    /// # }
    /// ```
    ///
    /// The format is stored in the database, and stays in force without this call. The consumer refuses to start if the format would
    /// change how the topic's records are identified, or while a process of a release before 0.7.0 runs.
    pub fn topic_format(mut self, topic: impl Into<String>, format: RecordFormat) -> Self {
        self.context.formats.insert(topic.into(), format);
        self
    }
}
