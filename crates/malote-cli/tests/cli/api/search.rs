//! `searchable` in `malote.toml`, and `malote erase`, with a console process.

use crate::common::api::{Api, expect, token, troubled};
use malote::postgres::Postgres;
use malote_testkit::wait::wait_until;
use std::fs;

#[tokio::test(flavor = "multi_thread")]
async fn a_field_is_searched_with_the_permission_and_a_starting_console_applies_an_erasure() {
    let Some(cli) = Box::pin(troubled::<Postgres>()).await else { return };
    let read = |file: &str| fs::read_to_string(cli.path(file)).unwrap();
    cli.write("malote.toml", read("malote.toml") + "services.ledger.searchable = ['n']\n");
    let api = Api::start(&cli, "--users users --transport embedded:log.db").await;
    for (value, key) in [(2, "dead/2"), (3, "dead/3")] {
        let search = async || api.all(&format!("/flows/search?value={value}")).await;
        assert_eq!(wait_until("the event is indexed", search, |flows| !flows.is_empty()).await[0]["id"], key);
    }
    expect(403, api.request("GET", "/flows/search?value=2").bearer_auth(token(&cli, "viewer", "view"))).await;
    api.get(200, "/flows/search?value=canary").await;
    drop(api);
    assert!(!read("console.log").contains("canary"));

    cli.ends(0, "erase dead/2 --reason request --yes");
    let api = Api::start(&cli, "--users users").await;
    let flows = async || api.get(200, "/flows").await.to_string();
    wait_until("the key is erased without a search", flows, |flows| !flows.contains("dead/2")).await;
    assert!(api.all("/flows/search?value=2").await.is_empty());
    assert_eq!(api.all("/flows/search?value=3").await.len(), 1);
}
