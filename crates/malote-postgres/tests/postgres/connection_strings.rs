//! A connection string leads to the same session as it does with psql.

use crate::common::scalar;
use malote_core::chain;
use malote_postgres::{Log, Postgres};
use malote_testkit::servers;
use std::{fs, os::unix::fs::PermissionsExt, process::Command};

const SESSION: &str = "SELECT json_build_array(current_database(), current_user, inet_server_port(), current_setting('work_mem'), \
    regexp_replace(current_setting('application_name'), '^(psql|malote)$', ''))::text";

/// Returns whether the string is accepted.
async fn compare_with_psql(text: &str) -> bool {
    let mut psql = Command::new(servers::postgres_program("psql").unwrap());
    let output = psql.env("PGCLIENTENCODING", "UTF8").args(["-XAtw", "-c", SESSION, "-d", text]).output().unwrap();
    let expected = output.status.success().then(|| String::from_utf8(output.stdout).unwrap().trim_end().to_owned());
    let actual = match Postgres::builder(text).at_once(true).connect().await {
        Ok(store) => Ok(scalar::<String>(&store, SESSION).await),
        Err(error) => Err(chain(&error)),
    };
    assert_eq!(actual.as_ref().ok(), expected.as_ref(), "{text}: {actual:?}");
    expected.is_some()
}

#[tokio::test(flavor = "multi_thread")]
async fn urls_and_keywords_mean_what_they_mean_to_libpq() {
    // a socket's path must be short, and the server may run as another user
    let folder = tempfile::tempdir_in("/tmp").unwrap();
    fs::set_permissions(&folder, fs::Permissions::from_mode(0o777)).unwrap();
    let sockets = folder.path().to_str().unwrap();
    let Some(server) = servers::Postgres::builder().setting("unix_socket_directories", sockets).start_or_skip() else {
        return;
    };
    server.create_database("shop").unwrap();
    let fill = |text: &str| {
        text.replace("SERVER", "host=127.0.0.1 port=PORT user=postgres")
            .replace("PORT", &server.port().to_string())
            .replace("SOCKETS", sockets)
            .replace("ESCAPED", &sockets.replace('/', "%2F"))
    };
    for text in [
        "connect_timeout=10 SERVER dbname=shop",
        "SERVER dbname=postgres dbname=shop",
        "SERVER dbname=shop dbname=''",
        "SERVER options='-c work_mem=5MB' options='-c jit=off'",
        "SERVER sslmode=verify-full sslmode=disable",
        "SERVER application_name= dbname=shop",
        "SERVER application_name='a'dbname=shop",
        r"SERVER application_name=a\ ",
        r"SERVER application_name=a\",
        "application_name=a;b SERVER",
        "application_name='a;b' SERVER",
        "SERVER host='' hostaddr=127.0.0.1",
        "SERVER hostaddr='' password='' sslcert='' sslkey=''",
        "SERVER host=SOCKETS",
        "SERVER host=SOCKETS sslmode=require",
        "SERVER host=SOCKETS/missing,127.0.0.1 target_session_attrs=read-write",
        "postgres://postgres@/shop?host=SOCKETS&port=PORT",
        "postgres://postgres:a+b&c@:PORT/shop?host=127.0.0.1",
        "postgres://postgres@ESCAPED:PORT/postgres?dbname=shop",
        "postgresql:///shop?user=postgres&host=SOCKETS/missing,127.0.0.1&port=1,PORT",
        "postgres://postgres@/shop?host=SOCKETS/missing,SOCKETS&port=PORT",
    ] {
        assert!(compare_with_psql(&fill(text)).await, "{text}");
    }
    for text in
        ["SERVER stray dbname=shop", "SERVER dbname='shop", "SERVER shop", "SERVER port=x", "SERVER dbname=\"shop\""]
    {
        assert!(!compare_with_psql(&fill(text)).await, "{text}");
    }

    Log::connect(&fill("log_schema=events password=a?b SERVER dbname=shop")).await.unwrap().migrate().await.unwrap();
    server.psql("shop", "TABLE events.topic").unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn random_keyword_strings_mean_what_they_mean_to_libpq() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let mut random = fastrand::Rng::with_seed(55);
    let alphabet: Vec<char> = "ab1 \t'\"\\;=&?#%+/@:,{é".chars().collect();
    let word =
        |random: &mut fastrand::Rng| String::from_iter((0..random.usize(..8)).filter_map(|_| random.choice(&alphabet)));
    let names = [0, 1, 2].map(|n| format!("{}\u{a0}{n}{}", word(&mut random), word(&mut random)));
    for name in names.iter().map(|name| name.replace('"', "\"\"")) {
        server.psql("postgres", &format!("CREATE ROLE \"{name}\" LOGIN")).unwrap();
        server.psql("postgres", &format!("CREATE DATABASE \"{name}\"")).unwrap();
    }
    for _ in 0..100 {
        let mut pairs =
            vec![("host", "127.0.0.1".to_owned()), ("port", server.port().to_string()), ("keepalives", "1".into())];
        pairs.extend(["user", "user", "dbname", "dbname"].map(|key| (key, random.choice(&names).unwrap().clone())));
        pairs.extend(["password", "application_name", "application_name"].map(|key| (key, word(&mut random))));
        random.shuffle(&mut pairs);
        let written = pairs.iter().map(|(keyword, value)| {
            let value = value.replace('\\', r"\\").replace('\'', r"\'");
            let value = match value.is_empty() || random.bool() {
                true => format!("'{value}'"),
                false => value.replace(' ', "\\ ").replace('\t', "\\\t"),
            };
            let [a, b, c] = [(); 3].map(|()| random.choice(["", "", " ", "\n\t"]).unwrap());
            format!("{a}{keyword}{b}={c}{value}")
        });
        let text = written.collect::<Vec<_>>().join(" ");
        assert!(compare_with_psql(&text).await, "{text}");
    }
}
