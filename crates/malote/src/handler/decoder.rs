//! Reads a handler's event from an envelope, which may hold an earlier version.

use super::erased::rejected;
use malote_core::{Envelope, Event, Message, Outcome};
use std::{
    any::Any,
    collections::HashMap,
    sync::{Arc, PoisonError, RwLock},
};

/// An event between two conversions. JSON alone would lose the fields that its type does not serialize.
struct Converted {
    event: Option<Box<dyn Any>>,
    envelope: Envelope,
}

impl Converted {
    /// The JSON serves where the service has two Rust types for one version.
    fn take<E: Event>(&mut self) -> Outcome<E> {
        let converted = self.event.take().and_then(|event| E::from_converted(event, &self.envelope));
        converted.map_or_else(|| self.envelope.open().map_err(rejected), Ok)
    }
}

/// A function from one version of an event to another.
pub(crate) struct Conversion(Box<dyn Fn(Converted) -> Outcome<Converted> + Send + Sync>);

impl Conversion {
    pub(crate) fn new<Old: Event, New: Event>(convert: impl Fn(Old) -> New + Send + Sync + 'static) -> Self {
        Self(Box::new(move |mut old| {
            let event = convert(old.take()?);
            let Message { kind, content_type, payload, .. } = Message::of(&event).map_err(rejected)?;
            Ok(Converted {
                event: Some(Box::new(event)),
                envelope: Envelope { kind, content_type, payload, ..old.envelope },
            })
        }))
    }
}

/// A service's conversions by their earlier type. Its handlers share them, since they may be added in any order.
#[derive(Clone, Default)]
pub(crate) struct Decoder(Arc<RwLock<HashMap<String, Conversion>>>);

impl Decoder {
    /// The conversions must not form a cycle.
    pub(crate) fn add(&self, from: &str, conversion: Conversion) {
        self.0.write().unwrap_or_else(PoisonError::into_inner).insert(from.to_owned(), conversion);
    }

    pub(crate) fn decode<E: Event>(&self, envelope: &Envelope) -> Outcome<E> {
        if envelope.kind == E::TYPE {
            return envelope.open().map_err(rejected);
        }
        let conversions = self.0.read().unwrap_or_else(PoisonError::into_inner);
        let mut converted = Converted { event: None, envelope: envelope.clone() };
        while let Some(Conversion(convert)) = conversions.get(&converted.envelope.kind) {
            converted = convert(converted)?;
        }
        converted.take()
    }
}
