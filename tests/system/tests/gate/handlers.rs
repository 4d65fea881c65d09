//! The faults of a handler. A dead letter would be a violation, because the operator redrives none.

use crate::gate::Gate;
use malote_testkit::wait::wait_until;

/// Fails the writes that mention a text in the table `failing`.
pub const FAIL: &str = "CREATE TABLE IF NOT EXISTS public.failing (text text);
    CREATE OR REPLACE FUNCTION public.fail() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
        IF EXISTS (SELECT FROM public.failing WHERE strpos(NEW::text, text) > 0) THEN
            RAISE USING ERRCODE = 'system_error', MESSAGE = 'the provider is down';
        END IF;
        RETURN NEW;
    END$$;
    CREATE OR REPLACE TRIGGER fail BEFORE INSERT ON {table} FOR EACH ROW EXECUTE FUNCTION public.fail();
    INSERT INTO public.failing VALUES ('{text}')";
const SUSPENDED: &str = "SELECT count(*) FROM malote.parked WHERE class = 'suspended'";
const ARRIVED: &str = "SELECT count(*) FROM malote.inbox";
const DECIDED: &str = "SELECT count(*) FROM decisions";
/// Enough for each of two processes to see twenty keys fail.
const BURSTS: usize = 4;

impl Gate {
    /// The fraud service has a handler, and the notification service an effect.
    pub async fn fail_handler(&mut self) -> &'static str {
        let (service, table) =
            if self.dice.bool() { ("fraud", "decisions") } else { ("notification", "notifications") };
        let database = self.open_breaker(service, table).await;
        self.burst().await;
        self.wait_up_to(8_000).await;
        self.postgres.sql(&database, "DELETE FROM public.failing");
        service
    }

    /// The payments that have opened the breaker keep failing until later ones are handled.
    pub async fn send_bad_events(&mut self) -> &'static str {
        let database = self.open_breaker("fraud", "decisions").await;
        let only_parked = "DELETE FROM public.failing; INSERT INTO public.failing SELECT key FROM malote.parked";
        self.postgres.sql(&database, only_parked);
        let (decided, before) = (self.postgres.number(&database, DECIDED), self.payments_sent());
        self.burst().await;
        self.postgres.until_above(&database, DECIDED, decided + self.payments_sent() - before - 1).await;
        self.postgres.sql(&database, "DELETE FROM public.failing");
        "fraud"
    }

    /// Returns the service's database.
    async fn open_breaker(&mut self, service: &str, table: &str) -> String {
        let database = self.system.backend.database(service);
        self.postgres.sql(&database, &FAIL.replace("{table}", table).replace("{text}", ""));
        for _ in 0..BURSTS {
            self.burst().await;
        }
        // the payments may still be on their way through the other services
        let counts = async || [SUSPENDED, ARRIVED].map(|sql| self.postgres.number(&database, sql));
        wait_until("the circuit breaker is open", counts, |[suspended, _]| *suspended > 0).await;
        database
    }
}
