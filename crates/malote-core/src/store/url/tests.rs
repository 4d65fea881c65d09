use super::*;

/// `sqlite …`, `postgres …` or `refused …`.
fn read(text: &str) -> String {
    match text.parse() {
        Ok(StoreUrl::Sqlite(url)) => format!("sqlite {url}"),
        Ok(StoreUrl::Postgres(url)) => format!("postgres {}", url.strip_prefix("postgres://").expect("a URL")),
        Err(why) => format!("refused {why}"),
    }
}

#[test]
fn a_store_is_read_as_people_write_it() {
    for (text, expected) in [
        ("ledger.db", "sqlite ledger.db"),
        ("/srv/100%41 #1/x?y.db", "sqlite /srv/100%41 #1/x?y.db"),
        ("./a:b@c.db", "sqlite ./a:b@c.db"),
        ("~/ledger.db", "sqlite ~/ledger.db"),
        ("C:\\data\\ledger.db", "sqlite C:\\data\\ledger.db"),
        ("size=large.db", "sqlite size=large.db"),
        (" \"ledger.db\"\r\n", "sqlite ledger.db"),
        ("\u{feff}'data/my ledger.db'", "sqlite data/my ledger.db"),
        ("SQLite:data/x.db", "sqlite sqlite:data/x.db"),
        ("file:///srv/x.db", "sqlite sqlite:///srv/x.db"),
        ("jdbc:sqlite:x.db", "sqlite sqlite:x.db"),
        ("postgres://h/d", "postgres h/d"),
        ("POSTGRESQL://app:p@h:5432/d?sslmode=require", "postgres app:p@h:5432/d?sslmode=require"),
        ("postgresql+psycopg2://app:p@h/d", "postgres app:p@h/d"),
        ("jdbc:postgresql://h:5432/d?user=app&password=p@ss", "postgres h:5432/d?user=app&password=p@ss"),
        ("postgres://app@h/d/", "postgres app@h/d"),
        ("postgres:///d", "postgres /d"),
        ("postgres://app@[::1]:5432/d", "postgres app@[::1]:5432/d"),
        ("postgres://app@h1:1,h2:2/d?target_session_attrs=any", "postgres app@h1:1,h2:2/d?target_session_attrs=any"),
        ("postgres://{service}:p@h/{service}", "postgres {service}:p@h/{service}"),
        // a password as it is, and one that was written for a URL
        ("postgres://app:a/b@h/d", "postgres app:a%2Fb@h/d"),
        ("postgres://app:a#b@h/d", "postgres app:a%23b@h/d"),
        ("postgres://app:a?b@h/d?sslmode=disable", "postgres app:a%3Fb@h/d?sslmode=disable"),
        ("postgres://app:12/34@h/d", "postgres app:12%2F34@h/d"),
        ("postgres://app:a@b/c@h/d", "postgres app:a%40b%2Fc@h/d"),
        ("postgres://app:a:b@h/d", "postgres app:a%3Ab@h/d"),
        ("postgres://app:50%@h/d", "postgres app:50%25@h/d"),
        ("postgres://app:a%2Fb@h/d", "postgres app:a%2Fb@h/d"),
        ("postgres://h:5432/a@b", "postgres h:5432/a@b"),
        ("env=prod/host=a.db", "sqlite env=prod/host=a.db"),
        // words
        ("connect_timeout=10", "postgres /?connect_timeout=10"),
        ("hots=h dbname=a dbname=b", "postgres /b?hots=h"),
        ("port=5433 user='' scram_client_key=k", "postgres :5433/?scram_client_key="),
        (
            "connections=3 listen_url=postgres://i/d host=h",
            "postgres h/?connections=3&listen_url=postgres%3A%2F%2Fi%2Fd",
        ),
        ("password=a;b host=h", "postgres h/?password=a%3Bb"),
        ("host=h; port=1; dbname=d", "postgres h:1/d?"),
        ("Command Timeout=5;Host=h", "postgres h/?"),
        ("Password=YQ==;Host=h", "postgres h/?password=YQ%3D%3D"),
        ("host=h port=5432 user=app password=p dbname=d", "postgres h:5432/d?user=app&password=p"),
        ("host = h user=app password='it\\'s; mine'", "postgres h/?user=app&password=it%27s%3B%20mine"),
        ("host=h password=a;b user=app", "postgres h/?password=a%3Bb&user=app"),
        ("host=a,::1 port=1,2 dbname=d sslmode=require", "postgres a:1,[::1]:2/d?sslmode=require"),
        ("host=/run/postgresql dbname=d", "postgres %2Frun%2Fpostgresql/d?"),
        ("Host=h;Port=5432;Username=app;Password=p;Database=d", "postgres h:5432/d?user=app&password=p"),
        ("jdbc:postgresql://h/d?ssl=true", "postgres h/d?ssl=true&sslmode=verify-full"),
        ("host=h hostaddr=127.0.0.1 sslcrl=x pooler=session", "postgres h/?hostaddr=127.0.0.1&sslcrl=x&pooler=session"),
        ("hostaddr=127.0.0.1 dbname=d", "postgres 127.0.0.1/d?"),
        ("Host=h;Search Path=shop;Channel Binding=Require", "postgres h/?search_path=shop&channel_binding=require"),
        ("Host=h;SSL Mode=VerifyFull", "postgres h/?sslmode=verify-full"),
        ("Server=h;User Id=app;Password=\"a;\"\"b\";Pooling=true;", "postgres h/?user=app&password=a%3B%22b"),
    ] {
        assert_eq!(read(text), expected, "{text}");
    }
}

#[test]
fn what_may_hold_a_password_is_never_a_path_and_never_quoted() {
    for (text, why) in [
        ("mysql://u:canary@h/d", "\"mysql\" is none of these"),
        ("u:canary@h/d", "postgres://user:password@host"),
        ("u:can/ary@h/d", "postgres://user:password@host"),
        ("MALOTE_STORE=postgres://u:canary@h/d", "postgres://user:password@host"),
        ("postgres:u:canary@h/d", "// is missing"),
        ("driver=x password='canary", "postgres://user:password@host"),
        ("host=h password=a canary dbname=d", "a quote or a = is missing"),
        ("Host=h;Password='canary", "a quote or a = is missing"),
        ("host=h password='canary", "a quote or a = is missing"),
        ("service=x password=canary", "a file of services"),
        ("postgres://u:canary@::1/d", "in brackets"),
        (" ", "nothing is there"),
    ] {
        let got = read(text);
        assert!(got.starts_with("refused") && got.contains(why) && !got.contains("canary"), "{text}: {got}");
        assert!(!format!("{:?}", text.parse::<StoreUrl>()).contains("canary"));
    }
}

#[test]
fn values_are_written_as_their_place_wants_them() {
    let hard = "a/b#c?d@e%41:f'g h\\";
    let variable = |name: &str| match name {
        "HARD" => Some(hard.to_owned()),
        "CODED" => Some("a%2Fb".into()),
        "BOTH" => Some("app:a/b".into()),
        "URL" => Some("postgres://app:a%2Fb@h/d".into()),
        "LINE" => Some("p\r\n".into()),
        "HOST" => Some("h:5432".into()),
        "EMPTY" => Some(String::new()),
        _ => None,
    };
    let coded = "a%2Fb%23c%3Fd%40e%2541%3Af%27g%20h%5C";
    for (text, expected) in [
        ("postgres://app:${HARD}@h/d", format!("postgres app:{coded}@h/d")),
        ("postgres://h/d?user=app&password=${HARD}", format!("postgres h/d?user=app&password={coded}")),
        ("postgres://${BOTH}@${HOST}/d", "postgres app:a%2Fb@h:5432/d".into()),
        ("${URL}", "postgres app:a%2Fb@h/d".into()),
        ("postgres://app:${LINE}@h/d", "postgres app:p@h/d".into()),
        ("host=${HOST} password=${HARD}", format!("postgres h:5432/?password={coded}")),
        ("host=h password='${HARD}' user=app", format!("postgres h/?password={coded}&user=app")),
        ("Host=h;Password=${HARD};Username=app", format!("postgres h/?password={coded}&user=app")),
        ("host=h password=${EMPTY} dbname=x${HARD}", format!("postgres h/x{coded}?")),
        ("options='-c a=${LINE} -e' host=h", "postgres h/?options=-c%20a%3Dp%20-e".into()),
        ("listen_url=a://i password=${HARD}", format!("postgres /?listen_url=a%3A%2F%2Fi&password={coded}")),
        ("/srv/${HARD}.db", format!("sqlite /srv/{hard}.db")),
        ("${NONE:-ledger}.db", "sqlite ledger.db".into()),
        ("${EMPTY:-ledger}.db", "sqlite ledger.db".into()),
        ("a$b{c}", "sqlite a$b{c}".into()),
    ] {
        let filled = filled(text, &variable).unwrap_or_else(|why| panic!("{text}: {why}"));
        assert_eq!(read(&filled.text), expected, "{text}");
        assert_eq!(filled.coded, None, "{text}");
    }
    // it may or may not be percent-encoded, so both readings are returned
    let both = filled("postgres://app:${CODED}@h/d", &variable).expect("set");
    assert_eq!(both.text, "postgres://app:a%252Fb@h/d");
    assert_eq!(both.coded.as_deref(), Some("postgres://app:a%2Fb@h/d"));
    for (text, why) in [("postgres://u:canary@${GONE}/", "GONE"), ("u:canary@${GONE:-x", "`}`"), ("${GONE", "`}`")] {
        assert!(filled(text, &variable).is_err_and(|got| got.contains(why) && !got.contains("canary")), "{text}");
    }
}
