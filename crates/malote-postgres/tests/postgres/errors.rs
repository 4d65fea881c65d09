//! What went wrong is told by codes; and only the inbox's own key means "handled already".

use crate::common::{admission, execute, open, open_with, sealer};
use malote_core::{Class, Failure, Store, StoreError, chain};
use malote_postgres::Problem;
use sqlx::{Executor, Row};
use std::sync::{Arc, Mutex};
use tracing::{Event, Metadata, Subscriber, field::Field, span};

/// A server that speaks German, as far as a trigger can make it: the code is the same, the words are not.
const GERMAN: &str = "
    CREATE FUNCTION raise(code text, words text) RETURNS void LANGUAGE plpgsql AS
        $$BEGIN RAISE EXCEPTION USING ERRCODE = code, MESSAGE = words; END$$";

/// Conflicts and violations are classified alike in any language.
#[tokio::test]
async fn codes_count_and_not_words() {
    let Some(store) = open().await else { return };
    execute(&store, GERMAN).await;
    let cases = [
        ("40001", "Zugriff konnte nicht serialisiert werden wegen gleichzeitiger Aktualisierung", Class::Conflict),
        ("40P01", "Verklemmung (Deadlock) entdeckt", Class::Conflict),
        ("23505", "doppelter Schlüsselwert verletzt Unique-Constraint", Class::Transient),
        ("23505", "duplicar valor da chave viola a restrição de unicidade", Class::Transient),
        ("25006", "kann INSERT nicht in einer Read-Only-Transaktion ausführen", Class::Transient),
        ("23514", "could not serialize access, duplicate key, deadlock detected", Class::Final),
    ];
    for (code, words, class) in cases {
        let mut tx = store.begin(sealer()).await.unwrap();
        let raised = sqlx::query("SELECT raise($1, $2)").bind(code).bind(words).execute(&mut *tx).await;
        assert_eq!(store.classify(&raised.unwrap_err()), class, "{code} {words}");
    }
}

#[tokio::test]
async fn a_message_ends_as_the_server_worded_it() {
    let Some(store) = open().await else { return };
    let raise = async || store.pool().execute("DO $$BEGIN RAISE 'bad CSV at line 3'; END$$").await.unwrap_err();
    let of_store = StoreError { doing: "a".into(), class: Class::Final, source: Problem::from(raise().await).into() };
    let of_handler = Failure::from(HandlerError::Wrapped(raise().await));
    for text in [chain(&raise().await), chain(&of_store), of_store.to_string(), of_handler.to_string()] {
        assert!(text.ends_with("database: bad CSV at line 3") && text.matches("CSV").count() == 1, "{text}");
    }
}

/// Collects the fields of all events.
#[derive(Default)]
struct Log(Mutex<String>);

impl Subscriber for Log {
    fn event(&self, event: &Event<'_>) {
        event.record(&mut |_: &Field, value: &dyn std::fmt::Debug| *self.0.lock().unwrap() += &format!("{value:?}"));
    }
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }
    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}

#[tokio::test]
async fn a_lost_prepared_statement_points_to_the_pooler() {
    let Some(store) = open().await else { return };
    for statement in ["EXECUTE lost", "PREPARE twice AS SELECT; PREPARE twice AS SELECT"] {
        let (error, log) = (store.pool().execute(statement).await.unwrap_err(), Arc::new(Log::default()));
        tracing::subscriber::with_default(log.clone(), || store.classify(&error));
        assert!(log.0.lock().unwrap().contains("pooler=transaction"), "a handler's {statement}");
        let own = chain(&Problem::from(error));
        assert!(own.contains("pooler=transaction") && own.matches("from database").count() == 1, "{own}");
    }
}

/// A column is added while the service runs: what had been prepared fails once, is to be tried again, and then goes well.
#[tokio::test]
async fn a_table_that_changes_under_prepared_statements_is_no_final_fault() {
    let Some(store) = open_with(|builder| builder.connections(1)).await else { return };
    execute(&store, "CREATE TABLE account (id int); INSERT INTO account VALUES (1)").await;
    let select = async || {
        let mut tx = store.begin(sealer()).await.unwrap();
        let rows = sqlx::query("SELECT * FROM account").fetch_all(&mut *tx).await;
        rows.map(|rows| rows[0].len())
    };
    assert_eq!(select().await.unwrap(), 1);
    execute(&store, "ALTER TABLE account ADD balance int").await;
    let refused = select().await.unwrap_err();
    assert_eq!(store.classify(&refused), Class::Transient, "{refused}");
    assert_eq!(select().await.unwrap(), 2);
    // also where a handler has made the error its own
    for (n, wrap) in [HandlerError::Wrapped as fn(_) -> _, HandlerError::Transparent].into_iter().enumerate() {
        execute(&store, &format!("ALTER TABLE account ADD more_{n} int")).await;
        let refused = wrap(select().await.unwrap_err());
        assert_eq!(store.classify(&refused), Class::Transient, "{refused}");
        assert_eq!(select().await.unwrap(), 3 + n);
    }
    // sqlx forgets only the statement that failed; each other one would cost a handler another attempt
    let other = async || {
        let mut tx = store.begin(sealer()).await.unwrap();
        sqlx::query("SELECT *, 1 FROM account").fetch_all(&mut *tx).await.map(drop)
    };
    other().await.unwrap();
    execute(&store, "ALTER TABLE account ADD last int").await;
    store.classify(&select().await.unwrap_err());
    other().await.unwrap();
    // what the server cannot do at all stays so
    let mut tx = store.begin(sealer()).await.unwrap();
    let never = tx.execute("SELECT id FROM account GROUP BY id FOR UPDATE").await.unwrap_err();
    assert_eq!(store.classify(&never), Class::Final, "{never}");
}

/// The two ways in which a program's own error type holds that of the driver.
#[derive(Debug, thiserror::Error)]
enum HandlerError {
    #[error("the account could not be read")]
    Wrapped(#[source] sqlx::Error),
    #[error(transparent)]
    Transparent(sqlx::Error),
}

/// Another unique key, a foreign key, a check, a missing value: each ends in another attempt or as a dead letter, both
/// counted, and none is taken for a duplicate.
#[tokio::test]
async fn a_violation_is_no_duplicate() {
    let Some(store) = open().await else { return };
    let tables = "CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL CHECK (balance >= 0)); \
                  CREATE TABLE entry (id int PRIMARY KEY, account int REFERENCES account, EXCLUDE (account WITH =)); \
                  INSERT INTO account VALUES (1, 10); INSERT INTO entry VALUES (1, 1)";
    execute(&store, tables).await;
    let cases = [
        ("INSERT INTO account VALUES (1, 10)", Class::Transient),
        ("INSERT INTO entry VALUES (2, 2)", Class::Transient),
        ("INSERT INTO entry VALUES (2, 1)", Class::Transient),
        ("UPDATE account SET balance = -1", Class::Final),
        ("UPDATE account SET balance = NULL", Class::Final),
        ("UPDATE account SET balance = 3000000000", Class::Final),
    ];
    for (statement, expected) in cases {
        let event = admission(Default::default());
        let mut tx = store.begin(sealer()).await.unwrap();
        assert_eq!(store.admit(&mut tx, "ledger", &[event]).await.unwrap(), [true]);
        let error = tx.execute(statement).await.unwrap_err();
        assert_eq!(store.classify(&error), expected, "{statement}: {error}");
        // a handler that swallows it does not commit an admission of something that it has not done
        assert_eq!(tx.commit().await.unwrap_err().class, Class::Final);
        let mut tx = store.begin(sealer()).await.unwrap();
        assert_eq!(store.admit(&mut tx, "ledger", &[event]).await.unwrap(), [true], "{statement} counts as handled");
        tx.rollback().await.unwrap();
    }
    // nor is a violation of a rule that somebody has added to the inbox
    execute(&store, "CREATE UNIQUE INDEX one_a_day ON malote.inbox (consumer, day)").await;
    let mut tx = store.begin(sealer()).await.unwrap();
    assert_eq!(store.admit(&mut tx, "ledger", &[admission(Default::default())]).await.unwrap(), [true]);
    let refused = store.admit(&mut tx, "ledger", &[admission(Default::default())]).await.unwrap_err();
    assert_eq!(refused.class, Class::Transient, "{refused:?}");
}
