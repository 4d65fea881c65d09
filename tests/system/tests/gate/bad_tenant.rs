//! One tenant's payments keep arriving and failing. The others must not wait for them.

use crate::{
    gate::{Gate, POLL, STALL_LIMIT},
    handlers::FAIL,
};
use checker::payments::Delays;
use std::time::{Duration, Instant};
use system_tests::payments::TENANT;
use tokio::time::sleep;

/// Enough to reach every partition.
const WARM_UP_PAYMENTS: usize = 40;
const HEALTHY_PAYMENTS: usize = 15;
/// Each healthy payment is followed by 25 failing ones: enough in a row to look like an outage.
const STEPS_PER_HEALTHY: usize = 5;
const FAILING_PER_STEP: usize = 5;
const STEP: Duration = Duration::from_millis(400);
/// Of the default retry policy.
const LONGEST_BACKOFF: Duration = Duration::from_secs(600);

impl Gate {
    pub async fn fail_tenant(&mut self) -> &'static str {
        // a takeover that an earlier fault has left must not count as a delay
        self.payments.send(WARM_UP_PAYMENTS);
        self.until_served().await;
        let first_healthy = self.payments.sent();
        if !self.expect_count("fraud", "decisions", first_healthy + self.tenant_payments.sent()).await {
            return "fraud";
        }
        let database = self.system.backend.database("fraud");
        self.postgres.sql(&database, &FAIL.replace("{table}", "decisions").replace("{text}", TENANT));
        let first_failing = self.tenant_payments.sent();
        self.send_both_tenants().await;
        let failing = self.tenant_payments.served().split_off(first_failing);
        let healthy = self.payments.served().split_off(first_healthy);
        self.judge_delays(&healthy).await;
        assert_eq!(self.delays(&failing).await.undecided, failing.len(), "the fault has missed payments");
        self.report.failing_payments += failing.len();
        self.postgres.sql(&database, "DELETE FROM public.failing");
        "fraud"
    }

    /// Waits for the tenant's retries, without the operator. A backoff may outlast the gate's limit for a stall.
    pub async fn until_tenant_recovers(&mut self) {
        let (payments, since) = (self.tenant_payments.served(), Instant::now());
        while self.report.violations.is_empty() {
            let left = self.delays(&payments).await.undecided;
            if left == 0 {
                return;
            } else if since.elapsed() > LONGEST_BACKOFF + STALL_LIMIT {
                self.report.violations.push(format!("{left} payments of the bad tenant still wait after its fix"));
            }
            sleep(POLL).await;
        }
    }

    /// Each step waits for its responses, so a slow machine gets a lower rate.
    async fn send_both_tenants(&mut self) {
        for _ in 0..HEALTHY_PAYMENTS {
            self.payments.send(1);
            for _ in 0..STEPS_PER_HEALTHY {
                self.tenant_payments.send(FAILING_PER_STEP);
                sleep(STEP).await;
                self.tenant_payments.until_served(self.tenant_payments.sent()).await;
            }
        }
        self.until_served().await;
    }

    /// Judges before the fix, which would free suspended payments, and before a later restore rewrites the rows.
    async fn judge_delays(&mut self, healthy: &[String]) {
        let mut delays = self.delays(healthy).await;
        while delays.undecided > 0 && delays.violation().is_none() {
            sleep(POLL).await;
            delays = self.delays(healthy).await;
        }
        self.report.violations.extend(delays.violation());
        self.report.healthy_delays.extend(delays.times);
    }

    async fn delays(&self, payments: &[String]) -> Delays {
        Delays::read(&self.system.backend.databases(), payments).await.expect("databases")
    }
}
