//! A restore of the coordinator, after which new orders get the keys of lost ones, as from a sequence that was not advanced.

use crate::gate::Gate;
use checker::orders::Lost;
use system_tests::orders::{Order, PRICE};

/// An item's number, and its quantity.
type Content = (usize, i64);

const LOST: Content = (1, 1);
/// What is ordered under each lost key: the same twice, more of it, another item at the same price, and nothing.
const AFTERWARDS: [Option<Content>; 5] = [Some(LOST), Some(LOST), Some((1, 2)), Some((3, 1)), None];

/// That of a parked message. A reply is stored under `KEY (saga ID)`.
const ORDERING_KEY: &str = "split_part(key, ' ', 1)";
/// The messages of a lost saga that come last on their topics: its start, its command to the order service itself, and
/// each service's last reply.
const LAST_MESSAGES: [&str; 6] = [
    "order.saga-timer.v1",
    "purchase.confirm",
    "stock.keep.done.v1",
    "payment.capture.done.v1",
    "purchase.confirm.done",
    "shipment.request.done.v1",
];

impl Gate {
    pub async fn reuse_keys(&mut self) -> &'static str {
        let (database, file) = (self.system.backend.database("order"), self.system.backend.path("backup.sql"));
        self.burst().await;
        self.until_served().await;
        self.postgres.dump(&database, &file);
        let mut lost = Vec::new();
        for _ in AFTERWARDS {
            lost.push(
                Order::place_with_id(&self.system, &uuid::Uuid::now_v7().to_string(), LOST.0, LOST.1).await.placed,
            );
        }
        let keys = Vec::from_iter(lost.iter().map(|order| order.id.as_str())).join("', '");
        self.expect_count(
            "order",
            &format!("malote.saga WHERE key IN ('{keys}') AND status = 'completed'"),
            lost.len(),
        )
        .await;
        let saga_id = |key: &str| self.postgres.sql(&database, &format!("SELECT malote.saga_id('purchase', '{key}')"));
        let sagas = Vec::from_iter(lost.iter().map(|order| saga_id(&order.id)));

        let killed = self.stop_service("order", false);
        self.postgres.restore(&database, &file);
        self.repair(killed).await;
        let all_keys = format!("'{keys}', '{}'", sagas.join("', '"));
        let types = LAST_MESSAGES.join("', '");
        let reread = format!("malote.parked WHERE {ORDERING_KEY} IN ({all_keys}) AND type IN ('{types}')");
        self.expect_count("order", &reread, LAST_MESSAGES.len() * lost.len()).await;
        self.expect_alarm("unknown_sagas", "paid orders are lost").await;

        let mut others = Vec::new();
        for ((order, saga), content) in lost.into_iter().zip(sagas).zip(AFTERWARDS) {
            match content {
                Some((item, quantity)) => {
                    self.scripted_orders.push(Order::place_with_id(&self.system, &order.id, item, quantity).await);
                    others.extend((content != Some(LOST)).then_some(saga));
                }
                None => self.operator.reconciled_keys.extend([order.id.clone(), saga]),
            }
            if content != Some(LOST) {
                self.lost_orders.insert(order.id, Lost { lines: order.lines, amount: LOST.1 * PRICE });
            }
        }
        self.burst().await;
        let judged = format!("malote.saga WHERE id IN ('{}') AND entries > 0", others.join("', '"));
        self.expect_count("order", &judged, others.len()).await;
        self.expect_alarm("stuck_sagas", "new orders have the keys of lost ones").await;
        "order"
    }
}
