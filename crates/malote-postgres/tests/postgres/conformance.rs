//! The promises that every store makes.

use crate::common::{open, open_alone};
use malote_testkit::conformance::store;

malote_testkit::store_conformance!(@without_transaction_ids open);
malote_testkit::store_conformance!(@each open: internal_operations_are_supported);
malote_testkit::inspect_conformance!(open);
malote_testkit::batch_conformance!(open);

#[tokio::test]
async fn a_bound_is_reached_when_everyone_before_has_ended() {
    let Some((_server, alone)) = open_alone().await else { return };
    store::a_bound_is_reached_when_everyone_before_has_ended(alone).await;
}
