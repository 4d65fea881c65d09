-- No unique key: the inbox alone keeps a notice from being stored twice.
CREATE TABLE IF NOT EXISTS notifications (payment_id text NOT NULL, outcome text NOT NULL);
