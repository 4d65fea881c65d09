//! The open rows of the table `malote_flow`.

use crate::{sql, store::Sqlite};
use malote_core::{
    inspect::{FlowRow, InspectFuture},
    internal::OpenFlows,
};
use serde_json::json;
use sqlx::query;

impl OpenFlows for Sqlite {
    fn open_flows<'a>(&'a self, keys: &'a [String]) -> InspectFuture<'a, Vec<FlowRow>> {
        let rows = query(sql::statement("list_open_flows")).bind(json!(keys).to_string());
        Box::pin(self.find("listing open flows", rows))
    }
}
