-- Writes about 1 MiB to a temporary table, and is rolled back. SQL cannot ask for free space, but this fails with 53100 if
-- the disk is full.
CREATE TEMPORARY TABLE malote_doctor AS SELECT generate_series(1, 30000) AS n
