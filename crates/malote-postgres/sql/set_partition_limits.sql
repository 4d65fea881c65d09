-- Short timeouts: both waiting for a lock and holding one make other statements queue up.
SET LOCAL lock_timeout = '100ms'; SET LOCAL statement_timeout = '500ms'
