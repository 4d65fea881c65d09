CREATE TABLE IF NOT EXISTS payments (
    id     text PRIMARY KEY DEFAULT gen_random_uuid(),
    status text NOT NULL DEFAULT 'CREATED'
);
-- for data from an earlier version of this example
ALTER TABLE payments DROP COLUMN IF EXISTS idempotency_key;

-- Outcomes for payments that had ended already. It stays empty.
CREATE TABLE IF NOT EXISTS refused_changes (payment_id text NOT NULL, wanted text NOT NULL);
