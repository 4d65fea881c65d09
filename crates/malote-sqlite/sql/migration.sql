-- What runs and records the migrations.

-- name: check_tables
-- Whether the file has malote's tables, asked without changing it: the outbox is the one that every
-- version has.
SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = 'malote_outbox')

-- name: create_migration_table
-- Which steps have been taken.
CREATE TABLE IF NOT EXISTS malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
)
