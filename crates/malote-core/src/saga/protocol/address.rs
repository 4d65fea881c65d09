//! The saga and the operation that a command or a reply belongs to, as attributes of its envelope.
//!
//! ```text
//!   coordinator ── command + address ──▶ participant ── reply + the same address ──▶ coordinator
//! ```
//!
//! A participant copies the command's address into its reply ([`Address::of`], [`Address::headers`]). This lets a
//! coordinator distinguish another coordinator's messages from its own whose instance is not visible yet.

use crate::{
    event::{Envelope, Received},
    saga::{NoOperation, OperationId},
};

/// The attribute that names the definition.
pub const DEFINITION: &str = "malotesaga";
/// The attribute that holds the definition's version.
pub const VERSION: &str = "malotesagaversion";
/// The attribute that names the instance.
pub const INSTANCE: &str = "malotesagaid";
/// The attribute that names the operation.
pub const OPERATION: &str = "malotesagaoperation";
/// The attribute of a compensating command that names the operation which it undoes.
pub const UNDOES: &str = "malotesagaundoes";

/// The saga and operation that a command or reply belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The definition's name.
    pub definition: String,
    /// The definition's version.
    pub version: u32,
    /// The operation; it names the instance, too.
    pub operation: OperationId,
    /// For a compensating command, the operation it undoes. If the compensation arrives first, the participant stores a
    /// tombstone, reports success, and ignores the original command when it arrives.
    pub undoes: Option<OperationId>,
}

/// An address that cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum BadAddress {
    /// One of the attributes is not there.
    #[error("the saga message lacks the attribute {0}")]
    Missing(&'static str),
    /// The version is not a number.
    #[error("the saga version {0:?} is not a number")]
    Version(String),
    /// The operation id is invalid.
    #[error(transparent)]
    Operation(#[from] NoOperation),
    /// The instance is not the operation's.
    #[error("the saga ID {0:?} does not match the operation ID")]
    Instance(String),
}

impl Address {
    /// Reads the address of a command or reply; `None` if it belongs to no saga.
    pub fn of(envelope: &Envelope) -> Result<Option<Self>, BadAddress> {
        let find = |name: &str| envelope.headers.iter().find(|(n, _)| n == name).map(|(_, v)| v.as_str());
        let need = |name: &'static str| find(name).ok_or(BadAddress::Missing(name));
        let Some(definition) = find(DEFINITION) else { return Ok(None) };
        let version = need(VERSION)?;
        let operation: OperationId = need(OPERATION)?.parse()?;
        let instance = need(INSTANCE)?;
        if instance != operation.saga.to_string() {
            return Err(BadAddress::Instance(instance.chars().take(100).collect()));
        }
        Ok(Some(Self {
            definition: definition.into(),
            version: version.parse().map_err(|_| BadAddress::Version(version.chars().take(100).collect()))?,
            operation,
            undoes: find(UNDOES).map(str::parse).transpose()?,
        }))
    }

    /// The attributes for the envelope.
    pub fn headers(&self) -> Vec<(String, String)> {
        let own = [
            (DEFINITION, Some(self.definition.clone())),
            (VERSION, Some(self.version.to_string())),
            (INSTANCE, Some(self.operation.saga.to_string())),
            (OPERATION, Some(self.operation.to_string())),
            (UNDOES, self.undoes.as_ref().map(ToString::to_string)),
        ];
        own.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
    }

    /// Decides what a coordinator does with a message at this address. `versions` are the definition's versions that it
    /// has code for, possibly none. A stored instance belongs to it regardless of `versions`, since another process may
    /// have started it.
    pub fn receive(&self, versions: &[u32], row: Presence) -> Disposition {
        match row {
            _ if versions.is_empty() && row == Presence::Absent => Disposition::NotMine,
            Presence::Ended => Disposition::Ended,
            _ if !versions.contains(&self.version) => Disposition::Lacking,
            Presence::Absent => Disposition::Early,
            Presence::Present => Disposition::Advance,
        }
    }
}

impl<E> Received<E> {
    /// Returns the saga operation of this message, and for a compensation the operation it undoes. `None` outside of a
    /// saga.
    pub fn address(&self) -> Option<Address> {
        // a command with an invalid address never reaches a handler
        Address::of(&self.envelope).ok().flatten()
    }
}

/// Whether an instance is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Presence {
    /// No row.
    Absent,
    /// The instance.
    Present,
    /// Its tombstone: it has ended, and the rest has been removed.
    Ended,
}

/// What a coordinator does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disposition {
    /// Ignore it: it belongs to another coordinator.
    NotMine,
    /// Defer it: the instance is not stored yet (a reply can overtake the commit it answers).
    Early,
    /// Defer and report it: this process has no code for the version.
    Lacking,
    /// Only log it: the instance has ended and was removed.
    Ended,
    /// Give it to [`advance`](crate::saga::Saga::advance).
    Advance,
}
