//! The invariants of an idle system.

use super::{
    Expected, Lines, Placed, Snapshot,
    history::{message_types, replay},
    participants::{lost_orders, wrong_outcomes},
    snapshot::{Authorisation, Saga},
};
use crate::{Violations, topics::Topics};
use std::collections::{BTreeMap, BTreeSet};

/// The invariants that do not hold, in words.
pub fn check(expected: &Expected, db: &Snapshot, topics: &Topics) -> Vec<String> {
    let mut out = Violations(wrong_outcomes(db));
    lost_orders(expected, db, &mut out);
    accepted(expected, db, &mut out);
    approvals(expected, db, &mut out);
    stock(expected, db, &mut out);
    for (id, saga) in &db.sagas {
        if !expected.lost.contains_key(id) {
            outcome(id, saga, db, &mut out);
        }
        history(id, saga, db, topics, &mut out);
    }
    provider(expected, db, &mut out);
    for (key, what) in &db.left {
        let order = db.order_of(key);
        out.check(is_stuck(order, db), || format!("{what}, of {order}, which is not stuck"));
    }
    out.0
}

fn is_stuck(order: &str, db: &Snapshot) -> bool {
    db.sagas.get(order).is_some_and(|saga| saga.status == "stuck")
}

/// Each key led to one order, of what was asked for, and there are no others.
fn accepted(expected: &Expected, db: &Snapshot, out: &mut Violations) {
    for (key, placed) in &expected.accepted {
        let lines = db.orders.get(&placed.id).map(|order| &order.lines);
        out.check(lines == Some(&placed.lines), || format!("key {key} placed {placed:?}; the order has {lines:?}"));
    }
    let (keys, orders, sagas) = (expected.accepted.len(), db.orders.len(), db.sagas.len());
    out.check(keys == orders && orders == sagas, || {
        format!("{keys} keys were accepted, {orders} orders and {sagas} sagas exist")
    });
}

fn approvals(expected: &Expected, db: &Snapshot, out: &mut Violations) {
    for Placed { id, decisions, .. } in expected.accepted.values() {
        let (Some(order), Some(approval)) = (db.orders.get(id), db.approval(id)) else { continue };
        let is_captured = Outcome::of(id, db).money.concat().contains(&"capture");
        for rule in approval.violations(order.amount, is_captured, decisions) {
            out.check(false, || format!("order {id}: {rule}; {decisions:?}, {:?}", approval.history));
        }
    }
}

/// Of every item there is what there was; what is set aside and sold is what reservations say; and no more
/// left the house, or was ever promised, than there was.
fn stock(expected: &Expected, db: &Snapshot, out: &mut Violations) {
    let of = |status: &str| sum(db.reservations.values().filter(|(found, _)| found == status).map(|(_, lines)| lines));
    let (reserved, kept) = (of("RESERVED"), of("KEPT"));
    let sent = sum(db.shipments.values().filter(|(found, _)| found != "CANCELLED").map(|(_, lines)| lines));
    for (sku, opening) in &expected.stock {
        let Some([total, available, set_aside, sold]) = db.items.get(sku) else {
            out.check(false, || format!("item {sku} is gone"));
            continue;
        };
        let now = available + set_aside + sold;
        out.check(*total == *opening && now == *opening, || {
            format!("of {sku} there were {opening}; now {available} + {set_aside} + {sold} = {now} of {total}")
        });
        out.check(*available >= 0, || format!("{sku} is oversold: {available} are left"));
        let count = |lines: &Lines| lines.get(sku).copied().unwrap_or(0);
        out.check(count(&reserved) == *set_aside && count(&kept) == *sold, || {
            let (reserved, kept) = (count(&reserved), count(&kept));
            format!("{sku}: {set_aside} set aside and {sold} sold, but reservations say {reserved} and {kept}")
        });
        out.check(count(&sent) <= *opening, || format!("{} of {sku} are sent, there were {opening}", count(&sent)));
    }
}

fn sum<'a>(all: impl Iterator<Item = &'a Lines>) -> Lines {
    let mut sum = Lines::new();
    for (sku, quantity) in all.flatten() {
        *sum.entry(sku.clone()).or_default() += quantity;
    }
    sum
}

/// How an order ended, everywhere.
struct Outcome<'a> {
    order: &'a str,
    reservation: &'a str,
    payment: &'a str,
    shipment: &'a str,
    notices: Vec<&'a str>,
    /// The kinds of the provider's effects, by authorisation.
    money: Vec<Vec<&'a str>>,
}

impl<'a> Outcome<'a> {
    fn of(id: &str, db: &'a Snapshot) -> Self {
        let first = |rows: &'a BTreeMap<String, (String, Lines)>| rows.get(id).map_or("", |row| row.0.as_str());
        let kinds = |hold: &'a Authorisation| hold.effects.iter().map(|[kind, ..]| kind.as_str()).collect();
        Self {
            order: db.orders.get(id).map_or("", |order| order.status.as_str()),
            reservation: first(&db.reservations),
            payment: db.payments.get(id).map_or("", |payment| payment.status.as_str()),
            shipment: first(&db.shipments),
            notices: db.notices.get(id).into_iter().flatten().map(String::as_str).collect(),
            money: db.provider.authorisations.get(id).into_iter().flatten().map(kinds).collect(),
        }
    }

    /// Only a refund that the card's bank refuses is for a person; whatever else fails passes.
    fn needs_a_person(&self, db: &Snapshot, id: &str) -> bool {
        let held = db.provider.authorisations.get(id).into_iter().flatten();
        held.into_iter().any(|hold| hold.card == "tok_refund_fails" && hold.status == "CAPTURED")
    }

    /// Nothing is held, and nothing was taken.
    fn nothing_taken(&self) -> bool {
        self.money.iter().all(|effects| effects == &["authorise", "void"])
    }
}

/// The four services, the provider and the customer agree on how an order ended.
fn outcome(id: &str, saga: &Saga, db: &Snapshot, out: &mut Violations) {
    let end = Outcome::of(id, db);
    let agree = match (saga.status.as_str(), end.order) {
        ("completed", "CONFIRMED") => {
            (end.reservation, end.payment, end.shipment) == ("KEPT", "CAPTURED", "REQUESTED")
                && end.money == [["authorise", "capture"]]
                && end.notices == ["CONFIRMED"]
        }
        ("compensated", order @ ("CANCELLED" | "REJECTED")) => {
            matches!(end.reservation, "" | "RELEASED" | "EXPIRED")
                && matches!(end.payment, "" | "DECLINED" | "VOIDED")
                && end.shipment.is_empty()
                && end.nothing_taken()
                && end.notices == [order]
        }
        ("compensated", "WITHDRAWN") => {
            (end.reservation, end.payment) == ("RELEASED", "REFUNDED")
                && matches!(end.shipment, "" | "CANCELLED" | "RETURNING")
                && end.money == [["authorise", "capture", "refund"]]
                && BTreeSet::from_iter(&end.notices) == BTreeSet::from([&"CONFIRMED", &"CORRECTION"])
                && end.notices.len() == 2
        }
        ("stuck", _) => !saga.reason.is_empty() && saga.steps != "[]" && end.needs_a_person(db, id),
        _ => false,
    };
    out.check(agree, || {
        let Outcome { order, reservation, payment, shipment, notices, money } = end;
        format!(
            "the saga of order {id} is {} ({}, {}), the order {order:?}, its reservation {reservation:?}, its \
             payment {payment:?}, its parcel {shipment:?}, the customer was told {notices:?}, the provider did {money:?}",
            saga.status, saga.reason, saga.steps
        )
    });
    if let (Some((_, parcel)), Some(order)) = (db.shipments.get(id), db.orders.get(id)) {
        out.check(*parcel == order.lines, || format!("the parcel of {id} holds {parcel:?}, not {:?}", order.lines));
    }
}

/// A history has no gaps, is a path of the definition, leads to where the saga stands, and what it tells
/// of was said and heard.
fn history(id: &str, saga: &Saga, db: &Snapshot, topics: &Topics, out: &mut Violations) {
    let history = db.histories.get(id).map_or(&[][..], Vec::as_slice);
    out.check(history.len() == saga.entries, || {
        format!("the history of {id} has {} lines, and should have {}", history.len(), saga.entries)
    });
    let end = replay(&saga.outline, history);
    out.check(end == Ok(saga.status.as_str()), || {
        format!("the saga of {id} is {}; its history gives {end:?}", saga.status)
    });
    for entry in history {
        let Some(types) = message_types(&saga.outline, entry) else { continue };
        let found = topics.first.get(&entry.envelope).map(|seen| seen.kind.as_str());
        out.check(found.is_some_and(|kind| types.contains(&kind)), || {
            format!("line {} of {id} tells of {types:?}, and its envelope is {found:?}", entry.n)
        });
    }
    let reasoned =
        history.iter().filter(|e| ["refused", "unknown", "failed", "turned_back", "stuck"].contains(&&*e.what));
    for entry in reasoned {
        out.check(!entry.reason.is_empty(), || format!("line {} of {id} ({}) has no reason", entry.n, entry.what));
    }
}

/// What the provider did is what billing has written down, each once, for the right amount.
fn provider(expected: &Expected, db: &Snapshot, out: &mut Violations) {
    let mut captured = BTreeMap::new();
    let mut refunded = BTreeMap::new();
    for (order, authorisations) in &db.provider.authorisations {
        let lost = expected.lost.get(order).map(|lost| lost.amount);
        let amount = lost.or(db.orders.get(order).map(|order| order.amount));
        let holds = authorisations.iter().filter(|hold| hold.status != "VOIDED").count();
        out.check(holds <= 1, || format!("{holds} authorisations hold for order {order}"));
        for hold in authorisations {
            out.check(Some(hold.amount) == amount, || {
                format!("authorisation {} of order {order} is of {}, not of {amount:?}", hold.id, hold.amount)
            });
            for [kind, of, key] in &hold.effects {
                out.check(*of == hold.amount.to_string(), || {
                    format!("{kind} of {order} is of {of}, not {}", hold.amount)
                });
                let twice = match kind.as_str() {
                    "capture" => captured.insert(order, [hold.id.clone(), of.clone(), key.clone()]).is_some(),
                    "refund" => refunded.insert(order, [of.clone(), key.clone()]).is_some(),
                    _ => false,
                };
                out.check(!twice, || format!("the provider has two of {kind} for order {order}"));
            }
            let last = hold.effects.last().map_or("nothing", |[kind, ..]| kind);
            let becomes =
                [("authorise", "AUTHORISED"), ("capture", "CAPTURED"), ("void", "VOIDED"), ("refund", "REFUNDED")];
            out.check(becomes.contains(&(last, &hold.status)), || {
                format!("authorisation {} is {} after {last}", hold.id, hold.status)
            });
        }
    }
    for order in db.orders.keys().filter(|order| !is_stuck(order, db)) {
        let (ours, theirs) = (db.captures.get(order), captured.get(order));
        out.check(ours == theirs, || format!("billing took {ours:?} for {order}, the provider says {theirs:?}"));
        let (ours, theirs) = (db.refunds.get(order), refunded.get(order));
        out.check(ours == theirs, || format!("billing gave {ours:?} back for {order}, the provider says {theirs:?}"));
        let Some(payment) = db.payments.get(order).filter(|payment| !payment.authorisation.is_empty()) else {
            continue;
        };
        let theirs = db.provider.authorisations.get(order).into_iter().flatten();
        let same = theirs.into_iter().find(|hold| hold.id == payment.authorisation);
        out.check(same.is_some_and(|hold| hold.status == payment.status && hold.amount == payment.amount), || {
            format!("billing has {payment:?} for {order}, the provider {same:?}")
        });
    }
}
