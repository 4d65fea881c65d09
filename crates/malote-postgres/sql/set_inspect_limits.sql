-- Settings for inspection queries: index scans whatever the statistics say, and a time limit. Where a sequential scan
-- is the only way, the planner now gives it a huge cost; the server would then JIT-compile the statement each time, for
-- a second, or start parallel workers, which takes longer than most scans.
SET LOCAL enable_seqscan = off; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0;
SET LOCAL statement_timeout = '20s'; SET LOCAL lock_timeout = '2s'
