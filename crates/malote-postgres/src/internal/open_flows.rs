//! The open rows of the table `flow`.

use crate::Postgres;
use malote_core::{
    inspect::{FlowRow, InspectFuture},
    internal::OpenFlows,
};

impl OpenFlows for Postgres {
    fn open_flows<'a>(&'a self, keys: &'a [String]) -> InspectFuture<'a, Vec<FlowRow>> {
        self.list(
            "listing open flows",
            self.inner.sql.list_open_flows.query().bind(self.inner.defaults.encoding.texts(keys)),
        )
    }
}
