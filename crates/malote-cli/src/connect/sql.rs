//! Names in the command's own SQL.

use malote::store_url::bare;

/// Replaces the default schema in a statement.
pub fn qualify(statement: &str, schema: Option<&str>) -> String {
    statement.replace("malote.", &format!("{}.", identifier(schema.map_or("malote", bare))))
}

pub fn identifier(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}
