//! malote's statements run at read committed, whatever the database's default is.

use crate::common::{LEASE, Relay, execute, open, publish, scalar};
use malote_core::{IdempotencyStore, RequestKey};
use malote_postgres::Postgres;
use sqlx::{ConnectOptions, PgPool};
use uuid::Uuid;

/// Makes serializable the default, and records the level of each write.
const RECORD_LEVELS: &str = "
CREATE TABLE written (name text, level text);
CREATE FUNCTION record_level() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO public.written VALUES (tg_table_name, current_setting('transaction_isolation'));
    RETURN NULL;
END $$;
CREATE TRIGGER level AFTER INSERT ON malote.outbox EXECUTE FUNCTION record_level();
CREATE TRIGGER level AFTER INSERT OR UPDATE ON malote.relay EXECUTE FUNCTION record_level();
CREATE TRIGGER level AFTER INSERT OR UPDATE OR DELETE ON malote.idempotency EXECUTE FUNCTION record_level();
DO $$ BEGIN
    EXECUTE format('ALTER DATABASE %I SET default_transaction_isolation = serializable', current_database());
END $$";

#[tokio::test]
async fn a_serializable_default_reaches_no_statement() {
    for way in ["own pool", "pooler", "application's pool"] {
        let Some(owner) = open().await else { return };
        execute(&owner, RECORD_LEVELS).await;
        let options = (*owner.pool().connect_options()).clone();
        let store = match way {
            "application's pool" => Postgres::from_pool(PgPool::connect_lazy_with(options)).await,
            _ => Postgres::builder(options.to_url_lossy()).behind_pooler(way == "pooler").connect().await,
        };
        let store = store.unwrap();
        // a transaction, the relay's connections, and single statements
        publish(&store, "a", 1).await;
        let mut relay = Relay::start(&store).await;
        relay.drain().await;
        relay.save().await;
        let (request, claimant) =
            (RequestKey { caller: "a".into(), scope: "POST /".into(), key: "1".into() }, Uuid::now_v7());
        store.claim(&request, &[0; 32], claimant, LEASE).await.unwrap();
        assert!(store.release(&request, claimant).await.unwrap());

        let levels: Vec<String> = scalar(&owner, "SELECT array_agg(DISTINCT name || ': ' || level) FROM written").await;
        assert_eq!(levels, ["idempotency: read committed", "outbox: read committed", "relay: read committed"], "{way}");
    }
}
