//! Reads a consumer's state from its database and its transport.

use crate::{connect::database::Service, output::CommandError};
use malote::{StoreError, Transport, TransportError, inspect::Inspect};
use malote_core::internal::{
    InternalStore,
    identity::ConsumerHistory,
    operator::Operator,
    positions::{GroupAdmin, Partition, PartitionBounds},
    routing::Declaration,
};

pub struct Consumer<'a> {
    pub name: &'a str,
    pub inspect: &'a dyn Inspect,
    pub store: &'a dyn InternalStore,
    pub transport: Option<&'a dyn Transport>,
}

pub fn internal(service: &Service) -> Result<&dyn InternalStore, CommandError> {
    service.store.inspect().internal().ok_or_else(|| CommandError::new(&service.name, "its store has no offsets"))
}

impl Consumer<'_> {
    pub fn operator(&self) -> Operator<'_> {
        Operator::new(self.store)
    }

    pub fn groups(&self) -> Result<&dyn GroupAdmin, CommandError> {
        let groups = self.transport.and_then(|transport| transport.groups());
        groups.ok_or_else(|| CommandError::new("--transport (or MALOTE_TRANSPORT)", "this command needs the transport"))
    }

    /// Includes a consumer that was retired or renamed, so that an interrupted command can be repeated.
    pub async fn exists(&self) -> Result<bool, StoreError> {
        let history = self.history().await?;
        Ok(history.has_handled
            || !history.types.is_empty()
            || self.declaration().await?.is_some_and(|of| of.is_retired || !of.topology.routes.is_empty())
            || !self.store.offsets(self.name).await?.is_empty()
            || self.successor().await?.is_some())
    }

    pub async fn only_publishes(&self) -> Result<bool, StoreError> {
        let is_known = self.declaration().await?.is_some()
            || self.store.registrations().await?.iter().any(|it| it.name == self.name && !it.consumes);
        Ok(is_known && !self.exists().await?)
    }

    pub async fn history(&self) -> Result<ConsumerHistory, StoreError> {
        let all = self.store.consumer_histories(self.name).await?;
        Ok(all.into_iter().find(|history| history.name == self.name).unwrap_or_default())
    }

    pub async fn successor(&self) -> Result<Option<String>, StoreError> {
        Ok(self.store.identity(self.name).await?.and_then(|identity| identity.successor))
    }

    /// The declaration of the process that started last.
    pub async fn declaration(&self) -> Result<Option<Declaration>, StoreError> {
        Ok(self.store.routing().await?.latest().find(|latest| latest.service() == self.name).cloned())
    }

    pub async fn is_paused(&self) -> Result<bool, StoreError> {
        Ok(self.store.pauses().await?.iter().any(|pause| pause.consumer == self.name))
    }

    /// Adds the consumer's state to each partition. Without a stored offset, the group's offset applies.
    pub async fn partitions<E: From<StoreError> + From<TransportError>>(
        &self,
        topics: &[String],
        bounds: &[PartitionBounds],
    ) -> Result<Vec<Partition>, E> {
        let (offsets, seeks) =
            (self.store.offsets(self.name).await?, self.operator().positions(self.name).await?.seeks);
        let stored =
            |at: &PartitionBounds| offsets.iter().find(|row| row.topic == at.topic && row.partition == at.partition);
        let lag = match self.transport.filter(|_| bounds.iter().any(|at| stored(at).is_none())) {
            Some(transport) => transport.unread(self.name, topics).await?.unwrap_or_default(),
            None => Vec::new(),
        };
        let partition = |at: &PartitionBounds| {
            let unread = lag.iter().find(|lag| lag.topic == at.topic && lag.partition == at.partition);
            let position = stored(at).map(|row| row.offset).or(unread.map(|lag| lag.offset)).unwrap_or(at.end);
            let ids = stored(at).and_then(|row| row.topic_id.as_ref().zip(at.topic_id.as_ref()));
            Partition {
                bounds: at.clone(),
                position,
                is_foreign: ids.is_some_and(|(stored, current)| stored != current),
                pending: seeks
                    .iter()
                    .find(|seek| seek.is_in(&at.topic, at.partition) && position < seek.until)
                    .cloned(),
                ..Partition::default()
            }
        };
        Ok(bounds.iter().map(partition).collect())
    }
}
