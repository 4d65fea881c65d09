//! The payment provider under kills: the checker of orders relies on its book.

use serde_json::json;
use system_tests::{
    Backend, Edge, Fault, Load, System,
    orders::{provider_effects, set_provider_faults},
};

const KILLS: usize = 5;
const BURST: usize = 8;

async fn authorise_and_capture(provider: Edge, number: usize) {
    let body = json!({"reference": format!("o{number}"), "amount": 1500, "card": "tok_ok"}).to_string();
    let authorised = provider.post("/authorisations", Some(&format!("a{number}")), &body, &[201]).await.json();
    let body = json!({"authorisation": authorised["authorisation"], "amount": 1500}).to_string();
    provider.post("/captures", Some(&format!("c{number}")), &body, &[201]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_at_any_moment_it_does_nothing_twice() {
    let mut system = System::start(Backend::files(), &["provider"], &[]).await;
    let faults = json!({"seed": 4, "slow_percent": 20, "slow_ms": 30, "error_percent": 20, "lose_percent": 20});
    set_provider_faults(&system, faults).await;
    let mut load = Load::new(system.edge("provider"), authorise_and_capture);
    for kill in 0..KILLS {
        load.send(BURST);
        load.until_served(kill * BURST + 1).await;
        system.inject(Fault::Kill("provider"));
        system.repair(Fault::Kill("provider")).await;
    }
    load.finish().await;
    let effects = provider_effects(&system).await;
    let mut effects: Vec<_> = effects.iter().map(|effect| format!("{} {}", effect["kind"], effect["key"])).collect();
    let both = |n| [format!(r#""authorise" "a{n}""#), format!(r#""capture" "c{n}""#)];
    let mut expected: Vec<_> = (0..KILLS * BURST).flat_map(both).collect();
    effects.sort();
    expected.sort();
    assert_eq!(effects, expected);
}
