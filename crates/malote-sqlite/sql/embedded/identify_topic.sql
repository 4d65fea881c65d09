-- Gives topic ?1 its random id, unless it has one.
UPDATE topic SET uid = lower(hex(randomblob(16))) WHERE id = +?1 AND uid IS NULL
