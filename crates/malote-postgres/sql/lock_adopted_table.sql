-- Whether it is our turn at a table ($1): one relay at a time, if so ($2). The lock ends with the transaction, however that
-- ends. The claim that follows looks expensive where there is a backlog, and must not be compiled each time.
SELECT NOT $2 OR pg_try_advisory_xact_lock(hashtextextended('malote relay ' || $1, 0)) AS ours, set_config('jit', 'off', true)
