//! How long a list is: it says so where it ends, and goes on when that is asked for.

use maud::{Markup, html};
use serde::Deserialize;

/// How many rows are shown at first, by what factor each press raises that, and where it ends.
const FIRST: u32 = 50;
const MORE: u32 = 5;
const FEW: u32 = 20;
const LAST: u32 = 2_500;

/// The rows that a list may have.
#[derive(Clone, Copy, Deserialize)]
pub(super) struct Most(u32);

impl Default for Most {
    fn default() -> Self {
        Self(FIRST)
    }
}

impl Most {
    /// For a list of which each entry has a look of its own.
    pub fn few() -> Self {
        Self(FEW)
    }

    pub fn rows(self) -> usize {
        self.0.clamp(1, LAST) as usize
    }

    /// Says that a list is cut here, and leads on: to the same path with the same fields.
    pub fn cut(self, which: &str, path: &str, fields: &[(&str, &str)]) -> Markup {
        let (rows, next) = (self.rows(), (self.0.max(1).saturating_mul(MORE)).min(LAST));
        let most = next.to_string();
        let fields = serde_urlencoded::to_string([fields, &[("most", most.as_str())]].concat()).unwrap_or_default();
        html! {
            p.choice {
                span.facts { "Showing " (which) ", up to " (rows) "." }
                @if rows < LAST as usize { a.button href=(format!("{path}?{fields}")) { "Show up to " (next) } }
                @else { span.facts { "Use the search to find others." } }
            }
        }
    }
}
