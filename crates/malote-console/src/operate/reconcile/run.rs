//! One run of a rule: finds the candidates, and decides them in batches.

use super::{Reconciler, Report, Rule, Step, Undecided, queries::Queries};
use crate::operate::{text::count, verify::Period};
use chrono::{DateTime, TimeDelta, Utc};
use malote::{Clock as _, SystemClock};
use malote_core::internal::reconcile::{Candidate, Changes, Difference, Join};
use std::{
    collections::{BTreeSet, HashMap},
    time::Duration,
};
use tokio::time::{Instant, sleep};

/// Candidates per batch. Once as many are different or undecided, the rest are only counted, because each batch scans the outboxes.
pub(super) const BATCH: usize = 5_000;
const ROWS_PER_STEP: u64 = 10_000;
/// The first pause, in which most keys in flight settle. It doubles.
const PAUSE: Duration = Duration::from_millis(500);
const NO_PAIRS: &str = "No key is on both sides; check the queries' filters, and the spelling of their keys.";

struct Run<'r> {
    reconciler: &'r Reconciler,
    rule: &'r Rule,
    queries: Queries<'r>,
    on_step: &'r (dyn Fn(Step) + Sync),
    report: &'r mut Report,
    changes: &'r mut Changes,
    /// The end of the period that the rule's minimum age leaves.
    cutoff: Option<DateTime<Utc>>,
    /// When the first read ended.
    read_at: Instant,
    /// The number of candidates that a later read did not return.
    vanished: u64,
    /// Whether a longer grace period would decide a key.
    exceeds_grace: bool,
}

pub(super) async fn run(
    reconciler: &Reconciler,
    rule: &Rule,
    keys: &[String],
    on_step: &(dyn Fn(Step) + Sync),
    report: &mut Report,
    changes: &mut Changes,
) -> Result<(), String> {
    let queries = Queries::describe(rule).await?;
    rule.path().into_iter().try_for_each(|name| reconciler.service(name).map(drop))?;
    *changes = Changes::new(reconciler.differences(rule).await?);
    report.columns = queries.layout.names.clone();
    let mut run = Run {
        reconciler,
        rule,
        queries,
        on_step,
        report,
        changes,
        cutoff: rule.min_age.filter(|_| keys.is_empty()).map(|age| {
            let age = TimeDelta::from_std(age).unwrap_or(TimeDelta::MAX);
            SystemClock.now().checked_sub_signed(age).unwrap_or(DateTime::UNIX_EPOCH).max(DateTime::UNIX_EPOCH)
        }),
        read_at: Instant::now(),
        vanished: 0,
        exceeds_grace: false,
    };
    if keys.is_empty() { run.all_keys().await } else { run.given_keys(keys).await }
}

fn keys_of(candidates: &[Candidate]) -> Vec<String> {
    candidates.iter().map(|candidate| candidate.difference.key.clone()).collect()
}

impl Run<'_> {
    async fn given_keys(&mut self, keys: &[String]) -> Result<(), String> {
        let found = self.queries.compare(keys).await?;
        let (known, unknown): (Vec<_>, Vec<_>) =
            BTreeSet::from_iter(keys).into_iter().cloned().partition(|key| found.contains_key(key));
        self.report.counts.keys = (known.len() + unknown.len()) as u64;
        for key in unknown {
            match self.changes.earlier.is_open(&key) {
                // the repair has deleted its rows
                true => self.changes.mark(&key, true),
                false => self.add_undecided(key, "the queries return nothing to compare for this key"),
            }
        }
        Box::pin(self.decide(&known)).await;
        Ok(())
    }

    async fn all_keys(&mut self) -> Result<(), String> {
        self.report.notes = self.queries.await_replicas().await?;
        self.changes.mark_all(self.reconciler.verifier.period == Period::default());
        // a replica that may be stale cannot show that a difference is gone
        let uses_replicas = self.report.notes.is_empty() || self.changes.gone().is_empty();
        if !uses_replicas {
            self.report.notes = vec!["The primaries were read, because a replica's lag is unknown.".into()];
        }
        self.queries.uses_replicas = uses_replicas;
        if self.period() != Period::default() && self.queries.layout.has_zoneless_time() {
            self.add_note("A time column without a time zone was read as UTC.".into());
        }
        let mut join = Box::pin(self.first_read()).await?;
        self.read_at = Instant::now();
        let (passes, mut batch, mut skipped) = (join.passes(), Vec::new(), 0);
        for (index, pass) in passes.iter().enumerate() {
            (self.on_step)(Step::Comparing(index as u64, passes.len() as u64));
            let compared = join.compare(*pass, self.rule.keys)?;
            self.report.counts.keys += compared.keys;
            self.report.counts.unmatched += compared.unmatched;
            batch.extend(compared.candidates);
            while batch.len() >= BATCH || (index + 1 == passes.len() && !batch.is_empty()) {
                let (keys, counts) = (batch.split_off(batch.len().saturating_sub(BATCH)), self.report.counts);
                match self.report.error.is_some() || counts.different + counts.undecided >= BATCH as u64 {
                    true => {
                        skipped += keys.len() as u64;
                        keys.iter().for_each(|key| self.changes.mark(key, false));
                    }
                    false => Box::pin(self.decide(&keys)).await,
                }
            }
            tokio::task::yield_now().await;
        }
        self.report.counts.keys -= self.vanished;
        if self.vanished > 0 {
            self.add_note(format!(
                "Not compared: {} disagreed at the first read, and a later read lacked the rows. Either the rows changed, or a query uses LIMIT or sampling.",
                count(self.vanished, "key")
            ));
        }
        self.report.lacks_pairs =
            self.report.counts.keys == self.report.counts.unmatched && self.report.error.is_none();
        match self.report.lacks_pairs {
            true if self.rule.requires_pairs => {
                self.report.error = Some(format!("The rule requires pairs. {NO_PAIRS}"))
            }
            true => self.add_note(format!("Warning: {NO_PAIRS}")),
            false => {}
        }
        if self.exceeds_grace {
            self.add_note("If keys are normally in flight for this long, raise the rule's `grace`.".into());
        }
        if skipped > 0 {
            self.report.counts.undecided += skipped;
            self.report.notes.push(format!(
                "Not examined: {} that disagreed at the first read. Check the rule, or narrow the period.",
                count(skipped, "key")
            ));
        }
        Ok(())
    }

    fn period(&self) -> Period {
        let period = self.reconciler.verifier.period;
        Period { until: period.until.into_iter().chain(self.cutoff).min(), ..period }
    }

    /// Reads keys on the primaries. One that differs and has a row below the minimum age is in flight, and so is decided.
    async fn compare(&mut self, keys: &[String]) -> Result<HashMap<String, Option<Difference>>, String> {
        let mut found = self.queries.compare(keys).await?;
        let differing = Vec::from_iter(found.iter().filter(|(_, it)| it.is_some()).map(|(key, _)| key.clone()));
        if self.cutoff.is_some() && !differing.is_empty() {
            for key in self.queries.outside(&differing, Period { since: None, until: self.cutoff }).await? {
                self.changes.mark(&key, false);
                self.report.counts.in_flight += 1;
                found.insert(key, None);
            }
        }
        Ok(found)
    }

    /// With a period, it also ends the stored differences of its keys, if all their rows now agree.
    async fn first_read(&mut self) -> Result<Join, String> {
        let (period, mut rows, mut stored) = (self.reconciler.verifier.period, 0_u64, BTreeSet::new());
        let selected = self.period();
        let on_key = |key: &str| {
            rows += 1;
            if rows.is_multiple_of(ROWS_PER_STEP) {
                (self.on_step)(Step::Reading(rows));
            }
            if period != Period::default() && self.changes.has_earlier(key) {
                stored.insert(key.to_owned());
            }
        };
        let join = self.queries.join(selected, on_key).await?;
        for keys in Vec::from_iter(stored).chunks(BATCH) {
            let found = self.queries.compare(keys).await?;
            keys.iter().for_each(|key| self.changes.mark(key, found.get(key).is_none_or(Option::is_none)));
        }
        Ok(join)
    }

    async fn decide(&mut self, keys: &[String]) {
        keys.iter().for_each(|key| self.changes.mark(key, true));
        let (open, error) = match self.candidates(keys).await {
            Ok(mut candidates) => {
                let error = self.confirm(&mut candidates).await.err();
                let is_waiting = |of: &Candidate| of.is_within(Duration::MAX) && !of.is_within(self.rule.grace);
                self.exceeds_grace |= error.is_none() && candidates.iter().any(is_waiting);
                (Vec::from_iter(candidates.iter().map(|of| (of.difference.key.clone(), of.reason().to_owned()))), error)
            }
            Err(error) => (keys.iter().map(|key| (key.clone(), String::new())).collect(), Some(error)),
        };
        for (key, reason) in open {
            self.add_undecided(key, if error.is_some() { "its state could not be read" } else { &reason });
        }
        let (report, listed) = (&mut *self.report, self.reconciler.verifier.listed);
        report.error = error;
        report.differences.sort_by(|one, other| one.key.cmp(&other.key));
        report.differences.truncate(listed);
        report.undecided.sort_by(|one, other| one.key.cmp(&other.key));
        report.undecided.truncate(listed);
    }

    fn add_note(&mut self, note: String) {
        if !self.report.notes.contains(&note) {
            self.report.notes.push(note);
        }
    }

    fn add_vanished(&mut self, key: &str) {
        self.changes.mark(key, false);
        self.vanished += 1;
    }

    fn add_undecided(&mut self, key: String, reason: &str) {
        self.changes.mark(&key, false);
        self.report.counts.undecided += 1;
        self.report.undecided.push(Undecided { key, reason: reason.to_owned() });
    }

    /// The keys that also disagree on the primaries, and are not accepted.
    async fn candidates(&mut self, keys: &[String]) -> Result<Vec<Candidate>, String> {
        let found = self.compare(keys).await?;
        keys.iter().filter(|key| !found.contains_key(*key)).for_each(|key| self.add_vanished(key));
        let found = found.into_values().flatten();
        let (accepted, others): (Vec<_>, Vec<_>) =
            found.partition(|of| self.changes.earlier.accepted.contains(&of.fingerprint));
        self.report.counts.accepted += accepted.len() as u64;
        self.changes.seen.extend(accepted.iter().map(|difference| difference.fingerprint));
        Ok(others.into_iter().map(Candidate::new).collect())
    }

    /// Leaves the undecided candidates.
    async fn confirm(&mut self, candidates: &mut Vec<Candidate>) -> Result<(), String> {
        let (verifier, total) = (&self.reconciler.verifier, candidates.len() as u64);
        let (mut pause, mut is_last) = (PAUSE, false);
        while !candidates.is_empty() {
            (self.on_step)(Step::Confirming(total - candidates.len() as u64, total));
            let patience = (pause - PAUSE).min(verifier.wait.saturating_sub(self.read_at.elapsed()));
            let (activities, notes) =
                Box::pin(verifier.activities(&self.rule.path(), &keys_of(candidates), patience)).await?;
            notes.into_iter().for_each(|note| self.add_note(note));
            candidates.iter_mut().zip(activities).for_each(|(candidate, activity)| candidate.observe(activity));
            self.reread(candidates).await?;
            let left = verifier.wait.saturating_sub(self.read_at.elapsed());
            let has_resting = candidates.iter().any(Candidate::is_at_rest);
            if is_last || (left.is_zero() && !has_resting) {
                break;
            }
            // a key at rest gets its second observation, even after the wait
            is_last = left.is_zero();
            if !candidates.is_empty() && (!has_resting || pause > PAUSE) {
                sleep(pause.min(left)).await;
                self.reread(candidates).await?;
            }
            pause = (pause * 2).min(20 * PAUSE);
        }
        Ok(())
    }

    /// Removes the candidates that are decided.
    async fn reread(&mut self, candidates: &mut Vec<Candidate>) -> Result<(), String> {
        let mut found = self.compare(&keys_of(candidates)).await?;
        for mut candidate in std::mem::take(candidates) {
            if !found.contains_key(&candidate.difference.key) {
                self.add_vanished(&candidate.difference.key);
            }
            let Some(difference) = found.remove(&candidate.difference.key).flatten() else { continue };
            candidate.reread(difference);
            if candidate.is_confirmed() {
                self.changes.seen.insert(candidate.difference.fingerprint);
                self.report.counts.different += 1;
                self.report.differences.push(candidate.difference);
            } else if candidate.is_within(self.rule.grace) && !self.changes.earlier.is_open(&candidate.difference.key) {
                self.report.counts.in_flight += 1;
            } else {
                candidates.push(candidate);
            }
        }
        Ok(())
    }
}
