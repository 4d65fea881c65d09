use super::*;
use std::fs;

#[tokio::test]
async fn no_route_answers_without_a_token_and_a_viewer_changes_nothing() {
    let cli = Cli::on_file();
    cli.add_dead_letter("a.db", "one");
    let open = Api::start(&cli, "").await;
    let api = Api::start(&cli, "--users users --proxy 127.0.0.1 --allowed-host ops.example.org").await;
    let (viewer, revoked) = (token(&cli, "viewer", "view,payload"), token(&cli, "former", "act"));
    let erase = json!({"service": "a", "action": "erase", "select": {"key": "none"}, "reason": "request"});
    let run = api.run(&erase).await["id"].as_str().unwrap().to_owned();
    expect(403, api.request("POST", "/actions").bearer_auth(&revoked).json(&erase)).await;
    cli.ends(0, "token revoke former --users users");
    cli.ends(3, "token revoke former --users users");
    assert_eq!(column(&cli.json("token list --users users"), "name"), ["bot", "viewer"]);
    let users = fs::read_to_string(cli.path("users")).unwrap();
    assert!(!users.contains(&viewer));
    let hash = users.split_whitespace().nth(2).unwrap();

    let state = || ["dead list", "audit"].map(|command| cli.json(command));
    let (before, document) = (state(), api.get(200, "/openapi.json").await);
    assert_eq!(document["servers"][0]["url"], "/ops/api/v1");
    let manual = fs::read_to_string(root().join("docs/operating/api.md")).unwrap();
    for (path, operations) in document["paths"].as_object().unwrap() {
        assert!(manual.contains(&path.replace("{id}", "ID")), "{path} is not in the manual");
        let path = path.replace("{id}", &run);
        let pause = json!({"service": "a", "consumer": "a", "reason": "repair"});
        let body = if path.starts_with("/consumers") { pause } else { discard_all() };
        for method in operations.as_object().unwrap().keys() {
            // a refusal leaves the body unread, so its connection may not be reusable
            let request = || api.request(method, &path).header("connection", "close").json(&body);
            expect(401, open.request(method, &path)).await;
            expect(401, request()).await;
            expect(401, request().header("x-forwarded-user", "bot")).await;
            for token in ["", &revoked, hash, &api.token[1..]] {
                expect(401, request().bearer_auth(token)).await;
            }
            let status = request().bearer_auth(&viewer).send().await.unwrap().status();
            assert!(status != 401 && (status == 403) == (method != "get"), "{method} {path}: {status}");
            expect(400, request().query(&[("typo", "1")]).bearer_auth(&api.token)).await;
        }
    }
    assert_eq!(state(), before);
    expect(403, api.request("GET", "/status").bearer_auth(&viewer).header("host", "other.example.org")).await;
}

#[tokio::test]
async fn a_missing_invalid_or_empty_users_file_closes_the_api() {
    let cli = Cli::on_file();
    let api = Api::start(&cli, "--users users").await;
    fs::rename(cli.path("users"), cli.path("moved")).unwrap();
    api.get(503, "/actions").await;
    fs::rename(cli.path("moved"), cli.path("users")).unwrap();
    api.get(200, "/actions").await;
    cli.write("users", "ana 0123456789canary");
    api.get(503, "/actions").await;
    let log = async || fs::read_to_string(cli.path("console.log")).unwrap();
    assert!(!wait_until("it is logged", log, |log| log.contains("line 1")).await.contains("canary"));
    cli.rejects("token revoke bot --users users", "line 1");
    cli.write("users", "");
    api.get(401, "/actions").await;
}
