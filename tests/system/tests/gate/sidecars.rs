//! The faults of applications in other languages, and of their sidecars.

use crate::{faults::Kind, gate::Gate};
use system_tests::{Fault, polyglot};

/// Short enough that the faults outlast it.
pub const OPTIONS: &[&str] = &["--timeout", "3s"];

/// Holds every application's transaction right after its opening call, while the table `held` has a row.
const HOLD: &str = r"CREATE TABLE IF NOT EXISTS public.held ();
    CREATE OR REPLACE FUNCTION public.hold() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
        WHILE current_query() ~ 'begin_(handler|event)\(' AND EXISTS (SELECT FROM public.held) LOOP PERFORM pg_sleep(0.02); END LOOP;
        RETURN NULL;
    END$$;
    CREATE OR REPLACE TRIGGER hold AFTER INSERT ON malote.inbox EXECUTE FUNCTION public.hold();
    INSERT INTO public.held DEFAULT VALUES";
const HELD: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";

impl Gate {
    pub async fn inflict_on_application(&mut self, kind: Kind) -> &'static str {
        let service = self.dice.choice(self.foreign).expect("services");
        let sidecar = format!("{service}{}", polyglot::SIDECAR).leak();
        match kind {
            Kind::KillSidecar => return self.stop_process(Fault::Kill(sidecar)).await,
            Kind::FreezeSidecar => return self.stop_process(Fault::Freeze(sidecar)).await,
            _ => {}
        }
        let database = self.system.backend.database(service);
        self.postgres.sql(&database, HOLD);
        self.burst().await;
        self.postgres.until_above(&database, HELD, 0).await;
        let faults = match kind {
            Kind::LateCommit => Vec::new(),
            _ => self.stop_processes(|role| role == *service, kind == Kind::FreezeAdmitted),
        };
        if kind == Kind::LateCommit {
            // beyond the timeout
            tokio::time::sleep(std::time::Duration::from_secs(3)).await;
            self.wait_up_to(3_000).await;
        }
        self.postgres.sql(&database, "DELETE FROM public.held");
        self.wait_up_to(8_000).await;
        self.repair(faults).await;
        service
    }
}
