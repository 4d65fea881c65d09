//! What each release of a consumer handles, and what waits for one that handles it.

use crate::{
    record::{self, text},
    store::{Inner, micros},
};
use malote_core::{Release, inspect::UnhandledType};

impl Inner {
    pub(crate) async fn note_release(&self, consumer: &str, types: &[String]) -> Result<(), sqlx::Error> {
        let mut session = self.session().await?;
        let note = self.sql.record_release.query().bind(consumer).bind(Release::id(types));
        let types: Vec<String> = types.iter().map(|kind| text(kind)).collect();
        note.bind(types).bind(micros(Release::REMEMBERED)).execute(&mut *session).await?;
        session.done().await
    }

    pub(crate) async fn releases(&self, consumer: &str) -> Result<Vec<Release>, sqlx::Error> {
        let mut session = self.session().await?;
        let asked = self.sql.list_releases.query().bind(consumer).bind(micros(Release::REMEMBERED));
        let rows = asked.fetch_all(&mut *session).await?;
        session.done().await?;
        rows.iter().map(record::read).collect()
    }

    pub(crate) async fn unhandled(&self, most: i64) -> Result<Vec<UnhandledType>, sqlx::Error> {
        let mut session = self.session().await?;
        let rows = self.sql.list_unhandled.query().bind(most).fetch_all(&mut *session).await?;
        session.done().await?;
        rows.iter().map(record::read).collect()
    }
}
