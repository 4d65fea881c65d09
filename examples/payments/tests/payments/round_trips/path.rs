//! Finds the critical path of a payment in a trace.
//!
//! A round trip is on the path if it carries the payment, or shares a transaction with one that does. Between two of
//! those, the longest sequence of other round trips counts too, whatever they are: the payment may have waited for them.

use super::wire::{Link, Trip};

const HOPS: [(&str, &str); 3] = [("payment", "fraud"), ("fraud", "ledger"), ("ledger", "payment")];

/// The round trips of the request, and then of each hop's transport and handler. `None` before the final commit.
///
/// `trips` are those that started after the POST.
pub fn stages(trips: &[Trip], id: &str) -> Option<Vec<Vec<Trip>>> {
    let mut stages = vec![with_gaps(trips, 0, &["payment"], transaction(trips, 0, "payment", id)?)?];
    for (from, to) in HOPS {
        let committed = stages.last()?.last()?.end?;
        stages.push(with_gaps(trips, committed, &[from, to], transport(trips, from, to, id)?)?);
        let fetched = stages.last()?.last()?.end?;
        stages.push(with_gaps(trips, fetched, &[to], transaction(trips, fetched, to, id)?)?);
    }
    Some(stages)
}

/// The service's next transaction block that names the payment, if it has ended.
fn transaction<'t>(trips: &'t [Trip], after: u64, service: &'static str, id: &str) -> Option<Vec<&'t Trip>> {
    let mut own = trips.iter().filter(|trip| trip.link == Link { service, to_log: false } && trip.start > after);
    let statement = own.find(|trip| trip.sent.contains(id) && !trip.ends_transaction)?;
    let block: Vec<&Trip> = trips.iter().filter(|trip| trip.transaction == statement.transaction).collect();
    block.last()?.ends_transaction.then_some(block)
}

/// The append and the fetch. A read of the outbox and a separate NOTIFY are included because they need not lie in a gap:
/// a poll can start before the commit has returned, and a notification can overtake the response to its sender.
fn transport<'t>(trips: &'t [Trip], from: &'static str, to: &'static str, id: &str) -> Option<Vec<&'t Trip>> {
    let on =
        |service: &'static str, to_log: bool| trips.iter().filter(move |trip| trip.link == Link { service, to_log });
    let append = on(from, true).find(|trip| trip.sent.contains(id))?;
    let fetch = on(to, true).find(|trip| trip.received.contains(id))?;
    let read = on(from, false).find(|trip| {
        trip.received.contains(id) && !trip.sent.contains(id) && trip.end.is_some_and(|end| end < append.start)
    });
    let notify = on(from, true).find(|trip| {
        (append.start + 1..fetch.start).contains(&trip.start) && trip.sql.to_lowercase().contains("notify")
    });
    Some([read, Some(append), notify, Some(fetch)].into_iter().flatten().collect())
}

/// Inserts before each known round trip the longest sequence that these services completed since the previous one.
fn with_gaps(trips: &[Trip], mut since: u64, services: &[&str], known: Vec<&Trip>) -> Option<Vec<Trip>> {
    let mut path = Vec::new();
    for next in known {
        let fits = |trip: &&Trip| services.contains(&trip.link.service) && trip.end.is_some_and(|end| end < next.start);
        // interval scheduling: always taking the earliest end gives the longest sequence
        while let Some(trip) = trips.iter().filter(fits).filter(|trip| trip.start > since).min_by_key(|trip| trip.end) {
            path.push(trip.clone());
            since = trip.end?;
        }
        path.push(next.clone());
        since = next.end?;
    }
    Some(path)
}

#[test]
fn unknown_round_trips_count_unless_they_overlap_the_path() {
    let link = Link { service: "fraud", to_log: false };
    let trips = [(1, 3), (2, 5), (4, 10), (6, 7), (8, 9), (11, 13), (12, 14)].map(|(start, end)| Trip {
        link,
        start,
        end: Some(end),
        ..Trip::default()
    });
    let path = with_gaps(&trips, 0, &["fraud"], vec![&trips[0], &trips[6]]).unwrap();
    assert_eq!(path.iter().map(|trip| trip.start).collect::<Vec<_>>(), [1, 6, 8, 12]);
}
