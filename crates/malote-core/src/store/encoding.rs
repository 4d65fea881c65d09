//! Databases whose encoding lacks some characters.

/// Substitutes for text that a store cannot hold. The defaults are those of a store that holds any.
pub trait TextEncoding {
    /// Returns the substitute for a text, or `None` if it can be stored as it is.
    fn escaped_text(&self, _text: &str) -> Option<String> {
        None
    }

    /// The same for the key of a lane, of which a store may keep only a part.
    fn escaped_key(&self, _key: &str) -> Option<String> {
        None
    }
}
