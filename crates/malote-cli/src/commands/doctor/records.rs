//! Compares what a service consumes and publishes with the latest records that other producers have written to its topics.

use super::broker::{TIMEOUT, finding, unknown};
use crate::{
    input::clock,
    settings,
    shared::records::{LatestRecords, latest_records},
};
use futures::{StreamExt as _, stream};
use malote::{
    RecordFormat, Transport, chain,
    inspect::{Finding, Severity},
    topology::ServiceTopology,
};
use malote_core::internal::formats::{
    Timestamps, differences, misreadings, missing_ids, missing_order, reply_partitions, total_order,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    pin::pin,
};

/// How many records of each partition are read.
const RECORDS: i64 = 100;

pub async fn check(
    transport: &dyn Transport,
    service: &str,
    flow: Option<&ServiceTopology>,
    consumed: &[String],
    published: &[String],
) -> Vec<Finding> {
    let read = async |topic: &String| {
        // only malote writes its own logs
        if format_of(topic).is_none() && transport.system() != "kafka" {
            return Ok(LatestRecords::default());
        }
        match tokio::time::timeout(clock::timeout(TIMEOUT), latest_records(transport, service, topic, RECORDS)).await {
            Ok(Ok(latest)) => Ok(latest),
            Ok(Err(error)) => Err(format!("cannot read {topic}: {}", chain(&error))),
            Err(_) => Err(format!("reading {topic} timed out")),
        }
    };
    let topics = BTreeSet::from_iter(consumed.iter().chain(published));
    let mut samples = pin!(stream::iter(&topics).map(async |topic| (*topic, read(topic).await)).buffered(4));
    let mut findings = Vec::new();
    let mut timestamps = BTreeMap::new();
    let warn = |says| finding(Severity::Warning, "records", says);
    while let Some((topic, sample)) = samples.next().await {
        let LatestRecords { records, partitions, .. } = match sample {
            Ok(latest) => latest,
            Err(why) => {
                findings.push(unknown("records", &why));
                continue;
            }
        };
        let format = format_of(topic);
        if consumed.contains(topic) {
            let handled = flow.iter().flat_map(|flow| &flow.routes).map(|route| &route.consumes);
            let types = Vec::from_iter(handled.filter(|event| event.topic == *topic).map(|event| event.name.as_str()));
            if partitions == 1 {
                findings.extend(total_order(topic, &records).map(warn));
            }
            findings.extend(misreadings(topic, format.as_ref(), &types, &records).into_iter().map(warn));
            let has_header = |topic: &str| transport.groups().is_some_and(|admin| admin.has_partition_header(topic));
            findings.extend(reply_partitions(topic, &records, has_header).into_iter().map(warn));
        }
        if published.contains(topic) {
            let emitted = flow.into_iter().flat_map(ServiceTopology::all_emitted);
            let types = Vec::from_iter(emitted.filter(|event| event.topic == *topic).map(|event| event.name.as_str()));
            findings.extend(missing_ids(topic, format.as_ref(), &records).map(warn));
            if format.is_none() && published.iter().any(|other| other != topic) {
                findings.extend(missing_order(topic, &records).map(warn));
            }
            findings.extend(differences(service, topic, format.as_ref(), &types, &records).into_iter().map(warn));
        }
        timestamps.insert(topic, Timestamps::of(&records));
    }
    let (stamped, unstamped): (Vec<_>, Vec<_>) =
        published.iter().partition(|topic| transport.groups().is_some_and(|admin| admin.uses_event_time(topic)));
    if let (Some(one), Some(other)) = (stamped.first(), unstamped.iter().find(|topic| format_of(topic).is_some())) {
        findings.push(warn(format!(
            "{one} has record_time and {other} has not, so an event in {one} may get an earlier timestamp than one before it in \
             {other}. If a consumer joins the two, set it for both"
        )));
    }
    for topic in unstamped {
        let inputs = consumed.iter().filter(|input| *input != topic).filter_map(|input| timestamps.get(input));
        findings.extend(timestamps.get(topic).and_then(|written| written.warning(topic, inputs)).map(warn));
    }
    findings
}

fn format_of(topic: &str) -> Option<RecordFormat> {
    Some(settings::get().ok()?.topics.get(topic)?.record_format())
}
