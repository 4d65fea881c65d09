//! Stores saga documents. A stored version never changes, so every process coordinates its sagas alike.

use crate::{Postgres, error::unwritable};
use malote_core::{
    Class, StoreError,
    inspect::{ConsumerProcess, Inspect as _},
    internal::{document::Document, formats::processes_before_0_7},
    saga::Status,
};
use sqlx::{PgConnection, Row as _, postgres::PgRow};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::SystemTime,
};

/// A row of `list_saga_documents`.
struct StoredDocument {
    name: String,
    version: i64,
    service: String,
    text: String,
    topics: String,
    is_unguarded: bool,
    state_schema: String,
    real_undos: String,
    renamed_replies: String,
    is_hashed_whole: bool,
    has_kept_functions: bool,
}

impl StoredDocument {
    fn parse(&self) -> Result<Document, String> {
        let topics = serde_json::from_str(&self.topics).map_err(|error| error.to_string())?;
        let schema = serde_json::from_str(&self.state_schema).map_err(|error| error.to_string())?;
        let document = Document::parse(&self.text)?.with_default_topics(topics).with_state_schema(schema);
        let document = document.with_kept_functions(self.has_kept_functions);
        let undos = serde_json::from_str(&self.real_undos).map_err(|error| error.to_string())?;
        let replies = serde_json::from_str(&self.renamed_replies).map_err(|error| error.to_string())?;
        Ok(document.with_real_undos(undos).with_renamed_replies(replies).stored_unguarded(self.is_unguarded))
    }
}

#[doc(hidden)]
impl Postgres {
    /// Stores all documents of a service, or none. Refuses one whose version is defined differently.
    pub async fn store_saga_documents(&self, service: &str, documents: &[Document]) -> Result<(), StoreError> {
        Box::pin(self.write_documents(service, documents, false)).await
    }

    /// The same for development: it replaces a changed version that has no unfinished sagas.
    pub async fn replace_saga_documents(&self, service: &str, documents: &[Document]) -> Result<(), StoreError> {
        Box::pin(self.write_documents(service, documents, true)).await
    }

    /// Returns every stored version of a service's sagas.
    pub async fn saga_documents(&self, service: &str) -> Result<Vec<Document>, StoreError> {
        Ok(self.saga_documents_of(Some(service)).await?.into_iter().map(|(_, document)| document).collect())
    }

    /// Returns the stored versions of one service or of all, each with its service.
    pub async fn saga_documents_of(&self, service: Option<&str>) -> Result<Vec<(String, Document)>, StoreError> {
        let stored = self.inner.fetch_all(self.inner.sql.list_saga_documents.query()).await.and_then(decode);
        let stored = stored.map_err(|error| self.inner.failed("reading saga documents", error))?;
        let parse = |stored: &StoredDocument| {
            stored.parse().map_err(|why| {
                let doing = format!("reading the stored version {} of saga {:?}", stored.version, stored.name);
                refusal(doing, format!("{why}; a newer release may have stored it"))
            })
        };
        let selected = stored.iter().filter(|stored| service.is_none_or(|service| stored.service == service));
        let all: Vec<_> = selected.map(|it| Ok((it.service.clone(), parse(it)?))).collect::<Result<_, StoreError>>()?;
        let others = || all.iter().map(|(_, other)| other);
        let inherit = |own: &Document| own.clone().with_inherited_members(others()).with_later_undos(others());
        let documents: Arc<[Document]> = others().map(inherit).collect();
        let complete = documents.iter().map(|document| document.clone().with_other_versions(&documents));
        Ok(all.into_iter().map(|(service, _)| service).zip(complete).collect())
    }

    async fn write_documents(&self, service: &str, documents: &[Document], replaces: bool) -> Result<(), StoreError> {
        if documents.is_empty() {
            return Ok(());
        }
        let failed = |error: sqlx::Error| self.inner.failed("storing saga documents", error);
        let may_keep_elements =
            !documents.iter().any(Document::keeps_elements) || !self.has_process_before_0_7().await?;
        let mut tx = self.inner.begin().await.map_err(failed)?;
        self.inner.sql.lock_saga_documents.query().execute(&mut *tx).await.map_err(failed)?;
        for document in documents {
            let versions = documents.iter().filter(|it| it.name() == document.name()).map(Document::version);
            let highest = i64::from(versions.fold(0, u32::max));
            let written = self.write_document(&mut tx, service, (document, highest), replaces, may_keep_elements).await;
            if let Err(why) = written.map_err(failed)? {
                tx.rollback().await.map_err(failed)?;
                return Err(refusal(
                    format!("storing version {} of saga {:?}", document.version(), document.name()),
                    why,
                ));
            }
            let topics =
                self.inner.sql.save_saga_topics.query().bind(document.name()).bind(i64::from(document.version()));
            topics
                .bind(serde_json::json!(document.default_topics()).to_string())
                .execute(&mut *tx)
                .await
                .map_err(failed)?;
            let version = i64::from(document.version());
            if version < highest && document.options().is_some_and(|options| options.own_functions) {
                let save = self.inner.sql.save_kept_functions.query().bind(document.name()).bind(version);
                save.execute(&mut *tx).await.map_err(failed)?;
            }
        }
        self.save_renamed_replies(&mut tx, documents).await.map_err(failed)?;
        tx.commit().await.map_err(failed)
    }

    async fn save_renamed_replies(&self, tx: &mut PgConnection, documents: &[Document]) -> Result<(), sqlx::Error> {
        for document in documents.iter().filter(|it| it.options().is_some_and(|options| !options.renamed.is_empty())) {
            let stored = decode(self.inner.sql.list_saga_documents.query().fetch_all(&mut *tx).await?)?;
            let versions = stored.iter().filter(|it| it.name == document.name()).filter_map(|it| it.parse().ok());
            let replies = BTreeMap::from_iter(versions.flat_map(|version| document.replies_renamed_from(&version)));
            let save = self.inner.sql.save_renamed_replies.query().bind(document.name());
            save.bind(i64::from(document.version()))
                .bind(serde_json::json!(replies).to_string())
                .execute(&mut *tx)
                .await?;
        }
        Ok(())
    }

    async fn has_process_before_0_7(&self) -> Result<bool, StoreError> {
        let settings = self.settings(ConsumerProcess::PREFIX).await?;
        Ok(!processes_before_0_7(&settings, SystemTime::now().into()).is_empty())
    }

    /// `highest` is the highest declared version. The inner error says why the document is refused.
    async fn write_document(
        &self,
        tx: &mut PgConnection,
        service: &str,
        (document, highest): (&Document, i64),
        replaces: bool,
        may_keep_elements: bool,
    ) -> Result<Result<(), String>, sqlx::Error> {
        let (name, version, text) = (document.name(), i64::from(document.version()), document.canonical());
        let mut versions = decode(self.inner.sql.list_saga_documents.query().fetch_all(&mut *tx).await?)?;
        versions.retain(|stored| stored.name == name);
        if let Some(other) = versions.iter().find(|stored| stored.service != service) {
            return Ok(Err(format!(
                "service {:?} has a saga of this name in the same schema; choose another name. If the service was \
                 renamed, none of its sagas may be unfinished: let them end under the old name, then update the column \
                 saga_document.service",
                other.service
            )));
        }
        let stored = versions.iter().find(|stored| stored.version == version);
        // parsed again, since the canonical form may differ between releases
        let same = stored.and_then(|stored| stored.parse().ok()).filter(|stored| stored == document);
        // a lower version may share its nested types with the highest, and is compared before each call instead
        let changed = same.as_ref().and_then(|stored| stored.members().difference(document.members()));
        let changed = changed.filter(|_| version == highest);
        if let (Some(stored), None) = (&same, changed) {
            // a version that is new since 0.5.0 may have changed a type that the lower ones share
            let has_own_types =
                version == highest || versions.iter().any(|it| it.version == highest && it.is_unguarded);
            let adds_effects =
                document.knows_effects() && !stored.knows_effects() && document.members() == stored.members();
            if has_own_types && (document.members().completes(stored.members()) || adds_effects) {
                self.save_state_schema(tx, document).await?;
            }
            // the version's sagas may need an undo that this release has removed, so the stored ones stay
            if let Some(declared) = document.real_undos()
                && !stored.real_undos().is_some_and(|stored| stored.is_superset(declared))
            {
                let all = declared.iter().chain(stored.real_undos().into_iter().flatten()).cloned().collect();
                self.save_real_undos(tx, document, Some(&all)).await?;
            }
            return Ok(Ok(()));
        }
        if let Some(key) = document.recent_key()
            && self.inner.sql.check_earlier_sidecars.query().bind(service).fetch_optional(&mut *tx).await?.is_some()
        {
            return Ok(Err(format!(
                "it has `{key}`, but a sidecar of {service} from before release 0.6.0 has run within the last two minutes, \
                 and cannot read that; first deploy this release without the option"
            )));
        }
        if document.keeps_elements() && !may_keep_elements {
            return Ok(Err("it changes a list after a loop with an undo, but a process from before release 0.7.0 has run within the \
                           last two minutes, and would undo the wrong elements; first deploy this release without that change"
                .into()));
        }
        let outline = serde_json::to_string(&document.saga().outline()).map_err(unwritable)?;
        let insert = self.inner.sql.insert_saga_document.query().bind(name).bind(version).bind(outline);
        let insert = insert.bind(service).bind(document.key()).bind(text);
        let insert = insert.bind(replaces && stored.is_some()).bind(Status::names(false));
        let hashed_whole = Vec::from_iter(versions.iter().filter(|it| it.is_hashed_whole).flat_map(|it| it.parse()));
        let insert = insert.bind(document.unhashed_defaults(&hashed_whole));
        if insert.execute(&mut *tx).await?.rows_affected() == 1 {
            self.save_real_undos(tx, document, document.real_undos()).await?;
            return self.save_state_schema(tx, document).await.map(Ok);
        }
        let why = match (stored, replaces) {
            (None, _) => "a Rust definition has this name and version",
            (Some(_), false) => "it differs from the stored document of this version",
            (Some(_), true) => "it differs from the stored document of this version, which has unfinished sagas",
        };
        let member = changed.map(|member| format!(" (in the nested field `{member}`)")).unwrap_or_default();
        let next = versions.iter().map(|stored| stored.version).fold(version, i64::max) + 1;
        Ok(Err(format!("{why}{member}; give it a new version, such as {next}")))
    }

    async fn save_real_undos(
        &self,
        tx: &mut PgConnection,
        of: &Document,
        types: Option<&BTreeSet<String>>,
    ) -> Result<(), sqlx::Error> {
        let save = self.inner.sql.save_saga_undos.query().bind(of.name()).bind(i64::from(of.version()));
        save.bind(types.map(|types| serde_json::json!(types).to_string())).execute(tx).await.map(drop)
    }

    async fn save_state_schema(&self, tx: &mut PgConnection, of: &Document) -> Result<(), sqlx::Error> {
        let save = self.inner.sql.save_saga_state_schema.query().bind(of.name()).bind(i64::from(of.version()));
        save.bind(of.has_description().then(|| of.state_schema().to_string())).execute(tx).await.map(drop)
    }
}

fn decode(rows: Vec<PgRow>) -> Result<Vec<StoredDocument>, sqlx::Error> {
    let decode = |row: &PgRow| {
        Ok(StoredDocument {
            name: row.try_get("definition")?,
            version: row.try_get("version")?,
            service: row.try_get("service")?,
            text: row.try_get("document")?,
            topics: row.try_get("topics")?,
            is_unguarded: row.try_get("is_unguarded")?,
            state_schema: row.try_get("state_schema")?,
            real_undos: row.try_get("real_undos")?,
            renamed_replies: row.try_get("renamed_replies")?,
            is_hashed_whole: row.try_get("is_hashed_whole")?,
            has_kept_functions: row.try_get("has_kept_functions")?,
        })
    };
    rows.iter().map(decode).collect()
}

fn refusal(doing: String, why: String) -> StoreError {
    StoreError { doing, class: Class::Final, source: why.into() }
}
