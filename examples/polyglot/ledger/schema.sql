CREATE TABLE IF NOT EXISTS accounts (
    name    text   PRIMARY KEY,
    opening bigint NOT NULL,
    balance bigint NOT NULL CHECK (balance >= 0)
);
INSERT INTO accounts SELECT unnest('{alice,bob,carol}'::text[]), 10000000, 10000000 ON CONFLICT DO NOTHING;

-- No unique key: the inbox alone keeps a payment from being booked twice.
CREATE TABLE IF NOT EXISTS entries (
    payment_id text   NOT NULL,
    account    text   NOT NULL REFERENCES accounts,
    side       text   NOT NULL CHECK (side IN ('DEBIT', 'CREDIT')),
    amount     bigint NOT NULL CHECK (amount > 0)
);
