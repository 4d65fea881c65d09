//! Hands rows over to the transport in order, without waiting for their reports.

use super::{
    counters::Counters,
    topic_senders::{Reporter, SendContext},
};
use crate::telemetry::{Sending, metrics::messaging};
use chrono::{DateTime, Utc};
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::{
    Admission, BoxFuture, Class, DeadLetter, Envelope, Failure, GivenUpBy, History, Publisher, RawRecord, Report,
    Reports, Row, Transport, TransportError, cut_reason, wire,
};
use std::{collections::BTreeSet, pin::pin, sync::Arc, time::Duration};
use tokio::{
    sync::{mpsc, oneshot},
    time::Instant,
};

/// How long a declared topic that is missing or incomplete is waited for.
const TOPIC_CREATION_TIMEOUT: Duration = Duration::from_secs(5);

/// What became of a batch of rows.
pub(super) struct BatchReport {
    /// Rows that are on the transport.
    pub stored: Vec<i64>,
    /// Rows that will never be, each with the reason.
    pub refused: Vec<(i64, String)>,
    /// Why some of the rows have to be sent again, if so.
    pub failure: Option<String>,
}

/// An event from a sender to the leader.
pub(super) struct SenderMessage {
    pub sender: usize,
    pub event: SenderEvent,
}

pub(super) enum SenderEvent {
    /// All reports of a batch are there.
    BatchReport(BatchReport),
    /// The sender has ended, with the reason if it failed. Its unsettled rows get no report.
    Ended(Option<String>),
}

/// Sends the batches from `rows` through its own publisher, and reports each once it is complete. Ends when `rows`
/// closes or a send fails, as soon as nothing is in flight. The leader rereads the rows that it has not taken.
pub(super) async fn send_all(
    sender: usize,
    context: Arc<SendContext>,
    rows: mpsc::UnboundedReceiver<Vec<Row>>,
    events: mpsc::UnboundedSender<SenderMessage>,
) {
    let mut reporter = Reporter::new(sender, events);
    let failure = send_until_failure(&context, rows, &mut reporter).await;
    reporter.report(SenderEvent::Ended(failure));
}

async fn send_until_failure(
    context: &SendContext,
    mut rows: mpsc::UnboundedReceiver<Vec<Row>>,
    reporter: &mut Reporter,
) -> Option<String> {
    let timed_out = || format!("no response from the transport for {:?}", context.deadline);
    let opening = async {
        match &context.producer {
            Some(producer) => Ok(producer.publisher()),
            None => context.transport.placing_publisher(context.placements.clone()).await,
        }
    };
    let mut publisher = match tokio::time::timeout(context.deadline, opening).await {
        Ok(Ok(publisher)) => publisher,
        Ok(Err(error)) => return Some(Failure::from(error).to_string()),
        Err(_) => return Some(timed_out()),
    };
    let (mut failure, mut open, mut in_flight) = (None, true, FuturesUnordered::new());
    let mut known_topics = BTreeSet::new();
    let mut last_report = Instant::now();
    while open || !in_flight.is_empty() {
        let batch = tokio::select! {
            biased;
            Some(settled) = in_flight.next() => {
                last_report = Instant::now();
                open &= report(reporter, settled, &mut failure);
                continue;
            }
            () = tokio::time::sleep_until(last_report + context.deadline), if !in_flight.is_empty() => {
                return failure.or_else(|| Some(timed_out()));
            }
            batch = rows.recv(), if open => batch,
        };
        let Some(batch) = batch else {
            open = false;
            continue;
        };
        if in_flight.is_empty() {
            last_report = Instant::now();
        }
        let mut enqueuing = pin!(publish_batch(context, &mut *publisher, &mut known_topics, batch));
        // the transport may be full until earlier reports are taken
        let enqueued = loop {
            tokio::select! {
                // a result that is there counts, even if this task ran too late for the deadline
                biased;
                enqueued = &mut enqueuing => break enqueued,
                Some(settled) = in_flight.next() => {
                    last_report = Instant::now();
                    open &= report(reporter, settled, &mut failure);
                }
                () = tokio::time::sleep_until(last_report + context.deadline) => return failure.or_else(|| Some(timed_out())),
            }
        };
        match enqueued {
            Ok(settled) => in_flight.push(settled),
            Err(error) => {
                open = false;
                failure.get_or_insert_with(|| error.to_string());
            }
        }
    }
    failure
}

/// Reports a batch; false if some of its rows are unconfirmed.
fn report(reporter: &mut Reporter, settled: BatchReport, failure: &mut Option<String>) -> bool {
    let clear = settled.failure.is_none();
    if failure.is_none() {
        failure.clone_from(&settled.failure);
    }
    reporter.report(SenderEvent::BatchReport(settled));
    clear
}

/// Enqueues a batch on the transport. The returned future resolves with its delivery reports.
async fn publish_batch(
    context: &SendContext,
    publisher: &mut dyn Publisher,
    known_topics: &mut BTreeSet<String>,
    rows: Vec<Row>,
) -> Result<BoxFuture<'static, BatchReport>, Failure> {
    let system = context.transport.system();
    let count = rows.len();
    let (mut positions, mut spans) = (Vec::with_capacity(count), Vec::with_capacity(count));
    let mut batch = Vec::with_capacity(count);
    for row in rows {
        // the leader never passes on an unreadable row
        if let Ok(mut envelope) = row.envelope {
            envelope.sequence = Some(row.seq);
            spans.push(Sending::begin(&mut envelope, system));
            positions.push((row.seq, envelope.time));
            batch.push(envelope);
        }
    }
    context.formats.add_headers(&mut batch).await?;
    // a topic that was deleted since the start is created again, as nothing else checks
    let may_create = |row: &&Envelope| context.declared.as_ref().is_none_or(|all| all.contains(&row.topic));
    let creating = ensure_topics(&*context.transport, batch.iter().filter(may_create), known_topics);
    if context.declared.is_none() {
        creating.await?;
    } else if !matches!(tokio::time::timeout(TOPIC_CREATION_TIMEOUT, creating).await, Ok(Ok(()))) {
        // the reports of that topic's rows will show the failure, and the other rows go on
        known_topics.extend(batch.iter().map(|row| row.topic.clone()));
    }
    context.traffic.count_published(positions.iter().map(|(seq, _)| *seq).zip(&batch));
    // the metrics need the batch before `send` consumes it, so they get its reports through a channel
    let (reports_tx, reports_rx) = oneshot::channel::<Reports>();
    let later = async { if let Ok(reports) = reports_rx.await { reports.await } else { Vec::new() } };
    let reports = messaging::sending(system, &batch, Box::pin(later));
    let _ = reports_tx.send(publisher.send(batch).await?);
    Ok(Box::pin(await_reports(context.counters.clone(), positions, spans, reports)))
}

/// Creates the missing topics of these rows, skipping `known_topics`.
pub(super) async fn ensure_topics<'r>(
    transport: &dyn Transport,
    rows: impl IntoIterator<Item = &'r Envelope>,
    known_topics: &mut BTreeSet<String>,
) -> Result<(), TransportError> {
    let new = rows.into_iter().map(|row| &row.topic).filter(|topic| !known_topics.contains(*topic));
    let new: BTreeSet<&String> = new.collect();
    let new: Vec<String> = new.into_iter().cloned().collect();
    if !new.is_empty() {
        transport.ensure(&new).await?;
        known_topics.extend(new);
    }
    Ok(())
}

/// Waits for the reports of rows, each known by its position and time.
async fn await_reports(
    counters: Counters,
    positions: Vec<(i64, DateTime<Utc>)>,
    mut spans: Vec<Sending>,
    reports: Reports,
) -> BatchReport {
    let reports = reports.await;
    counters.published_at(positions.iter().map(|(_, time)| *time), &reports);
    let (mut stored, mut refused, mut failure) = (Vec::with_capacity(positions.len()), Vec::new(), None);
    if reports.len() != positions.len() {
        failure = Some(format!("received {} delivery reports for {} rows", reports.len(), positions.len()));
    }
    for (i, ((seq, _), report)) in positions.into_iter().zip(reports).enumerate() {
        match report {
            Report::Stored => stored.push(seq),
            Report::Refused(why) => {
                spans[i].failed(&why);
                refused.push((seq, why));
            }
            Report::Unknown(why) => {
                spans[i].failed(&why);
                failure = failure.or(Some(why));
            }
        }
    }
    BatchReport { stored, refused, failure }
}

pub(super) fn refusal(relay: &str, envelope: &Envelope, why: &str) -> DeadLetter {
    DeadLetter {
        by: GivenUpBy::Relay(relay.to_owned()),
        what: envelope.id.to_string(),
        admission: Some(Admission::of(envelope)),
        kind: Some(envelope.kind.clone()),
        topic: envelope.topic.clone(),
        key: Some(envelope.key.clone()),
        partition: None,
        offset: None,
        class: Class::Final,
        reason: cut_reason(why),
        attempts: 1,
        history: History::default(),
        correlation_id: envelope.correlation_id.clone(),
        trace: envelope.trace.as_ref().map(|trace| trace.parent.clone()),
        record: wire::encode(envelope),
    }
}

/// The dead letter of an unreadable row.
pub(super) fn unreadable(relay: &str, seq: i64, why: &str) -> DeadLetter {
    DeadLetter {
        by: GivenUpBy::Relay(relay.to_owned()),
        what: format!("outbox row {seq}"),
        admission: None,
        kind: None,
        topic: String::new(),
        key: None,
        partition: None,
        offset: Some(seq),
        class: Class::Final,
        reason: cut_reason(why),
        attempts: 1,
        history: History::default(),
        correlation_id: None,
        trace: None,
        record: RawRecord::default(),
    }
}
