//! Whether a flow without a saga has failed. Events do not declare that, so it is inferred from the names of their types.

use crate::operate::facts::Event;

const FAILURES: [&str; 11] = [
    "aborted",
    "canceled",
    "cancelled",
    "declined",
    "denied",
    "error",
    "expired",
    "failed",
    "failure",
    "refused",
    "rejected",
];
/// These follow a failure without repairing it.
const COMPENSATIONS: [&str; 5] = ["compensated", "refunded", "released", "reversed", "voided"];

/// The type of the event with which the latest conversation among these events has failed.
pub(crate) fn failure(events: &[Event]) -> Option<&str> {
    let mut events = Vec::from_iter(events);
    events.sort_by_key(|event| (event.at, event.id));
    let latest = *events.last()?;
    events.retain(|event| event.correlation == latest.correlation);
    unrepaired(&Vec::from_iter(events.iter().map(|event| event.kind.as_str())))
}

/// The last failure after which its subject has no further event: `payment.settled` repairs `payment.declined`, and
/// `mail.sent` does not.
fn unrepaired<'a>(types: &[&'a str]) -> Option<&'a str> {
    let mut later: Vec<Vec<String>> = Vec::new();
    for kind in types.iter().rev() {
        let words = words(kind);
        match words.iter().position(|word| FAILURES.contains(&word.as_str())) {
            Some(at) if !later.iter().any(|next| next.starts_with(&words[..at])) => return Some(kind),
            None if !words.iter().any(|word| COMPENSATIONS.contains(&word.as_str())) => later.push(words),
            _ => {}
        }
    }
    None
}

/// Splits at punctuation, digits and camel case.
fn words(kind: &str) -> Vec<String> {
    let chars = Vec::from_iter(kind.chars());
    let runs = chars.chunk_by(|a, b| a.is_alphabetic() && b.is_alphabetic() && !(a.is_lowercase() && b.is_uppercase()));
    runs.filter(|run| run[0].is_alphabetic()).map(|run| String::from_iter(run).to_lowercase()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_counts_until_its_subject_continues() {
        for (types, failure) in [
            ("payment.received.v1 payment.settled.v1", None),
            ("payment.received.v1 payment.failed.v1", Some("payment.failed.v1")),
            ("PaymentDeclined MailSent", Some("PaymentDeclined")),
            ("PAYMENT_FAILED PAYMENT_REFUNDED", Some("PAYMENT_FAILED")),
            ("com.shop.payment.declined com.shop.mail.sent", Some("com.shop.payment.declined")),
            ("payment.declined payment.settled", None),
            ("terror.film.rented", None),
            ("", None),
        ] {
            assert_eq!(unrepaired(&Vec::from_iter(types.split(' '))), failure, "{types}");
        }
    }
}
