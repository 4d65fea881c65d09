-- Makes this transaction give up a lock wait before the server looks for a deadlock. No order suits all writers of a busy
-- key: `admit` locks the inbox row and then the lane, whereas the settlement of a retry begins with the lane.
SELECT set_config('lock_timeout', greatest(1, setting::int / 4)::text, true) FROM pg_settings WHERE name = 'deadlock_timeout'
