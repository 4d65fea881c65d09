//! Generates the OpenAPI document.

use super::{
    ROOT,
    operations::{OPERATIONS, Operation},
    parameters::Format,
    problem,
    schemas::{self, reference},
};
use crate::pages::BasePath;
use serde_json::{Value, json};

pub(super) fn document(base_path: &BasePath) -> Value {
    let mut paths = json!({});
    for operation in OPERATIONS {
        paths[operation.path][operation.method.to_lowercase()] = describe(operation);
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "malote console API",
            "version": env!("CARGO_PKG_VERSION"),
            "description": "Responses may gain fields and values. Requests with unknown parameters or fields are refused.",
        },
        "servers": [{"url": format!("{base_path}{ROOT}")}],
        "security": [{"token": []}],
        "paths": paths,
        "components": {
            "securitySchemes": {"token": {"type": "http", "scheme": "bearer", "description": "From `malote token create`"}},
            "schemas": schemas::all(),
        },
    })
}

fn describe(operation: &Operation) -> Value {
    let content = |media_type: &str, schema: &str| json!({media_type: {"schema": reference(schema)}});
    let error =
        |description: &str| json!({"description": description, "content": content(problem::MEDIA_TYPE, "Problem")});
    let id = json!({"name": "id", "in": "path", "required": true, "schema": {"type": "string", "format": "uuid"}});
    let query = operation.parameters.concat().into_iter().map(|(name, format, description)| {
        let required = matches!(format, Format::RequiredText);
        json!({"name": name, "in": "query", "required": required, "description": description, "schema": format.schema()})
    });
    let mut described = json!({
        "operationId": operation.id,
        "summary": operation.summary,
        "description": format!("Requires the right `{}`.", operation.right().as_str()),
        "parameters": Vec::from_iter(operation.path.contains("{id}").then_some(id).into_iter().chain(query)),
        "responses": {
            operation.status.as_str(): {"description": "Success", "content": content("application/json", operation.response)},
            "4XX": error("The request was refused, and changed nothing"),
            "503": error("A database, the event index or the users file is unavailable"),
        },
    });
    if let Some(schema) = operation.request {
        described["requestBody"] = json!({"required": true, "content": content("application/json", schema)});
    }
    described
}
