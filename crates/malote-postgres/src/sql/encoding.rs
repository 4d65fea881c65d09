//! Which characters the database can store, and how malote's own columns hold the others.

use super::record;
use crate::{Postgres, error::sqlstate, sql};
use malote_core::internal::TextEncoding;
use sqlx::{Executor, PgConnection, Row};
use std::{collections::HashSet, sync::OnceLock};

/// The characters beyond ASCII in the database's encoding. Unset if it stores any text.
#[derive(Default)]
pub(crate) struct Encoding(OnceLock<HashSet<char>>);

impl Encoding {
    /// Asks the server, by the simple protocol, which prepares nothing.
    pub(crate) async fn load(&self, connection: &mut PgConnection) -> Result<(), sqlx::Error> {
        let name: String = connection.fetch_one("SHOW server_encoding").await?.try_get(0)?;
        if matches!(name.as_str(), "UTF8" | "SQL_ASCII") || self.0.get().is_some() {
            return Ok(());
        }
        let rows = match connection.fetch_all(sql::statement("list_characters")).await {
            // PL/pgSQL is revoked or dropped, and a relay of an adopted table does not need it
            Err(error) if matches!(sqlstate(&error).as_deref(), Some("42501" | "42704")) => {
                tracing::warn!(%error, "cannot list the characters of {name}; text outside it would stop a consumer");
                return Ok(());
            }
            rows => rows?,
        };
        let points = rows.iter().map(|row| row.try_get(0)).collect::<Result<Vec<i32>, _>>()?;
        self.0.get_or_init(|| points.iter().filter_map(|point| char::from_u32(point.cast_unsigned())).collect());
        Ok(())
    }

    fn has(&self, c: char) -> bool {
        c.is_ascii() || self.0.get().is_none_or(|characters| characters.contains(&c))
    }

    fn can_store(&self, text: &str) -> bool {
        self.0.get().is_none() || text.chars().all(|c| self.has(c))
    }

    /// Like [`record::text`], with `<U+0141>` for a character outside the encoding. JSON stays valid.
    pub(crate) fn text(&self, text: &str) -> String {
        let text = record::text(text);
        if self.can_store(&text) {
            return text;
        }
        text.chars().map(|c| if self.has(c) { c.to_string() } else { format!("<U+{:04X}>", u32::from(c)) }).collect()
    }

    pub(crate) fn texts(&self, all: &[String]) -> Vec<String> {
        record::column(all, |one| self.text(one))
    }

    /// Like [`record::key`], with the same substitutes.
    pub(crate) fn key(&self, key: &str) -> String {
        self.escaped_key(key).unwrap_or_else(|| record::key(key).into_owned())
    }

    fn escaped_key(&self, key: &str) -> Option<String> {
        self.0.get()?;
        // escaping can make a key too long, and shortening it adds an ellipsis
        (!self.can_store(&record::key(key))).then(|| self.text(&record::key(&self.text(key))))
    }
}

impl TextEncoding for Postgres {
    fn escaped_text(&self, text: &str) -> Option<String> {
        let encoding = &self.inner.defaults.encoding;
        (!encoding.can_store(text)).then(|| encoding.text(text))
    }

    fn escaped_key(&self, key: &str) -> Option<String> {
        self.inner.defaults.encoding.escaped_key(key)
    }
}
