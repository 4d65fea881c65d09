//! Which saga is meant, by the beginning of its id.

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{CommandError, plain},
};
use malote::{
    saga::{Outline, Stored},
    store_url::bare,
};
use malote_console::facts::{MIN_ID_DIGITS, id_range};
use uuid::Uuid;

/// How many ids with the same beginning are named at most.
const MAX_LISTED: u32 = 3;

/// An id, or the beginning of one.
#[derive(Clone)]
pub struct IdPrefix {
    text: String,
    first: Uuid,
    last: Uuid,
}

/// Reads it; hyphens do not count.
pub fn parse_prefix(text: &str) -> Result<IdPrefix, String> {
    let text = bare(text);
    let expected = || format!("expected a saga ID, or a prefix of at least {MIN_ID_DIGITS} hexadecimal digits");
    let (first, last) = id_range(text).ok_or_else(expected)?;
    Ok(IdPrefix { text: text.to_owned(), first, last })
}

/// A saga with its service.
pub struct FoundSaga {
    pub service: Service,
    pub saga: Stored,
    /// Its definition, where a process has told it.
    pub outline: Option<Outline>,
}

impl IdPrefix {
    /// The one saga that is meant, in all services together; none where there is none.
    pub async fn find(&self, database: &DatabaseArgs) -> Result<Option<FoundSaga>, CommandError> {
        let mut found: Vec<(Service, Uuid)> = Vec::new();
        let mut names: Vec<String> = Vec::new();
        for service in database.open().await? {
            let ids = service.store.inspect().saga_ids(self.first, self.last, MAX_LISTED).await;
            let ids = ids.map_err(|error| service.failure(&error))?;
            names.extend(ids.iter().map(|id| format!("{id} of {}", plain(&service.name))));
            match ids.first() {
                Some(id) => found.push((service, *id)),
                None => service.store.close().await,
            }
        }
        if names.len() > 1 {
            let or = if found.len() > 1 { ", or add --service" } else { "" };
            let why = format!("ambiguous prefix; it matches {}. Use a longer prefix{or}", names.join(", "));
            return Err(CommandError::new(&self.text, why));
        }
        let Some((service, id)) = found.into_iter().next() else { return Ok(None) };
        let failed = |error| service.failure(&error);
        let saga = service.store.inspect().saga(id).await.map_err(failed)?;
        let outlines = service.store.inspect().saga_definitions().await.map_err(failed)?;
        let Some(saga) = saga else { return Ok(None) };
        let outline = outlines.into_iter().find(|of| of.saga == saga.definition && of.version == saga.version);
        Ok(Some(FoundSaga { service, saga, outline }))
    }

    /// The full ID.
    pub async fn expand(&self, database: &DatabaseArgs) -> Result<Uuid, CommandError> {
        if self.first == self.last {
            return Ok(self.first);
        }
        let found = self.find(database).await?.ok_or_else(|| self.missing(database))?;
        found.service.store.close().await;
        Ok(found.saga.id)
    }

    /// The error for an id that no saga has.
    pub fn missing(&self, database: &DatabaseArgs) -> CommandError {
        let list = database.command("saga list", None);
        let why = format!("no such saga (finished sagas are eventually pruned); see `{list}`");
        CommandError::new(&self.text, why)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_beginning_of_an_id_is_a_range() {
        let read = |text| parse_prefix(text).map(|b| (b.first.to_string(), b.last.to_string()));
        let (first, last) = read("0193-ab").expect("a beginning");
        assert_eq!(first, "0193ab00-0000-0000-0000-000000000000");
        assert_eq!(last, "0193abff-ffff-ffff-ffff-ffffffffffff");
        let whole = "0193ab00-0000-7000-8000-00000000000a";
        assert_eq!(read(whole), Ok((whole.to_owned(), whole.to_owned())));
        for text in ["", "----", "019", "019g", "0193ab00-0000-7000-8000-00000000000aa", "0193\u{1b}", "٣٣٣٣"] {
            assert!(read(text).is_err(), "{text:?}");
        }
    }
}
