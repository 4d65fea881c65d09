//! Settles many payments at once: locks their accounts, decides in memory, and writes the result.

use super::column;
use crate::{
    contracts::{Payment, PaymentApproved, PaymentFailed, PaymentSettled},
    money,
    postgres::ledger::Settlement,
};
use malote::{Outcome, postgres::Tx};
use std::collections::{BTreeSet, HashMap, HashSet};

type Balances = HashMap<String, i64>;

pub(super) async fn settle(events: &[PaymentApproved], tx: &mut Tx) -> Outcome<Vec<Option<Settlement>>> {
    let mut balances = lock(events, tx).await?;
    let mut answered = answered(events, tx).await?;
    let (mut booked, mut refused, mut settlements) = (Vec::new(), Vec::new(), Vec::new());
    for PaymentApproved(payment) in events {
        let is_new = answered.insert(payment.id.to_string());
        settlements.push(is_new.then(|| match transfer(payment, &mut balances) {
            Ok(()) => {
                booked.push(payment);
                PaymentSettled(payment.clone()).into()
            }
            Err(reason) => {
                refused.push((payment.id.to_string(), reason));
                PaymentFailed { payment: payment.clone(), reason: reason.into() }.into()
            }
        }));
    }
    book(&booked, balances, tx).await?;
    if !refused.is_empty() {
        let (ids, reasons): (Vec<_>, Vec<_>) = refused.into_iter().unzip();
        let refuse = sqlx::query("INSERT INTO refusals (payment_id, reason) SELECT unnest($1), unnest($2)");
        refuse.bind(ids).bind(reasons).execute(&mut *tx).await?;
    }
    Ok(settlements)
}

fn transfer(Payment { from, to, amount, .. }: &Payment, balances: &mut Balances) -> Result<(), &'static str> {
    if from == to {
        return Err("SAME_ACCOUNT");
    }
    let (left, held) = money::transfer(*amount, balances.get(from).copied(), balances.get(to).copied())?;
    balances.extend([(from.clone(), left), (to.clone(), held)]);
    Ok(())
}

/// Locks the accounts in the order of their names, so that batches never wait for each other in a circle.
async fn lock(events: &[PaymentApproved], tx: &mut Tx) -> Outcome<Balances> {
    let names: BTreeSet<&str> =
        events.iter().flat_map(|PaymentApproved(payment)| [&*payment.from, &*payment.to]).collect();
    let lock = sqlx::query_as(
        "SELECT account.* FROM unnest($1) AS wanted,
                LATERAL (SELECT name, balance FROM accounts WHERE name = wanted FOR NO KEY UPDATE) AS account",
    );
    Ok(lock.bind(Vec::from_iter(names)).fetch_all(&mut *tx).await?.into_iter().collect())
}

/// The payments that have an answer. Asked with their accounts locked, so that it sees what a concurrent handler did.
async fn answered(events: &[PaymentApproved], tx: &mut Tx) -> Outcome<HashSet<String>> {
    let find = sqlx::query_scalar(
        "SELECT id FROM unnest($1) AS id,
                LATERAL (SELECT FROM entries WHERE payment_id = id UNION ALL
                         SELECT FROM refusals WHERE payment_id = id LIMIT 1) AS answer",
    );
    let ids = column(events, |PaymentApproved(payment)| payment.id.to_string());
    Ok(find.bind(ids).fetch_all(&mut *tx).await?.into_iter().collect())
}

/// Writes both entries of each payment, and the new balances.
async fn book(payments: &[&Payment], balances: Balances, tx: &mut Tx) -> Outcome {
    let (names, balances): (Vec<_>, Vec<_>) = balances.into_iter().unzip();
    sqlx::query(
        "WITH booked AS (INSERT INTO entries (payment_id, side, account, amount)
                         SELECT unnest($1), 'DEBIT', unnest($2), unnest($4) UNION ALL
                         SELECT unnest($1), 'CREDIT', unnest($3), unnest($4))
         UPDATE accounts SET balance = new.balance
           FROM (SELECT unnest($5) AS name, unnest($6) AS balance LIMIT (SELECT cardinality($5))) AS new
          WHERE accounts.name = new.name",
    )
    .bind(column(payments, |payment| payment.id.to_string()))
    .bind(column(payments, |payment| &*payment.from))
    .bind(column(payments, |payment| &*payment.to))
    .bind(column(payments, |payment| payment.amount))
    .bind(names)
    .bind(balances)
    .execute(&mut *tx)
    .await?;
    Ok(())
}
