//! Gives a test topics and groups of its own on the shared broker.

use malote::{Envelope, Transport, TransportError, kafka::Kafka};
use malote_core::{BoxFuture, Publisher, Reports, Subscription, internal::Tracked};

/// Puts a prefix before the name of every topic and group.
pub struct Prefixed<T> {
    pub inner: T,
    pub prefix: String,
}

impl<T> Prefixed<T> {
    fn name(&self, name: &str) -> String {
        format!("{}.{name}", self.prefix)
    }

    fn names(&self, names: &[String]) -> Vec<String> {
        names.iter().map(|name| self.name(name)).collect()
    }
}

impl Transport for Prefixed<Kafka> {
    fn system(&self) -> &'static str {
        self.inner.system()
    }

    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async move { self.inner.ensure(&self.names(topics)).await })
    }

    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        Box::pin(async move {
            let publisher = Prefixed { inner: self.inner.publisher().await?, prefix: self.prefix.clone() };
            Ok(Box::new(publisher) as Box<dyn Publisher>)
        })
    }

    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        Box::pin(async move { self.inner.subscribe(&self.name(group), &self.names(topics)).await })
    }

    fn subscribe_tracked<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Tracked, TransportError>> {
        Box::pin(async move { self.inner.subscribe_tracked(&self.name(group), &self.names(topics)).await })
    }
}

impl Publisher for Prefixed<Box<dyn Publisher>> {
    fn send(&mut self, mut batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        for envelope in &mut batch {
            envelope.topic = self.name(&envelope.topic);
        }
        self.inner.send(batch)
    }
}
