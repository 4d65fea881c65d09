//! Reads the request in an action's address.

use super::{group::GroupId, layout};
use crate::operate::{
    actions::{Action, Request, Selection},
    acts::ActRequest,
};
use malote::{StoreError, inspect::Inspect};
use serde::Deserialize;

/// What an address asks for.
pub(super) enum Target {
    Request(Box<Request>),
    /// The fields of [`ActRequest::link`].
    Task(Box<ActRequest>),
}

#[derive(Deserialize)]
struct Fields {
    service: String,
    act: Action,
    /// A whole request as JSON, which omits `untyped`.
    request: Option<String>,
    #[serde(default)]
    untyped: bool,
    /// The group from which the `id` fields select.
    scope: Option<String>,
    group: Option<String>,
}

/// The address of a request's preview and confirmation. It holds all state, so that it works on every replica.
pub(super) fn link(request: &Request) -> String {
    // a reply is a payload, and addresses are logged
    let json = serde_json::to_string(&Request { reply: None, ..request.clone() }).unwrap_or_default();
    let Request { service, action, select, .. } = request;
    layout::url("/act", &(("service", service), ("act", action), ("untyped", select.untyped), ("request", json)))
}

impl Target {
    /// Returns `None` if a field is missing or invalid.
    pub fn parse(query: &str) -> Option<Self> {
        let Fields { service, act, request, untyped, scope, group } = serde_urlencoded::from_str(query).ok()?;
        let selection = |query: &str| serde_urlencoded::from_str(query).ok().map(|group: GroupId| group.selection());
        let request = if let Some(json) = request {
            let mut request: Request = serde_json::from_str(&json).ok()?;
            request.select.untyped = untyped;
            request
        } else if let Some(scope) = scope {
            let fields: Vec<(String, String)> = serde_urlencoded::from_str(query).ok()?;
            let ids = fields.iter().filter(|(name, _)| name == "id").map(|(_, id)| id.parse().ok());
            let select = Selection { ids: ids.collect::<Option<_>>()?, ..selection(&format!("service=&{scope}"))? };
            // an empty selection must not mean the whole group
            Request::new(&service, act, if select.ids.is_empty() { Selection::default() } else { select })
        } else if group.is_some() {
            Request::new(&service, act, selection(query)?)
        } else {
            return serde_urlencoded::from_str(query).ok().map(Self::Task);
        };
        // the preview does not show a replay's options
        (request.action != Action::Replay).then(|| Self::Request(Box::new(request)))
    }

    pub fn service(&self) -> &str {
        match self {
            Self::Request(request) => &request.service,
            Self::Task(task) => &task.service,
        }
    }

    pub fn action(&self) -> Action {
        match self {
            Self::Request(request) => request.action,
            Self::Task(task) => task.act.into(),
        }
    }

    pub async fn into_request(self, store: &dyn Inspect) -> Result<Request, StoreError> {
        match self {
            Self::Request(request) => Ok(*request),
            Self::Task(task) => task.to_request(store).await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks every text of up to three pieces.
    #[test]
    fn a_request_survives_its_link_without_its_reply() {
        let pieces = ["", "a", "&id=1", "&scope=", "%", "+", " ", "\"", "\\", "#", "é", "\n"];
        let mut texts = vec![String::new()];
        for _ in 0..3 {
            texts = texts.iter().flat_map(|text| pieces.map(|piece| format!("{text}{piece}"))).collect();
        }
        for text in texts {
            let select = Selection { topic: Some(text.clone()), untyped: text.contains('a'), ..Selection::default() };
            let request = Request::new(&text, Action::Discard, select);
            let link = link(&Request { reply: Some("{}".into()), ..request.clone() });
            let parsed = link.strip_prefix("/act?").and_then(Target::parse);
            assert!(matches!(parsed, Some(Target::Request(parsed)) if *parsed == request), "{link}");
            assert!(Target::parse(&text).is_none(), "{text}");
        }
    }
}
