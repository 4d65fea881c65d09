//! Adapts [`ActRequest`] to the mechanism in `actions`.

use super::{ActRequest, Verb, Watched};
use crate::operate::actions::{self, Action, Continuation, Id, Options, Request, Selection};
use malote::{
    StoreError,
    inspect::{AuditInfo, Inspect},
    saga::{Outline, SagaAction, Stored},
};

/// The number of messages or sagas whose outcome can be awaited.
const MAX_WATCHED: usize = 10_000;

/// What an act did, or would do.
#[derive(Clone, Debug, Default)]
pub struct Done {
    /// How many messages or sagas it applies to.
    pub count: u64,
    /// How many of these a dry run has not tried.
    pub untried: u64,
    /// Those that were refused.
    pub refused: Vec<Refusal>,
    /// Those whose outcome can be awaited.
    pub watched: Watched,
    /// The type of the answer that it needs; see [`SagaAction::Skip`].
    pub answer: Option<String>,
    /// The highest number of the dead letters that were looked at, for [`ActRequest::seen`].
    pub seen: Option<i64>,
}

/// Something that is not done.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// The dead letter or saga.
    pub what: String,
    /// Why, and what to do instead.
    pub why: String,
    /// Whether [`ActRequest::newer`] would do it.
    pub is_stale: bool,
}

/// Does an act, or says in a dry run what it would do. `answer` is what a step that is skipped would have answered, as JSON.
///
/// # Errors
/// When the store fails, or refuses it as a whole.
pub async fn run(
    store: &dyn Inspect,
    task: &ActRequest,
    act: &AuditInfo,
    answer: Option<&str>,
    dry: bool,
) -> Result<Done, StoreError> {
    let mut request = task.to_request(store).await?;
    if !request.select.is_restricted() {
        return Ok(Done::default());
    }
    let action = request.action;
    request.reply = answer.or(dry.then_some("null")).filter(|_| action == Action::SagaSkip).map(str::to_owned);
    let start = std::sync::OnceLock::new();
    let progress = |report: &actions::Report| {
        start.get_or_init(|| report.continuation.as_ref().map(|from| from.upto));
    };
    let options = Options { dry, max_refusals: usize::MAX, max_watched: MAX_WATCHED, ..Options::default() };
    let actions::Finished { report, sample, watched, error } =
        actions::run(store, &request, act, &options, &progress).await;
    error.map_or(Ok(()), Err)?;
    let refused = report.refused.into_iter().filter(|refusal| refusal.why != action.not_found()).map(|refusal| {
        Refusal { what: format!("{} {}", action.noun(), refusal.id), why: refusal.why, is_stale: refusal.stale }
    });
    let seen = start.into_inner().flatten().filter(|_| matches!(action, Action::Redrive | Action::Discard));
    Ok(Done { count: report.done, untried: 0, refused: refused.collect(), watched, answer: sample.reply_type, seen })
}

impl ActRequest {
    /// The equivalent request. Without a target, it selects nothing.
    ///
    /// # Errors
    /// When the store fails.
    #[doc(hidden)]
    pub async fn to_request(&self, store: &dyn Inspect) -> Result<Request, StoreError> {
        let Self { by, of, topic, key, step, .. } = self.clone();
        let (cause, none) = (self.cause.map(|cause| cause.to_string()), Selection::default());
        let is_group = of.is_some() && cause.is_some();
        let mut request = Request::new(&self.service, self.act.into(), Selection::default());
        request.select = match self.act {
            Verb::Erase => Selection { key, ..none },
            Verb::Retry => {
                let select =
                    Selection { event: self.event.map(|event| event.to_string()), key, kind: of, topic, ..none };
                Selection { by: by.filter(|_| select.is_restricted()), ..select }
            }
            Verb::Redrive | Verb::Discard => {
                request.force_stale = self.newer && self.act == Verb::Redrive;
                request.continuation = self.seen.map(Continuation::start);
                match self.letter {
                    Some(id) => Selection { ids: vec![Id::Number(id)], by, ..none },
                    None if is_group => {
                        // a group of unreadable records is named after its topic
                        let group = Selection { by, cause, ..none };
                        request.select = Selection { kind: of.clone(), ..group.clone() };
                        match actions::selects_any(store, &request).await? {
                            true => Selection { kind: of, ..group },
                            false => Selection { topic: of, untyped: true, ..group },
                        }
                    }
                    None => none,
                }
            }
            Verb::SagaRetry | Verb::SagaSkip | Verb::SagaCompensate | Verb::SagaAbandon => {
                request.step = match self.act {
                    Verb::SagaSkip => Some(step.unwrap_or_default()),
                    act => step.filter(|_| act == Verb::SagaRetry),
                };
                match self.saga {
                    Some(id) => Selection { ids: vec![Id::Uuid(id)], ..none },
                    None if is_group => Selection { definition: of, cause, ..none },
                    None => none,
                }
            }
        };
        Ok(request)
    }
}

/// Whether the definition allows this act on the saga in its present state.
pub fn is_possible(outline: &Outline, saga: &Stored, deed: &SagaAction) -> bool {
    outline.possible(saga).iter().any(|may| match (may, deed) {
        (SagaAction::Retry { step }, SagaAction::Retry { step: None }) => {
            step.as_deref().and_then(|step| crate::operate::story::passive_step(saga, outline, step)).is_none()
        }
        (SagaAction::Skip { step, .. }, SagaAction::Skip { step: other, answer }) => {
            step == other && (answer.is_some() || outline.answer_of(saga, step).is_none())
        }
        (may, deed) => may == deed,
    })
}
