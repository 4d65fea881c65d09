//! Compares orders with their participants' own rows. A saga's history proves only that replies arrived, not whose they were.

use super::{Expected, Lines, Lost, Snapshot};
use crate::Violations;

/// The completed orders that were not reserved, charged and shipped exactly once, with their own content. A completed
/// saga has all its effects, so this also holds while the services work, unless a participant was just restored.
pub fn wrong_outcomes(db: &Snapshot) -> Vec<String> {
    let completed = db.orders.iter().filter(|(id, _)| db.sagas.get(*id).is_some_and(|saga| saga.status == "completed"));
    let describe = |id, differences: String| format!("order {id} is completed, but {differences}");
    completed.filter_map(|(id, order)| Some(describe(id, differences(id, &order.lines, order.amount, db)?))).collect()
}

/// A lost order keeps its effects. Another order with its ID is cancelled, and has sent no command.
pub(super) fn lost_orders(expected: &Expected, db: &Snapshot, out: &mut Violations) {
    for (id, Lost { lines, amount }) in &expected.lost {
        out.0.extend(differences(id, lines, *amount, db).map(|found| format!("order {id} was lost, and {found}")));
        let statuses = [
            db.reservations.get(id).map(|(status, _)| status.as_str()),
            db.payments.get(id).map(|payment| payment.status.as_str()),
            db.shipments.get(id).map(|(status, _)| status.as_str()),
        ];
        out.check(statuses == ["KEPT", "CAPTURED", "REQUESTED"].map(Some), || {
            format!("order {id} was lost, and its effects have changed to {statuses:?}")
        });
        let Some((order, saga)) = db.orders.get(id).zip(db.sagas.get(id)) else { continue };
        let notices = db.notices.get(id).map_or(&[][..], Vec::as_slice);
        let commands = db.histories.get(id).into_iter().flatten().filter(|entry| entry.what == "asked").count();
        let is_cancelled = saga.status == "compensated" && order.status == "CANCELLED" && notices == ["CANCELLED"];
        out.check(is_cancelled && commands == 0, || {
            format!(
                "order {id} has the ID of a lost one, and is {}; its saga is {} after {commands} commands, and the \
                 customer was told {notices:?}",
                order.status, saga.status
            )
        });
    }
}

/// How the rows under an ID differ from one reservation, charge and shipment of this content.
fn differences(id: &str, lines: &Lines, amount: i64, db: &Snapshot) -> Option<String> {
    let mut out = Violations::default();
    for (what, rows) in [("reservation", &db.reservations), ("shipment", &db.shipments)] {
        let found = rows.get(id).map(|(_, lines)| lines);
        out.check(found == Some(lines), || format!("its {what} has {found:?} instead of {lines:?}"));
    }
    let holds = db.provider.authorisations.get(id).into_iter().flatten();
    let captures = holds.flat_map(|hold| &hold.effects).filter(|[kind, ..]| kind == "capture");
    let charges: [(&str, Vec<String>); 3] = [
        ("billing's payments", db.payments.get(id).iter().map(|payment| payment.amount.to_string()).collect()),
        ("billing's captures", db.captures.get(id).iter().map(|[_, amount, _]| amount.clone()).collect()),
        ("the provider's captures", captures.map(|[_, amount, _]| amount.clone()).collect()),
    ];
    for (what, found) in charges {
        out.check(found == [amount.to_string()], || format!("{what} are {found:?} instead of one of {amount}"));
    }
    (!out.0.is_empty()).then(|| out.0.join("; "))
}
