-- Planner settings for operator actions. An incident fills tables that the statistics still describe as empty, and a
-- sequential scan in each batch would take quadratic time. The other settings: as in set_inspect_limits.sql.
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
       set_config('max_parallel_workers_per_gather', '0', true)
