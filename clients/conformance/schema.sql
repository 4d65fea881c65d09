-- The application inserts `id`, `key`, `number` and `trace`. The suite reads the other columns.
CREATE TABLE entry (
    n       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    id      text NOT NULL,
    key     text NOT NULL,
    number  bigint NOT NULL,
    trace   text NOT NULL,
    xid     xid8 NOT NULL DEFAULT pg_current_xact_id(),
    setting text DEFAULT current_setting('conformance.setting', true)
);

-- For `sql` steps: a lock on it identifies a handler's transaction, and a duplicate makes COMMIT fail.
CREATE TABLE marker (n integer UNIQUE DEFERRABLE INITIALLY DEFERRED);

-- For the step `count`. The suite inserts the rows.
CREATE TABLE tally (id text PRIMARY KEY, number bigint NOT NULL);

-- For `sql` steps: a row makes the server end the connection during COMMIT.
CREATE TABLE disconnect ();
CREATE FUNCTION disconnect() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_terminate_backend(pg_backend_pid());
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER disconnect AFTER INSERT ON disconnect INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION disconnect();
