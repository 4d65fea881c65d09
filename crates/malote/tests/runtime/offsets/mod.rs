//! An offset is acknowledged only when all concurrent calls before it are done.

mod kills;

use crate::common::*;

on_each_store!(a_slow_effect_is_not_passed_over_by_a_later_one);

async fn a_slow_effect_is_not_passed_over_by_a_later_one<S: TestStore>() {
    kills::lose_no_record::<S>(log().await).await;
}
