//! The entries of a release's stored list of types.
//!
//! Besides the subscriptions, that list has marks for whatever else tells releases apart. Earlier releases take a mark for a type
//! that nobody publishes, so the spellings cannot change.

/// `Expectation::mark` writes it, and the SQL on flows compares with it.
const FLOW: &str = "flow ";
const SAGA_VERSION: &str = "malote.saga-version.";

/// What a release can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReleaseEntry<'a> {
    /// It handles this type or pattern.
    Subscription(&'a str),
    /// It detects the end of the flows that this type begins.
    Flow(&'a str),
    /// It has the functions of a saga up to this version.
    SagaVersion {
        /// The saga's name.
        saga: &'a str,
        /// Its highest version.
        version: u32,
    },
}

impl<'a> ReleaseEntry<'a> {
    /// Reads a stored entry.
    pub fn parse(text: &'a str) -> Self {
        if let Some(begins) = text.strip_prefix(FLOW) {
            return Self::Flow(begins);
        }
        if let Some((version, saga)) = text.strip_prefix(SAGA_VERSION).and_then(|rest| rest.split_once('.'))
            && let Ok(version) = version.parse()
        {
            return Self::SagaVersion { saga, version };
        }
        Self::Subscription(text)
    }
}

/// Writes a [`ReleaseEntry::SagaVersion`].
pub fn saga_mark(saga: &str, version: u32) -> String {
    format!("{SAGA_VERSION}{version}.{saga}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sagas_mark_is_read_back_whatever_its_name() {
        let mut random = fastrand::Rng::with_seed(102);
        for _ in 0..200 {
            let saga =
                String::from_iter((0..random.usize(..4)).filter_map(|_| random.choice([FLOW, SAGA_VERSION, ".", "7"])));
            let version = random.u32(..);
            assert_eq!(
                ReleaseEntry::parse(&saga_mark(&saga, version)),
                ReleaseEntry::SagaVersion { saga: &saga, version }
            );
        }
        assert_eq!(ReleaseEntry::parse("flow order.v1"), ReleaseEntry::Flow("order.v1"));
        assert_eq!(ReleaseEntry::parse("order.v1"), ReleaseEntry::Subscription("order.v1"));
    }
}
