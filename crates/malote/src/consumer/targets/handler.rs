//! A handler of one message.

use super::{Applied, Consumer, Messages, Target, Traits};
use crate::handler::{
    erased::{Handle, set_cause},
    unit_of_work::{Prefetch, UnitOfWork},
};
use malote_core::{BoxFuture, Envelope, Failure, ServiceStore, Store, Transaction};
use std::sync::{Arc, atomic::Ordering::Relaxed};

pub(super) struct HandlerTarget<S: Store>(pub(super) Arc<dyn Handle<S>>);

impl<S: ServiceStore> Target<S> for HandlerTarget<S> {
    fn traits(&self) -> Traits {
        Traits::default()
    }

    fn prefetch(&self, event: &Envelope, rows: &mut Prefetch) {
        self.0.prefetch(event, rows);
    }

    fn apply<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        messages: &'t Messages<'_, '_, S>,
        unit: Option<&'t mut UnitOfWork<'_, S>>,
    ) -> BoxFuture<'t, Applied> {
        let (message, event) = messages[0];
        message.has_run.store(true, Relaxed);
        let is_redriven = message.is_redriven();
        let handled = async move {
            set_cause(tx, event);
            let mut own = UnitOfWork::new(&consumer.service.store, &consumer.service.name);
            let events = match unit {
                Some(unit) => self.0.handle(event, tx, unit.for_message(is_redriven)).await?,
                None => self.0.handle(event, tx, own.for_message(is_redriven)).await?,
            };
            // if the handler has ended the transaction, the next one's statements would autocommit
            tx.check().map_err(Failure::from)?;
            own.flush(tx).await?;
            Ok(vec![events])
        };
        Box::pin(consumer.invoke(event, &[], handled))
    }
}
