-- A circuit breaker parks messages with the class `suspended`, and claims them by type. Earlier releases retry them when their
-- lanes are due.

CREATE INDEX parked_suspended ON malote.parked (consumer, type, n) WHERE class = 'suspended';

-- Finds the dead letters of a key. A whole key may exceed the size of an index entry.
CREATE INDEX dead_key ON malote.dead (left(key, 200));

-- A saga's command for which no call has begun. Claims reset first_at, and settling an attempt sets it. So a run that ends with
-- first_at unchanged was released, by this or an earlier release, and may have been cut off during its call.
ALTER TABLE malote.parked ADD COLUMN uncalled boolean NOT NULL DEFAULT false;

CREATE FUNCTION malote.clear_uncalled() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.uncalled := false;
    RETURN NEW;
END $$;

CREATE TRIGGER clear_uncalled BEFORE UPDATE OF begun ON malote.parked FOR EACH ROW
  WHEN (OLD.uncalled AND NEW.begun < OLD.begun AND (OLD.begun > 1 OR NEW.first_at IS NOT DISTINCT FROM OLD.first_at))
  EXECUTE FUNCTION malote.clear_uncalled();

-- It belongs to the owner of the tables, even if a superuser migrates.
DO $$ BEGIN
    EXECUTE format('ALTER FUNCTION malote.clear_uncalled OWNER TO %s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.outbox'::regclass));
END $$;
