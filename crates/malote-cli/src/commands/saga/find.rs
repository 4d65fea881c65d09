//! Which saga is meant, by its business key or the beginning of its id.

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{CommandError, plain},
};
use malote::{
    StoreError,
    inspect::Inspect,
    saga::{Outline, Stored},
    store_url::bare,
};
use malote_console::{
    facts::{MIN_ID_DIGITS, id_range},
    keys::{saga_of_lane, unescaped},
};
use malote_core::internal::operator::Operator;
use uuid::Uuid;

/// How many ids with the same beginning are named at most.
const MAX_LISTED: u32 = 3;
/// A mistyped key such as 1042 must not select another order by the prefix of its ID.
const MIN_KEYED_PREFIX: usize = 8;

/// A business key, an id, or the beginning of one.
#[derive(Clone)]
pub struct IdPrefix {
    text: String,
    /// The argument before it was trimmed: quotes and spaces may be part of a key.
    typed: String,
    range: Option<(Uuid, Uuid)>,
    /// Whether it was given as `--key`.
    is_key: bool,
    /// Tells sagas with the same key apart.
    definition: Option<String>,
}

/// Reads it; hyphens in an id do not count.
pub fn parse_prefix(text: &str) -> Result<IdPrefix, String> {
    let (typed, text) = (text.to_owned(), bare(text));
    let range = saga_of_lane(text).map(|id| (id, id)).or_else(|| id_range(text));
    if text.is_empty() {
        Err(expected())
    } else {
        Ok(IdPrefix { text: text.to_owned(), typed, range, is_key: false, definition: None })
    }
}

/// The same without prefixes, so that an unknown key cannot select another saga.
pub fn parse_key(text: &str) -> Result<IdPrefix, String> {
    let key = parse_prefix(text).map_err(|_| "expected a business key")?;
    Ok(IdPrefix { range: key.whole().and(key.range), is_key: true, ..key })
}

fn expected() -> String {
    format!("expected a business key, a saga ID, or a prefix of at least {MIN_ID_DIGITS} hexadecimal digits")
}

/// A saga with its service.
pub struct FoundSaga {
    pub service: Service,
    pub saga: Stored,
    /// Its definition, where a process has told it.
    pub outline: Option<Outline>,
}

impl IdPrefix {
    pub fn of_definition(&self, definition: Option<&String>) -> Self {
        Self { definition: definition.cloned(), ..self.clone() }
    }

    /// The one saga that is meant, in all services together; none where there is none.
    pub async fn find(&self, database: &DatabaseArgs) -> Result<Option<FoundSaga>, CommandError> {
        let mut found: Vec<(Service, Uuid)> = Vec::new();
        let mut candidates: Vec<(Uuid, String, bool)> = Vec::new();
        for service in database.open().await? {
            let ids = Box::pin(self.matches(service.store.inspect())).await;
            let ids = ids.map_err(|error| service.failure(&error))?;
            let is_coordinator = !ids.is_empty() && Box::pin(coordinates(&service)).await;
            candidates.extend(ids.iter().map(|id| (*id, service.name.clone(), is_coordinator)));
            match ids.first() {
                Some(id) => found.push((service, *id)),
                None => service.store.close().await,
            }
        }
        // services that share a database all see its sagas
        let owned =
            Vec::from_iter(candidates.iter().filter(|(.., is_coordinator)| *is_coordinator).map(|(id, ..)| *id));
        candidates.retain(|(id, _, is_coordinator)| *is_coordinator || !owned.contains(id));
        found.retain(|(service, _)| candidates.iter().any(|(_, name, _)| *name == service.name));
        if candidates.len() > 1 {
            return Err(Box::pin(self.ambiguous(&candidates, &found)).await);
        }
        if found.is_empty() && self.range.is_none() && !self.is_key {
            return Err(CommandError::new(plain(&self.text), format!("no such saga; {}", expected())));
        }
        let Some((service, id)) = found.into_iter().next() else { return Ok(None) };
        let failed = |error| service.failure(&error);
        let saga = service.store.inspect().saga(id).await.map_err(failed)?;
        let outlines = service.store.inspect().saga_definitions().await.map_err(failed)?;
        let Some(saga) = saga else { return Ok(None) };
        let outline = outlines.into_iter().find(|of| of.saga == saga.definition && of.version == saga.version);
        Ok(Some(FoundSaga { service, saga, outline }))
    }

    async fn ambiguous(&self, candidates: &[(Uuid, String, bool)], found: &[(Service, Uuid)]) -> CommandError {
        let mut names = Vec::new();
        for (id, name, _) in candidates {
            let service = found.iter().find(|(service, _)| service.name == *name);
            let saga = if let Some((service, _)) = service {
                service.store.inspect().saga(*id).await.ok().flatten()
            } else {
                None
            };
            let definition = saga.map(|saga| format!(" ({})", plain(&saga.definition))).unwrap_or_default();
            names.push(format!("{id} of {}{definition}", plain(name)));
        }
        let is_prefix = |(first, last)| candidates.iter().all(|(id, ..)| (first..=last).contains(id));
        let (what, fix) = match self.range.is_some_and(is_prefix) {
            true => ("prefix", "a longer prefix"),
            false => ("key", "an ID, or in an action --definition"),
        };
        let or = if found.len() > 1 { ", or add --service" } else { "" };
        CommandError::new(&self.text, format!("ambiguous {what}; it matches {}. Use {fix}{or}", names.join(", ")))
    }

    async fn matches(&self, store: &dyn Inspect) -> Result<Vec<Uuid>, StoreError> {
        let ids = self.named(store).await?;
        let Some(definition) = self.definition.as_ref().filter(|_| ids.len() > 1) else { return Ok(ids) };
        let mut own = Vec::new();
        for id in ids {
            own.extend(store.saga(id).await?.filter(|saga| saga.definition == *definition).map(|saga| saga.id));
        }
        Ok(own)
    }

    /// A whole ID takes precedence over a key, and a key over a prefix.
    async fn named(&self, store: &dyn Inspect) -> Result<Vec<Uuid>, StoreError> {
        let ids = match self.range {
            Some((first, last)) => store.saga_ids(first, last, MAX_LISTED).await?,
            None => Vec::new(),
        };
        let Some(operator) = Operator::of(store).filter(|_| ids.is_empty() || self.whole().is_none()) else {
            return Ok(ids);
        };
        let mut keyed = operator.sagas_by_key(&self.typed).await?;
        for key in [self.text.clone(), unescaped(&self.typed).unwrap_or_else(|| self.typed.clone())] {
            if keyed.is_empty() && key != self.typed {
                keyed = operator.sagas_by_key(&key).await?;
            }
        }
        let is_accidental = match ids[..] {
            [id] if self.text.len() < MIN_KEYED_PREFIX => operator.saga_key(id).await?.is_some(),
            _ => false,
        };
        Ok(if keyed.is_empty() && !is_accidental { ids } else { keyed })
    }

    fn whole(&self) -> Option<Uuid> {
        self.range.filter(|(first, last)| first == last).map(|(id, _)| id)
    }

    /// The full ID. `services` are open, so that a long list of whole IDs needs no connection for each.
    pub async fn expand(&self, database: &DatabaseArgs, services: &[Service]) -> Result<Uuid, CommandError> {
        if let Some(id) = self.whole() {
            // a business key may be a UUID too
            let mut is_key = false;
            for service in services {
                let ids = Box::pin(self.matches(service.store.inspect())).await;
                is_key |= ids.map_err(|error| service.failure(&error))?.iter().any(|found| *found != id);
            }
            if !is_key {
                return Ok(id);
            }
        }
        let found = self.find(database).await?.ok_or_else(|| self.missing(database))?;
        found.service.store.close().await;
        Ok(found.saga.id)
    }

    /// The error for an id that no saga has.
    pub fn missing(&self, database: &DatabaseArgs) -> CommandError {
        let list = database.command("saga list", None);
        let why = format!("no such saga (finished sagas are eventually pruned); see `{list}`");
        CommandError::new(plain(&self.text), why)
    }
}

/// False if that cannot be read, which at worst leaves a saga ambiguous.
async fn coordinates(service: &Service) -> bool {
    let Some(operator) = Operator::of(service.store.inspect()) else { return false };
    operator.coordinators().await.is_ok_and(|names| names.contains(&service.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_beginning_of_an_id_is_a_range() {
        let read = |text| parse_prefix(text).ok()?.range.map(|(first, last)| (first.to_string(), last.to_string()));
        let (first, last) = read("0193-ab").expect("a beginning");
        assert_eq!(first, "0193ab00-0000-0000-0000-000000000000");
        assert_eq!(last, "0193abff-ffff-ffff-ffff-ffffffffffff");
        let whole = "0193ab00-0000-7000-8000-00000000000a";
        assert_eq!(read(whole), Some((whole.to_owned(), whole.to_owned())));
        for text in ["", "----", "019", "019g", "0193ab00-0000-7000-8000-00000000000aa", "0193\u{1b}", "٣٣٣٣"] {
            assert!(read(text).is_none(), "{text:?}");
        }
    }
}
