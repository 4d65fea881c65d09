//! What a check has found, and what to do about it.

use crate::schema::{Difference, Problem};
use serde::Serialize;
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    Error,
    Waived,
    Note,
}

#[derive(Clone, Debug, Serialize)]
pub struct Finding {
    pub severity: Severity,
    /// A stable name, for waivers and scripts.
    pub problem: &'static str,
    #[serde(flatten)]
    pub subject: Subject,
    /// Empty for the payload as a whole.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub field: String,
    pub message: String,
    /// A payload that shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<Value>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub advice: String,
    /// The reason of its waiver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The version of the sagas that it is about.
    #[serde(skip)]
    pub saga_version: Option<u32>,
}

/// Who reads what from whom. Parts that do not apply are empty.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Subject {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub event: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub consumer: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub producer: String,
    /// The earlier version of the producer.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub revision: String,
}

impl Subject {
    pub fn new(event: &str, consumer: &str, producer: &str) -> Self {
        Self { event: event.into(), consumer: consumer.into(), producer: producer.into(), revision: String::new() }
    }
}

impl Finding {
    pub fn error(problem: &'static str, subject: Subject, message: String, advice: String) -> Self {
        Self {
            severity: Severity::Error,
            problem,
            subject,
            field: String::new(),
            message,
            example: None,
            advice,
            reason: None,
            saga_version: None,
        }
    }

    pub fn of(difference: Difference, subject: Subject) -> Self {
        let severity = if difference.is_compatible() { Severity::Note } else { Severity::Error };
        let Difference { field, problem, why, example } = difference;
        let advice = advice(&problem, &field, !subject.revision.is_empty());
        let message = format!("{} {why}", named(&field));
        Self { severity, field, example, ..Self::error(problem.name(), subject, message, advice) }
    }

    /// Whether only a person can tell if it matters.
    pub fn needs_judgement(&self) -> bool {
        [
            "renamed",
            "dropped",
            "catch-all",
            "rounded",
            "undecided",
            "not-handled",
            "unfinished",
            crate::settings::DEFAULT_WAIVER,
        ]
        .contains(&self.problem)
    }

    /// What a waiver names.
    pub fn key(&self) -> (&str, &str, &str, &str) {
        (self.problem, &self.subject.event, &self.subject.consumer, &self.field)
    }
}

pub fn named(field: &str) -> String {
    if field.is_empty() { "the payload".to_owned() } else { format!("`{field}`") }
}

impl Problem {
    fn name(&self) -> &'static str {
        match self {
            Self::Missing { .. } => "missing",
            Self::Unknown => "unknown",
            Self::Rejected => "rejected",
            Self::Renamed { .. } => "renamed",
            Self::Rounded | Self::MayRound => "rounded",
            Self::Undecided | Self::Content => "undecided",
            Self::Unwritten => "unwritten",
            Self::Dropped => "dropped",
            Self::Shadowed => "shadowed",
            Self::CatchAll { .. } => "catch-all",
        }
    }
}

fn advice(problem: &Problem, field: &str, is_earlier: bool) -> String {
    let new_version = "publish a new version of the event, and convert the old one in the consumer";
    let advice = match problem {
        Problem::Missing { written_as: Some(name) } => {
            let old = field.rsplit('.').next().unwrap_or(field);
            format!("`{name}` and `{old}` seem to be one field. Keep one name in the JSON, or {new_version}")
        }
        Problem::Missing { .. } if is_earlier => format!("Give the field a default in the consumer, or {new_version}"),
        Problem::Missing { .. } => {
            "Keep writing the field, or give it a default in the consumer and deploy that first".to_owned()
        }
        Problem::Unknown => "Let the consumer ignore unknown fields, and deploy that first. With Zod, export its schema with `io: \"input\"`".to_owned(),
        Problem::Rejected if is_earlier => format!("Let the consumer accept such values again, or {new_version}"),
        Problem::Rejected => {
            format!(
                "Let the consumer accept such values and deploy that first, or narrow the producer's schema, or {new_version}"
            )
        }
        Problem::Renamed { .. } => {
            format!("Keep one name in the JSON, or {new_version}. If these are two fields, --against may show that; otherwise waive this")
        }
        Problem::Rounded => "Use the producer's number type in the consumer, or waive this".to_owned(),
        Problem::Undecided => {
            "State the consumer's restriction in the producer's schema too, or check it by hand and waive this"
                .to_owned()
        }
        Problem::Content => "Give the consumer's variant this content and deploy that first. If its `content` has another name, waive this".to_owned(),
        Problem::Shadowed => "Put the variant with more fields first, or tag the union".to_owned(),
        Problem::CatchAll { is_lost: true } => "Keep the variant's name in the JSON on both sides, or waive this".to_owned(),
        Problem::Dropped => "Remove it from the consumer first, or waive this if the consumer can do without it".to_owned(),
        Problem::Unwritten | Problem::MayRound | Problem::CatchAll { .. } => return String::new(),
    };
    advice + "."
}
