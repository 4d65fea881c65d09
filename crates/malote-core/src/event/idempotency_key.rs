//! The key that makes a call to another system idempotent.

/// A key that an effect sends with its call, so that the external service can deduplicate it.
///
/// The same for every attempt: a hash of the consumer, the event and the effect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct IdempotencyKey(pub String);

impl IdempotencyKey {
    /// Returns the key as a quoted string (RFC 9651), as the IETF draft of the `Idempotency-Key` header requires. For
    /// providers that accept only the bare key, use [`Display`](std::fmt::Display).
    pub fn quoted(&self) -> String {
        format!("\"{}\"", self.0.replace('\\', "\\\\").replace('"', "\\\""))
    }
}

/// The bare key: printable ASCII, without spaces or quotes.
impl std::fmt::Display for IdempotencyKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}
