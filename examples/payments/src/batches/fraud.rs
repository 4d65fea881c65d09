//! Assesses many payments at once.

use super::column;
use crate::{
    contracts::{PaymentApproved, PaymentReceived, PaymentRejected},
    postgres::fraud::Assessment,
    risk::Rules,
};
use malote::{Outcome, postgres::Tx};
use std::collections::{HashMap, HashSet};

/// A sender and a minute: what the velocity rule counts by.
type Window = (String, i64);

/// Holds payments against the rules.
pub async fn assess(events: &[PaymentReceived], tx: &mut Tx, rules: &Rules) -> Outcome<Vec<Assessment>> {
    let windows = column(events, |event| (event.payment.from.clone(), event.received_at.timestamp().div_euclid(60)));
    let ids = column(events, |event| event.payment.id.to_string());
    let (mut counts, counted) = match rules.per_minute {
        Some(_) => (count(&windows, tx).await?, decided(&ids, tx).await?),
        None => Default::default(),
    };
    let mut refusals = Vec::new();
    for (PaymentReceived { payment, .. }, window) in events.iter().zip(&windows) {
        let earlier = counts.entry(window.clone()).or_default();
        refusals.push(rules.refusal(payment.id, payment.amount, *earlier));
        *earlier += i64::from(!counted.contains(&payment.id.to_string()));
    }
    // a decision that was made stands, and is what comes back
    let decide = sqlx::query_as(
        "INSERT INTO decisions (payment_id, sender, amount, minute, approved, reason)
         SELECT unnest($1), unnest($2), unnest($3), unnest($4), unnest($5) IS NULL, unnest($5)
         ON CONFLICT (payment_id) DO UPDATE SET payment_id = excluded.payment_id RETURNING payment_id, reason",
    );
    let decided: Vec<(String, Option<String>)> = decide
        .bind(ids)
        .bind(column(events, |event| &*event.payment.from))
        .bind(column(events, |event| event.payment.amount))
        .bind(column(&windows, |(_, minute)| *minute))
        .bind(refusals)
        .fetch_all(&mut *tx)
        .await?;
    let refused: HashMap<_, _> = decided.into_iter().filter_map(|(id, reason)| Some((id, reason?))).collect();
    Ok(column(events, |PaymentReceived { payment, .. }| match refused.get(&payment.id.to_string()) {
        None => PaymentApproved(payment.clone()).into(),
        Some(reason) => PaymentRejected { payment: payment.clone(), reason: reason.clone() }.into(),
    }))
}

/// How many decisions were made in each window.
async fn count(windows: &[Window], tx: &mut Tx) -> Outcome<HashMap<Window, i64>> {
    let count = sqlx::query_as(
        "SELECT w.sender, w.minute, (SELECT count(*) FROM decisions d WHERE d.sender = w.sender AND d.minute = w.minute)
           FROM (SELECT DISTINCT unnest($1) AS sender, unnest($2) AS minute) AS w",
    );
    let count = count.bind(column(windows, |(sender, _)| sender.as_str())).bind(column(windows, |(_, minute)| *minute));
    let counts: Vec<(String, i64, i64)> = count.fetch_all(&mut *tx).await?;
    Ok(counts.into_iter().map(|(sender, minute, count)| ((sender, minute), count)).collect())
}

/// Which of these payments have a decision already.
async fn decided(ids: &[String], tx: &mut Tx) -> Outcome<HashSet<String>> {
    let find =
        "SELECT id FROM unnest($1) AS id, LATERAL (SELECT FROM decisions WHERE payment_id = id LIMIT 1) AS decision";
    Ok(sqlx::query_scalar(find).bind(ids).fetch_all(&mut *tx).await?.into_iter().collect())
}
