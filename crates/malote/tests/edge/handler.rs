//! The bank's handler, which does what the request's body asks for.

use super::{fixture::HASTY, wrapper::in_one_poll_if};
use crate::common::{RawSql, signal};
use axum::{
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use malote::{
    IdempotencyStore, Transaction,
    edge::{Attempt, Body, Problem},
};
use serde::Deserialize;
use std::{
    collections::HashSet,
    sync::{Arc, Mutex},
};
use tokio::sync::{Semaphore, watch};

/// What the handler does, instead of paying.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "snake_case")]
pub enum Behavior {
    #[default]
    Pay,
    /// A lasting no.
    Refuse,
    /// A no of the moment.
    Later,
    /// A fault that the handler tells itself.
    Fault,
    /// A fault of the database, after something was written.
    Broken,
    Panic,
    /// Success without a commit.
    Forget,
    /// A commit without an answer: `tx.commit()`.
    CommitApart,
    /// A commit of a fault.
    CommitFault,
    /// A commit with an answer too large to be kept.
    Huge,
    /// No end.
    Stall,
    /// Committed, but the handler goes down before it can say so.
    PanicAfter,
    /// Committed, but the handler never says so.
    StallAfter,
}

#[derive(Deserialize)]
pub struct Order {
    pub amount: i64,
    /// What happens the first time.
    #[serde(default)]
    first: Behavior,
    /// Waits for the gate, before its transaction or inside.
    #[serde(default)]
    hold: Hold,
}

#[derive(Default, Deserialize, PartialEq)]
#[serde(rename_all = "snake_case")]
enum Hold {
    #[default]
    No,
    Before,
    Inside,
}

/// What the test and the handler share.
pub struct HandlerState {
    /// How many requests have come to the gate.
    pub waiting: watch::Sender<usize>,
    /// Opened by the test.
    pub gate: Semaphore,
    /// How often a handler ran.
    pub runs: watch::Sender<usize>,
    /// How many handlers are over, one way or another.
    pub over: watch::Sender<usize>,
    /// Called between the work and the commit.
    pub before_commit: Mutex<Option<Box<dyn Fn() + Send>>>,
    /// How many requests `/busy` serves right now, and how many it served at most.
    pub busy: Mutex<(usize, usize)>,
    seen: Mutex<HashSet<String>>,
}

/// Counts a handler when it is dropped.
struct CountOnDrop(Arc<HandlerState>);

impl Drop for CountOnDrop {
    fn drop(&mut self) {
        self.0.over.send_modify(|over| *over += 1);
    }
}

impl Default for HandlerState {
    fn default() -> Self {
        Self {
            waiting: watch::Sender::new(0),
            gate: Semaphore::new(0),
            runs: watch::Sender::new(0),
            over: watch::Sender::new(0),
            before_commit: Mutex::new(None),
            busy: Mutex::default(),
            seen: Mutex::default(),
        }
    }
}

impl HandlerState {
    async fn wait(&self) {
        self.waiting.send_modify(|waiting| *waiting += 1);
        self.gate.acquire().await.unwrap().forget();
    }
    /// Lets the next run of a key be its first.
    pub fn forget(&self, key: &str) {
        self.seen.lock().unwrap().remove(&format!("anonymous {key}"));
    }
    pub async fn until_waiting(&self, many: usize) {
        let mut waiting = self.waiting.subscribe();
        signal("requests wait at the gate", waiting.wait_for(|waiting| *waiting >= many)).await.unwrap();
    }
}

pub async fn busy(State(state): State<Arc<HandlerState>>) {
    let change = |by: isize| {
        let mut busy = state.busy.lock().unwrap();
        busy.0 = busy.0.checked_add_signed(by).unwrap();
        busy.1 = busy.1.max(busy.0);
    };
    change(1);
    state.wait().await;
    change(-1);
}

pub async fn pay<S: IdempotencyStore<Tx: RawSql>>(
    State(state): State<Arc<HandlerState>>,
    uri: axum::extract::OriginalUri,
    attempt: Attempt<S>,
    Body(order): Body<Order>,
) -> Result<Response, Problem> {
    let _over = CountOnDrop(state.clone());
    state.runs.send_modify(|runs| *runs += 1);
    let (key, path, caller) = (attempt.key().to_owned(), uri.path().to_owned(), attempt.caller().to_owned());
    let first = state.seen.lock().unwrap().insert(format!("{caller} {key}"));
    let behavior = if first { order.first } else { Behavior::Pay };
    let hold = if first { order.hold } else { Hold::No };
    // the short work time must end at a stall or during the commit, and not before
    let hasty = path == HASTY;
    if hold == Hold::Before {
        in_one_poll_if(hasty, state.wait()).await;
    }
    match behavior {
        Behavior::Refuse => {
            return Err(Problem::new(StatusCode::CONFLICT, "The account is closed.").with("account", "a"));
        }
        Behavior::Later => return Err(Problem::new(StatusCode::TOO_MANY_REQUESTS, "Not now.")),
        Behavior::Fault => return Err(Problem::new(StatusCode::BAD_GATEWAY, "The other bank is away.")),
        Behavior::Forget => return Ok(Response::default()),
        _ => {}
    }
    let mut tx = in_one_poll_if(hasty, attempt.begin()).await?;
    in_one_poll_if(hasty, tx.run(format!("insert into payment values ('{key}', '{caller}', '{path}')"))).await?;
    if hold == Hold::Inside {
        state.wait().await;
    }
    match behavior {
        Behavior::Broken => tx.run("insert into payment values (null, null, null)".into()).await?,
        Behavior::Panic => panic!("as the test wants it"),
        Behavior::CommitApart => {
            tx.commit().await?;
            return Ok(StatusCode::ACCEPTED.into_response());
        }
        Behavior::CommitFault => return Ok(attempt.commit(tx, StatusCode::BAD_GATEWAY).await),
        Behavior::Huge => return Ok(attempt.commit(tx, "x".repeat(2_000_000)).await),
        Behavior::Stall => std::future::pending().await,
        _ => {}
    }
    if let Some(call) = &*state.before_commit.lock().unwrap() {
        call();
    }
    let answer = serde_json::json!({"id": uuid::Uuid::now_v7(), "caller": caller, "amount": order.amount});
    let location = [("location", format!("{path}/{key}"))];
    let commit = attempt.commit(tx, (StatusCode::ACCEPTED, location, Body(answer)));
    let response = in_one_poll_if(behavior == Behavior::StallAfter, commit).await;
    match behavior {
        Behavior::PanicAfter => panic!("as the test wants it"),
        Behavior::StallAfter => std::future::pending().await,
        _ => Ok(response),
    }
}
