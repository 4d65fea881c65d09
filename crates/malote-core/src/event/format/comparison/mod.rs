//! Compares a service's declaration and formats with the records that other producers have written to its topics.

mod consumed;
mod published;
mod timestamps;

pub use consumed::{misreadings, reply_partitions, total_order};
pub use published::{differences, missing_ids, missing_order};
pub use timestamps::Timestamps;

use super::{forwarded_from, has_copied_headers, mapping::is_from_outbox};
use crate::event::{RawRecord, wire};
use std::collections::BTreeSet;

/// Begin the names of headers that a tracer, a mirror, Debezium or malote's transport adds while it sends or reads a record. The
/// identity of a forwarded record depends on this list, so a change can repeat one that is delivered again.
const INCIDENTAL_HEADERS: &str = "__debezium.context. __replicator_id b3 baggage ce_time ce_trace dd-pathway dtdtracetaginfo elasticapm \
    malote- newrelic ot-baggage- ot-tracer- sentry-trace singularityheader sw8 traceparent tracestate uber-trace-id uberctx- \
    x-amzn-trace-id x-b3- x-cloud-trace-context x-datadog- x-dynatrace x-instana- x_instana_";

/// Whether a header describes one sending of a record, and not its event.
pub fn is_incidental(header: &str) -> bool {
    let name = header.to_ascii_lowercase();
    INCIDENTAL_HEADERS.split_whitespace().any(|prefix| name.starts_with(prefix))
}

/// The records that are not from malote's outbox, or that another program has passed on.
fn foreign(records: &[RawRecord]) -> Vec<&RawRecord> {
    let is_own =
        |record: &RawRecord| is_from_outbox(record) && !has_copied_headers(record) && forwarded_from(record).is_none();
    records.iter().filter(|record| !is_own(record)).collect()
}

fn header_names<'r>(records: &[&'r RawRecord]) -> BTreeSet<&'r str> {
    records.iter().flat_map(|record| &record.headers).map(|(name, _)| name.as_str()).collect()
}

/// The texts of one header.
fn header_values<'r>(records: &[&'r RawRecord], name: &str) -> BTreeSet<&'r str> {
    records.iter().filter_map(|record| str::from_utf8(wire::header(record, name)?).ok()).collect()
}

/// The first ten.
fn quoted(names: &BTreeSet<&str>) -> String {
    Vec::from_iter(names.iter().take(10).map(|name| format!("{name:?}"))).join(", ")
}

fn sentences(topic: &str, predicates: impl IntoIterator<Item = Option<String>>) -> Vec<String> {
    predicates.into_iter().flatten().map(|what| format!("other producers' records in {topic} {what}")).collect()
}
