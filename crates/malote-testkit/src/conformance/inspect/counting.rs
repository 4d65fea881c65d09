//! An executor that counts the statements of another, and can fail at one of them.

use chrono::NaiveDate;
use malote_core::{
    Class, Envelope, Read, ServiceStore, StoreError,
    inspect::InspectFuture,
    internal::operator::{Executor, Query, RowSink, Transaction},
    relay::Window,
};
use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering::Relaxed},
};

pub(super) struct Counting<'s> {
    store: &'s dyn Executor,
    counter: Arc<Counter>,
}

struct Counter {
    statements: AtomicUsize,
    transactions: AtomicUsize,
    limit: usize,
}

impl Counter {
    fn count<'a, T: 'a>(&self, statement: InspectFuture<'a, T>) -> InspectFuture<'a, T> {
        if self.statements.fetch_add(1, Relaxed) < self.limit {
            return statement;
        }
        Box::pin(async { Err(StoreError { doing: "testing".into(), class: Class::Final, source: "killed".into() }) })
    }
}

impl<'s> Counting<'s> {
    /// Fails after `limit` statements.
    pub(super) fn new<S: ServiceStore>(store: &'s S, limit: usize) -> Self {
        let store = store.internal().expect("a store of malote");
        Self { store, counter: Arc::new(Counter { statements: 0.into(), transactions: 0.into(), limit }) }
    }

    /// The statements and write transactions since the last call.
    pub(super) fn take(&self) -> (usize, usize) {
        (self.counter.statements.swap(0, Relaxed), self.counter.transactions.swap(0, Relaxed))
    }
}

impl Executor for Counting<'_> {
    fn run_query<'a>(&'a self, doing: &'a str, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        self.counter.count(self.store.run_query(doing, query, rows))
    }
    fn begin_action<'a>(&'a self, doing: &'a str) -> InspectFuture<'a, Box<dyn Transaction>> {
        self.counter.transactions.fetch_add(1, Relaxed);
        let (begin, counter) = (self.counter.count(self.store.begin_action(doing)), self.counter.clone());
        Box::pin(async move { Ok(Box::new(CountingTx { tx: begin.await?, counter }) as Box<dyn Transaction>) })
    }
    fn read_events<'a>(&'a self, window: &'a Window) -> InspectFuture<'a, Read> {
        self.counter.count(self.store.read_events(window))
    }
    fn stored_key(&self, key: &str) -> String {
        self.store.stored_key(key)
    }

    fn stored_day(&self, day: NaiveDate) -> String {
        self.store.stored_day(day)
    }
}

struct CountingTx {
    tx: Box<dyn Transaction>,
    counter: Arc<Counter>,
}

impl Transaction for CountingTx {
    fn fetch<'a>(&'a mut self, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        self.counter.count(self.tx.fetch(query, rows))
    }
    fn execute(&mut self, query: Query) -> InspectFuture<'_, u64> {
        self.counter.count(self.tx.execute(query))
    }
    fn append<'a>(&'a mut self, events: &'a [Envelope]) -> InspectFuture<'a, ()> {
        self.counter.count(self.tx.append(events))
    }
    fn end(self: Box<Self>, commit: bool) -> InspectFuture<'static, ()> {
        self.counter.count(self.tx.end(commit))
    }
}
