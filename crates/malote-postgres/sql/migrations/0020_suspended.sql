-- A circuit breaker parks messages with the class `suspended`, and claims them by type. Earlier releases retry them when their
-- lanes are due.

CREATE INDEX parked_suspended ON malote.parked (consumer, type, n) WHERE class = 'suspended';

-- Finds the dead letters of a key. A whole key may exceed the size of an index entry.
CREATE INDEX dead_key ON malote.dead (left(key, 200));
