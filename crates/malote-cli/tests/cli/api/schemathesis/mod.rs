//! schemathesis tests the console's API against its OpenAPI document, with rows in every list on PostgreSQL.

use crate::common::{
    Cli,
    api::{Api, troubled},
    ended,
};
use malote::postgres::Postgres;
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn schemathesis_finds_no_server_error_and_no_undocumented_response() {
    let Some(cli) = Box::pin(troubled::<Postgres>()).await else { return };
    let api = Api::start(&cli, "--users users --transport embedded:log.db").await;
    wait_until("all flows are indexed", async || api.all("/flows?limit=2").await.len(), |flows| *flows >= 7).await;
    let retry = json!({"service": "ledger", "action": "retry", "select": {"all": true}, "reason": "test"});
    let pause = json!({"service": "ledger", "consumer": "ledger", "type": "moved.v1", "reason": "test"});
    let run = api.run(&retry).await;
    api.post(200, "/consumers/pause", &pause).await;
    cli.ends(0, "pause order --reason test --yes");

    let mut document = api.get(200, "/openapi.json").await;
    forbid_undocumented_fields(&mut document["components"]["schemas"]);
    // random requests rarely name something that exists
    for (path, body) in [
        ("/actions/preview", &retry),
        ("/actions", &retry),
        ("/consumers/pause", &pause),
        ("/consumers/resume", &pause),
    ] {
        document["paths"][path]["post"]["requestBody"]["content"]["application/json"]["example"] = body.clone();
    }
    for (path, method, id) in [
        ("/flow", "get", &json!("dead/1")),
        ("/actions/{id}", "get", &run["id"]),
        ("/actions/{id}/stop", "post", &run["id"]),
    ] {
        document["paths"][path][method]["parameters"][0]["example"] = id.clone();
    }
    schemathesis(&cli, &api, &document, &[]);

    document["components"]["schemas"]["PreviewRequest"] = valid_requests(&document["components"]["schemas"]);
    let options = ["--include-operation-id=previewAction", "--mode=positive", "--phases=fuzzing", "--max-examples=150"];
    schemathesis(&cli, &api, &document, &options);
}

/// Narrows requests to the filters and options of their action, so that random values reach the database.
fn valid_requests(schemas: &Value) -> Value {
    let with_only = |schema: &str, names: &str| {
        let mut schema = schemas[schema].clone();
        schema["properties"].as_object_mut().unwrap().retain(|name, _| names.split(' ').any(|kept| kept == name));
        schema
    };
    let requests = [
        ("ledger", "redrive discard retry", "ids type topic key event by class cause since until", "rate limit"),
        ("ledger", "replay", "type key event since until", "to_topic consumer force_expired"),
        ("ledger", "resolve", "ids type topic since until", "limit"),
        ("ledger", "erase", "key", ""),
        ("order", "saga_compensate saga_abandon", "ids definition version at_step older_than_seconds", "limit"),
        ("order", "saga_retry saga_skip", "all", "step reply"),
        ("order", "saga_signal", "all", "signal payload"),
    ];
    let requests = requests.map(|(service, actions, filters, options)| {
        let mut request = with_only("PreviewRequest", options);
        request["properties"]["service"] = json!({"const": service});
        request["properties"]["action"] = json!({"enum": Vec::from_iter(actions.split(' '))});
        request["properties"]["select"] = with_only("Selection", filters);
        request["properties"]["select"]["minProperties"] = json!(1);
        request
    });
    json!({"anyOf": requests})
}

fn schemathesis(cli: &Cli, api: &Api, document: &Value, options: &[&str]) {
    cli.write("openapi.json", document.to_string());
    cli.write("schemathesis.toml", include_str!("schemathesis.toml"));

    let mut schemathesis = system_tests::polyglot::python();
    schemathesis.args(["-m", "schemathesis.cli", "run", "openapi.json", "--url", &format!("{}/api/v1", api.url)]);
    schemathesis.current_dir(cli.folder()).env("TOKEN", &api.token).env("no_proxy", "*").env("PYTHONHASHSEED", "0");
    println!("{}", ended(&schemathesis.args(options).output().unwrap(), 0).0);
}

/// The published document allows further fields, because responses may gain some.
fn forbid_undocumented_fields(schema: &mut Value) {
    let Value::Object(keywords) = schema else { return };
    keywords.values_mut().for_each(forbid_undocumented_fields);
    if keywords.contains_key("properties") {
        keywords.insert("additionalProperties".into(), false.into());
    }
}
