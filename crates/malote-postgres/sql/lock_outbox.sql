-- Keeps writers and relays out until the transaction ends. Readers go on.
SET LOCAL lock_timeout = '5s'; SET LOCAL idle_in_transaction_session_timeout = '5s';
LOCK TABLE malote.outbox, malote.relay IN EXCLUSIVE MODE
