-- After set_inspect_limits.sql, for a query that has to read a whole table: it may use the server's parallel workers.
SET LOCAL enable_seqscan = on; SET LOCAL max_parallel_workers_per_gather = DEFAULT; SET LOCAL plan_cache_mode = force_custom_plan
