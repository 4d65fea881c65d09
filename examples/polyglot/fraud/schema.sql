CREATE TABLE IF NOT EXISTS decisions (payment_id text PRIMARY KEY, approved boolean NOT NULL);
