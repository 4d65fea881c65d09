-- A circuit breaker parks messages with the class `suspended`, and claims them by type. Earlier releases retry them when their
-- lanes are due.

CREATE INDEX malote_parked_suspended ON malote_parked (consumer, type, n) WHERE class = 'suspended';

-- A saga's command for which no call has begun. Claims reset first_at, and settling an attempt sets it. So a run that ends with
-- first_at unchanged was released, by this or an earlier release, and may have been cut off during its call.
ALTER TABLE malote_parked ADD COLUMN uncalled INTEGER NOT NULL DEFAULT 0;

CREATE TRIGGER malote_clear_uncalled AFTER UPDATE OF begun ON malote_parked
  WHEN OLD.uncalled AND NEW.begun < OLD.begun AND (OLD.begun > 1 OR NEW.first_at IS OLD.first_at)
BEGIN
    UPDATE malote_parked SET uncalled = 0 WHERE n = NEW.n;
END;
