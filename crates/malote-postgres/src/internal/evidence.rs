//! The table `finding`, and the diagnosis's costlier checks.

use crate::Postgres;
use chrono::{DateTime, Utc};
use malote_core::{
    cut_reason,
    inspect::InspectFuture,
    internal::{Evidence, ParkedWait, StoredFinding, diagnosis::Kind},
};

impl Evidence for Postgres {
    fn stored_findings(&self) -> InspectFuture<'_, Vec<StoredFinding>> {
        self.list("listing stored findings", self.inner.sql.list_findings.query())
    }

    fn save_finding<'a>(
        &'a self,
        kind: Kind,
        subject: &'a str,
        summary: &'a str,
        since: Option<DateTime<Utc>>,
    ) -> InspectFuture<'a, ()> {
        let (inner, summary) = (&self.inner, cut_reason(summary));
        let save = inner.sql.save_finding.query().bind(kind.as_str()).bind(subject);
        let seconds = kind.lifetime().map(|time| time.as_secs().cast_signed());
        let save = save.bind(inner.defaults.encoding.text(&summary)).bind(seconds).bind(since);
        self.with_context("storing a finding", async move { inner.execute(save).await.map(drop) })
    }

    fn remove_finding<'a>(&'a self, kind: Kind, subject: &'a str) -> InspectFuture<'a, ()> {
        let remove = self.inner.sql.remove_finding.query().bind(kind.as_str()).bind(subject);
        self.with_context("deleting a finding", async move { self.inner.execute(remove).await.map(drop) })
    }

    fn parked_waits(&self, limit: u32) -> InspectFuture<'_, Vec<ParkedWait>> {
        self.list("reading what parked keys wait for", self.inner.sql.status_waits.query().bind(i64::from(limit)))
    }

    fn is_disk_full(&self) -> InspectFuture<'_, bool> {
        self.with_context("checking the disk", self.inner.is_disk_full())
    }
}
