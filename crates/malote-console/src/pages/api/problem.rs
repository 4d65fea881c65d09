//! Errors as problem details (RFC 9457).

use crate::operate::secrets::redacted;
use axum::{
    http::{HeaderName, StatusCode, header},
    response::{IntoResponse, Response},
};
use malote::{StoreError, chain, inspect::Permission};
use serde_json::json;

pub(super) const MEDIA_TYPE: &str = "application/problem+json";

#[derive(Debug)]
pub(in crate::pages) struct Problem {
    status: StatusCode,
    detail: String,
    header: Option<(HeaderName, String)>,
}

impl Problem {
    pub fn new(status: StatusCode, detail: impl ToString) -> Self {
        Self { status, detail: detail.to_string(), header: None }
    }

    pub fn invalid(detail: impl ToString) -> Self {
        Self::new(StatusCode::BAD_REQUEST, detail)
    }

    pub fn unauthorized() -> Self {
        let detail = "a valid token is required in the header `Authorization: Bearer TOKEN`; see `malote token --help`";
        Self::new(StatusCode::UNAUTHORIZED, detail).with_header(header::WWW_AUTHENTICATE, "Bearer realm=\"malote\"")
    }

    pub fn forbidden(right: Permission) -> Self {
        Self::new(StatusCode::FORBIDDEN, format!("this token lacks the right `{}`", right.as_str()))
    }

    pub fn not_found(detail: impl ToString) -> Self {
        Self::new(StatusCode::NOT_FOUND, detail)
    }

    pub fn unavailable(detail: impl ToString) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, detail)
    }

    pub fn with_header(self, name: HeaderName, value: &str) -> Self {
        Self { header: Some((name, value.to_owned())), ..self }
    }

    pub fn in_service(self, service: &str) -> Self {
        Self { detail: format!("{service}: {}", self.detail), ..self }
    }
}

impl From<StoreError> for Problem {
    fn from(error: StoreError) -> Self {
        Self::unavailable(chain(&error))
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let Self { status, detail, header: extra } = self;
        let body = json!({"title": status.canonical_reason(), "status": status.as_u16(), "detail": redacted(&detail)});
        (status, [(header::CONTENT_TYPE, MEDIA_TYPE)], extra.map(|extra| [extra]), body.to_string()).into_response()
    }
}
