//! Adds a problem body to hyper's own responses to malformed requests.
//!
//! hyper rejects an unreadable head with a bare status and has no hook to change that. Such a response is therefore
//! recognised as it is written: no other has one of these statuses without a body, because [`with_problem_body`] adds
//! one.

use crate::edge::Problem;
use axum::{
    body::HttpBody as _,
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use http::StatusCode;
use serde_json::json;

/// The statuses of hyper's own refusals, with what each means.
const REFUSALS: [(StatusCode, &str); 3] = [
    (
        StatusCode::BAD_REQUEST,
        "The request cannot be read as HTTP/1.1: its first line or one of its headers is malformed.",
    ),
    (StatusCode::URI_TOO_LONG, "The address of the request is too long."),
    (StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE, "The headers of the request are too large, or too many."),
];

/// The response to send in place of `head`, if that is one of hyper's own rejections.
pub(super) fn replacement_for(head: &[u8]) -> Option<Bytes> {
    let line = head.strip_prefix(b"HTTP/1.1 ").or_else(|| head.strip_prefix(b"HTTP/1.0 "))?;
    let status = StatusCode::from_bytes(line.get(..3)?).ok()?;
    let (_, detail) = REFUSALS.iter().find(|(refusal, _)| *refusal == status)?;
    let text = std::str::from_utf8(head).ok()?;
    if !text.ends_with("\r\n\r\n") || !text.contains("\r\ncontent-length: 0\r\n") {
        return None;
    }
    let title = status.canonical_reason().unwrap_or("Error");
    let body = json!({"type": "about:blank", "title": title, "status": status.as_u16(), "detail": detail}).to_string();
    let answer = format!(
        "HTTP/1.1 {} {title}\r\nconnection: close\r\ncontent-type: application/problem+json\r\ncontent-length: {}\r\n\r\n{body}",
        status.as_u16(),
        body.len()
    );
    Some(answer.into())
}

/// Adds a body to a handler's empty response with one of these statuses.
pub(super) fn with_problem_body(response: Response) -> Response {
    let status = response.status();
    let bare = response.body().size_hint().exact() == Some(0);
    if bare && REFUSALS.iter().any(|(refusal, _)| *refusal == status) {
        return Problem::new(status, "The service does not take this request.").into_response();
    }
    response
}
