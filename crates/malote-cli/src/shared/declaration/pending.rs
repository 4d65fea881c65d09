//! The time in which an application runs, but its database does not have its declaration yet.

use crate::settings;
use malote::{StoreError, postgres::Postgres, topology::ServiceTopology};
use malote_core::internal::routing::{Declaration, RoutingStore};

/// Makes `start_saga` wait up to 15 s for a document.
pub const AWAIT_DOCUMENTS: &str =
    "INSERT INTO malote.setting (name, value) VALUES ('saga-document-wait', 15) ON CONFLICT DO NOTHING;";
/// Makes an undeclared type a warning in strict mode.
pub const ALLOW_NEW_TYPES: &str =
    "INSERT INTO malote.setting (name, value) VALUES ('declaration-pending', 1) ON CONFLICT DO NOTHING;";
pub const END: &str = "DELETE FROM malote.setting WHERE name IN ('saga-document-wait', 'declaration-pending');";

/// Stores a provisional declaration if an emitted type is new. The sidecar stores its own only after its relay has started.
pub async fn declare_types(store: &Postgres, declared: &ServiceTopology) -> Result<(), StoreError> {
    let routing = store.routing().await?;
    if !declared.all_emitted().all(|event| routing.latest().flat_map(Declaration::emitted).any(|of| of == event)) {
        let (topology, strict_mode) = (declared.clone(), settings::is_strict_mode());
        store.save_declaration(&Declaration { topology, strict_mode, ..Declaration::default() }, true).await?;
    }
    Ok(())
}
