-- Columns for consumers that store their offsets. They are added to schema.sql without a new user_version, because earlier
-- releases can still use the file.

-- Random, so that a topic of the same name in another file has another one.
ALTER TABLE topic ADD COLUMN uid TEXT;
-- `next` when the row was created. While the two are equal and `tracked` is NULL, the group has committed nothing.
ALTER TABLE assignment ADD COLUMN initial INTEGER;
-- `next` as last committed by a consumer that had stored it. If the two differ, somebody else has moved the offset.
ALTER TABLE assignment ADD COLUMN tracked INTEGER;
