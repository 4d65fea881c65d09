//! Does what a relay does: sends in order with several batches under way, sets aside what is refused, and after any doubt
//! takes a new publisher and sends again whatever has no report of its own.

use crate::common::*;
use malote_core::{Envelope, Publisher, Report, Reports, Transport};
use malote_kafka::Kafka;
use std::collections::BTreeSet;

/// Rows are named by their index.
pub struct Relay<'r> {
    rows: &'r [Envelope],
    batch: usize,
    /// The rows that are neither stored nor refused.
    pub open: BTreeSet<usize>,
    pub refused: Vec<usize>,
    under_way: Vec<(Vec<usize>, Reports)>,
}

impl<'r> Relay<'r> {
    pub fn new(rows: &'r [Envelope], batch: usize) -> Self {
        Self { rows, batch, open: (0..rows.len()).collect(), refused: Vec::new(), under_way: Vec::new() }
    }

    /// Hands rows to the publisher, unless that has ended.
    pub async fn hand_over(&mut self, publisher: &mut Box<dyn Publisher>, rows: &[usize]) {
        for chunk in rows.chunks(self.batch) {
            let batch = chunk.iter().map(|at| self.rows[*at].clone()).collect();
            let Ok(reports) = soon("handing over", publisher.send(batch)).await else { break };
            self.under_way.push((chunk.to_vec(), reports));
        }
    }

    /// Waits for the reports of all that was handed over.
    pub async fn settle(&mut self) {
        for (chunk, reports) in self.under_way.drain(..) {
            let reports = soon("the reports", reports).await;
            assert_eq!(reports.len(), chunk.len(), "one report per row");
            for (at, report) in chunk.into_iter().zip(reports) {
                match report {
                    Report::Stored => {}
                    Report::Refused(_) => self.refused.push(at),
                    Report::Unknown(_) => continue,
                }
                self.open.remove(&at);
            }
        }
    }

    /// Takes new publishers until no row is open, and returns the refused ones.
    pub async fn finish(mut self, kafka: &Kafka) -> Vec<usize> {
        let send_open = async || {
            let (mut publisher, open) = (kafka.publisher().await.unwrap(), Vec::from_iter(self.open.clone()));
            self.hand_over(&mut publisher, &open).await;
            self.settle().await;
            self.open.len()
        };
        wait_until("no row is open", send_open, |open| *open == 0).await;
        self.refused
    }
}

/// Sends all rows, and returns the refused ones.
pub async fn relay(kafka: &Kafka, rows: &[Envelope], batch: usize) -> Vec<usize> {
    Relay::new(rows, batch).finish(kafka).await
}
