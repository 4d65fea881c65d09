//! The fraud service: says of each payment whether it may be made, and remembers what it said.

use super::{Db, Tx};
use crate::{
    contracts::{PaymentApproved, PaymentReceived, PaymentRejected},
    risk::Rules,
};
use malote::{Outcome, Service, Transport, events, with};
use std::sync::Arc;

events! {
    /// How an assessment comes out.
    pub enum Assessment { Approved(PaymentApproved), Rejected(PaymentRejected) }
}

pub(super) fn service(db: Db, transport: Arc<dyn Transport>, rules: Rules) -> Service<Db> {
    Service::new("fraud", db, transport).on(with(rules, assess))
}

/// Holds a payment against the rules.
pub async fn assess(event: PaymentReceived, tx: &mut Tx, rules: &Rules) -> Outcome<Assessment> {
    let PaymentReceived { payment, received_at } = event;
    let minute = received_at.timestamp().div_euclid(60);
    let earlier = match rules.per_minute {
        Some(_) => {
            let count = sqlx::query_scalar("SELECT count(*) FROM decisions WHERE sender = $1 AND minute = $2");
            count.bind(&payment.from).bind(minute).fetch_one(&mut *tx).await?
        }
        None => 0,
    };
    let refusal = rules.refusal(payment.id, payment.amount, earlier);
    // a decision that was made stands, and is what comes back
    let decision = sqlx::query_scalar(
        "INSERT INTO decisions (payment_id, sender, amount, minute, approved, reason)
         VALUES ($1, $2, $3, $4, $5, $6)
         ON CONFLICT (payment_id) DO UPDATE SET payment_id = excluded.payment_id RETURNING reason",
    );
    let refusal: Option<String> = decision
        .bind(payment.id.to_string())
        .bind(&payment.from)
        .bind(payment.amount)
        .bind(minute)
        .bind(refusal.is_none())
        .bind(refusal)
        .fetch_one(&mut *tx)
        .await?;
    Ok(match refusal {
        None => PaymentApproved(payment).into(),
        Some(reason) => PaymentRejected { payment, reason }.into(),
    })
}
