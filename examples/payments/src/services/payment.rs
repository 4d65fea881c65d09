//! The payment service: writes payments down, and brings each to its end.
//!
//! It starts the business and tells nobody what to do: it says `payment.received.v1` and waits for
//! one of three outcomes. Two of them undo, by bringing the payment to REJECTED or FAILED. A payment
//! that has ended does not change any more.
//!
//! ```text
//!   CREATED ────settled, rejected, failed────▶ SETTLED, REJECTED, FAILED
//!      │ no outcome by the deadline                    ▲
//!      └────────────▶ UNDER_REVIEW ────────a late one──┘
//! ```
//!
//! The deadline is an event to itself, scheduled in the transaction that writes the payment down and
//! taken back in the one that ends it. That is for the business; for who runs the services, `must_lead_to` has
//! `malote status` list the payments that wait for an outcome, and raises an alarm.

use super::{Db, Tx};
use crate::{
    config::Limits,
    contracts::{Payment, PaymentFailed, PaymentOverdue, PaymentReceived, PaymentRejected, PaymentSettled},
    request::PaymentRequest,
};
use axum::{
    Router,
    extract::{Path, State, rejection::PathRejection},
    http::{StatusCode, header},
    response::{IntoResponse, Response},
    routing::{MethodRouter, get, post},
};
use chrono::{DateTime, Utc};
use malote::{
    Failure, Outcome, Service, Transport,
    edge::{Attempt, Batch, Body, Idempotency, Problem},
};
use serde::Serialize;
use serde_json::json;
use std::{sync::Arc, time::Duration};
use support::database::{Database as _, failed as store_error};
use uuid::Uuid;

pub(super) fn service(db: Db, transport: Arc<dyn Transport>, deadline: Duration) -> Service<Db> {
    complete(Service::new("payment", db, transport).on(settled), deadline)
}

/// Adds all but the handler of settlements, of which `batches/` has its own.
pub fn complete(service: Service<Db>, deadline: Duration) -> Service<Db> {
    service
        .emits::<PaymentReceived>()
        .emits::<PaymentOverdue>()
        .on(rejected)
        .on(failed)
        .on(overdue)
        .must_lead_to::<PaymentReceived, (PaymentSettled, PaymentRejected, PaymentFailed)>(deadline)
}

/// The money was moved.
pub async fn settled(PaymentSettled(payment): PaymentSettled, tx: &mut Tx) -> Outcome {
    end(payment.id, "SETTLED", None, tx).await
}

async fn rejected(event: PaymentRejected, tx: &mut Tx) -> Outcome {
    end(event.payment.id, "REJECTED", Some(event.reason), tx).await
}

/// The ledger has refused it.
pub async fn failed(event: PaymentFailed, tx: &mut Tx) -> Outcome {
    end(event.payment.id, "FAILED", Some(event.reason), tx).await
}

/// Puts a payment under review, unless it has ended or does not exist.
async fn overdue(PaymentOverdue(payment): PaymentOverdue, tx: &mut Tx) -> Outcome {
    let id = payment.id.to_string();
    let review = sqlx::query(
        "UPDATE payments SET status = 'UNDER_REVIEW', changed_at = CURRENT_TIMESTAMP, deadline = NULL
          WHERE id = $1 AND status = 'CREATED'",
    );
    if review.bind(&id).execute(&mut *tx).await?.rows_affected() == 1 {
        tracing::warn!(payment = id, "the payment has no outcome in time: under review");
    }
    Ok(())
}

/// Ends a payment, or records that it had ended already.
async fn end(id: Uuid, status: &str, reason: Option<String>, tx: &mut Tx) -> Outcome {
    let id = id.to_string();
    let change = sqlx::query_scalar(
        "UPDATE payments SET status = $2, reason = $3, changed_at = CURRENT_TIMESTAMP
          WHERE id = $1 AND status IN ('CREATED', 'UNDER_REVIEW') RETURNING deadline",
    );
    let changed: Option<Option<String>> = change.bind(&id).bind(status).bind(&reason).fetch_optional(&mut *tx).await?;
    if let Some(deadline) = changed {
        if let Some(deadline) = deadline.and_then(|id| id.parse().ok()) {
            tx.cancel_at_commit(deadline).await?;
        }
        return Ok(());
    }
    let refusal = sqlx::query(
        "INSERT INTO refused_changes (payment_id, status, wanted, reason)
         SELECT id, status, $2, $3 FROM payments WHERE id = $1",
    );
    if refusal.bind(&id).bind(status).bind(reason).execute(&mut *tx).await?.rows_affected() == 0 {
        return Err(Failure::reject(format!("there is no payment {id} that could become {status}")));
    }
    tracing::warn!(payment = id, wanted = status, "the payment has ended already: refused and recorded");
    Ok(())
}

/// Its HTTP routes.
pub fn routes(db: Db, limits: Limits, idempotency: Idempotency<Db>) -> Router {
    routes_to(route(Batch::per_item((db.clone(), limits), insert), limits), db, idempotency)
}

/// The same with another handler of new payments.
pub fn routes_to(create: MethodRouter<Db>, db: Db, idempotency: Idempotency<Db>) -> Router {
    let pay = Router::new().route("/payment", create.clone()).route("/payments", create);
    let pay = pay.route_layer(idempotency.alias("/payments", "/payment").single_commit());
    let look = Router::new().route("/payment/{id}", get(show)).route("/payments/{id}", get(show));
    pay.merge(look).with_state(db)
}

/// The route that passes valid payments to `batch`.
pub fn route(batch: Batch<Db, Payment>, limits: Limits) -> MethodRouter<Db> {
    post(create).with_state((batch, limits))
}

async fn create(
    State((batch, limits)): State<(Batch<Db, Payment>, Limits)>,
    attempt: Attempt<Db>,
    Body(request): Body<PaymentRequest>,
) -> Result<Response, Problem> {
    Ok(attempt.commit_in(&batch, request.check(limits.amount)?).await)
}

/// The payment, its deadline, its event and the response commit together. Waiting requests share that transaction.
async fn insert(
    payment: &Payment,
    tx: &mut Tx,
    (db, limits): &(Db, Limits),
) -> Result<(Response, PaymentReceived), Problem> {
    let deadline = tx.schedule_at_commit(PaymentOverdue(payment.clone()), limits.deadline).await?;
    let Payment { id, amount, from, to } = payment;
    sqlx::query("INSERT INTO payments (id, amount, sender, receiver, deadline) VALUES ($1, $2, $3, $4, $5)")
        .bind(id.to_string())
        .bind(amount)
        .bind(from)
        .bind(to)
        .bind(deadline.to_string())
        .execute(&mut *tx)
        .await
        .map_err(|error| store_error(db, "writing a payment down", error))?;
    Ok((accepted(*id), PaymentReceived { payment: payment.clone(), received_at: Utc::now() }))
}

/// The response to a new payment.
pub fn accepted(id: Uuid) -> Response {
    let location = [(header::LOCATION, format!("/payment/{id}"))];
    (StatusCode::ACCEPTED, location, Body(json!({"id": id, "status": "CREATED"}))).into_response()
}

/// What a client learns of a payment.
#[derive(Serialize)]
struct PaymentView {
    #[serde(flatten)]
    payment: Payment,
    status: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    created_at: DateTime<Utc>,
    changed_at: DateTime<Utc>,
}

type Row = (i64, String, String, String, Option<String>, DateTime<Utc>, DateTime<Utc>);

async fn show(State(db): State<Db>, id: Result<Path<Uuid>, PathRejection>) -> Result<Body<PaymentView>, Problem> {
    let Ok(Path(id)) = id else {
        return Err(Problem::new(StatusCode::BAD_REQUEST, "The path must end in a payment's id, which is a UUID."));
    };
    let find = "SELECT amount, sender, receiver, status, reason, created_at, changed_at FROM payments WHERE id = $1";
    let found = sqlx::query_as(find).bind(id.to_string()).fetch_optional(&mut *db.reader().await?).await;
    let found: Option<Row> = found.map_err(|error| store_error(&db, "looking a payment up", error))?;
    let Some((amount, from, to, status, reason, created_at, changed_at)) = found else {
        return Err(Problem::new(StatusCode::NOT_FOUND, format!("There is no payment {id}.")));
    };
    Ok(Body(PaymentView { payment: Payment { id, amount, from, to }, status, reason, created_at, changed_at }))
}
