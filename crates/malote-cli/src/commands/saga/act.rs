//! Acts on a saga: recorded in the store, and carried out by a process that has its definition.

use super::{find::FoundSaga, select::SagaSelection};
use crate::{
    connect::database::DatabaseArgs,
    input::{files, when},
    output::{self, CommandError, Exit, plain},
    shared::{
        bulk::{self, BatchArgs, sample_text},
        confirm::{ActionArgs, action_failed},
        outcome::{self, Patience},
    },
};
use malote::{
    StoreError,
    saga::{ActionOutcome, SagaAction, Status},
};
use malote_console::{
    actions::{self, Action, Id, Options, Request, Selection},
    acts::{State, is_possible},
    story::saga_reason,
};
use serde::Serialize;
use std::{path::Path, time::Duration};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Options shared by all saga actions.
#[derive(clap::Args)]
pub struct SagaActionArgs {
    /// How long to wait for a process to execute the next action, in seconds or as a duration; actions stay recorded either way
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = when::seconds)]
    pub wait: u64,
    /// Then follow each saga until it finishes or is stuck again, for up to TIME [default: 5m]
    #[arg(long, value_name = "TIME", num_args = 0..=1, require_equals = true, default_missing_value = "5m", value_parser = when::seconds)]
    follow: Option<u64>,
    #[command(flatten)]
    selection: SagaSelection,
    #[command(flatten)]
    pub batch: BatchArgs,
    #[command(flatten)]
    pub action: ActionArgs,
    #[command(flatten)]
    pub database: DatabaseArgs,
}

/// The result of an act, and its JSON.
#[derive(Serialize)]
struct Outcome<'a> {
    service: &'a str,
    saga: Uuid,
    act: &'static str,
    step: Option<&'a str>,
    dry_run: bool,
    /// The act's number in the store; none in a dry run.
    number: Option<i64>,
    /// `done`, `denied`, or `open` as long as no process has carried it out.
    outcome: &'static str,
    /// The saga's status, or why the act was denied.
    says: String,
    #[serde(flatten)]
    followed: Option<FollowedStatus>,
}

/// The saga's status when `--follow` ends.
#[derive(Serialize)]
pub struct FollowedStatus {
    status: Status,
    reason: Option<String>,
}

impl FollowedStatus {
    pub fn end(&self) -> Exit {
        outcome::end(self.status.into()).unwrap_or(Exit::Fine)
    }

    pub fn text(&self) -> String {
        let word = match self.end() {
            Exit::Again => " again",
            Exit::Open => " still",
            _ => "",
        };
        let why = self.reason.as_ref().map(|why| format!(": {why}")).unwrap_or_default();
        format!("{}{word}{why}", self.status.as_str())
    }
}

/// Reads an option that holds JSON, or `@FILE`.
pub fn json_option(option: &str, text: &str) -> Result<String, CommandError> {
    let text = match text.strip_prefix('@') {
        Some(path) => {
            files::text(Path::new(path)).map_err(|error| CommandError::new(format!("{option} {path}"), error))?
        }
        None => text.to_owned(),
    };
    // the error of the parser quotes nothing of what may be private
    match serde_json::from_str::<serde_json::Value>(&text) {
        Ok(_) => Ok(text.trim().to_owned()),
        Err(error) => Err(CommandError::new(option, format!("expected JSON or @FILE: {error}"))),
    }
}

impl SagaActionArgs {
    pub async fn run(&self, request: SagaAction) -> Result<Exit, CommandError> {
        let execute = async |found: &FoundSaga| Box::pin(self.execute(found, &request)).await;
        self.dispatch(self.request(&request, Selection::default()), execute).await
    }

    /// Runs a request on the selection, or `single` if that is one ID.
    pub async fn dispatch(
        &self,
        request: Request,
        single: impl AsyncFnOnce(&FoundSaga) -> Result<Exit, CommandError>,
    ) -> Result<Exit, CommandError> {
        let Some(id) = self.selection.single() else { return self.run_on_selection(request).await };
        let Some(found) = id.find(&self.database).await? else {
            output::say(&format!("malote: {}", id.missing(&self.database)));
            return Ok(Exit::Refused);
        };
        let end = single(&found).await;
        found.service.store.close().await;
        end
    }

    /// Even one saga gets the report of many, since its preview has the checks.
    pub async fn upgrade(&self, version: u32, keep_conditions: Vec<String>) -> Result<Exit, CommandError> {
        let request = self.batch.request(Action::SagaUpgrade, Selection::default());
        self.run_on_selection(Request { to_version: Some(version), keep_conditions, ..request }).await
    }

    async fn run_on_selection(&self, request: Request) -> Result<Exit, CommandError> {
        let patience =
            Patience::Sagas { wait: Duration::from_secs(self.wait), follow: self.follow.map(Duration::from_secs) };
        let request = Request { select: self.selection.resolve(&self.database).await?, ..request };
        bulk::execute(request, Some(patience), &self.action, &self.database).await
    }

    fn request(&self, request: &SagaAction, select: Selection) -> Request {
        let (action, reply) = match request {
            SagaAction::Retry { .. } => (Action::SagaRetry, None),
            SagaAction::Skip { answer, .. } => (Action::SagaSkip, answer.clone()),
            SagaAction::Compensate | SagaAction::TurnBack => (Action::SagaCompensate, None),
            SagaAction::Abandon => (Action::SagaAbandon, None),
        };
        Request { step: request.step().map(str::to_owned), reply, ..self.batch.request(action, select) }
    }

    /// One saga has a report of its own, with the coordinator's result.
    async fn execute(&self, found: &FoundSaga, request: &SagaAction) -> Result<Exit, CommandError> {
        let FoundSaga { service, saga, .. } = found;
        let step = request.step().map(|step| format!(", step {step}")).unwrap_or_default();
        let what = format!("{} saga {}{step}", request.as_str(), saga.id);
        let report = |text: String, number, outcome, says, followed| {
            if !self.action.is_json() {
                return output::print(&format!("{}: {}\n", plain(&what), plain(&text)));
            }
            let (service, act, step, dry_run) = (&service.name, request.as_str(), request.step(), self.action.is_dry());
            output::json(&Outcome { service, saga: saga.id, act, step, dry_run, number, outcome, says, followed })
        };
        let failed = |error: StoreError| action_failed(&self.database, &service.name, &error);
        let store = service.store.inspect();
        let one = self.request(request, Selection { ids: vec![Id::Uuid(saga.id)], ..Selection::default() });
        let mut sample = String::new();
        if !self.action.is_unreviewed() {
            let preview = actions::preview(store, &one).await.map_err(failed)?;
            sample = sample_text(&preview.sample, &preview.commands, preview.count);
        }
        if self.action.is_dry() {
            let (is_allowed, says) = predict(found, request);
            let says = self.database.complete_commands(&says, None);
            let (would_be, outcome, end) =
                if is_allowed { ("requested", "open", Exit::Fine) } else { ("denied", "denied", Exit::Refused) };
            report(format!("would be {would_be}: {says}"), None, outcome, says, None)?;
            if is_allowed && !self.action.is_json() {
                output::say_verbatim(sample.trim_end());
            }
            return Ok(end);
        }
        let act = self.action.act()?;
        let status_line = format!("{} version {} is {}\n{sample}", saga.definition, saga.version, saga.status.as_str());
        if let Some(end) = self.action.confirm_rows(status_line.trim_end(), &what)? {
            return Ok(end);
        }
        let mut finished =
            actions::run(store, &one, &act, &Options { max_watched: 1, ..Options::default() }, &|_| {}).await;
        finished.error.map_or(Ok(()), Err).map_err(failed)?;
        finished.watched.await_saga_actions(store, Duration::from_secs(self.wait), |_| {}).await.map_err(failed)?;
        let Some((_, number, result)) = finished.watched.saga_actions().next() else {
            return Err(CommandError::new(saga.id, one.action.not_found()));
        };
        match result.cloned() {
            Some(ActionOutcome { denied: false, says }) => {
                let followed = self.followed(found).await.map_err(failed)?;
                let then = followed.as_ref().map(|followed| format!(", then {}", followed.text())).unwrap_or_default();
                let end = followed.as_ref().map_or(Exit::Fine, FollowedStatus::end);
                report(format!("done: the saga is {says}{then}"), Some(number), "done", says, followed)?;
                Ok(end)
            }
            Some(ActionOutcome { denied: true, says }) => {
                report(format!("denied: {says}"), Some(number), "denied", says, None)?;
                Ok(Exit::Refused)
            }
            None => {
                let says = format!(
                    "recorded as action {number}, but not executed within {} s. It will run as soon as a process with {} \
                     version {} is up. Do not repeat it; `malote audit` shows the result",
                    self.wait, saga.definition, saga.version
                );
                let says = self.database.complete_commands(&says, None);
                report(says.clone(), Some(number), "open", says, None)?;
                Ok(Exit::Open)
            }
        }
    }

    /// With `--follow`, waits until the saga has ended or is stuck.
    pub async fn followed(&self, found: &FoundSaga) -> Result<Option<FollowedStatus>, StoreError> {
        let Some(seconds) = self.follow else { return Ok(None) };
        output::say("malote: action executed; following the saga");
        let end = Instant::now() + Duration::from_secs(seconds);
        loop {
            let Some(now) = found.service.store.inspect().saga(found.saga.id).await? else { return Ok(None) };
            if State::from(now.status) != State::Waiting || Instant::now() >= end {
                return Ok(Some(FollowedStatus { status: now.status, reason: saga_reason(&now) }));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// For a dry run: whether the stored definition allows the act, and the text for that.
fn predict(FoundSaga { saga, outline, .. }: &FoundSaga, request: &SagaAction) -> (bool, String) {
    let status_line = format!("the saga is {}", saga.status.as_str());
    match outline {
        None => (true, format!("{status_line}, and its definition is not registered")),
        Some(outline) if is_possible(outline, saga, request) => (true, status_line),
        Some(_) => (false, format!("{status_line}; `malote saga show {}` lists the available actions", saga.id)),
    }
}
