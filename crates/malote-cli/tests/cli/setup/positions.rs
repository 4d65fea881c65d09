//! Start positions and projections behind a sidecar.

use super::{CONSUMES, System};

#[tokio::test(flavor = "multi_thread")]
async fn a_sidecar_starts_a_type_from_now_and_rebuilds_a_projection() {
    let Some(system) = System::new().await else { return };
    let consumes = "consumes = [{ type = 'order.placed.v1', start = 'now' }, { type = 'order.*', topic = 'orders', projection = 'p' }]";
    system.edit(CONSUMES, &consumes.replace("now", "soon"));
    system.cli.complains(2, "sidecar --http 127.0.0.1:0 --service stock", &["\"earliest\", \"now\", or a time"]);
    system.edit(CONSUMES, consumes);
    let (placed, paid) = ("order.placed.v1", "order.paid.v1");
    let both = format!("(ARRAY['{placed}', '{paid}'])[n], '{{}}', 'k'");
    let _shop = system.start("shop").await;
    system.publish(&both, 2).await.unwrap();
    let stock = system.start("stock").await;
    system.publish(&both, 2).await.unwrap();
    assert_eq!(system.until_received(3).await, [paid, placed, paid]);
    for line in ["pause stock", "consumer rebuild stock", "resume stock"] {
        system.cli.ends(0, &format!("{line} --reason test --yes"));
    }
    assert_eq!(system.until_received(5).await[3..], [paid, paid]);
    assert_eq!(system.cli.json("verify")["total"]["skipped"], 1);

    crate::common::relay::connect(
        &system.shop,
        "UPDATE malote_log.partition p SET first = e.next FROM malote_log.partition_end e WHERE e.id = p.id",
    )
    .await;
    system.cli.complains(3, "consumer rebuild stock --dry-run", &["history is incomplete", "--force"]);
    system.cli.prints(0, "consumer rebuild stock --dry-run --force", &["forced"]);

    // malote.toml still declares the retired consumer
    stock.stop();
    system.publish(&both, 2).await.unwrap();
    system.cli.ends(0, "consumer retire stock --force --reason test --yes");
    assert_eq!(system.cli.json("log")["groups"], serde_json::json!([]));
    system.cli.prints(0, "status --check", &["Nothing needs attention"]);
    system.cli.ends(0, "verify");

    system.edit(CONSUMES, "consumes = [{ type = 'order.paid.v1', projection = 'p', emits = ['stock.low.v1'] }]");
    system.cli.complains(2, "sidecar --http 127.0.0.1:0 --service stock", &["a rebuild would repeat"]);
}
