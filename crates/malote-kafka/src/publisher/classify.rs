//! Classifies the client's error for a record.

use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};

/// What is known of a record that failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SendFailure {
    /// The broker will never take it.
    Refused(String),
    /// The broker refused the request it was in; which record is at fault, it does not say.
    Suspect(String),
    /// It may or may not have been stored.
    Unknown(String),
}

impl SendFailure {
    /// Reads an error; `alone` says whether the record was alone in its request.
    pub(super) fn of(error: &KafkaError, alone: bool) -> Self {
        let why = error.to_string();
        match error.rdkafka_error_code() {
            // about the topic, so about each of its records, and for good
            Some(Code::InvalidTopic) => Self::Refused(why),
            Some(
                Code::MessageSizeTooLarge
                | Code::MessageBatchTooLarge
                | Code::InvalidMessageSize
                | Code::InvalidRecord
                | Code::InvalidDifferentRecord
                | Code::InvalidTimestamp
                | Code::UnsupportedForMessageFormat
                | Code::PolicyViolation,
            ) => {
                if alone {
                    Self::Refused(why)
                } else {
                    Self::Suspect(why)
                }
            }
            _ if matches!(error, KafkaError::Nul(_)) => Self::Refused(why),
            // who may write is changed by people, too: the records wait for that
            _ => Self::Unknown(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_counts_only_when_it_is_about_this_record() {
        let of = |code, alone| SendFailure::of(&KafkaError::MessageProduction(code), alone);
        assert!(matches!(of(Code::MessageSizeTooLarge, true), SendFailure::Refused(_)));
        assert!(matches!(of(Code::MessageSizeTooLarge, false), SendFailure::Suspect(_)));
        assert!(matches!(of(Code::InvalidTopic, false), SendFailure::Refused(_)));
    }

    #[test]
    fn whatever_may_be_stored_or_still_will_be_is_unknown() {
        for code in [
            Code::TopicAuthorizationFailed,
            Code::MessageTimedOut,
            Code::PurgeInflight,
            Code::PurgeQueue,
            Code::RequestTimedOut,
            Code::NotEnoughReplicas,
            Code::NotEnoughReplicasAfterAppend,
            Code::BrokerTransportFailure,
            Code::GaplessGuarantee,
            Code::Fatal,
            Code::OutOfOrderSequenceNumber,
            Code::UnknownTopicOrPartition,
            Code::Unknown,
        ] {
            assert!(
                matches!(SendFailure::of(&KafkaError::MessageProduction(code), true), SendFailure::Unknown(_)),
                "{code:?}"
            );
        }
    }
}
