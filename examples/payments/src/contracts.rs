//! The events, which are the services' public contracts.
//!
//! Each is named with its version, travels on the topic of that name, and is keyed by the payment's id, so what is said
//! about one payment arrives in order. Its JSON has the payment's members and its own side by side.

use chrono::{DateTime, Utc};
use malote::event;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// What every event says of its payment.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Payment {
    /// Its name, and the key of its events.
    pub id: Uuid,
    /// Whole minor units (cents). The edge keeps them below 10^15 unless it is told otherwise, so that readers whose
    /// numbers are doubles see them exactly.
    pub amount: i64,
    /// The account that pays.
    pub from: String,
    /// The account that is paid.
    pub to: String,
}

/// Somebody asked for the payment, and it was written down.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentReceived {
    /// The payment.
    #[serde(flatten)]
    pub payment: Payment,
    /// When.
    pub received_at: DateTime<Utc>,
}

/// It may be made, as far as fraud is concerned.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentApproved(pub Payment);

/// It looks like fraud; no money was moved.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentRejected {
    /// The payment.
    #[serde(flatten)]
    pub payment: Payment,
    /// Why, as a code: RISK, OVER_LIMIT, VELOCITY. There may be others one day.
    pub reason: String,
}

/// The money was moved.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentSettled(pub Payment);

/// The money could not be moved; none was.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentFailed {
    /// The payment.
    #[serde(flatten)]
    pub payment: Payment,
    /// Why, as a code: SAME_ACCOUNT, UNKNOWN_ACCOUNT, INSUFFICIENT_FUNDS, BALANCE_TOO_LARGE, INVALID_AMOUNT. There may be
    /// others one day.
    pub reason: String,
}

/// It should have had an outcome by now; the payment service says so to itself.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PaymentOverdue(pub Payment);

event! {
    PaymentReceived = "payment.received.v1", PaymentRejected = "payment.rejected.v1", PaymentFailed = "payment.failed.v1";
    key = |event| event.payment.id, keyed_by = "payment"
}
event! {
    PaymentApproved = "payment.approved.v1", PaymentSettled = "payment.settled.v1", PaymentOverdue = "payment.overdue.v1";
    key = |event| event.0.id, keyed_by = "payment"
}
