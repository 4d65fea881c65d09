//! Action requests without the pages: their validation, and the released `acts` API on built-in and custom stores.

use crate::shop::{Shop, envelope, letter, saga};
use malote::{
    inspect::{Finding, Status},
    saga::Status::{Running, Stuck},
};
use malote_console::{
    actions::Request,
    acts::{ActRequest, Verb, run},
    failures,
};
use malote_core::{inspect::Inspect, internal::operator::prelude::*, saga::Outline};
use malote_sqlite::Sqlite;
use serde_json::json;
use uuid::Uuid;

/// Implements only the required methods.
struct Custom(Sqlite);

macro_rules! delegate {
    ($($name:ident($($argument:ident: $type:ty),*) -> $result:ty;)+) => {$(
        fn $name<'a>(&'a self, $($argument: $type),*) -> InspectFuture<'a, $result> {
            Inspect::$name(&self.0, $($argument),*)
        }
    )+};
}

impl Inspect for Custom {
    delegate! {
        tables() -> (i64, i64);
        status() -> Status;
        outbox(filter: &'a Filter, limit: u32) -> Vec<OutboxRow>;
        parked(filter: &'a Filter, limit: u32) -> Vec<ParkedRow>;
        dead(filter: &'a Filter, limit: u32) -> Vec<DeadRow>;
        dead_letter(id: i64) -> Option<(DeadRow, DeadLetter)>;
        scheduled(limit: u32) -> Vec<ScheduledRow>;
        scheduled_of(ids: &'a [Uuid]) -> Vec<ScheduledRow>;
        audit(limit: u32) -> Vec<AuditRow>;
        sagas(filter: &'a SagaFilter, limit: u32) -> Vec<SagaRow>;
        saga_ids(first: Uuid, last: Uuid, limit: u32) -> Vec<Uuid>;
        saga(id: Uuid) -> Option<Stored>;
        saga_log(id: Uuid) -> Vec<LogRow>;
        saga_definitions() -> Vec<Outline>;
        ask_deed(audit: &'a AuditInfo, saga: Uuid, action: &'a SagaAction) -> i64;
        open_deeds(saga: Uuid) -> Vec<OpenAction>;
        deed_outcome(id: i64) -> Option<ActionOutcome>;
        doctor() -> Vec<Finding>;
        redrive(audit: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> Acted;
        discard(audit: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted;
        retry_now(audit: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted;
        replay(audit: &'a AuditInfo, filter: &'a Filter, how: Replay) -> Acted;
        erase(audit: &'a AuditInfo, key: &'a str, dry: bool) -> Acted;
        note(audit: &'a AuditInfo, name: &'a str, target: &'a str, outcome: &'a str) -> ();
    }
}

#[tokio::test]
async fn the_released_api_works_on_built_in_and_custom_stores() {
    for is_custom in [false, true] {
        let shop = Shop::new().await;
        let custom = Custom(shop.store.clone());
        let store: &dyn Inspect = if is_custom { &custom } else { &shop.store };
        let audit = AuditInfo { actor: "ana".into(), reason: "fixed".into() };
        let count = async |request: ActRequest| run(store, &request, &audit, None, false).await.unwrap().count;
        let request = |verb| ActRequest::new("shop", verb);
        let untyped = DeadLetter { kind: None, ..letter(&envelope("b")) };
        shop.give_up([letter(&envelope("a")), letter(&envelope("a")), untyped]).await;
        let groups = failures::groups(failures::dead("shop", &store.dead(&Filter::default(), 9).await.unwrap()));

        assert_eq!(count(request(Verb::Discard)).await, 0, "no target");
        let redrive = groups[0].tasks().remove(0);
        let seen = run(store, &redrive, &audit, None, true).await.unwrap().seen;
        shop.give_up([letter(&envelope("a"))]).await;
        assert_eq!(count(ActRequest { seen, ..redrive }).await, 2);
        assert_eq!(count(groups[1].tasks().remove(1)).await, 1);
        assert_eq!(count(ActRequest { key: Some("a".into()), ..request(Verb::Retry) }).await, 1);
        assert_eq!(count(ActRequest { key: Some("a".into()), ..request(Verb::Erase) }).await, 3);

        for (n, status) in [(1, Stuck), (2, Running), (3, Stuck)] {
            shop.add_saga(&saga(n, status)).await;
        }
        let (of, cause) = (Some("purchase".into()), Some(failures::cause_id("")));
        assert_eq!(count(ActRequest { of, cause, ..request(Verb::SagaRetry) }).await, 2);
        assert_eq!(count(ActRequest::saga("shop", Uuid::from_u128(2), &SagaAction::Abandon)).await, 1);
    }
}

#[test]
fn a_selection_that_cannot_be_applied_in_full_is_rejected() {
    for (action, select, mistake) in [
        ("discard", json!({"ids": []}), "nothing is selected"),
        ("discard", json!({"all": true, "key": "k"}), "cannot be combined"),
        ("discard", json!({"definition": "purchase"}), "does not apply"),
        ("discard", json!({"ids": [Uuid::nil()]}), "IDs of this kind"),
        ("discard", json!({"cause": ""}), "8 hexadecimal digits"),
        ("replay", json!({"class": "final"}), "does not apply"),
        ("resolve", json!({"key": "k"}), "does not apply"),
        ("erase", json!({"all": true}), "does not apply"),
        ("erase", json!({"key": "k", "topic": "t"}), "does not apply"),
        ("saga_abandon", json!({"topic": "t"}), "does not apply"),
        ("saga_abandon", json!({"key": "k", "older_than_seconds": 1}), "cannot be combined"),
        ("saga_abandon", json!({"ids": [1]}), "IDs of this kind"),
    ] {
        let request: Request =
            serde_json::from_value(json!({"service": "a", "action": action, "select": select})).unwrap();
        assert!(request.check().is_err_and(|why| why.contains(mistake)), "{request:?}");
    }
}
