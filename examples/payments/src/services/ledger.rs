//! The ledger: moves money by double entry, or says why not.
//!
//! Entries, balances, the inbox row and the outbox row are one transaction. A refusal is no error: it
//! is `payment.failed.v1`, and the payment service undoes what it did.

use super::{Db, Tx};
use crate::{
    contracts::{Payment, PaymentApproved, PaymentFailed, PaymentSettled},
    money,
};
use malote::{Outcome, Service, Transport, events};
use std::sync::Arc;

events! {
    /// How a settlement ends.
    pub enum Settlement { Settled(PaymentSettled), Failed(PaymentFailed) }
}

pub(super) fn service(db: Db, transport: Arc<dyn Transport>) -> Service<Db> {
    Service::new("ledger", db, transport).on(settle)
}

/// A payment is answered once, however often it is approved: by then the balances may say something else.
pub async fn settle(PaymentApproved(payment): PaymentApproved, tx: &mut Tx) -> Outcome<Option<Settlement>> {
    let (from, to) = lock(&payment.from, &payment.to, tx).await?;
    if was_answered(&payment, tx).await? {
        return Ok(None);
    }
    let transfer = match payment.from == payment.to {
        true => Err("SAME_ACCOUNT"),
        false => money::transfer(payment.amount, from, to),
    };
    Ok(Some(match transfer {
        Ok(balances) => {
            book(&payment, balances, tx).await?;
            PaymentSettled(payment).into()
        }
        Err(reason) => {
            let refusal = sqlx::query("INSERT INTO refusals (payment_id, reason) VALUES ($1, $2)");
            refusal.bind(payment.id.to_string()).bind(reason).execute(&mut *tx).await?;
            PaymentFailed { payment, reason: reason.into() }.into()
        }
    }))
}

/// Locks both accounts in the order of their names, so that two payments never wait for each other in a circle,
/// and returns their balances in the order given.
async fn lock(from: &str, to: &str, tx: &mut Tx) -> Outcome<(Option<i64>, Option<i64>)> {
    if from < to {
        let from = balance(from, tx).await?;
        Ok((from, balance(to, tx).await?))
    } else {
        let to = balance(to, tx).await?;
        Ok((balance(from, tx).await?, to))
    }
}

/// Locks an account and returns its balance. An update that changes nothing is the lock that both
/// stores have.
async fn balance(account: &str, tx: &mut Tx) -> Outcome<Option<i64>> {
    let locked = sqlx::query_scalar("UPDATE accounts SET balance = balance WHERE name = $1 RETURNING balance");
    Ok(locked.bind(account).fetch_optional(&mut *tx).await?)
}

/// Asked with both accounts locked, so that of two concurrent handlers the second sees what the first did.
async fn was_answered(payment: &Payment, tx: &mut Tx) -> Outcome<bool> {
    let answer = sqlx::query_scalar::<_, String>(
        "SELECT payment_id FROM entries WHERE payment_id = $1 UNION
         SELECT payment_id FROM refusals WHERE payment_id = $1",
    );
    Ok(answer.bind(payment.id.to_string()).fetch_optional(&mut *tx).await?.is_some())
}

/// Writes both entries in one statement with one amount, and the new balances.
async fn book(payment: &Payment, (left, held): (i64, i64), tx: &mut Tx) -> Outcome {
    let entries = sqlx::query(
        "INSERT INTO entries (payment_id, side, account, amount) VALUES ($1, 'DEBIT', $2, $4), ($1, 'CREDIT', $3, $4)",
    );
    let entries = entries.bind(payment.id.to_string()).bind(&payment.from).bind(&payment.to).bind(payment.amount);
    entries.execute(&mut *tx).await?;
    let change = "UPDATE accounts SET balance = CASE name WHEN $1 THEN $2 ELSE $4 END WHERE name IN ($1, $3)";
    let change = sqlx::query(change);
    change.bind(&payment.from).bind(left).bind(&payment.to).bind(held).execute(&mut *tx).await?;
    Ok(())
}
