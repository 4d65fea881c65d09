//! Reads the JSON body of a request.

use super::Problem;
use axum::{
    body::to_bytes,
    extract::Request,
    http::{StatusCode, header},
};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

const MAX_BYTES: usize = 256 << 10;

pub(super) async fn read(request: Request) -> Result<Map<String, Value>, Problem> {
    let media_type =
        request.headers().get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()?.split(';').next());
    if !media_type.is_some_and(|media_type| media_type.trim().eq_ignore_ascii_case("application/json")) {
        return Err(Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "expected `Content-Type: application/json`"));
    }
    let bytes = to_bytes(request.into_body(), MAX_BYTES).await.map_err(|_| {
        Problem::new(StatusCode::PAYLOAD_TOO_LARGE, format!("the body is incomplete, or exceeds {MAX_BYTES} bytes"))
    })?;
    let fields: Map<String, Value> =
        serde_json::from_slice(&bytes).map_err(|error| Problem::invalid(format!("expected a JSON object: {error}")))?;
    fields.iter().try_for_each(|(name, value)| check(name, value))?;
    Ok(fields)
}

pub(super) fn decode<T: DeserializeOwned>(fields: Map<String, Value>) -> Result<T, Problem> {
    serde_path_to_error::deserialize(Value::Object(fields)).map_err(Problem::invalid)
}

pub(super) fn is_empty(value: &Value) -> bool {
    value.is_null() || value.as_str() == Some("") || value.as_array().is_some_and(Vec::is_empty)
}

/// An empty value often comes from a script's failed lookup. Treating it as absent would select more rows.
fn check(name: &str, value: &Value) -> Result<(), Problem> {
    match value {
        _ if is_empty(value) => Err(Problem::invalid(format!("{name} is null or empty; give it a value, or omit it"))),
        Value::String(text) if text.contains('\0') => Err(Problem::invalid(format!("{name} contains a NUL character"))),
        Value::Array(items) => items.iter().try_for_each(|item| check(name, item)),
        Value::Object(fields) => fields.iter().try_for_each(|(name, value)| check(name, value)),
        _ => Ok(()),
    }
}
