//! Compares a publisher's table `sent (n, key, type)` with a consumer's table `(position, n)`, which has a row for each effect.

use crate::{
    Violations,
    db::{Db, number},
};
use std::collections::BTreeMap;

/// An event that was committed.
#[derive(Debug)]
pub struct Sent {
    /// Its number, which rises within its key.
    pub n: i64,
    /// Its ordering key.
    pub key: String,
    /// Its type.
    pub kind: String,
}

/// How often an event may take effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// Once, in the order of its key.
    Once,
    /// Once, possibly after later events of its key.
    OnceUnordered,
    /// Never, or as for `Once`: it was sent while an operator drew the line.
    AtMostOnce,
    /// Never.
    Never,
}

/// Both tables.
#[derive(Debug)]
pub struct Journal {
    /// The events.
    pub sent: Vec<Sent>,
    /// The numbers of the events, in the order of their effects.
    pub effects: Vec<i64>,
}

impl Journal {
    /// Reads the effects first, so that the publisher may still be running.
    pub async fn read(publisher: &str, consumer: &str, table: &str) -> Result<Self, sqlx::Error> {
        let effects = Db::open(consumer).await?.rows(["n"], &format!("{table} ORDER BY position")).await?;
        let mut sent = Vec::new();
        for [n, key, kind] in Db::open(publisher).await?.rows(["n", "key", "type"], "sent").await? {
            sent.push(Sent { n: number(&n)?, key, kind });
        }
        Ok(Self { sent, effects: effects.iter().map(|[n]| number(n)).collect::<Result<_, _>>()? })
    }

    /// Returns the events that are lost, repeated, out of order, or should have had no effect.
    pub fn check(&self, expected: impl Fn(&Sent) -> Expected) -> Vec<String> {
        let mut counts = BTreeMap::from_iter(self.sent.iter().map(|event| (event.n, (event, 0))));
        let (mut violations, mut latest) = (Violations::default(), BTreeMap::new());
        for n in &self.effects {
            violations.check(counts.contains_key(n), || format!("{n} was never sent"));
            let Some((event, count)) = counts.get_mut(n) else { continue };
            *count += 1;
            if expected(event) != Expected::OnceUnordered {
                let before = latest.insert(event.key.clone(), *n).unwrap_or(*n);
                violations.check(before <= *n, || format!("{n} took effect after {before}"));
            }
        }
        for (n, (event, count)) in counts {
            let allowed = match expected(event) {
                Expected::Once | Expected::OnceUnordered => 1..=1,
                Expected::AtMostOnce => 0..=1,
                Expected::Never => 0..=0,
            };
            violations.check(allowed.contains(&count), || format!("{n} has {count} effects"));
        }
        violations.0
    }
}
