//! The contents of the four databases.

use crate::db::{Db, number};
use sqlx::Result;
use std::collections::BTreeMap;

const SERVICES: [&str; 4] = ["payment", "fraud", "ledger", "notification"];

/// The contents of the four databases.
#[derive(Debug, Default)]
pub struct Snapshot {
    /// Status by payment.
    pub payments: BTreeMap<String, String>,
    /// Whether fraud approved, by payment.
    pub decisions: BTreeMap<String, bool>,
    /// Signed amounts, by payment: credits above zero.
    pub entries: BTreeMap<String, Vec<i64>>,
    /// Opening, balance, and the sum of the entries, behind each account's name.
    pub accounts: Vec<(String, i64, i64, i64)>,
    /// Notifications by payment.
    pub notices: BTreeMap<String, i64>,
    /// Payments that got a second outcome.
    pub refused: Vec<String>,
    /// Dead letters: who gave up, and why.
    pub dead: Vec<[String; 2]>,
}

impl Snapshot {
    /// Reads them.
    pub async fn read(databases: &str) -> Result<Self> {
        let mut all = Self::default();
        let mut db = Db::of(databases, "payment").await?;
        all.payments.extend(db.rows(["id", "status"], "payments").await?.into_iter().map(|[id, status]| (id, status)));
        all.refused.extend(db.rows(["payment_id"], "refused_changes").await?.into_iter().flatten());

        let mut db = Db::of(databases, "fraud").await?;
        for [payment, approved] in db.rows(["payment_id", "CASE WHEN approved THEN 1 ELSE 0 END"], "decisions").await? {
            all.decisions.insert(payment, approved == "1");
        }

        let mut db = Db::of(databases, "ledger").await?;
        let signed = "CASE side WHEN 'CREDIT' THEN amount ELSE -amount END";
        for [payment, amount] in db.rows(["payment_id", signed], "entries").await? {
            all.entries.entry(payment).or_default().push(number(&amount)?);
        }
        let columns = ["name", "opening", "balance", &format!("coalesce(sum({signed}), 0)")];
        let accounts = "accounts LEFT JOIN entries ON account = name GROUP BY name, opening, balance";
        for [name, opening, balance, moved] in db.rows(columns, accounts).await? {
            all.accounts.push((name, number(&opening)?, number(&balance)?, number(&moved)?));
        }

        for [payment] in Db::of(databases, "notification").await?.rows(["payment_id"], "notifications").await? {
            *all.notices.entry(payment).or_default() += 1;
        }
        for service in SERVICES {
            all.dead.extend(Db::of(databases, service).await?.rows(["\"by\"", "reason"], "malote.dead").await?);
        }
        Ok(all)
    }
}

/// How many payments have not ended, or have not been notified.
pub async fn unfinished(databases: &str) -> Result<i64> {
    let mut db = Db::of(databases, "payment").await?;
    let all = db.count("payments").await?;
    let open = db.count("payments WHERE status IN ('CREATED', 'UNDER_REVIEW')").await?;
    let notified = "(SELECT DISTINCT payment_id FROM notifications) AS notified";
    Ok(open.max(all - Db::of(databases, "notification").await?.count(notified).await?))
}

/// The work that is still pending, in words; nothing when the services are idle.
pub async fn pending_work(databases: &str) -> Result<Vec<String>> {
    let unfinished = unfinished(databases).await?;
    let mut pending = Vec::from_iter((unfinished > 0).then(|| format!("{unfinished} payments are unfinished")));
    for service in SERVICES {
        pending.extend(Db::of(databases, service).await?.pending_work(service).await?);
    }
    Ok(pending)
}
