//! Which histories a saga may have: a model that is independent of its implementation.
//!
//! A step is asked once those before it are done; it is asked again only after silence, or when a person
//! says so; it is answered once. The saga turns back when a step up to the pivot was refused or is given
//! up for unknown (the pivot only when it was refused), or when a person says so; then every step that
//! may have been done is undone, the last one first, and nothing is done any more.
//!
//! After a restore, messages may precede the start, and a saga with the ID of a lost one is stuck instead of starting.
//!
//! A wait is a step whose reply is a signal. Only a wait may be omitted; `approvals` checks when.

use super::outline::{Exchange, Outline, Step};
use std::collections::BTreeMap;

/// A line of a history, as it is stored; empty where there is nothing.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub n: i64,
    /// Unix time.
    pub at_ms: i64,
    pub what: String,
    pub leg: String,
    pub direction: String,
    pub attempt: String,
    pub envelope: String,
    pub reason: String,
    pub actor: String,
}

impl Entry {
    /// Whether it ends a wait that got no signal. Like other timeouts, it names no envelope.
    pub fn is_missed_deadline(&self) -> bool {
        self.what == "refused" && self.reason.starts_with("no signal within")
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Answer {
    Done,
    Refused,
}

/// What was asked in one direction, and what came of it.
#[derive(Debug, Default)]
struct StepRun {
    /// The attempt that is or was asked last; 0: never.
    attempt: i64,
    answer: Option<Answer>,
    /// Nothing was heard since it was asked last, and it may be asked again.
    silent: bool,
    /// It is not waited for.
    given_up: bool,
}

impl StepRun {
    fn is_done(&self) -> bool {
        self.answer == Some(Answer::Done)
    }

    fn was_refused(&self) -> bool {
        self.attempt > 0 && self.answer == Some(Answer::Refused)
    }
}

/// A saga as far as its history was followed.
struct Model<'a> {
    outline: &'a Outline,
    runs: BTreeMap<(String, bool), StepRun>,
    /// Turned back; and whether a person wanted it.
    back: Option<bool>,
    status: &'static str,
}

/// Where a history ends: the status it leads to; or the first line that must not be there, and why.
pub(crate) fn replay(outline: &Outline, history: &[Entry]) -> Result<&'static str, String> {
    let mut model = Model { outline, runs: BTreeMap::new(), back: None, status: "" };
    for (at, entry) in history.iter().enumerate() {
        let numbered = if entry.n == at as i64 + 1 { Ok(()) } else { Err(format!("comes as the line {}", at + 1)) };
        numbered.and_then(|()| model.apply(entry)).map_err(|why| {
            let Entry { n, what, direction, leg, attempt, .. } = entry;
            format!("line {n} ({what} {direction} {leg} {attempt}) {why}")
        })?;
    }
    Ok(model.status)
}

fn require(holds: bool, why: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(why.to_owned()) }
}

impl<'a> Model<'a> {
    fn apply(&mut self, entry: &Entry) -> Result<(), String> {
        let by_person = !entry.actor.is_empty();
        match (self.status, entry.what.as_str()) {
            ("", "started") => {
                self.status = "running";
                return Ok(());
            }
            ("", "stuck") if entry.reason.starts_with("@origin") => {
                self.status = "stuck";
                return Ok(());
            }
            (_, "ignored") => {}
            ("", _) => return Err("comes before the start".into()),
            ("completed", "turned_back") if by_person => {}
            ("completed" | "compensated" | "abandoned", _) => return Err("comes after the end".into()),
            _ => {}
        }
        match entry.what.as_str() {
            "started" => Err("is a second start".into()),
            "ignored" | "kept" => Ok(()),
            "turned_back" => self.turns_back(by_person),
            "completed" => self.completes(),
            "compensated" => self.compensates(),
            "stuck" => self.is_stuck(),
            "abandoned" => {
                self.status = "abandoned";
                require(by_person, "is nobody's act")
            }
            what => self.step_entry(what, entry, by_person),
        }
    }

    fn step_entry(&mut self, what: &str, entry: &Entry, by_person: bool) -> Result<(), String> {
        let step = self.outline.find(&entry.leg).ok_or("is of no step of the definition")?;
        let undo = entry.direction == "undo";
        let attempt: i64 = entry.attempt.parse().map_err(|_| "has no attempt")?;
        if matches!(what, "asked" | "left_out") {
            self.may_be_asked(step, undo)?;
        }
        let back = self.back.is_some();
        let run = self.runs.entry((step.name.clone(), undo)).or_default();
        if what == "left_out" {
            require(step.is_wait() && run.attempt == 0, "omits a step that is required, or has begun")?;
            *run = StepRun { attempt, answer: Some(Answer::Done), ..StepRun::default() };
            return Ok(());
        }
        if what == "asked" {
            let next = match (run.attempt, run.answer) {
                (0, _) => 1,
                (now, None) => {
                    require(run.silent, "asks again without silence")?;
                    now
                }
                (now, Some(Answer::Refused)) => now + 1,
                (_, Some(Answer::Done)) => return Err("asks for what is done".into()),
            };
            require(attempt == next, "is of another attempt than the one that is due")?;
            *run = StepRun { attempt, ..StepRun::default() };
            self.status = if back { "compensating" } else { "running" };
            return Ok(());
        }
        require(run.attempt > 0, "was never asked for")?;
        require(run.attempt == attempt, "is of another attempt than the one that was asked")?;
        let open = run.answer.is_none();
        match what {
            "done" | "refused" => {
                require(open, "is a second answer")?;
                run.answer = Some(if what == "done" { Answer::Done } else { Answer::Refused });
            }
            "skipped" => {
                require(by_person, "is nobody's act")?;
                run.answer = Some(Answer::Done);
            }
            "retried" => {
                require(by_person, "is nobody's act")?;
                run.silent = true;
            }
            "silent" => {
                require(open && !run.given_up, "is of something that is not waited for")?;
                run.silent = true;
            }
            "unknown" => {
                require(open && !undo, "is of something that is known")?;
                run.given_up = true;
            }
            "failed" => {
                require(undo && !run.is_done(), "is of something that did not fail")?;
                run.given_up = true;
            }
            _ => return Err("is nothing that may happen here".into()),
        }
        Ok(())
    }

    fn may_be_asked(&self, step: &Step, undo: bool) -> Result<(), String> {
        if !undo {
            require(self.back.is_none(), "goes forward after the saga turned back")?;
            let mut before = self.outline.steps.iter().filter(|other| other.stage < step.stage);
            return require(before.all(|other| self.done(other)), "comes before an earlier step is done");
        }
        let requested = self.back.ok_or("undoes before the saga turned back")?;
        require(self.is_to_be_undone(step, requested), "undoes what was not done, or has nothing that undoes it")?;
        let mut later = self.outline.steps.iter().filter(|other| other.stage > step.stage);
        require(later.all(|other| self.is_settled(other, requested)), "comes before a later step is undone")
    }

    fn run(&self, step: &Step, undo: bool) -> Option<&StepRun> {
        self.runs.get(&(step.name.clone(), undo))
    }

    fn done(&self, step: &Step) -> bool {
        self.run(step, false).is_some_and(StepRun::is_done)
    }

    /// Whether a step may have been done, and something undoes it.
    fn is_to_be_undone(&self, step: &Step, requested: bool) -> bool {
        let may_be_done = self.run(step, false).is_some_and(|run| run.attempt > 0 && !run.was_refused());
        may_be_done && step.undone_by.iter().any(|undo| requested || !undo.on_request)
    }

    /// Whether nothing of a step is left to be undone, or it is not tried any more.
    fn is_settled(&self, step: &Step, requested: bool) -> bool {
        !self.is_to_be_undone(step, requested) || self.run(step, true).is_some_and(|run| run.is_done() || run.given_up)
    }

    fn turns_back(&mut self, by_person: bool) -> Result<(), String> {
        require(self.back.is_none(), "turns back twice")?;
        let pivot = self.outline.steps.iter().find(|step| step.pivot).ok_or("has no pivot")?;
        let past = self.run(pivot, false).is_some_and(|run| !run.was_refused());
        let failed = |step: &&Step| self.run(step, false).is_some_and(|run| run.was_refused() || run.given_up);
        if !by_person {
            require(!past, "turns back past the pivot by itself")?;
            let mut reached = self.outline.steps.iter().filter(|step| step.stage <= pivot.stage);
            require(reached.any(|step| failed(&step)), "turns back without need")?;
        }
        self.back = Some(past);
        self.status = "compensating";
        Ok(())
    }

    fn completes(&mut self) -> Result<(), String> {
        self.status = "completed";
        require(self.back.is_none(), "completes after it turned back")?;
        require(self.outline.steps.iter().all(|step| self.done(step)), "completes before every step is done")
    }

    fn compensates(&mut self) -> Result<(), String> {
        self.status = "compensated";
        let requested = self.back.ok_or("is undone without having turned back")?;
        let mut left = self.outline.steps.iter().filter(|step| self.is_to_be_undone(step, requested));
        let undone = |step: &Step| self.run(step, true).is_some_and(StepRun::is_done);
        require(left.all(undone), "ends before every step is undone")
    }

    fn is_stuck(&mut self) -> Result<(), String> {
        self.status = "stuck";
        let undo = self.back.is_some();
        let open = |run: &StepRun| !run.is_done() && (run.given_up || (!undo && run.was_refused()));
        let some = self.runs.iter().any(|((_, its), run)| *its == undo && open(run));
        require(some, "is stuck without a step that keeps it from going on")
    }
}

/// The types that an entry's message may have, if it went over a topic.
pub(crate) fn message_types<'a>(outline: &'a Outline, entry: &Entry) -> Option<Vec<&'a str>> {
    let step = outline.find(&entry.leg)?;
    if step.is_wait() {
        let is_signal = matches!(&*entry.what, "done" | "refused") && !entry.is_missed_deadline();
        // signals share the type of timers
        return is_signal.then(|| vec!["order.saga-timer.v1"]);
    }
    let exchanges: Vec<&Exchange> = match entry.direction.as_str() {
        "undo" => step.undone_by.iter().map(|undo| &undo.asks).collect(),
        _ => vec![&step.asks],
    };
    let on_topics = exchanges.into_iter().filter(|exchange| !exchange.local);
    let types: Vec<&str> = on_topics
        .filter_map(|exchange| match entry.what.as_str() {
            "asked" => Some(exchange.command.as_str()),
            "done" => Some(exchange.done.as_str()),
            "refused" => Some(exchange.refused.as_str()),
            _ => None,
        })
        .collect();
    (!types.is_empty()).then_some(types)
}
