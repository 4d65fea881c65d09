//! Counts of sagas.

use crate::store::Inner;
use malote_core::saga::{SagaCount, Status};

impl Inner {
    /// Definitions and versions of what has not ended.
    pub(crate) async fn sagas_under_way(&self) -> Result<Vec<(String, u32, u64)>, sqlx::Error> {
        let counts = self.sql.status_sagas.query().bind(Status::names(false)).bind(i64::MAX);
        Ok(SagaCount::by_version(self.find(counts).await?))
    }
}
