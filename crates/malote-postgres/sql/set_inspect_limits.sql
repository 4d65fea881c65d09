-- Settings for inspection queries: index scans whatever the statistics say, and a time limit. Where a sequential scan
-- is the only way, the planner now gives it a huge cost; the server would then JIT-compile the statement each time, for
-- a second, or start parallel workers, which takes longer than most scans.
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
       set_config('max_parallel_workers_per_gather', '0', true),
       set_config('statement_timeout', '20s', true), set_config('lock_timeout', '2s', true)
