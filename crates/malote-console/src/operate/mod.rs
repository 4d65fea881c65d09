//! What operators learn and do, whether through the command or the pages. Nothing here knows HTTP or HTML.

#[doc(hidden)]
pub mod actions;
pub mod acts;
#[doc(hidden)]
pub mod documents;
pub(crate) mod exact_json;
pub mod facts;
#[doc(hidden)]
pub mod failure_details;
pub mod failures;
pub mod index;
#[doc(hidden)]
pub mod keys;
pub(crate) mod masks;
#[doc(hidden)]
pub mod notifications;
#[doc(hidden)]
pub mod reconcile;
pub mod secrets;
pub mod story;
pub mod text;
#[doc(hidden)]
pub mod verify;
