//! Requests without a separate claim.

use crate::{
    Postgres, Tx,
    error::unwritable,
    sql::record::{self, column, text},
    store::{Inner, idempotency::name},
};
use malote_core::{
    RequestClaim, RequestKey,
    inspect::InspectFuture,
    internal::{AnsweredRequest, Requests, own_transaction},
};
use sqlx::Row;
use std::{any::Any, collections::HashMap};

impl Requests for Postgres {
    fn look_up_requests<'a>(&'a self, requests: &'a [(RequestKey, [u8; 32])]) -> InspectFuture<'a, Vec<RequestClaim>> {
        let query = self.inner.sql.find_requests.query().bind(column(requests, |(key, _)| name(key)));
        let query = query.bind(column(requests, |(_, fingerprint)| fingerprint.as_slice()));
        self.with_context("looking up requests", async move {
            let _permit = self.inner.request_permit().await?;
            let rows = self.inner.fetch_all(query).await?;
            let found = rows.iter().map(|row| Ok((row.try_get("number")?, record::read(row)?)));
            let mut found = found.collect::<Result<HashMap<i64, RequestClaim>, sqlx::Error>>()?;
            Ok((1..).take(requests.len()).map(|number| found.remove(&number).unwrap_or(RequestClaim::Won)).collect())
        })
    }

    fn insert_responses<'a>(
        &'a self,
        tx: &'a mut (dyn Any + Send),
        requests: &'a [AnsweredRequest<'a>],
    ) -> InspectFuture<'a, bool> {
        Box::pin(async move {
            let (doing, tx) = ("storing responses", own_transaction::<Tx>(tx)?);
            let inserted = self.inner.insert_responses(tx, requests).await;
            let inserted = inserted.map_err(|error| self.inner.failed(doing, error))?;
            if !inserted {
                tx.check_still_open(doing).await?;
            }
            Ok(inserted)
        })
    }
}

impl Inner {
    async fn insert_responses(&self, tx: &mut Tx, requests: &[AnsweredRequest<'_>]) -> Result<bool, sqlx::Error> {
        let mut all: Vec<_> = requests.iter().map(|request| (name(request.key), request)).collect();
        all.sort_by(|(one, _), (other, _)| one.cmp(other));
        let (names, all): (Vec<_>, Vec<_>) = all.into_iter().unzip();
        let headers = all.iter().map(|request| serde_json::to_string(&request.response.headers).map_err(unwritable));
        let query = self.sql.insert_responses.query().bind(names);
        let query = query
            .bind(column(&all, |request| text(&request.key.caller)))
            .bind(column(&all, |request| text(&request.key.scope)))
            .bind(column(&all, |request| text(&request.key.key)))
            .bind(column(&all, |request| request.fingerprint.as_slice()))
            .bind(column(&all, |request| request.owner))
            .bind(column(&all, |request| request.response.status.cast_signed()))
            .bind(headers.collect::<Result<Vec<_>, _>>()?)
            .bind(column(&all, |request| request.response.body.as_ref()));
        Ok(query.execute(tx.own_connection()).await?.rows_affected() == all.len() as u64)
    }
}
