//! Accepts and ends many payments at once.

use super::column;
use crate::{
    config::Limits,
    contracts::{Payment, PaymentOverdue, PaymentReceived, PaymentSettled},
    postgres,
};
use axum::{response::Response, routing::MethodRouter};
use chrono::Utc;
use malote::{
    Outcome,
    edge::{Batch, Problem},
    postgres::{Postgres as Db, Tx},
};
use std::collections::HashMap;
use uuid::Uuid;

pub(super) fn route(limits: Limits) -> MethodRouter<Db> {
    postgres::payment::route(Batch::new(limits, insert), limits)
}

/// The payments of all waiting requests, their deadlines, events and responses are one transaction.
async fn insert(
    payments: &[Payment],
    tx: &mut Tx,
    limits: &Limits,
) -> Result<Vec<(Response, PaymentReceived)>, Problem> {
    let mut deadlines = Vec::new();
    for payment in payments {
        deadlines.push(tx.schedule_at_commit(PaymentOverdue(payment.clone()), limits.deadline).await?);
    }
    sqlx::query(
        "INSERT INTO payments (id, amount, sender, receiver, deadline)
         SELECT unnest($1), unnest($2), unnest($3), unnest($4), unnest($5)",
    )
    .bind(column(payments, |payment| payment.id.to_string()))
    .bind(column(payments, |payment| payment.amount))
    .bind(column(payments, |payment| &*payment.from))
    .bind(column(payments, |payment| &*payment.to))
    .bind(column(&deadlines, Uuid::to_string))
    .execute(&mut *tx)
    .await?;
    let received = |payment: &Payment| PaymentReceived { payment: payment.clone(), received_at: Utc::now() };
    Ok(column(payments, |payment| (postgres::payment::accepted(payment.id), received(payment))))
}

pub(super) async fn settled(events: &[PaymentSettled], tx: &mut Tx) -> Outcome {
    let end = sqlx::query_as(
        "UPDATE payments SET status = 'SETTLED', changed_at = CURRENT_TIMESTAMP
           FROM (SELECT unnest($1) AS id LIMIT (SELECT cardinality($1))) AS settled
          WHERE payments.id = settled.id AND status IN ('CREATED', 'UNDER_REVIEW') RETURNING payments.id, deadline",
    );
    let ids = column(events, |PaymentSettled(payment)| payment.id.to_string());
    let mut ended: HashMap<String, Option<String>> = end.bind(&ids).fetch_all(&mut *tx).await?.into_iter().collect();
    for (event, id) in events.iter().zip(&ids) {
        match ended.remove(id) {
            Some(deadline) => {
                if let Some(deadline) = deadline.and_then(|id| id.parse().ok()) {
                    tx.cancel_at_commit(deadline).await?;
                }
            }
            // it has ended before, or does not exist
            None => postgres::payment::settled(PaymentSettled(event.0.clone()), tx).await?,
        }
    }
    Ok(())
}
