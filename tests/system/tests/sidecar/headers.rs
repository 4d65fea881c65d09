//! An endpoint that needs headers, and has the certificate of a private CA.

use malote_testkit::{
    fleet::Fleet,
    servers::{self, Nginx, Port},
    wait::wait_until,
};
use sqlx::PgPool;
use std::{fs, process::Command};

/// A 503 also fails a probe.
const SITE: &str = r#"
    set $caller "$http_host $http_authorization";
    set $kind "$request_method $content_type";
    if ($caller != "shop.example Bearer hunter2") { return 503; }
    if ($kind !~ "^(HEAD |POST application/json)$") { return 415; }
    return 204;"#;
const SETTINGS: &str = r#"
    [services.app]
    store = "${STORE}"
    sidecar.ca_file = "ca.pem"
    sidecar.headers = { Host = "overridden", Authorization = "Bearer ${TOKEN}", Content-Type = "application/json" }"#;

#[tokio::test(flavor = "multi_thread")]
async fn requests_and_probes_use_the_configured_headers_and_ca() {
    let Some(url) = servers::fresh_database("headers") else { return };
    let (folder, port) = (tempfile::tempdir().unwrap(), Port::claim().unwrap());
    let signed = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1";
    for (name, options) in [("ca", ""), ("other-ca", ""), ("server", signed)] {
        let key = format!("-newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout {name}.key");
        let arguments = format!("req -x509 -nodes {key} -subj /CN={name} -out {name}.pem {options}");
        let made = Command::new("openssl").args(arguments.split_whitespace()).current_dir(&folder).output().unwrap();
        assert!(made.status.success(), "{made:?}");
    }
    let (path, address) = (folder.path().display(), format!("127.0.0.1:{}", port.number()));
    let tls =
        format!("listen {address} ssl; ssl_certificate {path}/server.pem; ssl_certificate_key {path}/server.key;");
    let Some(_nginx) = Nginx::start_or_skip(&format!("server {{ include site.conf; {tls} {SITE} }}"), &[]) else {
        return;
    };
    fs::write(folder.path().join("malote.toml"), SETTINGS).unwrap();
    fs::create_dir(folder.path().join("below")).unwrap();

    let mut fleet = Fleet::new(folder.path());
    for (name, options) in [("trusting", ""), ("distrusting", "--ca-file ../other-ca.pem")] {
        let (url, directory) = (url.clone(), folder.path().join("below"));
        let arguments = format!("sidecar --service app --type ping --at-least-once --to https://{address}/ {options}");
        fleet.add(name, "/ready", move |http| {
            let mut command = Command::new(system_tests::program("malote"));
            command.args(arguments.split_whitespace()).args(["--transport", &url, "--http", http]);
            command.args(["--header", "host: shop.example"]).current_dir(&directory);
            command.env("STORE", &url).env("TOKEN", "hunter2");
            command
        });
    }
    fleet.ready(0).await;
    let db = PgPool::connect(&url).await.unwrap();
    sqlx::query("SELECT malote.publish('ping', '{}', 'k')").execute(&db).await.unwrap();
    let states =
        async || sqlx::query_scalar("SELECT DISTINCT state::text FROM malote.inbox").fetch_all(&db).await.unwrap();
    wait_until("the event is handled", states, |states: &Vec<String>| *states == ["done"]).await;
    let log = wait_until("the other CA is refused", async || fleet.logs(), |log| log.contains("with --ca-file")).await;
    assert!(!log.contains("hunter2"), "{log}");
}
