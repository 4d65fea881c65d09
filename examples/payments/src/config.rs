//! Settings, all of them by environment; `payments --help` lists them.

use crate::{channel::Notices, risk::Rules};
use clap::{ArgAction, Args, value_parser};
use std::time::Duration;
use support::settings::{Common, milliseconds};

/// Every setting.
#[derive(Args, Clone)]
pub struct Config {
    /// The settings of all programs.
    #[command(flatten)]
    pub common: Common,
    /// The payment service's limits.
    #[command(flatten)]
    pub limits: Limits,
    /// The fraud service's rules.
    #[command(flatten)]
    pub rules: Rules,
    /// Where notices go.
    #[command(flatten)]
    pub notices: Notices,
    /// On PostgreSQL, whether requests and messages are handled in batches: true or false
    #[arg(long = "MALOTE_BATCHES", default_value_t = false, action = ArgAction::Set)]
    pub batches: bool,
    /// On PostgreSQL, whether the payment service uses its own sqlx transaction, and no batches: true or false
    #[arg(long = "MALOTE_PUBLISH_IN", default_value_t = false, action = ArgAction::Set)]
    pub publish_in: bool,
}

/// The payment service's limits.
#[derive(Args, Clone, Copy)]
pub struct Limits {
    /// How many milliseconds a payment may be without an outcome; then it is UNDER_REVIEW
    #[arg(long = "MALOTE_PAYMENT_DEADLINE_MS", default_value = "60000", value_parser = milliseconds(1..))]
    pub deadline: Duration,
    /// Largest amount of a payment, in minor units
    #[arg(long = "MALOTE_MAX_AMOUNT", default_value_t = 1_000_000_000_000_000, value_parser = value_parser!(i64).range(1..))]
    pub amount: i64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::channel::Channel;
    use support::Result;

    fn read(variables: &[(&str, &str)]) -> Result<()> {
        let config: Config = support::settings::from_pairs(variables)?;
        Channel::open(&config.notices, &config.common.data).map(drop)
    }

    #[test]
    fn each_bad_setting_is_named_and_its_value_is_not_told() {
        read(&[]).expect("nothing need be set");
        for (name, value) in [
            ("MALOTE_PAYMENT_DEADLINE_MS", "0"),
            ("MALOTE_MAX_AMOUNT", "0"),
            ("MALOTE_MAX_AMOUNT", "1e15"),
            ("MALOTE_FRAUD_APPROVE_PERCENT", "101"),
            ("MALOTE_FRAUD_LIMIT", "x"),
            ("MALOTE_FRAUD_PER_MINUTE", "-1"),
            ("MALOTE_BATCHES", "some"),
            ("MALOTE_PUBLISH_IN", "some"),
            ("MALOTE_SMTP", "mail"),
            ("MALOTE_WEBHOOK", "https://u:canary@h"),
        ] {
            let error = read(&[(name, value)]).expect_err(value).to_string();
            assert!(error.starts_with(&format!("{name}: ")) && !error.contains("canary"), "{error}");
        }
        read(&[("MALOTE_MAIL_TO", "x")]).expect("no mails are sent");
        let nobody = read(&[("MALOTE_SMTP", "mail:25"), ("MALOTE_MAIL_TO", "x")]).expect_err("no address");
        assert!(nobody.to_string().starts_with("MALOTE_MAIL_TO: "), "{nobody}");
        let both = read(&[("MALOTE_SMTP", "mail:25"), ("MALOTE_WEBHOOK", "http://h")]).expect_err("two ways");
        assert!(both.to_string().starts_with("MALOTE_SMTP: "), "{both}");
    }
}
