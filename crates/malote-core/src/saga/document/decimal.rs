//! Exact comparison of decimal numbers of any length.

use std::cmp::Ordering;

/// `sign × 0.digits × 10^exponent`, without leading or trailing zeros, so equal numbers have equal fields.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Decimal {
    sign: i8,
    exponent: i128,
    digits: String,
}

impl Decimal {
    /// Accepts JSON's notation, also with leading zeros. The exponent must fit in 64 bits.
    pub fn parse(text: &str) -> Option<Self> {
        let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
        if ![whole, fraction].iter().all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit())) {
            return None;
        }
        let all = [whole, fraction].concat();
        let digits = all.trim_start_matches('0');
        // moves the decimal point before the first digit that is not zero
        let exponent = i128::from(exponent.parse::<i64>().ok()?) + digits.len() as i128 - fraction.len() as i128;
        Some(match digits.trim_end_matches('0') {
            "" => Self { sign: 0, exponent: 0, digits: String::new() },
            digits => Self { sign, exponent, digits: digits.to_owned() },
        })
    }

    pub fn is_integer(&self) -> bool {
        self.exponent >= self.digits.len() as i128
    }

    pub fn compare(&self, other: &Self) -> Ordering {
        // with equal exponents, the digits compare as text, since both follow "0."
        let magnitude = (self.exponent, &self.digits).cmp(&(other.exponent, &other.digits));
        self.sign.cmp(&other.sign).then(if self.sign < 0 { magnitude.reverse() } else { magnitude })
    }
}
