//! A console that is set up by halves does not start.

use crate::common::*;
use malote::sqlite::Sqlite;
use std::net::TcpListener;

#[tokio::test]
async fn ac_076_a_half_setting_is_refused() {
    let folder = folder(&[
        ("short", "ana act canary"),
        ("empty", "# nobody yet"),
        ("twice", "ana view\nana act"),
        ("one", "ana view"),
    ]);
    let (_, url) = Sqlite::fresh(folder.path()).await.expect("a store");
    // a console that starts all the same finds its port taken, and ends
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("bound").port();
    let (here, everywhere) = (format!("127.0.0.1:{port}"), format!("0.0.0.0:{port}"));
    for (arguments, variable, says) in [
        (&["--http", &everywhere][..], None, "others could reach it"),
        (&["--http", &everywhere, "--act"], None, "others could reach it"),
        (&["--http", &here, "--users", "short"], None, "16 characters"),
        (&["--http", &here, "--users", "empty"], None, "nobody is listed"),
        (&["--http", &here, "--users", "twice"], None, "a line already"),
        (&["--http", &here, "--users", "nowhere"], None, "nowhere"),
        (&["--http", &here, "--proxy", "10.0.0.7"], None, "--users says"),
        (&["--http", &here, "--proxy", "x", "--users", "empty"], None, "10.0.0.0/8"),
        (&["--http", &here], Some(""), "nobody is listed"),
        (&["--http", &here, "--trace-url", "javascript:{trace}"], None, "a URL with {trace}"),
        (&["--http", &here, "--trace-url", "http://localhost/trace"], None, "a URL with {trace}"),
        (&["--http", &here, "--trace-url", "http://ana:canary@localhost/{trace}"], None, "a login"),
        // the file counts alone
        (&["--http", &here, "--users", "one"], Some("not read"), &here),
        (&["--http", &here, "--act"], Some("ana act 0123456789abcdef"), "--act"),
    ] {
        let mut command = command(folder.path());
        command.args(["console", "--store", &url]).args(arguments).env_remove("MALOTE_CONSOLE_USERS");
        command.envs(variable.map(|list| ("MALOTE_CONSOLE_USERS", list)));
        let (_, err) = ended(&command.output().expect("starts"), 2);
        assert!(err.contains(says) && !err.contains("canary"), "{arguments:?}: {err}");
    }
}
