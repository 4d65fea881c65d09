//! Acts on a saga: written down, and dealt with by a process that has its definition.

use super::find::{FoundSaga, IdPrefix};
use crate::{
    End, Unusable,
    confirm::{ActionArgs, action_failed},
    database::DatabaseArgs,
    files,
    out::{self, plain},
    outcome, when,
};
use malote::{
    StoreError,
    saga::{ActionOutcome, SagaAction, Status},
};
use malote_console::acts::{State, is_possible};
use serde::Serialize;
use std::{path::Path, time::Duration};
use tokio::time::{Instant, sleep};

/// Between two looks whether somebody has dealt with it.
const LOOK: Duration = Duration::from_millis(100);

/// Asking for an act.
#[derive(clap::Args)]
pub struct SagaActionArgs {
    /// How long to wait for a process that carries it out, in seconds or as an age; it stays recorded in any case
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = when::seconds)]
    wait: u64,
    /// Then follow the saga until it has ended or waits for a person again, for 5 minutes or as long as TIME says
    #[arg(long, value_name = "TIME", num_args = 0..=1, require_equals = true, default_missing_value = "5m", value_parser = when::seconds)]
    follow: Option<u64>,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

/// An act, as scripts read it.
#[derive(Serialize)]
struct Outcome<'a> {
    service: &'a str,
    saga: String,
    act: &'static str,
    step: Option<&'a str>,
    dry_run: bool,
    #[serde(flatten)]
    result: ActionResult,
}

/// The result of an action on a saga.
#[derive(Default, Serialize)]
struct ActionResult {
    /// The act's number in the store; none where nothing was asked.
    number: Option<i64>,
    /// `done`, `denied`, or `open` as long as no process has dealt with it.
    outcome: &'static str,
    /// How the saga stands, or why it was denied.
    says: String,
    /// Where it was followed: how it stands at last, and why.
    #[serde(flatten)]
    followed: Option<FollowedStatus>,
}

/// The saga's status when `--follow` ends.
#[derive(Serialize)]
struct FollowedStatus {
    status: Status,
    reason: Option<String>,
}

impl FollowedStatus {
    fn end(&self) -> End {
        outcome::end(self.status.into()).unwrap_or(End::Fine)
    }

    fn text(&self) -> String {
        let word = match self.end() {
            End::Again => " again",
            End::Open => " still",
            _ => "",
        };
        let why = self.reason.as_ref().map(|why| format!(": {why}")).unwrap_or_default();
        format!("{}{word}{why}", self.status.as_str())
    }
}

/// What a skipped step would have answered: JSON, or a file with it.
pub fn answer(text: &str) -> Result<String, Unusable> {
    let text = match text.strip_prefix('@') {
        Some(path) => files::text(Path::new(path)).map_err(|error| Unusable::new(format!("--answer {path}"), error))?,
        None => text.to_owned(),
    };
    // the error of the parser quotes nothing of what may be private
    match serde_json::from_str::<serde_json::Value>(&text) {
        Ok(_) => Ok(text.trim().to_owned()),
        Err(error) => Err(Unusable::new("--answer", format!("JSON is expected, or @FILE with it: {error}"))),
    }
}

impl SagaActionArgs {
    /// Runs the command.
    pub async fn run(&self, id: &IdPrefix, deed: SagaAction) -> Result<End, Unusable> {
        let Some(found) = id.find(&self.database).await? else {
            out::say(&format!("malote: {}", id.missing(&self.database)));
            return Ok(End::Refused);
        };
        let end = self.carry_out(&found, &deed).await;
        found.service.store.close().await;
        end
    }

    async fn carry_out(&self, found: &FoundSaga, deed: &SagaAction) -> Result<End, Unusable> {
        let FoundSaga { service, saga, .. } = found;
        let what = format!("{} {}", deed.as_str(), target(found, deed));
        if self.action.is_dry() {
            let (may, says) = foreseen(found, deed);
            let says = self.database.advised(&says, None);
            let outcome = if may { "would be asked" } else { "would be denied" };
            let text = format!("{outcome}: {says}");
            self.print(
                found,
                deed,
                &text,
                ActionResult { outcome: if may { "open" } else { "denied" }, says, ..ActionResult::default() },
            )?;
            return Ok(if may { End::Fine } else { End::Refused });
        }
        let act = self.action.act()?;
        let stands = format!("{} version {} is {}", saga.definition, saga.version, saga.status.as_str());
        if let Some(end) = self.action.confirm(&stands, &what)? {
            return Ok(end);
        }
        let failed = |error: StoreError| action_failed(&self.database, &service.name, &error);
        let number = service.store.inspect().ask_deed(&act, saga.id, deed).await.map_err(failed)?;
        match self.outcome(found, number).await.map_err(failed)? {
            Some(ActionOutcome { denied: false, says }) => {
                let followed = self.followed(found).await.map_err(failed)?;
                let then = followed.as_ref().map(|followed| format!(", then {}", followed.text())).unwrap_or_default();
                let (text, end) =
                    (format!("done: it is {says}{then}"), followed.as_ref().map_or(End::Fine, FollowedStatus::end));
                self.print(found, deed, &text, ActionResult { number: Some(number), outcome: "done", says, followed })?;
                Ok(end)
            }
            Some(ActionOutcome { denied: true, says }) => {
                let text = format!("denied: {says}");
                self.print(
                    found,
                    deed,
                    &text,
                    ActionResult { number: Some(number), outcome: "denied", says, followed: None },
                )?;
                Ok(End::Refused)
            }
            None => {
                let says = format!(
                    "recorded as act {number}, but no process has carried it out within {} s. That happens as soon as one \
                     runs that has the code of {} version {}. Do not ask again; `malote audit` shows the result",
                    self.wait, saga.definition, saga.version
                );
                let says = self.database.advised(&says, None);
                let result = ActionResult { number: Some(number), outcome: "open", says: says.clone(), followed: None };
                self.print(found, deed, &says, result)?;
                Ok(End::Open)
            }
        }
    }

    /// Waits for whoever deals with it, for a bounded time.
    async fn outcome(&self, found: &FoundSaga, number: i64) -> Result<Option<ActionOutcome>, StoreError> {
        let end = Instant::now() + Duration::from_secs(self.wait);
        loop {
            let outcome = found.service.store.inspect().deed_outcome(number).await?;
            if outcome.is_some() || Instant::now() >= end {
                return Ok(outcome);
            }
            sleep(LOOK).await;
        }
    }

    /// Follows the saga where somebody wants to know what comes of the act.
    async fn followed(
        &self,
        FoundSaga { service, saga, .. }: &FoundSaga,
    ) -> Result<Option<FollowedStatus>, StoreError> {
        let Some(seconds) = self.follow else { return Ok(None) };
        out::say("malote: it is carried out; following the saga");
        let end = Instant::now() + Duration::from_secs(seconds);
        loop {
            let Some(now) = service.store.inspect().saga(saga.id).await? else { return Ok(None) };
            if State::from(now.status) != State::Waiting || Instant::now() >= end {
                return Ok(Some(FollowedStatus {
                    status: now.status,
                    reason: malote_console::story::saga_reason(&now),
                }));
            }
            sleep(LOOK).await;
        }
    }

    fn print(&self, found: &FoundSaga, deed: &SagaAction, text: &str, result: ActionResult) -> Result<(), Unusable> {
        if !self.action.is_json() {
            return out::print(&format!("{} {}: {}\n", deed.as_str(), plain(&target(found, deed)), plain(text)));
        }
        out::json(&Outcome {
            service: &found.service.name,
            saga: found.saga.id.to_string(),
            act: deed.as_str(),
            step: deed.step(),
            dry_run: self.action.is_dry(),
            result,
        })
    }
}

fn target(found: &FoundSaga, deed: &SagaAction) -> String {
    let step = deed.step().map(|step| format!(", step {step}")).unwrap_or_default();
    format!("saga {}{step}", found.saga.id)
}

/// What the process that deals with it would most likely say, as far as the stored definition tells.
fn foreseen(FoundSaga { saga, outline, .. }: &FoundSaga, deed: &SagaAction) -> (bool, String) {
    let stands = format!("it is {}", saga.status.as_str());
    match outline {
        None => (true, format!("{stands}, and no process has told how it is defined")),
        Some(outline) if is_possible(outline, saga, deed) => (true, stands),
        Some(_) => (false, format!("{stands}; `malote saga show {}` says what may be done", saga.id)),
    }
}
