-- $1: microseconds.
UPDATE malote.log SET retention = $1 * interval '1 microsecond'
