//! Runs the statements of [`malote_core::internal::operator`].

use crate::{
    Postgres,
    outbox::unanchored,
    pool::Session,
    sql::{self, record},
    store::{Inner, micros},
};
use chrono::NaiveDate;
use malote_core::{
    Envelope, Read,
    inspect::InspectFuture,
    internal::{
        Anchor,
        operator::{Executor, Param, Query, RowSink, Transaction},
    },
    relay::Window,
};
use sqlx::{AssertSqlSafe, Executor as _, postgres::PgRow};

impl Executor for Postgres {
    fn run_query<'a>(&'a self, doing: &'a str, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        self.with_context(doing, async move {
            let is_scan = query.is_scan;
            let query = self.inner.bind_query(query)?;
            let mut session = self.inner.inspection_session().await?;
            if is_scan {
                session.execute(self.inner.sql.set_scan_plans.text()).await?;
            }
            let found = session.finish_with(query).await?;
            decode(&found, rows)
        })
    }

    fn begin_action<'a>(&'a self, doing: &'a str) -> InspectFuture<'a, Box<dyn Transaction>> {
        self.with_context(doing, async move {
            let mut session = self.inner.begin().await?;
            session.execute(self.inner.sql.set_action_plans.text()).await?;
            let tx = ActionTx { store: self.clone(), session, doing: doing.to_owned(), appended: false };
            Ok(Box::new(tx) as Box<dyn Transaction>)
        })
    }

    fn read_events<'a>(&'a self, window: &'a Window) -> InspectFuture<'a, Read> {
        self.with_context("reading the outbox", async move {
            self.inner.read_window(|query| self.inner.fetch_all(query), window, Anchor::default()).await.map(unanchored)
        })
    }

    fn stored_key(&self, key: &str) -> String {
        self.inner.defaults.encoding.key(key)
    }

    fn stored_day(&self, day: NaiveDate) -> String {
        record::day(day)
    }
}

struct ActionTx {
    store: Postgres,
    session: Session,
    doing: String,
    appended: bool,
}

impl Transaction for ActionTx {
    fn fetch<'a>(&'a mut self, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        let (query, connection) = (self.store.inner.bind_query(query), &mut *self.session);
        self.store.with_context(&self.doing, async move { decode(&query?.fetch_all(connection).await?, rows) })
    }

    fn execute(&mut self, query: Query) -> InspectFuture<'_, u64> {
        let (query, connection) = (self.store.inner.bind_query(query), &mut *self.session);
        self.store.with_context(&self.doing, async move { Ok(query?.execute(connection).await?.rows_affected()) })
    }

    fn append<'a>(&'a mut self, events: &'a [Envelope]) -> InspectFuture<'a, ()> {
        self.appended = true;
        Box::pin(self.store.inner.append(&mut self.session, events))
    }

    fn end(self: Box<Self>, commit: bool) -> InspectFuture<'static, ()> {
        let Self { store, session, doing, appended } = *self;
        Box::pin(async move {
            let ended = if commit { session.commit().await } else { session.rollback().await };
            ended.map_err(|error| store.inner.failed(doing, error))?;
            if commit && appended {
                store.inner.wake.appended(&store.inner);
            }
            Ok(())
        })
    }
}

impl Inner {
    pub(super) fn bind_query(&self, query: Query) -> Result<sql::Query, sqlx::Error> {
        let unknown = || sqlx::Error::InvalidArgument(format!("unknown statement {}", query.name));
        let statement = self.sql.by_name.get(query.name).ok_or_else(unknown)?;
        let mut text = query.sql(&statement.text().0);
        if let [Param::Ints(Some(_)), ..] = query.params.as_slice() {
            // a generic plan uses no index for an optional filter
            text = text.replace("$1::int8[] IS NULL OR ", "");
        }
        let statement: sql::Query = sqlx::query(AssertSqlSafe(text));
        let encoding = &self.defaults.encoding;
        Ok(query.params.into_iter().fold(statement, |query, param| match param {
            Param::Text(text) => query.bind(text.map(|text| encoding.text(&text))),
            Param::Int(number) => query.bind(number),
            Param::Float(number) => query.bind(number),
            Param::Bool(flag) => query.bind(flag),
            Param::Bytes(bytes) => query.bind(bytes),
            Param::Uuid(id) => query.bind(id),
            Param::Time(time) => query.bind(time),
            Param::Duration(duration) => query.bind(duration.map(micros)),
            Param::Ints(numbers) => query.bind(numbers),
            Param::Texts(texts) => query.bind(texts.map(|texts| encoding.texts(&texts))),
            Param::Uuids(ids) => query.bind(ids),
        }))
    }
}

pub(super) fn decode(rows: &[PgRow], sink: &mut dyn RowSink) -> Result<(), sqlx::Error> {
    rows.iter().try_for_each(|row| sink.accept(&record::Columns(row))).map_err(sqlx::Error::Decode)
}
