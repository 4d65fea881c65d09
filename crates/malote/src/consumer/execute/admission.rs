//! The start of a transaction for records from the transport: the inbox and the lanes.

use super::{Consumer, ExecutionError, RoutedMessage, transaction::Member};
use malote_core::{
    Admitted, Causation, Envelope, Lane, LaneState, ServiceStore, StoreError,
    internal::{
        AdmissionRequest, AdmittedBatch,
        delivery::{Inbox, Origin},
    },
};
use std::{
    collections::{BTreeSet, HashMap},
    time::Duration,
};

/// The result of admitting a transaction's events.
pub(super) struct Admission {
    pub(super) rows: Vec<Admitted>,
    pub(super) may_have_lanes: bool,
}

impl<S: ServiceStore> Consumer<S> {
    /// Begins a transaction, and admits its messages if the store can do that in the same round trip.
    pub(super) async fn begin_for(
        &self,
        messages: &[RoutedMessage<'_, S>],
        limit: Duration,
        lock_wait: Option<Duration>,
    ) -> Result<(S::Tx, Option<Admission>), StoreError> {
        let limit = self.statement_timeout(messages).min(limit);
        if self.origin == Origin::Transport
            && let Some(store) = self.service.store.internal()
        {
            let check = self.begin_offset_check().await;
            let request = AdmissionRequest {
                consumer: &self.service.name,
                events: &events(messages),
                sealer: self.outbox.sealer(Causation::default()),
                timeout: limit,
                lock_wait,
                reads_offsets: check.is_due(),
            };
            // waiting for a connection is no stall
            let begun = self.heartbeat.idle(store.begin_admitting(request)).await?;
            if let Some(AdmittedBatch { tx, rows, may_have_lanes, offsets }) = begun
                && self.confirm_offsets(check, &offsets)
                && let Ok(tx) = tx.downcast()
            {
                return Ok((*tx, Some(Admission { rows, may_have_lanes })));
            }
            self.doubt_offsets();
        }
        let mut tx = self.begin_within(limit).await?;
        if let Some((store, wait)) = self.service.store.internal().zip(lock_wait) {
            store.limit_lock_waits(&mut tx, wait).await?;
        }
        Ok((tx, None))
    }

    /// Admits messages in a transaction that has begun.
    pub(super) async fn admit(
        &self,
        tx: &mut S::Tx,
        messages: &[RoutedMessage<'_, S>],
    ) -> Result<Admission, StoreError> {
        let rows = match &events(messages)[..] {
            [] => Vec::new(),
            events => self.service.store.admit_events(tx, &self.service.name, events).await?,
        };
        Ok(Admission { rows, may_have_lanes: true })
    }

    pub(super) async fn read_lanes(
        &self,
        tx: &mut S::Tx,
        members: &mut [Member<'_, '_, S>],
    ) -> Result<(), ExecutionError> {
        let messages = members.iter().map(|member| member.message).filter(|message| message.envelope().is_some());
        let lanes: BTreeSet<&Lane> = messages.map(|message| &message.lane).collect();
        if lanes.is_empty() {
            return Ok(());
        }
        let lanes: Vec<Lane> = lanes.into_iter().cloned().collect();
        let states = self.service.store.lanes(tx, &self.service.name, &lanes).await?;
        let states: HashMap<_, _> = lanes.iter().zip(states).filter(|(_, state)| *state != LaneState::Free).collect();
        for member in members {
            member.lane = states.get(&member.message.lane).copied().unwrap_or(LaneState::Free);
        }
        Ok(())
    }
}

fn events<'m, S: ServiceStore>(messages: &'m [RoutedMessage<'_, S>]) -> Vec<&'m Envelope> {
    messages.iter().filter_map(RoutedMessage::envelope).collect()
}

/// Pairs messages with the inbox rows of their events.
pub(super) fn members<'m, 'e, S: ServiceStore>(
    messages: &'m [RoutedMessage<'e, S>],
    rows: Vec<Admitted>,
) -> Vec<Member<'m, 'e, S>> {
    let mut admitted = rows.into_iter();
    let members = messages.iter().map(|message| {
        let admitted = message.envelope().and_then(|_| admitted.next());
        let inbox = match admitted.is_none_or(|row| row.new) {
            true => Inbox::New,
            false if message.traits().commits_itself && message.state().has_begun() => Inbox::Committed,
            false => Inbox::Duplicate,
        };
        Member { message, inbox, admitted, lane: LaneState::Free }
    });
    members.collect()
}
