//! The work itself: what is asked under a key, done once.

use crate::{Book, Faults};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use sqlx::{Sqlite, Transaction};
use uuid::Uuid;

/// What a refund costs the merchant, in minor units.
const REFUND_FEE: i64 = 30;

/// What a client asks for.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Request {
    Authorise(Authorise),
    Capture(Capture),
    Void(Undo),
    Refund(Undo),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Authorise {
    pub reference: String,
    pub amount: i64,
    pub card: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Capture {
    pub authorisation: String,
    pub amount: i64,
}

/// By the key under which it was done: whoever lost the answer knows no other name for it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Undo {
    pub operation: String,
    /// Where a refund's result is sent. Not part of the fingerprint: a repeat may come from another process.
    #[serde(default, skip_serializing)]
    pub webhook: Option<String>,
}

/// An answer, and whether the work was done just now.
#[derive(Clone, Debug)]
pub(crate) struct Answer {
    pub status: u16,
    pub body: Value,
    pub fresh: bool,
}

impl Answer {
    fn new(status: u16, body: Value) -> Self {
        Self { status, body, fresh: true }
    }

    pub fn refused(status: u16, code: &str, detail: &str) -> Self {
        Self::new(status, json!({"code": code, "detail": detail}))
    }
}

/// An effect that goes with an answer.
struct Effect {
    kind: &'static str,
    authorisation: String,
    amount: i64,
    fee: i64,
    /// What the authorisation becomes, unless it is new.
    becomes: &'static str,
}

impl Effect {
    /// The effect, and the answer that reports it.
    fn done(kind: &'static str, authorisation: String, amount: i64, becomes: &'static str) -> Decided {
        let body = json!({"authorisation": authorisation, "status": becomes, "amount": amount});
        (Answer::new(201, body), Some(Self { kind, authorisation, amount, fee: 0, becomes }))
    }
}

type Tx = Transaction<'static, Sqlite>;
type Decided = (Answer, Option<Effect>);

/// Id, amount, card and status of an authorisation.
type Authorisation = (String, i64, String, String);

impl Book {
    /// Performs a request, unless its key is known; answer and effect are one transaction.
    pub(crate) async fn perform(&self, key: &str, request: &Request, faults: &Faults) -> Result<Answer, sqlx::Error> {
        let mut tx = self.pool.begin().await?;
        let hash = hash(request);
        let known = sqlx::query_as("SELECT request, status, answer FROM operations WHERE key = $1");
        let known: Option<(String, u16, String)> = known.bind(key).fetch_optional(&mut *tx).await?;
        if let Some((fingerprint, status, answer)) = known {
            if let Request::Refund(Undo { webhook: Some(url), .. }) = request
                && fingerprint == hash
            {
                sqlx::query("UPDATE webhooks SET url = $2 WHERE key = $1")
                    .bind(key)
                    .bind(url)
                    .execute(&mut *tx)
                    .await?;
                tx.commit().await?;
            }
            return Ok(match fingerprint.is_empty() || fingerprint == hash {
                true => Answer { status, body: serde_json::from_str(&answer).unwrap_or_default(), fresh: false },
                false => Answer::refused(422, "KEY_REUSED", "the key was used for another request"),
            });
        }
        let (answer, effect) = match request {
            Request::Authorise(request) => authorise(request, key, faults),
            Request::Capture(request) => capture(&mut tx, request).await?,
            Request::Void(request) => void(&mut tx, request).await?,
            Request::Refund(request) => refund(&mut tx, request, faults).await?,
        };
        let answer = defer_to_webhook(&mut tx, key, request, answer).await?;
        write_operation(&mut tx, key, &hash, &answer).await?;
        if let Some(effect) = effect {
            write_effect(&mut tx, key, request, &effect).await?;
        }
        tx.commit().await?;
        if let Request::Refund(Undo { webhook: Some(_), .. }) = request {
            self.new_webhook.notify_one();
        }
        Ok(answer)
    }

    /// The card that a request is about, where it is known.
    pub(crate) async fn card(&self, request: &Request) -> Result<Option<String>, sqlx::Error> {
        let (by, name) = match request {
            Request::Authorise(request) => return Ok(Some(request.card.clone())),
            Request::Capture(request) => ("SELECT card FROM authorisations WHERE id = $1", &request.authorisation),
            Request::Void(request) | Request::Refund(request) => (
                "SELECT card FROM authorisations JOIN effects ON authorisation = id WHERE effects.key = $1",
                &request.operation,
            ),
        };
        sqlx::query_scalar(by).bind(name).fetch_optional(&self.pool).await
    }
}

/// A fingerprint that does not depend on the order of the members.
fn hash(request: &Request) -> String {
    let digest = Sha256::digest(json!(request).to_string());
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// If the request has a webhook, stores the answer for it and returns a 202 instead.
async fn defer_to_webhook(tx: &mut Tx, key: &str, request: &Request, answer: Answer) -> Result<Answer, sqlx::Error> {
    let Request::Refund(Undo { operation, webhook: Some(url) }) = request else { return Ok(answer) };
    let body = json!({"refund": key, "operation": operation, "status": answer.status, "answer": answer.body});
    let insert = sqlx::query("INSERT INTO webhooks (key, url, body) VALUES ($1, $2, $3)");
    insert.bind(key).bind(url).bind(body.to_string()).execute(&mut **tx).await?;
    Ok(Answer::new(202, json!({"refund": key, "status": "PENDING"})))
}

async fn write_operation(tx: &mut Tx, key: &str, hash: &str, answer: &Answer) -> Result<(), sqlx::Error> {
    let insert = "INSERT INTO operations (key, request, status, answer) VALUES ($1, $2, $3, $4)";
    let insert = sqlx::query(insert).bind(key).bind(hash).bind(answer.status).bind(answer.body.to_string());
    insert.execute(&mut **tx).await.map(drop)
}

async fn write_effect(tx: &mut Tx, key: &str, request: &Request, effect: &Effect) -> Result<(), sqlx::Error> {
    let authorisation = match request {
        Request::Authorise(request) => {
            sqlx::query("INSERT INTO authorisations (id, reference, amount, card, key) VALUES ($1, $2, $3, $4, $5)")
                .bind(&effect.authorisation)
                .bind(&request.reference)
                .bind(request.amount)
                .bind(&request.card)
                .bind(key)
        }
        _ => sqlx::query("UPDATE authorisations SET status = $2 WHERE id = $1")
            .bind(&effect.authorisation)
            .bind(effect.becomes),
    };
    authorisation.execute(&mut **tx).await?;
    sqlx::query("INSERT INTO effects (kind, authorisation, amount, fee, key) VALUES ($1, $2, $3, $4, $5)")
        .bind(effect.kind)
        .bind(&effect.authorisation)
        .bind(effect.amount)
        .bind(effect.fee)
        .bind(key)
        .execute(&mut **tx)
        .await
        .map(drop)
}

fn authorise(request: &Authorise, key: &str, faults: &Faults) -> Decided {
    if request.amount <= 0 {
        return (Answer::refused(422, "INVALID_AMOUNT", "the amount must be positive"), None);
    }
    if faults.declines(key) || (faults.cards && request.card == "tok_declined") {
        return (Answer::refused(402, "DECLINED", "the card was declined"), None);
    }
    let id = format!("auth_{}", Uuid::now_v7().simple());
    Effect::done("authorise", id, request.amount, "AUTHORISED")
}

async fn capture(tx: &mut Tx, request: &Capture) -> Result<Decided, sqlx::Error> {
    let find = sqlx::query_as("SELECT amount, status FROM authorisations WHERE id = $1");
    let found: Option<(i64, String)> = find.bind(&request.authorisation).fetch_optional(&mut **tx).await?;
    let why = match found {
        None => "there is no such authorisation".into(),
        Some((_, status)) if status != "AUTHORISED" => format!("the authorisation is {status}"),
        Some((amount, _)) if amount != request.amount => format!("{amount} were authorised"),
        Some((amount, _)) => return Ok(Effect::done("capture", request.authorisation.clone(), amount, "CAPTURED")),
    };
    Ok((Answer::refused(422, "NOT_CAPTURABLE", &why), None))
}

async fn void(tx: &mut Tx, request: &Undo) -> Result<Decided, sqlx::Error> {
    let Some((id, amount, _, status)) = find_by_key(tx, &request.operation, "authorise").await? else {
        return nothing_done(tx, &request.operation).await;
    };
    Ok(match status.as_str() {
        "AUTHORISED" => Effect::done("void", id, amount, "VOIDED"),
        "CAPTURED" => (Answer::refused(422, "CAPTURED", "it was captured: refund it"), None),
        // nothing of it is left
        _ => (Answer::new(201, json!({"authorisation": id, "status": status, "amount": amount})), None),
    })
}

async fn refund(tx: &mut Tx, request: &Undo, faults: &Faults) -> Result<Decided, sqlx::Error> {
    let Some((id, amount, card, status)) = find_by_key(tx, &request.operation, "capture").await? else {
        return nothing_done(tx, &request.operation).await;
    };
    let is_due = status == "CAPTURED"; // otherwise it was refunded before
    if is_due && faults.cards && card == "tok_refund_fails" {
        return Ok((Answer::refused(422, "REFUND_FAILED", "the card's bank takes no refunds"), None));
    }
    let body = json!({"authorisation": id, "status": "REFUNDED", "amount": amount, "fee": REFUND_FEE});
    let effect = Effect { kind: "refund", authorisation: id, amount, fee: REFUND_FEE, becomes: "REFUNDED" };
    Ok((Answer::new(201, body), is_due.then_some(effect)))
}

/// The authorisation to which something was done under a key.
async fn find_by_key(tx: &mut Tx, key: &str, kind: &str) -> Result<Option<Authorisation>, sqlx::Error> {
    let find = "SELECT id, authorisations.amount, card, status FROM authorisations
                  JOIN effects ON authorisation = id WHERE effects.key = $1 AND kind = $2";
    sqlx::query_as(find).bind(key).bind(kind).fetch_optional(&mut **tx).await
}

/// Nothing was done under a key, and nothing will be: where it has not come yet, it is called off.
async fn nothing_done(tx: &mut Tx, key: &str) -> Result<Decided, sqlx::Error> {
    let off = Answer::refused(410, "CALLED_OFF", "it was undone before it came");
    let insert = "INSERT INTO operations (key, request, status, answer) VALUES ($1, '', $2, $3)
                  ON CONFLICT DO NOTHING";
    sqlx::query(insert).bind(key).bind(off.status).bind(off.body.to_string()).execute(&mut **tx).await?;
    Ok((Answer::new(201, json!({"status": "NOTHING_DONE"})), None))
}
