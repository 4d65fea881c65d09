//! Two variants are measured in turn; their ratios make the table.

use crate::Fallible;
use serde::{Deserialize, Serialize};
use std::{fmt::Write, time::Duration};

/// So often each of two ways is measured.
pub const ROUNDS: usize = 5;

/// What one way's rate is beside the other's.
#[derive(Serialize, Deserialize)]
pub struct Row {
    what: String,
    /// What each round took: the way in question, and the other.
    #[serde(alias = "seconds")]
    amounts: Vec<(f64, f64)>,
}

impl Row {
    /// Of times that were taken in turn: (the way in question, the other). Prints them, too, so that one sees how much the
    /// machine itself varies.
    pub fn of_times(what: impl Into<String>, samples: &[(Duration, Duration)]) -> Self {
        let seconds = samples.iter().map(|(this, other)| (this.as_secs_f64(), other.as_secs_f64()));
        Self::of_amounts(what, seconds.collect())
    }

    /// The same of anything of which less is better.
    pub fn of_amounts(what: impl Into<String>, amounts: Vec<(f64, f64)>) -> Self {
        let what = what.into();
        let pairs: Vec<String> = amounts.iter().map(|(this, other)| format!("{this:.4}/{other:.4}")).collect();
        eprintln!("{what}, in turn: {}", pairs.join(" "));
        Self { what, amounts }
    }

    pub fn median(&self) -> f64 {
        self.ratios().get(self.amounts.len() / 2).copied().unwrap_or(f64::NAN)
    }

    /// From the lowest to the highest.
    fn ratios(&self) -> Vec<f64> {
        let mut ratios: Vec<f64> = self.amounts.iter().map(|(this, other)| other / this).collect();
        ratios.sort_by(f64::total_cmp);
        ratios
    }
}

/// The rows as a table, of Markdown's kind.
pub fn table(rows: &[Row]) -> String {
    let mut table = String::from("| measured | ratio | lowest to highest |\n|---|---|---|\n");
    for row in rows {
        let ratios = row.ratios();
        let (Some(lowest), Some(highest)) = (ratios.first(), ratios.last()) else { continue };
        let median = short(row.median());
        let range = format!("{}–{}", short(*lowest), short(*highest));
        let _ = writeln!(table, "| {} | **{median}** | {range} |", row.what);
    }
    table
}

/// Two digits behind the point, or as many as say something.
fn short(ratio: f64) -> String {
    format!("{ratio:.*}", if ratio < 2.0 { 2 } else { usize::from(ratio < 10.0) })
}

/// Measures two ways in turn, the first one first in every second round.
pub async fn alternate<T>(mut measure: impl AsyncFnMut(bool) -> Fallible<T>) -> Fallible<Vec<(T, T)>> {
    let mut samples = Vec::new();
    for round in 0..ROUNDS {
        samples.push(if round % 2 == 0 {
            let this = measure(true).await?;
            (this, measure(false).await?)
        } else {
            let other = measure(false).await?;
            (measure(true).await?, other)
        });
    }
    Ok(samples)
}
