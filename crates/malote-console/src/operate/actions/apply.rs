//! Applies an action to one batch, in one audited transaction.

use super::{Action, Continuation, Id, Item, run::Run, saga_commands, select::Rows};
use crate::operate::acts::{Watched, is_possible};
use malote::{
    StoreError,
    inspect::{Acted, DeadRow, Filter, ParkedRow, Redrive, Refused},
    saga::{Direction, SagaAction, Stored},
};
use malote_core::internal::{
    IncidentRow,
    operator::{LaneId, Operator},
};
use std::collections::BTreeSet;
use uuid::Uuid;

impl Run<'_> {
    pub(super) async fn apply(&mut self, rows: Rows, rest: Option<&Continuation>) -> Result<(), StoreError> {
        let (request, dry, mut items) = (self.source.request, self.options.dry, rows.items());
        if items.is_empty() {
            return Ok(());
        }
        let acted = match rows {
            Rows::Letters(rows) if request.action == Action::Discard => self.discard(rows).await?,
            Rows::Letters(rows) => self.redrive(rows, rest).await?,
            Rows::Keys(rows) => self.keys(rows).await?,
            Rows::Outbox(rows) => {
                let (operator, filter, how) = (self.source.operator()?, request.select.filter(), request.replay(dry));
                operator.replay_batch(self.audit, &filter, &how, &rows, &mut self.replayed).await?
            }
            Rows::Incidents(rows) => self.incidents(rows).await?,
            Rows::Sagas(rows) if request.action == Action::SagaSignal => return Box::pin(self.signal(rows)).await,
            Rows::Sagas(rows) if request.action == Action::SagaUpgrade => return Box::pin(self.upgrade(rows)).await,
            Rows::Sagas(rows) => return self.sagas(rows).await,
        };
        let refused: BTreeSet<_> = acted.refused.iter().map(|refused| Some(Id::Number(refused.id))).collect();
        items.retain(|item| !refused.contains(&item.id));
        items.into_iter().take(acted.done as usize).for_each(|item| self.sample.add(item));
        self.record(acted);
        Ok(())
    }

    fn record(&mut self, acted: Acted) {
        self.report.done += acted.done;
        for Refused { id, why, stale } in acted.refused {
            self.refuse(Id::Number(id), why, stale);
        }
    }

    pub(super) fn is_watching(&self) -> bool {
        self.report.done < self.options.max_watched as u64
    }

    async fn discard(&mut self, rows: Vec<DeadRow>) -> Result<Acted, StoreError> {
        let (store, dry) = (self.source.store, self.options.dry);
        let ids: Vec<i64> = rows.iter().map(|row| row.id).collect();
        match Operator::of(store) {
            Some(operator) => operator.discard_batch(self.audit, &ids, dry).await,
            None => store.discard(self.audit, &Filter { ids: Some(ids), ..Filter::default() }, dry).await,
        }
    }

    async fn redrive(&mut self, mut rows: Vec<DeadRow>, rest: Option<&Continuation>) -> Result<Acted, StoreError> {
        let (store, request, dry) = (self.source.store, self.source.request, self.options.dry);
        let page: BTreeSet<i64> = rows.iter().map(|row| row.id).collect();
        if let Some(rest) = rest.filter(|_| !dry) {
            let followers = self.source.followers(&rows, rest).await?;
            rows.extend(followers);
            let allowed = request.limit.and_then(|limit| usize::try_from(limit.get() - self.report.done).ok());
            rows.truncate(allowed.unwrap_or(usize::MAX));
        }
        let ids: Vec<i64> = rows.iter().map(|row| row.id).collect();
        let mut watched = if self.is_watching() { Watched::letters(store, rows).await? } else { Watched::default() };
        let how = Redrive { dry, per_second: 0, although_newer: request.force_stale };
        let mut acted = match Operator::of(store) {
            Some(operator) => operator.redrive_batch(self.audit, &ids, how, &mut self.order).await?,
            None => store.redrive(self.audit, &Filter { ids: Some(ids), ..Filter::default() }, how).await?,
        };
        self.report.overtaking = self.order.overtaking;
        watched.leave_out(acted.refused.iter().map(|refused| refused.id));
        // a refused follower is counted with its own page
        acted.refused.retain(|refused| page.contains(&refused.id));
        self.watched.append(watched, self.options.max_watched);
        Ok(acted)
    }

    async fn keys(&mut self, rows: Vec<ParkedRow>) -> Result<Acted, StoreError> {
        let store = self.source.store;
        let lanes: Vec<LaneId> = rows.iter().map(LaneId::of).collect();
        let watched = if self.is_watching() { Watched::parked(store, rows).await? } else { Watched::default() };
        let mut acted = Acted::default();
        match Operator::of(store) {
            _ if self.options.dry => acted.done = lanes.len() as u64,
            Some(operator) => {
                acted = operator.retry_batch(self.audit, &self.source.request.select.parked_filter(), &lanes).await?;
            }
            None => {
                for LaneId { consumer, topic, key } in lanes {
                    let filter = Filter { by: Some(consumer), topic: Some(topic), key: Some(key), ..Filter::default() };
                    acted.done += store.retry_now(self.audit, &filter, false).await?.done;
                }
            }
        }
        self.watched.append(watched, self.options.max_watched);
        Ok(acted)
    }

    /// Refuses the incident of a stopped relay, which may be the only record that events are not published.
    async fn incidents(&mut self, rows: Vec<IncidentRow>) -> Result<Acted, StoreError> {
        let (stopped, others): (Vec<_>, Vec<_>) = rows.into_iter().partition(|row| row.incident.needs_reset());
        let why = "the relay is stopped; `malote relay reset` restarts it and resolves this incident";
        let refused = stopped.iter().map(|row| Refused { id: row.id, why: why.into(), stale: false }).collect();
        let ids: Vec<i64> = others.iter().map(|row| row.id).collect();
        Ok(Acted { done: self.source.operator()?.resolve_batch(self.audit, &ids, self.options.dry).await?, refused })
    }

    async fn sagas(&mut self, sagas: Vec<Stored>) -> Result<(), StoreError> {
        let (store, request, dry) = (self.source.store, self.source.request, self.options.dry);
        let (action, outlines) = (request.saga_action(), store.saga_definitions().await?);
        // a saga that is named by its ID or key goes to the coordinator, which explains and audits a denial
        let is_checked = dry || !request.select.is_named();
        let (mut requests, mut refused) = (Vec::new(), Vec::new());
        for saga in sagas {
            let mut item = Item::from(&saga);
            if let Some(outline) = outlines.iter().find(|of| of.saga == saga.definition && of.version == saga.version) {
                let reply_type = match &action {
                    SagaAction::Skip { step, .. } => outline.answer_of(&saga, step),
                    _ => None,
                };
                if is_checked && !is_possible(outline, &saga, &action) {
                    let why = match reply_type.filter(|_| request.reply.is_none()) {
                        Some(kind) => format!("later steps need the reply; provide it as JSON of {kind}"),
                        None if action == SagaAction::Compensate && saga.heading == Direction::Do && !saga.status.is_final() => {
                            "this action is not possible now: the saga is past its pivot, and a step has no compensation".into()
                        }
                        None => format!("this action is not possible now: the saga is {}", saga.status.as_str()),
                    };
                    refused.push((saga.id, why));
                    continue;
                }
                self.sample.reply_type = reply_type.map(str::to_owned).or(self.sample.reply_type.take());
                item.commands = saga_commands::predict(outline, &saga, &action);
            }
            self.sample.add(item);
            requests.push((saga.id, action.clone()));
        }
        self.request(requests).await?;
        refused.into_iter().for_each(|(saga, why)| self.refuse(Id::Uuid(saga), why, false));
        Ok(())
    }

    /// Records actions for the coordinator.
    pub(super) async fn request(&mut self, requests: Vec<(Uuid, SagaAction)>) -> Result<(), StoreError> {
        let (store, dry, mut recorded) = (self.source.store, self.options.dry, Vec::new());
        match Operator::of(store) {
            _ if dry => self.report.done += requests.len() as u64,
            Some(operator) => {
                let batch = operator.request_batch(self.audit, &requests).await?;
                recorded.extend(batch.into_iter().map(|request| (request.saga, request.id)));
            }
            None => {
                for (saga, action) in requests {
                    recorded.push((saga, store.ask_deed(self.audit, saga, &action).await?));
                }
            }
        }
        for (saga, number) in recorded {
            if self.is_watching() {
                self.watched.add_saga(saga, number);
            }
            self.report.done += 1;
        }
        Ok(())
    }

    /// One transaction erases a key, so that none of its messages runs without its predecessors.
    pub(super) async fn erase(&mut self) -> Result<(), StoreError> {
        let (store, filter) = (self.source.store, self.source.request.select.filter());
        let (key, dry, size) =
            (filter.key.as_deref().unwrap_or_default(), self.options.dry, super::preview::MAX_CHECKED as u32);
        let (mut dead, mut parked);
        let acted = if let Some(operator) = self.source.with_sagas() {
            let mut ids = operator.erasable_letters(key).await?;
            ids.sort_unstable();
            dead = operator.dead_above(&filter, 0, size).await?;
            dead.retain(|row| ids.binary_search(&row.id).is_err());
            parked = operator.parked(&filter, size).await?;
            let listed = dead.len() + parked.len();
            parked.retain(|row| operator.erases_lane(key, &row.lane.key));
            self.report.excluded = (listed - parked.len()) as u64;
            dead = store.dead(&Filter { ids: Some(ids), ..Filter::default() }, size).await?;
            operator.erase(self.audit, key, dry).await?
        } else {
            (dead, parked) = (store.dead(&filter, size).await?, store.parked(&filter, size).await?);
            store.erase(self.audit, key, dry).await?
        };
        if dry {
            dead.iter().map(Item::from).chain(parked.iter().map(Item::from)).for_each(|item| self.sample.add(item));
        }
        self.record(acted);
        Ok(())
    }
}
