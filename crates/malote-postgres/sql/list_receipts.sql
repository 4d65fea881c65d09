-- The receipts whose names begin with $1. Unlike list_settings.sql, it needs no privilege on other tables.
SELECT name, value FROM malote.setting WHERE starts_with(name, $1)
