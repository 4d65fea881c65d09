//! The table `incident`.

use crate::{sql::Query, store::Inner};
use malote_core::internal::Incident;

impl Inner {
    pub(crate) fn insert_incident(&self, Incident { kind, service, topic, detail }: &Incident) -> Query {
        self.sql.insert_incident.query().bind(kind).bind(service).bind(topic).bind(self.defaults.encoding.text(detail))
    }
}
