//! How long healthy payments wait for fraud's decision while others fail.

use crate::db::{Db, number};
use sqlx::Result;
use std::{collections::BTreeMap, time::Duration};

/// Leaves room for a busy machine. A payment that is suspended with the failing ones waits longer.
pub const MAX_HEALTHY_DELAY: Duration = Duration::from_secs(10);

/// The time from each payment's row to its decision's row, or until now if there is none.
#[derive(Debug, Default)]
pub struct Delays {
    /// One for each payment.
    pub times: Vec<Duration>,
    /// How many payments have no decision.
    pub undecided: usize,
}

impl Delays {
    /// Reads those of some payments. Both databases must be on one PostgreSQL server, whose clock they share.
    pub async fn read(databases: &str, payments: &[String]) -> Result<Self> {
        let created = millis(&mut Db::of(databases, "payment").await?, "id", "created_at", "payments").await?;
        let with_now = "(SELECT payment_id, decided_at FROM decisions UNION ALL SELECT 'now', now()) AS decided";
        let decided = millis(&mut Db::of(databases, "fraud").await?, "payment_id", "decided_at", with_now).await?;
        let mut delays = Self::default();
        for id in payments {
            let start = created.get(id).ok_or(sqlx::Error::RowNotFound)?;
            let end = decided.get(id).unwrap_or(&decided["now"]);
            delays.times.push(Duration::from_millis(u64::try_from(end - start).unwrap_or(0)));
            delays.undecided += usize::from(!decided.contains_key(id));
        }
        Ok(delays)
    }

    /// Says how many exceed the bound, if any do.
    pub fn violation(&self) -> Option<String> {
        let (late, all) = (self.times.iter().filter(|time| **time > MAX_HEALTHY_DELAY).count(), self.times.len());
        (late > 0).then(|| format!("{late} of {all} healthy payments waited over {MAX_HEALTHY_DELAY:?}"))
    }
}

/// A column of times, in milliseconds since 1970, by key.
async fn millis(db: &mut Db, key: &str, time: &str, from: &str) -> Result<BTreeMap<String, i64>> {
    let time = format!("(extract(epoch FROM {time}) * 1000)::int8");
    db.rows([key, time.as_str()], from).await?.into_iter().map(|[key, time]| Ok((key, number(&time)?))).collect()
}
