//! Two variants are measured in turn; their ratios make the table.

use crate::Fallible;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// So often each of two ways is measured.
pub const ROUNDS: usize = 5;

/// What one way's rate is beside the other's.
#[derive(Serialize, Deserialize)]
pub struct Row {
    what: String,
    /// What each round took: the way in question, and the other.
    amounts: Vec<(f64, f64)>,
    /// Headline rows have one; they are shown on the performance page.
    unit: Option<Unit>,
}

/// How a row's times are shown.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub enum Unit {
    /// As a rate, for rounds of so many items.
    PerSecond(i64),
    Milliseconds,
}

impl Unit {
    fn show(self, seconds: f64) -> String {
        match self {
            Self::PerSecond(items) => format!("{}/s", rounded(items as f64 / seconds)),
            Self::Milliseconds => format!("{} ms", short(seconds * 1e3)),
        }
    }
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
        Self { what, amounts, unit: None }
    }

    /// Makes it a headline row.
    pub fn headline(self, unit: Unit) -> Self {
        Self { unit: Some(unit), ..self }
    }

    pub fn is_headline(&self) -> bool {
        self.unit.is_some()
    }

    /// The median of its ratios.
    pub fn median(&self) -> f64 {
        self.spread(|(this, other)| other / this).map_or(f64::NAN, |[_, median, _]| median)
    }

    /// The lowest, the median and the highest value over the rounds.
    fn spread(&self, value: fn(&(f64, f64)) -> f64) -> Option<[f64; 3]> {
        let mut values: Vec<f64> = self.amounts.iter().map(value).collect();
        values.sort_by(f64::total_cmp);
        Some([*values.first()?, values[values.len() / 2], *values.last()?])
    }

    fn line(&self) -> Option<String> {
        let [lowest, median, highest] = self.spread(|(this, other)| other / this)?.map(short);
        let [this, other] = [self.spread(|round| round.0)?, self.spread(|round| round.1)?]
            .map(|[_, median, _]| self.unit.map(|unit| unit.show(median)).unwrap_or_default());
        Some(format!("| {} | {this} | {other} | **{median}** ({lowest}–{highest}) |\n", self.what))
    }
}

/// The rows as a Markdown table.
pub fn table(rows: &[Row]) -> String {
    let head = "| measured | malote | baseline | ratio (range) |\n|---|---|---|---|\n".to_owned();
    std::iter::once(head).chain(rows.iter().filter_map(Row::line)).collect()
}

/// Three significant digits, with a comma before the thousands.
fn rounded(rate: f64) -> String {
    let step = 10_f64.powf((rate.log10().floor() - 2.0).max(0.0));
    match ((rate / step).round() * step) as u64 {
        whole @ ..1000 => whole.to_string(),
        whole => format!("{},{:03}", whole / 1000, whole % 1000),
    }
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
