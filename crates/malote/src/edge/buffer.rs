//! Buffers a body, with size and time limits.

use super::Problem;
use axum::body::Body;
use bytes::{Bytes, BytesMut};
use http::StatusCode;
use http_body_util::BodyExt;
use std::{error::Error, time::Duration};

/// The default size limit, in bytes.
pub(super) const BODY_BYTES: usize = 64 * 1024;
/// The default time limit.
pub(super) const BODY_TIME: Duration = Duration::from_secs(10);

/// A request extension: the body is already buffered and within the limits.
#[derive(Clone, Copy)]
pub(super) struct Buffered;

/// The body timed out. The [server](super::Server) raises this while the body is read.
#[derive(Debug, thiserror::Error)]
#[error("the body took longer than {0:?}")]
pub(super) struct TooSlow(pub(super) Duration);

pub(super) async fn read_all(body: Body, limit: usize, time: Duration) -> Result<Bytes, Problem> {
    match tokio::time::timeout(time, read(body, limit)).await {
        Ok(read) => read,
        Err(_) => Err(too_slow(time)),
    }
}

async fn read(mut body: Body, limit: usize) -> Result<Bytes, Problem> {
    use axum::body::HttpBody as _;
    if body.size_hint().lower() > limit as u64 {
        return Err(too_large(limit));
    }
    let mut buffer = BytesMut::new();
    while let Some(frame) = body.frame().await {
        let Ok(data) = frame.map_err(|error| read_error(&error))?.into_data() else { continue };
        if buffer.len() + data.len() > limit {
            return Err(too_large(limit));
        }
        buffer.extend_from_slice(&data);
    }
    Ok(buffer.freeze())
}

fn too_large(limit: usize) -> Problem {
    let detail = format!("The body is larger than the {limit} bytes that are allowed here.");
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, detail).with("limit", limit).close()
}

fn too_slow(time: Duration) -> Problem {
    let detail = format!("The body did not arrive within {time:?}.");
    Problem::new(StatusCode::REQUEST_TIMEOUT, detail).close()
}

fn read_error(error: &axum::Error) -> Problem {
    let mut inner: Option<&(dyn Error + 'static)> = Some(error);
    while let Some(error) = inner {
        if let Some(TooSlow(time)) = error.downcast_ref() {
            return too_slow(*time);
        }
        inner = error.source();
    }
    Problem::new(StatusCode::BAD_REQUEST, "The body ended before it was complete.").close()
}
