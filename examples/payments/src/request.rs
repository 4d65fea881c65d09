//! What a client asks for, and what is wrong with it.

use crate::contracts::Payment;
use axum::http::StatusCode;
use malote::edge::Problem;
use serde::{Deserialize, Deserializer, de::Error as _};
use serde_json::{Number, json};
use support::text::first_invisible;
use uuid::Uuid;

/// The longest name of an account, in characters.
const MAX_NAME: usize = 64;

/// The body of `POST /payment`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PaymentRequest {
    #[serde(deserialize_with = "whole")]
    amount: i64,
    from: String,
    to: String,
}

/// Reads a whole number exactly, or says what is expected in the client's own terms.
fn whole<'de, D: Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
    let number = Number::deserialize(deserializer)?;
    let expected = "the amount must be in whole minor units (cents), such as 1500, and below 2^63";
    number.as_i64().ok_or_else(|| D::Error::custom(expected))
}

impl PaymentRequest {
    /// The payment, under a new id; or all validation errors at once.
    pub fn check(self, max_amount: i64) -> Result<Payment, Problem> {
        let Self { amount, from, to } = self;
        for (field, name) in [("from", &from), ("to", &to)] {
            if let Some(code) = first_invisible(name) {
                let detail =
                    format!("`{field}` holds the control character {code}, which nobody can see: leave it out.");
                return Err(Problem::new(StatusCode::BAD_REQUEST, detail));
            }
        }
        let is_payable = (1..=max_amount).contains(&amount);
        let fault = || format!("is {amount}, and must be from 1 to {max_amount} minor units (cents)");
        let amount_fault = (!is_payable).then(fault);
        let faults = [("amount", amount_fault), ("from", name_fault(&from)), ("to", name_fault(&to))];
        let faults: Vec<_> = faults.into_iter().filter_map(|(field, fault)| Some((field, fault?))).collect();
        if faults.is_empty() {
            return Ok(Payment { id: Uuid::now_v7(), amount, from, to });
        }
        let details: Vec<_> = faults.iter().map(|(field, fault)| format!("`{field}` {fault}")).collect();
        let errors: Vec<_> = faults.iter().map(|(field, fault)| json!({"field": field, "detail": fault})).collect();
        let problem = Problem::new(StatusCode::UNPROCESSABLE_ENTITY, format!("{}.", details.join("; ")));
        Err(problem.kind("urn:payments:problem:invalid-payment").title("Invalid payment").with("errors", errors))
    }
}

/// What is wrong with an account's name. Names are taken as they come: nothing is cut off or changed.
fn name_fault(name: &str) -> Option<String> {
    let length = name.chars().count();
    if !(1..=MAX_NAME).contains(&length) {
        Some(format!("has {length} characters, and must have 1 to {MAX_NAME}"))
    } else if name.trim() != name {
        Some("begins or ends with white space: leave it out".into())
    } else {
        None
    }
}
