//! A handler of several messages of one type.

use super::{Applied, Consumer, Messages, Target, Traits, clear_cause};
use crate::handler::{erased::HandleBatch, unit_of_work::UnitOfWork};
use malote_core::{BoxFuture, Failure, ServiceStore, Store, Transaction};
use std::sync::Arc;

pub(super) struct BatchTarget<S: Store>(pub(super) Arc<dyn HandleBatch<S>>);

impl<S: ServiceStore> Target<S> for BatchTarget<S> {
    fn traits(&self) -> Traits {
        Traits { is_batched: true, ..Traits::default() }
    }

    fn apply<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        messages: &'t Messages<'_, '_, S>,
        _: Option<&'t mut UnitOfWork<'_, S>>,
    ) -> BoxFuture<'t, Applied> {
        Box::pin(async move {
            let events = Vec::from_iter(messages.iter().map(|(_, event)| *event));
            let handled = async {
                clear_cause(tx);
                let caused = self.0.handle(&events, tx).await?;
                tx.check().map_err(Failure::from)?;
                Ok(caused)
            };
            consumer.invoke(events[0], &events[1..], handled).await
        })
    }
}
