-- For looks at the tables: along their indexes, whatever the statistics say, and not for ever. The planner
-- reckons such a scan to cost more than anything, where there is no other way; the server would then compile the
-- statement, each time, for a second, or start workers for it, which takes longer than most scans.
SET LOCAL enable_seqscan = off; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0;
SET LOCAL statement_timeout = '20s'; SET LOCAL lock_timeout = '2s'
