//! `--wait` and `--follow`: whether the messages and sagas of an action succeed, or fail again.

use crate::{
    connect::database::Service,
    input::when,
    output::{self, Cell, Color, CommandError, Exit, ServiceRow, count, optional, say},
    shared::bulk::progress_bar,
};
use futures::future::try_join_all;
use malote::StoreError;
use malote_console::{
    acts::{Outcome, State, Watched},
    keys::key_of_lane,
};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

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
    pub fn patience(self) -> Option<Patience> {
        self.wait.map(Duration::from_secs).map(Patience::Messages)
    }
}

/// What to wait for, and for how long.
#[derive(Clone, Copy)]
pub enum Patience {
    Messages(Duration),
    Sagas { wait: Duration, follow: Option<Duration> },
}

impl Patience {
    /// Waits until all rows have an outcome, the time is up, or `stop`. The worst outcome comes first.
    pub async fn outcomes(
        self,
        mut services: Vec<(&Service, Watched)>,
        stop: &CancellationToken,
    ) -> Result<Vec<ServiceRow<Outcome>>, CommandError> {
        services.retain(|(_, watched)| !watched.outcomes().is_empty());
        let all: usize = services.iter().map(|(_, watched)| watched.outcomes().len()).sum();
        if all > 0 {
            let noun = if matches!(self, Self::Messages(_)) { "message" } else { "saga action" };
            say(&format!("malote: waiting for the outcome of {}", count(all as u64, noun)));
        }
        let settled = services.into_iter().map(async |(service, mut watched)| {
            let settled = stop.run_until_cancelled(self.settle(service, &mut watched)).await;
            settled.transpose().map_err(|error| service.failure(&error))?;
            let outcomes = match self {
                Self::Sagas { follow: None, .. } => watched.executions(),
                _ => watched.into_outcomes(),
            };
            Ok::<_, CommandError>(ServiceRow::all(service.name.clone(), outcomes))
        });
        let mut outcomes: Vec<_> = try_join_all(settled).await?.into_iter().flatten().collect();
        outcomes.sort_by_key(|of| of.row.state);
        Ok(outcomes)
    }

    async fn settle(self, service: &Service, watched: &mut Watched) -> Result<(), StoreError> {
        let store = service.store.inspect();
        let timeout = match self {
            Self::Messages(timeout) => timeout,
            Self::Sagas { wait, follow } => {
                let bar = progress_bar(&format!("{}: executing", service.name));
                bar.set_length(watched.saga_actions().count() as u64);
                watched.await_saga_actions(store, wait, |executed| bar.set_position(executed as u64)).await?;
                let Some(follow) = follow else { return Ok(()) };
                let is_executing = watched.saga_actions().any(|(.., result)| result.is_some());
                if is_executing { follow } else { Duration::ZERO }
            }
        };
        watched.settle(store, Instant::now() + timeout).await
    }

    fn word(self, state: State) -> &'static str {
        match (state, self) {
            (State::GivenUp, Self::Messages(_)) => "dead-lettered again",
            (State::GivenUp, _) => "stuck again",
            (State::Denied, _) => "denied",
            (State::Failed, _) => "failed again",
            (State::Waiting, Self::Sagas { follow: None, .. }) => "recorded, but not executed yet",
            (State::Waiting, _) => "still pending",
            (State::Done, Self::Messages(_)) => "handled",
            (State::Done, Self::Sagas { follow: None, .. }) => "executed",
            (State::Done, _) => "finished",
        }
    }
}

/// A table of the first outcomes, and the number of each kind. Of many outcomes, only failures are listed.
pub fn text(patience: Patience, outcomes: &[ServiceRow<Outcome>], not_awaited: Option<u64>, several: bool) -> String {
    let (are_messages, first) = (matches!(patience, Patience::Messages(_)), usize::from(!several));
    let shown =
        outcomes.iter().take(MAX_SHOWN).filter(|of| outcomes.len() <= MAX_SHOWN || of.row.state < State::Waiting);
    let rows = shown.map(|ServiceRow { service, row }| {
        let word = patience.word(row.state);
        let outcome = match row.state {
            State::GivenUp | State::Denied => Cell::new(word).fg(Color::Red),
            State::Failed => Cell::new(row.state.as_str()).fg(Color::Yellow),
            State::Waiting => Cell::new(word),
            State::Done => Cell::new(word).fg(Color::Green),
        };
        let mut cells = match are_messages {
            true => {
                let key = optional(row.key.as_deref().map(key_of_lane));
                vec![output::text(service), key, optional(row.kind.as_deref()), outcome]
            }
            false => vec![output::text(service), output::text(&row.what), outcome],
        };
        (cells.split_off(first), row.reason.as_deref().map(output::short_detail))
    });
    let rows: Vec<_> = rows.collect();
    let head: &[&str] =
        if are_messages { &["service", "key", "type", "outcome"] } else { &["service", "saga", "outcome"] };
    let table =
        if rows.is_empty() { String::new() } else { output::table_with_details(&head[first..], rows.into_iter()) };
    let counts = State::ALL.map(|state| (outcomes.iter().filter(|of| of.row.state == state).count(), state));
    let counts = counts.into_iter().filter(|(n, _)| *n > 0).map(|(n, state)| format!("{n} {}", patience.word(state)));
    let counts: Vec<_> = counts.chain(not_awaited.map(|n| format!("{n} not awaited"))).collect();
    if counts.is_empty() { table } else { format!("{table}{}\n", counts.join(", ")) }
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
