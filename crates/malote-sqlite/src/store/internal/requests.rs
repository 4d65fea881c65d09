//! Requests without a separate claim.

use crate::{
    sql,
    store::{Sqlite, Tx, failed, record},
};
use malote_core::{
    RequestClaim, RequestKey,
    inspect::InspectFuture,
    internal::{AnsweredRequest, Requests, own_transaction},
};
use serde_json::{Value, json};
use sqlx::{Row as _, query};
use std::{any::Any, collections::HashMap};

impl Requests for Sqlite {
    fn look_up_requests<'a>(&'a self, requests: &'a [(RequestKey, [u8; 32])]) -> InspectFuture<'a, Vec<RequestClaim>> {
        const LOOKING_UP: &str = "looking up requests";
        let asked = requests.iter().map(|(key, fingerprint)| json!([key.caller, key.scope, key.key, hex(fingerprint)]));
        let find = query(sql::statement("find_requests")).bind(Value::from_iter(asked).to_string());
        Box::pin(async move {
            let rows = find.fetch_all(&self.0.readers).await.map_err(failed(LOOKING_UP))?;
            let found = rows.iter().map(|row| Ok((row.try_get("index")?, record::read(row)?)));
            let found = found.collect::<Result<HashMap<i64, RequestClaim>, sqlx::Error>>();
            let mut found = found.map_err(failed(LOOKING_UP))?;
            if !found.is_empty() {
                // a response must be durable before it is replayed
                self.synced(LOOKING_UP).await?;
            }
            Ok((0..).take(requests.len()).map(|index| found.remove(&index).unwrap_or(RequestClaim::Won)).collect())
        })
    }

    fn insert_responses<'a>(
        &'a self,
        tx: &'a mut (dyn Any + Send),
        requests: &'a [AnsweredRequest<'a>],
    ) -> InspectFuture<'a, bool> {
        let rows = requests.iter().map(|AnsweredRequest { key, fingerprint, owner, response }| {
            let (fingerprint, body) = (hex(*fingerprint), hex(&response.body));
            json!([key.caller, key.scope, key.key, fingerprint, owner, response.status, response.headers, body])
        });
        let insert = query(sql::statement("insert_responses")).bind(Value::from_iter(rows).to_string());
        Box::pin(async move {
            let inserted = insert.execute(&mut **own_transaction::<Tx>(tx)?).await;
            Ok(inserted.map_err(failed("storing responses"))?.rows_affected() == requests.len() as u64)
        })
    }
}

/// Bytes as JSON can carry them.
fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}
