//! Customers who go on in the background while a test injects faults.

use crate::{Answer, Client, client::json_headers};
use futures::{FutureExt as _, future::BoxFuture};
use malote_testkit::wait::wait_until;
use reqwest::Method;
use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio::{sync::Semaphore, task::JoinSet};

/// How many customers are served at once.
const CONCURRENCY: usize = 8;
/// A customer gives up on a request after this time, and repeats it.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// The replicas of a service, as a load balancer presents them.
#[derive(Clone)]
pub struct Edge {
    replicas: Vec<Client>,
    next: Arc<AtomicUsize>,
    last_failure: Arc<Mutex<String>>,
}

impl Edge {
    /// At least one replica.
    pub fn new(replicas: Vec<Client>) -> Self {
        assert!(!replicas.is_empty(), "no process runs the service");
        Self { replicas, next: Arc::default(), last_failure: Arc::default() }
    }

    /// Posts JSON to one replica after the other until the answer has one of `statuses`. It never gives up: the test
    /// fails when its [`Load`] makes no progress.
    pub async fn post(&self, path: &str, key: Option<&str>, body: &str, statuses: &[u16]) -> Answer {
        let headers = json_headers(key);
        loop {
            let replica = &self.replicas[self.next.fetch_add(1, Ordering::Relaxed) % self.replicas.len()];
            match tokio::time::timeout(REQUEST_TIMEOUT, replica.try_send(Method::POST, path, &headers, body)).await {
                Ok(Ok(answer)) if statuses.contains(&answer.status) => return answer,
                other => *self.last_failure.lock().expect("no panic") = format!("{path} {key:?}: {other:?}"),
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }
}

type Customer<T> = dyn Fn(Edge, usize) -> BoxFuture<'static, T>;

/// Numbered customers, each of whom ends with a `T`, such as the id of a payment.
///
/// Server faults block their thread, so use a multi-threaded runtime.
pub struct Load<T> {
    edge: Edge,
    customer: Box<Customer<T>>,
    sent: usize,
    served: Arc<Mutex<BTreeMap<usize, T>>>,
    slots: Arc<Semaphore>,
    tasks: JoinSet<()>,
}

impl<T: Clone + Send + 'static> Load<T> {
    /// A load without customers so far. `customer` gets the edge and a number from 0 on.
    pub fn new<F: Future<Output = T> + Send + 'static>(edge: Edge, customer: fn(Edge, usize) -> F) -> Self {
        let customer = Box::new(move |edge, number| customer(edge, number).boxed());
        let slots = Arc::new(Semaphore::new(CONCURRENCY));
        Self { edge, customer, sent: 0, served: Arc::default(), slots, tasks: JoinSet::new() }
    }

    /// Sends more customers, without waiting for them.
    pub fn send(&mut self, customers: usize) {
        for number in self.sent..self.sent + customers {
            let (visit, served, slots) =
                ((self.customer)(self.edge.clone(), number), self.served.clone(), self.slots.clone());
            self.tasks.spawn(async move {
                let _slot = slots.acquire().await;
                let result = visit.await;
                served.lock().expect("no panic").insert(number, result);
            });
        }
        self.sent += customers;
    }

    /// How many customers have been sent.
    pub fn sent(&self) -> usize {
        self.sent
    }

    /// The results so far, in the order of the customers.
    pub fn served(&self) -> Vec<T> {
        self.served.lock().expect("no panic").values().cloned().collect()
    }

    /// Waits until at least so many customers have been served.
    pub async fn until_served(&self, customers: usize) {
        let served = async || self.served.lock().expect("no panic").len();
        wait_until(&format!("{customers} customers are served"), served, |served| *served >= customers).await;
    }

    /// Waits for all customers, and returns their results.
    pub async fn finish(self) -> Vec<T> {
        self.until_served(self.sent).await;
        self.served()
    }
}

impl<T> Drop for Load<T> {
    fn drop(&mut self) {
        if let (true, Ok(failure)) = (std::thread::panicking(), self.edge.last_failure.lock()) {
            eprintln!("the last request that a customer had to repeat: {failure}");
        }
    }
}
