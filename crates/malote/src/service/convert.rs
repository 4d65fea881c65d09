//! Conversions: the handler of an event's later version also gets the earlier ones.
//!
//! A message keeps its type wherever it is stored or counted, and is converted just before its handler runs. So releases
//! with and without the conversion agree on its lane, its inbox row and its idempotency key.

use super::Service;
use crate::context::Registration;
use crate::handler::decoder::Conversion;
use malote_core::{
    Event, EventType, Store,
    topology::{Contract, Reaction, Route},
};

pub(super) struct PendingConversion {
    from: EventType,
    to: EventType,
    conversion: Conversion,
}

/// Versions of events.
impl<S: Store> Service<S> {
    /// Gives events of an earlier version to the handler, effect or command handler of a later one, including parked
    /// messages and redriven dead letters. Conversions can be chained: v1 to v2, and v2 to v3.
    ///
    /// Both versions must use the same topic, so that the events of a key stay in order. A converted event keeps its
    /// id, key and attributes. A converted command gets the replies of the later version.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct DepositedV1 { account: i64, cents: i64 }
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct Deposited { account: i64, cents: i64, currency: String }
    /// # async fn credit(_: Deposited, _: &mut Tx) -> Outcome { Ok(()) }
    /// event!(DepositedV1 = "deposited.v1", Deposited = "deposited.v2" on "deposited.v1"; key = |event| event.account);
    ///
    /// # fn add(service: Service<Postgres>) {
    /// let service = service
    ///     .on(credit)
    ///     .convert(|old: DepositedV1| Deposited { account: old.account, cents: old.cents, currency: "EUR".into() });
    /// # }
    /// # }
    /// ```
    pub fn convert<Old: Event, New: Event>(mut self, convert: impl Fn(Old) -> New + Send + Sync + 'static) -> Self {
        self.context.contracts.add_consumed::<Old>();
        let (from, to) = (EventType::of::<Old>(), EventType::of::<New>());
        self.conversions.push(PendingConversion { from, to, conversion: Conversion::new(convert) });
        self.add_conversions()
    }

    /// Adds a route for each conversion whose later version has one by now.
    pub(super) fn add_conversions(mut self) -> Self {
        let ready = self.conversions.iter().enumerate().find_map(|(index, PendingConversion { to, .. })| {
            let route = self.context.topology.routes.iter().find(|route| route.consumes.name == to.name)?;
            Some((index, route.clone(), self.context.routes.get(&to.name)?))
        });
        let Some((index, route, later)) = ready else { return self };
        let PendingConversion { from, to, conversion } = self.conversions.remove(index);
        let entry =
            Registration { handler: later.handler.clone(), policy: later.policy, reply_to: later.reply_to.clone() };
        let (service, old, new) = (&self.context.name, &from.name, &to.name);
        let mistake = if self.context.routes.contains_key(old) {
            Some(format!("it already handles or converts {old}; remove one of the two"))
        } else if route.by == Reaction::Saga {
            Some("a saga awaits it; define a new version of the saga instead".to_owned())
        } else if from.topic != route.consumes.topic {
            let topic = &from.topic;
            Some(format!(
                "their topics differ, so a key's events would lose their order; declare {new} `on {topic:?}`, or give \
                 {old} a handler of its own"
            ))
        } else {
            None
        };
        if let Some(why) = mistake {
            let mistake = format!("service {service} cannot convert {old} to {new}: {why}");
            self.context.topology.mistakes.push(mistake.clone());
            self.context.faults.push(mistake);
            return self.add_conversions();
        }
        self.decoder.add(&from.name, conversion);
        let mut contract = Contract::default();
        contract.converts_to = Some(to.name);
        self.context.contracts.declare(&from.name, contract);
        self.add_route(Route { consumes: from, ..route }, entry)
    }

    /// The errors for conversions whose later version has no handler.
    pub(super) fn unused_conversions(&self) -> impl Iterator<Item = String> {
        self.conversions.iter().map(|PendingConversion { from, to, .. }| {
            format!(
                "service {} converts {} to {}, which has no handler; add one",
                self.context.name, from.name, to.name
            )
        })
    }
}
