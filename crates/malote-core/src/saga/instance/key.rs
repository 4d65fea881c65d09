//! Saga IDs that are derived from business keys.

use sha2::{Digest, Sha256};
use uuid::{Builder, Uuid};

/// Returns the ID of the instance of `saga` that has this business key, like the SQL function `malote.saga_id`.
///
/// A key that is a UUID gives the same ID in every spelling.
pub fn id_for_key(saga: &str, key: &str) -> Uuid {
    let key = Uuid::try_parse(key).map_or_else(|_| key.to_owned(), |id| id.to_string());
    let hash: [u8; 32] = Sha256::digest(format!("{saga}\n{key}")).into();
    Builder::from_custom_bytes(std::array::from_fn(|at| hash[at])).into_uuid()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_spelling_of_a_uuid_does_not_matter() {
        assert_eq!(super::id_for_key("s", &"F".repeat(32)), super::id_for_key("s", &uuid::Uuid::max().to_string()));
    }

    #[test]
    fn ids_never_change() {
        assert_eq!(super::id_for_key("purchase", "pedido-ç1").to_string(), "b88bac3a-786c-88b5-80ff-2dc68b0dd830");
    }
}
