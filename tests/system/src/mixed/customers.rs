//! The customers of the mixed system.

use crate::{Edge, Load, payments::body};
use checker::mixed::{FRAUD_LIMIT, NOBODY, Payment};
use std::time::Duration;
use tokio::time::{MissedTickBehavior, interval};

/// Few, so that each key has events on both sides of a switch.
pub(super) const ACCOUNTS: usize = 13;
const PACE: Duration = Duration::from_millis(25);

pub(super) fn account(number: usize) -> String {
    format!("account-{}", number % ACCOUNTS)
}

/// One in ten is rejected by fraud, and one in ten fails in the ledger.
pub(super) async fn customer(edge: Edge, number: usize) -> Payment {
    let payment = Payment {
        id: format!("payment-{number}"),
        from: account(number),
        to: if number % 10 == 4 { NOBODY.to_owned() } else { account(number + 1 + number % 5) },
        amount: if number % 10 == 9 { FRAUD_LIMIT + 1 } else { 1 + number as i64 % 1500 },
    };
    edge.post("/payment", Some(&payment.id), &body(payment.amount, &payment.from, &payment.to), &[202]).await;
    payment
}

/// Sends up to 40 customers a second until `work` is done.
pub async fn under_load<T>(load: &mut Load<Payment>, work: impl Future<Output = T>) -> T {
    let mut work = Box::pin(work);
    let mut pace = interval(PACE);
    pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            result = &mut work => return result,
            _ = pace.tick() => load.send(1),
        }
    }
}
