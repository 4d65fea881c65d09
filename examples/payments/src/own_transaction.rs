//! Accepts payments as an existing service would, in its own sqlx transaction: `MALOTE_PUBLISH_IN=true`.

use crate::{
    config::Limits,
    contracts::{PaymentOverdue, PaymentReceived},
    postgres::payment::{accepted, complete, routes_to, settled},
    request::PaymentRequest,
};
use axum::{extract::State, response::Response, routing::post};
use chrono::Utc;
use malote::{
    Outbox, Service,
    edge::{Body, Problem},
    postgres::Postgres as Db,
};
use support::app::Part;

/// The payment service, with ordinary handlers.
pub(crate) fn part(limits: Limits) -> Part {
    Part::new("payment", 8080, include_str!("../schema/payment.sql"), move |db: Db, kit| {
        let route = post(create).with_state((Outbox::new("payment", db.clone()), limits));
        let routes = routes_to(route, db.clone(), kit.idempotency("payment", db.clone()));
        (complete(Service::new("payment", db, kit.transport.clone()).on(settled), limits.deadline), routes)
    })
}

/// The response is not part of this transaction, so the idempotency layer commits before and after it.
async fn create(
    State((outbox, limits)): State<(Outbox<Db>, Limits)>,
    Body(request): Body<PaymentRequest>,
) -> Result<Response, Problem> {
    let payment = request.check(limits.amount)?;
    let mut tx = outbox.store().pool().begin().await?;
    let deadline = outbox.schedule_in(&mut tx, PaymentOverdue(payment.clone()), limits.deadline).await?;
    sqlx::query("INSERT INTO payments (id, amount, sender, receiver, deadline) VALUES ($1, $2, $3, $4, $5)")
        .bind(payment.id.to_string())
        .bind(payment.amount)
        .bind(&payment.from)
        .bind(&payment.to)
        .bind(deadline.to_string())
        .execute(&mut *tx)
        .await?;
    let response = accepted(payment.id);
    outbox.publish_in(&mut tx, PaymentReceived { payment, received_at: Utc::now() }).await?;
    tx.commit().await?;
    Ok(response)
}
