//! How fraud decides. The same payment under the same rules always gets the same score, so a repeat
//! decides alike, and a test can tell beforehand.

use clap::{Args, value_parser};
use sha2::{Digest, Sha256};
use uuid::Uuid;

/// The rules that a payment is held against.
#[derive(Args, Clone)]
pub struct Rules {
    /// How many of a hundred payments fraud approves
    #[arg(long = "MALOTE_FRAUD_APPROVE_PERCENT", default_value_t = 70, value_parser = value_parser!(u8).range(..=100))]
    pub approve_percent: u8,
    /// Goes into fraud's score, so that nobody outside can tell which payments pass
    #[arg(long = "MALOTE_FRAUD_SALT", default_value = "")]
    pub salt: String,
    /// Largest amount that fraud approves, in minor units
    #[arg(long = "MALOTE_FRAUD_LIMIT", default_value_t = 1_000_000_000_000, value_parser = value_parser!(i64).range(1..))]
    pub limit: i64,
    /// How many payments an account may make within a minute by the clock; any number unless set
    #[arg(long = "MALOTE_FRAUD_PER_MINUTE")]
    pub per_minute: Option<u32>,
}

impl Rules {
    /// Why the payment may not be made, if so. `earlier` is how many payments the same account has
    /// made within the same minute.
    pub fn refusal(&self, payment: Uuid, amount: i64, earlier: i64) -> Option<&'static str> {
        if amount > self.limit {
            Some("OVER_LIMIT")
        } else if self.per_minute.is_some_and(|limit| earlier >= i64::from(limit)) {
            Some("VELOCITY")
        } else if self.score(payment) >= self.approve_percent {
            Some("RISK")
        } else {
            None
        }
    }

    /// 0 to 99, evenly spread over payments.
    fn score(&self, payment: Uuid) -> u8 {
        let hash = Sha256::new().chain_update(payment).chain_update(&self.salt).finalize();
        let first = hash.iter().take(8).fold(0u64, |number, byte| number << 8 | u64::from(*byte));
        (first % 100) as u8
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rules() -> Rules {
        support::settings::read(|_| None).expect("nothing need be set")
    }

    #[test]
    fn about_seventy_of_a_hundred_pass_and_the_same_ones_each_time() {
        let rules = rules();
        let ids: Vec<Uuid> = (0..10_000).map(|n| Uuid::new_v5(&Uuid::NAMESPACE_OID, &u32::to_be_bytes(n))).collect();
        let passed = ids.iter().filter(|id| rules.refusal(**id, 1, 0).is_none()).count();
        assert!((6_800..7_200).contains(&passed), "{passed}");
        assert!(ids.iter().all(|id| rules.refusal(*id, 1, 0) == rules.refusal(*id, 1, 5)));
        let other = Rules { salt: "pepper".into(), ..rules.clone() };
        assert!(ids.iter().any(|id| rules.refusal(*id, 1, 0) != other.refusal(*id, 1, 0)));
    }

    #[test]
    fn rules_apply_before_the_score() {
        let rules = Rules { approve_percent: 100, limit: 10, per_minute: Some(2), ..rules() };
        let id = Uuid::nil();
        assert_eq!(rules.refusal(id, 10, 1), None);
        assert_eq!(rules.refusal(id, 11, 0), Some("OVER_LIMIT"));
        assert_eq!(rules.refusal(id, 10, 2), Some("VELOCITY"));
        assert_eq!(Rules { approve_percent: 0, ..rules }.refusal(id, 1, 0), Some("RISK"));
    }
}
