//! Offsets: when they are acknowledged, and where a consumer goes on after its database or its log has changed.

mod embedded;

use crate::common::{
    scenarios::{kills, recovery},
    *,
};

on_each_store!(a_slow_effect_is_not_passed_over_by_a_later_one);

async fn a_slow_effect_is_not_passed_over_by_a_later_one<S: TestStore>() {
    kills::lose_no_record::<S>(log().await).await;
}
