//! The rows of one candidate.

use super::{Difference, DifferenceKind, Layout, Rule};
use sha2::{Digest, Sha256};
use uuid::Uuid;

const MAX_SHOWN_ROWS: usize = 3;
const MAX_SHOWN_BYTES: usize = 100;

/// A key's rows on one side.
#[derive(Default)]
pub struct Rows {
    count: u64,
    /// By column, the sum of the values' hashes, which does not depend on the rows' order.
    sums: Vec<u128>,
    shown: Vec<Vec<Option<String>>>,
}

impl Rows {
    /// Adds a row.
    pub fn add(&mut self, layout: &Layout, values: &[Option<&str>]) {
        self.count += 1;
        self.sums.resize(values.len(), 0);
        for (column, (sum, value)) in self.sums.iter_mut().zip(values).enumerate() {
            *sum = sum.wrapping_add(value.map_or(0, |value| hash(layout.canonical(column, value).as_bytes())));
        }
        if self.shown.len() < MAX_SHOWN_ROWS {
            self.shown.push(values.iter().map(|value| value.map(shortened)).collect());
        }
    }

    /// The number of rows.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Compares the sides of a key.
    pub fn compare(rule: &Rule, layout: &Layout, key: &str, [left, right]: [Self; 2]) -> Option<Difference> {
        let kind = rule.keys.judge([left.count, right.count], left.sums == right.sums)?;
        let names = match rule.sides.each_ref().map(|side| side.service.as_str()) {
            [left, right] if left == right => ["the left query", "the right query"],
            services => services,
        };
        let summary = match kind {
            DifferenceKind::OnlyLeft => format!("missing in {}", names[1]),
            DifferenceKind::OnlyRight => format!("missing in {}", names[0]),
            DifferenceKind::Duplicate if left.count > 1 => format!("{} rows in {}", left.count, names[0]),
            DifferenceKind::Duplicate => format!("{} rows in {}", right.count, names[1]),
            DifferenceKind::Unequal => {
                let unequal = layout.names.iter().enumerate().filter(|(at, _)| left.sums[*at] != right.sums[*at]);
                let unequal = Vec::from_iter(unequal.map(|(_, name)| name.as_str()));
                format!("{} {}", unequal.join(", "), if unequal.len() == 1 { "differs" } else { "differ" })
            }
        };
        // acceptances store it, so this format must not change
        let mut content = [rule.name.as_bytes(), &[0xff], key.as_bytes(), &[0xff]].concat();
        for rows in [&left, &right] {
            content.extend(rows.count.to_be_bytes());
            content.extend(rows.sums.iter().flat_map(|sum| sum.to_be_bytes()));
        }
        let fingerprint = Uuid::from_u64_pair(key_hash(key), hash(&content) as u64);
        Some(Difference { key: key.to_owned(), kind, summary, left: left.shown, right: right.shown, fingerprint })
    }
}

/// The first half of a fingerprint.
pub(super) fn key_hash(key: &str) -> u64 {
    hash(key.as_bytes()) as u64
}

fn hash(bytes: &[u8]) -> u128 {
    let hash = Sha256::digest(bytes);
    u128::from_be_bytes(std::array::from_fn(|at| hash[at]))
}

fn shortened(value: &str) -> String {
    match value.len() > MAX_SHOWN_BYTES {
        true => format!("{}…", &value[..value.floor_char_boundary(MAX_SHOWN_BYTES)]),
        false => value.to_owned(),
    }
}
