//! `--wait`: whether messages that are tried again are handled, or fail again.

use crate::{
    input::when,
    output::{Cell, Color, CommandError, Exit, ServiceRow, TableRow, count, optional, say, table_of},
    shared::confirm::Target,
};
use futures::future::try_join_all;
use malote::{
    StoreError,
    inspect::{Filter, Inspect, Refused, RowKind, Status},
};
use malote_console::acts::{Outcome, State, Watched};
use std::time::Duration;
use tokio::time::Instant;

/// How many messages of a service are followed at most.
const MAX_WATCHED: u32 = Status::COUNTED as u32;
/// How many are shown to people at most, the worst first.
const MAX_SHOWN: usize = 100;

/// Waiting for the outcome of an action.
#[derive(clap::Args, Clone, Copy)]
pub struct Wait {
    /// Wait until each message is handled or fails again, for up to TIME [default: 5m]
    // also without `=`: a number behind it would else be that of a dead letter
    #[arg(
        long, value_name = "TIME", num_args = 0..=1, default_missing_value = "5m", value_parser = when::seconds,
        help_heading = "Action options"
    )]
    wait: Option<u64>,
}

impl Wait {
    /// Records the state of the messages before the act; none without `--wait`.
    pub async fn begin(self, rows: RowKind, targets: &[Target]) -> Result<Option<Awaited<'_>>, CommandError> {
        let Some(seconds) = self.wait else { return Ok(None) };
        let mut per_target = Vec::new();
        for target in targets {
            let watched = watched(target.inspect(), rows, &target.filter).await;
            per_target.push((target, watched.map_err(|error| target.service.failure(&error))?));
        }
        Ok(Some(Awaited { timeout: Duration::from_secs(seconds), per_target }))
    }
}

async fn watched(store: &dyn Inspect, rows: RowKind, filter: &Filter) -> Result<Watched, StoreError> {
    match rows {
        RowKind::Dead => Watched::letters(store, store.dead(filter, MAX_WATCHED).await?).await,
        _ => Watched::parked(store, store.parked(filter, MAX_WATCHED).await?).await,
    }
}

/// Messages of which an outcome will come, for each of the targets.
pub struct Awaited<'t> {
    timeout: Duration,
    per_target: Vec<(&'t Target, Watched)>,
}

impl Awaited<'_> {
    /// Waits until all but the `refused` have an outcome, or the time is up. The worst comes first.
    pub async fn outcomes(mut self, refused: &[ServiceRow<Refused>]) -> Result<Vec<ServiceRow<Outcome>>, CommandError> {
        let mut all = 0;
        for (Target { service, .. }, watched) in &mut self.per_target {
            watched.leave_out(refused.iter().filter(|of| of.service == service.name).map(|of| of.row.id));
            all += watched.outcomes().len();
        }
        if all > 0 {
            say(&format!("malote: waiting for the outcome of {}", count(all as u64, "message")));
        }
        let end = Instant::now() + self.timeout;
        let settled = self.per_target.into_iter().map(async |(Target { service, .. }, mut watched)| {
            let settled = watched.settle(service.store.inspect(), end).await;
            settled.map_err(|error| service.failure(&error))?;
            Ok(ServiceRow::all(service.name.clone(), watched.into_outcomes()))
        });
        let mut outcomes: Vec<_> = try_join_all(settled).await?.into_iter().flatten().collect();
        outcomes.sort_by_key(|of| of.row.state);
        Ok(outcomes)
    }
}

impl TableRow for Outcome {
    const HEAD: &'static [&'static str] = &["type", "key", "outcome"];
    const NONE: &'static str = "no messages to wait for";
    fn cells(&self) -> Vec<Cell> {
        let outcome = match self.state {
            State::GivenUp => Cell::new("dead-lettered again").fg(Color::Red),
            State::Denied => Cell::new("denied").fg(Color::Red),
            State::Failed => Cell::new("failed again, will be retried").fg(Color::Yellow),
            State::Waiting => Cell::new("still pending"),
            State::Done => Cell::new("handled").fg(Color::Green),
        };
        vec![optional(self.kind.as_deref()), optional(self.key.as_deref()), outcome]
    }
    fn details(&self) -> Vec<String> {
        self.reason.iter().cloned().collect()
    }
}

/// For people, with how many there are of each.
pub fn text(outcomes: &[ServiceRow<Outcome>], several: bool) -> String {
    if outcomes.is_empty() {
        return String::new();
    }
    let counts = State::ALL.map(|state| (outcomes.iter().filter(|of| of.row.state == state).count(), state));
    let counts = counts.iter().filter(|(n, _)| *n > 0).map(|(n, state)| {
        let says = match state {
            State::GivenUp => "dead-lettered again",
            State::Denied => "denied",
            State::Failed => "failed again",
            State::Waiting => "still pending",
            State::Done => "handled",
        };
        format!("{n} {says}")
    });
    let table = table_of(&outcomes[..outcomes.len().min(MAX_SHOWN)], several);
    format!("{table}{}\n", counts.collect::<Vec<_>>().join(", "))
}

/// The exit code for the worst outcome; none if all were handled.
pub fn end(worst: State) -> Option<Exit> {
    match worst {
        State::GivenUp | State::Failed => Some(Exit::Again),
        State::Denied => Some(Exit::Refused),
        State::Waiting => Some(Exit::Open),
        State::Done => None,
    }
}
